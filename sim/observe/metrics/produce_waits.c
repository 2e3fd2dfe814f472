#include "sim/observe/measure/produce_waits.h"

#include <stdlib.h>

#include "sim/base/statistics.h"

enum row { LATENCY_P99, STALL, ROWS };

static const struct metric metrics[] = {
    [LATENCY_P99] =
        {"produce.latency_p99_ms",
         "99 of 100 records were acknowledged within this time; one that was not counts "
         "with the time that its client waited",
         UNIT_MS, METRIC_RUN},
    [STALL] = {"produce.stall_ms",
               "longest time in which records of one partition waited and none was acknowledged; "
               "but for the wait for its first leader",
               UNIT_MS, METRIC_RUN},
};

/* A record belongs to the period in which it was first sent. */
static struct value latency_p99(const struct produce_waits *waits, const struct period *period)
{
    uint64_t *took_ns = allocate(waits->record_count + 1, sizeof *took_ns), count = 0;
    for (size_t i = 0; i < waits->record_count; i++)
        if (period_has(period, waits->records[i].sent_ns))
            took_ns[count++] = waits->records[i].took_ns;
    qsort(took_ns, count, sizeof *took_ns, compare_numbers);
    struct value value =
        count ? value_ms(took_ns[quantile_rank(count, 99, 100) - 1]) : (struct value){0};
    free(took_ns);
    return value;
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct produce_waits *waits = state;
    (void)measures;
    if (row == LATENCY_P99)
        return latency_p99(waits, period);
    return waits->record_count ? value_ms(waits->longest_ns[period->window]) : (struct value){0};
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
