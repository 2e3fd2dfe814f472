#include "sim/cluster/world/snapshot.h"

#include "sim/cluster/world/disk.h"

/* Each time a node has applied SHARE_EVERY more entries, it moves them to the cluster's shared,
 * compressed log (the ledger). The last SHARE_LAG entries stay in its own log, where slow followers
 * get them without decompression. */
enum { SHARE_EVERY = 4096, SHARE_LAG = 1024 };
#define ALREADY_DURABLE UINT64_MAX /* in place of a write's ticket */

/* Reports to a leader whether its snapshot arrived, like etcd's ReportSnapshot. Backends whose
 * followers fetch need no report. */
static void report_snapshot_status(struct world *world, uint32_t from, uint32_t to, uint64_t term,
                                   enum raft_input_kind outcome)
{
    const struct node_state *leader = &world->nodes[from].state;
    if (leader->role == RAFT_LEADER && leader->term == term && !leader->backend.fetches)
        queue_push(&world->queue, world->state.now_ns,
                   (struct event){
                       .kind = EVENT_INPUT, .input = (uint8_t)outcome, .node = from, .number = to});
}

/* Ends a snapshot transfer. If the snapshot arrived, postpones log compaction by snapshot.hold_ns.
 * The count of transfers is kept from going below 0, because a duplicated message ends the same
 * transfer twice. */
static void end_snapshot_transfer(struct world *world, struct node *leader, bool arrived)
{
    leader->snapshots.sending -= leader->snapshots.sending > 0;
    if (arrived)
        leader->snapshots.held_ns = world->state.now_ns + leader->state.host.snapshot.hold_ns;
}

static bool postpones_compaction(const struct world *world, const struct node *node)
{
    return node->state.host.snapshot.hold_ns &&
           (node->snapshots.sending > 0 || world->state.now_ns < node->snapshots.held_ns);
}

/* Tracks a snapshot transfer when its message is sent, delivered or lost. Emits trace events for
 * its start and its failure, and reports its outcome to the leader. */
static void on_snapshot_message(void *state, const struct cluster_state *cluster,
                                const struct record *record)
{
    struct world *world = state;
    bool arrived = record->kind == RECORD_DELIVERED;
    uint32_t from = arrived ? record->peer : record->node,
             to = arrived ? record->node : record->peer;
    struct record transfer_record = {
        .node = from, .peer = to, .term = record->term, .index = record->index};
    if (cluster->nodes[from]->backend.lacks >> RAFT_COMPACT & 1 || record->index == 0)
        return; /* index 0 marks a later chunk of a KRaft snapshot */
    if (record->kind != RECORD_SENT)
        end_snapshot_transfer(world, &world->nodes[from], arrived);
    if (record->kind == RECORD_SENT) {
        world->nodes[from].snapshots.sending++;
        transfer_record.kind = RECORD_SNAPSHOT_SENT;
        transfer_record.value = snapshot_bytes(cluster->nodes[from]);
        world_emit(world, transfer_record);
    } else if (arrived) {
        report_snapshot_status(world, from, to, record->term, RAFT_SNAPSHOT_ARRIVED);
    } else {
        transfer_record.kind = RECORD_SNAPSHOT_FAILED;
        world_emit(world, transfer_record);
        report_snapshot_status(world, from, to, record->term, RAFT_SNAPSHOT_LOST);
    }
}

/* Subscribes to snapshot messages. This is put off until a snapshot has been stored: no snapshot
 * can be sent earlier, and runs without snapshots avoid the cost. */
static void watch_snapshot_transfers(struct world *world)
{
    if (world->any_snapshots)
        return;
    world->any_snapshots = true;
    cluster_subscribe(&world->state, KINDS(RECORD_SENT, RECORD_DELIVERED, RECORD_LOST),
                      (struct subscription){.observe = on_snapshot_message,
                                            .state = world,
                                            .messages = RAFT_MSG_BIT(SNAPSHOT)});
}

/* Returns the index at which the node begins its next snapshot, or UINT64_MAX for never. */
static uint64_t next_snapshot_index(const struct node *node)
{
    uint64_t every = node->state.host.snapshot.every;
    return every && !(node->state.backend.lacks >> RAFT_COMPACT & 1) ? node->snapshots.index + every
                                                                     : UINT64_MAX;
}

/* Sets snapshots.due, the applied index at which the function snapshots_handle_applied must next be
 * called. That function copies applied entries to a log that the simulator keeps for all nodes. A
 * snapshot's receiver restores its state from that shared log. A node that has a snapshot may send
 * its state at any time, so such a node needs the call after every entry. */
static void set_next_check_index(struct node *node)
{
    struct snapshots *snapshots = &node->snapshots;
    snapshots->due = snapshots->index ? 0 : min_u64(snapshots->share_at, next_snapshot_index(node));
}

/* Records that snapshot I/O loads the node's disk for the next `takes_ns`, which slows log
 * syncs. */
static void mark_disk_busy(struct world *world, struct node *node, uint64_t takes_ns)
{
    node->snapshots.loads_until_ns = world->state.now_ns + takes_ns;
    world->state.snapshot_sync_ns = max_u64(world->state.snapshot_sync_ns,
                                            min_u64(node->state.host.snapshot.sync_ns, takes_ns));
}

