#include "sim/cluster/world/effect.h"

#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"

static struct deed *active_at(const struct world *world, uint32_t position)
{
    return &world->state.deeds[world->active[position]];
}

static bool has_zero_size(const struct scenario *scenario, const struct deed *deed)
{
    const struct item *item = &scenario->items[deed->item];
    const uint64_t *probability = item_param(item, "probability", FIELD_PROBABILITY);
    return (probability && !*probability && item_param_is_given(item, "probability")) ||
           (deed->action->has_zero_size && deed->action->has_zero_size(scenario, deed));
}

static bool has_placed_client(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].placed)
            return true;
    return false;
}

static bool have_all_exited(const struct world *world, const struct raft_set *nodes)
{
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));)
        if (!world->nodes[id].exited)
            return false;
    return true;
}

/* Returns the action's reason, or a more exact one. */
static enum no_effect first_reason(const struct world *world, const struct deed *deed)
{
    const struct scenario *scenario = world->state.scenario;
    const uint64_t of_clients = RAFT_MSGS_OF_CLIENT | RAFT_MSGS_TO_CLIENT;
    enum no_effect reason = deed->action->no_effect;
    if (reason == NO_EFFECT_ALREADY_DOWN && have_all_exited(world, &deed->nodes))
        return NO_EFFECT_ALREADY_REMOVED;
    if (reason == NO_EFFECT_NO_WRITE && !scenario->client_count)
        return NO_EFFECT_NO_WRITER;
    if (reason == NO_EFFECT_NO_MESSAGE && !fault_hits_message_kinds(deed, ~of_clients) &&
        !has_placed_client(scenario))
        return NO_EFFECT_NO_CLIENT_THERE;
    return reason;
}

void effect_review(const struct world *world, struct deed *deed)
{
    if (deed->no_effect && deed->no_effect != NO_EFFECT_ZERO_SIZE && deed->action->acts &&
        deed->action->acts(world, deed))
        took_effect(deed);
}

void effect_begin(struct world *world, struct deed *deed)
{
    const struct scenario *scenario = world->state.scenario;
    deed->no_effect =
        has_zero_size(scenario, deed) ? NO_EFFECT_ZERO_SIZE : first_reason(world, deed);
    effect_review(world, deed);
    if (deed->no_effect && deed->action->acts && deed->planned_end_ns > world->state.now_ns &&
        deed->planned_end_ns < NS_MAX)
        queue_push(&world->queue, deed->planned_end_ns - 1,
                   (struct event){.kind = EVENT_LAST_LOOK, .number = deed->number});
}

void effect_review_all(struct world *world)
{
    for (uint32_t i = 0; i < world->active_count; i++)
        if (active_at(world, i)->planned_end_ns > world->state.now_ns) /* or it is about to end */
            effect_review(world, active_at(world, i));
}

void effect_on_node(struct world *world, uint32_t id, uint64_t effects)
{
    for (uint32_t i = 0; i < world->active_count; i++) {
        struct deed *fault = active_at(world, i);
        if (!action_does(fault->action, effects) || !raft_set_has(&fault->nodes, id))
            continue;
        took_effect(fault);
        effects &= ~fault->action->effects;
    }
}

void effect_on_crash(struct world *world, uint32_t id)
{
    /* While clients write, whether the crash meets a pending write is a matter of chance. */
    if (!world->nodes[id].state.disk.count && !world->state.scenario->client_count)
        return;
    const struct node *node = &world->nodes[id];
    if (node->state.disk.lose && node->loses_by)
        took_effect(&world->state.deeds[node->loses_by - 1]);
    if (node->state.disk.tear && node->tears_by)
        took_effect(&world->state.deeds[node->tears_by - 1]);
}

/* Returns true if a fault on the link of this message or packet has a chance to affect it. */
static bool fault_applies_to(const struct deed *fault, const struct raft_message *message,
                             const struct fate *fate)
{
    return action_does(fault->action, EFFECT(BLOCKS_DIALS))
               ? fate->dials
               : fault_hits_message_kinds(fault, (uint64_t)!fate->bare << message->kind);
}

void effect_on_message(struct deed *fault, const struct raft_message *message,
                       const struct fate *fate)
{
    if (fault_applies_to(fault, message, fate) && fault->no_effect != NO_EFFECT_ZERO_SIZE)
        took_effect(fault);
}

/* ---- for action->acts ---- */

bool is_first_on_node(const struct world *world, const struct deed *fault, uint32_t id,
                      uint64_t effects)
{
    for (uint32_t i = 0; i < world->active_count && world->active[i] < fault->number; i++)
        if (action_does(active_at(world, i)->action, effects) &&
            raft_set_has(&active_at(world, i)->nodes, id))
            return false;
    return true;
}

bool keeps_node_down(const struct world *world, const struct deed *fault)
{
    for (uint32_t id = 0; (id = raft_set_next(&fault->nodes, id));)
        if (!node_waits_to_be_added(world, id) &&
            is_first_on_node(world, fault, id, EFFECT(KEEPS_DOWN)))
            return true;
    return false;
}

bool hits_running_node(const struct world *world, const struct deed *fault)
{
    for (uint32_t id = 0; (id = raft_set_next(&fault->nodes, id));)
        if (world->nodes[id].state.running)
            return true;
    return false;
}

bool is_first_on_running_node(const struct world *world, const struct deed *fault, uint32_t id)
{
    return world->nodes[id].state.running &&
           is_first_on_node(world, fault, id, fault->action->effects);
}

/* Returns the nodes to which `from` can send, apart from this fault and later ones. */
static struct raft_set peers_cut_only_by(const struct world *world, const struct deed *fault,
                                         uint32_t from)
{
    struct raft_set peers = deed_peers(fault, from);
    for (uint32_t i = 0; i < world->active_count && world->active[i] < fault->number; i++) {
        const struct deed *earlier = active_at(world, i);
        if (set_empty(&peers))
            break;
        if (!action_is_lasting_fault(earlier->action) || !deed_is_cut(earlier) ||
            action_does(earlier->action, EFFECT(FLAPS_LINKS)))
            continue;
        const struct raft_set cut = deed_peers(earlier, from);
        set_remove_all(&peers, &cut);
    }
    return peers;
}

static bool takes_part(const struct cluster_state *cluster, uint32_t id)
{
    return members_have(&cluster->members, id) ||
           (cluster->brokers && raft_set_has(&cluster->scenario->brokers, id));
}

/* A node that is down still refuses connections, unless its machine has no power. */
static bool is_link_in_use(const struct world *world, uint32_t from, uint32_t to)
{
    const struct node *one = &world->nodes[from], *other = &world->nodes[to];
    return (takes_part(&world->state, from) || takes_part(&world->state, to)) &&
           (one->state.running || other->state.running) && !one->unpowered && !other->unpowered;
}

bool cuts_working_link(const struct world *world, const struct deed *fault)
{
    for (uint32_t from = 1; from <= world->state.node_count; from++) {
        const struct raft_set peers = peers_cut_only_by(world, fault, from);
        for (uint32_t to = 0; (to = raft_set_next(&peers, to));)
            if (is_link_in_use(world, from, to))
                return true;
    }
    return false;
}

bool hits_other_than_leader(const struct world *world, const struct deed *operation)
{
    (void)world;
    return raft_set_count(&operation->hit) > 1 || !raft_set_has(&operation->hit, operation->leader);
}
