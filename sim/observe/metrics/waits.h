/* Who is waiting now, as the families clients.c, followers.c and apply_stalls.c have followed it.
 */
#ifndef SIM_OBSERVE_METRICS_WAITS_H
#define SIM_OBSERVE_METRICS_WAITS_H

#include "sim/observe/measure/measure.h"

/* Since when all commands, or all reads, of the client (from 1) have failed or wait; NS_MAX: its
 * last ones succeeded, or it has stopped sending and was served before. A client that stopped still
 * waits if its requests had failed for more than `long_ns` under the faults that are in effect now.
 */
uint64_t client_waits_since_ns(const struct measures *measures, const struct cluster_state *cluster,
                               uint32_t client, uint64_t long_ns);
/* When the client stops sending commands, records and reads; NS_MAX: never. */
uint64_t client_stops_ns(const struct client_plan *plan);
/* Has anything that it sent ever succeeded? */
bool client_was_served(const struct measures *measures, uint32_t client);

/* client.outage_ms of these first `count` clients, except that a wait for a client's first success
 * counts only from `from_ns` on. */
struct value clients_longest_wait(const struct measures *measures, uint32_t count,
                                  uint64_t from_ns);

/* From a request of a client until the next success of that kind. */
struct client_wait {
    uint64_t from_ns, to_ns;
    uint32_t client;
    bool reads; /* else commands or records */
    bool open;  /* no success ended it */
};
#define LONG_WAIT_NS NS_PER_S
/* Those of more than LONG_WAIT_NS, in the order of their ends; returns how many. */
size_t clients_long_waits(const struct measures *measures, const struct client_wait **waits);

/* Members that are connected to the leader and have not applied what they should have. */
struct lag {
    uint32_t count;     /* 0: none */
    uint32_t node;      /* the first; 0: no node at all has applied what the leader has committed */
    uint64_t since_ns;  /* at the earliest, when a fault last began or ended */
    uint64_t before_ns; /* how long they had lagged by then */
    bool skipped;       /* they threw entries away, and so never will */
};

struct lag followers_lag(const struct measures *measures, const struct cluster_state *cluster);

/* Times in which the state machine of a node stalled while the node led, or held a request. */
struct apply_stalls {
    uint32_t long_count; /* of more than LONG_WAIT_NS */
    uint32_t node;       /* of the longest */
    uint64_t from_ns, length_ns;
    uint64_t long_ns;     /* the long ones together; those of several nodes at once count once */
    uint64_t long_end_ns; /* of the last long one */
};

/* Only for a scenario that has `stalls_apply`. One that lasts counts up to now. */
struct apply_stalls apply_stalls_of(const struct measures *measures,
                                    const struct cluster_state *cluster);

#endif
