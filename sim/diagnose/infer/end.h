/* Finds the state of a cluster where its logs end. */
#ifndef SIM_DIAGNOSE_INFER_END_H
#define SIM_DIAGNOSE_INFER_END_H

#include "sim/diagnose/infer/incident.h"

/* Computes incident->end, the cluster's state at the end of the logs, ignoring lines after
 * `until_ns`. The leaderships and voters must already be known. */
void compute_end_state(struct incident *incident, uint64_t until_ns);
void free_end_state(struct end *end);

#endif
