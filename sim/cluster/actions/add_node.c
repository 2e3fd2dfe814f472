#include "sim/cluster/actions/fields.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/members.h"

struct add {
    struct targets node, ask;
    uint32_t as;
};

enum { AS_VOTER, AS_LEARNER };
static const char *const kinds[] = {"voter", "learner", NULL};

static const struct field fields[] = {
    NODE_FIELD(struct add),
    {.name = "as",
     .kind = FIELD_CHOICE,
     .offset = offsetof(struct add, as),
     .choices = kinds,
     .help = "whether the node joins as a voter or a learner; default: voter"},
    {.name = "ask",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct add, ask),
     .help =
         "nodes to send the request to, once each, before it goes to the leader; default: none"},
    {0},
};

static bool joins_as_learner(const struct deed *deed)
{
    return ((const struct add *)deed->params)->as == AS_LEARNER;
}

/* One after the other, for a leader takes one change at a time. */
static bool next(const struct world *world, const struct deed *deed, struct raft_change *change)
{
    bool learns = joins_as_learner(deed);
    const struct raft_members *now = &world->state.members;
    const struct raft_set *there = learns ? &now->learners : &now->voters;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id)) {
        if (raft_set_has(there, id))
            continue;
        change->steps[change->count++] =
            (struct raft_step){learns ? RAFT_ADD_LEARNER : RAFT_ADD_VOTER, id};
        return true;
    }
    return false;
}

static void wake(struct world *world, struct deed *deed)
{
    members_ask(world, deed, next);
}

/* An operator may ask the wrong node, which must refuse the change or forward it. */
static void ask_first(struct world *world, const struct deed *deed, const struct raft_set *asked)
{
    struct raft_change change = {.transition = RAFT_TRANSITION_AUTO};
    if (!next(world, deed, &change))
        return;
    for (uint32_t id = raft_set_next(asked, 0); id; id = raft_set_next(asked, id))
        node_input(world, id,
                   (struct raft_input){.kind = RAFT_PROPOSE, .value = raft_change_id(&change)});
}

static bool resolve_asked(struct world *world, struct deed *deed, struct raft_set *asked)
{
    const struct add *add = deed->params;
    return add->ask.count == 0 || targets_resolve(world, deed, &add->ask, &deed->nodes, asked);
}

static bool aim(struct world *world, struct deed *deed)
{
    struct raft_set asked = {{0}};
    return deed_aim_as_given(world, deed) && resolve_asked(world, deed, &asked);
}

/* A removal notices its success only at its next look. By then the node may be a member again, and
 * would be removed a second time. */
static void end_completed_removals(struct world *world, uint32_t id)
{
    const struct fault_query query = {
        .running = true, .node = id, .effects = EFFECT(REMOVES_MEMBER)};
    for (const struct deed *removal = NULL;
         (removal = fault_next(&world->state, &query, removal));) {
        bool is_complete = !action_does(removal->action, EFFECT(ADDS_MEMBER));
        for (uint32_t other = 0; (other = raft_set_next(&removal->nodes, other));)
            is_complete &= !members_have(&world->state.members, other);
        if (is_complete)
            deed_end(world, removal->number);
    }
}

static void begin(struct world *world, struct deed *deed)
{
    struct raft_set asked = {{0}};
    resolve_asked(world, deed, &asked);
    deed_each(world, deed, end_completed_removals);
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
        if (node_waits_to_be_added(world, id) && !members_have(&world->state.members, id))
            world->nodes[id].joins_as_learner = joins_as_learner(deed);
    deed_each(world, deed, members_start);
    ask_first(world, deed, &asked);
    deed_wake_at(world, deed, world->state.now_ns);
}

static bool starts_a_node(const struct world *world, const struct deed *deed)
{
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id));)
        if (node_waits_to_be_added(world, id))
            return true;
    return false;
}

const struct action action_add_node = {
    .name = "add-node",
    .help = "adds the node to the cluster, or switches it between voter and learner",
    .example = "{\"node\": \"n5\", \"as\": \"learner\"}",
    .ends_by = "completing the membership change",
    .effects = EFFECT(ADDS_MEMBER),
    .inputs = 1u << RAFT_CONFIGURE,
    .traits = ACTION_LIVE,
    .no_effect = NO_EFFECT_ALREADY_MEMBER,
    .fields = fields,
    .params_size = sizeof(struct add),
    .acts = starts_a_node,
    .aim = aim,
    .begin = begin,
    .wake = wake,
};
