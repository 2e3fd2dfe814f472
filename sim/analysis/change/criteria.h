/* Selects the metrics by which a change is judged: the rows of criteria.def that apply to a
 * scenario, and those that the user names. */
#ifndef SIM_ANALYSIS_CHANGE_CRITERIA_H
#define SIM_ANALYSIS_CHANGE_CRITERIA_H

#include "sim/analysis/change/comparison.h"

/* Relative changes below this fraction are ignored, whatever the tolerance. */
#define MIN_RELATIVE_CHANGE .01

enum { CRITERIA_MAX = 12, CRITERIA_LISTED_MAX = 5 };

enum episode_set { EPISODES_NONE, EPISODES_OF_PARTITIONS, EPISODES_OF_FAILOVER, EPISODES_OF_START };

struct criterion {
    const char *metric, *title;
    const char *results[2]; /* JSON paths of the printed results that it judges */
    double least_ms;        /* smaller changes are ignored */
    bool of_topics;
    bool counts_consumers;
    bool needs_acks;            /* a producer with acks=0 does not wait, so it cannot be compared */
    bool needs_same_partitions; /* the metric depends on how often each partition gets a record */
    enum episode_set episodes;  /* only episodes with the most common cause count */
    bool with_churn;            /* its comparison also judges term churn */
    /* The criterion's position among the tables of `compare`, from 1. It gets a table if any run
     * exceeds usual_ms. With 0, it is printed only if it affects the verdict. */
    uint32_t listed;
    double usual_ms;
};

struct criteria {
    struct chosen_criterion {
        const struct criterion *row; /* NULL if the user named the metric */
        uint32_t metric;             /* index into runs->metrics */
        uint32_t listed;             /* the row's `listed`, or 0; set by criteria_find_listed */
    } items[CRITERIA_MAX];
    uint32_t count;
    bool ignores_start_times; /* only the time after a fault is judged */
};

/* The names of the total-time metrics for the most common cause of episodes in a scenario's first
 * runs. */
struct usual_episodes {
    struct text raft;       /* such as "failover[crash].total_ms" or "startup.total_ms" */
    struct text partitions; /* such as "partition[crash].total_ms"; empty if no leader changed */
};
struct usual_episodes usual_episodes_find(const struct scenario *scenario, uint64_t seed);
void usual_episodes_close(struct usual_episodes *usual);

/* These functions request one named metric, or all rows of criteria.def that apply. Call them after
 * adding all sides and before the runs. */
void criteria_add_named(struct criteria *criteria, struct runs *runs, const char *metric);
void criteria_add_table(struct criteria *criteria, struct runs *runs,
                        const struct usual_episodes *usual);
/* Calls criteria_add_table with the usual episodes of the first side. */
void criteria_add_usual(struct criteria *criteria, struct runs *runs);
/* Decides which criteria get a table, and marks their metrics as compared. Call it after the
 * runs. */
void criteria_find_listed(struct criteria *criteria, struct runs *runs);
/* Returns the tolerance for one criterion. `share` is the user's tolerance as a fraction. */
struct tolerance criteria_tolerance(const struct criteria *criteria,
                                    const struct chosen_criterion *chosen, const struct runs *runs,
                                    double share);
/* A client can miss up to one interval at each end of an outage, so denser requests see more of
 * the same failover. Returns how much longer B's waits may be for that reason. */
double criteria_sampling_error_ms(const struct criteria *criteria, const struct runs *runs,
                                  const uint32_t sides[2]);
/* Returns false for a sum over partitions if their number differs, or if nodes were added. Added
 * nodes change the placement, so a fault may happen to hit more partitions. */
bool sums_are_comparable(const char *metric, const struct scenario *before,
                         const struct scenario *after);
/* Returns the smallest change that matters in a row's metric, if its usual value is `usual_ms`. */
double criterion_least_ms(const char *metric, double usual_ms, double share);

#endif
