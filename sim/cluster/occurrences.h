/* The moments at which a fault changes the cluster: when it begins, and when it is repaired. A flap
 * does both in each of its down phases. */
#ifndef SIM_CLUSTER_OCCURRENCES_H
#define SIM_CLUSTER_OCCURRENCES_H

#include "sim/cluster/state.h"

struct fault_occurrence {
    uint64_t number; /* from 0; the odd ones are repairs */
    uint64_t at_ns;  /* NS_MAX if there is no such occurrence; it may lie in the future */
};

struct fault_occurrence fault_first_occurrence(const struct deed *fault);
struct fault_occurrence fault_next_occurrence(const struct deed *fault,
                                              struct fault_occurrence previous);

/* Returns the length of a flap's phase, at least 1 ns. Phase 0 is up, and the odd ones are down. */
uint64_t flap_phase_ns(const struct deed *deed, uint64_t phase);

#endif
