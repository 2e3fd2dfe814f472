/* One plan against another, seed by seed: what a metric's quantiles and mean were under A and under
 * B, by how much they differ and how sure that is, and what it comes to in a word. */
#ifndef SIM_ANALYSIS_COMPARE_COMPARE_H
#define SIM_ANALYSIS_COMPARE_COMPARE_H

#include "sim/analysis/batch/runs.h"
#include "sim/analysis/compare/bootstrap.h"
#include "sim/show/document.h"

/* What a change is worth. UNSAFE: B breaks safety, though no more often than A. UNSURE: the runs
 * cannot tell. DIFFERS: a metric changed of which neither more nor less is worse. */
enum worth {
    WORTH_SAME,
    WORTH_BETTER,
    WORTH_WORSE,
    WORTH_MIXED,
    WORTH_UNSAFE,
    WORTH_UNSURE,
    WORTH_DIFFERS
};

/* Changes that are too small for a verdict, however sure they are. {0}: none is. */
struct tolerance {
    double share; /* of A's value */
    /* Above 0: the metric is the time of the first election, compared only because A lost no
     * leader. Changes of it up to so many ms are too small. */
    double cold_start_ms;
};

/* A statistic under A and under B. The change of a quantile (of all) is not the quantile of the
 * changes (of each seed): both are here, under their own names. */
struct change {
    const char *name; /* "p50" .. "p999", "mean", "per-seed change, median" */
    struct value a, b, gap;
    bool bounded;                    /* there are enough samples for intervals */
    struct confidence paired, apart; /* 95 %; apart: had the seeds not been the same */
    enum worth worth;                /* by the paired 95 % interval */
    enum worth sure;                 /* by that of 99 % */
    enum worth judged;               /* `sure`, if the change is above the tolerance */
};
enum change_row { CHANGE_P50, CHANGE_P90, CHANGE_P99, CHANGE_P999, CHANGE_MEAN, CHANGE_SEED };
enum { CHANGES = CHANGE_SEED + 1, CHANGE_QUANTILES = CHANGE_P999 + 1 };

/* Those that are compared, in the order of change_row. */
extern const struct quantile compare_quantiles[CHANGE_QUANTILES];

/* Pairs that changed alike and ended under both: how many, and what they changed by, together. */
struct movers {
    uint64_t pairs;
    double sum, phases[PHASE_COUNT], terms;
};

/* How often something was so, under each. */
struct rate {
    const char *name, *of; /* "took more than one term", "episodes" */
    uint64_t hits[2], count[2];
    struct confidence bounds[2];
    uint64_t only[2];  /* pairs, or seeds, in which it was so under one alone */
    enum worth sure;   /* by the sign test of these, at 99 % */
    enum worth judged; /* `sure`, unless the change is tolerated */
};
enum rate_row { RATE_TERMS, RATE_RISING, RATE_DISRUPTED, RATE_BROKEN, RATE_UNENDED, RATES };
/* A run's terms keep rising if so many elect nobody: one or two are an ordinary split vote. */
enum { RISING_TERMS = 3 };

struct extreme {
    uint64_t seed;
    double a, b;
};

struct comparison {
    const struct runs *runs;
    uint32_t sides[2]; /* A and B */
    uint32_t metric;   /* these are positions in runs */
    uint32_t terms, phases[PHASE_COUNT], disrupted;
    bool has_terms, has_phases; /* the metric is about episodes; it is the sum of their phases */
    struct sample samples[2];   /* ascending */
    double *seed_gaps;          /* the mean change of each seed that has a pair */
    size_t seed_gap_count;
    uint64_t unended[2];
    uint64_t seeds;           /* that ran under both */
    uint64_t pairs, unpaired; /* episodes of the same seed and the same place in it */
    enum worse worse;         /* of the metric */
    bool until_failover; /* the runs stop there: no disrupted leaders, no unplanned elections */
    struct tolerance tolerance;
    struct change changes[CHANGES];
    struct movers all, gained, lost; /* gained: the metric became better */
    struct rate rates[RATES];
    uint64_t unplanned[2]; /* elections that nothing in the plan asked for, in so many days */
    double simulated_days[2];
    struct extreme fell, rose; /* the most changed episodes; seed UINT64_MAX: none */
    uint32_t outages;          /* position of outage.total_ms, or UINT32_MAX */
    struct change outage;      /* mean time in outages a run; its name is NULL: not compared */
    bool by_outages;           /* they decided the verdict */
    enum worth verdict;
    bool beside_bad_news; /* B has a harm, or is not as good elsewhere: it is not "the same" */
    bool vetoed;          /* B has a shorter timeout that is not advised: it is not "better" */
};

