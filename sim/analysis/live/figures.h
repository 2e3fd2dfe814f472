/* The figures by which real runs are compared with simulated ones. */
#ifndef SIM_ANALYSIS_LIVE_FIGURES_H
#define SIM_ANALYSIS_LIVE_FIGURES_H

#include "sim/base/statistics.h"
#include "sim/base/workers.h"
#include "sim/live/driver/stalls.h"
#include "sim/observe/run/run.h"

enum figure_kind {
    FIGURE_WHOLE, /* the time of each failover; its phases follow it in the table */
    FIGURE_PHASE,
    FIGURE_TIME,
    FIGURE_COUNT
};

/* When real and simulated runs measure the same. */
enum figure_use {
    USE_ALWAYS,
    USE_BY_COMMIT,      /* it ends with a leader's first commit, which few servers log */
    USE_FROM_LOSS,      /* it begins with the outage, which an unseen stall would put too late */
    USE_FROM_FAULT,     /* it stands in for those */
    USE_WITH_FOLLOWERS, /* from the loss until the followers know a leader, which few servers log */
    USE_WITHOUT_FOLLOWERS, /* it stands in for that */
    USE_NEVER,
};

struct figure_source;

struct figure {
    const char *name;  /* that of a metric, unless it has `pack` */
    const char *words; /* on the page */
    /* The row of criteria.def that says which differences matter. NULL: the figure only explains
     * others, and never decides the verdict. */
    const char *criterion;
    enum figure_kind kind;
    enum figure_use use;
    /* How often it ends with raftsim's own write, on a server that logs no commits. */
    enum { PROBED_NEVER, PROBED_ONCE, PROBED_PER_ELECTION } probed;
    void (*pack)(const struct figure_source *source);
};

enum { FIGURES = 27 };
const struct figure *figure_at(size_t index);
size_t figure_named(const char *name);

/* {0} is empty. */
struct figure_samples {
    double *items;   /* INFINITY: an outage that did not end */
    double *late_ms; /* how long the machine stalled while each was measured */
    size_t count, room, late_room;
};

void figure_samples_add(struct figure_samples *samples, double value, double late_ms);
void figure_samples_sort(struct figure_samples *samples);
void figure_samples_close(struct figure_samples *samples);

/* Appends the samples of all figures in a finished run. A simulated run has no `stalls`: NULL. */
void figures_pack(const struct run *run, const struct machine_stalls *stalls, struct bytes *packed);
/* Adds them to `samples`, [FIGURES]. */
void figures_unpack(const struct bytes *packed, struct figure_samples *samples);

/* A median, a p90 or a mean. Its interval is NAN where the samples are too few for one. */
struct figure_value {
    double value;
    struct confidence interval;
};
/* Of ascending samples, at least one. */
struct figure_value figure_quantile(const struct figure_samples *samples, uint64_t percent);
struct figure_value figure_mean(const struct figure_samples *samples);

#endif
