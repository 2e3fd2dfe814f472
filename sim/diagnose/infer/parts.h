/* Declares the steps that infer.c runs, in this order. This header is private to the folder. */
#ifndef SIM_DIAGNOSE_INFER_PARTS_H
#define SIM_DIAGNOSE_INFER_PARTS_H

#include "sim/diagnose/infer/incident.h"

/* Finds log lines that name a leader whose own log shows that it did not win that term. Each
 * becomes a line about losing the previous leader, or is discarded if it names no previous
 * leader. */
void drop_refuted_leaders(struct logs *logs);
/* Sets the incident's voter counts, and marks as voters the members that a candidate asked for a
 * vote. If the count is uncertain, estimates it from the logged quorum size or the number of
 * members. */
void find_voters(struct incident *incident, struct logs *logs);
/* Finds who led in which term. Also finds the members that lost their data, and the points at which
 * the term numbers restarted, because leaders cannot be ordered by term across such a point. */
void find_leaderships(struct incident *incident);
/* Returns the leader of `term`, or 0 if it is unknown. Term numbers can restart after data loss, so
 * the log line index `at` selects which use of the number is meant. */
uint64_t leader_of_term(const struct incident *incident, uint64_t term, size_t at);

/* Finds out why and when the leader was lost: sets `possible`, `is_proven` and the evidence. Sets
 * no cause if the logs show no sign that the leader was lost. */
void find_outage_cause(const struct incident *incident, struct logged_outage *outage);
/* Refines the outage's time and cause using KRaft's fixed timeouts. It does nothing for other
 * systems. */
void kraft_refine_outage(const struct incident *incident, struct logged_outage *outage);
/* Sets the bounds on the outage's start and, if it has both an old and a new leader, on its
 * duration. Call it once the cause is known. */
void compute_outage_bounds(const struct incident *incident, struct logged_outage *outage);

#endif
