/* Metrics that count unconverged partition elections and re-elections. partition.leader_changes is
 * in partitions.c. */
#include "sim/observe/measure/partition_episode.h"

enum row { NOT_CONVERGED, REELECTIONS, ROWS };

static const struct metric metrics[] = {
    [NOT_CONVERGED] =
        {"partition.not_converged",
         "partition elections that had no winner, or whose result did not reach all brokers",
         UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [REELECTIONS] = {"partition.reelections", "partition elections that the previous leader won",
                     UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
};

static bool is_reelection(const struct partition_episode *election)
{
    return election->cause != PARTITION_LOST_START && election->leader == election->lost &&
           (election->outcome == PARTITION_KEPT || election->outcome == PARTITION_ELECTED);
}

static struct value partition_election_metric_value(const void *state,
                                                    const struct measures *measures, uint32_t row,
                                                    const struct period *period)
{
    const struct partition_episode *elections;
    uint32_t all = measures_partitions(measures, &elections), count = 0;
    (void)state;
    for (const struct partition_episode *one = elections; one < elections + all; one++)
        if (period_has_episode(period, one->begin_ns))
            count += row == REELECTIONS ? is_reelection(one) : partition_is_unconverged(one);
    return value_of(count);
}

const struct family family_partition_results = {
    .metrics = metrics,
    .count = ROWS,
    .of_topics = true,
    .value = partition_election_metric_value,
};
