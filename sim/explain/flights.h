/* Tracks the messages in flight between nodes: sent, but not yet delivered or lost. */
#ifndef SIM_EXPLAIN_FLIGHTS_H
#define SIM_EXPLAIN_FLIGHTS_H

#include <stddef.h>

#include "sim/record.h"

/* The messages in flight. A zeroed struct is empty. */
struct flights {
    /* sorted by message id; `node` is 0 once a message is delivered or lost */
    struct record *items;
    size_t count, room, ended;
};

/* Adds a message to the list when it is sent, and removes it when it is delivered or lost. Ignores
 * messages to or from clients. */
void track_message_in_flight(struct flights *flights, const struct record *record);

#endif
