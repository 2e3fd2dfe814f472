/* Counts leaders that were deposed while still running. `tune` rejects, and `explain` warns of, a
 * shorter timeout that deposes more of them under the scenario's own faults. */
#ifndef SIM_STUDY_SIDES_DEPOSED_H
#define SIM_STUDY_SIDES_DEPOSED_H

#include "sim/observe/measure/measure.h"

/* Returns true if the outage began while the leader was still running. A successful leadership
 * transfer does not count. */
bool is_deposed(enum cause cause, enum outcome outcome);
/* Returns true if a Kafka partition lost its leader while that broker was still running. */
bool is_deposed_in_partition(uint32_t cause);

/* The result of comparing pairs of runs. Each pair has the same seed, with one run before a change
 * and one after it. Initialise with {0}. */
struct deposals {
    uint64_t more, fewer; /* pairs in which the change deposed more leaders, or fewer */
};
void deposals_add(struct deposals *deposals, uint32_t before, uint32_t after);
/* Returns true if the change deposes more leaders than chance explains. `tune` uses this test
 * because it compares many settings. */
bool deposals_have_increased(const struct deposals *deposals);

#endif
