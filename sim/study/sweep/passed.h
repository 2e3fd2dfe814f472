/* Decides which runs of a sweep passed, once its objectives are judged over all runs. */
#ifndef SIM_STUDY_SWEEP_PASSED_H
#define SIM_STUDY_SWEEP_PASSED_H

#include "sim/study/sweep/sweep.h"

/* Returns true if a run violated the limit of an objective that the sweep missed. `violated` is
 * the run's objectives_violated_by_latest_run. */
bool sweep_run_missed_objective(const struct sweep *sweep, uint32_t violated);

struct passed_seeds {
    uint64_t *items; /* ascending */
    size_t count, room;
};
/* Returns the seeds of the runs that sweep_describe_passed_runs counts. The sweep must have been
 * read from `store`. The caller frees `items`. */
struct passed_seeds sweep_passed_seeds(const struct sweep *sweep, struct store *store);

#endif
