#include "sim/observe/harms/blocked_quorum.h"

#include "sim/cluster/member_history.h"
#include "sim/observe/measure/concern.h"

/* The faults at one moment of an outage. */
struct moment {
    const struct cluster_state *cluster;
    const struct raft_members *members;
    uint64_t at_ns;
    /* A fault that may let a quorum work counts only if it ends by then. */
    uint64_t ended_by_ns;
};

/* Returns the delay above which a voter may be too slow. An election needs several round trips
 * within a timeout, and clients notice a second without a commit. */
static uint64_t tolerable_delay_ns(const struct cluster_state *cluster)
{
    return min_u64(cluster->shortest_timeout_ns / 2, NOTICEABLE_STALL_NS);
}

static bool stops_all_work(const struct deed *fault)
{
    const uint64_t stops =
        EFFECT(KEEPS_DOWN) | EFFECT(PAUSES) | EFFECT(HANGS_WRITES) | EFFECT(FAILS_WRITES);
    bool cuts = fault->turns && !action_does(fault->action, EFFECT(FLAPS_LINKS));
    return action_does(fault->action, stops) || cuts || fault->withholds;
}

/* Returns for how long the fault can hold up a vote or a commit, or NS_MAX. */
static uint64_t hold_up_ns(const struct moment *moment, const struct deed *fault)
{
    const uint64_t slows = EFFECT(SLOWS_STEPS) | EFFECT(SLOWS_WRITES) | EFFECT(DELAYS) |
                           EFFECT(REORDERS) | EFFECT(CHANGES_CLOCK);
    const uint64_t stops_some = EFFECTS_SEPARATING | EFFECTS_ON_SOME_LINKS | EFFECT(LOSES_PACKETS);
    if (stops_all_work(fault))
        return NS_MAX;
    if (fault_end_ns(fault) > moment->ended_by_ns)
        return 0;
    if (action_does(fault->action, slows))
        return fault->longest_hindrance_ns;
    /* Losing some of the messages makes a failover slow, but not impossible. */
    return action_does(fault->action, stops_some) &&
                   fault_hits_every_message(moment->cluster, fault)
               ? NS_MAX
               : 0;
}

static uint64_t node_delay_ns(const struct moment *moment, uint32_t id)
{
    const struct fault_query query = {
        .during = timespan_at(moment->at_ns), .node = id, .lasting = true, .noticed = true};
    uint64_t delay_ns = 0;
    for (const struct deed *fault = NULL; (fault = fault_next(moment->cluster, &query, fault));)
        if (is_fault_of_nodes(fault))
            delay_ns = max_u64(delay_ns, hold_up_ns(moment, fault));
    return delay_ns;
}

static uint64_t link_delay_ns(const struct moment *moment, uint32_t from, uint32_t to)
{
    const struct fault_query query = {.during = timespan_at(moment->at_ns),
                                      .from = from,
                                      .to = to,
                                      .kinds = raft_peer_message_mask(),
                                      .lasting = true,
                                      .noticed = true};
    uint64_t delay_ns = 0;
    for (const struct deed *fault = NULL; (fault = fault_next(moment->cluster, &query, fault));)
        delay_ns = min_u64(delay_ns + hold_up_ns(moment, fault), NS_MAX);
    return delay_ns;
}

/* Returns true if `peer` could answer a request of `id` in time. */
static bool answers_in_time(const struct moment *moment, uint32_t id, uint32_t peer)
{
    uint64_t delay_ns = node_delay_ns(moment, peer);
    if (peer != id) {
        delay_ns = min_u64(delay_ns + link_delay_ns(moment, id, peer), NS_MAX);
        delay_ns = min_u64(delay_ns + link_delay_ns(moment, peer, id), NS_MAX);
    }
    return delay_ns <= tolerable_delay_ns(moment->cluster);
}

static bool has_working_quorum(const struct moment *moment)
{
    const struct raft_members *members = moment->members;
    for (uint32_t id = 1; id <= moment->cluster->node_count; id++) {
        if (!members_vote(members, id) || !answers_in_time(moment, id, id))
            continue;
        struct raft_set answering = {{0}};
        for (uint32_t peer = 1; peer <= moment->cluster->node_count; peer++)
            if (members_vote(members, peer) && answers_in_time(moment, id, peer))
                raft_set_add(&answering, peer);
        if (members_quorum(members, &answering))
            return true;
    }
    return false;
}

/* Returns the next time at which a fault begins or ends, if that is before `limit_ns`. */
static uint64_t next_change_ns(const struct cluster_state *cluster, uint64_t after_ns,
                               uint64_t limit_ns)
{
    const struct fault_query query = {.during = timespan(after_ns, limit_ns)};
    for (const struct deed *fault = NULL;
         (fault = fault_next(cluster, &query, fault)) && fault->began_ns < limit_ns;) {
        /* A repair of only some of a fault's nodes is an action that begins. */
        uint64_t change_ns = fault->began_ns > after_ns ? fault->began_ns : fault_end_ns(fault);
        if (change_ns > after_ns)
            limit_ns = min_u64(limit_ns, change_ns);
    }
    return limit_ns;
}

/* Returns the moment at which the outage ended. A leader worked then, which shows whose votes
 * counted, and whether slow voters were too slow. */
static struct moment moment_of_recovery(const struct cluster_state *cluster, uint64_t at_ns)
{
    struct moment moment = {cluster, members_at_time(cluster, at_ns - 1), at_ns, NS_MAX};
    if (!has_working_quorum(&moment))
        moment.ended_by_ns = at_ns;
    /* The leader may have counted by a membership change that it committed only then. */
    if (!has_working_quorum(&moment))
        moment.members = members_at_time(cluster, at_ns);
    return moment;
}

uint64_t blocked_quorum_ns(const struct cluster_state *cluster, struct interval outage)
{
    const struct fault_query impairs = {.during = timespan(outage.from_ns, outage.to_ns),
                                        .effects = EFFECTS_SLOWING | EFFECT(HANGS_WRITES) |
                                                   EFFECT(FAILS_WRITES) | EFFECT(CHANGES_CLOCK) |
                                                   EFFECT(BLOCKS_DIALS) | EFFECT(FLAPS_LINKS)};
    if (outage.from_ns >= outage.to_ns || !fault_find(cluster, impairs))
        return 0;
    struct moment moment = moment_of_recovery(cluster, outage.to_ns);
    uint64_t ended_ns = 0, blocked_ns = 0;
    for (moment.at_ns = outage.from_ns;;) {
        bool works = has_working_quorum(&moment);
        if (works)
            ended_ns = blocked_ns;
        if (moment.at_ns == outage.to_ns)
            return ended_ns;
        uint64_t next_ns = next_change_ns(cluster, moment.at_ns, outage.to_ns);
        blocked_ns += works ? 0 : next_ns - moment.at_ns;
        moment.at_ns = next_ns;
    }
}
