#include "sim/observe/measure/produce_waits.h"

#include "sim/base/statistics.h"

enum row { LATENCY_P99, STALL, ROWS };

static const struct metric metrics[] = {
    [LATENCY_P99] =
        {"produce.latency_p99_ms",
         "99 of 100 records were acknowledged within this time; one that was not counts "
         "with the time that its client waited; up to 0.1 % too high beyond a million records",
         UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [STALL] = {"produce.stall_ms",
               "longest time in which records of one partition waited and none was acknowledged; "
               "but for the wait for its first leader",
               UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

/* A record belongs to the period in which it was first sent. */
static struct value latency_p99(const struct produce_waits *waits, const struct period *period)
{
    const struct latencies *latencies = &waits->latencies[period->window];
    uint64_t rank = quantile_rank(latencies->count, 99, 100);
    return rank ? value_ms(latencies_at(latencies, rank)) : (struct value){0};
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct produce_waits *waits = state;
    (void)measures;
    if (row == LATENCY_P99)
        return latency_p99(waits, period);
    return waits->any ? value_ms(waits->longest_ns[period->window]) : (struct value){0};
}

const struct family family_produce_waits = {
    .metrics = metrics,
    .count = ROWS,
    .of_topics = true,
    .kinds = KINDS(RECORD_PRODUCED, RECORD_ACKED, RECORD_PRODUCE_GIVEN_UP),
    .state_size = sizeof(struct produce_waits),
    .open = produce_waits_open,
    .observe = produce_waits_observe,
    .finish = produce_waits_finish,
    .value = value,
    .close = produce_waits_close,
};
