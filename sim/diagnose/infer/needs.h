/* Decides which statements about the leader the logs prove.
 *
 * Users paste one member's log, cut anywhere, so a missing line proves nothing. A statement is made
 * only if the logs meet all of its conditions, which a table in needs.c lists. */
#ifndef SIM_DIAGNOSE_INFER_NEEDS_H
#define SIM_DIAGNOSE_INFER_NEEDS_H

#include "sim/diagnose/infer/incident.h"

enum statement {
    /* Only compute_end_state() may evaluate the first four statements, and it stores the results in
     * incident->end. They depend on which members fail to reach each other, and that function
     * afterwards removes some of those failures from incident->end.links. */
    STATEMENT_LEADS,         /* "m1 leads at the end" */
    STATEMENT_LEADER_LOST,   /* "m1, the leader, was lost", although no successor is logged */
    STATEMENT_NO_LEADER,     /* "There is no leader" */
    STATEMENT_MAJORITY_LOST, /* too many voters stay down or out of reach */

    STATEMENT_QUORUM_DOWN, /* "m1 and m2 do not run, and a quorum needs 2 of the 3 voters" */
    STATEMENT_NONE_LOST,   /* "No leader was lost" */
    /* A member asked for votes, but that deposed no leader. */
    STATEMENT_CAMPAIGNS_HARMLESS,
    STATEMENT_COUNT
};

bool logs_prove(const struct incident *incident, enum statement statement);

/* Returns how long a failure must last to count as persistent. */
uint64_t persistence_threshold_ns(const struct incident *incident);

#endif
