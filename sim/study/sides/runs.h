/* The same seeds under several plans, run by forked workers: the values that metrics had in each.
 *
 * Chance is keyed by seed and stable ids, so a seed's crash, timeouts and delays are the same under
 * each plan, and what differs is due to the plans. Nothing here depends on how many workers ran. */
#ifndef SIM_STUDY_SIDES_RUNS_H
#define SIM_STUDY_SIDES_RUNS_H

#include "sim/base/paths.h"
#include "sim/show/document.h"
#include "sim/show/tally.h"
#include "sim/study/batch/batch.h"
#include "sim/study/batch/memo.h"
#include "sim/study/sweep/sweep.h"

enum { METRICS_MAX = 512 };

struct asked_metric {
    char *name;
    struct metric_ref ref;
    uint32_t group; /* the position of the first metric that is about the same runs or outages */
    bool compared;  /* it is of episodes, and a verdict rests on it */
};

/* How much of a harm a run has, also if that is too little to be one. Higher is worse. A given
 * side has NaN where that is unknown. */
struct harm_amount {
    float metric; /* the harm's own */
    float size;   /* size_ns of struct harm_sign, in ms */
    float limit;  /* its limit_ns, in ms */
};

/* Later expectations share the last bit. */
enum { MISSED_BITS = 64 };
static inline uint32_t missed_bit(uint32_t expectation)
{
    return expectation < MISSED_BITS ? expectation : MISSED_BITS - 1;
}

enum { RISK_SLOTS = 32 };

/* A run as `raftsim run` judges it. Only the amounts include hidden outages. */
struct run_account {
    uint32_t harms, expected, outweighed; /* as in struct account */
    uint32_t open;                        /* the same */
    /* The run used extra time, and an outage still did not end. The times that grow during that
     * outage then depend on how long the run waited, which differs from side to side. */
    bool gave_up;
    uint64_t missed;               /* expectations by their position, without "strict" */
    uint64_t gone;                 /* failed checks whose symptom is gone: see checks.h */
    uint64_t too_bad;              /* the checks whose values are too bad, or never ended */
    uint32_t ack_risk;             /* the highest enum ack_risk of any producer */
    uint8_t ack_risks[RISK_SLOTS]; /* [client % RISK_SLOTS]: the sum of these clients' risks */
    struct harm_amount amounts[HARM_COUNT];
    struct lost_writes lost;  /* a baseline does not keep it */
    uint32_t partition_churn; /* the worst partition's unplanned elections; 0 if none has churn */
    /* Raft's unnecessary elections: see churn.h. A baseline keeps only the unplanned ones. */
    uint32_t raft_elections;
};

/* Returns the harms that never ended in either run, if the runs may have waited unequally long. */
static inline uint32_t unended_in_both(const struct run_account *one,
                                       const struct run_account *other)
{
    return one->gave_up || other->gave_up ? one->open & other->open : 0;
}

struct run_facts {
    bool done, broken, absent;
    bool leaderless;  /* it ended in an outage, of the cluster or of a partition */
    uint32_t verdict; /* enum verdict */
    uint32_t unplanned;
    uint32_t deposed;      /* see deposed.h */
    uint32_t failed_terms; /* that elected no leader */
    uint64_t simulated_ns;
    double common_failed_share; /* client.failed_share of the side's common_flows, if it has any */
    uint64_t fingerprint;
    struct run_account account;
};

