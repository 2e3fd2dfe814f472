/* Chooses what `explain` is about. The timeline and the reruns both read this one choice. */
#ifndef SIM_EXPLAIN_SUBJECT_H
#define SIM_EXPLAIN_SUBJECT_H

#include "sim/explain/words.h"
#include "sim/show/subject.h"

/* Returns the subject of the run's verdict, with these exceptions:
 * - A broken rule or lost data is the subject whatever decided the verdict.
 * - So is an objective whose limit this run exceeds, even if only a sweep can judge it.
 * - An objective or check is the subject only if its value misses a limit on the bad side.
 *   Otherwise the most serious harm takes its place, if there is one.
 * The run must have been judged. */
struct subject subject_to_explain(const struct run *run);
/* Returns the part of the run that the subject measured. That is the whole run if the subject has
 * no time, and the run so far for a broken rule. Without a subject it is the longest outage, or the
 * whole run if there is none. A part that concerns topics always names a partition. */
struct run_part part_to_explain(const struct run *run);
/* If lost data is the subject, returns the part in which the run missed a limit, such as a client's
 * wait. Returns {0} if there is none, or if it is the part with the loss. */
struct run_part part_hidden_by_lost_data(const struct run *run);
/* Returns the part's time. If the subject is a total or a count, widens it to all that adds to
 * that.
 */
struct interval period_to_explain(const struct run *run, struct run_part part);
/* Returns the index of the Raft outage that overlaps the time most, or NO_EPISODE. The cold start
 * counts only if no other outage overlaps the time. */
uint32_t main_outage_during(const struct explain *explain, struct interval time);

#endif
