/* Combines the verdicts of several metrics, given in order of importance, into one verdict. */
#ifndef SIM_STUDY_CHANGE_RANKING_H
#define SIM_STUDY_CHANGE_RANKING_H

#include "sim/study/change/comparison.h"

/* How one metric changed. */
struct criterion_change {
    enum rating rating;
    /* The largest significant gain and loss, in ms. If the rating is UNSURE, these are the
     * estimated gain and loss instead. */
    double gain_ms, loss_ms;
    /* True if the user chose this metric with --metric. Such a metric need not be in ms, so the
     * size of its change is not compared with others. No gain offsets its loss. */
    bool named;
};

enum { NO_METRIC_INDEX = -1 };

struct ranked {
    enum rating rating;
    /* Index of the metric that decided `rating`, or NO_METRIC_INDEX if all are SAME. */
    int deciding;
    /* Index of the metric that changed most in the opposite direction to the deciding metric, or
     * NO_METRIC_INDEX. */
    int against;
};

/* Combines the verdicts of several metrics, ordered by importance. The first metric that changed
 * decides. Another metric that changed the other way is reported in `against`. If its change is at
 * least a quarter of the deciding change, the verdict is MIXED. The verdict is UNSURE if an
 * inconclusive metric's estimated change is both opposite to the deciding change and larger. */
struct ranked combine_metric_ratings(const struct criterion_change *changes, int count);

#endif
