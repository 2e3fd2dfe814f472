/* Declares the steps that infer.c runs, in this order. This header is private to the folder. */
#ifndef SIM_ANALYSIS_DIAGNOSE_INFER_PARTS_H
#define SIM_ANALYSIS_DIAGNOSE_INFER_PARTS_H

#include "sim/analysis/diagnose/infer/incident.h"

/* Removes the claims to follow a member whose own log shows that it did not win that term. */
void drop_refuted_leaders(struct logs *logs);
/* Sets the incident's voter counts, and marks as voters the members that a candidate asked. */
void find_voters(struct incident *incident, struct logs *logs);
/* Sets the leaderships, and the wipes and eras by which they are ordered. */
void find_leaderships(struct incident *incident);
/* Returns the leader of `term` in the era of the fact at position `at`, or 0 if it is unknown. */
uint64_t leader_in(const struct incident *incident, uint64_t term, size_t at);

/* Finds out why the leader was lost: sets `possible`, `is_proven` and the evidence. */
void find_outage_cause(const struct incident *incident, struct logged_outage *outage);
/* Refines the outage's time and cause using KRaft's fixed timeouts. It does nothing for other
 * systems. */
void kraft_refine_outage(const struct incident *incident, struct logged_outage *outage);
/* Sets the bounds on the outage's start and duration. Call it once the cause is known. */
void bound_outage(const struct incident *incident, struct logged_outage *outage);

#endif
