/* The figures by which real runs are held against simulated ones. */
#ifndef SIM_ANALYSIS_LIVE_FIGURES_H
#define SIM_ANALYSIS_LIVE_FIGURES_H

#include "sim/base/statistics.h"
#include "sim/base/workers.h"
#include "sim/observe/run/run.h"

/* A WHOLE is followed by its phases. */
enum figure_kind { FIGURE_WHOLE, FIGURE_PHASE, FIGURE_TIME, FIGURE_COUNT };

/* When real and simulated runs measure the same. */
enum figure_use {
    USE_ALWAYS,
    USE_BY_COMMIT,  /* it ends with a leader's first commit, which few servers log */
    USE_FROM_LOSS,  /* it begins with the outage, which an unseen stall would put too late */
    USE_FROM_FAULT, /* it stands in for those */
    USE_NEVER,
};

struct figure {
    const char *name;  /* that of a metric, unless it has `pack` */
    const char *words; /* on the page */
    enum figure_kind kind;
    enum figure_use use;
    void (*pack)(const struct run *run, struct bytes *packed);
};

/* FIGURE_UNSEEN_STALLS: 1 if the run had an outage that began with a stall which a server's log and
 * the scenario's clients would not show, or else 0. */
enum { FIGURES = 19, FIGURE_UNSEEN_STALLS = FIGURES - 1 };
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

#endif
