/* Estimates how often a scenario replaces a healthy leader, for `tune` and for the veto on shorter
 * timeouts. Ordinary runs count frequent elections, importance sampling (tilt.h) measures rare
 * ones, and loss.h bounds those that neither finds. Rates are per day. */
#ifndef SIM_ANALYSIS_BATCH_NEEDLESS_H
#define SIM_ANALYSIS_BATCH_NEEDLESS_H

#include "sim/analysis/batch/tilt.h"
#include "sim/base/sampling.h"
#include "sim/observe/run/objective.h"

/* The default limit: one needless election per month. `tune --spurious` changes it. */
#define NEEDLESS_PER_DAY (1.0 / DAYS_A_MONTH)

/* The number of events that one estimate usually simulates. An estimate with a smaller budget may
 * still use this many to complete its minimum number of runs. */
enum { NEEDLESS_EVENTS = 10000000 };

/* The methods by which a rate can be obtained, as X(id, name). */
#define NEEDLESS_METHODS(X)                                                                        \
    X(UNKNOWN, "unknown")       /* only bounds.high is valid, and above the limit */               \
    X(BOUND, "bound")           /* too few elections for a rate; bounds.high meets the limit */    \
    X(LOSS_BOUND, "loss_bound") /* bounds.high comes mostly from packet loss */                    \
    X(COUNTED, "counted")                                                                          \
    X(SAMPLED, "sampled")

#define X(id, name) NEEDLESS_##id,
enum needless_method { NEEDLESS_METHODS(X) };
#undef X

struct needless {
    enum needless_method method;
    double rate;              /* valid only if needless_is_measured */
    struct confidence bounds; /* 95 % confidence interval */
    struct run_hits seen;     /* elections counted in ordinary runs */
    double days;              /* simulated time of those ordinary runs */
    double loss_bound;        /* included in bounds.high, unless the rate is counted */
    uint64_t tilted_runs, events;
    uint64_t lost;        /* runs on which raftsim crashed */
    const char *obstacle; /* why the rate is unknown */
    const char *left_out; /* action name of a fault that the estimate omits, or NULL */
    char cause[120];      /* main cause, such as "slow syncs"; empty if unknown */
};

/* A request to replay one needless election in `run`, with the observers in `options`. */
struct needless_replay {
    struct run *run;
    struct run_options options;
    /* Called after the replay, if an election was found. `delays` lists the run's long delays. */
    void (*show)(void *context, const char *delays);
};

struct needless_request {
    const struct scenario *scenario;
    bool of_elector; /* needless elections of partition leaders count too */
    double limit;    /* sampling continues until the rate is known to be above or below this */
    uint32_t hits;   /* required precision, as an equivalent count of elections (at least 10) */
    uint64_t events; /* budget: sampling stops after about this many events */
    uint64_t seed;
    /* The number of workers, or 0 for one per processor. It never affects the result. */
    uint32_t jobs;
    const struct needless_replay *replay; /* NULL for no replay */
    bool counts_longer; /* add ordinary runs to count the elections that packet loss causes */
};

struct needless needless_estimate(const struct needless_request *request);
/* Returns true if a change may alter the rate of needless elections. The two scenarios must differ
 * in more than their crashes, and `after` must have a delay or packet loss that can outlast its
 * timeouts. This test is much cheaper than an estimate. */
bool needless_may_differ(const struct scenario *before, const struct scenario *after);

static inline bool needless_is_measured(const struct needless *needless)
{
    return needless->method >= NEEDLESS_COUNTED;
}

/* Whether the rate of needless elections is within a limit. FEW_ENOUGH: its upper bound is within
 * the limit. CANNOT_TELL: the rate is unknown and its lower bound is within the limit. TOO_MANY:
 * all other cases. */
enum needless_verdict { NEEDLESS_FEW_ENOUGH, NEEDLESS_TOO_MANY, NEEDLESS_CANNOT_TELL };

static inline enum needless_verdict needless_verdict(const struct needless *needless, double limit)
{
    if (needless->bounds.high <= limit)
        return NEEDLESS_FEW_ENOUGH;
    return needless->method == NEEDLESS_UNKNOWN && needless->bounds.low <= limit
               ? NEEDLESS_CANNOT_TELL
               : NEEDLESS_TOO_MANY;
}

/* ---- needless_objective.c ---- */

/* Returns the allowed elections per day: the scenario's objective, or else the default. */
double needless_limit(const struct scenario *scenario);
/* Marks the estimated rate as unknown if it cannot prove the scenario's objective on needless
 * elections, for example because the delays were not measured. Returns true if it did so;
 * found->obstacle then has the reason. */
bool needless_drop_unproven_bound(struct needless *found, const struct scenario *scenario);
/* Evaluates the objective needless_per_month, if there is one. The result does not depend on the
 * user's seed. */
void needless_evaluate_objective(struct objective_answers *answers, const struct scenario *scenario,
                                 uint32_t jobs);

/* ---- needless_text.c ---- */

#define NEEDLESS_ASSUMPTIONS                                                                       \
    "The estimates of needless elections assume that delays are independent, and stay within "     \
    "the scenario's distributions."

const char *needless_method_name(enum needless_method method);
/* Formats a daily rate as a monthly one with two significant digits, such as "0.44" or "1,200". */
struct short_text per_month(double a_day);
/* Appends the monthly rate, such as "4.7 [3.1, 6.8]", "at most 0.3" or "unknown". */
void needless_rate_text(const struct needless *needless, struct text *text);
/* Appends a phrase such as "causes at most 0.3 needless elections per month." The caller writes
 * the subject, such as "A timeout of 1 s ". */
void needless_text(const struct needless *needless, bool with_cause, struct text *text);

#endif
