/* Finds out whether a changed cluster survives the loss of fewer nodes or zones. Runs show that
 * only if their faults hit enough nodes at once. */
#ifndef SIM_STUDY_CHANGE_REDUNDANCY_H
#define SIM_STUDY_CHANGE_REDUNDANCY_H

#include "sim/config/lookup/shape.h"
#include "sim/scenario/scenario.h"

/* These return a clause for the first loss, such as "the voters survive the loss of 1 node instead
 * of 2", or else "". */

/* Examines the voters, and the topics that both scenarios have. */
const char *describe_lost_redundancy(const struct scenario *before, const struct scenario *after);
/* Examines the topics that both settings files declare. */
const char *describe_lost_declared_replicas(const struct cluster_shape *before,
                                            const struct cluster_shape *after);

#endif
