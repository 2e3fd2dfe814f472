/* Trials: the runs in which variants of a scenario are compared, and what is measured in each. */
#ifndef SIM_ANALYSIS_EXPLAIN_TRIALS_TRIAL_H
#define SIM_ANALYSIS_EXPLAIN_TRIALS_TRIAL_H

#include "sim/analysis/explain/words.h"
#include "sim/observe/run/run.h"

/* ---- what is measured (score.c) ---- */

enum gauge {
    GAUGE_NOTHING,
    GAUGE_COUNT,      /* what the harm's row counts: rules, records, partitions, clients */
    GAUGE_LEADERLESS, /* time without a working leader */
    GAUGE_WAIT,       /* the longest wait of a client or a partition */
    GAUGE_TERMS,      /* terms that replaced no lost leader */
    GAUGE_CATCH_UP,   /* the longest time in which a follower needed snapshots */
    GAUGE_LATENCY     /* of an expectation that was missed */
};

/* What advice is to lower: the most serious harm, or in a run without one, what stood out. */
struct aim {
    enum harm_id harm; /* HARM_COUNT: none */
    enum gauge gauge;
    bool with_start; /* the time until the first leader counts */
    bool of_partitions;
    bool with_consumers;
    uint32_t finding; /* GAUGE_LATENCY: position in the run's findings */
};

/* The result of one run. */
struct score {
    uint32_t harms;      /* without fault-not-fired: a cure may prevent what a fault waits for */
    uint32_t outweighed; /* see harms_outweighed */
    uint64_t amount;     /* by the aim's gauge; times in ns */
    uint64_t leaderless_ns, wait_ns;
    uint64_t failover_ns; /* what an ordinary failover may take */
    uint32_t terms, losses;
    uint32_t changes;       /* leaders elected after the first */
    uint32_t deposed;       /* leaders, also of partitions, that were lost although they ran */
    uint32_t fired;         /* items of the timeline that began at their time */
    uint32_t skipped;       /* those that hit nothing */
    uint32_t fewest_voters; /* at any time */
    bool ordinary;          /* no more was lost than in an ordinary failover for each accident */
    bool decided, missed;   /* missed: an expectation of the scenario */
    bool library_failed;    /* the reason for HARM_safety, instead of a rule */
    uint64_t hash, events;
};

/* All but the safety rules may be hidden by a run that such a rule has stopped. */
static inline bool is_broken(const struct score *score)
{
    return harms_have(score->harms, HARM_safety);
}

/* Does the fault split the network into groups, whichever action was used for that? */
bool splits_network(const struct scenario *scenario, const struct deed *deed);

struct aim aim_of(const struct run *run);
struct score score_of(const struct run *run, const struct aim *aim);
/* The amount for people: a state at the end counts 1, so it is shown by its time. */
uint64_t shown_amount(const struct aim *aim, const struct score *score);
/* Is that in ns? Otherwise it counts records, followers or terms. */
bool amount_is_time(const struct aim *aim);

/* ---- variants of a scenario (trial.c) ---- */

#define WITHOUT_ANY_FAULT UINT32_MAX

/* {0} is the scenario as it is. */
struct trial_variant {
    char **sets; /* PATH=VALUE */
    size_t count, room;
    uint32_t without;     /* 1 + an item that is left out, or WITHOUT_ANY_FAULT; 0: none */
    struct score *scores; /* of its first `tried` trials */
    size_t score_room;
    uint32_t tried;
};

void variant_set(struct trial_variant *variant, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Appends the changes of `more`. */
void variant_add(struct trial_variant *variant, const struct trial_variant *more);
bool variant_equals(const struct trial_variant *a, const struct trial_variant *b);
/* The caller closes `changed`, also if the changes were refused. */
bool variant_scenario(const struct trial_variant *variant, const struct scenario *scenario,
                      struct scenario *changed);
void variant_close(struct trial_variant *variant);
/* Adds the command that repeats the run that is explained, with both variants' changes. */
void variant_line(const struct explain *explain, const struct trial_variant *first,
                  const struct trial_variant *second, struct lines *lines);

/* How many items the timeline has: where one more goes. */
uint32_t timeline_count(const struct scenario *scenario);
/* Does the item only set the stage: a campaign, a timeout, commands, the end of other faults? */
bool is_staging(const struct item *item);

/* ---- trials (trial.c) ---- */

/* Trial 0 is the seed that is explained, as `raftsim run` repeats it. The others have other seeds
 * and a client that writes. Most have the same first leader too, or a fault with a node's name
 * would hit the leader only by luck. */
struct trials {
    const struct scenario *scenario; /* its timeouts tell an outage from latency */
    struct aim aim;
    uint64_t seed;
    uint32_t count;
    uint32_t first_leader; /* 0: any */
    uint64_t moved_ns;     /* faults and clients begin up to so much later, by chance */
    uint32_t jobs;
    uint64_t event_limit; /* of one run */
    uint64_t spent;       /* events of all runs so far */
};

/* Adds a client for each kind of write that the scenario has none of. False: there is no need. */
bool probe_set(const struct scenario *scenario, struct trial_variant *variant);
/* Makes the clients that write wait for answers, if none does yet. False: there is no need. */
bool listening_set(const struct scenario *scenario, struct trial_variant *variant);
static inline bool trial_has_any_leader(uint32_t number)
{
    return number > 0 && number % 4 == 0;
}
/* Runs the variant in its first `count` trials, as far as it has not yet. */
void trials_run(struct trials *trials, struct trial_variant *variant, uint32_t count);
/* The same for several, in their order, until `spent` passes the budget. A variant gets no further
 * trial if trial 0 is the very run that `same` scores. */
void trials_screen(struct trials *trials, struct trial_variant *const *variants,
                   size_t variant_count, const struct trial_variant *same, uint64_t budget);

/* Compares links that reorder messages with links that keep their order (order.c). */
void order_lines(const struct explain *explain, struct lines *lines);

#endif
