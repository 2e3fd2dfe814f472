/* Metrics for a run's main results: convergence, elections and failover. The values per failover
 * are in episodes.c and partitions.c, and the term counts in terms.c. */
#include "sim/observe/measure/partition_episode.h"

enum row {
    CONVERGENCE,
    COLD_START,
    NOT_CONVERGED,
    FIRST_TERM_SHARE,
    LEADER_CHANGES,
    FAILOVER,
    ROWS
};

static const struct metric metrics[] = {
    [CONVERGENCE] = {"convergence_ms",
                     "longest time from losing a leader until all reachable nodes follow a new "
                     "one. If no leader was lost, this is the cold start. If a partition lost its "
                     "leader, partitions are measured instead of Raft",
                     UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [COLD_START] = {"cold_start_ms", "convergence time of the first election", UNIT_MS, METRIC_RUN,
                    WORSE_HIGHER},
    [NOT_CONVERGED] =
        {"not_converged",
         "elections that had no winner, or whose winner was not followed by all voters", UNIT_COUNT,
         METRIC_RUN, WORSE_HIGHER},
    [FIRST_TERM_SHARE] = {"first_term_share",
                          "share of elections won in the first term; the cold start counts only if "
                          "there was no other election",
                          UNIT_FRACTION, METRIC_RUN, WORSE_LOWER},
    [LEADER_CHANGES] = {"leader_changes", "outages that ended with another node as leader",
                        UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [FAILOVER] = {"failover_ms",
                  "longest failover, including those in which the old leader resumed. If a "
                  "partition lost its leader, partitions are measured instead of Raft",
                  UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

/* The maximum of several durations. It is undefined if one of them has not ended. */
struct longest {
    uint32_t count, unended;
    uint64_t ns;
    bool of_start; /* only the cold start was measured */
};

/* Counts a duration, and keeps it if it is the longest. An `end_ns` of UINT64_MAX counts as unended
 * instead. */
static void add_duration(struct longest *longest, uint64_t begin_ns, uint64_t end_ns)
{
    longest->count++;
    if (end_ns == UINT64_MAX)
        longest->unended++;
    else
        longest->ns = max_u64(longest->ns, end_ns - begin_ns);
}

/* Returns the longest Raft failover in the period if `row` is FAILOVER, and otherwise the longest
 * time to converge on a new leader. That is the cold start's time if `row` is COLD_START or there
 * was no later election. */
static struct longest longest_raft_election(const struct measures *measures, enum row row,
                                            const struct period *period)
{
    const struct episode *outages;
    uint32_t count = measures_completed_episodes(measures, &outages);
    struct longest start = {.of_start = true}, later = {0};
    for (uint32_t i = 0; i < count; i++) {
        const struct episode *one = &outages[i];
        if (period_has_episode(period, one->begin_ns) &&
            (row == FAILOVER || one->outcome != OUTCOME_RESUMED))
            add_duration(i ? &later : &start, one->begin_ns,
                         row == FAILOVER ? one->end_ns : episode_converged_ns(one));
    }
    if (row == FAILOVER)
        return later;
    if (row == COLD_START || !later.count)
        return start;
    later.unended += start.unended;
    return later;
}

/* Returns the longest partition election or failover. If there was none, returns the longest Raft
 * election or failover. */
static struct longest longest_partition_or_raft_election(const struct measures *measures,
                                                         enum row row, const struct period *period)
{
    const struct partition_episode *outages;
    uint32_t count = row == COLD_START ? 0 : measures_completed_partitions(measures, &outages);
    struct longest longest = {0};
    for (uint32_t i = 0; i < count; i++) {
        const struct partition_episode *one = &outages[i];
        bool failover = one->cause != PARTITION_LOST_START && one->outcome != PARTITION_KEPT;
        bool election =
            one->outcome == PARTITION_OPEN || (failover && one->outcome == PARTITION_ELECTED);
        if (period_has_episode(period, one->begin_ns) && (row == FAILOVER ? failover : election))
            add_duration(&longest, one->begin_ns,
                         row == FAILOVER ? one->end_ns : partition_converged_ns(one));
    }
    return longest.count ? longest : longest_raft_election(measures, row, period);
}

/* Returns the metric leader_changes or first_term_share, as `row` selects. */
static struct value leader_changes_or_first_term_share(const struct measures *measures,
                                                       enum row row, const struct period *period)
{
    const struct episode *outages;
    uint32_t count = measures_completed_episodes(measures, &outages);
    uint32_t elections = 0, first_term = 0, changes = 0;
    for (uint32_t i = count; i-- > 0;) {
        const struct episode *one = &outages[i];
        if (one->outcome != OUTCOME_ELECTED || !period_has_episode(period, one->begin_ns) ||
            (i == 0 && elections > 0))
            continue;
        elections++;
        first_term += one->terms <= 1;
        changes += one->lost && one->leader != one->lost;
    }
    if (row == LEADER_CHANGES)
        return value_of(changes);
    return elections ? value_of((double)first_term / elections) : (struct value){0};
}

static void store_whether_startup_is_timed(void *state, const struct cluster_state *cluster)
{
    bool *start_is_timed = state;
    *start_is_timed = cluster_knows(cluster, KNOWS_START);
}

static struct value result_metric_value(const void *state, const struct measures *measures,
                                        uint32_t row, const struct period *period)
{
    const bool *start_is_timed = state;
    if (row == FIRST_TERM_SHARE || row == LEADER_CHANGES)
        return leader_changes_or_first_term_share(measures, row, period);
    if (row == NOT_CONVERGED)
        return value_of(longest_raft_election(measures, row, period).unended);
    struct longest longest = longest_partition_or_raft_election(measures, row, period);
    bool untimed = longest.of_start && !*start_is_timed;
    return longest.count && !longest.unended && !untimed ? value_ms(longest.ns) : (struct value){0};
}

/* Returns true if the metric in `row` is a duration, and an election or failover that it measures
 * has not ended. */
static bool is_metric_of_unended_election(const struct measures *measures, uint32_t row,
                                          const struct period *period)
{
    return metrics[row].unit == UNIT_MS &&
           longest_partition_or_raft_election(measures, row, period).unended > 0;
}

static const uint32_t row_needs[ROWS] = {[COLD_START] = KNOWS_START};

const struct family family_results = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .state_size = sizeof(bool),
    .open = store_whether_startup_is_timed,
    .value = result_metric_value,
    .unended = is_metric_of_unended_election,
};
