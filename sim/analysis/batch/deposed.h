/* The rule of `explain` and `tune` against a shorter timeout that, under the scenario's own faults,
 * loses more leaders whose process still runs. */
#ifndef SIM_ANALYSIS_BATCH_DEPOSED_H
#define SIM_ANALYSIS_BATCH_DEPOSED_H

#include "sim/observe/measure/measure.h"

/* Did this outage begin although the leader ran? A transfer that succeeded does not count. */
bool is_deposed(enum cause cause, enum outcome outcome);
/* The same for the leader of a partition, by the cause of its episode. */
bool is_deposed_in_partition(uint32_t cause);

/* Pairs of runs of one seed, before and after a change. {0}: none. */
struct deposals {
    uint64_t more, fewer; /* pairs in which the change deposed more leaders, or fewer */
};
void deposals_add(struct deposals *deposals, uint32_t before, uint32_t after);
/* For tune, which chooses among settings and so allows for chance. explain allows no worse pair. */
bool deposals_forbid(const struct deposals *deposals);

#endif
