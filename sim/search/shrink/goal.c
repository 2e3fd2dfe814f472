#include "sim/search/shrink/goal.h"

enum verdict failure_kind_of_trial(const struct shrink_trial *trial)
{
    if (*trial->rule)
        return VERDICT_SAFETY;
    if (trial->absent)
        return VERDICT_LIVENESS;
    if (trial->verdict == VERDICT_UNDECIDED && !trial->in_doubt)
        return VERDICT_UNDECIDED;
    return *trial->key ? VERDICT_EXPECTATION : VERDICT_PASS;
}

enum harm_id shrink_main_harm(const struct shrink_trial *trial)
{
    uint32_t unexpected = trial->harms & ~trial->expected;
    return harms_most_serious(unexpected ? unexpected : trial->harms, trial->outweighed);
}

/* Returns true if the smaller scenario's run still has shrink->harm, and no new harm that is more
 * serious. */
static bool still_has_original_harm(const struct shrink *shrink, const struct shrink_trial *outcome)
{
    uint32_t more_serious = (1U << shrink->harm) - 1;
    return harms_have(outcome->harms, shrink->harm) &&
           !(outcome->harms & more_serious & ~shrink->first.harms);
}

/* Returns true if the original run and the smaller scenario's run agree on whether they end without
 * a leader or with partitions down. Otherwise the smaller scenario could miss the objective just
 * because its cluster is down, which would not explain the original failure. */
static bool ends_with_same_outages(const struct shrink_trial *first,
                                   const struct shrink_trial *outcome)
{
    return !((first->harms ^ outcome->harms) & (HARM_BIT(no_leader) | HARM_BIT(partitions_down)));
}

bool reproduces_original_failure(const struct shrink *shrink, const struct shrink_trial *outcome)
{
    const struct shrink_trial *first = &shrink->first;
    if (outcome->refused)
        return false;
    if (shrink->keeps && (outcome->faults < first->faults || outcome->nodes < first->nodes ||
                          outcome->simulated_ns < first->simulated_ns ||
                          harms_have(first->harms & ~outcome->harms, HARM_fault_not_fired)))
        return false;
    if (first->of_objective && failure_kind_of_trial(first) == VERDICT_EXPECTATION &&
        !ends_with_same_outages(first, outcome))
        return false;
    if (outcome->ends_well)
        return false;
    if (shrink->harm < HARM_COUNT && !still_has_original_harm(shrink, outcome))
        return false;
    if (failure_kind_of_trial(first) == VERDICT_UNDECIDED)
        return outcome->verdict == VERDICT_UNDECIDED && outcome->end == first->end &&
               outcome->missed == first->missed &&
               (first->end != RUN_DURATION ||
                harms_first_in_table(outcome->harms) == harms_first_in_table(first->harms));
    /* The smaller scenario expects the original failure, such as "> 1s" where the original missed
     * "<= 1s". So a pass means that the failure is still there. A run can meet these expectations
     * and still be undecided, because it never elects a leader, no fault fires, or max_events stops
     * it. Accept such a run only while the smallest scenario so far is undecided too. */
    return outcome->verdict == VERDICT_PASS ||
           (outcome->all_held && outcome->verdict == VERDICT_UNDECIDED &&
            shrink->outcome.verdict == VERDICT_UNDECIDED && outcome->end == first->end);
}
