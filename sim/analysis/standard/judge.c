/* Decides whether the cluster survived a standard fault, from the harms and objectives of its
 * runs. */
#include "sim/analysis/standard/parts.h"
#include "sim/base/statistics.h"

static bool has_failed_runs(const struct suite_case *test_case, enum suite_kind kind)
{
    for (uint32_t i = 0; i < test_case->failure_count; i++)
        if (test_case->failures[i].kind == kind && test_case->failures[i].source == SUITE_OF_RUNS)
            return true;
    return false;
}

/* Returns true if the fault's runs fail even if a cluster with default settings does no better:
 * after an error, a safety violation, data loss or a missed objective. */
static bool fails_regardless_of_defaults(const struct suite_case *test_case)
{
    return test_case->kind < SUITE_LIVENESS ||
           test_case->harms & (HARM_BIT(safety) | HARM_BIT(data_lost)) ||
           objectives_find(&test_case->objectives, OBJECTIVE_MISSED);
}

bool may_be_system_weakness(const struct suite_case *test_case)
{
    return test_case->over && test_case->seeds && harms_of_cluster(test_case) &&
           !fails_regardless_of_defaults(test_case);
}

/* Returns how many runs had this harm. For long-outage and client-outage, returns the number of
 * runs with not-survived instead if that is higher. The same outage can be reported as any of these
 * three harms, depending on the cluster's timeouts. */
static uint64_t count_runs_with_harm(const struct suite_case *test_case, enum harm_id id)
{
    bool is_outage = id == HARM_long_outage || id == HARM_client_outage;
    return max_u64(test_case->harm_runs[id],
                   is_outage ? test_case->harm_runs[HARM_not_survived] : 0);
}

/* Returns true if each harm of the fault's runs also occurs on `reference`, a cluster with default
 * settings, and is not significantly rarer there. The harms then come from the system, not from the
 * user's configuration. Each harm is compared separately: a long outage on `reference` does not
 * excuse a cluster that ends without a leader. */
static bool is_weakness_of_system(const struct suite_case *test_case,
                                  const struct suite_case *reference)
{
    for (uint32_t left = harms_of_cluster(test_case); left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        uint64_t usual = count_runs_with_harm(reference, id);
        if (!usual ||
            rate_interval((double)test_case->harm_runs[id], (double)test_case->seeds).low >
                rate_interval((double)usual, (double)reference->seeds).high)
            return false;
    }
    return !has_failed_runs(test_case, SUITE_LIVENESS) ||
           has_failed_runs(reference, SUITE_LIVENESS);
}

/* A known `time` also counts as longer if `usual` is unknown. */
static bool is_over_twice_as_long(struct result_time time, struct result_time usual)
{
    return time.known && (!usual.known || time.ms > 2 * usual.ms);
}

static struct result_time median_failover(const struct leader_results *leaders)
{
    return leaders->cause_count ? leaders->failover[0].times.p50 : (struct result_time){0};
}

/* Returns true if the median failover or client wait is over twice as long as in `larger`, the runs
 * of the same fault with more voters or replicas. The harm then comes from the cluster's size, and
 * is not a weakness of the system. */
static bool is_larger_cluster_much_faster(const struct suite_case *test_case,
                                          const struct suite_case *larger)
{
    if (!larger)
        return false;
    const struct results *own = &test_case->results, *other = &larger->results;
    return is_over_twice_as_long(median_failover(&own->raft), median_failover(&other->raft)) ||
           is_over_twice_as_long(median_failover(&own->partitions),
                                 median_failover(&other->partitions)) ||
           is_over_twice_as_long(own->waits.p50, other->waits.p50);
}

/* Returns the verdict on one fault. A harm is a weakness of the system, and not a failure, if the
 * default cluster in `references` has it about as often or more, and a larger cluster is not much
 * faster. */
static enum standard_verdict decide_verdict(const struct suite_case *test_case,
                                            struct reference_results references)
{
    const struct suite_case *reference = references.usual;
    if (fails_regardless_of_defaults(test_case))
        return STANDARD_FAILED;
    if (!has_finished_all_runs(test_case) || (reference && !has_finished_all_runs(reference)) ||
        (references.larger && !has_finished_all_runs(references.larger)))
        return STANDARD_UNDECIDED;
    bool harmed = harms_of_cluster(test_case) || has_failed_runs(test_case, SUITE_LIVENESS) ||
                  has_failed_runs(test_case, SUITE_EXPECTATION);
    if (harmed && (!reference || !is_weakness_of_system(test_case, reference) ||
                   is_larger_cluster_much_faster(test_case, references.larger)))
        return STANDARD_FAILED;
    if (test_case->harms & HARMS_OF_SCENARIO || test_case->harm_runs[HARM_fault_not_fired] ||
        has_failed_runs(test_case, SUITE_UNDECIDED) ||
        objectives_find(&test_case->objectives, OBJECTIVE_UNDECIDED))
        return STANDARD_UNDECIDED;
    return harmed ? STANDARD_WEAKNESS : STANDARD_SURVIVED;
}

void judge_standard_fault(struct standard_row *row, struct reference_results references)
{
    struct suite_case *test_case = row->test_case;
    row->verdict = decide_verdict(test_case, references);
    if (row->verdict == STANDARD_FAILED)
        test_case->kind = test_case->kind < SUITE_HARM ? test_case->kind : SUITE_HARM;
    else if (row->verdict == STANDARD_UNDECIDED)
        test_case->kind = test_case->over ? SUITE_UNDECIDED : SUITE_NOT_RUN;
    else
        test_case->kind = row->verdict == STANDARD_WEAKNESS ? SUITE_AMBER : SUITE_PASSED;
}
