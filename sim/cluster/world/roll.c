#include "sim/cluster/world/roll.h"

#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/cluster/world/broker_hooks.h"

/* The interval is independent of the timeouts, so that changing them leaves a roll's pace alone. */
#define CHECK_INTERVAL_NS (100 * NS_PER_MS)
/* A turn waits at most this long for the cluster to recover, before the run stops growing. */
#define RECOVERY_LIMIT_NS (600 * NS_PER_S)

/* Faults that can keep a node from recovering for as long as they last. */
#define DISABLING_EFFECTS                                                                          \
    (EFFECT(KEEPS_DOWN) | EFFECT(PAUSES) | EFFECT(STALLS_APPLY) | EFFECT(HANGS_WRITES) |           \
     EFFECT(FAILS_WRITES) | EFFECT(PARTITIONS) | EFFECT(CUTS_LINKS) | EFFECT(FLAPS_LINKS) |        \
     EFFECT(BLOCKS_DIALS) | EFFECT(LOSES_PACKETS) | EFFECT(DROPS_MESSAGES) |                       \
     EFFECT(HOLDS_MESSAGES) | EFFECT(SILENCES_BROKER))

/* Requests that the cluster carries out without becoming unhealthy at once. */
#define OPERATION_EFFECTS                                                                          \
    (EFFECTS_ON_MEMBERS | EFFECT(REASSIGNS) | EFFECT(TRANSFERS) | EFFECT(ELECTS))

struct waiting_item {
    uint64_t due_ns;      /* when its next turn became due; valid if `is_due` */
    uint64_t turn_end_ns; /* when its latest turn ends by itself, or else when that began */
    bool is_due;
};

struct roll {
    uint64_t check_ns;         /* of the next periodic check */
    uint64_t added_until_ns;   /* the run has been lengthened for all waiting before this time */
    uint64_t healthy_since_ns; /* valid while health_wait.is_healthy */
    uint64_t latest_end_ns;    /* the latest turn_end_ns that the run waits for */
    /* A healthy node has applied this index: the commit index when an action last began or ended,
     * or a process last started. The current one would always be ahead of a busy follower. */
    uint64_t required_index;
    uint64_t term;              /* of the leader at the previous check */
    struct raft_set taken_down; /* by waiting items, since the cluster was last healthy */
    bool expects_recovery;      /* the latest waiting action restarts the nodes that it took down */
    bool followers_name_leader; /* some follower has; a user's Raft need not */
    uint32_t incarnations[RAFT_NODES_MAX + 1]; /* at the previous check */
    struct waiting_item items[];
};

/* ---- health ---- */

/* Returns true if autopilot has removed this voter, and is expected to give it its vote back. A
 * node that is lost for good has been replaced by a smaller quorum. */
static bool awaits_vote(const struct world *world, uint32_t id)
{
    const struct seat *seat = &world->nodes[id].seat;
    const struct fault_query query = {.running = true,
                                      .node = id,
                                      .effects = EFFECT(KEEPS_DOWN) | EFFECT(PAUSES) |
                                                 EFFECT(PARTITIONS) | EFFECT(CUTS_LINKS)};
    if (!seat->managed || !seat->voted || is_voter(&world->state, id))
        return false;
    for (const struct deed *fault = NULL; (fault = fault_next(&world->state, &query, fault));)
        if (fault_end_ns(fault) == NS_MAX)
            return false;
    return true;
}

static bool follows(const struct world *world, const struct node *node, uint32_t leader)
{
    bool cannot_tell = node->state.backend.build && !world->roll->followers_name_leader;
    return node->state.id == leader ||
           (node->state.term == world->nodes[leader].state.term &&
            (cannot_tell ? node->state.role == RAFT_FOLLOWER : node->lead == leader));
}

