/* Advances a run's world and its observers. To judge the run, see run.h. */
#ifndef SIM_OBSERVE_RUN_STEPS_H
#define SIM_OBSERVE_RUN_STEPS_H

#include "sim/observe/run/state.h"

/* Only a user's library or elector can give two different runs for one seed. */
bool scenario_runs_user_code(const struct scenario *scenario);

struct run *run_new(void);
void run_free(struct run *run);
/* Returns the heap that has all of the run's state, or NULL. Use it while changing that state. */
struct heap *run_heap(const struct run *run);

/* Sets up a run for callers that step it themselves. Step until it is over, then call run_judge. If
 * a user's library runs in this process, the run may first be tried in a forked process, in case
 * the library crashes. */
void run_prepare(struct run *run, const struct scenario *scenario, uint64_t seed,
                 const struct run_options *options);
/* Runs one event. Returns false if the run is over. */
bool run_step(struct run *run);
/* Runs until the total number of events since the start of the run exceeds `last`. Returns false if
 * the run is over. */
bool run_events(struct run *run, uint64_t last);
/* Runs until the given time. Returns false if the run is over. */
bool run_until(struct run *run, uint64_t at_ns);
/* Prepares the run and runs it to its end. */
void run_to_end(struct run *run, const struct scenario *scenario, uint64_t seed,
                const struct run_options *options);
/* While the run's end can still move, returns what the progress line shows in place of the time
 * left, such as "turn 37 of 100". Otherwise returns "". */
struct short_text run_open_ended_stage(const struct run *run);
/* Finishes the measurements and stores the trace hash. */
void run_finish(struct run *run);

/* ---- reruns without the repair (rerun.c) ---- */

/* Forgets the last run's answers, and lets the run's measures ask. */
void rerun_open(struct run *run, const struct run_options *options);
/* Sets VERDICT_NONDETERMINISTIC if the user's code gave a rerun another past than its run. */
void rerun_judge_determinism(struct run *run);
/* Frees the checkpoints and branches, and returns true if there were any. `rerun` may be NULL. */
bool rerun_forget(struct rerun *rerun);
void rerun_free(struct rerun *rerun);

#endif
