/* What a sweep keeps of its runs until the last one is there; for this folder alone. */
#ifndef SIM_STUDY_SWEEP_PARTS_H
#define SIM_STUDY_SWEEP_PARTS_H

#include "sim/base/spool.h"
#include "sim/show/tally.h"
#include "sim/study/sweep/sweep.h"

/* The values that runs reported for a check. */
struct reported {
    struct spool values;
    uint64_t unended; /* times that never ended, and so have no value */
};

/* The corrections for one of sweep.expect. */
struct asked_pools {
    struct reported kinds[SAMPLE_KIND_COUNT];
    struct time_counts requests; /* all samples, for a metric of requests */
    bool is_unknown;             /* a results file lacks the metric */
    bool must_end; /* a time has not ended, in a run that is not expected to end without a leader */
};

/* The longest outages so far, by score and then by seed. */
struct ranking {
    struct worst items[WORST_MAX + 1]; /* the last takes the run that drops out */
    uint32_t count;
};

struct totals {
    const struct columns *columns;
    struct sweep sweep;         /* the counts; the rest follows from the pools */
    uint64_t whole_ms, rest_ns; /* simulated: sums of integers do not depend on the order */
    struct asked_pools *asked;  /* [position in sweep.expect] */
    struct spool violated[VERDICT_COUNT]; /* objectives_violated_by_latest_run, unless it is 0 */
    struct ranking worst, worst_partitions;
    struct {
        uint32_t longest, partition_longest, stall, unplanned; /* of runs */
        uint32_t outage, terms;                                /* of episodes */
        uint32_t harm[HARM_COUNT], partition_harm[HARM_COUNT];
    } at; /* the columns of these metrics */
    struct spool_file file;
};

/* Runs one seed in a worker, and packs its result. */
static inline void sweep_run_seed(const struct columns *columns, struct run *run, uint64_t seed,
                                  struct bytes *packed)
{
    run_execute(run, columns->scenario, seed, NULL);
    if (run_needs_confirming(run))
        run_repeat(run, NULL);
    columns_pack(columns, run, packed);
}

/* Fills in the summaries, and judges the checks. One metric is in memory at a time. */
void sweep_summarise(struct sweep *sweep, const struct totals *totals);
/* Returns the samples of a metric. A whole run's lower bound counts as its value, which may reorder
 * `pooled`. */
struct samples samples_to_summarise(struct pooled *pooled, const struct metric_ref *ref);
/* Fills in the answers and the findings, once there are summaries. */
void sweep_judge_checks(struct sweep *sweep, const struct totals *totals);

#endif
