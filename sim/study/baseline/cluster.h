/* Finds the cluster that a baseline was saved with, and whether the user has changed it since. */
#ifndef SIM_STUDY_BASELINE_CLUSTER_H
#define SIM_STUDY_BASELINE_CLUSTER_H

#include "sim/study/baseline/baseline.h"
#include "sim/study/starter/described.h"

/* Returns false if the scenario's cluster, its clients' settings and its settings files are as they
 * were saved. That costs next to nothing for an unchanged scenario. `check` must be open. */
bool baseline_cluster_may_differ(const struct baseline_check *check);
/* Fails if the saved scenario is no longer valid. `check` must be open. */
bool describe_saved_cluster(struct described_cluster *cluster, const struct baseline_check *check,
                            struct error *error);

#endif
