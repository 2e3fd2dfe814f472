#include "sim/observe/harms/outages.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_episode.h"

static void find_leader_outages(const struct harm_view *view, struct harm_sign *sign)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(view->measures, &episodes);
    for (uint32_t i = 0; i < count; i++) {
        struct interval outage = leader_outage_interval(view, i);
        uint64_t length_ns = outage.to_ns - outage.from_ns;
        if (length_ns <= harm_failover_ns(view, false))
            continue;
        sign->count++;
        sign->cost_ns += length_ns;
        sign->length_ns = max_u64(sign->length_ns, length_ns);
    }
    if (sign->count || !short_outages_add_up(view))
        return;
    uint64_t all_ns = harm_leaderless_ns(view);
    *sign = (struct harm_sign){.count = count, .length_ns = all_ns, .cost_ns = all_ns};
}

/* Counts the long outages of the Raft leader and of partitions. In the result, `subject` is 1 + the
 * partition's number if a partition had the longest outage, and 0 otherwise. */
static struct harm_sign detect_long_outage(const struct harm_view *view)
{
    struct harm_sign sign = {0};
    const struct partition_gap *gaps;
    find_leader_outages(view, &sign);
    size_t count = view->cluster->brokers ? measures_partition_gaps(view->measures, &gaps) : 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t length_ns = min_u64(gaps[i].to_ns, view->cluster->now_ns) - gaps[i].from_ns;
        if (gaps[i].waits || length_ns <= harm_failover_ns(view, true))
            continue;
        sign.count++;
        if (length_ns > sign.length_ns) {
            sign.length_ns = length_ns;
            sign.subject = 1 + gaps[i].partition;
        }
    }
    sign.cost_ns = max_u64(sign.cost_ns, sign.length_ns);
    sign.limit_ns = harm_failover_ns(view, sign.subject != 0);
    return sign;
}

static void describe_long_outage(const struct harm_view *view, const struct harm_sign *sign,
                                 struct text *text)
{
    if (!sign->subject)
        harm_leaderless_text(view, text);
    else
        text_add(text, "%s had no working leader for %s",
                 partition_name(view->cluster->scenario, sign->subject - 1).text,
                 short_span(sign->length_ns).text);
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
    .admitted_by = {.word = "liveness=absent",
                    .low = "availability",
                    .high = OUTAGE_TIMES,
                    .limit = CLIENT_WAITS},
    .find = detect_long_outage,
    .text = describe_long_outage,
};
