/* Handles the entries that have "skip": true. Such an entry does nothing, but the entries that
 * refer to it behave as if it had run. */
#ifndef SIM_CLUSTER_WORLD_SKIP_H
#define SIM_CLUSTER_WORLD_SKIP_H

#include "sim/cluster/world/world.h"

void skips_open(struct world *world);
/* Remembers the nodes that the deed would hit, without beginning it. Returns false if it finds no
 * target. */
bool skip_deed(struct world *world, struct deed *deed);
/* Returns the nodes that a skipped entry would have hit last. */
struct raft_set skipped_targets(const struct world *world, uint32_t item);
/* Returns true if a skipped entry would keep the node down now. */
bool node_was_spared(const struct world *world, uint32_t id);
/* Call it when a deed has begun, because it may end the downtime of a skipped entry. */
void skips_note_repair(struct world *world, const struct deed *deed);

#endif
