/* The periods in which a fault is in effect: one for each down phase of a flap, and one in all for
 * any other fault. */
#ifndef SIM_CLUSTER_OCCURRENCES_H
#define SIM_CLUSTER_OCCURRENCES_H

#include "sim/cluster/state.h"

struct fault_occurrence {
    uint64_t number;  /* from 0 */
    uint64_t from_ns; /* NS_MAX if there is no such occurrence */
    uint64_t to_ns;   /* its repair, which may lie in the future; from_ns if it has no duration */
};

struct fault_occurrence fault_first_occurrence(const struct deed *fault);
struct fault_occurrence fault_next_occurrence(const struct deed *fault,
                                              struct fault_occurrence previous);

/* Returns the longest time for which the occurrence can hold up a message, a step or a write.
 * Returns NS_MAX for a fault that does its damage in another way, such as a crash. */
uint64_t occurrence_longest_delay_ns(const struct deed *fault, struct fault_occurrence occurrence);

/* Returns the length of a flap's phase, at least 1 ns. Phase 0 is up, and the odd ones are down. */
uint64_t flap_phase_ns(const struct deed *deed, uint64_t phase);

#endif
