/* Defines the figures, such as the failover time, by which real runs are compared with simulated
 * ones, and collects their samples. */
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

/* The condition under which a figure measures the same thing in real and simulated runs. */
enum figure_use {
    USE_ALWAYS,
    USE_BY_COMMIT,  /* needs a leader's first commit, which few servers log */
    USE_FROM_LOSS,  /* needs the start of the outage, which an unseen stall would put too late */
    USE_FROM_FAULT, /* replaces the USE_FROM_LOSS figures if stalls are unseen */
    USE_WITH_FOLLOWERS,    /* needs to see followers learn of a leader, which few servers log */
    USE_WITHOUT_FOLLOWERS, /* replaces the USE_WITH_FOLLOWERS figure on other servers */
    USE_NEVER,
};

struct figure_source;

struct figure {
    const char *name;  /* the name of a metric, unless the figure has `pack` */
    const char *words; /* the label on the page */
    /* The row of criteria.def that defines which differences matter. If NULL, the figure only
     * explains other figures, and never decides the verdict. */
    const char *criterion;
    enum figure_kind kind;
    enum figure_use use;
    /* How often the figure includes the time of raftsim's probe write, which is needed on a server
     * that logs no commits. */
    enum { PROBED_NEVER, PROBED_ONCE, PROBED_PER_ELECTION } probed;
    void (*pack)(const struct figure_source *source);
};

enum { FIGURES = 27 };
const struct figure *figure_at(size_t index);
size_t figure_named(const char *name);

/* The samples of one figure. A zeroed struct is empty. */
struct figure_samples {
    double *items;   /* INFINITY stands for an outage that did not end */
    double *late_ms; /* how long the machine stalled while each was measured */
    size_t count, room, late_room;
};

void figure_samples_add(struct figure_samples *samples, double value, double late_ms);
void figure_samples_sort(struct figure_samples *samples);
void figure_samples_close(struct figure_samples *samples);

/* Appends the samples of all figures in a finished run. `stalls` is NULL for a simulated run. */
void figures_pack(const struct run *run, const struct machine_stalls *stalls, struct bytes *packed);
/* Adds the packed samples to `samples`, an array with FIGURES elements. */
void figures_unpack(const struct bytes *packed, struct figure_samples *samples);

/* A median, a p90 or a mean. Its interval is NAN where the samples are too few for one. */
struct figure_value {
    double value;
    struct confidence interval;
};
/* These two need at least one sample, and figure_quantile needs the samples sorted. */
struct figure_value figure_quantile(const struct figure_samples *samples, uint64_t percent);
struct figure_value figure_mean(const struct figure_samples *samples);

#endif
