/* Measures whether followers catch up after faults. The lag is timed in rounds. A round's target is
 * the highest index that any node had applied when the round began. The round ends when every
 * member that is connected to the leader has applied that index. */

#include "sim/observe/judge/health.h"
#include "sim/observe/measure/metric.h"
#include "sim/observe/metrics/waits.h"

enum row { LAG, ROWS };

static const struct metric metrics[] = {
    [LAG] = {"followers.lag_ms",
             "longest time that a member lagged after the last fault. A member lags if it is "
             "connected to the leader but lacks an entry that another node has applied",
             UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

/* A node's catch-up since its last start. */
struct restart {
    uint64_t target; /* the index that finishes it */
    uint64_t started_ns;
    uint64_t follows_ns; /* when it first followed a leader; 0 if it has not */
    uint32_t leader;     /* the one that it follows now */
    struct restart_loop loop;
};

struct followers {
    /* The lag, saved at the start and end of each of the scenario's time windows and at the end of
     * the run. A value is 1 + the lag in ns. It is 0 if, when it was saved, no node had led since
     * the last fault. */
    struct tally tally;
    struct raft_set connected;      /* running members with a two-way link to the leader */
    struct raft_set waiting;        /* connected members that have not applied round_index */
    uint32_t waiting_count;         /* 0 if no member is lagging */
    uint64_t round_index, round_ns; /* the index that the members must apply, and since when */
    /* When the current lag first began. A fault resets round_ns, but not this time, as long as a
     * member that lagged before the fault still lags. */
    uint64_t first_round_ns;
    uint64_t highest;        /* the highest index that any node has applied */
    uint64_t highest_ns;     /* when `highest` last grew */
    struct raft_set skipped; /* nodes that dropped committed entries unapplied */
    uint64_t skipped_ns;     /* when the first of them dropped an entry */
    /* The log index of the last membership change that has been seen here. A newer change restarts
     * the measurement. */
    uint64_t members_from;
    uint64_t longest_ns;      /* the longest completed round since the last fault */
    uint64_t fault_ns;        /* when a fault last began or ended */
    bool led;                 /* there has been a leader since the last fault */
    struct restart *restarts; /* [node] */
    size_t restart_room;
    struct restart_loop longest_loop;
};

static void reset_follower_lag(void *state, const struct cluster_state *cluster)
{
    struct followers *followers = state;
    size_t room = followers->restart_room;
    struct restart *restarts =
        zeroed_room(followers->restarts, &room, cluster->node_count + 1U, sizeof *restarts);
    *followers =
        (struct followers){.tally = followers->tally, .restarts = restarts, .restart_room = room};
}

static void close_followers(void *state)
{
    deallocate(((struct followers *)state)->restarts);
}

/* Starts timing how long the connected members take to apply the highest index applied so far. */
static void begin_lag_round(struct followers *followers, const struct cluster_state *cluster)
{
    const struct raft_set *connected = &followers->connected;
    followers->round_index = followers->highest;
    followers->round_ns = followers->first_round_ns = cluster->now_ns;
    for (uint32_t id = raft_set_next(connected, 0); id; id = raft_set_next(connected, id))
        if (cluster->nodes[id]->applied < followers->highest) {
            raft_set_add(&followers->waiting, id);
            followers->waiting_count++;
        }
}

static bool is_running_and_reachable_member(const struct cluster_state *cluster, uint32_t id,
                                            uint32_t leader)
{
    return (is_voter(cluster, id) || raft_set_has(&cluster->members.learners, id)) &&
           !node_is_arbiter(cluster->scenario, id) && node_runs(cluster, id) &&
           link_up(cluster, leader, id) && link_up(cluster, id, leader);
}

/* Updates the connected members for a new leader. If members are already lagging, the timing of
 * their lag continues, because a lagging follower may be the reason why the leader changed. */
static void update_connected_members(struct followers *followers,
                                     const struct cluster_state *cluster, uint32_t leader)
{
    followers->led = followers->led || leader;
    followers->connected = (struct raft_set){{0}};
    for (uint32_t id = 1; leader && id <= cluster->node_count; id++)
        if (is_running_and_reachable_member(cluster, id, leader))
            raft_set_add(&followers->connected, id);
    if (followers->waiting_count == 0)
        begin_lag_round(followers, cluster);
}

/* Discards the measurements, because a fault began or ended or the membership changed. */
static void restart_lag_measurement(struct followers *followers,
                                    const struct cluster_state *cluster)
{
    uint32_t leader = health_of(cluster)->effective;
    uint32_t lagging = raft_set_next(&followers->waiting, 0);
    uint64_t first_round_ns = followers->first_round_ns;
    bool measured = followers->led;
    followers->members_from = cluster->members_from;
    followers->fault_ns = cluster->now_ns;
    if (!measured && !leader)
        return;
    followers->waiting = (struct raft_set){{0}};
    followers->waiting_count = 0;
    followers->longest_ns = 0;
    followers->led = false;
    update_connected_members(followers, cluster, leader);
    if (lagging && raft_set_has(&followers->waiting, lagging))
        followers->first_round_ns = first_round_ns;
}

/* Updates the highest applied index. If a lagging member has reached the index it had to apply,
 * records its lag. Once no member lags, starts timing the catch-up to the new highest index. */
static void on_applied(struct followers *followers, const struct cluster_state *cluster,
                       const struct record *record)
{
    if (record->index > followers->highest) {
        followers->highest = record->index;
        followers->highest_ns = cluster->now_ns;
    }
    if (record->index >= followers->round_index &&
        raft_set_has(&followers->waiting, record->node)) {
        raft_set_remove(&followers->waiting, record->node);
        followers->waiting_count--;
        followers->longest_ns =
            max_u64(followers->longest_ns, cluster->now_ns - followers->round_ns);
    }
    if (followers->waiting_count == 0 && followers->highest > followers->round_index)
        begin_lag_round(followers, cluster);
}

/* Tracks the nodes that dropped committed entries instead of applying them. A node that crashes is
 * removed from the set, because it will apply its log again. */
static void track_discarding_nodes(struct followers *followers, const struct record *record)
{
    if (record->kind == RECORD_CRASHED) {
        raft_set_remove(&followers->skipped, record->node);
        return;
    }
    if (!raft_set_next(&followers->skipped, 0))
        followers->skipped_ns = record->at_ns;
    raft_set_add(&followers->skipped, record->node);
}

/* Returns true if a voter that goes down now was free to catch up: it has followed a leader for
 * over an election timeout, and no fault holds it. */
static bool could_catch_up(const struct cluster_state *cluster, uint32_t id,
                           const struct restart *restart)
{
    const struct node_state *node = cluster->nodes[id];
    return is_voter(cluster, id) && !node_is_arbiter(cluster->scenario, id) && restart->leader &&
           cluster->now_ns - restart->follows_ns > cluster->shortest_timeout_ns &&
           node_runs(cluster, restart->leader) && link_up(cluster, restart->leader, id) &&
           link_up(cluster, id, restart->leader) && !node->held && !node->apply_stalls &&
           !node->disk.stalls;
}

static void track_restarts(struct followers *followers, const struct cluster_state *cluster,
                           const struct record *record)
{
    struct restart *restart = &followers->restarts[record->node];
    struct restart_loop *loop = &restart->loop;
    if (record->kind == RECORD_STARTED) {
        *restart = (struct restart){followers->highest, cluster->now_ns, .loop = *loop};
    } else if (cluster->nodes[record->node]->applied >= restart->target) {
        loop->count = 0;
    } else if (could_catch_up(cluster, record->node, restart)) {
        *loop = (struct restart_loop){record->node, loop->count + 1,
                                      loop->count ? loop->from_ns : restart->started_ns,
                                      cluster->now_ns};
        if (loop->count > followers->longest_loop.count)
            followers->longest_loop = *loop;
    }
}

struct restart_loop followers_restart_loop(const struct measures *measures)
{
    return ((const struct followers *)measures_state(measures, &family_followers))->longest_loop;
}

/* Not inlined, so that the frequent RECORD_FOLLOWS does not pay for its registers. */
__attribute__((noinline)) static void track_follower_lag(struct followers *followers,
                                                         const struct cluster_state *cluster,
                                                         const struct record *record)
{
    if (record->kind == RECORD_APPLY_DISCARDED || record->kind == RECORD_CRASHED)
        track_discarding_nodes(followers, record);
    if (record->kind == RECORD_STARTED || record->kind == RECORD_CRASHED)
        track_restarts(followers, cluster, record);
    if (record->kind == RECORD_APPLY_DISCARDED)
        return;
    if (record->kind == RECORD_APPLIED)
        on_applied(followers, cluster, record);
    else if (record->kind == RECORD_EFFECTIVE && cluster->now_ns > followers->fault_ns)
        update_connected_members(followers, cluster, record->node);
    else /* a fault began or ended, or the leader changed at the same instant */
        restart_lag_measurement(followers, cluster);
    if (followers->members_from != cluster->members_from)
        restart_lag_measurement(followers, cluster);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct followers *followers = state;
    if (record->kind != RECORD_FOLLOWS) {
        track_follower_lag(followers, cluster, record);
        return;
    }
    struct restart *restart = &followers->restarts[record->node];
    restart->leader = record->peer;
    if (record->peer && !restart->follows_ns)
        restart->follows_ns = cluster->now_ns;
}

/* Returns how many members are now behind in applying committed entries, and since when. */
struct lag followers_lag(const struct measures *measures, const struct cluster_state *cluster)
{
    const struct followers *followers = measures_state(measures, &family_followers);
    uint32_t leader = health_of(cluster)->serving;
    if (!leader || !cluster_knows(cluster, KNOWS_LOGS))
        return (struct lag){0};
    if (raft_set_next(&followers->skipped, 0))
        return (struct lag){.count = raft_set_count(&followers->skipped),
                            .node = raft_set_next(&followers->skipped, 0),
                            .since_ns = followers->skipped_ns,
                            .skipped = true};
    if (followers->waiting_count)
        return (struct lag){.count = followers->waiting_count,
                            .node = raft_set_next(&followers->waiting, 0),
                            .since_ns = followers->round_ns,
                            .before_ns = followers->round_ns - followers->first_round_ns};
    if (cluster->nodes[leader]->view->commit > followers->highest)
        return (struct lag){.count = raft_set_count(&followers->connected),
                            .since_ns = followers->highest_ns};
    return (struct lag){0};
}

/* Saves the longest follower lag since the last fault, including a lag that has not ended. `mark`
 * identifies the start or end of a time window, or the end of the run. */
static void save_lag_at_window_edge(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    (void)mark;
    struct followers *followers = state;
    uint64_t open_ns = followers->waiting_count ? cluster->now_ns - followers->round_ns : 0;
    followers->tally.now[LAG] = followers->led ? 1 + max_u64(followers->longest_ns, open_ns) : 0;
}

static struct value follower_lag_metric_value(const void *state, const struct measures *measures,
                                              uint32_t row, const struct period *period)
{
    (void)measures;
    const struct followers *followers = state;
    struct value kept = tally_at_end(&followers->tally, row, period);
    return kept.known && kept.number > 0 ? value_ms((uint64_t)kept.number - 1) : (struct value){0};
}

_Static_assert(offsetof(struct followers, tally) == 0, "see tally_width");

const struct family family_followers = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(RECORD_APPLIED, RECORD_APPLY_DISCARDED, RECORD_EFFECTIVE, RECORD_STARTED,
                   RECORD_CRASHED, RECORD_PAUSED, RECORD_RESUMED, RECORD_LINKS, RECORD_ACTION_END,
                   RECORD_FOLLOWS),
    .needs = KNOWS_LOGS,
    .state_size = sizeof(struct followers),
    .tally_width = ROWS,
    .open = reset_follower_lag,
    .close = close_followers,
    .observe = observe,
    .mark = save_lag_at_window_edge,
    .value = follower_lag_metric_value,
};
