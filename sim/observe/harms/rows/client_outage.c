/* Detects past periods in which a client or partition was not served: one long wait, or many
 * shorter waits close together. */
#include <stdlib.h>

#include "sim/observe/harms/outages.h"
#include "sim/observe/harms/series.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_episode.h"

/* FLOW_PARTITION_GAPS is an extra index into search.series. It tracks the periods in which a
 * partition could not acknowledge writes, separately from the waits of its producers. */
enum { FLOW_PARTITION_GAPS = FLOW_KINDS, JUDGED_KINDS };

struct search {
    const struct harm_view *view;
    struct intervals leaderless; /* outages already reported as the harm long-outage */
    bool leader_has_many; /* many short leader outages were reported as the harm long-outage */
    struct outage_series (*series)[JUDGED_KINDS]; /* indexed by client or partition */
    struct harm_sign worst;
};

static int compare_start_times(const void *a, const void *b)
{
    return compare_numbers(&((const struct interval *)a)->from_ns,
                           &((const struct interval *)b)->from_ns);
}

static void add_outage_if_over_limit(struct intervals *all, struct interval outage,
                                     uint64_t limit_ns)
{
    if (outage.to_ns - outage.from_ns <= limit_ns)
        return;
    all->items = make_room(all->items, &all->room, all->count + 1, sizeof *all->items);
    all->items[all->count++] = outage;
}

/* Returns the long outages of the leader and of all partitions, sorted and with overlaps merged. */
static struct intervals merged_long_outages(const struct harm_view *view)
{
    const struct episode *outages;
    const struct partition_gap *gaps;
    struct intervals all = {0};
    size_t kept = 0;
    for (uint32_t i = measures_episodes(view->measures, &outages); i-- > 0;)
        add_outage_if_over_limit(&all, leader_outage_interval(view, i),
                                 ordinary_failover_max_ns(view, false));
    for (size_t i = measures_partition_gaps(view->measures, &gaps); i-- > 0;)
        if (!gaps[i].waits)
            add_outage_if_over_limit(
                &all,
                (struct interval){gaps[i].from_ns, min_u64(gaps[i].to_ns, view->cluster->now_ns)},
                ordinary_failover_max_ns(view, true));
    stable_sort(all.items, all.count, sizeof *all.items, compare_start_times);
    for (size_t i = 0; i < all.count; i++)
        if (kept && all.items[i].from_ns <= all.items[kept - 1].to_ns)
            all.items[kept - 1].to_ns = max_u64(all.items[kept - 1].to_ns, all.items[i].to_ns);
        else
            all.items[kept++] = all.items[i];
    all.count = kept;
    return all;
}

static void keep_longest_outage(struct search *search, struct harm_sign outage)
{
    if (outage.length_ns > search->worst.length_ns)
        search->worst = outage;
}

/* Stores a client's or partition's wait in search->worst if it is too long and is the longest so
 * far. Time that is already reported as a long leader outage is not held against the limit. A
 * shorter wait can instead be too long together with the earlier waits in `series`. The caller sets
 * two fields of `outage`: `subject` says who waited, and `limit_ns` how long one wait may last.
 * Waits must be passed in time order. */
static void record_wait_if_too_long(struct search *search, struct outage_series *series,
                                    struct interval wait, struct harm_sign outage)
{
    uint64_t reported_ns = intervals_sum(&search->leaderless, wait.from_ns, wait.to_ns);
    outage.count = 1;
    outage.length_ns = wait.to_ns - wait.from_ns;
    if (outage.length_ns - reported_ns > outage.limit_ns) {
        keep_longest_outage(search, outage);
        return;
    }
    if (reported_ns || search->leader_has_many || !outage_series_add(series, wait, outage.limit_ns))
        return;
    outage.limit_ns = series->limit_ns;
    outage.count = series->count;
    outage.length_ns = series->total_ns;
    keep_longest_outage(search, outage);
}

/* Checks whether the recorded waits of clients and partitions are too long or too frequent. A wait
 * that is still going on is included only while it is within its limit. Beyond that limit, it is
 * reported as a different harm, clients-unserved. */
static void check_request_waits(struct search *search, const struct service *service)
{
    const struct harm_view *view = search->view;
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++) {
        bool lasts = wait->open && (!is_client_commands_or_reads(wait->flow) ||
                                    client_wait_start_ns(view, wait->flow) != NS_MAX);
        uint64_t limit_ns = wait_limit_ns(view, wait);
        if (lasts && wait_length_ns(wait) > limit_ns)
            limit_ns = failover_wait_limit_ns(view, wait->flow);
        if (wait_length_ns(wait) < healthy_request_limit_ns(view->cluster) ||
            (lasts && wait_length_ns(wait) > limit_ns))
            continue;
        record_wait_if_too_long(
            search, &search->series[wait->flow.number][wait->flow.kind],
            (struct interval){wait->from_ns, wait->to_ns},
            (struct harm_sign){.subject = encode_client_or_partition(wait->flow),
                               .limit_ns = limit_ns});
    }
}

