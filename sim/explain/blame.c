#include "sim/explain/blame.h"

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

/* Returns the fault, among those that match the query, that most likely caused a delay in the
 * period `query.during`. A fault scores higher the longer it overlapped the period, if it was
 * already in effect at the start, and if it has no MILD effect. */
static struct blamed_fault most_likely_fault(const struct explain *explain,
                                             struct fault_query query)
{
    enum { SEVERE = 8 };
    const struct timespan *when = &query.during;
    struct blamed_fault best = {0};
    query.lasting = true;
    for (const struct deed *fault = NULL;
         (fault = fault_previous(explain->cluster, &query, fault));) {
        if (action_does(fault->action, EFFECT(DROPS_MESSAGES)) &&
            !has_dropped_matching_message(explain, fault, &query))
            continue;
        uint64_t ns = min_u64(fault_end_for_ns(explain->cluster, fault, &query), when->to_ns) -
                      max_u64(fault->began_ns, when->from_ns);
        if (fault->began_ns <= when->from_ns)
            ns += (when->to_ns - when->from_ns) / 2;
        uint64_t weight = (ns / NS_PER_MS + 1) * (action_does(fault->action, MILD) ? 1 : SEVERE);
        best = likelier_fault(best, (struct blamed_fault){fault, query, weight});
    }
    return best;
}

struct blamed_fault fault_of_link(const struct explain *explain, struct message_filter messages)
{
    struct fault_query query = {.during = timespan(messages.from_ns, messages.to_ns),
                                .both = explain->page.scenario->tcp,
                                .effects = ON_LINKS};
    struct blamed_fault blamed = {0};
    for (int back = 0; back < 2 && messages.node != messages.peer; back++) {
        query.from = back ? messages.peer : messages.node;
        query.to = back ? messages.node : messages.peer;
        query.kinds = back ? messages.back : messages.there;
        if (query.kinds)
            blamed = likelier_fault(blamed, most_likely_fault(explain, query));
    }
    return blamed;
}

struct blamed_fault fault_delaying_messages(const struct explain *explain,
                                            struct message_filter messages)
{
    struct fault_query own = {.during = timespan(messages.from_ns, messages.to_ns),
                              .node = messages.node,
                              .effects = ON_NODES};
    if (!messages.node)
        return (struct blamed_fault){0};
    if (messages.there & RAFT_MSG_BIT(BROKER_HEARTBEAT))
        own.effects |= ON_SESSIONS;
    if (messages.there && (!messages.peer || messages.peer == messages.node))
        own.effects |= EFFECT(PARTITIONS);
    struct blamed_fault blamed = most_likely_fault(explain, own);
    return messages.peer ? likelier_fault(blamed, fault_of_link(explain, messages)) : blamed;
}

struct blamed_fault fault_delaying_client(const struct explain *explain, uint32_t client,
                                          struct message_filter messages)
{
    /* A client shares the links of the nodes that it runs next to, and uses the best of those
     * links. So a fault is blamed only if every such link is faulty. The mildest of these faults is
     * returned. */
    const struct raft_set *near = &explain->page.scenario->clients[client - 1].near;
    struct blamed_fault least = {0};
    for (messages.peer = 0; (messages.peer = raft_set_next(near, messages.peer));) {
        if (messages.peer == messages.node)
            continue;
        struct blamed_fault blamed = fault_of_link(explain, messages);
        if (!blamed.fault)
            return blamed;
        if (!least.fault || blamed.weight < least.weight)
            least = blamed;
    }
    return least;
}

const char *blame_sentence(const struct explain *explain, const struct blamed_fault *blamed)
{
    return likely_cause_text(explain, blamed->fault,
                             deed_is_lasting(blamed->fault) ? &blamed->query : NULL);
}