struct side {
    const struct scenario *plan; /* NULL: it is not run, its values are given */
    struct columns columns;
    bool repeats_first;      /* it has the first side's scenario, whose runs it takes as its own */
    uint64_t shift;          /* it runs seed + shift where the others run seed */
    struct run_facts *facts; /* [seed - first] */
    /* For each client, the kinds of request that it sends on every side, a bit for each flow_kind.
     * NULL if all sides have the same clients. */
    uint8_t *common_flows;
    struct pool *measured;         /* the runs, with their hidden outages */
    struct values_by_seed *values; /* [METRICS_MAX]: the asked metrics, from `measured` or given */
    double *largest;               /* [columns.run_count]: of all its runs; at least 0 */
    uint32_t lacks; /* of a given side: harms that it has no record of; bit HARM_COUNT: `missed` */
    bool compares_amounts; /* of a given side: its amounts are of the scenario that is run */
    uint64_t broken_seed;  /* the least with the verdict SAFETY, if `rule` is not empty */
    char rule[64];         /* that it broke */
    char failure[240];     /* what the user's code did in that run; "" if it did not fail */
    struct last_output last_output; /* of that failure */
    uint64_t library_failures;      /* runs that are `broken` only because the user's code failed */
    struct totals *totals;          /* NULL for a given side */
    struct sweep sweep; /* their snapshot at the last runs_finish; a given side has only `hash` */
    struct pool *pool;  /* of the totals; has only the objectives, unless `with_results` */
    struct result_curves *curves; /* after runs_execute, `with_results` */
};

/* Returns true if a run has the harms, amounts and failed checks that a given side records for it.
 */
bool matches_given_run(const struct side *given, uint64_t job, const struct run_account *account);

struct runs {
    uint64_t first, last;
    uint64_t done;    /* seeds that every side has run: seeds[0 .. done) */
    uint64_t reached; /* 1 + the position of the last seed that ran */
    uint64_t added;   /* seeds that runs_add_seeds added */
    uint32_t look;    /* how often it did */
    bool finished;    /* the values of asked metrics can be read */
    uint64_t lost;    /* at which raftsim itself ended */
    uint64_t lost_seed;
    char lost_why[48];
    uint32_t jobs; /* the workers that ran them, and that may work on their results */
    /* Stalls that would be outages in this scenario count as such, so that a longer timeout hides
     * none (yardstick.h). The first side's scenario, unless the caller sets another. */
    const struct scenario *yardstick;
    /* If set, side 0 was saved from this scenario, which runs like side 1 but has other limits. A
     * run whose harms differ from the saved ones is judged again by those limits. */
    const struct scenario *saved_limits;
    struct paths *exercised; /* optional; the runs of a suite share it (change/exercise.h) */
    /* Optional. Runs that share it simulate a scenario's seed only once, so they must have the same
     * yardstick, saved_limits, metrics_only and confirms_failures. */
    struct memo *shared;
    struct memo *resampled; /* the bootstrap's draws, for all comparisons of these sides */
    bool metrics_only;      /* nobody reads verdicts or harms */
    bool confirms_failures; /* by run_repeat; set it only if you read runs_verdict */
    /* runs_execute adds up the three results of each side. They are those of `raftsim sweep`, so
     * they leave out hidden outages. */
    bool with_results;
    uint32_t side_count, metric_count;
    struct side sides[SIDES_MAX];
    struct asked_metric metrics[METRICS_MAX];
    struct metric_ref failed_terms, unplanned, harm_metrics[HARM_COUNT];
    struct unpacking unpacking;
};

struct seeds_request {
    uint64_t first, count;
    uint32_t jobs;
    bool fixed;          /* no seeds are added to decide an objective */
    struct memo *shared; /* as in struct runs */
};

static inline uint64_t runs_seeds(const struct runs *runs)
{
    return runs->last - runs->first + 1;
}

/* Did all seeds run? */
static inline bool runs_are_complete(const struct runs *runs)
{
    return runs->done >= runs_seeds(runs);
}

/* Returns the number of seeds up to the last one that ran. Judge only these, so that the work after
 * an interrupt does not grow with the seeds that were requested. */
static inline uint64_t runs_reached(const struct runs *runs)
{
    return runs_are_complete(runs) ? runs_seeds(runs) : runs->reached;
}

