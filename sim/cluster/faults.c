#include "sim/cluster/faults.h"

#include <string.h>

#include "sim/cluster/sets.h"

/* Returns when a repair first freed the node from the fault, or NS_MAX. `reconnects` selects the
 * repairs that free all links of a node, or else the others. */
static uint64_t freed_ns(const struct cluster_state *cluster, const struct deed *fault,
                         uint32_t node, bool reconnects)
{
    if (!raft_set_has(reconnects ? &fault->reconnected : &fault->healed, node))
        return NS_MAX;
    for (uint32_t i = fault->number + 1;; i++) {
        must(i < cluster->deed_count);
        const struct deed *repair = &cluster->deeds[i];
        if (action_repairs(repair->action, fault->action) && raft_set_has(&repair->hit, node) &&
            reconnects == ((repair->action->traits & ACTION_RECONNECTS) != 0))
            return repair->began_ns;
    }
}

/* Returns the time by which both nodes were healed, or one was reconnected; or NS_MAX. The two
 * nodes may have been healed by separate actions. */
static uint64_t pair_healed_ns(const struct cluster_state *cluster, const struct deed *fault,
                               uint32_t a, uint32_t b)
{
    return min_u64(max_u64(freed_ns(cluster, fault, a, false), freed_ns(cluster, fault, b, false)),
                   min_u64(freed_ns(cluster, fault, a, true), freed_ns(cluster, fault, b, true)));
}

/* Describes how one fault affected the node or link that a fault_query asks about. */
struct impact {
    bool hits; /* the fault affected that node or link */
    /* When `heal` actions had freed that node or link, or NS_MAX if they have not. */
    uint64_t healed_ns;
};

/* If the fault hit this link, adds that to `impact`, along with when the link was healed. */
static void add_impact_on_link(const struct cluster_state *cluster, const struct deed *fault,
                               uint32_t from, uint32_t to, struct impact *impact)
{
    if (!fault_targeted_link(fault, from, to))
        return;
    impact->hits = true;
    impact->healed_ns = max_u64(impact->healed_ns, pair_healed_ns(cluster, fault, from, to));
}

/* Adds the fault's effect on `node` to `impact`. A node whose links are cut counts as affected
 * until all its incoming links are healed. */
static void add_impact_on_node(const struct cluster_state *cluster, const struct deed *fault,
                               uint32_t node, struct impact *impact)
{
    if (!raft_set_has(&fault->hit, node))
        return;
    impact->hits = true;
    impact->healed_ns = max_u64(impact->healed_ns, pair_healed_ns(cluster, fault, node, node));
    if (set_empty(&fault->from))
        return;
    for (uint32_t peer = 1; peer <= cluster->node_count && impact->healed_ns < NS_MAX; peer++)
        add_impact_on_link(cluster, fault, peer, node, impact);
}

/* Returns whether the fault hit the node or link that `query` names, and when that node or link was
 * healed. A query that names neither is hit by every fault. */
static struct impact compute_fault_impact(const struct cluster_state *cluster,
                                          const struct deed *fault, const struct fault_query *query)
{
    bool of_link = query->from && query->to;
    struct impact impact = {0};
    if (!query->node && !of_link)
        return (struct impact){.hits = true, .healed_ns = NS_MAX};
    if (query->node)
        add_impact_on_node(cluster, fault, query->node, &impact);
    if (of_link)
        add_impact_on_link(cluster, fault, query->from, query->to, &impact);
    if (of_link && query->both)
        add_impact_on_link(cluster, fault, query->to, query->from, &impact);
    return impact;
}

uint64_t raft_peer_message_mask(void)
{
    enum { TO_BROKER, TO_BACKEND };
    uint64_t kinds = 0;
#define X(id, name, receiver, proof) kinds |= (uint64_t)TO_##receiver << RAFT_MSG_##id;
    RAFT_MESSAGES(X)
#undef X
    return kinds & ~(RAFT_MSG_BIT(CALL) | RAFT_MSG_BIT(CALL_REPLY));
}

bool fault_hits_message_kinds(const struct deed *fault, uint64_t kinds)
{
    /* A fault without a "kinds" parameter applies to all messages. */
    const struct field *field = field_find(fault->action->fields, "kinds");
    uint64_t chosen = 0;
    if (field)
        memcpy(&chosen, (const char *)fault->params + field->offset, sizeof chosen);
    return !chosen || chosen & kinds;
}

bool fault_hits_every_message(const struct cluster_state *cluster, const struct deed *fault)
{
    const struct item *item = &cluster->scenario->items[fault->item];
    const uint64_t *probability = item_param(item, "probability", FIELD_PROBABILITY);
    return !probability || !item_param_is_given(item, "probability") || *probability == UINT64_MAX;
}

/* Checks the query's filters that do not depend on time, node or link. */
static bool matches_action_filters(const struct deed *fault, const struct fault_query *query)
{
    const struct action *action = fault->action;
    return (!query->effects || action_does(action, query->effects)) &&
           (!query->kinds || fault_hits_message_kinds(fault, query->kinds)) &&
           (!query->causes || query->causes >> action->cause & 1) &&
           (!query->item || query->item == fault->item + 1) &&
           (!query->lasting || action->ends_by) && (!query->noticed || fault->noticed);
}

static bool began_after(const struct deed *fault, const struct timespan *during)
{
    return during->bounded && fault->began_ns > during->to_ns;
}

/* Returns true if the fault passes all of the query's filters: its kind of action, the node or link
 * that it hit, and when it was active there. */
