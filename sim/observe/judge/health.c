#include "sim/observe/judge/health.h"

#include <stdlib.h>

static const uint8_t *const health_kinds =
    KINDS(RECORD_TERM, RECORD_BECAME_FOLLOWER, RECORD_BECAME_PRECANDIDATE, RECORD_BECAME_CANDIDATE,
          RECORD_BECAME_LEADER, RECORD_COMMITTED, RECORD_STARTED, RECORD_CRASHED, RECORD_PAUSED,
          RECORD_RESUMED, RECORD_LINKS, RECORD_MEMBERS, RECORD_DISK_HUNG, RECORD_TRANSFERRING,
          RECORD_LOG);

const struct raft_members *health_members(const struct world *world, uint32_t id)
{
    const struct node *node = &world->nodes[id];
    return node->running && node->view->members ? node->view->members : &world->members;
}

static bool is_majority(const struct raft_set *voters, const struct raft_set *set)
{
    uint32_t all = 0, some = 0;
    for (size_t i = 0; i < countof(voters->bits); i++) {
        if (!voters->bits[i])
            continue;
        all += (uint32_t)__builtin_popcountll(voters->bits[i]);
        some += (uint32_t)__builtin_popcountll(voters->bits[i] & set->bits[i]);
    }
    return all == 0 || some > all / 2;
}

bool members_quorum(const struct raft_members *members, const struct raft_set *set)
{
    return is_majority(&members->voters, set) && is_majority(&members->outgoing, set);
}

uint32_t health_reach(const struct world *world, uint32_t id, bool both, struct raft_set *reached)
{
    const struct raft_members *members = health_members(world, id);
    uint32_t count = 0;
    *reached = (struct raft_set){{0}};
    for (uint32_t to = 1; to <= world->node_count; to++) {
        if (!members_vote(members, to))
            continue;
        if (!node_runs(world, to) || !link_up(world, id, to) || (both && !link_up(world, to, id)))
            continue;
        raft_set_add(reached, to);
        count++;
    }
    return count;
}

bool health_has_quorum(const struct world *world, uint32_t id)
{
    struct raft_set reached;
    health_reach(world, id, true, &reached);
    return members_quorum(health_members(world, id), &reached);
}

bool health_reaches_quorum(const struct world *world, uint32_t id)
{
    struct raft_set reached;
    health_reach(world, id, false, &reached);
    return members_quorum(health_members(world, id), &reached);
}

/* A leader is effective while it runs, is one of its own members (a learner that was asked to
 * campaign may lead too), holds the highest term among running voters that it can reach, and can
 * exchange messages both ways with a quorum. */
static bool is_effective(const struct world *world, uint32_t id)
{
    if (!node_runs(world, id) || !members_have(health_members(world, id), id))
        return false;
    struct raft_set reached;
    health_reach(world, id, false, &reached);
    uint64_t term = world->nodes[id].view->term;
    for (uint32_t to = raft_set_next(&reached, 0); to; to = raft_set_next(&reached, to)) {
        if (world->nodes[to].view->term > term)
            return false;
        if (!link_up(world, to, id))
            raft_set_remove(&reached, to);
    }
    return members_quorum(health_members(world, id), &reached);
}

/* Its own term's first entry is committed: terms never fall along a log (figure 8 of the paper
 * shows why older entries do not count). */
static bool has_committed(const struct world *world, uint32_t id)
{
    const struct node *node = &world->nodes[id];
    if (node->view->commit + 1 < node->view->first || node->view->commit == 0)
        return false;
    return node_entry(node, node->view->commit).term == node->view->term;
}

struct raft_set health_helpers(const struct world *world, uint32_t leader)
{
    struct raft_set helpers;
    health_reach(world, leader, true, &helpers);
    for (uint32_t id = raft_set_next(&helpers, 0); id; id = raft_set_next(&helpers, id))
        if (world->nodes[id].disk.hung)
            raft_set_remove(&helpers, id);
    return helpers;
}

bool health_commits(const struct world *world, uint32_t leader)
{
    struct raft_set helpers = health_helpers(world, leader);
    return members_quorum(health_members(world, leader), &helpers);
}

/* Does an effective leader take commands, and can they be committed? */
static bool takes_commands(const struct world *world, uint32_t id)
{
    const struct node *node = &world->nodes[id];
    if (node->view->transferee || (node->disk.hung && node->options.leader_writes_first))
        return false;
    return health_commits(world, id);
}

/* ---- entries that wait to be committed ---- */