static enum health_status node_obstacle(const struct world *world, uint32_t id, uint32_t leader)
{
    const struct cluster_state *cluster = &world->state;
    const struct node *node = &world->nodes[id];
    bool lacks_vote = awaits_vote(world, id);
    if (!lacks_vote && !members_have(&cluster->members, id))
        return HEALTH_GOOD;
    if (!node->state.running)
        return node->starting ? HEALTH_STARTING : HEALTH_DOWN;
    if (node->stops > 0)
        return HEALTH_STOPPING;
    if (node->state.held)
        return HEALTH_BLOCKED;
    if (!leader)
        return HEALTH_NO_LEADER;
    if (!linked_both_ways(cluster, id, leader))
        return HEALTH_CUT_OFF;
    if (lacks_vote)
        return HEALTH_NO_VOTE;
    if (!follows(world, node, leader))
        return HEALTH_NOT_FOLLOWING;
    if (node->state.applied < world->roll->required_index &&
        !node_is_arbiter(cluster->scenario, id))
        return HEALTH_BEHIND;
    if (cluster->brokers && raft_set_has(&cluster->scenario->brokers, id))
        return world->broker_hooks->obstacle(cluster, id);
    return HEALTH_GOOD;
}

/* Returns true if a fault other than a waiting item's turn disables the node, or any node for 0. */
static bool has_other_fault(const struct world *world, struct health_obstacle obstacle,
                            uint32_t leader)
{
    const struct cluster_state *cluster = &world->state;
    struct fault_query query = {.running = true, .noticed = true, .node = obstacle.node};
    query.effects = obstacle.kind <= HEALTH_STARTING ? EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES)
                                                     : DISABLING_EFFECTS;
    if (obstacle.kind > HEALTH_NO_LEADER) {
        query.from = leader;
        query.to = obstacle.node;
        query.both = true;
    }
    for (const struct deed *fault = NULL; (fault = fault_next(cluster, &query, fault));)
        if (!cluster->scenario->items[fault->item].waits_for_health ||
            !action_does(fault->action, EFFECTS_ENDING_PROCESS))
            return true;
    return false;
}

static struct health_obstacle first_obstacle(const struct world *world, uint32_t leader)
{
    const struct raft_set *taken_down = &world->roll->taken_down;
    struct health_obstacle first = {0};
    for (uint32_t id = 1; id <= world->state.node_count; id++) {
        struct health_obstacle one = {.kind = node_obstacle(world, id, leader)};
        if (!one.kind || (first.kind && one.kind > first.kind))
            continue;
        one.node = one.kind == HEALTH_NO_LEADER ? 0 : id;
        one.is_own = raft_set_has(taken_down, id) && !has_other_fault(world, one, leader);
        if (one.kind != first.kind || (one.is_own && !first.is_own))
            first = one;
    }
    return first;
}

static void require_committed_entries(struct world *world)
{
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        world->roll->required_index = max_u64(world->roll->required_index, world->nodes[id].commit);
}

/* Returns a restart or an election that has happened since the previous check, however briefly it
 * disturbed the cluster. */
static struct health_obstacle note_changes(struct world *world, uint32_t leader)
{
    struct roll *roll = world->roll;
    uint64_t term = leader ? world->nodes[leader].state.term : 0;
    struct health_obstacle change = {.kind = term == roll->term ? HEALTH_GOOD : HEALTH_ELECTION};
    roll->term = term;
    for (uint32_t id = 1; id <= world->state.node_count; id++) {
        const struct node *node = &world->nodes[id];
        roll->followers_name_leader |= node->lead && node->lead != id;
        if (roll->incarnations[id] != node->state.incarnation &&
            members_have(&world->state.members, id))
            change = (struct health_obstacle){.kind = HEALTH_RESTARTED, .node = id};
        if (roll->incarnations[id] != node->state.incarnation)
            require_committed_entries(world);
        roll->incarnations[id] = node->state.incarnation;
    }
    return change;
}

static void check_health(struct world *world)
{
    struct roll *roll = world->roll;
    struct health_wait *wait = &world->state.health_wait;
    uint32_t leader = cluster_leader(&world->state);
    const struct health_obstacle change = note_changes(world, leader);
    const struct health_obstacle obstacle = first_obstacle(world, leader);
    if (obstacle.kind)
        wait->obstacle = obstacle;
    else if (wait->is_healthy && change.kind)
        wait->obstacle = change;
    if (!wait->is_healthy || change.kind)
        roll->healthy_since_ns = world->state.now_ns;
    wait->is_healthy = !obstacle.kind;
    if (wait->is_healthy) {
        roll->taken_down = (struct raft_set){0};
        roll->expects_recovery = false;
    }
}

