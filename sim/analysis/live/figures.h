/* The figures by which real runs are held against simulated ones, and whether they agree. */
#ifndef SIM_ANALYSIS_LIVE_FIGURES_H
#define SIM_ANALYSIS_LIVE_FIGURES_H

#include "sim/base/statistics.h"
#include "sim/base/workers.h"
#include "sim/observe/run/run.h"

/* A WHOLE is followed by its phases. */
enum figure_kind { FIGURE_WHOLE, FIGURE_PHASE, FIGURE_TIME, FIGURE_COUNT };

struct figure {
    const char *name;  /* that of a metric, unless it has `count` */
    const char *words; /* on the page */
    enum figure_kind kind;
    bool by_commit; /* it ends with a leader's first commit, which few servers log */
    uint64_t (*count)(const struct run *run);
};

enum { FIGURES = 16 };
const struct figure *figure_at(size_t index);

/* INFINITY: an outage that did not end. {0} is empty. */
struct figure_samples {
    double *items;
    size_t count, room;
};

/* Appends the samples of all figures in a finished run. */
void figures_pack(const struct run *run, struct bytes *packed);
/* Adds them to `samples`, [FIGURES]. `packed` need not be aligned. */
void figures_unpack(const unsigned char *packed, struct figure_samples *samples);

/* A median, a p90 or a mean. Its interval is NAN where the samples are too few for one. */
struct figure_value {
    double value;
    struct confidence interval;
};
/* Of ascending samples, at least one. */
struct figure_value figure_quantile(const struct figure_samples *samples, uint64_t percent);
struct figure_value figure_mean(const struct figure_samples *samples);

/* Two samples by the test of Kolmogorov and Smirnov. */
struct distance {
    double ks, critical; /* at the level of 1 % */
    bool differs;        /* above that even if either curve is moved by the slack */
};
/* Both ascending, neither empty. */
struct distance figure_distance(const struct figure_samples *a, const struct figure_samples *b,
                                double slack);

#endif
