/* Delays packets without netem, which many kernels lack. A process, the relay, runs in the network
 * namespace that routes between all hosts. It receives each packet, and forwards it when its delay
 * is over. Each link keeps its packets in order. */
#ifndef SIM_LIVE_LAB_RELAY_H
#define SIM_LIVE_LAB_RELAY_H

#include "sim/live/lab/hosts.h"

struct relay;

/* Starts the process that delays packets, or returns NULL. The caller must be in the network
 * namespace that routes between the hosts (see network_create_namespaces). */
struct relay *relay_open(const struct lab_plan *plan, struct error *error);
/* Sets the delays and bandwidths for the packets that are sent from now on. */
void relay_set(struct relay *relay, const struct lab_link *links);
void relay_close(struct relay *relay);

#endif
