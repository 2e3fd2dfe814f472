/* The checks of sweep.expect that a side fails by being too bad. A check that asks for a failure
 * describes what the scenario demonstrates, so it does not count against a better side. */
#ifndef SIM_ANALYSIS_COMPARE_SWEEP_CHECKS_H
#define SIM_ANALYSIS_COMPARE_SWEEP_CHECKS_H

#include "sim/analysis/batch/runs.h"

struct missed_limit {
    char name[200]; /* "the check client.wait_ms.p99 <= 5s"; "": nothing was missed */
    char value[48];
};

/* Does sweep.expect have any check? */
bool sweep_checks_exist(const struct scenario *scenario);
/* runs_execute for runs `with_results`. Fills `missed` with the first failed check of each side. */
void sweep_checks_execute(struct runs *runs, uint32_t jobs, struct missed_limit *missed);
/* The first missed objective, in the same form. */
struct missed_limit missed_objective(const struct objective_answers *answers);

#endif
