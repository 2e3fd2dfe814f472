/* Detects long waits of clients and partitions that have ended, and series of shorter waits. */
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
    bool leader_has_many;        /* the leader's short outages add up to long-outage too */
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
    const struct episode *episodes;
    const struct partition_gap *gaps;
    struct intervals all = {0};
    size_t kept = 0;
    for (uint32_t i = measures_episodes(view->measures, &episodes); i-- > 0;)
        add_outage_if_over_limit(&all, leader_outage_interval(view, i),
                                 harm_failover_ns(view, false));
    for (size_t i = measures_partition_gaps(view->measures, &gaps); i-- > 0;)
        if (!gaps[i].waits)
            add_outage_if_over_limit(
                &all,
                (struct interval){gaps[i].from_ns, min_u64(gaps[i].to_ns, view->cluster->now_ns)},
                harm_failover_ns(view, true));
    stable_sort(all.items, all.count, sizeof *all.items, compare_start_times);
    for (size_t i = 0; i < all.count; i++)
        if (kept && all.items[i].from_ns <= all.items[kept - 1].to_ns)
            all.items[kept - 1].to_ns = max_u64(all.items[kept - 1].to_ns, all.items[i].to_ns);
        else
            all.items[kept++] = all.items[i];
    all.count = kept;
    return all;
}

static void keep_longest_outage(struct search *search, struct harm_sign sign)
{
    if (sign.length_ns > search->worst.length_ns)
        search->worst = sign;
}

/* Counts a client's or partition's wait as an outage if it is too long, alone or together with the
 * earlier waits in `series`. sign.subject says who waited, and sign.limit_ns how long one wait may
 * last. Waits must be passed in time order. */
static void report_wait_if_too_long(struct search *search, struct outage_series *series,
                                    struct interval wait, struct harm_sign sign)
{
    uint64_t reported_ns = intervals_sum(&search->leaderless, wait.from_ns, wait.to_ns);
    sign.count = 1;
    sign.length_ns = wait.to_ns - wait.from_ns;
    if (sign.length_ns - reported_ns > sign.limit_ns) {
        keep_longest_outage(search, sign);
        return;
    }
    if (reported_ns || search->leader_has_many || !outage_series_add(series, wait, sign.limit_ns))
        return;
    sign.limit_ns = series->limit_ns;
    sign.count = series->count;
    sign.length_ns = series->total_ns;
    keep_longest_outage(search, sign);
}

/* Looks for outages among all recorded waits of clients and partitions. A wait that is still going
 * on and is already too long is skipped, because the harm clients-unserved reports it. A shorter
 * ongoing wait counts toward a series of short waits. */
static void find_long_request_waits(struct search *search, const struct service *service)
{
    const struct harm_view *view = search->view;
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++) {
        bool lasts = wait->open && (!flow_is_of_client(wait->flow) ||
                                    flow_waits_since_ns(view, wait->flow) != NS_MAX);
        uint64_t limit_ns = wait_limit_ns(view, wait);
        if (lasts && wait_length_ns(wait) > limit_ns)
            limit_ns = failover_wait_limit_ns(view, wait->flow);
        if (wait_length_ns(wait) < healthy_request_limit_ns(view->cluster) ||
            (lasts && wait_length_ns(wait) > limit_ns))
            continue;
        report_wait_if_too_long(
            search, &search->series[wait->flow.number][wait->flow.kind],
            (struct interval){wait->from_ns, wait->to_ns},
            (struct harm_sign){.subject = flow_id_encode(wait->flow), .limit_ns = limit_ns});
    }
}

/* Checks the periods in which a partition could not acknowledge writes, even without a producer. */
static void find_long_unwritable_periods(struct search *search, const struct partition_gap *gaps,
                                         size_t count)
{
    for (const struct partition_gap *gap = gaps; gap < gaps + count; gap++)
        if (gap->to_ns != NS_MAX && !gap->continued && gap->to_ns - gap->since_ns >= LONG_WAIT_NS)
            report_wait_if_too_long(
                search, &search->series[gap->partition][FLOW_PARTITION_GAPS],
                (struct interval){gap->since_ns, gap->to_ns},
                (struct harm_sign){
                    .subject = flow_id_encode((struct flow_id){gap->partition, FLOW_PARTITION}),
                    .limit_ns = harm_failover_ns(search->view, true)});
}

static void find_long_coordinator_waits(struct search *search, const struct service *service)
{
    const struct scenario *scenario = service->cluster->scenario;
    for (struct flow_id id = {1, FLOW_COMMANDS}; id.number <= scenario->client_count; id.number++) {
        if (!flow_consumer(scenario, id))
            continue;
        const struct coordinator_wait *wait = &service->coordinators[id.number - 1];
        struct harm_sign sign = {.subject = flow_id_encode(id),
                                 .limit_ns = failover_wait_limit_ns(search->view, id)};
        struct outage_series alone = {0}, repeated = {0};
        report_wait_if_too_long(search, &alone, wait->longest, sign);
        for (size_t i = 0; i < wait->answered.count; i++)
            report_wait_if_too_long(search, &repeated, wait->answered.items[i], sign);
    }
}

/* Finds the worst loss of service to a client or partition. That is either one long wait (count 1),
 * or a series of short waits with their number and total length. */
static struct harm_sign detect_client_outage(const struct harm_view *view)
{
    const struct service *service = measures_service(view->measures);
    const struct partition_gap *gaps;
    size_t gap_count = measures_partition_gaps(view->measures, &gaps);
    if (!gap_count && !service->wait_count && !service->coordinators)
        return (struct harm_sign){0};
    struct search search = {view, merged_long_outages(view), short_outages_add_up(view), NULL, {0}};
    search.series = allocate(flow_array_size(service), sizeof *search.series);
    find_long_request_waits(&search, service);
    find_long_unwritable_periods(&search, gaps, gap_count);
    find_long_coordinator_waits(&search, service);
    free(search.series);
    intervals_close(&search.leaderless);
    return search.worst;
}

static void describe_client_outage(const struct harm_view *view, const struct harm_sign *sign,
                                   struct text *text)
{
    static const char *const verbs[FLOW_KINDS] = {[FLOW_COMMANDS] = "was not served",
                                                  [FLOW_READS] = "could not read",
                                                  [FLOW_PARTITION] = "acknowledged no writes",
                                                  [FLOW_CONSUMER] = "received nothing from "};
    struct flow_id flow = flow_id_decode(sign->subject);
    flow_text(view->cluster->scenario, flow, text);
    bool commits = flow_is_of_client(flow) && flow_consumer(view->cluster->scenario, flow);
    text_add(text, " %s", commits ? "could not commit offsets" : verbs[flow.kind]);
    if (flow.kind == FLOW_CONSUMER)
        text_add(text, "%s",
                 partition_name(view->cluster->scenario,
                                flow_partition(measures_service(view->measures), flow))
                     .text);
    text_add(text, " for %s", short_span(sign->length_ns).text);
    if (sign->count > 1)
        text_add(text, " across %s outages", short_count(sign->count).text);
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
    .admitted_by = {.high = CLIENT_WAITS},
    .find = detect_client_outage,
    .text = describe_client_outage,
};
