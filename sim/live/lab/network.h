/* Sets up the network namespaces of a lab. Each host has one, with a veth to the hub, a router
 * without an address. The hub is the caller's namespace, and has no other device. */
#ifndef SIM_LIVE_LAB_NETWORK_H
#define SIM_LIVE_LAB_NETWORK_H

#include "sim/live/lab/hosts.h"

/* Host n has the address LAB_SUBNET + n, and the hub's veth to it has the index HUB_PORTS + n. */
enum { LAB_SUBNET = 10 << 24 | 77 << 16, HUB_PORTS = 100 };

/* Moves the caller into the hub and a new mount namespace, and also into a user namespace if it is
 * unprivileged. Stores each host's namespace descriptor in namespaces[host]; some may be set even
 * on failure. With plan->delays, the relay forwards the packets instead of the hub. */
bool network_open(const struct lab_plan *plan, int *namespaces, struct error *error);

#endif
