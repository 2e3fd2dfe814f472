/* What a sweep keeps of its runs until the last one is there; for this folder alone. */
#ifndef SIM_ANALYSIS_SWEEP_PARTS_H
#define SIM_ANALYSIS_SWEEP_PARTS_H

#include "sim/analysis/store/results.h"
#include "sim/analysis/sweep/sweep.h"
#include "sim/base/spool.h"

/* The values of a metric in the order of their arrival; NaN: there is none. */
struct pool {
    struct spool values;
    uint64_t unended; /* times that have no value yet; those of episodes are INFINITY in `values` */
};

/* Rows are kept apart by scope: the first episode of a run, and the others by cause. */
enum {
    SCOPE_FIRST = 0, /* of metrics of the whole run: the only one */
    SCOPE_OF_CAUSE = 1,
    SCOPES = SCOPE_OF_CAUSE + ((int)CAUSE_COUNT > (int)PARTITION_CAUSE_COUNT
                                   ? (int)CAUSE_COUNT
                                   : (int)PARTITION_CAUSE_COUNT)
};

/* The pools of all metrics of one kind. In one scope of episodes, the values at one position are
 * of the same episode. */
struct pools {
    const struct column *columns;
    uint32_t count;
    struct pool *items;        /* [scope * count + column] */
    struct spool runs[SCOPES]; /* the number of each episode's run, from 0 */
    uint64_t last_run;         /* that of the last episode but a first one, from 1 */
    bool shared;               /* a run has several of those */
};

/* The corrections for one of sweep.expect. */
struct asked_pools {
    struct pool kinds[SAMPLE_KIND_COUNT];
    struct time_counts requests; /* all samples, for a metric of requests */
    bool must_end; /* a time has not ended, in a run that is not expected to end without a leader */
};

/* The values of a whole run's time, of the runs that ended while it could still grow. */
struct cut_short {
    uint64_t runs;
    double longest;
};

/* The longest outages so far, by `by` and then by seed. */
struct ranking {
    struct worst items[WORST_MAX];
    double by[WORST_MAX];
    uint32_t count;
};

struct totals {
    const struct columns *columns;
    struct sweep sweep;         /* the counts; the rest follows from the pools */
    uint64_t whole_ms, rest_ns; /* simulated: sums of integers do not depend on the order */
    struct pools pools[METRIC_PARTITION + 1]; /* [enum metric_kind] */
    struct cut_short *cut_short;              /* [column of runs] */
    struct asked_pools *asked;                /* [position in sweep.expect] */
    struct pool terms;                        /* of each failover that elected a leader */
    bool without_starts;                      /* see totals_omit_startup_elections */
    struct ranking worst, worst_partitions;
    struct {
        uint32_t longest, partition_longest, stall, unplanned, steps, wrong_model; /* of runs */
        uint32_t outage, terms;                                                    /* of episodes */
    } at; /* the columns of these metrics */
    struct packed_results results;
    struct objective_tally objectives;
    struct spool_file file;
    struct unpacking unpacking;
};

/* The column of that metric, or pools->count. */
uint32_t pools_find(const struct pools *pools, const char *name);

/* ---- samples.c ---- */

/* Fills in all that follows from the pools. One metric is in memory at a time. */
void sweep_summarise(struct sweep *sweep, const struct totals *totals);

/* ---- summary.c ---- */

/* Appends the summary of these samples. */
struct summary *summary_add(struct sweep *sweep, const char *name, const struct metric_ref *ref,
                            const struct samples *samples, uint64_t independent);

/* Marks what may be longer than the summary says. */
void summary_cut_short(struct summary *summary, const struct cut_short *cut);

/* ---- answers.c ---- */

/* Computes the checks on time windows in sweep.expect. Every other numeric check gets the value for
 * a metric without samples (a count of 0 and nothing else), until sweep_compute_check_values has
 * its samples. */
void sweep_init_check_values(struct sweep *sweep, const struct totals *totals);
/* Computes the value of each check in sweep.expect that refers to this summary's metric. */
void sweep_compute_check_values(struct sweep *sweep, const struct totals *totals,
                                const struct summary *summary, const struct samples *samples);

#endif
