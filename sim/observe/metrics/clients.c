/* Metrics of client waits and failures, computed from the data in service.h. */
#include <stdlib.h>

#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/service.h"

enum row { OUTAGE, WAIT, COLD_START, UNSERVED, FAILED, SLOWEST, LATENCY, ROWS };

static const struct metric metrics[] = {
    [OUTAGE] = {"client.outage_ms",
                "longest time that any one client sent commands or records without a success",
                UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [WAIT] =
        {"client.wait_ms",
         "longest time that a client, producer or consumer waited after the cold start. This "
         "is the longest period without a successful request, or the slowest successful request if "
         "that took longer and did not go to a faulty node",
         UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [COLD_START] = {"client.cold_start_wait_ms",
                    "how long requests sent during startup waited for the first leader", UNIT_MS,
                    METRIC_RUN, WORSE_HIGHER},
    [UNSERVED] = {"client.unserved_ms",
                  "total of all waits of 1 s or more, for the worst-affected client or partition. "
                  "A partition counts even if it has no producer",
                  UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [FAILED] = {"client.failed_share",
                "share of requests that were rejected, timed out or were abandoned, for the "
                "worst-affected client",
                UNIT_FRACTION, METRIC_RUN, WORSE_HIGHER},
    [SLOWEST] = {"client.slowest_ms",
                 "latency of the slowest successful request after the cold start", UNIT_MS,
                 METRIC_RUN, WORSE_HIGHER},
    [LATENCY] = {"request.latency_ms",
                 "latency of each command, read or produced record after the cold start, rounded "
                 "up to three digits. A failed request is slower than every limit",
                 UNIT_MS, METRIC_REQUEST, WORSE_HIGHER},
};

struct waits_by_phase {
    uint64_t elected_ns;        /* see cold_start_end_ns */
    uint64_t cold_ns, later_ns; /* the longest waits during and after the cold start */
};

/* Counts a wait for a first success. Unless the whole wait belongs to the cold start, it is split
 * at the first election. */
static void split_first_wait(struct waits_by_phase *split, struct interval wait, bool is_cold)
{
    uint64_t cut_ns =
        is_cold ? wait.to_ns : max_u64(wait.from_ns, min_u64(split->elected_ns, wait.to_ns));
    split->cold_ns = max_u64(split->cold_ns, cut_ns - wait.from_ns);
    split->later_ns = max_u64(split->later_ns, wait.to_ns - cut_ns);
}

/* Returns the longest client wait during the cold start, and the longest one after it. */
static struct waits_by_phase longest_waits_by_phase(const struct service *service,
                                                    const struct measures *measures)
{
    const struct scenario *scenario = service->cluster->scenario;
    struct waits_by_phase split = {.elected_ns = cold_start_end_ns(measures),
                                   .later_ns =
                                       max_u64(service->slowest_wait_ns, service->pending_ns)};
    for (enum flow_kind kind = 0; kind < FLOW_KINDS; kind++)
        split.later_ns =
            max_u64(split.later_ns, service->later[kind].to_ns - service->later[kind].from_ns);
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        for (enum flow_kind kind = 0; kind < FLOW_PARTITION; kind++) {
            const struct client_flow *client = &service->clients[i][kind];
            split_first_wait(&split, client->first, client->cold_until_ns > 0);
        }
    }
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++) {
        const struct interval time = {wait->from_ns, wait->to_ns};
        if (wait->first && !is_client_commands_or_reads(wait->flow))
            split_first_wait(&split, time, belongs_to_cold_start(measures, wait->flow, time));
    }
    return split;
}

static uint64_t overlap_with_period_ns(const struct period *period, uint64_t from_ns,
                                       uint64_t to_ns)
{
    from_ns = max_u64(from_ns, period->from_ns);
    return max_u64(min_u64(to_ns, period->to_ns), from_ns) - from_ns;
}

/* Sums the long waits of each client, partition and consumer within the period, and returns the
 * highest sum. */
static uint64_t highest_total_wait_ns(const struct service *service,
                                      const struct measures *measures, const struct period *period)
{
    if (!measures_of_topics(measures) && !service->wait_count)
        return 0;
    /* Sum the waits per client or partition and per kind of request. The extra column sums the
     * periods in which a partition could not acknowledge writes. */
    uint64_t(*sums_ns)[FLOW_KINDS + 1] = allocate(flow_array_size(service), sizeof *sums_ns);
    uint64_t most_ns = 0;
    for (struct outage one = {0};
         outage_next(measures, OUTAGES_OF(WRITES) | OUTAGES_OF(CLIENT), &one);) {
        uint64_t *sum_ns =
            &sums_ns[one.who.number][one.subject == OUTAGE_OF_WRITES ? FLOW_KINDS : one.who.kind];
        if (outage_length_ns(&one) >= LONG_WAIT_NS)
            *sum_ns += overlap_with_period_ns(period, one.from_ns, one.to_ns);
        most_ns = max_u64(most_ns, *sum_ns);
    }
    free(sums_ns);
    return most_ns;
}

static struct value client_metric_value(const void *state, const struct measures *measures,
                                        uint32_t row, const struct period *period)
{
    const struct service *service = state;
    const uint64_t *longest_ns = service->longest_ns[period->window];
    const struct value none = {0};
    bool any = service->any[FLOW_COMMANDS] || service->any[FLOW_READS];
    if (row == OUTAGE)
        return service->any[FLOW_COMMANDS] ? value_ms(longest_ns[FLOW_COMMANDS]) : none;
    if (row == UNSERVED && (any || measures_of_topics(measures)))
        return value_ms(highest_total_wait_ns(service, measures, period));
    if (row == WAIT && any && period->window > 0)
        return value_ms(max_u64(max_u64(longest_ns[FLOW_COMMANDS], longest_ns[FLOW_READS]),
                                max_u64(longest_ns[FLOW_PARTITION], longest_ns[FLOW_CONSUMER])));
    if (!any || period->window > 0)
        return none;
    if (row == FAILED) {
        const struct client_flow *worst = flow_with_most_failures(service, NULL);
        return worst ? value_of(share_of_requests(worst, worst->failed)) : none;
    }
    if (row == SLOWEST)
        return service->slowest_ns ? value_ms(service->slowest_ns) : none;
    struct waits_by_phase split = longest_waits_by_phase(service, measures);
    return row == WAIT ? value_ms(split.later_ns) : split.cold_ns ? value_ms(split.cold_ns) : none;
}

const struct family family_clients = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(SERVICE_RECORDS),
    .state_size = sizeof(struct service),
    .open = service_reset_statistics,
    .observe = service_observe,
    .finish = service_finish,
    .value = client_metric_value,
    .close = service_close,
};

/* A family of its own, so that it follows the released metrics in all outputs. */
static const struct metric cold_failures_metric = {
    "client.cold_start_failed_share",
    "the part of client.failed_share that is due to the cold start", UNIT_FRACTION, METRIC_RUN,
    WORSE_NEITHER};

static struct value cold_failures_value(const void *state, const struct measures *measures,
                                        uint32_t row, const struct period *period)
{
    (void)state, (void)row;
    const struct client_flow *worst = flow_with_most_failures(measures_service(measures), NULL);
    return worst && period->window == 0 ? value_of(share_of_requests(worst, worst->cold_failed))
                                        : (struct value){0};
}

const struct family family_cold_failures = {
    .metrics = &cold_failures_metric, .count = 1, .value = cold_failures_value};
