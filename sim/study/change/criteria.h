/* Selects the metrics by which a change is judged: the rows of criteria.def that apply to a
 * scenario, and those that the user names. */
#ifndef SIM_STUDY_CHANGE_CRITERIA_H
#define SIM_STUDY_CHANGE_CRITERIA_H

#include "sim/study/change/comparison.h"

/* Relative changes below this fraction are ignored, whatever the tolerance. */
#define MIN_RELATIVE_CHANGE .01

enum { CRITERIA_MAX = 13 + 5 * CAUSES_MAX, CRITERIA_LISTED_MAX = 5 };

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
    enum outage_set episodes;   /* the metric is compared for each cause of these outages */
    /* True if a rise in term churn is judged together with this metric. */
    bool with_churn;
    /* The position of this metric's table in the output of `compare`, counting from 1. For a metric
     * with one value per run, the table is printed if the value exceeds usual_ms in any run. If
     * `listed` is 0, the table is printed only if the metric affects the verdict. */
    uint32_t listed;
    double usual_ms;
    bool secondary, of_failures; /* as in struct tolerance */
};

struct criteria {
    struct chosen_criterion {
        const struct criterion *row; /* NULL if the user named the metric */
        uint32_t metric;             /* index into runs->metrics */
        uint32_t listed;             /* the row's `listed`, or 0 */
        bool secondary;              /* as in struct tolerance */
    } items[CRITERIA_MAX];
    uint32_t count;
    uint32_t primary_metrics; /* later entries of runs->metrics are only for secondary criteria */
    bool ignores_start_times; /* only the time after a fault is judged */
};

/* The causes of outages that a comparison leads with, for the Raft leader and for partitions.
 * CAUSE_START means that there is none. */
struct leading_causes {
    uint32_t raft, partitions;
};
/* Returns the slowest causes that are not rare on this side, preferring those that end in
 * elections. */
struct leading_causes leading_causes_of(const struct side *side);
/* Returns a name such as "failover[crash].total_ms" for "failover.total_ms". */
const char *metric_name_for_cause(const char *metric, uint32_t cause);

/* Adds a metric that the user named. Call it before the runs. */
void criteria_add_named(struct criteria *criteria, struct runs *runs, const char *metric);
/* Adds the rows of criteria.def that apply to the finished runs, for every cause that is not too
 * rare to compare. */
void criteria_add_defaults(struct criteria *criteria, struct runs *runs,
                           struct leading_causes leading);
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
