/* Finds the checks in sweep.expect that a compared scenario fails because a value is worse than
 * allowed. Some checks document a known problem, for example by requiring a long outage. If such a
 * check fails because the problem is gone, it is not reported. */
#ifndef SIM_STUDY_COMPARE_SWEEP_CHECKS_H
#define SIM_STUDY_COMPARE_SWEEP_CHECKS_H

#include "sim/study/sides/runs.h"

struct first_miss {
    char name[200]; /* such as "the check client.wait_ms.p99 <= 5s"; empty if none was missed */
    char value[200];
};

/* Returns true if this one of the sweep's findings is clearly worse than its limit. */
bool is_failed_check(const struct sweep *sweep, const struct expectation_result *one);
/* Returns the first such finding, or NULL. */
const struct expectation_result *first_failed_check(const struct sweep *sweep);
/* Describes that finding; the name is empty if there is none. */
struct first_miss describe_first_failed_check(const struct sweep *sweep);
/* Returns the first missed objective; its name is empty if there is none. */
struct first_miss describe_first_missed_objective(const struct objective_answers *answers);

#endif
