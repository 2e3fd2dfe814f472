/* Implements network cuts, resets and packet loss with one nftables chain in the router between all
 * hosts. The chain sees a packet only after its delay, as it leaves for its receiver. So, as on a
 * real network, the sender's TCP is not notified of a drop. */
#ifndef SIM_LIVE_LAB_FIREWALL_H
#define SIM_LIVE_LAB_FIREWALL_H

#include "sim/live/lab/hosts.h"

struct firewall;

/* Creates the empty chain, or returns NULL. The caller must be in the router's namespace. */
struct firewall *firewall_open(const struct lab_plan *plan, struct error *error);
/* Replaces all rules in one transaction. Does nothing if the rules are unchanged. */
bool firewall_set(struct firewall *firewall, const struct lab_link *links, struct error *error);
void firewall_close(struct firewall *firewall);

#endif
