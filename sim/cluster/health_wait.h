/* What observers may know about the timeline items that wait for a healthy cluster ("healthy_for").
 * world/roll.h does the waiting. */
#ifndef SIM_CLUSTER_HEALTH_WAIT_H
#define SIM_CLUSTER_HEALTH_WAIT_H

#include "sim/base/interval.h"

/* Why a cluster is not healthy. A reason can cause those below it, so the first one is reported. */
enum health_status {
    HEALTH_GOOD,
    HEALTH_DOWN,
    HEALTH_STARTING,
    HEALTH_STOPPING,
    HEALTH_BLOCKED,
    HEALTH_NO_LEADER,
    HEALTH_CUT_OFF,
    HEALTH_NO_VOTE,
    HEALTH_NOT_FOLLOWING,
    HEALTH_BEHIND,
    HEALTH_FENCED,
    HEALTH_OUT_OF_ISR,
    HEALTH_RESTARTED, /* since the previous check */
    HEALTH_ELECTION   /* likewise */
};

struct health_obstacle {
    enum health_status kind;
    uint32_t node; /* 0 if the obstacle concerns the whole cluster */
    /* A waiting item took the node down, the cluster has not been healthy since, and no other fault
     * keeps the node from recovering. */
    bool is_own;
};

struct health_wait {
    uint64_t added_ns; /* by how much waiting has lengthened the run */
    uint32_t item;     /* 1 + the position of the first item that is waiting, or 0 */
    uint32_t after;    /* 1 + the number of the latest action that a waiting item began, or 0 */
    bool is_overdue;   /* the wait has reached its limit, so it counts as never ending */
    bool is_last;      /* the item has had all its turns, and waits for the last node to recover */
    bool is_healthy;   /* at the latest check, though perhaps not for long enough */
    struct health_obstacle obstacle; /* the latest one */
    /* Each lasts from when waiting delayed an action until no item is held back or between its
     * turns, the last turn has ended, and the nodes that it restarted have recovered. */
    struct intervals delays;
};

/* At the end of a run: returns true if a waiting item did not get through its turns. */
static inline bool health_wait_is_unfinished(const struct health_wait *wait)
{
    return wait->item && (wait->is_overdue || !wait->is_last);
}

#endif
