#include "sim/observe/measure/catch_up.h"

void catch_ups_reset(struct catch_ups *all)
{
    all->count = all->snapshot_transfer_count = 0;
}

void catch_ups_close(void *state)
{
    struct catch_ups *all = state;
    deallocate(all->items);
    deallocate(all->snapshot_transfers);
    deallocate(all->open);
}

/* Returns the highest commit index among the running nodes. */
static uint64_t highest_commit(const struct cluster_state *cluster)
{
    uint64_t commit = 0;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (cluster->nodes[id]->running)
            commit = max_u64(commit, cluster->nodes[id]->view->commit);
    return commit;
}

static uint64_t entries_committed_since(const struct cluster_state *cluster, uint64_t index)
{
    return max_u64(highest_commit(cluster), index) - index;
}

static struct catch_up *ongoing_catch_up_of(const struct catch_ups *all, uint32_t node)
{
    return all->open[node] ? &all->items[all->open[node] - 1] : NULL;
}

/* Ends the latest snapshot transfer of this catch-up, unless it has ended already. Also stores how
 * many entries were committed during the transfer. */
static void end_snapshot_transfer(struct catch_ups *all, const struct cluster_state *cluster,
                                  const struct catch_up *one)
{
    struct snapshot_transfer *snapshot_transfer = &all->snapshot_transfers[one->snapshot_transfer];
    if (snapshot_transfer->end_ns != NS_MAX)
        return;
    snapshot_transfer->end_ns = cluster->now_ns;
    snapshot_transfer->written = entries_committed_since(cluster, one->sent_commit);
}

static void end_catch_up(struct catch_ups *all, const struct cluster_state *cluster,
                         struct catch_up *one, enum catch_up_end how)
{
    end_snapshot_transfer(all, cluster, one);
    one->end = how;
    one->end_ns = cluster->now_ns;
    all->open[one->node] = 0;
}

/* Starts timing how long the follower takes to apply everything that is committed now. */
static void begin_catch_up_round(const struct cluster_state *cluster, struct catch_up *one)
{
    one->round_ns = cluster->now_ns;
    one->round_index = highest_commit(cluster);
}

/* Checks a follower's progress in catching up. Once it has applied the current round's target
 * index, the next round starts. The catch-up ends if nothing is left to apply, or if the round took
 * at most an election timeout. A round completed by a snapshot (`by_log` is false) never counts as
 * fast: it does not show that the follower can keep up with the log. */
static void advance_catch_up_round(struct catch_ups *all, const struct cluster_state *cluster,
                                   struct catch_up *one, uint64_t applied, bool by_log)
{
    if (applied < one->round_index)
        return;
    bool quick = by_log && cluster->now_ns - one->round_ns <= cluster->shortest_timeout_ns;
    begin_catch_up_round(cluster, one);
    if (quick || applied >= one->round_index)
        end_catch_up(all, cluster, one, CATCH_UP_DONE);
}

/* Ends the follower's snapshot transfer if `index` covers that snapshot, and advances its catch-up.
 * If the logs cannot be observed, the restore alone completes the catch-up. */
static void on_snapshot_restored(struct catch_ups *all, const struct cluster_state *cluster,
                                 struct catch_up *one, uint64_t index)
{
    one->restored_ns = min_u64(one->restored_ns, cluster->now_ns);
    if (index >= all->snapshot_transfers[one->snapshot_transfer].index) {
        all->snapshot_transfers[one->snapshot_transfer].restored = true;
        end_snapshot_transfer(all, cluster, one);
    }
    if (cluster_knows(cluster, KNOWS_LOGS))
        advance_catch_up_round(all, cluster, one, index, false);
    else
        end_catch_up(all, cluster, one, CATCH_UP_DONE);
}

static void track_catch_up_progress(void *state, const struct cluster_state *cluster,
                                    const struct record *record)
{
    struct catch_ups *all = state;
    struct catch_up *one = ongoing_catch_up_of(
        all, record->kind == RECORD_SNAPSHOT_FAILED ? record->peer : record->node);
    if (!one)
        return;
    if (record->kind == RECORD_APPLIED)
        advance_catch_up_round(all, cluster, one, record->index, true);
    else if (record->kind == RECORD_SNAPSHOT_RESTORED)
        on_snapshot_restored(all, cluster, one, record->index);
    else if (record->kind == RECORD_CRASHED)
        end_catch_up(all, cluster, one, CATCH_UP_NODE_GONE);
    else if (record->node == all->snapshot_transfers[one->snapshot_transfer].from)
        end_snapshot_transfer(all, cluster, one);
}

static void start_tracking_catch_ups(struct catch_ups *all, const struct cluster_state *cluster)
{
    size_t size = cluster->node_count + 1u;
    all->open = zeroed_room(all->open, &all->open_room, size, sizeof *all->open);
    cluster_subscribe(
        cluster,
        KINDS(RECORD_APPLIED, RECORD_SNAPSHOT_RESTORED, RECORD_SNAPSHOT_FAILED, RECORD_CRASHED),
        (struct subscription){.observe = track_catch_up_progress, .state = all});
}

