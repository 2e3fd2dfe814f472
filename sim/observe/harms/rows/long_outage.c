#include "sim/observe/harms/outages.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_episode.h"

/* Counts in `result` the Raft leader's outages that took longer than an ordinary failover. If there
 * are none, but short outages add up to too much time, `result` gets their number and total
 * time. */
static void count_long_leader_outages(const struct harm_view *view, struct harm_sign *result)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(view->measures, &outages);
    for (uint32_t i = 0; i < count; i++) {
        struct interval outage = leader_outage_interval(view, i);
        uint64_t length_ns = outage.to_ns - outage.from_ns;
        if (length_ns <= ordinary_failover_max_ns(view, false))
            continue;
        result->count++;
        result->cost_ns += length_ns;
        result->length_ns = max_u64(result->length_ns, length_ns);
    }
    if (result->count || !short_outages_add_up(view))
        return;
    uint64_t all_ns = harm_leaderless_ns(view);
    *result = (struct harm_sign){.count = count, .length_ns = all_ns, .cost_ns = all_ns};
}

/* Counts the long outages of the Raft leader and of partitions. In the result, `subject` is 1 + the
 * partition's number if a partition had the longest outage, and 0 otherwise. */
static struct harm_sign detect_long_outage(const struct harm_view *view)
{
    struct harm_sign result = {0};
    const struct partition_gap *gaps;
    count_long_leader_outages(view, &result);
    size_t count = view->cluster->brokers ? measures_partition_gaps(view->measures, &gaps) : 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t length_ns = min_u64(gaps[i].to_ns, view->cluster->now_ns) - gaps[i].from_ns;
        if (gaps[i].waits || length_ns <= ordinary_failover_max_ns(view, true))
            continue;
        result.count++;
        if (length_ns > result.length_ns) {
            result.length_ns = length_ns;
            result.subject = 1 + gaps[i].partition;
        }
    }
    result.cost_ns = max_u64(result.cost_ns, result.length_ns);
    result.limit_ns = ordinary_failover_max_ns(view, result.subject != 0);
    return result;
}

static void describe_long_outage(const struct harm_view *view, const struct harm_sign *result,
                                 struct text *text)
{
    if (!result->subject)
        harm_leaderless_text(view, text);
    else
        text_add(text, "%s had no working leader for %s",
                 partition_name(view->cluster->scenario, result->subject - 1).text,
                 short_span(result->length_ns).text);
}

const struct harm harm_long_outage = {
    .name = "long-outage",
    .title = "long time without a leader",
    .predicate = "went a long time without a leader",
    .help = "the cluster or a partition had no leader for longer than an ordinary failover, or "
            "many short outages added up to a large part of the run",
    .metric = "outage.longest_ms",
    .kind = HARM_EXCESS,
    .implies = CLIENT_TROUBLE,
    .counts_in = OUTAGE_TIMES,
    .expected_through = {.word = "liveness=absent",
                         .low = "availability",
                         .high = OUTAGE_TIMES,
                         .limit = CLIENT_WAITS},
    .find = detect_long_outage,
    .text = describe_long_outage,
};
