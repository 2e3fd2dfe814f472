/* Decides whether a partition's leader can acknowledge writes, and which fault made a leader lose
 * its leadership. Only the state of links, processes and disks is used, so this also works with
 * real servers. docs/measures.md has the definitions. */
#ifndef SIM_OBSERVE_JUDGE_PARTITION_HEALTH_H
#define SIM_OBSERVE_JUDGE_PARTITION_HEALTH_H

#include "sim/cluster/stream.h"

/* The latest period in which a broker had no two-way link to an active controller. */
struct separation {
    uint64_t from_ns, to_ns; /* to_ns is NS_MAX while the period lasts */
};

/* The state of links and disks that the functions below need to judge a partition's leader.
 * Zero-initialize it before the first partition_health_open. */
struct partition_health {
    struct separation *separations; /* indexed by broker */
    bool *acks_all; /* per topic: true if a producer uses acks=all, or there is no producer */
    size_t separation_room, topic_room;
    uint32_t controller;  /* the acting Raft leader, or 0 */
    struct raft_set hung; /* brokers whose data disk hangs */
    bool any_cut; /* some link is down; only then does a leader's state depend on the controllers */
};

/* A partition's leader, and the replicas that it depends on. */
struct replica_group {
    uint32_t partition;
    uint16_t leader;        /* the leader's broker id */
    uint16_t replicas, isr; /* bit masks, with one bit per replica position */
    uint16_t min_insync;    /* the minimum size of the ISR */
    uint16_t elr;           /* the eligible leader replicas, which have left the ISR */
};

#define PARTITION_HEALTH_RECORDS                                                                   \
    RECORD_LINKS, RECORD_EFFECTIVE, RECORD_STARTED, RECORD_CRASHED, RECORD_PAUSED, RECORD_RESUMED, \
        RECORD_ACTION_BEGIN, RECORD_ACTION_END

void partition_health_open(struct partition_health *health, const struct cluster_state *cluster);
/* Handles a trace event of a kind in PARTITION_HEALTH_RECORDS. Returns true if the result of
 * leader_state may have changed for any partition. */
bool partition_health_observe(struct partition_health *health, const struct cluster_state *cluster,
                              const struct record *record);
void partition_health_close(struct partition_health *health);

/* Returns true if the broker's process is running, and is not paused or blocked. A hung write to
 * the metadata log blocks only the Raft loop, not the broker. */
bool broker_runs(const struct cluster_state *cluster, uint32_t id);

/* Whether a leader can store a record now, and acknowledge it as the topic's producers require. */
enum leader_state {
    LEADER_WORKS,
    LEADER_WAITS, /* it waits for a follower, or too few replicas are in sync */
    LEADER_FAILED /* it is lost, although it runs */
};

/* Returns the state of the group's leader, which must be running. Such a leader is lost if its disk
 * hangs, or if it has followers, reaches none of them, and either
 * - is cut off from the controllers too, whatever the producers' `acks`; or
 * - cannot acknowledge without them, and one of them runs and is not cut off from the controllers.
 * So a follower that is itself cut off counts like one that is down. */
enum leader_state leader_state(const struct partition_health *health,
                               const struct cluster_state *cluster,
                               const struct replica_group *group);

/* Returns true if some replica could lead and acknowledge records once the failed replicas have
 * left the ISR. It must be electable, and reach the controllers. */
bool partition_can_fail_over(const struct partition_health *health,
                             const struct cluster_state *cluster,
                             const struct replica_group *group);

#endif
