/* Chooses the run that stands for a cell. */
#ifndef SIM_STUDY_TABLE_WORST_H
#define SIM_STUDY_TABLE_WORST_H

#include "sim/study/sweep/sweep.h"

struct chosen_run {
    uint64_t seed;
    const char *name; /* such as "worst run" or "longest outage"; NULL if no run stands out */
};

/* The worst run has the most of what decided the sweep's verdict, or else the longest outage. The
 * sweep must have its lists. */
struct chosen_run worst_run_of(const struct sweep *sweep);
/* Returns false if no run is worse than another, as when all meet data.lost == 0. */
bool objective_singles_out_run(const struct objective_answer *answer);

#endif
