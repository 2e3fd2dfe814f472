/* One plan against another, seed by seed: what a metric's quantiles and mean were under A and under
 * B, by how much they differ and how sure that is, and what it comes to in a word. */
#ifndef SIM_STUDY_CHANGE_COMPARISON_H
#define SIM_STUDY_CHANGE_COMPARISON_H

#include "sim/base/sampling.h"
#include "sim/show/document.h"
#include "sim/study/change/bootstrap.h"
#include "sim/study/sides/runs.h"

/* How B is rated against A. UNSAFE: B breaks safety, though no more often than A. UNSURE: the runs
 * cannot tell. DIFFERS: a metric changed of which neither more nor less is worse. */
enum rating {
    RATING_SAME,
    RATING_BETTER,
    RATING_WORSE,
    RATING_MIXED,
    RATING_UNSAFE,
    RATING_UNSURE,
    RATING_DIFFERS
};

/* Changes that are too small for a verdict, however sure they are. {0}: none is. */
struct tolerance {
    double share; /* of the smaller value, as the user gave it; also points of a rate of terms */
    double least_share; /* applies if it is larger */
    double least_ms;
    double least_outage_ms; /* for each outage, in the total time without a leader */
    const char *title;      /* of the criterion; NULL: the user named the metric */
    bool is_main_result;    /* Raft's failover or convergence, which every comparison shows */
    bool of_cold_start;     /* it is compared only because A lost no leader */
    bool without_churn;     /* another comparison judges deposed leaders and rising terms */
    uint32_t rivals; /* the other criteria, each of which is another chance of a false alarm */
    /* A significant change counts, but the runs need not prove that there is none, unless it is
     * `of_failover` and most seeds have one. */
    bool secondary, of_failover;
    /* The metric is the share of failed requests. Only its mean is judged, and `least_ms` is
     * converted to a share of the run before the comparison. */
    bool of_failures;
    /* The median paired difference may decide; see judges_paired_median. */
    bool with_paired_median;
};

/* The median paired difference reveals a small shift that all seeds share. But it can exceed the
 * change of every percentile and of the mean, so gates and tolerances do not judge it. */
static inline bool judges_paired_median(bool is_gate, double tolerance)
{
    return !is_gate && !(tolerance > 0);
}

/* A statistic under A and under B. The change of a quantile (of all) is not the quantile of the
 * changes (of each seed): both are here, under their own names. */
struct change {
    const char *name; /* "p50" .. "p999", "mean", "per-seed change, median" */
    struct value a, b, gap;
    bool bounded;                    /* there are enough samples for intervals */
    struct confidence paired, apart; /* 95 %; apart: had the seeds not been the same */
    enum rating rating;              /* by the paired 95 % interval */
    enum rating sure;                /* by the 99 % interval */
    enum rating judged; /* `sure`, if it is above the tolerance and survives the correction for many
                           tests */
    bool suspect;       /* it is worse at 99 % and above the tolerance, but does not survive that */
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

/* Returns the phase that changed most in the direction of the sum. */
enum phase most_moved_phase(const struct movers *movers);

/* How often something was so, under each. */
struct rate {
    const char *name, *of; /* "took more than one term", "elections" */
    struct run_hits sides[2];
    uint64_t only[2];   /* seeds in which it was so more often under that side */
    enum rating sure;   /* by the sign test of these, at 99 % */
    enum rating judged; /* `sure`, unless the change is tolerated */
};
enum rate_row {
    RATE_TERMS,
    RATE_RISING,
    RATE_DISRUPTED, /* a working Raft leader was replaced */
    RATE_BROKEN,
    RATE_UNENDED,
    RATE_SPURIOUS,    /* a working partition leader was; counted only if both sides measure that */
    RATE_UNNECESSARY, /* any leader had an election that counts towards term churn; likewise */
    RATES
};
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
    uint32_t spurious; /* UINT32_MAX without topics */
    uint32_t unnecessary;
    bool has_terms, has_phases; /* the metric is about episodes; it is the sum of their phases */
    struct sample samples[2];   /* ascending */
    double *seed_gaps;          /* the mean change of each seed that has a pair */
    size_t seed_gap_count;
    uint64_t unended[2];
    uint64_t seeds;           /* that ran under both */
    uint64_t pairs, unpaired; /* episodes of the same seed and the same place in it */
    enum worse worse;         /* of the metric */
    bool until_failover;    /* the runs stop there: no disrupted leaders, no unplanned elections */
    bool of_common_clients; /* its values are run_facts.common_failed_share */
    struct tolerance tolerance;
    struct change changes[CHANGES];
    struct movers all, gained, lost; /* gained: the metric became better */
    struct rate rates[RATES];
    struct run_hits
        unplanned[2]; /* elections that nothing in the plan asked for, in so many days */
    double simulated_days[2];
    struct extreme fell, rose; /* the most changed episodes; seed UINT64_MAX: none */
    uint32_t outages;          /* position of outage.total_ms, or UINT32_MAX */
    struct change outage;      /* mean time in outages a run; its name is NULL: not compared */
    bool by_outages;           /* they decided the verdict */
    enum rating verdict;
    double gain, loss; /* see struct move */
    /* If the verdict is UNSURE: about how many seeds would settle it, or 0 if none would; and the
     * statistic that needs them, of the metric or of the outages. */
    uint64_t seeds_needed;
    struct change unsettled;
    bool unsettled_outages;
};

