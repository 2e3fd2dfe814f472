/* An observer that keeps the rare trace events that a timeline lists, for the whole run. */
#ifndef SIM_EXPLAIN_EVENTS_H
#define SIM_EXPLAIN_EVENTS_H

#include "sim/base/interval.h"
#include "sim/cluster/stream.h"

/* Trace events, oldest first. A zeroed struct is empty. */
struct record_list {
    struct record *items;
    size_t count, room;
};
void record_list_add(struct record_list *list, const struct record *record);

/* The observer's state. A zeroed struct is empty. */
struct kept_events {
    struct record_list all;
    struct record_list processes; /* only the starts and exits, which are searched often */
    struct raft_set refused;      /* brokers whose current process was refused a registration */
};
void kept_events_open(struct kept_events *events, const struct cluster_state *cluster);
void kept_events_close(struct kept_events *events);

/* Returns the next event of these kinds after `previous`, or the first if that is NULL. The event
 * lies within `time`, which includes both ends. Returns NULL if there is none. */
const struct record *next_event(const struct kept_events *events, const uint8_t *kinds,
                                struct interval time, const struct record *previous);
/* Returns when the node next exited at or after `from_ns`, or NS_MAX. */
uint64_t next_exit_ns(const struct kept_events *events, uint32_t node, uint64_t from_ns);
/* Returns the exit after which the node was still down at that time, or NULL. */
const struct record *exit_before(const struct kept_events *events, uint32_t node, uint64_t at_ns);

#endif
