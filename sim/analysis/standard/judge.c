/* Decides whether the cluster survived a standard fault, from the harms and objectives of its
 * runs. */
#include "sim/analysis/standard/parts.h"
#include "sim/base/statistics.h"

static bool has_failed_runs(const struct suite_case *one, enum suite_kind kind)
{
    for (uint32_t i = 0; i < one->failure_count; i++)
        if (one->failures[i].kind == kind && one->failures[i].source == SUITE_OF_RUNS)
            return true;
    return false;
}

static bool fails_unconditionally(const struct suite_case *one)
{
    return one->kind < SUITE_LIVENESS || one->harms & (HARM_BIT(safety) | HARM_BIT(data_lost)) ||
           objectives_find(&one->objectives, OBJECTIVE_MISSED);
}

/* Returns true if the case's harms may be a weakness of the system itself. Such harms are excused
 * if a cluster with default settings has them too. */
bool standard_may_be_weakness(const struct suite_case *one)
{
    return one->over && one->seeds && standard_harms(one) && !fails_unconditionally(one);
}

/* Returns how many runs had this harm. For a long outage or client outage, returns the number of
 * runs with HARM_not_survived instead if that is higher. All three harms report a long outage; only
 * the timeouts decide which harm a run gets. */
static uint64_t count_runs_with_harm(const struct suite_case *one, enum harm_id id)
{
    bool is_outage = id == HARM_long_outage || id == HARM_client_outage;
    return max_u64(one->harm_runs[id], is_outage ? one->harm_runs[HARM_not_survived] : 0);
}

/* Returns true if each of the case's harms is about as frequent on `reference`, a cluster with
 * default settings. The harms then come from the system, not from the user's configuration. Harms
 * are matched by id, so a temporary harm cannot excuse a permanent one. */
static bool is_weakness_of_system(const struct suite_case *one, const struct suite_case *reference)
{
    for (uint32_t left = standard_harms(one); left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        uint64_t usual = count_runs_with_harm(reference, id);
        if (!usual || rate_interval((double)one->harm_runs[id], (double)one->seeds).low >
                          rate_interval((double)usual, (double)reference->seeds).high)
            return false;
    }
    return !has_failed_runs(one, SUITE_LIVENESS) || has_failed_runs(reference, SUITE_LIVENESS);
}

static bool is_much_longer(struct result_time time, struct result_time usual)
{
    return time.known && (!usual.known || time.ms > 2 * usual.ms);
}

static struct result_time median_failover(const struct suite_case *one)
{
    const struct result_cause *failover = results_main_failover(&one->results);
    return failover ? failover->times.p50 : (struct result_time){0};
}

/* Returns true if more voters or replicas make failovers or waits much shorter. The harm is then a
 * flaw of this cluster, not a weakness of the system. */
static bool needs_more_replicas(const struct suite_case *one, const struct suite_case *larger)
{
    return larger && (is_much_longer(median_failover(one), median_failover(larger)) ||
                      is_much_longer(one->results.waits.p50, larger->results.waits.p50));
}

static enum standard_verdict decide_verdict(const struct suite_case *one,
                                            struct standard_references references)
{
    const struct suite_case *reference = references.usual;
    if (fails_unconditionally(one))
        return STANDARD_FAILED;
    if (!standard_is_complete(one) || (reference && !standard_is_complete(reference)) ||
        (references.larger && !standard_is_complete(references.larger)))
        return STANDARD_UNDECIDED;
    bool harmed = standard_harms(one) || has_failed_runs(one, SUITE_LIVENESS) ||
                  has_failed_runs(one, SUITE_EXPECTATION);
    if (harmed && (!reference || !is_weakness_of_system(one, reference) ||
                   needs_more_replicas(one, references.larger)))
        return STANDARD_FAILED;
    if (one->harms & HARMS_OF_SCENARIO || one->harm_runs[HARM_fault_not_fired] ||
        has_failed_runs(one, SUITE_UNDECIDED) ||
        objectives_find(&one->objectives, OBJECTIVE_UNDECIDED))
        return STANDARD_UNDECIDED;
    return harmed ? STANDARD_WEAKNESS : STANDARD_SURVIVED;
}

/* Decides whether the cluster survived this standard fault, and stores the verdict in `row`. */
void standard_judge(struct standard_row *row, struct standard_references references)
{
    struct suite_case *one = row->one;
    row->verdict = decide_verdict(one, references);
    if (row->verdict == STANDARD_FAILED)
        one->kind = one->kind < SUITE_HARM ? one->kind : SUITE_HARM;
    else if (row->verdict == STANDARD_UNDECIDED)
        one->kind = one->over ? SUITE_UNDECIDED : SUITE_NOT_RUN;
    else
        one->kind = row->verdict == STANDARD_WEAKNESS ? SUITE_AMBER : SUITE_PASSED;
}
