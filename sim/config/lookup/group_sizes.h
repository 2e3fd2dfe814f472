/* Derives the voters of a system with many Raft groups from the smallest group in its files. */
#ifndef SIM_CONFIG_LOOKUP_GROUP_SIZES_H
#define SIM_CONFIG_LOOKUP_GROUP_SIZES_H

#include "sim/config/lookup/clues.h"

/* Returns true if a clue of kind CLUE_GROUP is the system's setting, and takes effect. */
bool sets_group_size(const struct outline_walk *walk, const struct clue *clue);
/* Returns true if a chart's values describe only one zone of a cluster, as YugabyteDB's can. */
bool counts_one_zone(const struct outline_walk *walk, const struct clue *clue);
/* Fills in shape->groups. The voters must hold the number of servers, and are reduced to the size
 * of the smallest group. Fails if a statement, a command or a declaration misspells a size's key.
 */
bool derive_group_size(const struct outline_walk *walk, struct cluster_shape *shape,
                       struct error *error);

#endif
