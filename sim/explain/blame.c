#include "sim/explain/blame.h"

#define ON_LINKS                                                                                   \
    (EFFECTS_SEPARATING | EFFECTS_ON_SOME_LINKS | EFFECT(LOSES_PACKETS) | EFFECT(DELAYS) |         \
     EFFECT(REORDERS))
#define ON_NODES                                                                                   \
    (EFFECTS_ENDING_PROCESS | EFFECTS_DELAYING_WRITES | EFFECT(KEEPS_DOWN) | EFFECT(PAUSES) |      \
     EFFECT(SLOWS_STEPS))
#define ON_SESSIONS (EFFECT(SILENCES_BROKER) | EFFECT(CHANGES_CLOCK) | EFFECT(REMOVES_MEMBER))

/* Returns a filter for the replication messages between a follower and its partition leader during
 * `when`. */
struct message_filter select_replication_messages(uint32_t follower, uint32_t leader,
                                                  struct timespan when)
{
    return (struct message_filter){.node = follower,
                                   .peer = leader,
                                   .there = RAFT_MSG_BIT(FETCH) | RAFT_MSG_BIT(REPLICATE_REPLY),
                                   .back = RAFT_MSG_BIT(FETCH_REPLY) | RAFT_MSG_BIT(REPLICATE),
                                   .from_ns = when.from_ns,
                                   .to_ns = when.to_ns};
}

/* Returns a filter for a broker's heartbeats and the controller's replies during `when`. */
struct message_filter select_broker_heartbeats(uint32_t broker, uint32_t controller,
                                               struct timespan when)
{
    return (struct message_filter){
        broker, controller, RAFT_MSGS_OF_SESSION, RAFT_MSGS_TO_SESSION, when.from_ns, when.to_ns};
}

/* Returns true if the fault actually dropped a message that matches the query. In a dropped
 * message, node 0 stands for a client and matches any node. */
static bool has_dropped_matching_message(const struct explain *explain, const struct deed *fault,
                                         const struct fault_query *query)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    uint64_t end_ns = fault_end_ns(fault);
    if (query->during.from_ns < query->during.to_ns)
        end_ns = min_u64(end_ns, query->during.to_ns);
    for (size_t i = 0; i < seen->drop_count && seen->drops[i].at_ns < end_ns; i++) {
        const struct record *lost = &seen->drops[i];
        if (lost->at_ns >= fault->began_ns && query->kinds >> lost->message & 1 &&
            fault_hits_message_kinds(fault, UINT64_C(1) << lost->message) &&
            (!lost->node || lost->node == query->from) && (!lost->peer || lost->peer == query->to))
            return true;
    }
    return false;
}

/* Returns the last lasting fault that matches the query. A fault that drops messages counts only if
 * it dropped one. */
static const struct deed *find_effective_fault(const struct explain *explain,
                                               struct fault_query query)
{
    query.lasting = true;
    for (const struct deed *fault = NULL;
         (fault = fault_previous(explain->cluster, &query, fault));)
        if (!action_does(fault->action, EFFECT(DROPS_MESSAGES)) ||
            has_dropped_matching_message(explain, fault, &query))
            return fault;
    return NULL;
}

const struct deed *fault_delaying_messages(const struct explain *explain,
                                           struct message_filter messages)
{
    const struct timespan during = timespan(messages.from_ns, messages.to_ns);
    bool has_link = messages.peer && messages.peer != messages.node;
    const struct fault_query own = {.during = during,
                                    .node = messages.node,
                                    .effects = ON_NODES | ON_SESSIONS |
                                               (has_link ? 0 : EFFECT(PARTITIONS))};
    const struct deed *fault = find_effective_fault(explain, own);
    /* With TCP, a fault in either direction counts, because acknowledgements travel back. */
    struct fault_query link = {
        .during = during, .both = explain->page.scenario->tcp, .effects = ON_LINKS};
    for (int back = 0; back < 2 && has_link && !fault; back++) {
        link.from = back ? messages.peer : messages.node;
        link.to = back ? messages.node : messages.peer;
        link.kinds = back ? messages.back : messages.there;
        fault = find_effective_fault(explain, link);
    }
    return fault;
}
