/* Selects the metrics by which a change is judged: the rows of criteria.def that apply to a
 * scenario, and those that the user names. */
#ifndef SIM_ANALYSIS_CHANGE_CRITERIA_H
#define SIM_ANALYSIS_CHANGE_CRITERIA_H

#include "sim/analysis/change/comparison.h"

/* Relative changes below this fraction are ignored, whatever the tolerance. */
#define MIN_RELATIVE_CHANGE .01

enum { CRITERIA_MAX = 12, CRITERIA_LISTED_MAX = 5 };

/* The outages that a metric is measured over: none in particular (it has one value per run),
 * partition failovers, Raft failovers, or the first election after startup. */
enum outage_set { OUTAGES_NONE, OUTAGES_OF_PARTITIONS, OUTAGES_OF_FAILOVER, OUTAGES_OF_START };

/* One metric by which a change is judged; a row of criteria.def. */
struct criterion {
    const char *metric, *title;
    /* The printed results whose changes this metric detects, as paths in the JSON output, such as
     * "failover" and "term_churn". */
    const char *results[2];
    double least_ms; /* smaller changes are ignored */
    bool of_topics;
    bool counts_consumers;
    bool needs_acks;            /* a producer with acks=0 does not wait, so it cannot be compared */
    bool needs_same_partitions; /* the metric depends on each partition's write rate */
    enum outage_set episodes;   /* restricts the metric to the outages with the most common cause */
    /* True if a rise in term churn is judged together with this metric. */
    bool with_churn;
    /* The position of this metric's table in the output of `compare`, counting from 1. For a metric
     * with one value per run, the table is printed if the value exceeds usual_ms in any run. If
     * `listed` is 0, the table is printed only if the metric affects the verdict. */
    uint32_t listed;
    double usual_ms;
};

struct criteria {
    struct chosen_criterion {
        const struct criterion *row; /* NULL if the user named the metric */
        uint32_t metric;             /* index into runs->metrics */
        uint32_t listed;             /* the row's `listed`, or 0; set by criteria_choose_printed */
    } items[CRITERIA_MAX];
    uint32_t count;
    bool ignores_start_times; /* only the time after a fault is judged */
};

/* The names of the metrics that measure a scenario's typical failover. Each name includes the most
 * common cause of leader loss, such as "crash", which is found by running a few seeds. */
struct typical_failover_metrics {
    struct text raft;       /* such as "failover[crash].total_ms" or "startup.total_ms" */
    struct text partitions; /* such as "partition[crash].total_ms"; empty if no leader changed */
};
struct typical_failover_metrics typical_failover_metrics_find(const struct scenario *scenario,
                                                              uint64_t seed);
void typical_failover_metrics_close(struct typical_failover_metrics *usual);

/* Adds one metric that the user named. Call this and the next two functions after adding all
 * scenarios and before the runs. */
void criteria_add_named(struct criteria *criteria, struct runs *runs, const char *metric);
/* Adds all default metrics (criteria.def) that apply. The failover metrics count only the cause of
 * leader loss that `usual` names, such as crashes. */
void criteria_add_defaults_for_cause(struct criteria *criteria, struct runs *runs,
                                     const struct typical_failover_metrics *usual);
/* Like criteria_add_defaults_for_cause, but finds the most common cause of leader loss itself, by
 * running a few seeds of the first scenario. */
void criteria_add_defaults(struct criteria *criteria, struct runs *runs);
/* Decides which metrics `compare` prints a table for. Also passes those metrics to
 * runs_note_compared, which the search for untested settings (exercise.c) relies on. Call it after
 * the runs. */
void criteria_choose_printed(struct criteria *criteria, struct runs *runs);
/* Returns the tolerance for one criterion. `share` is the user's tolerance as a fraction. */
struct tolerance criteria_tolerance(const struct criteria *criteria,
                                    const struct chosen_criterion *chosen, const struct runs *runs,
                                    double share);
/* Returns how much longer client waits may be in the changed scenario just because its clients send
 * more often. A client can miss up to one request interval at each end of an outage, so frequent
 * requests see more of the same failover. */
double criteria_sampling_error_ms(const struct criteria *criteria, const struct runs *runs,
                                  const uint32_t sides[2]);
/* Returns true if a metric can be compared between two scenarios. A metric that sums over
 * partitions is not comparable if the number of partitions differs or if nodes were added. Added
 * nodes change the placement of replicas, so a fault may happen to hit more partitions. */
bool sums_are_comparable(const char *metric, const struct scenario *before,
                         const struct scenario *after);
/* Returns the smallest change that matters in a metric of criteria.def: the fraction `share` (at
 * least 1 %) of its usual value `usual_ms`, or the metric's fixed minimum if that is larger. */
double smallest_relevant_change_ms(const char *metric, double usual_ms, double share);

#endif
