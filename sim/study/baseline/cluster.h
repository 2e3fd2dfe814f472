/* Finds the cluster that a baseline was saved with, and whether the user has changed it since. */
#ifndef SIM_STUDY_BASELINE_CLUSTER_H
#define SIM_STUDY_BASELINE_CLUSTER_H

#include "sim/study/baseline/baseline.h"
#include "sim/study/starter/described.h"

struct saved_cluster {
    char *text;                  /* of the scenario, under today's defaults */
    struct cluster_shape *shape; /* what its settings files stated */
};

/* Returns false if the scenario's cluster, its clients' settings and its settings files are as they
 * were saved. That costs next to nothing for an unchanged scenario. `check` must be open. */
bool baseline_cluster_may_differ(const struct baseline_check *check);
/* The caller closes the result. */
struct saved_cluster baseline_saved_cluster(const struct baseline_check *check);
void saved_cluster_close(struct saved_cluster *saved);
/* Fails if the saved scenario is no longer valid. `file` is the scenario that the baseline belongs
 * to. */
bool describe_saved_cluster(struct described_cluster *cluster, const struct saved_cluster *saved,
                            const char *file, struct error *error);

#endif
