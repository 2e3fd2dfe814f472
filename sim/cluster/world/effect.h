/* Decides whether each action changed anything, and keeps the answer in deed->no_effect.
 *
 * An action starts with its reason for having no effect (action->no_effect). The reason is cleared
 * as soon as the action's `acts` is true, or the fault meets a message, write or entry. If two
 * faults do the same to a node or link, only the earlier one has an effect while both last. A fault
 * that acts by chance, such as 1 % packet loss, has an effect once it has had that chance.
 *
 * "Did an action change anything?" is decided only here, and checked by tests/drawn/action_laws.py.
 */
#ifndef SIM_CLUSTER_WORLD_EFFECT_H
#define SIM_CLUSTER_WORLD_EFFECT_H

#include "sim/cluster/world/world.h"

/* Sets the reason of an action that is about to begin, unless it acts at once. */
void effect_begin(struct world *world, struct deed *deed);
/* Asks the action again whether it acts. The earlier faults that hide it can only end, so it is
 * enough to ask just before its end, a repair or the end of the run, and whenever a node starts or
 * stops. */
void effect_review(const struct world *world, struct deed *deed);
void effect_review_all(struct world *world);

static inline void took_effect(struct deed *deed)
{
    deed->no_effect = TOOK_EFFECT;
}

/* The node does something that faults with these effects change, such as a write. */
void effect_on_node(struct world *world, uint32_t id, uint64_t effects);
/* The node crashes with a disk that was set to lose or tear its pending writes. */
void effect_on_crash(struct world *world, uint32_t id);
/* A message or packet is about to pass a fault on its link. */
void effect_on_message(struct deed *fault, const struct raft_message *message,
                       const struct fate *fate);

/* ---- for action->acts ---- */

/* No active fault that began earlier has one of these effects on the node. */
bool is_first_on_node(const struct world *world, const struct deed *fault, uint32_t id,
                      uint64_t effects);
/* One of its nodes would be up without it. */
bool keeps_node_down(const struct world *world, const struct deed *fault);
/* One of its nodes is running. */
bool hits_running_node(const struct world *world, const struct deed *fault);
/* The node is running, and no earlier fault does the same to it. */
bool is_first_on_running_node(const struct world *world, const struct deed *fault, uint32_t id);
/* One of its links would be up without it. */
bool cuts_working_link(const struct world *world, const struct deed *fault);
/* One of its nodes is not the leader. */
bool hits_other_than_leader(const struct world *world, const struct deed *operation);

#endif
