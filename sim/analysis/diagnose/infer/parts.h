/* The rules that infer.c applies to each outage, in this order; private to this folder. */
#ifndef SIM_ANALYSIS_DIAGNOSE_INFER_PARTS_H
#define SIM_ANALYSIS_DIAGNOSE_INFER_PARTS_H

#include "sim/analysis/diagnose/infer/incident.h"

/* Finds out why the leader was lost: sets `possible`, `sure` and the evidence. */
void find_outage_cause(const struct incident *incident, struct logged_outage *outage);
/* Where followers fetch: narrows the time and the cause by KRaft's fixed timeouts. */
void kraft_refine_outage(const struct incident *incident, struct logged_outage *outage);
/* Sets what the logs allow of its times, once the cause is known. */
void bound_outage(const struct incident *incident, struct logged_outage *outage);

#endif
