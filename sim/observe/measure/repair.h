/* Decides whether an outage lasted until a repair. The length of a fault with "until_repaired" is
 * arbitrary, so the length of such an outage is only a lower bound.
 *
 * "Did an outage last until the repair?" is decided only here, and checked by
 * tests/drawn/table_laws.py. */
#ifndef SIM_OBSERVE_MEASURE_REPAIR_H
#define SIM_OBSERVE_MEASURE_REPAIR_H

#include "sim/base/interval.h"
#include "sim/cluster/state.h"

bool scenario_has_repairs(const struct scenario *scenario);
/* Returns when the last fault with "until_repaired" ended during this outage. Returns 0 if none
 * did, or if the outage has not ended. A fault that was never `noticed` needs no repair. */
uint64_t repair_during_ns(const struct cluster_state *cluster, struct interval outage);

#endif