/* Checks whether the periods in which a partition could not acknowledge writes are too long or too
 * frequent. Such a period counts even if no producer was writing to the partition. */
static void check_unwritable_periods(struct search *search, const struct partition_gap *gaps,
                                     size_t count)
{
    for (const struct partition_gap *gap = gaps; gap < gaps + count; gap++)
        if (gap->to_ns != NS_MAX && !gap->continued && gap->to_ns - gap->since_ns >= LONG_WAIT_NS)
            record_wait_if_too_long(
                search, &search->series[gap->partition][FLOW_PARTITION_GAPS],
                (struct interval){gap->since_ns, gap->to_ns},
                (struct harm_sign){.subject = encode_client_or_partition(
                                       (struct flow_id){gap->partition, FLOW_PARTITION}),
                                   .limit_ns = ordinary_failover_max_ns(search->view, true)});
}

/* Checks whether each consumer group's waits for its coordinator are too long or too frequent, and
 * keeps the worst case in search->worst. */
static void check_coordinator_waits(struct search *search, const struct service *service)
{
    const struct scenario *scenario = service->cluster->scenario;
    for (struct flow_id id = {1, FLOW_COMMANDS}; id.number <= scenario->client_count; id.number++) {
        if (!find_consumer_plan(scenario, id))
            continue;
        const struct coordinator_wait *wait = &service->coordinators[id.number - 1];
        struct harm_sign outage = {.subject = encode_client_or_partition(id),
                                   .limit_ns = failover_wait_limit_ns(search->view, id)};
        struct outage_series alone = {0}, repeated = {0};
        record_wait_if_too_long(search, &alone, wait->longest, outage);
        for (size_t i = 0; i < wait->answered.count; i++)
            record_wait_if_too_long(search, &repeated, wait->answered.items[i], outage);
    }
}

/* Returns the worst loss of service to a client or partition. That is either one long wait or a
 * series of short waits. The result's `count` is the number of waits, and `length_ns` their total
 * length. */
static struct harm_sign detect_client_outage(const struct harm_view *view)
{
    const struct service *service = measures_service(view->measures);
    const struct partition_gap *gaps;
    size_t gap_count = measures_partition_gaps(view->measures, &gaps);
    if (!gap_count && !service->wait_count && !service->coordinators)
        return (struct harm_sign){0};
    struct search search = {view, merged_long_outages(view), short_outages_add_up(view), NULL, {0}};
    search.series = allocate(flow_array_size(service), sizeof *search.series);
    check_request_waits(&search, service);
    check_unwritable_periods(&search, gaps, gap_count);
    check_coordinator_waits(&search, service);
    free(search.series);
    intervals_close(&search.leaderless);
    return search.worst;
}

static void describe_client_outage(const struct harm_view *view, const struct harm_sign *result,
                                   struct text *text)
{
    static const char *const verbs[FLOW_KINDS] = {[FLOW_COMMANDS] = "was not served",
                                                  [FLOW_READS] = "could not read",
                                                  [FLOW_PARTITION] = "acknowledged no writes",
                                                  [FLOW_CONSUMER] = "received nothing from "};
    struct flow_id who = decode_client_or_partition(result->subject);
    client_or_partition_text(view->cluster->scenario, who, text);
    bool commits =
        is_client_commands_or_reads(who) && find_consumer_plan(view->cluster->scenario, who);
    text_add(text, " %s", commits ? "could not commit offsets" : verbs[who.kind]);
    if (who.kind == FLOW_CONSUMER)
        text_add(text, "%s",
                 partition_name(view->cluster->scenario,
                                flow_partition(measures_service(view->measures), who))
                     .text);
    text_add(text, " for %s", short_span(result->length_ns).text);
    if (result->count > 1)
        text_add(text, " across %s outages", short_count(result->count).text);
}

const struct harm harm_client_outage = {
    .name = "client-outage",
    .title = "long time without service",
    .predicate = "left clients without service for a long time",
    .help = "a client or partition went without service for longer than an ordinary failover, or "
            "shorter outages took more than a tenth of the time",
    .metric = "client.unserved_ms",
    .kind = HARM_EXCESS,
    .implies = CLIENT_TROUBLE,
    .counts_in = CLIENT_WAITS,
    .expected_through = {.high = CLIENT_WAITS},
    .find = detect_client_outage,
    .text = describe_client_outage,
};
