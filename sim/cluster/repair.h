/* Narrower forms of the action "heal", with which `explain` simulates a recovery step. Scenario
 * files cannot name them. */
#ifndef SIM_CLUSTER_REPAIR_H
#define SIM_CLUSTER_REPAIR_H

/* Each repair includes the ones before it. */
enum repair { REPAIR_START, REPAIR_RECONNECT, REPAIR_ALL };

struct item;
/* Limits what a timeline entry with the action "heal" repairs (actions/heal.c). */
void heal_limit_to(struct item *entry, enum repair repair);

#endif
