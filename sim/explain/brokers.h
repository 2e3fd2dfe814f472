/* An observer that collects the data for explaining partition outages: the ISR over time, and the
 * brokers' sessions with the controller. */
#ifndef SIM_EXPLAIN_BROKERS_H
#define SIM_EXPLAIN_BROKERS_H

#include "sim/base/packed.h"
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

/* A period in which a Kafka broker was held up by its dealings with the controller. */
struct broker_wait {
    enum broker_wait_kind {
        AWAITS_OLD_CONTROLLER, /* its ISR change was addressed to a replaced controller */
        AWAITS_RESTART         /* it had exited, because it could not register in time */
    } kind;
    uint16_t broker, controller;
    uint64_t from_ns, to_ns; /* to_ns is NS_MAX while the wait lasts */
};

/* A power loss in which a broker lost records of a partition that were only in its page cache. */
struct cache_lost {
    uint64_t at_ns;
    uint32_t broker, partition;
};

/* The writes that a partition's leader still acknowledged after the controller had deposed it, or
 * had shrunk the ISR below the size that those writes need. */
struct late_writes {
    uint64_t changed_ns; /* when the controller's metadata changed */
    uint64_t first_ns, last_ns, count;
    uint32_t broker, partition;
    bool deposed;
};

/* The total time that Kafka records waited for one replica. If the replica is the leader, a wait
 * lasts from a record's arrival until it is stored. If it is the ISR's slowest follower, a wait
 * lasts from the leader's reply until the next fetch. Only waits between SLOW_NS and one second
 * count: shorter ones are normal, and longer ones are outages. */
struct slowness {
    uint64_t sum_ns, count;
    uint64_t from_ns, to_ns;
    uint32_t leader; /* the leader during the latest wait, which may be this replica */
};
#define SLOW_NS (50 * NS_PER_MS)

struct seen_broker {
    /* The last heartbeat of its session, and the controller that received it (0 if none did). A
     * restarted broker has no session until it has registered. */
    uint64_t heard_ns;
    uint32_t heard_by;
    uint64_t elected_ns; /* when it last became the Raft leader */
    bool refused;        /* the controller has refused to register its current process */
    struct slowness slow;
};

/* The observer's state. A zeroed struct is empty. */
struct brokers_seen {
    struct isr_history *isr;
    struct seen_broker *nodes; /* [node] */
    struct fencing *fencings;  /* oldest first */
    struct cache_lost *caches; /* oldest first */
    uint64_t *answered_ns; /* [leader * (nodes + 1) + follower]: time of the latest fetch reply */
    struct {
        /* at_ns: when the fetch arrived; took_ns: time since the leader's previous reply */
        uint64_t at_ns, took_ns;
        uint32_t leader, follower;
    } fetch;                /* the latest fetch that reached a leader */
    struct packed arrivals; /* [Kafka record number - 1]: when a broker last received that record */
    struct deliveries deliveries;
    struct record *drops; /* messages that the scenario dropped, oldest first */
    /* Starts, crashes, fencings, unfencings, truncations, lost page caches and each process's first
     * refused registration, oldest first. */
    struct record *events;
    size_t drop_count, drop_room, event_count, event_room;
    size_t fencing_count, fencing_room, cache_count, cache_room;
    struct late_writes *late; /* oldest first */
    size_t late_count, late_room;
    struct broker_wait *waits; /* oldest first */
    size_t wait_count, wait_room;
    struct raft_set waiting[AWAITS_RESTART + 1]; /* the brokers in each kind of wait */
    uint32_t controller;                         /* the latest to be elected */
};

/* Subscribes to the cluster if the scenario has topics. */
void brokers_seen_open(struct brokers_seen *seen, const struct cluster_state *cluster);
void brokers_seen_close(struct brokers_seen *seen);
/* Returns the broker's latest wait of this kind that overlaps the period, or NULL. */
const struct broker_wait *find_broker_wait(const struct brokers_seen *seen,
                                           enum broker_wait_kind kind, uint32_t broker,
                                           uint64_t from_ns, uint64_t to_ns);
/* Returns the decision behind a RECORD_BROKER_FENCED, or NULL. */
const struct fencing *decision_to_fence(const struct brokers_seen *seen,
                                        const struct record *fenced);
/* Returns when the controller last renewed the session. A new controller renews all sessions. */
uint64_t session_renewed_ns(const struct fencing *fencing);
bool node_was_down(const struct brokers_seen *seen, uint32_t node, uint64_t at_ns);
/* Returns true if the broker's current process was running and unfenced. */
bool broker_was_unfenced(const struct brokers_seen *seen, uint32_t broker, uint64_t at_ns);

#endif
