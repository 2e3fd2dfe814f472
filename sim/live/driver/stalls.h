/* Tracks machine stalls: the periods of a live run in which the machine was too busy to run
 * raftsim's own processes on time. */
#ifndef SIM_LIVE_DRIVER_STALLS_H
#define SIM_LIVE_DRIVER_STALLS_H

#include "sim/base/interval.h"

/* A sorted list of disjoint intervals in run time. A zeroed struct is empty. The owner frees
 * `items`. */
struct machine_stalls {
    struct interval *items;
    size_t count, room;
};

/* Adds a stall and merges it with those that it overlaps. Stalls may be added in any order. */
void stalls_add(struct machine_stalls *stalls, struct interval stall);
/* Returns the total length of the stalls that touch the interval. Each counts in full, because a
 * stall that began earlier may have delayed the start of the interval. */
uint64_t stalls_during_ns(const struct machine_stalls *stalls, struct interval during);
uint64_t stalls_longest_ns(const struct machine_stalls *stalls);

#endif
