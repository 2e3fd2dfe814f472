/* Finds the runs that are to blame when a check in sweep.expect fails: those with a value that
 * misses the check's bound by itself. No result depends on the order of the runs. */
#ifndef SIM_STUDY_SWEEP_BLAME_H
#define SIM_STUDY_SWEEP_BLAME_H

#include "sim/observe/pool/columns.h"

struct blame {
    const struct bound *bound;
    uint32_t check; /* its position in sweep.expect */
    struct metric_ref ref;
    uint32_t column; /* NO_COLUMN if runs report the samples, as for a window or requests */
    uint64_t runs;
    uint64_t seed; /* the lowest that has the worst value */
    double worst;  /* farthest from the bound; INFINITY is a time that never ended */
    /* If the metric times outages: the phases of those that miss the bound. */
    struct blamed_phase {
        const char *title, *metric;
        uint32_t column;
        double sum_us; /* of whole numbers, so it is exact */
        uint64_t count;
    } phases[PHASE_COUNT];
    uint32_t phase_count;
};

struct blames {
    struct blame *items; /* the caller frees them */
    size_t count, room;
};

struct blames blames_new(const struct columns *columns);
void blames_add(struct blames *blames, const struct result *run);
/* Returns NULL if no single run misses the bound, as is always so for a count. */
const struct blame *blames_find(const struct blames *blames, const struct bound *bound);

#endif
