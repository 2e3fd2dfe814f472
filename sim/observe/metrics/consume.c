/* Metrics of consumer waits. This file also tracks the leaders of the offsets topic, which the
 * partition metrics exclude. */
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/measure/service.h"

enum row { STALL, STALLED, STOPPED, ROWS };

static const struct metric metrics[] = {
    [STALL] = {"consume.stall_ms",
               "longest time that a consumer received nothing from a partition although a record "
               "had been produced for it, after the cold start",
               UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [STALLED] = {"consume.stalled_partitions", "partitions for which a consumer waited 1 s or more",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [STOPPED] = {"consume.stopped_groups",
                 "consumer groups that had been waiting for a stored record for 1 s or more when "
                 "the run ended",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
};

static void start_tracking_offsets_leaders(void *state, const struct cluster_state *cluster)
{
    ((struct partition_episodes *)state)->of_offsets = true;
    partition_episodes_open(state, cluster);
}

/* Most records are about the partitions of other topics, so those are dismissed first. */
static void observe_offsets_leaders(void *state, const struct cluster_state *cluster,
                                    const struct record *record)
{
    const struct partition_episodes *episodes = state;
    bool is_of_partition =
        record->kind == RECORD_PARTITION_DECIDED || record->kind == RECORD_PARTITION_CHANGED ||
        record->kind == RECORD_PARTITION_LED || record->kind == RECORD_PARTITION_LEFT;
    if (!is_of_partition || !episodes->states[record->index].ignored)
        partition_episodes_observe(state, cluster, record);
}

static struct value consumer_metric_value(const void *state, const struct measures *measures,
                                          uint32_t row, const struct period *period)
{
    const struct service *service = measures_service(measures);
    (void)state;
    if (!service->any[FLOW_CONSUMER])
        return (struct value){0};
    if (row == STALL)
        return value_ms(
            interval_length_ns(longest_wait_part(service, FLOW_CONSUMER, period->window).time));
    return value_of(row == STALLED ? count_stalled_partitions(service, FLOW_CONSUMER, period)
                                   : stopped_groups(service).count);
}

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    const struct service *service = measures_service(measures);
    (void)state;
    if (row != STOPPED)
        return longest_wait_part(service, FLOW_CONSUMER, period->window);
    const struct stopped_groups groups = stopped_groups(service);
    const struct interval time = {groups.longest.from_ns, groups.longest.to_ns};
    return groups.count ? flow_part(service, PART_WAIT, groups.longest.flow, time)
                        : (struct run_part){0};
}

const struct family family_consume = {
    .metrics = metrics,
    .count = ROWS,
    .rows_without_windows = 1U << STOPPED,
    .of_topics = true,
    .of_consumers = true,
    .kinds = KINDS(RECORD_PARTITION_DECIDED, RECORD_PARTITION_CHANGED, RECORD_PARTITION_LED,
                   RECORD_PARTITION_LEFT, PARTITION_HEALTH_RECORDS),
    .rows_at_end = ALL_ROWS,
    .state_size = sizeof(struct partition_episodes),
    .open = start_tracking_offsets_leaders,
    .observe = observe_offsets_leaders,
    .value = consumer_metric_value,
    .part = find_part,
    .close = partition_episodes_close,
};
