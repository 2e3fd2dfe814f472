/* One plan, one seed, one verdict. */
#ifndef SIM_OBSERVE_RUN_RUN_H
#define SIM_OBSERVE_RUN_RUN_H

#include "sim/observe/run/account.h"
#include "sim/observe/run/objective.h"
#include "sim/observe/run/steps.h"
#include "sim/observe/run/verdict.h"

/* Runs to the end. Everything in `run` is good until the next call. */
void run_execute(struct run *run, const struct scenario *scenario, uint64_t seed,
                 const struct run_options *options);
/* Runs twice side by side; sets VERDICT_NONDETERMINISTIC and `why` at the first record that
 * differs. */
void run_verify(struct run *run, const struct scenario *scenario, uint64_t seed,
                const struct run_options *options);
/* Call this on a seed that was run again, with the trace hash and verdict of its first run. If the
 * user's code did not repeat that run, sets VERDICT_NONDETERMINISTIC and `why`, and returns false.
 * A `first_hash` of 0 means unknown. */
bool run_check_repeats(struct run *run, uint64_t first_hash, enum verdict first);
/* Runs the latest seed again, and returns run_check_repeats. */
bool run_repeat(struct run *run, const struct run_options *options);
/* Returns true for a failed run of the user's code, unless that code has crashed or hung. */
bool run_needs_confirming(const struct run *run);

/* Judges a run that was stepped to its end (steps.h). */
void run_judge(struct run *run);

bool runs_only_user_library(const struct scenario *scenario);

/* A metric of the whole run, by a name that must exist; 0 if it has no value. */
double run_metric(const struct run *run, const char *name);

#endif
