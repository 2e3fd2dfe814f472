#include "sim/observe/run/yardstick.h"

#include <math.h>
#include <string.h>

#include "sim/observe/judge/health.h"
#include "sim/observe/measure/metric.h"

/* Returns since when the working leader has waited for a commit, for replies or for a write that
 * blocks it; now if it does not wait. */
static uint64_t waiting_since_ns(const struct cluster_state *cluster, const struct health *health)
{
    const struct node_state *leader = cluster->nodes[health->serving];
    uint64_t since_ns =
        stall_wait(&health->stall, cluster, health_members(cluster, leader->id)).since_ns;
    /* No event may fall within an idle leader's long step, so count the step as it ends. */
    if (leader->busy_until_ns == cluster->now_ns)
        since_ns = min_u64(since_ns, max_u64(leader->busy_since_ns, health->stall.committed_ns));
    if (leader->disk.batch && (leader->disk.holds_node || leader->blocked))
        since_ns = min_u64(since_ns, max_u64(leader->disk.began_ns, health->stall.committed_ns));
    return max_u64(min_u64(since_ns, cluster->now_ns), health->serving_since_ns);
}

void yardstick_end_outage(struct yardstick *yardstick, uint64_t end_ns)
{
    struct hidden_outages *hidden = &yardstick->hidden;
    uint64_t from_ns = yardstick->stalled_ns;
    yardstick->stalled_ns = NS_MAX;
    if (from_ns >= end_ns)
        return;
    yardstick->ended_ns = end_ns;
    hidden->count++;
    hidden->total_ns += end_ns - from_ns;
    hidden->longest_ns = max_u64(hidden->longest_ns, end_ns - from_ns);
    if (from_ns < yardstick->duration_ns)
        hidden->within_duration_ns += min_u64(end_ns, yardstick->duration_ns) - from_ns;
}

void yardstick_check(struct yardstick *yardstick, const struct cluster_state *cluster)
{
    const struct health *health = health_of(cluster);
    if (!health->serving) { /* the run's own outage covers the rest of the stall */
        yardstick_end_outage(yardstick, health->serving_since_ns);
        yardstick->due_ns = NS_MAX;
        return;
    }
    uint64_t since_ns = max_u64(waiting_since_ns(cluster, health), yardstick->ended_ns);
    yardstick->due_ns = since_ns + yardstick->limit_ns;
    if (cluster->now_ns > yardstick->due_ns)
        yardstick->stalled_ns = min_u64(yardstick->stalled_ns, since_ns);
    else
        yardstick_end_outage(yardstick, cluster->now_ns);
    cluster_check_deadlines_by(cluster, yardstick->due_ns);
}

/* Deadlines are checked after an event, which is too late if that event ends the wait. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct yardstick *yardstick = state;
    if (record->kind == RECORD_SERVING || cluster->now_ns > yardstick->due_ns)
        yardstick_check(yardstick, cluster);
}

void yardstick_open(struct yardstick *yardstick, const struct cluster_state *cluster,
                    const struct scenario *other)
{
    *yardstick = (struct yardstick){.due_ns = NS_MAX, .stalled_ns = NS_MAX, .duration_ns = NS_MAX};
    if (!other)
        return;
    yardstick->limit_ns = stall_tolerated_ns(other, shortest_election_ns(other));
    if (yardstick->limit_ns < stall_tolerated_ns(cluster->scenario, cluster->shortest_timeout_ns))
        cluster_subscribe(cluster,
                          KINDS(RECORD_SERVING, RECORD_COMMITTED, RECORD_APPLIED, RECORD_DURABLE),
                          (struct subscription){.observe = observe, .state = yardstick});
}

double with_hidden_outages(const struct hidden_outages *hidden, const char *metric, double value,
                           uint64_t duration_ns)
{
    if (!hidden->count)
        return value;
    double share = (double)hidden->within_duration_ns / (double)duration_ns;
    if (strcmp(metric, "outage.count") == 0)
        return value + (double)hidden->count;
    if (strcmp(metric, "outage.total_ms") == 0 || strcmp(metric, "leaderless_ms") == 0)
        return value + value_ms(hidden->total_ns).number;
    if (strcmp(metric, "outage.longest_ms") == 0 || strcmp(metric, "failover_ms") == 0)
        return fmax(value, value_ms(hidden->longest_ns).number);
    if (strcmp(metric, "leaderless_share") == 0)
        return value + share;
    return strcmp(metric, "availability") == 0 ? value - share : value;
}
