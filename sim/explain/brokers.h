/* An observer that collects the data for explaining partition outages: the ISR over time, and the
 * brokers' sessions with the controller. */
#ifndef SIM_EXPLAIN_BROKERS_H
#define SIM_EXPLAIN_BROKERS_H

#include "sim/explain/deliveries.h"
#include "sim/observe/timeline/isr.h"

/* The controller's decision to fence a broker, which then may not lead any partition. */
struct fencing {
    uint64_t at_ns;
    /* when this controller last received the broker's heartbeat; NS_MAX if never */
    uint64_t heard_ns;
    uint64_t controller_elected_ns; /* when this controller was elected */
    uint16_t broker, controller;
    uint16_t old_controller; /* the replaced controller that its heartbeats still went to, or 0 */
    uint8_t reason;          /* enum metadata_reason */
};

/* A period in which a broker's ISR change was addressed to a replaced controller. */
struct broker_wait {
    uint16_t broker, controller;
    uint64_t from_ns, to_ns; /* to_ns is NS_MAX while the wait lasts */
};

/* The writes that a partition's leader still acknowledged after the controller had deposed it, or
 * had shrunk the ISR below the size that those writes need. */
struct late_writes {
    uint64_t changed_ns; /* when the controller's metadata changed */
    uint64_t first_ns, last_ns, count;
    uint32_t broker, partition;
    bool deposed;
};

struct seen_broker {
    /* The last heartbeat of its session, and the controller that received it (0 if none did). A
     * restarted broker has no session until it has registered. */
    uint64_t heard_ns;
    uint32_t heard_by;
    uint64_t elected_ns; /* when it last became the Raft leader */
    size_t wait;         /* 1 + the index of its open wait, or 0 */
};

/* The observer's state. A zeroed struct is empty. */
struct brokers_seen {
    struct isr_history *isr;
    struct seen_broker *nodes; /* [node] */
    struct fencing *fencings;  /* oldest first */
    size_t fencing_count, fencing_room;
    struct deliveries deliveries;
    struct late_writes *late; /* oldest first */
    size_t late_count, late_room;
    struct broker_wait *waits; /* oldest first */
    size_t wait_count, wait_room;
    uint32_t controller; /* the latest to be elected */
};

/* Subscribes to the cluster if the scenario has topics. */
void brokers_seen_open(struct brokers_seen *seen, const struct cluster_state *cluster);
void brokers_seen_close(struct brokers_seen *seen);
/* Returns the decision behind a RECORD_BROKER_FENCED, or NULL. */
const struct fencing *decision_to_fence(const struct brokers_seen *seen,
                                        const struct record *fenced);
/* Returns when the controller last renewed the session. A new controller renews all sessions. */
uint64_t session_renewed_ns(const struct fencing *fencing);

#endif
