/* How sure a change of a quantile is, between two samples that were taken in pairs: by drawing the
 * clusters (seeds) again, with all that was measured in them, many times.
 *
 * Both samples of a pair are drawn together, so what they have in common cancels; drawn apart they
 * show what samples without pairs would have shown. Chance is keyed, so every machine draws alike.
 */
#ifndef SIM_STUDY_CHANGE_BOOTSTRAP_H
#define SIM_STUDY_CHANGE_BOOTSTRAP_H

#include "sim/base/statistics.h"
#include "sim/study/batch/memo.h"

enum { BOOTSTRAP_QUANTILES_MAX = 8, BOOTSTRAP_CLUSTERS_LEAST = 20 };

/* One value of a sample and the cluster that it was measured in. */
struct measured {
    double value; /* INFINITY: above all others */
    uint32_t cluster;
};

struct sample {
    struct measured *items;
    size_t count, room;
};

struct quantile {
    const char *name;
    uint64_t share, of;
};

/* Ascending, as bootstrap_gaps needs it. */
void sample_sort(struct sample *sample);
/* The quantile share / of of a sorted sample; NaN when it is empty. */
double sample_quantile(const struct sample *sample, uint64_t share, uint64_t of);
/* Its mean; NaN when it is empty. */
double sample_mean(const struct sample *sample);

/* A quantile, and what the intervals of its change, b - a, are. NaN: none can be given. */
struct quantile_gap {
    uint64_t share, of;
    bool bounded; /* there are enough samples for intervals */
    struct confidence paired, strict /* the paired one at 99 % */, apart;
};

/* Fills the intervals of `count` quantiles, ascending. Clusters are numbered from 0. `memo`, which
 * may be NULL, keeps each sample's draws for later calls. */
void bootstrap_gaps(const struct sample samples[2], uint32_t clusters, struct quantile_gap *gaps,
                    uint32_t count, struct memo *memo);
/* The same for a side that is compared with itself. Every gap is 0, so no draw is needed. */
void bootstrap_no_gaps(const struct sample *sample, uint32_t clusters, struct quantile_gap *gaps,
                       uint32_t count);

#endif
