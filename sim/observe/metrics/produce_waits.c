/* Metrics of how long producers waited for their records to be acknowledged. */
#include "sim/base/statistics.h"
#include "sim/observe/measure/service.h"

enum row { LATENCY_P99, STALL, STALLED, ROWS };

static const struct metric metrics[] = {
    [LATENCY_P99] = {"produce.latency_p99_ms",
                     "99th percentile of request.latency_ms among records. A record that fails "
                     "counts with the time until its producer gave up",
                     UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [STALL] = {"produce.stall_ms",
               "longest time that a partition had records waiting but acknowledged nothing, after "
               "the cold start",
               UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [STALLED] = {"produce.stalled_partitions",
                 "partitions for which a producer waited 1 s or more, after the cold start",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
};

static struct value produce_wait_metric_value(const void *state, const struct measures *measures,
                                              uint32_t row, const struct period *period)
{
    const struct service *service = measures_service(measures);
    const struct period_figures *figures = &service->figures.periods[period->window];
    (void)state;
    if (!service->any[FLOW_PARTITION])
        return (struct value){0};
    if (row == STALLED)
        return value_of(count_stalled_partitions(service, FLOW_PARTITION, period));
    if (row == STALL)
        return value_ms(interval_length_ns(figures->longest[FLOW_PARTITION].time));
    uint64_t rank = quantile_rank(figures->of_records.total, 99, 100);
    return rank ? value_of(time_counts_at_ms(&figures->of_records, rank)) : (struct value){0};
}

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    (void)state, (void)row;
    return longest_wait_part(measures_service(measures), FLOW_PARTITION, period->window);
}

const struct family family_produce_waits = {
    .metrics = metrics,
    .count = ROWS,
    .of_topics = true,
    .rows_at_end = ALL_ROWS,
    .value = produce_wait_metric_value,
    .part = find_part,
};