static struct catch_up *begin_catch_up(struct catch_ups *all, const struct cluster_state *cluster,
                                       uint32_t node)
{
    all->items = make_room(all->items, &all->room, all->count + 1, sizeof *all->items);
    struct catch_up *one = &all->items[all->count++];
    *one = (struct catch_up){.node = node, .begin_ns = cluster->now_ns, .restored_ns = NS_MAX};
    all->open[node] = all->count;
    begin_catch_up_round(cluster, one);
    return one;
}

void catch_ups_observe_sent(void *state, const struct cluster_state *cluster,
                            const struct record *record)
{
    /* A snapshot for a node that is down is ignored, because no byte of it leaves the leader. */
    struct catch_ups *all = state;
    if (!cluster->nodes[record->peer]->running)
        return;
    if (all->count == 0)
        start_tracking_catch_ups(all, cluster);
    struct catch_up *one = ongoing_catch_up_of(all, record->peer);
    if (one) {
        struct snapshot_transfer *last = &all->snapshot_transfers[one->snapshot_transfer];
        uint64_t first = cluster->nodes[record->node]->view->first;
        end_snapshot_transfer(all, cluster, one);
        if (last->restored && first > last->index + 1) {
            last->outdated_by = first;
            one->outdated++;
        }
    } else {
        one = begin_catch_up(all, cluster, record->peer);
    }
    one->sent++;
    one->sent_commit = highest_commit(cluster);
    one->snapshot_transfer = all->snapshot_transfer_count++;
    all->snapshot_transfers =
        make_room(all->snapshot_transfers, &all->snapshot_transfer_room,
                  all->snapshot_transfer_count, sizeof *all->snapshot_transfers);
    all->snapshot_transfers[one->snapshot_transfer] =
        (struct snapshot_transfer){.from = record->node,
                                   .to = record->peer,
                                   .index = record->index,
                                   .bytes = record->value,
                                   .sent_ns = cluster->now_ns,
                                   .end_ns = NS_MAX};
}

/* Returns true if the follower had already applied everything in the snapshot. A leader may send
 * such a snapshot while the follower's reply is in flight. Without this check the catch-up would
 * never end in an idle cluster, where no later event ends it. */
static bool was_snapshot_unnecessary(const struct catch_ups *all,
                                     const struct cluster_state *cluster,
                                     const struct catch_up *one)
{
    return cluster_knows(cluster, KNOWS_LOGS) && one->lag == 0 &&
           cluster->nodes[one->node]->applied >=
               all->snapshot_transfers[one->snapshot_transfer].index;
}

/* Updates the catch-ups that are unfinished at the end of the run. A follower that has left the
 * cluster, or never needed its snapshot, no longer counts as behind. */
void catch_ups_finish(void *state, const struct cluster_state *cluster)
{
    struct catch_ups *all = state;
    for (uint32_t id = 1; all->count && id <= cluster->node_count; id++) {
        struct catch_up *one = ongoing_catch_up_of(all, id);
        if (!one)
            continue;
        one->end_ns = cluster->now_ns;
        one->lag = entries_committed_since(cluster, cluster->nodes[id]->applied);
        if (!members_have(&cluster->members, id))
            end_catch_up(all, cluster, one, CATCH_UP_NODE_GONE);
        else if (was_snapshot_unnecessary(all, cluster, one)) {
            end_catch_up(all, cluster, one, CATCH_UP_DONE);
            one->end_ns = all->snapshot_transfers[one->snapshot_transfer].end_ns =
                all->snapshot_transfers[one->snapshot_transfer].sent_ns;
        }
    }
}

const struct catch_up *find_worst_catch_up(const struct catch_ups *all)
{
    const struct catch_up *worst = NULL;
    for (size_t i = 0; i < all->count; i++) {
        const struct catch_up *one = &all->items[i];
        bool open = one->end == CATCH_UP_OPEN;
        if (!worst || (open != (worst->end == CATCH_UP_OPEN)
                           ? open
                           : one->end_ns - one->begin_ns > worst->end_ns - worst->begin_ns))
            worst = one;
    }
    return worst;
}

const char *catch_up_text(const struct cluster_state *cluster, const struct catch_up *one)
{
    bool logs = cluster_knows(cluster, KNOWS_LOGS);
    return str("%s %s %s and %s", node_name(cluster, one->node),
               one->end == CATCH_UP_OPEN        ? "has not caught up after"
               : one->end == CATCH_UP_NODE_GONE ? "was still behind when it went down or left after"
               : logs                           ? "caught up after"
                                                : "had restored the leader's state after",
               str_span(one->end_ns - one->begin_ns), str_counted(one->sent, "snapshot"));
}
