/* Counts what a run's faults hit, so that explain compares only runs with the same faults. */
#ifndef SIM_EXPLAIN_OBSERVED_H
#define SIM_EXPLAIN_OBSERVED_H

#include "sim/cluster/state.h"

/* Only faults with an "at" time count. */
struct observed {
    uint64_t skipped;                 /* the entry_bit of each fault that found no target */
    uint64_t on_leader;               /* and of each that was aimed at the Raft leader */
    uint64_t on_replica, off_replica; /* at a node with a replica of a partition, and at none */
    uint32_t fired;                   /* the number of faults that began */
    uint32_t fewest_voters;           /* the lowest number of voters at any time */
};

/* Returns a timeline entry's bit in a set. All entries from the 64th on share one. */
static inline uint64_t entry_bit(uint64_t index)
{
    return UINT64_C(1) << min_u64(index, 63);
}

/* Fills in the struct observed at `context` while the run is in progress. */
void observed_open(void *context, const struct cluster_state *cluster);
/* Returns true if the timeline entry breaks nothing, and so is not a fault: it forces a campaign,
 * sets a timeout, proposes commands or heals other faults. */
bool is_setup_entry(const struct item *entry);

#endif
