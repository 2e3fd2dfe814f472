#include "sim/analysis/explain/blame.h"

#define ON_LINKS                                                                                   \
    (EFFECTS_SEPARATING | EFFECTS_ON_SOME_LINKS | EFFECT(LOSES_PACKETS) | EFFECT(DELAYS) |         \
     EFFECT(REORDERS))
#define ON_NODES                                                                                   \
    (EFFECTS_ENDING_PROCESS | EFFECTS_DELAYING_WRITES | EFFECT(KEEPS_DOWN) | EFFECT(PAUSES) |      \
     EFFECT(SLOWS_STEPS))
#define ON_SESSIONS (EFFECT(SILENCES_BROKER) | EFFECT(CHANGES_CLOCK) | EFFECT(REMOVES_MEMBER))
/* Fault effects that may only slow a message down. They are less likely causes than effects that
 * stop it. */
#define MILD                                                                                       \
    (EFFECT(DELAYS) | EFFECT(REORDERS) | EFFECT(SLOWS_STEPS) | EFFECT(SLOWS_WRITES) |              \
     EFFECT(CHANGES_CLOCK) | EFFECT(BLOCKS_DIALS))

/* Selects the replication messages between a follower and its partition leader in this period. */
struct exchange replication_exchange(uint32_t follower, uint32_t leader, struct timespan when)
{
    return (struct exchange){.node = follower,
                             .peer = leader,
                             .there = RAFT_MSG_BIT(FETCH) | RAFT_MSG_BIT(REPLICATE_REPLY),
                             .back = RAFT_MSG_BIT(FETCH_REPLY) | RAFT_MSG_BIT(REPLICATE),
                             .from_ns = when.from_ns,
                             .to_ns = when.to_ns};
}

/* Selects the heartbeats that a broker sent to the controller in this period. */
struct exchange heartbeat_exchange(uint32_t broker, uint32_t controller, struct timespan when)
{
    return (struct exchange){broker, controller,   RAFT_MSG_BIT(BROKER_HEARTBEAT),
                             0,      when.from_ns, when.to_ns};
}

/* Returns true if the fault actually dropped a message that matches the query. In a dropped
 * message, node 0 stands for a client and matches any node. */
static bool has_dropped_matching_message(const struct explain *explain, const struct deed *deed,
                                         const struct fault_query *query)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    uint64_t end_ns = fault_end_ns(deed);
    if (query->during.from_ns < query->during.to_ns)
        end_ns = min_u64(end_ns, query->during.to_ns);
    for (size_t i = 0; i < seen->drop_count && seen->drops[i].at_ns < end_ns; i++) {
        const struct record *lost = &seen->drops[i];
        if (lost->at_ns >= deed->began_ns && query->kinds >> lost->message & 1 &&
            fault_applies_to_kinds(deed, UINT64_C(1) << lost->message) &&
            (!lost->node || lost->node == query->from) && (!lost->peer || lost->peer == query->to))
            return true;
    }
    return false;
}

/* Returns the matching fault that best explains the query's period. A fault scores higher the
 * longer it overlapped the period, and if it was already in effect at the start. */
static struct node_fault most_likely_fault(const struct explain *explain, struct fault_query query)
{
    enum { SEVERE = 8 };
    const struct timespan *when = &query.during;
    struct node_fault best = {0};
    query.lasting = true;
    for (const struct deed *deed = NULL; (deed = fault_previous(explain->cluster, &query, deed));) {
        if (action_does(deed->action, EFFECT(DROPS_MESSAGES)) &&
            !has_dropped_matching_message(explain, deed, &query))
            continue;
        uint64_t ns = min_u64(fault_end_for_ns(explain->cluster, deed, &query), when->to_ns) -
                      max_u64(deed->began_ns, when->from_ns);
        if (deed->began_ns <= when->from_ns)
            ns += (when->to_ns - when->from_ns) / 2;
        uint64_t weight = (ns / NS_PER_MS + 1) * (action_does(deed->action, MILD) ? 1 : SEVERE);
        best = likelier_fault(best, (struct node_fault){deed, query, weight});
    }
    return best;
}

/* Returns the most likely fault on the link between the two nodes. With TCP, a fault in either
 * direction counts, because acknowledgements travel the other way. */
static struct node_fault fault_of_link(const struct explain *explain, struct exchange exchange)
{
    struct fault_query query = {.during = timespan(exchange.from_ns, exchange.to_ns),
                                .both = explain->page.scenario->tcp,
                                .effects = ON_LINKS};
    struct node_fault fault = {0};
    for (int back = 0; back < 2 && exchange.node != exchange.peer; back++) {
        query.from = back ? exchange.peer : exchange.node;
        query.to = back ? exchange.node : exchange.peer;
        query.kinds = back ? exchange.back : exchange.there;
        if (query.kinds)
            fault = likelier_fault(fault, most_likely_fault(explain, query));
    }
    return fault;
}

struct node_fault fault_delaying_exchange(const struct explain *explain, struct exchange exchange)
{
    struct fault_query own = {.during = timespan(exchange.from_ns, exchange.to_ns),
                              .node = exchange.node,
                              .effects = ON_NODES};
    if (!exchange.node)
        return (struct node_fault){0};
    if (exchange.there & RAFT_MSG_BIT(BROKER_HEARTBEAT))
        own.effects |= ON_SESSIONS;
    if (exchange.there && (!exchange.peer || exchange.peer == exchange.node))
        own.effects |= EFFECT(PARTITIONS);
    struct node_fault fault = most_likely_fault(explain, own);
    return exchange.peer ? likelier_fault(fault, fault_of_link(explain, exchange)) : fault;
}

/* Returns the fault that most likely delayed a client's messages, if any. A client shares the links
 * of the nodes that it runs next to, and uses the best of those links. So a fault is blamed only if
 * every such link is faulty. The mildest of these faults is returned. */
struct node_fault fault_delaying_client(const struct explain *explain, uint32_t client,
                                        struct exchange exchange)
{
    const struct raft_set *near = &explain->page.scenario->clients[client - 1].near;
    struct node_fault least = {0};
    for (exchange.peer = 0; (exchange.peer = raft_set_next(near, exchange.peer));) {
        if (exchange.peer == exchange.node)
            continue;
        struct node_fault fault = fault_of_link(explain, exchange);
        if (!fault.deed)
            return fault;
        if (!least.deed || fault.weight < least.weight)
            least = fault;
    }
    return least;
}

/* Adds a sentence that names this fault as the likely cause. */
void node_fault_text(const struct explain *explain, const struct node_fault *fault,
                     struct text *text)
{
    likely_cause_text(explain, fault->deed, deed_is_lasting(fault->deed) ? &fault->query : NULL,
                      text);
}