/* Are seeds first..last few enough to keep their values in memory? */
bool runs_can_hold(uint64_t first, uint64_t last, struct error *error);
/* Of seeds first..last; the plans must outlive it. */
struct runs *runs_new(uint64_t first, uint64_t last);
void runs_add_side(struct runs *runs, const struct scenario *plan);
/* Returns runs that have this scenario as their first side. */
struct runs *runs_new_of(const struct scenario *plan, uint64_t first, uint64_t last);
/* The same on the seeds with which `raftsim test` judges its objectives. */
struct runs *runs_new_as_test(const struct scenario *plan);
/* Room for the results of all sides; runs_execute sees to it. */
void runs_prepare(struct runs *runs);
/* Asks for a metric, before or after the runs; returns its position in `metrics`. The name must be
 * known. */
uint32_t runs_ask(struct runs *runs, const char *name);
/* Runs all seeds; 0 jobs: one for each processor. `what` names them in the line of progress. */
void runs_execute(struct runs *runs, uint32_t jobs, const char *what);
/* Runs further seeds by the rule of seeds_after_look. Returns false if the cap is reached, or if a
 * run is missing. A given side has no values for them. */
bool runs_add_seeds(struct runs *runs);
/* `runs` may be NULL. */
void runs_free(struct runs *runs);

/* The two halves of runs_execute, for callers with workers of their own. In a worker: runs seed
 * first + job of each side. `worlds` has SIDES_MAX places, NULL at first; the worker keeps them.
 * `done` is NULL, or the caller's own run of the first side that runs, with the yardstick, and with
 * or without --strict. */
void runs_work(const struct runs *runs, struct run **worlds, uint64_t job, struct run *done,
               struct bytes *result);
/* Returns the packed columns of `done` in that result. */
struct bytes runs_reused_columns(const struct bytes *result);
/* In the parent, after runs_prepare. */
void runs_take(struct runs *runs, uint64_t job, const struct bytes *result);

/* After the last runs_take: makes the values readable. */
void runs_finish(struct runs *runs);
/* Returns true if more seeds may decide an objective of that side. */
bool runs_objectives_need_seeds(const struct runs *runs, uint32_t side);
/* Runs a single side with confirms_failures, and adds seeds for as long as that is so. */
void runs_decide_objectives(struct runs *runs, uint32_t jobs);
/* Judges a side's objectives after the runs, and updates its sweep. This may estimate needless
 * elections. */
struct objective_answers runs_objectives(struct runs *runs, uint32_t side);
/* NONDETERMINISTIC, SAFETY or LIVENESS if a run of that side has it, else PASS. */
enum verdict runs_verdict(const struct runs *runs, uint32_t side);
/* A hash of a run's trace, and of those columns that can be worse or better. The trace alone is not
 * enough: records can be lost under the same one. */
uint64_t run_fingerprint(const struct run *run, const struct columns *columns);
/* Did both sides run the same seeds, with the same fingerprints? */
bool runs_are_identical(const struct runs *runs, uint32_t one, uint32_t other);
/* The largest value of a metric of whole runs on any side; at least 0. */
double runs_largest(const struct runs *runs, const char *metric);
/* Did every side run this seed to its end? */
bool runs_has(const struct runs *runs, uint64_t seed);
/* How many rows the metric has in the run, and its value in one of them. */
uint32_t runs_rows(const struct runs *runs, uint32_t side, uint32_t metric, uint64_t seed);
double runs_value(const struct runs *runs, uint32_t side, uint32_t metric, uint64_t seed,
                  uint32_t row);

/* A scenario in which the user's code failed; NULL if there is none, or a run violated a rule. */
const struct scenario *runs_failed_library(const struct runs *runs);
/* Prints how the user's code failed at `broken_seed`; nothing if it did not. */
void side_print_user_failure(const struct side *side, struct doc *doc);

/* Returns true if the run ended undecided, either before the scenario's duration or in a scenario
 * that gives none. */
bool side_stopped_early(const struct side *side, uint64_t job);

#endif