uint64_t snapshots_extra_log_sync_ns(const struct world *world, const struct node *node)
{
    uint64_t now_ns = world->state.now_ns;
    return min_u64(node->state.host.snapshot.sync_ns,
                   max_u64(node->snapshots.loads_until_ns, now_ns) - now_ns);
}

/* Keeps the node's disk busy for `takes_ns`. If that is above 0, schedules EVENT_SNAPSHOT for the
 * end. */
static void begin_snapshot_io(struct world *world, struct node *node, uint64_t takes_ns)
{
    mark_disk_busy(world, node, takes_ns);
    node->snapshots.ready_ns = world->state.now_ns + takes_ns;
    if (takes_ns > 0)
        queue_push(&world->queue, node->snapshots.ready_ns,
                   (struct event){.kind = EVENT_SNAPSHOT, .node = node->state.id});
}

void snapshots_init_node(struct world *world, struct node *node)
{
    /* A snapshot that was stored but not yet restored at the crash must be restored again. */
    bool restores = node->state.incarnation > 1 && node->snapshots.restoring &&
                    node->snapshots.index < node->state.disk.durable.first &&
                    node->state.host.snapshot.restore_ns && !node->state.host.restore_blocks;
    node->snapshots =
        (struct snapshots){.index = node->state.disk.durable.first - 1,
                           .begun_ns = world->state.now_ns,
                           .share_at = node->state.backend.share ? SHARE_EVERY : UINT64_MAX};
    if (restores) {
        node->snapshots.restoring = ALREADY_DURABLE;
        node->apply_waits = true;
        begin_snapshot_io(world, node, node->state.host.snapshot.restore_ns);
    }
    set_next_check_index(node);
}

void snapshots_handle_applied(struct world *world, struct node *node)
{
    struct snapshots *snapshots = &node->snapshots;
    struct raft_ledger *ledger = &world->ledger;
    uint64_t applied = node->state.applied;
    while (ledger->last < applied)
        ledger_append(ledger, node_entry(&node->state, ledger->last + 1));
    if (applied >= snapshots->share_at) {
        node->state.backend.share(node->state.raft, ledger, applied - SHARE_LAG);
        disk_share(&node->state.disk, ledger, applied - SHARE_LAG);
        snapshots->share_at = applied + SHARE_EVERY;
    }
    if (!snapshots->making && applied >= next_snapshot_index(node) &&
        world->state.now_ns - snapshots->begun_ns >= node->state.host.snapshot.interval_ns) {
        snapshots->begun_ns = world->state.now_ns;
        snapshots->making = true;
        snapshots->index = applied;
        begin_snapshot_io(world, node, node->state.host.snapshot.make_ns);
    }
    set_next_check_index(node);
}

bool snapshots_store_if_ready(struct world *world, struct node *node, struct raft_input *input)
{
    struct snapshots *snapshots = &node->snapshots;
    uint64_t index = snapshots->index, first = node->state.view->first;
    if (world->state.now_ns < snapshots->ready_ns || node->state.holds > 0 ||
        !disk_compact(world, node, index, node_entry(&node->state, index).term))
        return false;
    snapshots->making = false;
    watch_snapshot_transfers(world);
    uint64_t keep = postpones_compaction(world, node) ? index : node->state.host.snapshot.keep;
    uint64_t forgotten = index - min_u64(index, keep);
    world_emit(world, (struct record){.kind = RECORD_SNAPSHOT_MADE,
                                      .node = node->state.id,
                                      .term = node->state.term,
                                      .index = index,
                                      .value = max_u64(first, forgotten + 1)});
    *input = (struct raft_input){.kind = RAFT_COMPACT, .value = forgotten};
    return forgotten >= first;
}

bool snapshots_delay(struct world *world, struct node *node, struct event *event)
{
    const struct host_options *host = &node->state.host;
    if (!host->restore_blocks || !host->snapshot.restore_ns ||
        event->number == node->state.incarnation)
        return false;
    event->number = node->state.incarnation; /* a restarted process must restore again */
    mark_disk_busy(world, node, host->snapshot.restore_ns);
    queue_push(&world->queue, world->state.now_ns + host->snapshot.restore_ns, *event);
    return true;
}

void snapshots_receive(struct world *world, struct node *node, const struct raft_write *write)
{
    /* Abandon any snapshot that the node is still making or restoring, because that one is
     * older. */
    struct snapshots *snapshots = &node->snapshots;
    snapshots->making = false;
    snapshots->restoring = write->ticket;
    node->apply_waits = true;
    snapshots->index = write->snapshot->index;
    begin_snapshot_io(world, node,
                      node->state.host.restore_blocks ? 0 : node->state.host.snapshot.restore_ns);
    set_next_check_index(node);
}

bool snapshots_try_finish_restore(struct world *world, struct node *node)
{
    struct snapshots *snapshots = &node->snapshots;
    if (world->state.now_ns < snapshots->ready_ns || node->state.holds > 0 || node->state.blocked ||
        (snapshots->restoring != ALREADY_DURABLE &&
         node->state.disk.durable_ticket < snapshots->restoring))
        return false;
    snapshots->restoring = 0;
    world_emit(world, (struct record){.kind = RECORD_SNAPSHOT_RESTORED,
                                      .node = node->state.id,
                                      .term = node->state.term,
                                      .index = snapshots->index,
                                      .value = node->state.applied});
    return true;
}
