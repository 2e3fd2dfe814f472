/* Sets up the network namespaces of the private network (lab.h). Each host has its own namespace,
 * connected to a central router by a veth. The router is the caller's namespace, and has no address
 * in the hosts' subnet. Its only devices are loopback and those veths. */
#ifndef SIM_LIVE_LAB_NETWORK_H
#define SIM_LIVE_LAB_NETWORK_H

#include "sim/live/lab/hosts.h"

/* Host n has the address LAB_SUBNET + n. The router's veth to it has the index ROUTER_PORTS + n. */
enum { LAB_SUBNET = 10 << 24 | 77 << 16, ROUTER_PORTS = 100 };

/* Creates a network namespace for each host and one for the router, connected by veths. Moves the
 * caller into the router's network namespace and a new mount namespace. An unprivileged caller also
 * enters a new user namespace. Stores each host's namespace descriptor in namespaces[host]; some
 * may be set even on failure. If plan->delays is set, the kernel does not forward packets: the
 * process that delays them (relay.h) does. */
bool network_create_namespaces(const struct lab_plan *plan, int *namespaces, struct error *error);

#endif
