/* Reconstructs a cluster's history (struct incident) from the parsed lines of all logs: leaders,
 * campaigns, outages and the end state. */
#ifndef SIM_DIAGNOSE_INFER_INFER_H
#define SIM_DIAGNOSE_INFER_INFER_H

#include "sim/diagnose/infer/incident.h"

/* Reconstructs the cluster's history from `logs` into `incident`. It also narrows imprecise
 * timestamps in `logs`, using the rule that an election timeout passes before a member campaigns.
 * Outages and campaigns outside logs->since and logs->until are left out, but their lines still
 * count as evidence. */
void incident_reconstruct_from_logs(struct incident *incident, struct logs *logs);
void incident_close(struct incident *incident);

#endif
