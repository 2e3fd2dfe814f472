/* Cuts, resets and loss: one nftables chain in the hub. A packet meets it after its delay, as it
 * leaves for its receiver, so the sender's TCP learns nothing of a drop. */
#ifndef SIM_LIVE_LAB_FIREWALL_H
#define SIM_LIVE_LAB_FIREWALL_H

#include "sim/live/lab/hosts.h"

struct firewall;

/* The caller must be in the hub. */
struct firewall *firewall_open(const struct lab_plan *plan, struct error *error);
/* Replaces all rules in one transaction, unless they are the same. */
bool firewall_set(struct firewall *firewall, const struct lab_link *links, struct error *error);
void firewall_close(struct firewall *firewall);

#endif