bool fault_matches(const struct cluster_state *cluster, const struct deed *fault,
                   const struct fault_query *query)
{
    const struct timespan *during = &query->during;
    if (!matches_action_filters(fault, query) || began_after(fault, during))
        return false;
    if (!fault->running && (query->running || fault->ended_ns < during->from_ns))
        return false;
    struct impact impact = compute_fault_impact(cluster, fault, query);
    if (!impact.hits)
        return false;
    if (fault->running && impact.healed_ns == NS_MAX)
        return true;
    uint64_t end_ns = min_u64(fault_end_ns(fault), impact.healed_ns);
    must(fault->began_ns <= end_ns && end_ns <= cluster->now_ns);
    return !query->running && (end_ns > during->from_ns || fault->began_ns >= during->from_ns);
}

bool fault_may_affect_link(const struct cluster_state *cluster, const struct deed *fault,
                           struct fault_query query)
{
    query.node = 0;
    return !action_does(fault->action, EFFECT(PARTITIONS)) || query.from == query.to ||
           fault_matches(cluster, fault, &query);
}

static uint32_t group_mask(uint32_t level)
{
    return (1U << FAULT_GROUP_BITS * (level + 1)) - 1;
}

void fault_set_running(struct cluster_state *cluster, struct deed *fault, bool running)
{
    must(fault->running != running);
    fault->running = running;
    if (!running)
        fault->ended_ns = cluster->now_ns;
    for (uint32_t level = 0; level < FAULT_GROUP_LEVELS; level++) {
        struct fault_group *group =
            &cluster->deeds[fault->number & ~group_mask(level)].groups[level];
        group->running = running ? group->running + 1 : group->running - 1;
        group->ended_ns = max_u64(group->ended_ns, fault->ended_ns);
    }
}

/* Returns the mask of the largest group around fault `number` that ended too early to match the
 * query, or 0. */
static uint32_t ended_group_mask(const struct cluster_state *cluster,
                                 const struct fault_query *query, uint32_t number)
{
    uint32_t mask = 0;
    for (uint32_t level = 0; level < FAULT_GROUP_LEVELS; level++) {
        const struct fault_group *group =
            &cluster->deeds[number & ~group_mask(level)].groups[level];
        if (group->running || (!query->running && group->ended_ns >= query->during.from_ns))
            break;
        mask = group_mask(level);
    }
    return mask;
}

const struct deed *fault_next(const struct cluster_state *cluster, const struct fault_query *query,
                              const struct deed *after)
{
    for (uint32_t i = after ? after->number + 1 : 0;
         i < cluster->deed_count && !began_after(&cluster->deeds[i], &query->during); i++) {
        if (fault_matches(cluster, &cluster->deeds[i], query))
            return &cluster->deeds[i];
        i |= ended_group_mask(cluster, query, i);
    }
    return NULL;
}

/* Returns how many of the first `count` faults had begun by the end of `during`. */
static uint32_t count_begun(const struct cluster_state *cluster, const struct timespan *during,
                            uint32_t count)
{
    for (uint32_t begun = 0; begun < count && began_after(&cluster->deeds[count - 1], during);) {
        uint32_t middle = begun + (count - begun) / 2;
        if (began_after(&cluster->deeds[middle], during))
            count = middle;
        else
            begun = middle + 1;
    }
    return count;
}

const struct deed *fault_previous(const struct cluster_state *cluster,
                                  const struct fault_query *query, const struct deed *before)
{
    uint32_t count = before ? before->number : cluster->deed_count;
    for (uint32_t i = count_begun(cluster, &query->during, count); i-- > 0;) {
        if (fault_matches(cluster, &cluster->deeds[i], query))
            return &cluster->deeds[i];
        i &= ~ended_group_mask(cluster, query, i);
    }
    return NULL;
}

const struct deed *fault_find(const struct cluster_state *cluster, struct fault_query query)
{
    return fault_previous(cluster, &query, NULL);
}

const struct deed *fault_cutting_link(const struct cluster_state *cluster, uint32_t a, uint32_t b)
{
    const struct fault_query query = {.running = true, .from = a, .to = b, .both = true};
    const struct deed *fault = NULL;
    while ((fault = fault_next(cluster, &query, fault)) && !deed_is_cut(fault))
        continue;
    return fault;
}

uint64_t fault_end_ns(const struct deed *fault)
{
    return fault->running ? min_u64(fault->planned_end_ns, NS_MAX) : fault->ended_ns;
}

uint64_t fault_end_for_ns(const struct cluster_state *cluster, const struct deed *fault,
                          const struct fault_query *query)
{
    struct impact impact = compute_fault_impact(cluster, fault, query);
    must(impact.hits);
    return min_u64(fault_end_ns(fault), impact.healed_ns);
}

uint64_t fault_partly_healed_ns(const struct cluster_state *cluster, const struct deed *fault)
{
    const struct raft_set *healed = &fault->healed;
    uint64_t first_ns = NS_MAX;
    for (uint32_t id = 0; (id = raft_set_next(&fault->reconnected, id));)
        first_ns = min_u64(first_ns, freed_ns(cluster, fault, id, true));
    for (uint32_t a = raft_set_next(healed, 0); a; a = raft_set_next(healed, a)) {
        if (raft_set_has(&fault->hit, a) && set_empty(&fault->from))
            first_ns = min_u64(first_ns, pair_healed_ns(cluster, fault, a, a));
        for (uint32_t b = raft_set_next(healed, 0); b; b = raft_set_next(healed, b))
            if (fault_targeted_link(fault, a, b))
                first_ns = min_u64(first_ns, pair_healed_ns(cluster, fault, a, b));
    }
    return first_ns < fault_end_ns(fault) ? first_ns : NS_MAX;
}
