/* The verdict of a row, from the harms and objectives that the suite found. */
#include <stdio.h>
#include <string.h>

#include "sim/analysis/standard/parts.h"
#include "sim/base/statistics.h"

static bool is_decided_elsewhere(const struct suite *suite, uint32_t position)
{
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct objective_answer *answer = &suite->cases[i].objectives.items[position];
        if (answer->state != OBJECTIVE_UNDECIDED && answer->value.known)
            return true;
    }
    return false;
}

/* Packet loss may cause two failovers in 400 runs, and no affordable sweep has enough for their
 * p99. Those two must still be within the limit. */
void standard_settle_objectives(struct suite *suite)
{
    for (struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++)
        for (uint32_t i = 0; i < one->objectives.count; i++) {
            struct objective_answer *answer = &one->objectives.items[i];
            bool rare =
                answer->runs_needed && one->seeds >= objective_runs_needed(answer->objective);
            bool absent = !answer->value.known && is_decided_elsewhere(suite, i);
            if (answer->state != OBJECTIVE_UNDECIDED || !(rare || absent) ||
                objective_is_needless(answer->objective))
                continue;
            answer->state = OBJECTIVE_MET;
            answer->runs_needed = 0;
            answer->reason[0] = '\0';
            if (absent)
                snprintf(answer->value_text, sizeof answer->value_text, "did not occur");
        }
}

static bool has_failed_runs(const struct suite_case *one, enum suite_kind kind)
{
    for (uint32_t i = 0; i < one->failure_count; i++)
        if (one->failures[i].kind == kind && one->failures[i].source == SUITE_OF_RUNS)
            return true;
    return false;
}

static bool always_fails(const struct suite_case *one)
{
    return one->kind < SUITE_LIVENESS || one->harms & (HARM_BIT(safety) | HARM_BIT(data_lost)) ||
           objectives_find(&one->objectives, OBJECTIVE_MISSED);
}

bool standard_may_be_weakness(const struct suite_case *one)
{
    return one->over && one->seeds && standard_harms(one) && !always_fails(one);
}

/* Whether an outage that outlasts its fault also counts as long depends only on the timeouts. */
static uint64_t runs_with(const struct suite_case *one, enum harm_id id)
{
    bool is_outage = id == HARM_long_outage || id == HARM_client_outage;
    return max_u64(one->harm_runs[id], is_outage ? one->harm_runs[HARM_not_survived] : 0);
}

/* A harm that lasts to the end of a run has its own id, so a passing one cannot excuse it. */
static bool is_weakness(const struct suite_case *one, const struct suite_case *reference)
{
    for (uint32_t left = standard_harms(one); left; left &= left - 1) {
        enum harm_id id = harms_gravest(left);
        uint64_t usual = runs_with(reference, id);
        if (!usual || rate_interval((double)one->harm_runs[id], (double)one->seeds).low >
                          rate_interval((double)usual, (double)reference->seeds).high)
            return false;
    }
    return !has_failed_runs(one, SUITE_LIVENESS) || has_failed_runs(reference, SUITE_LIVENESS);
}

static enum standard_verdict verdict_of(const struct suite_case *one,
                                        const struct suite_case *reference)
{
    if (always_fails(one))
        return STANDARD_FAILED;
    if (!standard_is_complete(one) || (reference && !standard_is_complete(reference)))
        return STANDARD_UNDECIDED;
    bool harmed = standard_harms(one) || has_failed_runs(one, SUITE_LIVENESS) ||
                  has_failed_runs(one, SUITE_EXPECTATION);
    if (harmed && !(reference && is_weakness(one, reference)))
        return STANDARD_FAILED;
    if (one->harms & HARMS_OF_SCENARIO || one->harm_runs[HARM_fault_not_fired] ||
        has_failed_runs(one, SUITE_UNDECIDED) ||
        objectives_find(&one->objectives, OBJECTIVE_UNDECIDED))
        return STANDARD_UNDECIDED;
    return harmed ? STANDARD_WEAKNESS : STANDARD_SURVIVED;
}

void standard_judge(struct standard_row *row, const struct suite_case *reference)
{
    struct suite_case *one = row->one;
    row->verdict = verdict_of(one, reference);
    if (row->verdict == STANDARD_FAILED)
        one->kind = one->kind < SUITE_HARM ? one->kind : SUITE_HARM;
    else if (row->verdict == STANDARD_UNDECIDED)
        one->kind = one->over ? SUITE_UNDECIDED : SUITE_NOT_RUN;
    else
        one->kind = row->verdict == STANDARD_WEAKNESS ? SUITE_AMBER : SUITE_PASSED;
}
