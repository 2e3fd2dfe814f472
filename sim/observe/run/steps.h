/* Moves a run's world and its observers on. Nothing here judges the run: see run.h. */
#ifndef SIM_OBSERVE_RUN_STEPS_H
#define SIM_OBSERVE_RUN_STEPS_H

#include "sim/observe/run/state.h"

struct run *run_new(void);
void run_free(struct run *run);

/* For those who step a world themselves: prepare, step until it is over, then run_judge. */
void run_prepare(struct run *run, const struct scenario *scenario, uint64_t seed,
                 const struct run_options *options);
/* One event; false: the run is over. */
bool run_step(struct run *run);
/* Until more than `last` events have happened; false: the run is over. */
bool run_events(struct run *run, uint64_t last);
/* Up to that time; false: the run is over. */
bool run_until(struct run *run, uint64_t at_ns);
/* From the start to the end. */
void run_through(struct run *run, const struct scenario *scenario, uint64_t seed,
                 const struct run_options *options);
/* Lets a finished run that `until` has stopped continue, with these options of a sequel. */
void run_resume(struct run *run, const struct run_options *options);
/* Closes what was measured, and takes the hash. */
void run_finish(struct run *run);

#endif
