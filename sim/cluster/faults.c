#include "sim/cluster/faults.h"

#include <string.h>

#include "sim/cluster/sets.h"

/* Returns the time by which the fault was healed for both nodes, or NS_MAX if it has not been. The
 * two nodes may have been healed by separate actions. */
static uint64_t pair_healed_ns(const struct cluster_state *cluster, const struct deed *deed,
                               uint32_t a, uint32_t b)
{
    if (!raft_set_has(&deed->healed, a) || !raft_set_has(&deed->healed, b))
        return NS_MAX;
    bool has_a = false, has_b = false;
    for (uint32_t i = deed->number + 1;; i++) {
        must(i < cluster->deed_count);
        const struct deed *heal = &cluster->deeds[i];
        if (!action_does(heal->action, EFFECT(HEALS)))
            continue;
        has_a |= raft_set_has(&heal->hit, a);
        has_b |= raft_set_has(&heal->hit, b);
        if (has_a && has_b)
            return heal->began_ns;
    }
}

/* Whether a fault affected the queried node or link, and until when. */
struct reach {
    bool hits;
    uint64_t healed_ns; /* when all queried parts were healed, or NS_MAX */
};

/* If the fault hit this link, records that in `reach`, along with when the link was healed. */
static void add_link_to_reach(const struct cluster_state *cluster, const struct deed *deed,
                              uint32_t from, uint32_t to, struct reach *reach)
{
    if (!fault_targeted_link(deed, from, to))
        return;
    reach->hits = true;
    reach->healed_ns = max_u64(reach->healed_ns, pair_healed_ns(cluster, deed, from, to));
}

/* Adds the fault's effect on `node` to `reach`. A node whose links are cut counts as affected until
 * all its incoming links are healed. */
static void add_node_to_reach(const struct cluster_state *cluster, const struct deed *deed,
                              uint32_t node, struct reach *reach)
{
    if (!raft_set_has(&deed->hit, node))
        return;
    reach->hits = true;
    reach->healed_ns = max_u64(reach->healed_ns, pair_healed_ns(cluster, deed, node, node));
    if (set_empty(&deed->from))
        return;
    for (uint32_t peer = 1; peer <= cluster->node_count && reach->healed_ns < NS_MAX; peer++)
        add_link_to_reach(cluster, deed, peer, node, reach);
}

/* Returns whether the fault hit the query's node or link, and when that node or link was healed. */
static struct reach fault_reach(const struct cluster_state *cluster, const struct deed *deed,
                                const struct fault_query *query)
{
    bool of_link = query->from && query->to;
    struct reach reach = {0};
    if (!query->node && !of_link)
        return (struct reach){.hits = true, .healed_ns = NS_MAX};
    if (query->node)
        add_node_to_reach(cluster, deed, query->node, &reach);
    if (of_link)
        add_link_to_reach(cluster, deed, query->from, query->to, &reach);
    if (of_link && query->both)
        add_link_to_reach(cluster, deed, query->to, query->from, &reach);
    return reach;
}

uint64_t raft_message_kinds(void)
{
    enum { TO_BROKER, TO_BACKEND };
    uint64_t kinds = 0;
#define X(id, name, receiver, proof) kinds |= (uint64_t)TO_##receiver << RAFT_MSG_##id;
    RAFT_MESSAGES(X)
#undef X
    return kinds & ~(RAFT_MSG_BIT(CALL) | RAFT_MSG_BIT(CALL_REPLY));
}

bool fault_applies_to_kinds(const struct deed *deed, uint64_t kinds)
{
    const struct field *field = field_find(deed->action->fields, "kinds");
    uint64_t chosen = 0;
    if (field)
        memcpy(&chosen, (const char *)deed->params + field->offset, sizeof chosen);
    return !chosen || chosen & kinds;
}

/* Checks the query's filters that do not depend on time, node or link. */
static bool matches_action_filters(const struct deed *deed, const struct fault_query *query)
{
    const struct action *action = deed->action;
    return (!query->effects || action_does(action, query->effects)) &&
           (!query->kinds || fault_applies_to_kinds(deed, query->kinds)) &&
           (!query->causes || query->causes >> action->cause & 1) &&
           (!query->item || query->item == deed->item + 1) && (!query->lasting || action->ends_by);
}

bool fault_matches(const struct cluster_state *cluster, const struct deed *deed,
                   const struct fault_query *query)
{
    const struct timespan *during = &query->during;
    if (!matches_action_filters(deed, query) || (during->bounded && deed->began_ns > during->to_ns))
        return false;
    struct reach reach = fault_reach(cluster, deed, query);
    if (!reach.hits)
        return false;
    if (deed->running && reach.healed_ns == NS_MAX)
        return true;
    uint64_t end_ns = min_u64(fault_end_ns(deed), reach.healed_ns);
    must(deed->began_ns <= end_ns && end_ns <= cluster->now_ns);
    return !query->running && (end_ns > during->from_ns || deed->began_ns >= during->from_ns);
}

/* Returns true unless the fault is a network partition that does not cut the query's link. */
bool fault_affects_link(const struct cluster_state *cluster, const struct deed *deed,
                        struct fault_query query)
{
    query.node = 0;
    return !action_does(deed->action, EFFECT(PARTITIONS)) || query.from == query.to ||
           fault_matches(cluster, deed, &query);
}

const struct deed *fault_next(const struct cluster_state *cluster, const struct fault_query *query,
                              const struct deed *after)
{
    for (uint32_t i = after ? after->number + 1 : 0; i < cluster->deed_count; i++)
        if (fault_matches(cluster, &cluster->deeds[i], query))
            return &cluster->deeds[i];
    return NULL;
}

const struct deed *fault_previous(const struct cluster_state *cluster,
                                  const struct fault_query *query, const struct deed *before)
{
    for (uint32_t i = before ? before->number : cluster->deed_count; i-- > 0;)
        if (fault_matches(cluster, &cluster->deeds[i], query))
            return &cluster->deeds[i];
    return NULL;
}

const struct deed *fault_find(const struct cluster_state *cluster, struct fault_query query)
{
    return fault_previous(cluster, &query, NULL);
}

uint64_t fault_end_ns(const struct deed *deed)
{
    return deed->running ? min_u64(deed->planned_end_ns, NS_MAX) : deed->ended_ns;
}

/* Returns the time at which the fault ended for the query's node or link. A heal may have ended it
 * early there. */
uint64_t fault_end_for_ns(const struct cluster_state *cluster, const struct deed *deed,
                          const struct fault_query *query)
{
    struct reach reach = fault_reach(cluster, deed, query);
    must(reach.hits);
    return min_u64(fault_end_ns(deed), reach.healed_ns);
}

/* Returns the time of the first heal that freed only some of the fault's nodes or links, or
 * NS_MAX. */
uint64_t fault_partly_healed_ns(const struct cluster_state *cluster, const struct deed *deed)
{
    const struct raft_set *healed = &deed->healed;
    uint64_t first_ns = NS_MAX;
    for (uint32_t a = raft_set_next(healed, 0); a; a = raft_set_next(healed, a)) {
        if (raft_set_has(&deed->hit, a) && set_empty(&deed->from))
            first_ns = min_u64(first_ns, pair_healed_ns(cluster, deed, a, a));
        for (uint32_t b = raft_set_next(healed, 0); b; b = raft_set_next(healed, b))
            if (fault_targeted_link(deed, a, b))
                first_ns = min_u64(first_ns, pair_healed_ns(cluster, deed, a, b));
    }
    return first_ns < fault_end_ns(deed) ? first_ns : NS_MAX;
}
