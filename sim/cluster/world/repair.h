/* Ends faults early, for the actions that repair something. A repair may free only some of a
 * fault's nodes or links; the fault ends when none is left. */
#ifndef SIM_CLUSTER_WORLD_REPAIR_H
#define SIM_CLUSTER_WORLD_REPAIR_H

#include "sim/cluster/world/world.h"

/* Frees the repair's nodes, and the links between them, from the faults that it can end. Faults
 * with an effect in `spared` go on. */
void repair_nodes(struct world *world, struct deed *repair, uint64_t spared);
/* Frees every link of the repair's nodes. A fault that names nodes, as an isolation does, is lifted
 * only from those that the repair names too. */
void repair_links_of_nodes(struct world *world, struct deed *repair);

#endif
