#include "sim/observe/measure/outage.h"

enum row {
    DETECT,
    ELECT,
    PUBLISH,
    PRODUCE,
    TOTAL,
    ACKED,
    CONVERGENCE,
    FAILOVER,
    UNAVAILABLE,
    LONGEST_OUTAGE,
    LEADER_CHANGES,
    ELECTIONS,
    SPURIOUS,
    UNCLEAN,
    LEADERLESS,
    REFUSED,
    PROPOSALS,
    PROPOSAL_RATE,
    FENCED,
    ISR_SHRINKS,
    ISR_EXPANDS,
    UNDER_REPLICATED,
    UNDER_MIN_ISR,
    OFFLINE,
    LONGEST_STUCK,
    ROWS
};

static const struct metric metrics[] = {
    [DETECT] = {"detect_ms",
                "time from losing a partition's leader until the controller (elector) decides to "
                "replace it",
                UNIT_MS, METRIC_PARTITION, WORSE_HIGHER},
    [ELECT] = {"elect_ms",
               "time from the controller's decision until it is committed and first applied",
               UNIT_MS, METRIC_PARTITION, WORSE_HIGHER},
    [PUBLISH] = {"publish_ms",
                 "time from committing the decision until every reachable broker has applied it",
                 UNIT_MS, METRIC_PARTITION, WORSE_HIGHER},
    [PRODUCE] = {"produce_ms",
                 "time from a broker becoming leader until it stores its first record", UNIT_MS,
                 METRIC_PARTITION, WORSE_HIGHER},
    [TOTAL] = {"total_ms",
               "time until a broker takes over the partition, counted from the fault or from the "
               "decision to replace a healthy leader",
               UNIT_MS, METRIC_PARTITION, WORSE_HIGHER},
    [ACKED] = {"acked_ms", "like total_ms, but until a producer's next acknowledgement", UNIT_MS,
               METRIC_PARTITION, WORSE_HIGHER},
    [CONVERGENCE] = {"convergence_ms",
                     "like total_ms, but until every reachable broker knows the new leader",
                     UNIT_MS, METRIC_PARTITION, WORSE_HIGHER},
    [FAILOVER] = {"failover_ms",
                  "like total_ms, but null if a working leader was re-elected; the results call "
                  "this \"failover\"",
                  UNIT_MS, METRIC_PARTITION, WORSE_HIGHER},
    [UNAVAILABLE] = {"partition.unavailable_ms",
                     "time without a working leader after the cold start, summed over partitions. "
                     "Time that a leader spends waiting for followers does not count",
                     UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [LONGEST_OUTAGE] = {"partition.longest_outage_ms",
                        "longest time that any partition could not acknowledge writes, including "
                        "time that its leader waited for followers",
                        UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [LEADER_CHANGES] = {"partition.leader_changes",
                        "how often a different broker took over a partition", UNIT_COUNT,
                        METRIC_RUN, WORSE_NEITHER},
    [ELECTIONS] = {"partition.elections", "partition leader elections that the controller decided",
                   UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
    [SPURIOUS] = {"partition.spurious",
                  "partition elections in which the old leader was healthy and the controller "
                  "could reach it",
                  UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [UNCLEAN] = {"partition.unclean", "partition elections that chose an out-of-sync replica",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [LEADERLESS] = {"partition.leaderless", "partitions without a running leader at the end",
                    UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [REFUSED] = {"elector.refused", "partition leader decisions that were never proposed to Raft",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [PROPOSALS] = {"elector.proposals", "metadata changes that the controller proposed to Raft",
                   UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
    [PROPOSAL_RATE] = {"elector.proposals_per_s",
                       "metadata changes that the controller proposed to Raft, per second",
                       UNIT_PER_SECOND, METRIC_RUN, WORSE_NEITHER},
    [FENCED] = {"broker.fenced", "broker sessions that the controller ended", UNIT_COUNT,
                METRIC_RUN, WORSE_HIGHER},
    [ISR_SHRINKS] = {"partition.isr_shrinks", "how often lagging followers left an ISR", UNIT_COUNT,
                     METRIC_RUN, WORSE_HIGHER},
    [ISR_EXPANDS] = {"partition.isr_expands", "how often followers caught up and joined an ISR",
                     UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
    [UNDER_REPLICATED] = {"partition.under_replicated_ms",
                          "time with at least one replica out of sync, summed over partitions",
                          UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [UNDER_MIN_ISR] = {"partition.under_min_isr_ms",
                       "time with an ISR smaller than min_insync_replicas, summed over partitions",
                       UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [OFFLINE] = {"partition.offline_ms",
                 "time with no leader in the metadata, summed over partitions", UNIT_MS, METRIC_RUN,
                 WORSE_HIGHER},
    [LONGEST_STUCK] = {"partition.longest_stuck_ms",
                       "longest time that a partition's leader was cut off or could not "
                       "acknowledge writes, and was not being replaced",
                       UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

/* What was decided before the loss was not detected by it. */
static struct value detection(const struct partition_episode *episode)
{
    bool before = episode->decided_ns <= episode->begin_ns && episode->lost;
    return before ? (struct value){0} : value_between(episode->begin_ns, episode->decided_ns);
}

static struct value partition(const struct partition_episode *episode, uint32_t row)
{
    switch ((enum row)row) {
    case DETECT:
        return detection(episode);
    case ELECT:
        return value_between(episode->decided_ns, episode->elected_ns);
    case PUBLISH:
        return value_between(episode->elected_ns, episode->published_ns);
    case PRODUCE:
        return value_between(episode->end_ns, episode->produced_ns);
    case TOTAL:
        return value_between(episode->begin_ns, episode->end_ns);
    case ACKED:
        return value_between(episode->begin_ns, episode->acked_ns);
    case CONVERGENCE:
        return value_between(episode->begin_ns, partition_converged_ns(episode));
    case FAILOVER:
        return value_between(episode->begin_ns,
                             episode->outcome == PARTITION_KEPT ? UINT64_MAX : episode->end_ns);
    case UNAVAILABLE:
    case LONGEST_OUTAGE:
    case LEADER_CHANGES:
    case ELECTIONS:
    case SPURIOUS:
    case UNCLEAN:
    case LEADERLESS:
    case REFUSED:
    case PROPOSALS:
    case PROPOSAL_RATE:
    case FENCED:
    case ISR_SHRINKS:
    case ISR_EXPANDS:
    case UNDER_REPLICATED:
    case UNDER_MIN_ISR:
    case OFFLINE:
    case LONGEST_STUCK:
    case ROWS:
        break;
    }
    must(false);
    return (struct value){0};
}

static enum partition_count count_of(uint32_t row)
{
    static const enum partition_count counts[ROWS] = {[LEADER_CHANGES] = COUNT_LEADER_CHANGES,
                                                      [ELECTIONS] = COUNT_ELECTIONS,
                                                      [SPURIOUS] = COUNT_SPURIOUS,
                                                      [UNCLEAN] = COUNT_UNCLEAN,
                                                      [LEADERLESS] = COUNT_LEADERLESS,
                                                      [REFUSED] = COUNT_REFUSED,
                                                      [PROPOSALS] = COUNT_PROPOSALS,
                                                      [PROPOSAL_RATE] = COUNT_PROPOSALS,
                                                      [FENCED] = COUNT_FENCED,
                                                      [ISR_SHRINKS] = COUNT_ISR_SHRINKS,
                                                      [ISR_EXPANDS] = COUNT_ISR_EXPANDS,
                                                      [UNDER_REPLICATED] =
                                                          COUNT_UNDER_REPLICATED_NS,
                                                      [UNDER_MIN_ISR] = COUNT_UNDER_MIN_ISR_NS,
                                                      [OFFLINE] = COUNT_OFFLINE_NS};
    return counts[row];
}

/* How much of a time lies in the period. */
static uint64_t within_ns(uint64_t from_ns, uint64_t to_ns, const struct period *period)
{
    from_ns = max_u64(from_ns, period->from_ns);
    to_ns = min_u64(to_ns, period->to_ns);
    return to_ns > from_ns ? to_ns - from_ns : 0;
}

static struct value unavailable(const struct partition_episodes *all, const struct period *period)
{
    uint64_t total_ns = 0;
    for (size_t i = 0; i < all->gap_count; i++)
        if (!all->gaps[i].waits)
            total_ns += within_ns(all->gaps[i].from_ns, all->gaps[i].to_ns, period);
    return value_ms(total_ns);
}

/* The wait for the first leader counts only if none came. */
static struct run_part longest_outage(const struct measures *measures, const struct period *period)
{
    struct run_part longest = {0};
    for (struct outage one = {0};
         outage_next(measures, OUTAGES_OF(PARTITION) | OUTAGES_OF(WRITES), &one);)
        if (one.subject == OUTAGE_OF_WRITES || one.cold_start)
            keep_longest_part(&longest,
                              part_within(outage_part(measures, &one), period_time(period)));
    return longest;
}

static struct run_part longest_stuck(const struct measures *measures, const struct period *period)
{
    struct run_part longest = {0};
    for (struct outage one = {0}; outage_next(measures, OUTAGES_OF(PARTITION), &one);) {
        one.to_ns = outage_stuck_until_ns(&one);
        if (one.to_ns > one.from_ns)
            keep_longest_part(&longest,
                              part_within(outage_part(measures, &one), period_time(period)));
    }
    return longest;
}

/* Returns the longest time in which a partition's leader waited for followers, or else, if `waits`
 * is false, in which it had no working leader. */
static struct run_part longest_gap(const struct measures *measures, bool waits,
                                   const struct period *period)
{
    const struct partition_gap *gaps;
    struct run_part longest = {0};
    for (size_t i = 0, count = measures_partition_gaps(measures, &gaps); i < count; i++) {
        const struct run_part gap = {
            PART_WRITES, {gaps[i].from_ns, gaps[i].to_ns}, 0, 1 + gaps[i].partition};
        if (gaps[i].waits == waits)
            keep_longest_part(&longest, part_within(gap, period_time(period)));
    }
    return longest;
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct tally *tally = &((const struct partition_episodes *)state)->tally;
    if (row == UNAVAILABLE)
        return unavailable(state, period);
    if (row == LONGEST_OUTAGE)
        return value_ms(interval_length_ns(longest_outage(measures, period).time));
    if (row == LONGEST_STUCK)
        return value_ms(interval_length_ns(longest_stuck(measures, period).time));
    if (row == LEADERLESS)
        return tally_at_end(tally, COUNT_LEADERLESS, period);
    struct value value = tally_value(tally, count_of(row), period);
    if (row == UNDER_REPLICATED || row == UNDER_MIN_ISR || row == OFFLINE)
        value.number /= (double)NS_PER_MS;
    if (row == PROPOSAL_RATE && period->to_ns == period->from_ns)
        return (struct value){0};
    if (row == PROPOSAL_RATE)
        value.number *= (double)NS_PER_S / (double)period_divisor_ns(measures, period);
    return value;
}

static const uint32_t row_needs[ROWS] = {[PUBLISH] = KNOWS_REPLICAS,
                                         [PRODUCE] = KNOWS_REPLICAS,
                                         [REFUSED] = KNOWS_REPLICAS,
                                         [PROPOSALS] = KNOWS_REPLICAS,
                                         [PROPOSAL_RATE] = KNOWS_REPLICAS};

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    (void)state;
    if (row == LONGEST_OUTAGE)
        return longest_outage(measures, period);
    if (row == LONGEST_STUCK)
        return longest_stuck(measures, period);
    if (row == UNAVAILABLE || row == OFFLINE || row == UNDER_MIN_ISR)
        return longest_gap(measures, row == UNDER_MIN_ISR, period);
    struct run_part longest = {0};
    for (struct outage one = {0}; outage_next(measures, OUTAGES_OF(PARTITION), &one);) {
        bool is_elected = one.ending == ENDED_REPLACED && period_has_episode(period, one.from_ns);
        if ((row == LEADERLESS && one.ending == ENDED_NEVER) || (row == ELECTIONS && is_elected) ||
            (row == LEADER_CHANGES && is_elected && one.failover->leader != one.failover->lost))
            keep_longest_part(&longest, outage_part(measures, &one));
    }
    return longest;
}

const struct family family_partitions = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .of_topics = true,
    .kinds = KINDS(RECORD_PARTITION_DECIDED, RECORD_PARTITION_CHANGED, RECORD_PARTITION_LED,
                   RECORD_PARTITION_LEFT, RECORD_ELECTOR_NOTE, RECORD_METADATA_PROPOSED,
                   RECORD_BROKER_FENCED, RECORD_APPENDED, RECORD_ACKED, RECORD_APPLIED,
                   PARTITION_HEALTH_RECORDS),
    .rows_at_duration = 1U << PROPOSALS | 1U << PROPOSAL_RATE | 1U << UNDER_REPLICATED,
    .state_size = sizeof(struct partition_episodes),
    .open = partition_episodes_open,
    .observe = partition_episodes_observe,
    .mark = partition_episodes_mark,
    .value = value,
    .part = find_part,
    .partition = partition,
    .close = partition_episodes_close,
};
