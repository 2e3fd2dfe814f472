#include "sim/observe/harms/outages.h"
#include "sim/observe/harms/series.h"
#include "sim/observe/judge/promise.h"

/* A scenario with clients and faults warms up until the first of them begins. A first election that
 * ends during the warm-up delays nobody. */
static bool ends_during_warm_up(const struct harm_view *view, const struct outage *outage)
{
    const struct cluster_state *cluster = view->cluster;
    const struct scenario *scenario = cluster->scenario;
    if (!outage->cold_start || outage->ending == ENDED_NEVER || !scenario->client_count ||
        !cluster->deed_count || cluster->deeds[0].began_ns < outage->to_ns)
        return false;
    for (const struct client_plan *client = scenario->clients;
         client < scenario->clients + scenario->client_count; client++)
        if (client->from_ns < outage->to_ns ||
            (client->read.given && client->read.from_ns < outage->to_ns))
            return false;
    return true;
}

/* Counts the long outages of the Raft leader and of partitions. In the result, `subject` is 1 + the
 * partition's number if a partition had the longest outage, and 0 otherwise. */
static struct harm_sign detect_long_outage(const struct harm_view *view)
{
    struct harm_sign result = {0};
    struct outage_series series = {0}; /* a partition's series is judged as client-outage */
    bool too_frequent = false;
    uint64_t longest_of_partition_ns = 0; /* a sum would grow with the number of partitions */
    for (struct outage one = {0}; outage_next(view->measures, OUTAGES_OF_LEADERS, &one);) {
        uint64_t length_ns = long_downtime_ns(view, &one);
        if (length_ns && ends_during_warm_up(view, &one))
            continue;
        uint64_t ended_ns =
            one.ending == ENDED_NEVER ? 0 : one.to_ns - outage_downtime(view, &one).from_ns;
        if (one.subject == OUTAGE_OF_LEADER)
            result.size_ns += ended_ns;
        else
            longest_of_partition_ns = max_u64(longest_of_partition_ns, ended_ns);
        result.count += length_ns > 0;
        if (one.subject == OUTAGE_OF_LEADER)
            result.cost_ns += length_ns;
        if (one.subject == OUTAGE_OF_LEADER && !one.cold_start)
            too_frequent |= outage_series_add(&series, view, outage_downtime(view, &one));
        if (length_ns > result.length_ns) {
            result.length_ns = length_ns;
            result.began_ns = one.to_ns - length_ns;
            result.ended_ns = one.to_ns;
            result.subject = one.subject == OUTAGE_OF_LEADER ? 0 : 1 + one.who.number;
        }
    }
    result.size_ns += longest_of_partition_ns;
    if (!result.count && too_frequent)
        result = (struct harm_sign){.count = 1,
                                    .length_ns = harm_leaderless_ns(view),
                                    .size_ns = result.size_ns,
                                    .repeated = true};
    result.cost_ns = max_u64(result.cost_ns, result.length_ns);
    result.limit_ns = ordinary_failover_max_ns(view, result.subject != 0);
    return result;
}

static const char *describe_raft_outage(const struct harm_view *view,
                                        const struct harm_sign *result)
{
    bool is_single = !harm_spans_several_outages(view, result);
    for (struct outage one = {0};
         is_single && outage_next(view->measures, OUTAGES_OF(LEADER), &one);)
        if (one.to_ns == result->ended_ns)
            return str("there was %s", leader_outage_text(view, &one));
    return harm_leaderless_text(view);
}

static const char *describe_long_outage(const struct harm_view *view,
                                        const struct harm_sign *result)
{
    if (!result->subject)
        return describe_raft_outage(view, result);
    uint32_t partition = result->subject - 1;
    const struct interval period = {result->began_ns, result->ended_ns};
    return str("%s had %s for %s%s", partition_name(view->cluster->scenario, partition),
               failed_leader_phrase(view->measures, partition, period), str_span(result->length_ns),
               deposed_leader_clause(view->measures, partition, period));
}

static struct run_part find_part(const struct harm_view *view, const struct harm_sign *result)
{
    if (result->subject)
        return (struct run_part){
            PART_PARTITION, {result->began_ns, result->ended_ns}, 0, result->subject};
    for (struct outage one = {0};
         !result->repeated && outage_next(view->measures, OUTAGES_OF(LEADER), &one);)
        if (one.to_ns == result->ended_ns)
            return outage_part(view->measures, &one);
    return longest_outage_part(view->measures, OUTAGES_OF(LEADER), NULL,
                               (struct interval){0, NS_MAX});
}

const struct harm harm_long_outage = {
    .name = "long-outage",
    .title = "long time without a leader",
    .predicate = "went a long time without a working leader",
    .help = "the cluster or a partition had no leader for longer than an ordinary failover, or "
            "four or more shorter outages took more than a tenth of the time",
    .metric = "outage.longest_ms",
    .partition_metric = "partition.longest_outage_ms",
    .kind = HARM_EXCESS,
    .implies = CLIENT_TROUBLE,
    .counts_in = OUTAGE_TIMES,
    .expected_through = {.word = "liveness=absent",
                         .low = "availability",
                         .high = OUTAGE_TIMES,
                         .limit = CLIENT_WAITS},
    .find = detect_long_outage,
    .text = describe_long_outage,
    .part = find_part,
};
