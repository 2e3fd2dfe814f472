/* Runs variants of a scenario on several seeds and scores each run, so that the variants can be
 * compared. Each such run is a trial. */
#ifndef SIM_ANALYSIS_EXPLAIN_TRIALS_TRIAL_H
#define SIM_ANALYSIS_EXPLAIN_TRIALS_TRIAL_H

#include "sim/analysis/explain/words.h"
#include "sim/observe/run/run.h"

/* ---- what is measured (score.c) ---- */

enum gauge {
    GAUGE_NOTHING,
    /* the size of the harm: a number of broken rules, Kafka records, partitions or clients */
    GAUGE_COUNT,
    GAUGE_LEADERLESS, /* time without a working leader */
    GAUGE_WAIT,       /* the longest wait of a client or a partition */
    GAUGE_TERMS,      /* unnecessary terms: those not needed to replace a lost leader */
    GAUGE_CATCH_UP,   /* the longest time in which a follower needed snapshots */
    GAUGE_LATENCY     /* the latency in a missed expectation */
};

/* The quantity that advice tries to reduce: the most serious harm, or else the run's most notable
 * problem. */
struct goal {
    enum harm_id harm; /* HARM_COUNT if the run has no harm */
    enum gauge gauge;
    bool with_start; /* the startup election counts as time without a leader */
    bool of_partitions;
    bool with_consumers;
    uint32_t finding; /* GAUGE_LATENCY: position in the run's findings */
};

/* The result of one run. */
struct score {
    /* a bit per harm; fault-not-fired is left out, because a fix may prevent a fault's trigger */
    uint32_t harms;
    uint32_t outweighed; /* see harms_ranked_below_long_outage */
    /* the value of the quantity that advice tries to reduce; times are in ns */
    uint64_t amount;
    uint64_t leaderless_ns, wait_ns;
    uint64_t failover_ns; /* the time allowed for an ordinary failover */
    uint32_t terms, losses;
    uint32_t changes;       /* leaders elected after the first */
    uint32_t deposed;       /* Raft and partition leaders that were replaced while running */
    uint32_t fired;         /* timeline entries that began at their time */
    uint32_t skipped;       /* timeline entries that had no target */
    uint32_t fewest_voters; /* the lowest number of voters at any time */
    bool ordinary;          /* no fault cost more than an ordinary failover */
    /* `decided`: the run gave a result. `missed`: the run failed an expectation. */
    bool decided, missed;
    bool library_failed; /* HARM_safety is due to a failed library, not a broken rule */
    uint64_t hash, events;
};

/* Returns true if the run broke a safety rule. Such a run stops early, which may hide other
 * harms. */
static inline bool broke_safety_rule(const struct score *score)
{
    return harms_have(score->harms, HARM_safety);
}

/* Returns true if the fault splits the network into groups, whichever action it uses. */
bool splits_network(const struct scenario *scenario, const struct deed *deed);

struct goal choose_quantity_to_reduce(const struct run *run);
struct score score_of(const struct run *run, const struct goal *goal);
/* Returns the size of the problem to show to users. For an outage that lasts to the end of the run,
 * score->amount is only a count, so the outage's duration is returned instead. */
uint64_t problem_size_to_show(const struct goal *goal, const struct score *score);
/* Returns true if the problem's size is shown as a time in ns, and false if it is a count of Kafka
 * records, followers or terms. */
bool amount_is_time(const struct goal *goal);

/* ---- variants of a scenario (trial.c) ---- */

#define WITHOUT_ANY_FAULT UINT32_MAX

/* A set of changes to a scenario, with its scores. A zeroed struct is the unchanged scenario. */
struct trial_variant {
    char **sets; /* PATH=VALUE */
    size_t count, room;
    /* 1 + the index of a timeline entry to leave out, or WITHOUT_ANY_FAULT, or 0 */
    uint32_t without;
    struct score *scores; /* the scores of the first `tried` trials */
    size_t score_room;
    uint32_t tried;
};

void variant_add_override(struct trial_variant *variant, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Appends the changes of `more`. */
void variant_append_changes(struct trial_variant *variant, const struct trial_variant *more);
bool variant_equals(const struct trial_variant *a, const struct trial_variant *b);
/* Applies the variant to the scenario, and returns false if the result is invalid. The caller
 * closes `changed` either way. */
bool apply_variant(const struct trial_variant *variant, const struct scenario *scenario,
                   struct scenario *changed);
void variant_close(struct trial_variant *variant);
/* Adds a line with the command that repeats the explained run with the changes of both variants. */
void add_rerun_command_line(const struct explain *explain, const struct trial_variant *first,
                            const struct trial_variant *second, struct lines *lines);

/* Returns the number of timeline entries, which is also the index for appending one. */
uint32_t timeline_count(const struct scenario *scenario);
/* Returns true if the timeline entry is setup and not a fault: it forces a campaign, sets a
 * timeout, proposes commands or heals other faults. */
bool is_setup_entry(const struct item *item);

/* ---- trials (trial.c) ---- */

/* The settings of a series of reruns (trials). Trial 0 repeats the explained run exactly as
 * `raftsim run` would. The other trials use other seeds and add a writing client. Most of them also
 * force the same first leader; otherwise a fault that names a node would hit the leader only by
 * luck. */
struct trials {
    /* the original scenario; its timeouts decide how long a delay must be to count as an outage */
    const struct scenario *scenario;
    struct goal goal;
    uint64_t seed;
    uint32_t count;
    uint32_t first_leader; /* the node to elect first; 0 for any */
    uint64_t moved_ns;     /* the maximum random delay added to the start of faults and clients */
    uint32_t jobs;
    uint64_t event_limit; /* the limit for one run */
    uint64_t spent;       /* events of all runs so far */
};

/* Adds a client that proposes commands. If there are topics, adds a producer for each of the first
 * four topics instead. Returns false if the scenario already has such a client. */
bool add_writing_client(const struct scenario *scenario, struct trial_variant *variant);
/* Ensures that a writing client exists and waits for replies. Returns false if no change is
 * needed. */
bool add_waiting_client(const struct scenario *scenario, struct trial_variant *variant);
static inline bool is_first_leader_left_random(uint32_t number)
{
    return number > 0 && number % 4 == 0;
}
/* Runs those of the variant's first `count` trials that have not been run yet. */
void trials_run(struct trials *trials, struct trial_variant *variant, uint32_t count);
/* Runs each variant on the seeds that the baseline (`same`) has run. Stops when trials->spent
 * exceeds `budget`, in simulated events. Skips a variant's other seeds if its first run is
 * identical to the baseline's. */
void run_variants_against_baseline(struct trials *trials, struct trial_variant *const *variants,
                                   size_t variant_count, const struct trial_variant *same,
                                   uint64_t budget);

/* Adds a warning if the run would lose its leader far more often with in-order (TCP-like) links
 * (order.c). */
void warn_if_reordering_hides_losses(const struct explain *explain, struct lines *lines);

#endif
