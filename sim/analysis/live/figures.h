/* Defines the metrics ("figures"), such as the failover time, by which real runs are compared with
 * simulated ones. Also collects their samples. */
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

/* When a metric can be compared: real servers do not log everything that the simulation sees. */
enum figure_use {
    USE_ALWAYS,
    USE_BY_COMMIT,         /* needs a leader's first commit, which few servers log */
    USE_FROM_LOSS,         /* needs the start of the outage, which an unlogged stall would hide */
    USE_FROM_FAULT,        /* replaces the USE_FROM_LOSS metrics if stalls are not logged */
    USE_WITH_FOLLOWERS,    /* needs to see followers learn of a leader, which few servers log */
    USE_WITHOUT_FOLLOWERS, /* replaces USE_WITH_FOLLOWERS on servers that do not log that */
    USE_NEVER,
};

struct figure_source;

struct figure {
    const char *name;  /* the metric to read, unless `pack` computes the samples */
    const char *words; /* the label on the page */
    /* The row of criteria.def that defines which differences matter. If NULL, the metric is only
     * informative, and never decides the verdict. */
    const char *criterion;
    enum figure_kind kind;
    enum figure_use use;
    /* How many of raftsim's probe writes the measured time includes. On a server that logs no
     * commits, a probe write detects the end of each outage. */
    enum { PROBED_NEVER, PROBED_ONCE, PROBED_PER_ELECTION } probed;
    void (*pack)(const struct figure_source *source);
};

enum { FIGURES = 27 };
const struct figure *figure_at(size_t index);
size_t figure_index_by_name(const char *name);

/* The samples of one metric. A zeroed struct is empty. */
struct figure_samples {
    double *items;   /* INFINITY stands for an outage that did not end */
    double *late_ms; /* how long the machine stalled while each was measured */
    size_t count, room, late_room;
};

void figure_samples_add(struct figure_samples *samples, double value, double late_ms);
void figure_samples_sort(struct figure_samples *samples);
void figure_samples_close(struct figure_samples *samples);

/* Serialises a finished run's samples of all metrics into `packed`. `stalls` is NULL for a
 * simulated run. */
void figures_pack(const struct run *run, const struct machine_stalls *stalls, struct bytes *packed);
/* Adds the packed samples to `samples`, an array with FIGURES elements. */
void figures_unpack(const struct bytes *packed, struct figure_samples *samples);

/* A median, a p90 or a mean, with its confidence interval. The interval is NAN if there are too few
 * samples. */
struct figure_value {
    double value;
    struct confidence interval;
};
/* Both functions need at least one sample. figure_quantile also needs the samples sorted. */
struct figure_value figure_quantile(const struct figure_samples *samples, uint64_t percent);
struct figure_value figure_mean(const struct figure_samples *samples);

#endif
