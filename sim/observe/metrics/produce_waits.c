/* Metrics of how long producers waited for their records to be acknowledged. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/latencies.h"
#include "sim/base/statistics.h"
#include "sim/cluster/brokers/state.h"
#include "sim/observe/measure/service.h"

enum row { LATENCY_P99, STALL, STALLED, ROWS };

static const struct metric metrics[] = {
    [LATENCY_P99] = {"produce.latency_p99_ms",
                     "99th percentile of the time until a record is acknowledged. For a record "
                     "that never is, the time that its client waited is used. With over a million "
                     "records, the value may be up to 0.1 % too high",
                     UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [STALL] = {"produce.stall_ms",
               "longest time that a partition had records waiting but acknowledged nothing, "
               "excluding the wait for its first leader",
               UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [STALLED] = {"produce.stalled_partitions",
                 "partitions for which a producer waited 1 s or more, excluding the wait for their "
                 "first leaders",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
};

/* The latencies from a record's first send until it is acknowledged or given up. Index 0 covers the
 * whole run, and index 1 + i the records first sent in the scenario's time window i. */
struct produce_waits {
    struct latencies *latencies;
    size_t room;
    uint64_t pending; /* records without an outcome */
};

static void reset_produce_latencies(void *state, const struct cluster_state *cluster)
{
    struct produce_waits *waits = state;
    size_t before = waits->room, periods = cluster->scenario->window_count + 1u;
    waits->latencies = make_room(waits->latencies, &waits->room, periods, sizeof *waits->latencies);
    memset(waits->latencies + before, 0, (waits->room - before) * sizeof *waits->latencies);
    for (size_t i = 0; i < periods; i++)
        latencies_clear(&waits->latencies[i]);
    waits->pending = 0;
}

/* Adds the time from `sent_ns` until now to the latencies of the whole run, and of each time window
 * in which the record was sent. A record sent at or after the run's end is ignored. */
static void add_latency(struct produce_waits *waits, const struct cluster_state *cluster,
                        uint64_t sent_ns)
{
    if (sent_ns >= cluster->end_ns) /* the run's time range excludes its end */
        return;
    latencies_add(&waits->latencies[0], cluster->now_ns - sent_ns);
    for (uint32_t i = 0; i < cluster->scenario->window_count; i++) {
        const struct window *window = &cluster->scenario->windows[i];
        if (sent_ns >= window->from_ns && sent_ns < window->to_ns)
            latencies_add(&waits->latencies[i + 1], cluster->now_ns - sent_ns);
    }
}

static void track_produce_latency(void *state, const struct cluster_state *cluster,
                                  const struct record *record)
{
    struct produce_waits *waits = state;
    const struct produced *produced = produced_at(brokers_of(cluster), record->value);
    if (record->kind == RECORD_PRODUCED) {
        waits->pending += produced->acks != ACKS_NONE;
        return;
    }
    waits->pending--;
    add_latency(waits, cluster, produced->first_ns);
}

/* Adds the latencies of the records that are still pending, counted up to now. */
static void add_pending_record_latencies(void *state, const struct cluster_state *cluster)
{
    uint64_t pending = ((struct produce_waits *)state)->pending;
    for (uint64_t number = brokers_of(cluster)->records.count; pending > 0; number--) {
        const struct produced *produced = produced_at(brokers_of(cluster), number);
        if (produced->acks == ACKS_NONE || produced->outcome != PRODUCE_PENDING)
            continue;
        pending--;
        if (produced->first_ns < cluster->now_ns)
            add_latency(state, cluster, produced->first_ns);
    }
}

static void free_produce_latencies(void *state)
{
    struct produce_waits *waits = state;
    for (size_t i = 0; i < waits->room; i++)
        latencies_close(&waits->latencies[i]);
    free(waits->latencies);
}

static struct value latency_p99(const struct produce_waits *waits, const struct period *period)
{
    const struct latencies *latencies = &waits->latencies[period->window];
    uint64_t rank = quantile_rank(latencies->count, 99, 100);
    return rank ? value_ms(latencies_at(latencies, rank)) : (struct value){0};
}

static struct value produce_wait_metric_value(const void *state, const struct measures *measures,
                                              uint32_t row, const struct period *period)
{
    const struct produce_waits *waits = state;
    const struct service *service = measures_service(measures);
    if (row == LATENCY_P99)
        return latency_p99(waits, period);
    if (row == STALLED && service->any[FLOW_PARTITION])
        return value_of(count_stalled_partitions(service, FLOW_PARTITION, period));
    return service->any[FLOW_PARTITION]
               ? value_ms(service->longest[period->window][FLOW_PARTITION].ns)
               : (struct value){0};
}

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    const struct service *service = measures_service(measures);
    (void)state, (void)row;
    return longest_wait_part(service, PART_WAIT, service->longest[period->window][FLOW_PARTITION]);
}

const struct family family_produce_waits = {
    .metrics = metrics,
    .count = ROWS,
    .of_topics = true,
    .kinds = KINDS(RECORD_PRODUCED, RECORD_ACKED, RECORD_PRODUCE_GIVEN_UP),
    .rows_at_end = ALL_ROWS,
    .state_size = sizeof(struct produce_waits),
    .open = reset_produce_latencies,
    .observe = track_produce_latency,
    .finish = add_pending_record_latencies,
    .value = produce_wait_metric_value,
    .part = find_part,
    .close = free_produce_latencies,
};
