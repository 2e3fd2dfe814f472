/* From the facts of all logs to the incident: leaders, campaigns, outages and the state at the end.
 */
#ifndef SIM_ANALYSIS_DIAGNOSE_INFER_INFER_H
#define SIM_ANALYSIS_DIAGNOSE_INFER_INFER_H

#include "sim/analysis/diagnose/infer/incident.h"

/* Narrows the times of facts further: an election timeout passes before a member campaigns. Outages
 * and campaigns outside logs->since and until are left out; their lines still count as evidence.
 */
void incident_open(struct incident *incident, struct logs *logs);
void incident_close(struct incident *incident);

#endif
