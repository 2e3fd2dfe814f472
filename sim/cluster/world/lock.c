#include "sim/cluster/world/lock.h"

#include "sim/cluster/world/node.h"
#include "sim/cluster/world/successor.h"

/* The pause between giving up the lock and trying it again (waitForLeadership). */
#define STANDBY_NS NS_PER_S

static bool leads(const struct node *node)
{
    return node->state.role == RAFT_LEADER;
}

/* Enters the phase, and cancels the timer of the previous one. */
static void enter(struct node *node, enum lock_phase phase)
{
    node->lock.phase = phase;
    node->lock.timer = 0;
}

static void set_timer(struct world *world, struct node *node, uint64_t wait_ns)
{
    node->lock.timer = ++world->lock_timers;
    queue_push(
        &world->queue, add_ns(world->state.now_ns, wait_ns),
        (struct event){.kind = EVENT_LOCK, .node = node->state.id, .number = node->lock.timer});
}

static void sleep_for(struct world *world, struct node *node, uint64_t ns)
{
    enter(node, LOCK_SLEEPING);
    set_timer(world, node, ns);
    node->state.awaits_lock = true;
}

static void fail(struct world *world, struct node *node)
{
    sleep_for(world, node, node->state.host.lock_retry_ns);
    world_emit(world, (struct record){.kind = RECORD_LOCK_FAILED,
                                      .node = node->state.id,
                                      .term = node->state.term,
                                      .value = node->state.host.lock_retry_ns});
}

/* Takes reports from the queue, up to the first gain or the first loss. Returns false if there is
 * none of that kind. Gains and losses alternate, and the newest report matches the node's role. */
static bool take_report(struct node *node, bool gain)
{
    while (node->lock.reports > 0) {
        bool matches_role = node->lock.reports-- % 2 == 1;
        if ((matches_role == leads(node)) == gain)
            return true;
    }
    return false;
}

/* Acts on the node's role, its first commit and its queued reports. */
static void advance(struct world *world, struct node *node)
{
    struct lock *lock = &node->lock;
    if (lock->phase == LOCK_WAITING && take_report(node, true))
        enter(node, LOCK_COMMITTING);
    if (lock->phase == LOCK_COMMITTING && !leads(node))
        fail(world, node);
    if (lock->phase == LOCK_COMMITTING && lock->committed && !node->state.awaits_lock)
        enter(node, LOCK_HELD);
    if (lock->phase == LOCK_HELD && take_report(node, false)) {
        enter(node, LOCK_RELEASING);
        set_timer(world, node, node->state.host.parting_ns);
    }
    node->state.awaits_lock |= lock->phase == LOCK_RELEASING && !leads(node);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct world *world = state;
    struct node *node = &world->nodes[record->node];
    (void)cluster;
    if (!node->state.host.lock_retry_ns)
        return;
    if (record->kind == RECORD_COMMITTED) {
        node->lock.committed = leads(node);
    } else if (record->kind == RECORD_BECAME_LEADER || record->detail == RAFT_LEADER) {
        node->lock.committed = false;
        node->lock.reports++;
    }
    advance(world, node);
}

void lock_start(struct world *world)
{
    if (!world->any_lock)
        cluster_subscribe(&world->state,
                          KINDS(RECORD_BECAME_FOLLOWER, RECORD_BECAME_PRECANDIDATE,
                                RECORD_BECAME_CANDIDATE, RECORD_BECAME_LEADER, RECORD_COMMITTED),
                          (struct subscription){.observe = observe, .state = world});
    world->any_lock = true;
}

/* ---- timers ---- */

/* A node that already leads when it wakes needs one more round trip to commit its lock. */
static void wake(struct world *world, struct node *node)
{
    enter(node, leads(node) ? LOCK_COMMITTING : LOCK_WAITING);
    node->state.awaits_lock = leads(node);
    if (leads(node))
        set_timer(world, node,
                  quorum_trip_ns(world->state.scenario, &node->state.view->members->voters,
                                 node->state.id));
    advance(world, node);
}

static bool reaches_quorum(const struct cluster_state *cluster, const struct node *leader)
{
    const struct raft_set *voters = &leader->state.view->members->voters;
    uint32_t reached = 0;
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id))
        reached += node_runs(cluster, id) && linked_both_ways(cluster, leader->state.id, id);
    return 2 * reached > raft_set_count(voters);
}

static void commit_after_sleep(struct world *world, struct node *node)
{
    const struct raft_options *options = &node->state.options;
    if (!node->lock.committed || !reaches_quorum(&world->state, node)) {
        set_timer(world, node, options->heartbeat * timer_unit_ns(options));
        return;
    }
    node->state.awaits_lock = false;
    advance(world, node);
    world_emit(world, (struct record){.kind = RECORD_LOCK_RETRIED,
                                      .node = node->state.id,
                                      .term = node->state.term});
}

/* Vault unlocks by transferring its leadership, if it has any. */
static void release(struct world *world, struct node *node)
{
    uint32_t to = leads(node) && !(node->state.backend.lacks >> RAFT_TRANSFER & 1)
                      ? successor_of(world, node)
                      : RAFT_NONE;
    sleep_for(world, node, STANDBY_NS);
    if (to)
        node_input(world, node->state.id, (struct raft_input){.kind = RAFT_TRANSFER, .node = to});
}

void lock_handle_timer(struct world *world, struct event *event)
{
    struct node *node = &world->nodes[event->node];
    if (event->number != node->lock.timer ||
        (node->state.holds > 0 && node_put_off(world, node, event)))
        return;
    if (node->lock.phase == LOCK_SLEEPING)
        wake(world, node);
    else if (node->lock.phase == LOCK_COMMITTING)
        commit_after_sleep(world, node);
    else
        release(world, node);
}
