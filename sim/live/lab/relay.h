/* Delays without netem, which many kernels lack: a process in the hub takes each packet that
 * arrives there, and sends it on when its delay is over. A link keeps the order of its packets. */
#ifndef SIM_LIVE_LAB_RELAY_H
#define SIM_LIVE_LAB_RELAY_H

#include "sim/live/lab/hosts.h"

struct relay;

/* The caller must be in the hub. */
struct relay *relay_open(const struct lab_plan *plan, struct error *error);
/* For the packets that are sent from now on. */
void relay_set(struct relay *relay, const struct lab_link *links);
void relay_close(struct relay *relay);

#endif
