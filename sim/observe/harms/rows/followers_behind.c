#include "sim/observe/harms/harm.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/catch_up.h"
#include "sim/observe/metrics/waits.h"

/* Returns true if there is a working leader, and its links to and from the node are both down. */
static bool is_cut_off_from_leader(const struct cluster_state *cluster, uint32_t id)
{
    uint32_t leader = health_of(cluster)->serving;
    return leader && !link_up(cluster, leader, id) && !link_up(cluster, id, leader);
}

/* Returns the oldest unfinished snapshot catch-up of a follower that is not cut off, or NULL. */
static const struct catch_up *find_open_catch_up(const struct harm_view *view)
{
    const struct catch_ups *all = measures_catch_ups(view->measures);
    for (size_t i = 0; i < all->count; i++)
        if (all->items[i].end == CATCH_UP_OPEN &&
            !is_cut_off_from_leader(view->cluster, all->items[i].node))
            return &all->items[i];
    return NULL;
}

/* Returns the number of lagging followers while one follower, catch_up->node, is catching up from a
 * snapshot. That follower always counts. The others count only if they have lagged for over an
 * election timeout, or discarded committed entries without applying them. lag.count omits nodes
 * that are not running, so 1 is added if catch_up->node is not running. */
static uint64_t count_lagging_followers(const struct harm_view *view,
                                        const struct catch_up *catch_up, struct lag lag)
{
    uint64_t lag_ns = view->cluster->now_ns - lag.since_ns + lag.before_ns;
    if (!lag.count || (!lag.skipped && lag_ns <= view->timeout_ns))
        return 1;
    return lag.count + !node_runs(view->cluster, catch_up->node);
}

/* Finds lagging followers. A follower that needs a snapshot counts as behind immediately. For other
 * followers, the lag is timed anew from each start or end of a fault, because that event may have
 * removed the lag's cause. Up to one election timeout of lag is normal. A follower gets no such
 * allowance if it was already more than a timeout behind before that event. */
static struct harm_sign find_lagging_followers(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    const struct catch_up *catch_up = find_open_catch_up(view);
    struct lag lag = followers_lag(view->measures, cluster);
    if (catch_up)
        return (struct harm_sign){.count = count_lagging_followers(view, catch_up, lag),
                                  .length_ns = cluster->now_ns - catch_up->begin_ns,
                                  .subject = catch_up->node};
    if (!lag.count)
        return (struct harm_sign){0};
    if (lag.skipped)
        return (struct harm_sign){.count = lag.count,
                                  .length_ns = cluster->now_ns - lag.since_ns,
                                  .subject = lag.node,
                                  .permanent = true};
    return (struct harm_sign){.count = lag.count,
                              .length_ns = cluster->now_ns - lag.since_ns,
                              .subject = lag.node,
                              .ordinary_ns =
                                  lag.before_ns > view->timeout_ns ? 0 : view->timeout_ns,
                              .limit_ns = ordinary_failover_max_ns(view, false)};
}

/* Finds lagging followers, and sets cost_ns to the length of the lag. A longer leader outage is
 * then reported as the more serious harm. A follower that skipped committed entries is damaged
 * permanently, so its harm gets cost_ns 0, which means "do not compare by length". If no
 * follower lags now, finds a voter whose catch-ups were interrupted earlier. */
static struct harm_sign detect_followers_behind(const struct harm_view *view)
{
    struct harm_sign result = find_lagging_followers(view);
    const struct restart_loop loop = followers_restart_loop(view->measures);
    if (loop.count >= 3 && !harm_is_present(&result))
        result = (struct harm_sign){.count = 1,
                                    .length_ns = loop.to_ns - loop.from_ns,
                                    .ended_ns = loop.to_ns,
                                    .subject = loop.node};
    result.cost_ns = result.count && !result.permanent ? max_u64(result.length_ns, 1) : 0;
    return result;
}

static const char *describe_followers_behind(const struct harm_view *view,
                                             const struct harm_sign *result)
{
    const struct catch_up *catch_up = find_open_catch_up(view);
    const struct restart_loop loop = followers_restart_loop(view->measures);
    if (result->ended_ns)
        return str("%s began %s in %s, and went down before it finished any",
                   node_name(view->cluster, loop.node), str_counted(loop.count, "catch-up"),
                   str_span(result->length_ns));
    if (catch_up)
        return catch_up_text(view->cluster, catch_up);
    if (result->permanent)
        return str("%s skipped committed entries instead of applying them%s",
                   node_name(view->cluster, result->subject),
                   IF(result->count > 1, ", and so did %s more", str_count(result->count - 1)));
    const char *length = str_span(result->length_ns);
    if (!result->subject)
        return str("no node has applied the latest committed entries for %s", length);
    const char *name = node_name(view->cluster, result->subject);
    if (result->count == 1)
        return str("%s has been lagging for %s", name, length);
    return str("%s and %s more have been lagging for %s", name, str_count(result->count - 1),
               length);
}

const struct harm harm_followers_behind = {
    .name = "followers-behind",
    .title = "followers that do not catch up or apply",
    .predicate = "had followers that did not catch up or apply entries",
    .help =
        "at the end of the run, a member is connected to the leader but has not caught up. It "
        "still needs a snapshot, or receives or applies committed entries more than an "
        "election timeout late. Or a voter began three catch-ups in a row without finishing one",
    .metric = "followers.behind",
    .kind = HARM_STATE,
    /* Finding every lagging follower needs the nodes' Raft logs. Without them, only a follower that
     * is still catching up from a snapshot is detected. */
    .needs_for_all = KNOWS_LOGS,
    .counts_in = "followers.lag_ms snapshots.catch_up_ms snapshots.delivery_ms",
    .expected_through =
        {.zero = "entries.applied",
         .high = "followers.* entries.discarded snapshots.behind snapshots.catch_up_ms"},
    .find = detect_followers_behind,
    .text = describe_followers_behind,
};
