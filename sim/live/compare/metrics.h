/* Defines the metrics, such as the failover time, by which real runs are compared with simulated
 * ones. Also collects their samples. */
#ifndef SIM_LIVE_COMPARE_METRICS_H
#define SIM_LIVE_COMPARE_METRICS_H

#include "sim/base/statistics.h"
#include "sim/base/workers.h"
#include "sim/live/driver/stalls.h"
#include "sim/observe/run/run.h"

enum live_metric_kind {
    LIVE_METRIC_FAILOVER, /* the whole duration of each failover */
    /* One phase of a failover, such as the vote. In compared_metrics[], a failover's phases come
     * directly after its LIVE_METRIC_FAILOVER entry. */
    LIVE_METRIC_PHASE,
    LIVE_METRIC_TIME,   /* any other duration */
    LIVE_METRIC_COUNTER /* a count, such as terms per run */
};

/* When a metric can be compared: real servers do not log everything that the simulation sees. */
enum live_metric_use {
    USE_ALWAYS,
    USE_BY_COMMIT, /* needs a leader's first commit, which few servers log */
    /* Needs the time at which the outage began. That time is unknown if a leader stops committing
     * (stalls) and neither a log nor a client reveals it. */
    USE_FROM_LOSS,
    USE_FROM_FAULT,        /* replaces the USE_FROM_LOSS metrics if that time is unknown */
    USE_WITH_FOLLOWERS,    /* needs to see followers learn of a leader, which few servers log */
    USE_WITHOUT_FOLLOWERS, /* replaces USE_WITH_FOLLOWERS on servers that do not log that */
    USE_NEVER,
};

struct sample_source;

/* A metric by which real runs are compared with simulated ones. */
struct live_metric {
    const char *name;  /* the metric to read, unless `add_samples` computes the samples */
    const char *words; /* the label in the report */
    /* The row of criteria.def that defines which differences matter. If NULL, the metric is only
     * informative, and never decides the verdict. */
    const char *criterion;
    enum live_metric_kind kind;
    enum live_metric_use use;
    /* How many of raftsim's probe writes the measured time includes. On a server that logs no
     * commits, a probe write detects the end of each outage. */
    enum { PROBED_NEVER, PROBED_ONCE, PROBED_PER_ELECTION } probed;
    bool felt; /* it is a run's time without service, which is what users feel */
    void (*add_samples)(const struct sample_source *source);
};

enum { LIVE_METRICS = 27 };
const struct live_metric *live_metric_at(size_t index);
size_t live_metric_index_by_name(const char *name);

/* The samples of one metric. A zeroed struct is empty. */
struct metric_sample_list {
    double *items; /* INFINITY stands for an outage that did not end */
    /* late_ms[i] is how long the machine was stalled during the measurement of items[i]. Timers may
     * have fired that much too late. */
    double *late_ms;
    size_t count, room, late_room;
};

void metric_sample_list_add(struct metric_sample_list *samples, double value, double late_ms);
void metric_sample_list_sort(struct metric_sample_list *samples);
/* The samples must be sorted, so that the infinite ones come last. */
size_t count_finite_samples(const struct metric_sample_list *samples);
void metric_sample_list_close(struct metric_sample_list *samples);

/* Appends a finished run's samples of all compared metrics to `serialised`. `stalls` is NULL for a
 * simulated run. */
void live_metrics_serialise_samples(const struct run *run, const struct machine_stalls *stalls,
                                    struct bytes *serialised);
/* Adds the serialised samples of one run to `samples`, an array with one list per metric. */
void live_metrics_deserialise_samples(const struct bytes *serialised,
                                      struct metric_sample_list *samples);

/* A median, a p90 or a mean, with its confidence interval. The interval is NAN if there are too few
 * samples. */
struct metric_estimate {
    double value;
    struct confidence interval;
};
/* Both functions need at least one sample. For a quantile, the samples must also be sorted. */
struct metric_estimate quantile_with_confidence(const struct metric_sample_list *samples,
                                                uint64_t percent);
struct metric_estimate mean_with_confidence(const struct metric_sample_list *samples);

#endif
