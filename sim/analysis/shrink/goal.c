#include "sim/analysis/shrink/goal.h"

enum verdict shrink_failure(const struct shrink_trial *trial)
{
    if (*trial->rule)
        return VERDICT_SAFETY;
    if (trial->absent)
        return VERDICT_LIVENESS;
    if (trial->verdict == VERDICT_UNDECIDED)
        return VERDICT_UNDECIDED;
    return *trial->key ? VERDICT_EXPECTATION : VERDICT_PASS;
}

bool goal_met(const struct shrink *shrink, const struct shrink_trial *outcome)
{
    const struct shrink_trial *first = &shrink->first;
    if (outcome->refused)
        return false;
    if (shrink->keeps && (outcome->faults < first->faults || outcome->nodes < first->nodes ||
                          outcome->simulated_ns < first->simulated_ns))
        return false;
    if (shrink_failure(first) == VERDICT_UNDECIDED)
        return outcome->verdict == VERDICT_UNDECIDED && outcome->end == first->end &&
               outcome->missed == first->missed;
    return outcome->verdict == VERDICT_PASS;
}
