#include "sim/backends/ability.h"
#include "sim/cluster/actions/fields.h"
#include "sim/cluster/world/members.h"

struct replacement {
    struct targets node, by;
    bool demote;
};

static const struct field fields[] = {
    NODE_FIELD(struct replacement),
    {.name = "by",
     .kind = FIELD_TARGETS,
     .offset = offsetof(struct replacement, by),
     .help = "the new member; default: the first node that is not a member"},
    {.name = "demote",
     .kind = FIELD_BOOL,
     .offset = offsetof(struct replacement, demote),
     .help = "keeps the replaced voter as a learner, and allows a learner to take its place; "
             "default: false"},
    {0},
};

/* deed->nodes: who leaves; deed->to: who comes. Both at once, through a joint configuration. */
static bool next(const struct world *world, const struct deed *deed, struct raft_change *change)
{
    const struct raft_members *now = &world->state.members;
    uint32_t leaves = raft_set_next(&deed->nodes, 0), comes = raft_set_next(&deed->to, 0);
    bool demote = ((const struct replacement *)deed->params)->demote;
    bool left = demote ? !raft_set_has(&now->voters, leaves) : !members_have(now, leaves);
    if (left && raft_set_has(&now->voters, comes))
        return false;
    change->steps[change->count++] = (struct raft_step){RAFT_ADD_VOTER, comes};
    change->steps[change->count++] =
        (struct raft_step){demote ? RAFT_ADD_LEARNER : RAFT_REMOVE, leaves};
    return true;
}

static void wake(struct world *world, struct deed *deed)
{
    members_ask(world, deed, next);
}

/* Who comes instead of somebody already, and may be no member yet. */
static struct raft_set coming(const struct world *world)
{
    struct raft_set all = {{0}};
    for (uint32_t i = 0; i < world->state.deed_count; i++)
        if (world->state.deeds[i].running && world->state.deeds[i].action->fields == fields)
            set_add_all(&all, &world->state.deeds[i].to);
    return all;
}

/* The first that is free, of those named or of all. */
static uint32_t find_newcomer(const struct world *world, const struct raft_set *named, bool demote)
{
    const struct raft_members *now = &world->state.members;
    struct raft_set taken = coming(world);
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        if (!(demote ? members_vote(now, id) : members_have(now, id)) &&
            !raft_set_has(&taken, id) && (set_empty(named) || raft_set_has(named, id)))
            return id;
    return RAFT_NONE;
}

static void keep_first(struct raft_set *set)
{
    uint32_t first = raft_set_next(set, 0);
    *set = (struct raft_set){{0}};
    raft_set_add(set, first);
}

static bool aim(struct world *world, struct deed *deed)
{
    const struct replacement *replacement = deed->params;
    struct raft_set named = {{0}};
    if (replacement->by.count > 0) {
        if (!deed_aim(world, deed, &replacement->by))
            return false;
        named = deed->nodes;
    }
    uint32_t comes = find_newcomer(world, &named, replacement->demote);
    if (!comes || !deed_aim(world, deed, &replacement->node))
        return false;
    keep_first(&deed->nodes);
    raft_set_add(&deed->to, comes);
    return !replacement->demote ||
           raft_set_has(&world->state.members.voters, raft_set_next(&deed->nodes, 0));
}

static void begin(struct world *world, struct deed *deed)
{
    members_start(world, raft_set_next(&deed->to, 0));
    deed_wake_at(world, deed, world->state.now_ns);
}

const struct action action_replace_node = {
    .name = "replace-node",
    .help = "replaces the node with another node in a single membership change",
    .example = "{\"node\": \"n3\", \"by\": \"n5\"}",
    .ends_by = "completing the membership change",
    .effects = EFFECT(ADDS_MEMBER) | EFFECT(REMOVES_MEMBER),
    .inputs = 1u << RAFT_CONFIGURE | 1u << ABILITY_JOINT_CHANGES,
    .cause = CAUSE_REMOVAL,
    .traits = ACTION_LIVE,
    .fields = fields,
    .params_size = sizeof(struct replacement),
    .aim = aim,
    .begin = begin,
    .wake = wake,
};
