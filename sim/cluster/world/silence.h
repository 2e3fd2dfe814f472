/* A client's connection to a machine without power, if TCP is not simulated. The machine neither
 * answers nor refuses, so the first request stalls the connection, and later ones queue behind it.
 * They all fail when the client gives up on the connection, or when a retransmission reaches the
 * machine after its power has returned, and is answered with a reset. */
#ifndef SIM_CLUSTER_WORLD_SILENCE_H
#define SIM_CLUSTER_WORLD_SILENCE_H

#include "sim/cluster/world/net.h"

/* Forgets all stalled connections. */
void silence_clear(struct world *world);
/* Returns true, and takes the message, if it is from or to a machine without power, or is a request
 * on a stalled connection. */
bool silence_takes(struct world *world, const struct client_message *message);
/* Handles EVENT_RETRANSMIT. */
void silence_handle_timer(struct world *world, const struct event *event);

#endif