/* Asks the runs, before they are made, for all that a comparison of this metric looks at. Returns
 * the metric's position. */
uint32_t compare_ask(struct runs *runs, const char *metric);
/* Compares side b with side 0 in a metric that was asked for. compare_close when it is no longer
 * needed. */
void compare_sides(struct comparison *comparison, const struct runs *runs, uint32_t metric,
                   uint32_t b, struct tolerance tolerance);
/* The quick half of that: samples, pairs and rates. compare_changes adds what takes long, changes
 * with their intervals, and the verdict. */
void compare_pairs(struct comparison *comparison, const struct runs *runs, uint32_t metric,
                   uint32_t a, uint32_t b);
/* Seeds changed, but they are too few for the verdict "the same" to rule anything out. */
bool compare_lacks_seeds(const struct comparison *comparison);
void compare_close(struct comparison *comparison);

/* "same", "better", "worse", "mixed", "unsafe", "unsure", "differs" */
const char *worth_name(enum worth worth);
/* Its place when the worst comes first, from 0. */
int worth_rank(enum worth worth);
enum worth worth_worst(enum worth one, enum worth other);
/* What it is worth that the compared metric rises, or falls. */
enum worth worth_of_move(const struct comparison *comparison, bool rises);

/* ---- changes.c: from pairs to rates, changes and a verdict ---- */

/* Is a change of this rate accepted up to a tolerance? One that costs a leader or safety never is.
 */
bool rate_is_tolerated(const struct comparison *comparison, int row, double tolerance);
void compare_rates(struct comparison *comparison);
void compare_changes(struct comparison *comparison);
/* Compares the time in outages, which has a value in every run, on the same two sides. False: the
 * metric is that, or one side lacks it. compare_close after true. */
bool compare_outages(struct comparison *outages, const struct comparison *comparison);

/* ---- words.c ---- */

/* A number in the metric's unit, as tables show it. */
struct short_text metric_number(const struct metric *metric, double number);
/* "[-21.1, -14.7]", rounded outwards. */
struct short_text metric_bounds(const struct metric *metric, struct confidence bounds);
/* The same after the cell of a change: in the next cell, or in HTML below it, to fit a phone. */
void metric_interval(const struct metric *metric, struct confidence bounds, struct doc *doc);
/* What its metric is called where a reader may not know raftsim: a comment, an axis. */
const char *plain_name(const struct comparison *comparison);
/* What stands for "B IS BETTER" if B's shorter timeout is vetoed. */
#define VETOED_HEADLINE "NOT ADVISED"
/* "B IS BETTER: p99 falls by 806 ms ...": the verdict and what moved. */
void compare_sentence(const struct comparison *comparison, struct text *text);
/* Adds a sentence for each rate that is significantly worse under B. */
void compare_worse_rates(const struct comparison *comparison, struct text *text);

/* The metric of a plan whose user named none: of the cause that most episodes in the first runs
 * have, its total; startup when there are none, and false then. */
bool compare_default_metric(const struct scenario *plan, uint64_t seed, struct text *name);
/* A tenth of the shortest election timeout: a round of pre-votes more in the first election is not
 * what a plan without a failover is about, and a longer timeout still shows. */
double compare_cold_start_ms(const struct scenario *plan);
/* The default metric of partitions: "partition[crash].total_ms". False: none changed its leader. */
bool compare_partition_failover(const struct scenario *plan, uint64_t seed, struct text *name);

/* What pages call the rate that has this name in JSON. */
const char *rate_title(const char *name);

#endif
