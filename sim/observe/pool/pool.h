/* Pools the outages and metrics of any number of runs. Results, summaries, checks, objectives and
 * charts all take their samples from here. The values wait in a temporary file until they are read,
 * one metric at a time. */
#ifndef SIM_OBSERVE_POOL_POOL_H
#define SIM_OBSERVE_POOL_POOL_H

#include "sim/base/sampling.h"
#include "sim/base/spool.h"
#include "sim/observe/pool/columns.h"

/* The larger of the numbers of causes for the Raft leader and for partitions. */
enum {
    CAUSES_MAX = (int)CAUSE_COUNT > (int)PARTITION_CAUSE_COUNT ? (int)CAUSE_COUNT
                                                               : (int)PARTITION_CAUSE_COUNT
};

/* What a row has besides its metrics. A row is a run or an outage. */
enum pool_field {
    POOL_SEED_HIGH = 0, /* of a run: the halves of its seed, which a double cannot hold whole */
    POOL_SEED_LOW,
    POOL_DURATION_NS,
    POOL_OPEN_HARMS,
    POOL_FIELDS,
    POOL_RUN = 0, /* of an outage: the row of its run */
    POOL_OUTCOME,
    POOL_PLACE,       /* its position in its run */
    POOL_UNTIL_END_MS /* see episode_result.at_least_ms */
};

struct pool {
    const struct columns *columns;
    bool omits_starts; /* set it to leave out the cold starts of partitions, which can be many */
    bool of_servers;   /* set it for real servers, whose logs do not time the cold start */
    uint64_t runs;
    uint64_t stopped; /* runs that violated safety and ended before their duration */
    struct objective_tally objectives;
    /* [kind][cause][field, or POOL_FIELDS + column]; NULL until there is a row. Runs have cause 0.
     */
    struct spool *lists[METRIC_PARTITION + 1][CAUSES_MAX];
    struct spool latencies[KEPT_LATENCIES]; /* of the runs that have them */
    bool has_several[METRIC_PARTITION + 1]; /* some run has several outages of this kind */
    bool has_unended;                       /* some outage or harm never ended */
    struct spool_file file;
};

/* `columns` must outlive the pool. */
struct pool *pool_new(const struct columns *columns);
/* Ignores a run on which raftsim crashed. */
void pool_add(struct pool *pool, const struct result *run);
void pool_free(struct pool *pool);

/* Returns how many runs or outages the metric is about. */
size_t pool_rows(const struct pool *pool, const struct metric_ref *ref);
/* Return one number for each of these rows, always in the same order. The outages of one run and
 * cause are adjacent. Values are as in struct episode_result. The caller frees the result. */
double *pool_values(const struct pool *pool, const struct metric_ref *ref);
double *pool_field(const struct pool *pool, const struct metric_ref *ref, enum pool_field field);

/* Returns the seed of each run. The caller frees the result. */
uint64_t *pool_seeds(const struct pool *pool);

/* A metric's values, ordered by seed and then by time. */
struct values_by_seed {
    double *items;
    size_t
        *starts; /* [seed - first]: the position of its first item; one more entry ends the last */
};
/* All pooled runs must be among the `seeds` seeds from `first` on. The caller frees both arrays. */
struct values_by_seed pool_by_seed(const struct pool *pool, const struct metric_ref *ref,
                                   uint64_t first, size_t seeds);

/* How much one cause of outages matters, by a metric of that cause. */
struct cause_weight {
    uint64_t runs, outages, unended; /* that have a value */
    uint64_t slowness_us;            /* the sum of each run's largest value */
};
struct cause_weight pool_weigh(const struct pool *pool, const struct metric_ref *ref);

struct pooled {
    /* The `ended` samples in ascending order. Then, also ascending, lower bounds for the times that
     * never ended. */
    double *items;
    size_t ended, all;
};
/* Returns the samples of a metric. The caller frees `items`. */
struct pooled pool_samples(const struct pool *pool, const struct metric_ref *ref);
/* The same for one percentile of each run's requests. A failed request is INFINITY, and `ended`. */
struct pooled pool_latencies(const struct pool *pool, enum kept_latency which);
/* Returns the seed with the highest value of a metric of runs, and the lowest seed among equals. A
 * time that never ended is above all others, and is equal to any other such time if
 * `unended_are_equal`. Returns `otherwise` if no run has a value. */
uint64_t pool_worst_seed(const struct pool *pool, const struct metric_ref *ref,
                         bool unended_are_equal, uint64_t otherwise);
/* Returns the effective size of these samples (base/sampling.h). Times that never ended count only
 * if `samples` includes them. */
uint64_t pool_independent(const struct pool *pool, const struct metric_ref *ref,
                          struct pooled samples);

#endif
