/* Combines the verdicts of several criteria, given in order of importance, into one verdict. */
#ifndef SIM_ANALYSIS_CHANGE_RANKING_H
#define SIM_ANALYSIS_CHANGE_RANKING_H

#include "sim/analysis/change/comparison.h"

/* The verdict of one criterion. */
struct criterion_change {
    enum rating rating;
    /* The largest significant gain and loss, in ms. If the rating is UNSURE, these are the
     * estimated gain and loss instead. */
    double gain_ms, loss_ms;
    bool named; /* named by the user: it may have any unit, and no gain offsets its loss */
};

enum { NO_MOVE = -1 };

struct ranked {
    enum rating rating;
    int deciding; /* index of the deciding criterion, or NO_MOVE if all are SAME */
    int against;  /* index of the largest opposite change, or NO_MOVE */
};

/* Combines the verdicts of several metrics, ordered by importance. The first metric that changed
 * decides. A later metric that changed the other way is reported in `against`, and makes the
 * verdict MIXED if its change is at least a quarter as large. The verdict is UNSURE if an
 * inconclusive metric seems to have changed more in the other direction. */
struct ranked ranking_decide(const struct criterion_change *moves, int count);

#endif