uint64_t longest_timeout_ns(const struct scenario *scenario)
{
    uint64_t longest_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct raft_options *options = &scenario->nodes[id].options;
        uint64_t timeout_ns = raft_longest_timeout(options) * timer_unit_ns(options);
        longest_ns = timeout_ns > longest_ns ? timeout_ns : longest_ns;
    }
    return longest_ns;
}

static uint64_t patience_ns(const struct world *world)
{
    uint64_t own_ns = longest_timeout_ns(world->scenario);
    uint64_t other_ns = world->yardstick ? longest_timeout_ns(world->yardstick) : NS_MAX;
    return own_ns < other_ns ? own_ns : other_ns;
}

/* Each commit of the working leader starts the wait of what is left anew. */
static void wait_anew(const struct world *world, struct health *health)
{
    const struct raft_view *view = world->nodes[health->serving].view;
    bool any = view->last > view->commit;
    health->waiting_ns = any ? world->now_ns : NS_MAX;
    health->stuck_ns = any ? world->now_ns + health->patience_ns : NS_MAX;
}

/* ---- since when a leader has not worked ---- */

/* Keeps when each voter stopped helping the working leader: a hold or a hanging write began before
 * it was noticed. */
static void follow_helpers(struct world *world, struct health *health)
{
    struct raft_set helpers = health_helpers(world, health->serving);
    for (uint32_t id = 1; id <= world->node_count; id++) {
        const struct node *node = &world->nodes[id];
        if (!raft_set_has(&health->helpers, id) || raft_set_has(&helpers, id))
            continue;
        health->gone_ns[id] = world->now_ns;
        if (node->running && node->held)
            health->gone_ns[id] = node->held_since_ns;
        else if (node->running && node->disk.hung)
            health->gone_ns[id] = node->disk.began_ns;
    }
    health->helpers = helpers;
}

/* The first time from which on too few have helped the leader; NS_MAX: enough do. */
static uint64_t quorum_lost_ns(const struct world *world, const struct health *health)
{
    const struct raft_members *members = health_members(world, health->serving);
    uint64_t lost_ns = NS_MAX;
    for (uint32_t gone = 1; gone <= world->node_count; gone++) {
        if (raft_set_has(&health->helpers, gone) || health->gone_ns[gone] >= lost_ns)
            continue;
        struct raft_set with = health->helpers;
        for (uint32_t id = 1; id <= world->node_count; id++)
            if (!raft_set_has(&with, id) && health->gone_ns[id] > health->gone_ns[gone])
                raft_set_add(&with, id);
        if (!members_quorum(members, &with))
            lost_ns = health->gone_ns[gone];
    }
    return lost_ns > health->members_ns ? lost_ns : health->members_ns;
}

uint64_t health_silent_since_ns(const struct world *world, uint32_t leader)
{
    const struct node *node = &world->nodes[leader];
    const struct raft_options *options = &node->options;
    bool waits = node->disk.holds_node || node->blocked;
    uint64_t since_ns = waits ? node->disk.began_ns : NS_MAX;
    if (node->step_until_ns > world->now_ns && node->step_from_ns < since_ns)
        since_ns = node->step_from_ns;
    uint64_t beat_ns = options->heartbeat * timer_unit_ns(options);
    bool cost_it =
        since_ns != NS_MAX && world->now_ns - since_ns + beat_ns >= world->shortest_timeout_ns;
    return cost_it ? since_ns : NS_MAX;
}

/* When did the leader that worked until now stop working? */
static uint64_t stopped_ns(struct world *world, struct health *health)
{
    const struct node *node = &world->nodes[health->serving];
    uint64_t since_ns = world->now_ns;
    if (!node->running)
        return since_ns;
    uint64_t silent_ns = node->held ? node->held_since_ns : health_silent_since_ns(world, node->id);
    if (silent_ns < since_ns)
        since_ns = silent_ns;
    if (node->disk.hung && node->options.leader_writes_first && node->disk.began_ns < since_ns)
        since_ns = node->disk.began_ns;
    uint64_t lost_ns = quorum_lost_ns(world, health);
    if (lost_ns < since_ns)
        since_ns = lost_ns;
    if (health->stuck && health->waiting_ns < since_ns)
        since_ns = health->waiting_ns;
    return since_ns > health->serving_since_ns ? since_ns : health->serving_since_ns;
}

