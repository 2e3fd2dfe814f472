/* How often a scenario replaces a healthy leader: the one estimate, for `tune` and for the veto on
 * shorter timeouts. Ordinary runs count frequent elections, tilted runs (tilt.h) measure rare ones,
 * and loss.h bounds those that neither finds. Rates are per day. */
#ifndef SIM_ANALYSIS_BATCH_NEEDLESS_H
#define SIM_ANALYSIS_BATCH_NEEDLESS_H

#include "sim/analysis/batch/tilt.h"
#include "sim/base/sampling.h"
#include "sim/observe/run/objective.h"

/* The default limit: one needless election per month. `tune --spurious` changes it. */
#define NEEDLESS_A_DAY (1.0 / DAYS_A_MONTH)

/* An estimate may always take so many events for the fewest runs that give an answer. */
enum { NEEDLESS_EVENTS = 10000000 };

/* X(id, name) */
#define NEEDLESS_METHODS(X)                                                                        \
    X(UNKNOWN, "unknown")       /* only `high` holds, and it is above the limit */                 \
    X(BOUND, "bound")           /* too few elections for a rate, but `high` is within the limit */ \
    X(LOSS_BOUND, "loss_bound") /* most of `high` is the bound for packet loss */                  \
    X(COUNTED, "counted")                                                                          \
    X(SAMPLED, "sampled")

#define X(id, name) NEEDLESS_##id,
enum needless_method { NEEDLESS_METHODS(X) };
#undef X

struct needless {
    enum needless_method method;
    double rate;              /* only if it is measured */
    struct confidence bounds; /* 95 % */
    struct run_hits seen;     /* in ordinary runs, */
    double days;              /* which lasted so long */
    double loss_bound;        /* included in bounds.high, unless the rate is counted */
    uint64_t tilted_runs, events;
    uint64_t lost;        /* runs at which raftsim itself ended */
    const char *obstacle; /* why the rate is unknown */
    const char *left_out; /* the action of quiet_left_out, or NULL */
    char cause[120];      /* of most elections: "slow syncs"; "": not known */
};

/* One of the elections, in a run that is made again with these observers. */
struct needless_replay {
    struct run *run;
    struct run_options options;
    /* Is called if there is one. `delays` has a sentence for each long delay that the run has. */
    void (*show)(void *context, const char *delays);
};

struct needless_request {
    const struct scenario *scenario;
    bool of_elector; /* needless elections of partition leaders count too */
    double limit;    /* sampling goes on until the rate is known to be above or below it, */
    uint32_t hits;   /* and is as precise as a count of so many elections, at least ten, */
    uint64_t events; /* or until about so many events have been simulated */
    uint64_t seed;
    uint32_t jobs;                        /* 0: one for each processor; changes no result */
    const struct needless_replay *replay; /* or NULL */
    bool counts_longer; /* more ordinary runs look for the elections that packet loss causes */
};

struct needless needless_estimate(const struct needless_request *request);
/* Returns true if the inputs of the estimate differ, and `is` has a delay or a loss that can
 * outlast its timeouts. This check is much cheaper than an estimate. */
bool needless_may_differ(const struct scenario *was, const struct scenario *is);

static inline bool needless_is_measured(const struct needless *needless)
{
    return needless->method >= NEEDLESS_COUNTED;
}

/* TOO_MANY includes a rate whose interval or bound for loss reaches above the limit. */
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

/* The scenario's limit per day: its objective, or else NEEDLESS_A_DAY. */
double needless_limit(const struct scenario *scenario);
/* Removes the upper bound if the estimate cannot show that the scenario meets its objective.
 * Returns whether it did so; `obstacle` then has the reason. */
bool needless_doubt(struct needless *found, const struct scenario *scenario);
/* Answers the objective needless_per_month, if there is one. The answer depends on no seed. */
void needless_answer(struct objective_answers *answers, const struct scenario *scenario,
                     uint32_t jobs);

/* ---- needless_text.c ---- */

#define NEEDLESS_ASSUMPTIONS                                                                       \
    "The estimates of needless elections assume that delays are independent, and stay within "     \
    "the scenario's distributions."

const char *needless_method_name(enum needless_method method);
/* A rate per day as a number per month, to two digits: "0.44", "1,200". */
struct short_text per_month(double a_day);
/* Adds "4.7 [3.1, 6.8]", "at most 0.3" or "unknown", per month. */
void needless_figure(const struct needless *needless, struct text *text);
/* Adds what follows "A timeout of 1 s ", up to the end of the sentence. */
void needless_text(const struct needless *needless, bool with_cause, struct text *text);

#endif
