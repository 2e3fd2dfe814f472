#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/partition_log.h"

enum row { ACKED, UNKNOWN, LOST, CONFLICTING, LATENCY, ROWS };

static const struct metric metrics[] = {
    [ACKED] = {"produce.acked", "records acknowledged to their client (acks 1 or all)", UNIT_COUNT,
               METRIC_RUN, WORSE_LOWER},
    [UNKNOWN] = {"produce.unknown",
                 "records that a client gave up on without learning whether they were stored",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [LOST] = {"produce.lost",
              "acknowledged records that a later leader of the partition did not have", UNIT_COUNT,
              METRIC_RUN, WORSE_HIGHER},
    [CONFLICTING] = {"produce.conflicting", "offsets at which two leaders stored different records",
                     UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [LATENCY] = {"produce.latency_ms",
                 "mean time from first sending a record to its acknowledgement", UNIT_MS,
                 METRIC_RUN, WORSE_HIGHER},
};

static void mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    (void)cluster;
    tally_mark(&((struct partition_logs *)state)->tally, mark);
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    (void)measures;
    static const enum produce_count counts[ROWS] = {[ACKED] = COUNT_ACKED,
                                                    [UNKNOWN] = COUNT_UNKNOWN,
                                                    [LOST] = COUNT_LOST,
                                                    [CONFLICTING] = COUNT_CONFLICTING,
                                                    [LATENCY] = COUNT_WAITED_NS};
    const struct tally *tally = &((const struct partition_logs *)state)->tally;
    struct value value = tally_value(tally, counts[row], period);
    if (row != LATENCY)
        return value;
    double acked = tally_value(tally, COUNT_ACKED, period).number;
    return acked > 0 ? value_of(value.number / acked / (double)NS_PER_MS) : (struct value){0};
}

static const uint32_t row_needs[ROWS] = {[LOST] = KNOWS_REPLICAS, [CONFLICTING] = KNOWS_REPLICAS};

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    (void)state;
    if (row == UNKNOWN)
        return part_within(
            most_failures_part(measures_service(measures), (struct flow_id){0, FLOW_COMMANDS}),
            period_time(period));
    return row == LOST ? largest_loss_part(measures, period_time(period)) : (struct run_part){0};
}

const struct family family_produce = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .of_topics = true,
    .kinds = KINDS(RECORD_APPENDED, RECORD_ACKED, RECORD_PRODUCE_GIVEN_UP, RECORD_PARTITION_LED),
    .rows_at_duration = 1U << ACKED,
    .rows_at_end = 1U << LOST | 1U << CONFLICTING,
    .state_size = sizeof(struct partition_logs),
    .open = partition_logs_open,
    .observe = partition_logs_observe,
    .finish = partition_logs_finish,
    .mark = mark,
    .value = value,
    .part = find_part,
    .close = partition_logs_close,
};
