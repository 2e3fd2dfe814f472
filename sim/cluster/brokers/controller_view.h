/* What a user's elector on one node has been told and has proposed. Its commands are judged by
 * this view, because a correct elector knows nothing else.
 *
 * Deadlines count *idle* time on the node's clock: time in which it is the active controller and
 * waits neither for Raft nor for an overdue timer. Slow commits and pauses do not count. */
#ifndef SIM_CLUSTER_BROKERS_CONTROLLER_VIEW_H
#define SIM_CLUSTER_BROKERS_CONTROLLER_VIEW_H

#include "raft/electors/elector.h"
#include "sim/base/base.h"

enum { VIEW_INCARNATIONS = 4, VIEW_ISR_REQUESTS = 8 };

/* The heartbeats of one incarnation of a broker. */
struct view_session {
    uint64_t incarnation; /* 0: none was received */
    uint64_t applied;     /* the highest */
    uint64_t heard_ns;    /* the latest heartbeat */
    uint64_t renewed_ns;  /* the latest that no elector may ignore, or 0 */
    bool stops;           /* in the latest heartbeat */
    bool has_stopped;     /* in any heartbeat */
};

/* An elector may act on a reason for a while after it has passed, since it may queue its commands.
 * A permit holds the idle time at which that ends. */
struct view_permit {
    uint64_t until_ns;
};

struct view_broker {
    struct view_session sessions[VIEW_INCARNATIONS]; /* by incarnation modulo their number */
    uint64_t newest;                                 /* incarnation */
    struct elector_input heartbeat;                  /* the latest */
    uint64_t unfenced_ns; /* since then the applied metadata shows it as unfenced; or NS_MAX */
    struct view_permit fence, unfence;
};

struct view_isr_request {
    uint32_t partition_epoch;
    uint16_t broker, isr; /* isr 0: there is no request */
};

struct view_partition {
    struct view_isr_request requests[VIEW_ISR_REQUESTS]; /* the latest first */
    struct view_permit preferred, unclean;               /* by an operator's request */
};

struct controller_view {
    const struct metadata *applied;
    const struct elector_options *options;
    /* The applied metadata with the commands in flight. Its brokers' epochs mean nothing. */
    struct metadata intended;
    struct view_broker *brokers;       /* [broker] */
    struct view_partition *partitions; /* [partition] */
    uint64_t now_ns, wake_ns, idle_ns;
    uint64_t index;                   /* that the leader must apply before it is active */
    uint64_t elected_ns, sessions_ns; /* the earliest and latest time to start all sessions */
    uint64_t in_flight;               /* the last command that is not applied yet, or 0 */
    uint32_t round;                   /* rises whenever the elector must discard its proposals */
    bool has_landed;                  /* the host sets it when that command is applied */
    bool was_dropped;                 /* a command, since the last change of role */
    bool leads, active;
};

/* Call it at each start of the node. The view may be {0} or from an earlier start. */
void view_open(struct controller_view *view, const struct metadata *applied,
               const struct elector_options *options);
void view_close(struct controller_view *view);
/* Call it before the elector's commands for this input are added. */
void view_receive(struct controller_view *view, const struct elector_input *input);
/* These two apply a proposed command to `intended`: first the broker's part, then each change.
 * view_apply_change returns false if the change is void. */
void view_apply_broker(struct controller_view *view, const struct metadata_command *command);
bool view_apply_change(struct controller_view *view, const struct metadata_change *change);

/* The idle time that an elector may take for a command that is due. */
static inline uint64_t view_grace_ns(const struct controller_view *view)
{
    return view->options->timeout_ns / 2 + view->options->check_ns;
}

static inline bool view_is_idle(const struct controller_view *view)
{
    return view->active && !view->in_flight;
}

static inline bool view_permits(const struct controller_view *view, struct view_permit permit)
{
    return view->idle_ns < permit.until_ns;
}

/* Is the broker registered and unfenced, once the commands in flight are applied? */
static inline bool view_is_unfenced(const struct controller_view *view, uint32_t broker)
{
    return view->intended.brokers[broker].epoch && !view->intended.brokers[broker].fenced;
}

/* Returns the heartbeats of the broker's registered incarnation; {0} if there were none. */
struct view_session view_session_of(const struct controller_view *view, uint32_t broker);
/* Return how long the registered incarnation has been silent, at most and at least, depending on
 * which heartbeats an elector counts and on when it starts its sessions. */
uint64_t view_longest_silence_ns(const struct controller_view *view, uint32_t broker);
uint64_t view_shortest_silence_ns(const struct controller_view *view, uint32_t broker);
bool view_may_fence(const struct controller_view *view, uint32_t broker);
bool view_may_unfence(const struct controller_view *view, uint32_t broker);
/* A replica is healthy if it is unfenced and the elector has no reason to fence it. */
uint16_t view_unfenced_replicas(const struct controller_view *view, uint32_t partition);
uint16_t view_healthy_replicas(const struct controller_view *view, uint32_t partition);

#endif
