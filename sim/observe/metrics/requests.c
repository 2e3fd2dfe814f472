/* Counts of the requests of all clients together, by their outcome. */
#include "sim/observe/measure/metric.h"

/* The rows of the kinds of failure follow, in the order of enum request_result. */
enum row { COUNT, FAILED_SHARE, UNFINISHED, FIRST_KIND };

/* A good change may turn one kind of failure into another, so no direction is worse. */
#define KIND(name, help)                                                                           \
    {                                                                                              \
        "request.failed." name, help, UNIT_COUNT, METRIC_RUN, WORSE_NEITHER                        \
    }

static const struct metric metrics[] = {
    {"request.count",
     "commands, reads and produced records that succeeded or failed, after the cold start",
     UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
    {"request.failed_share", "share of request.count that failed, for all clients together",
     UNIT_FRACTION, METRIC_RUN, WORSE_HIGHER},
    {"request.unfinished",
     "requests that had been under way for over 1 s when the run ended. They are not in "
     "request.count, but in request.latency_ms with their age",
     UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
    KIND("timeout", "requests that got no reply in time"),
    KIND("no_connection", "requests that could not reach their node"),
    KIND("no_leader", "requests that failed because no leader was known"),
    KIND("not_leader", "requests that failed because their node was not the leader"),
    KIND("too_few_replicas", "records that failed because too few replicas were in sync"),
    KIND("buffer_full", "records that did not fit into their producer's buffer"),
    KIND("rejected", "requests that were rejected for another reason"),
    KIND("lost", "requests without replies that were never committed or stored"),
    KIND("needed_repair", "requests that succeeded only because a fault was repaired"),
};
_Static_assert(countof(metrics) == FIRST_KIND + REQUEST_RESULT_COUNT - REQUEST_TIMEOUT,
               "each kind of failure has a row");

static struct value count_requests(const void *state, const struct measures *measures, uint32_t row,
                                   const struct period *period)
{
    (void)state, (void)period;
    if (!measures_cluster(measures)->scenario->client_count)
        return (struct value){0};
    const uint64_t *counts = measures_request_counts(measures);
    if (row == UNFINISHED)
        return value_of((double)counts[REQUEST_UNDER_WAY]);
    if (row >= FIRST_KIND)
        return value_of((double)counts[REQUEST_TIMEOUT + row - FIRST_KIND]);
    uint64_t failed = 0;
    for (enum request_result kind = REQUEST_TIMEOUT; kind < REQUEST_RESULT_COUNT; kind++)
        failed += counts[kind];
    uint64_t all = failed + counts[REQUEST_OK];
    if (row == COUNT)
        return value_of((double)all);
    return all ? value_of((double)failed / (double)all) : (struct value){0};
}

const struct family family_requests = {.metrics = metrics,
                                       .count = countof(metrics),
                                       .rows_at_end = ALL_ROWS,
                                       .rows_without_windows = ALL_ROWS,
                                       .value = count_requests};
