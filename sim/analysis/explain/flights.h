/* The messages between nodes that were sent, and have neither arrived nor been lost. */
#ifndef SIM_ANALYSIS_EXPLAIN_FLIGHTS_H
#define SIM_ANALYSIS_EXPLAIN_FLIGHTS_H

#include <stddef.h>

#include "sim/record.h"

/* {0} is empty. */
struct flights {
    struct record *items; /* in the order of sending, and so of their ids; `node` 0: it has ended */
    size_t count, room, ended;
};

/* Takes a record of a message: sent, delivered or lost. */
void flights_watch(struct flights *flights, const struct record *record);
void flights_close(struct flights *flights);

#endif
