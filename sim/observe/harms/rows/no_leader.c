#include "sim/observe/harms/harm.h"

static bool any_voter_reaches_quorum(const struct cluster_state *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (node_runs(cluster, id) && is_voter(cluster, id) && health_has_quorum(cluster, id))
            return true;
    return false;
}

static struct harm_sign detect_missing_leader(const struct harm_view *view)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(view->measures, &episodes);
    if (health_of(view->cluster)->serving)
        return (struct harm_sign){0};
    must(count > 0);
    return (struct harm_sign){.count = 1,
                              .length_ns = view->cluster->now_ns - episodes[count - 1].begin_ns,
                              .limit_ns = harm_failover_ns(view, false),
                              .stuck = !any_voter_reaches_quorum(view->cluster)};
}

static void describe_missing_leader(const struct harm_view *view, const struct harm_sign *sign,
                                    struct text *text)
{
    uint64_t all_ns = view->cluster->now_ns;
    if (sign->length_ns == all_ns) {
        harm_leaderless_text(view, text);
    } else if (sign->length_ns == 0) {
        text_add(text, "there was no working %s at the end", harm_leader_noun(view));
    } else if (harm_leaderless_ns(view) > sign->length_ns + sign->limit_ns) {
        harm_leaderless_text(view, text); /* report the earlier outages too */
        text_add(text, ", including the last %s", short_span(sign->length_ns).text);
    } else {
        text_add(text, "there was no working %s for the last %s of %s", harm_leader_noun(view),
                 short_span(sign->length_ns).text, short_span(all_ns).text);
    }
}

const struct harm harm_no_leader = {
    .name = "no-leader",
    .title = "no working leader at the end",
    .predicate = "ended without a working leader",
    .help = "the run ends without a working leader or controller",
    .metric = "outage.open_ms",
    .kind = HARM_STATE,
    .implies = HARM_BIT(clients_unserved) | HARM_BIT(followers_behind) | HARM_BIT(long_outage) |
               HARM_BIT(step_unfinished) | CLIENT_TROUBLE,
    .counts_in = "startup.* failover* outage.total_ms outage.longest_ms leaderless_ms "
                 "commit_gap_ms",
    .admitted_by =
        {.word = "liveness=absent",
         .zero = "leaders.count entries.committed",
         .null = "startup.* failover*",
         .low = "availability",
         .high = "outage.open_ms outage.total_ms outage.longest_ms leaderless_ms commit_gap_ms"},
    .find = detect_missing_leader,
    .text = describe_missing_leader,
};
