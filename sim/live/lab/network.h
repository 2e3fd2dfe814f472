/* Sets up the network namespaces of the private network (lab.h). Each host has its own namespace,
 * connected to the hub by a veth. The hub is the caller's namespace. It acts as a router, but has
 * no address in the hosts' subnet. Its only devices are loopback and those veths. */
#ifndef SIM_LIVE_LAB_NETWORK_H
#define SIM_LIVE_LAB_NETWORK_H

#include "sim/live/lab/hosts.h"

/* Host n has the address LAB_SUBNET + n, and the hub's veth to it has the index HUB_PORTS + n. */
enum { LAB_SUBNET = 10 << 24 | 77 << 16, HUB_PORTS = 100 };

/* Moves the caller into the hub's network namespace and a new mount namespace. An unprivileged
 * caller also enters a new user namespace. Stores each host's namespace descriptor in
 * namespaces[host]; some may be set even on failure. With plan->delays, the relay forwards the
 * packets instead of the hub. */
bool network_open(const struct lab_plan *plan, int *namespaces, struct error *error);

#endif
