/* Estimates the rate of needless elections: those that replace a healthy leader. `tune` uses it,
 * and so does the check that rejects risky shorter timeouts (shorter.h). Frequent elections are
 * counted in ordinary runs. Rare ones are measured by importance sampling (biased_simulator.h),
 * which makes long delays more frequent and weights the runs to compensate. loss.h gives an upper
 * bound for the elections that neither method finds. Rates are per day.
 *
 * "How often is a healthy leader replaced?" is decided only here, and checked by
 * tests/cli/needless.sh. */
#ifndef SIM_STUDY_NEEDLESS_NEEDLESS_H
#define SIM_STUDY_NEEDLESS_NEEDLESS_H

#include "sim/base/sampling.h"
#include "sim/observe/run/objective.h"
#include "sim/study/needless/biased_simulator.h"

/* The default limit: one needless election per month. `tune --spurious` changes it. */
#define NEEDLESS_PER_DAY (1.0 / DAYS_A_MONTH)

/* The usual budget of one estimate, in simulated events such as message deliveries. An estimate
 * with a smaller budget may overspend, up to this number, to finish its minimum number of runs. */
enum { NEEDLESS_EVENTS = 10000000 };

/* The methods by which a rate can be obtained, as X(id, name). */
#define NEEDLESS_METHODS(X)                                                                        \
    X(UNKNOWN, "unknown")       /* no rate; the upper bound exceeds the allowed rate */            \
    X(BOUND, "bound")           /* no rate; the upper bound is within the allowed rate */          \
    X(LOSS_BOUND, "loss_bound") /* no rate; the upper bound is mostly from packet loss */          \
    X(COUNTED, "counted")                                                                          \
    X(SAMPLED, "sampled")

#define X(id, name) NEEDLESS_##id,
enum needless_method { NEEDLESS_METHODS(X) };
#undef X

/* An estimate of how many times per day a healthy leader is replaced. */
struct needless {
    enum needless_method method;
    double rate;              /* valid only if needless_is_measured */
    struct confidence bounds; /* 95 % confidence interval */
    struct run_hits seen;     /* elections counted in runs without importance sampling */
    double days;              /* simulated time of those runs */
    /* A calculated upper bound on the elections per day that packet loss causes. bounds.high
     * includes it, unless the rate was counted. */
    double loss_bound;
    /* The number of importance-sampled runs, and the simulated events of all runs. */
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
    /* Called after the replay. Nothing is replayed if no importance-sampled run had an election.
     * `delays` describes the long delays that led to the election, each with its length, time and
     * cause, such as "slow syncs". */
    void (*show)(void *context, const char *delays);
};

struct needless_request {
    const struct scenario *scenario;
    bool of_elector; /* needless elections of partition leaders count too */
    double limit; /* allowed rate; sampling goes on until the rate is known to be above or below */
    /* The required precision: the estimate should be as precise as a count of this many elections.
     * Values below 10 count as 10. */
    uint32_t hits;
    uint64_t events; /* budget: sampling stops after about this many simulated events */
    uint64_t seed;
    /* The number of workers, or 0 for one per processor. It never affects the result. */
    uint32_t jobs;
    const struct needless_replay *replay; /* NULL for no replay */
    /* Do more runs without importance sampling, to count the elections that packet loss causes. */
    bool counts_loss_elections;
};

/* Estimates how many times per day the scenario replaces a healthy leader. */
struct needless needless_estimate(const struct needless_request *request);
/* Returns true if a change may alter how often a healthy leader is replaced. That is the case if
 * the scenarios still differ without their crashes, and `after` has a delay or packet loss that can
 * outlast its timeouts. This test is much cheaper than an estimate. */
bool needless_elections_may_differ(const struct scenario *before, const struct scenario *after);

/* Returns true if the estimate of needless elections has a rate, and not just bounds. */
static inline bool needless_is_measured(const struct needless *needless)
{
    return needless->method >= NEEDLESS_COUNTED;
}

/* Whether the rate of needless elections is within the allowed rate. FEW_ENOUGH: the upper bound is
 * within it. CANNOT_TELL: the rate is unknown, and the lower bound is within it. TOO_MANY: all
 * other cases. */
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

/* Returns the allowed needless elections per day: the scenario's objective, or the default. */
double needless_limit(const struct scenario *scenario);
/* Marks the estimated rate as unknown if the scenario has an objective for needless elections, but
 * the estimate is too unreliable to judge that objective. This happens, for example, if the delays
 * were not measured. Returns true if the rate was marked; found->obstacle then has the reason. */
bool mark_rate_unknown_if_unprovable(struct needless *found, const struct scenario *scenario);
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
const char *per_month(double a_day);
/* Returns the monthly rate, such as "4.7 [3.1, 6.8]", "at most 0.3" or "unknown". */
const char *needless_rate_text(const struct needless *needless, bool with_interval);
/* Returns false if that text gives only a bound, or no number. */
bool needless_has_rate(const struct needless *needless);
/* Returns a phrase such as "causes at most 0.3 needless elections per month." The caller writes
 * the subject, such as "A timeout of 1 s ". */
const char *needless_text(const struct needless *needless, bool with_cause);

#endif