/* ---- waiting ---- */

static bool has_turns_left(const struct world *world, uint32_t index)
{
    const struct item *item = &world->state.scenario->items[index];
    return item->waits_for_health && world->item_turns[index] < max_u64(item->turns, 1);
}

/* Returns 1 + the position of the first item that has come up and has turns left, or 0. All later
 * items wait for it. */
static uint32_t first_in_line(const struct world *world)
{
    for (uint32_t i = 0; i < world->state.scenario->item_count; i++)
        if (has_turns_left(world, i) && (world->roll->items[i].is_due || world->item_turns[i]))
            return i + 1;
    return 0;
}

static bool is_any_due(const struct world *world)
{
    for (uint32_t i = 0; i < world->state.scenario->item_count; i++)
        if (world->roll->items[i].is_due)
            return true;
    return false;
}

/* If the latest waiting action is an operation, only healthy time after its completion counts. */
static bool has_been_healthy_for(const struct world *world, uint64_t length_ns)
{
    const struct health_wait *wait = &world->state.health_wait;
    const struct deed *latest = wait->after ? &world->state.deeds[wait->after - 1] : NULL;
    uint64_t since_ns = world->roll->healthy_since_ns;
    if (latest && action_does(latest->action, OPERATION_EFFECTS)) {
        if (latest->running || world->state.now_ns < latest->began_ns + CHECK_INTERVAL_NS)
            return false;
        since_ns = max_u64(since_ns, latest->ended_ns);
    }
    return wait->is_healthy && world->state.now_ns - since_ns >= length_ns;
}

static bool may_begin(const struct world *world, uint32_t index)
{
    const struct roll *roll = world->roll;
    uint64_t now_ns = world->state.now_ns;
    return roll->items[index].is_due && now_ns >= roll->items[index].turn_end_ns &&
           has_been_healthy_for(world, world->state.scenario->items[index].healthy_for_ns);
}

/* An action that only waits for its previous turn's "for" to end is not late. */
static void note_delays(struct world *world)
{
    const struct roll *roll = world->roll;
    struct intervals *delays = &world->state.health_wait.delays;
    uint64_t now_ns = world->state.now_ns, late_ns = NS_MAX;
    for (uint32_t i = 0; i < world->state.scenario->item_count; i++)
        if (roll->items[i].is_due)
            late_ns = min_u64(late_ns, max_u64(roll->items[i].due_ns, roll->items[i].turn_end_ns));
    if (late_ns <= now_ns)
        intervals_set(delays, true, late_ns);
    else if (!first_in_line(world) && !roll->expects_recovery && now_ns >= roll->latest_end_ns)
        intervals_set(delays, false, now_ns);
}

static void lengthen_run(struct world *world, uint64_t by_ns)
{
    world->state.end_ns = add_ns(world->state.end_ns, by_ns);
    world->state.health_wait.added_ns += by_ns;
}

/* Lengthens the run in advance by the time until the next check, so that it cannot end before. */
static void wait_for_turn(struct world *world, uint32_t index)
{
    struct roll *roll = world->roll;
    struct health_wait *wait = &world->state.health_wait;
    const struct waiting_item *item = &roll->items[index];
    uint64_t now_ns = world->state.now_ns;
    uint64_t limit_ns = add_ns(max_u64(item->due_ns, roll->latest_end_ns),
                               world->state.scenario->items[index].healthy_for_ns);
    wait->item = index + 1;
    wait->is_overdue = item->is_due && now_ns >= limit_ns + RECOVERY_LIMIT_NS;
    if (wait->is_overdue)
        return;
    lengthen_run(world, roll->check_ns - max_u64(now_ns, roll->added_until_ns));
    roll->added_until_ns = roll->check_ns;
}

