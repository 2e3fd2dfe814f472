/* The namespaces of a lab. Each host has a network namespace with one veth to the hub, a router
 * without an address. The hub is the namespace of the caller, and has no other device. */
#ifndef SIM_LIVE_LAB_NETWORK_H
#define SIM_LIVE_LAB_NETWORK_H

#include "sim/live/lab/hosts.h"

/* Host n has the address LAB_SUBNET + n, and the hub's veth to it has the index HUB_PORTS + n. */
enum { LAB_SUBNET = 10 << 24 | 77 << 16, HUB_PORTS = 100 };

/* Moves the caller into the hub and into a mount namespace; without privilege, into a user
 * namespace too. Sets namespaces[host] to a descriptor, also for some hosts when it fails.
 * With plan->delays the hub forwards nothing: the relay does. */
bool network_open(const struct lab_plan *plan, int *namespaces, struct error *error);

#endif
