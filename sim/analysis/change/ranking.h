/* One answer from the answers of several criteria, given in the order of their importance. */
#ifndef SIM_ANALYSIS_CHANGE_RANKING_H
#define SIM_ANALYSIS_CHANGE_RANKING_H

#include "sim/analysis/change/comparison.h"

/* The answer of one criterion. */
struct criterion_change {
    enum worth worth;
    /* The largest significant change in each direction, in ms; for UNSURE, the estimates. */
    double gain_ms, loss_ms;
    bool named; /* by the user: it may have any unit, and no gain makes up for its loss */
};

enum { NO_MOVE = -1 };

struct ranked {
    enum worth worth;
    int decider; /* NO_MOVE: all are SAME */
    int against; /* the largest change in the other direction, or NO_MOVE */
};

/* The first criterion that changed decides. A later one that changed the other way is its price,
 * or makes the answer MIXED if it is at least a quarter as large. The answer is UNSURE if an
 * undecided criterion seems to have changed more in the other direction. */
struct ranked ranking_decide(const struct criterion_change *moves, int count);

#endif