/* No turn depends on the last node's recovery, so the run grows only if it would end too soon. */
static void wait_for_last_node(struct world *world)
{
    const struct roll *roll = world->roll;
    struct health_wait *wait = &world->state.health_wait;
    wait->item = world->state.deeds[wait->after - 1].item + 1;
    wait->is_last = true;
    wait->is_overdue = world->state.now_ns >= roll->latest_end_ns + RECOVERY_LIMIT_NS;
    if (!wait->is_overdue && world->state.end_ns < roll->check_ns)
        lengthen_run(world, roll->check_ns - world->state.end_ns);
}

bool roll_awaits_recovery(const struct world *world)
{
    return world->roll->expects_recovery && world->state.health_wait.obstacle.is_own;
}

uint32_t roll_next_item(struct world *world)
{
    struct health_wait *wait = &world->state.health_wait;
    uint32_t first = first_in_line(world);
    check_health(world);
    wait->item = 0;
    wait->is_overdue = wait->is_last = false;
    if (first && may_begin(world, first - 1)) {
        world->roll->items[first - 1].is_due = false;
        return first;
    }
    note_delays(world);
    if (is_any_due(world))
        wait_for_turn(world, first - 1);
    else if (first)
        wait->item = first;
    else if (roll_awaits_recovery(world))
        wait_for_last_node(world);
    return 0;
}

void roll_enqueue(struct world *world, uint32_t item)
{
    world->roll->items[item].is_due = true;
    world->roll->items[item].due_ns = world->state.now_ns;
}

static void note_turn(struct world *world, const struct deed *turn)
{
    struct roll *roll = world->roll;
    const struct item *item = &world->state.scenario->items[turn->item];
    /* A single action that outlasts the run by so much is meant to be permanent. */
    bool ends = item->for_given &&
                (item->turns || turn->planned_end_ns <= world->state.end_ns + RECOVERY_LIMIT_NS);
    bool returns = ends || !action_does(turn->action, EFFECT(KEEPS_DOWN));
    roll->items[turn->item].turn_end_ns = ends ? turn->planned_end_ns : turn->began_ns;
    roll->latest_end_ns = max_u64(roll->latest_end_ns, roll->items[turn->item].turn_end_ns);
    world->state.health_wait.after = turn->number + 1;
    if (!action_does(turn->action, EFFECTS_ENDING_PROCESS))
        return;
    if (returns || item->turns)
        set_add_all(&roll->taken_down, &turn->hit);
    roll->expects_recovery = returns;
}

void roll_note_action(struct world *world, const struct deed *deed)
{
    if (world->extended || action_does(deed->action, EFFECT(PROPOSES)))
        return;
    if (world->state.scenario->items[deed->item].waits_for_health &&
        deed->number >= world->state.health_wait.after)
        note_turn(world, deed);
    check_health(world); /* the action may fit between two periodic checks */
    require_committed_entries(world);
}

bool roll_is_in_progress(const struct world *world)
{
    for (uint32_t i = 0; i < world->state.scenario->item_count; i++)
        if (has_turns_left(world, i))
            return true;
    return world->roll->expects_recovery || world->state.now_ns < world->roll->latest_end_ns;
}

struct roll_turns roll_count_turns(const struct world *world)
{
    struct roll_turns turns = {0};
    for (uint32_t i = 0; i < world->state.scenario->item_count; i++) {
        const struct item *item = &world->state.scenario->items[i];
        if (item->waits_for_health) {
            turns.begun += world->item_turns[i];
            turns.all += (uint32_t)max_u64(item->turns, 1);
        }
    }
    return turns;
}

void roll_schedule_check(struct world *world)
{
    world->roll->check_ns = world->state.now_ns + CHECK_INTERVAL_NS;
    if (roll_is_in_progress(world))
        queue_push(&world->queue, world->roll->check_ns, (struct event){.kind = EVENT_HEALTH});
}

void roll_begin(struct world *world)
{
    deallocate(world->roll);
    world->roll = allocate(1, sizeof *world->roll +
                                  world->state.scenario->item_count * sizeof *world->roll->items);
    roll_schedule_check(world);
}