static inline const struct metric *compared_metric(const struct comparison *comparison)
{
    return comparison->runs->metrics[comparison->metric].ref.metric;
}

/* Asks the runs, before they are made, for all that a comparison of this metric looks at. Returns
 * the metric's position. */
uint32_t compare_ask(struct runs *runs, const char *metric);
/* Compares two sides in a metric that was asked for. compare_close when it is no longer needed. */
void compare_sides(struct comparison *comparison, const struct runs *runs, uint32_t metric,
                   const uint32_t sides[2], struct tolerance tolerance);
/* The quick half of that: samples, pairs and rates. compare_changes adds what takes long, changes
 * with their intervals, and the verdict. */
void compare_pairs(struct comparison *comparison, const struct runs *runs, uint32_t metric,
                   uint32_t a, uint32_t b);
/* Does any seed have another value under B? */
bool compare_has_changed(const struct comparison *comparison);
void compare_close(struct comparison *comparison);

/* "same", "better", "worse", "mixed", "unsafe", "unsure", "differs" */
const char *rating_name(enum rating rating);
/* Its place when the worst comes first, from 0. */
int rating_rank(enum rating rating);
enum rating rating_worst(enum rating one, enum rating other);
/* What it is worth that the compared metric rises, or falls. */
enum rating rating_of_move(const struct comparison *comparison, bool rises);

/* ---- comparison.c: from pairs to rates, changes and a verdict ---- */

/* The share by which typical values may change in a comparison whose verdict is SAME. */
double compare_margin(const struct comparison *comparison);
/* Returns the time for which every compared failover lacked a quorum, or 0 if that is no longer
 * than an election timeout. The margin is a share of the rest. */
double compare_wait_for_quorum_ms(const struct comparison *comparison);
void compare_rates(struct comparison *comparison);
void compare_changes(struct comparison *comparison);
/* Compares the time in outages, which has a value in every run, on the same two sides. False: the
 * metric is that, one side lacks it, or their durations differ. compare_close after true. */
bool compare_outages(struct comparison *outages, const struct comparison *comparison);

/* ---- words.c ---- */

/* A number in the metric's unit, as tables show it. */
const char *metric_number(const struct metric *metric, double number);
/* The same in a sentence: "806 ms", "1.2 s", "0.25". */
const char *metric_amount(const struct metric *metric, double amount);
/* The same for the compared metric, with failed requests as a percentage. */
const char *compared_amount(const struct comparison *comparison, double amount);
/* "[-21.1, -14.7]", rounded outwards. */
const char *metric_interval(const struct metric *metric, struct confidence bounds,
                            const struct doc *doc);
/* What its metric is called where a reader may not know raftsim: a comment, an axis. */
const char *plain_name(const struct comparison *comparison);
/* "failover p99 falls from 2.48 s to 1.67 s": what changed, without a full stop. */
const char *compare_text(const struct comparison *comparison);
/* Returns the first percentile that compare_text names, preferring one that became worse, so that a
 * chart can mark it. Returns CHANGES if there is none. */
int compare_named_percentile(const struct comparison *comparison);
/* Returns a sentence that names the first quantile with too few values to judge, if there is one.
 */
const char *compare_unjudged_tail(const struct comparison *comparison);

/* What pages call the rate that has this name in JSON. */
const char *rate_title(const char *name);

#endif