static void say(struct world *world, enum record_kind kind, uint32_t leader, uint64_t since_ns)
{
    world_emit(world, (struct record){.kind = (uint8_t)kind,
                                      .node = leader,
                                      .term = leader ? world->nodes[leader].view->term : 0,
                                      .value = world->now_ns - since_ns});
}

static void set_effective(struct world *world, uint32_t leader)
{
    struct health *health = world->health;
    uint64_t term = leader ? world->nodes[leader].view->term : 0;
    if (health->effective == leader && health->effective_term == term)
        return;
    uint64_t since_ns = world->now_ns;
    if (!leader && world->nodes[health->effective].held)
        since_ns = world->nodes[health->effective].held_since_ns;
    health->effective = leader;
    health->effective_term = term;
    health->effective_since_ns = since_ns;
    health->stuck = false;
    say(world, RECORD_EFFECTIVE, leader, since_ns);
}

static void set_serving(struct world *world, uint32_t leader)
{
    struct health *health = world->health;
    uint64_t term = leader ? world->nodes[leader].view->term : 0, since_ns = world->now_ns;
    if (health->serving == leader && health->serving_term == term)
        return;
    if (!leader)
        since_ns = stopped_ns(world, health);
    health->serving = leader;
    health->serving_term = term;
    health->serving_since_ns = since_ns;
    health->stuck_ns = NS_MAX;
    if (leader) {
        wait_anew(world, health);
        health->helpers = health_helpers(world, leader);
        health->members_ns = world->now_ns;
        for (uint32_t id = 1; id <= world->node_count; id++)
            health->gone_ns[id] = world->now_ns;
    }
    say(world, RECORD_SERVING, leader, since_ns);
}

/* Of two that seem effective, the one of the higher term is. */
static uint32_t find_effective(const struct world *world, const struct raft_set *leaders)
{
    uint32_t found = 0;
    for (uint32_t id = raft_set_next(leaders, 0); id; id = raft_set_next(leaders, id))
        if ((!found || world->nodes[id].view->term > world->nodes[found].view->term) &&
            is_effective(world, id))
            found = id;
    return found;
}

static void review(struct world *world)
{
    struct health *health = world->health;
    uint32_t leader = find_effective(world, &health->leaders);
    bool kept = leader && leader == health->serving &&
                world->nodes[leader].view->term == health->serving_term;
    if (health->serving)
        follow_helpers(world, health);
    set_effective(world, leader);
    bool works = leader && !health->stuck && (kept || has_committed(world, leader)) &&
                 takes_commands(world, leader);
    set_serving(world, works ? leader : 0);
}

void health_stuck(struct world *world)
{
    struct health *health = world->health;
    health->stuck = true;
    health->stuck_ns = NS_MAX;
    review(world);
}

static void observe(void *state, struct world *world, const struct record *record)
{
    struct health *health = state;
    const struct node *node = &world->nodes[record->node];
    if (record->kind == RECORD_LOG) {
        if (record->node == health->serving && health->waiting_ns == NS_MAX)
            wait_anew(world, health);
        return;
    }
    if (record->kind == RECORD_COMMITTED) {
        if (record->node != health->effective)
            return;
        health->stuck = false;
        if (health->serving == record->node)
            wait_anew(world, health);
        else
            review(world);
        return;
    }
    if (record->kind == RECORD_MEMBERS && record->node == health->serving)
        health->members_ns = world->now_ns;
    bool leads = record->node && node->running && node->view->role == RAFT_LEADER;
    bool led = record->node && raft_set_has(&health->leaders, record->node);
    if (leads)
        raft_set_add(&health->leaders, record->node);
    else if (led)
        raft_set_remove(&health->leaders, record->node);
    if (leads || led || raft_set_next(&health->leaders, 0))
        review(world);
}

void health_open(struct world *world)
{
    if (!world->health)
        world->health = allocate(1, sizeof(struct health));
    struct health *health = world->health, kept = *health;
    *health = (struct health){.due_ns = NS_MAX,
                              .waiting_ns = NS_MAX,
                              .stuck_ns = NS_MAX,
                              .patience_ns = patience_ns(world),
                              .gone_ns = kept.gone_ns,
                              .gone_room = kept.gone_room};
    health->gone_ns = make_room(health->gone_ns, &health->gone_room, world->node_count + 1u,
                                sizeof *health->gone_ns);
    world_subscribe(world, health_kinds,
                    (struct subscription){.observe = observe, .state = health});
}

void health_close(struct world *world)
{
    struct health *health = world->health;
    if (health)
        free(health->gone_ns);
    free(health);
    world->health = NULL;
}
