/* Which election timeout and heartbeat suit a plan's network and disks: settings that are tried,
 * what was measured of each, and which of them to recommend. */
#ifndef SIM_STUDY_TUNE_TUNE_H
#define SIM_STUDY_TUNE_TUNE_H

#include "sim/base/sentence.h"
#include "sim/study/change/change.h"
#include "sim/study/compare/sweep_checks.h"
#include "sim/study/needless/shorter.h"
#include "sim/study/sweep/sweep.h"

enum { CANDIDATES_MAX = 60 };
/* A crash after which nobody leads for so many timeouts counts as one without an end. */
enum { CRASH_TIMEOUTS = 50 };

/* Why a setting is not recommended, the most serious first. */
enum flaw {
    FLAW_VETOED,    /* it is shorter, and needless/shorter.h forbids that */
    FLAW_HARM,      /* it adds a harm to the scenario as it is */
    FLAW_REFUSED,   /* the preset's system would not start */
    FLAW_UNENDED,   /* after more than 1 % of the crashes nobody led again */
    FLAW_OBJECTIVE, /* it misses an objective, or a check of sweep.expect */
    FLAW_UNPLANNED, /* there may be more needless elections than are allowed */
    FLAW_UNKNOWN,   /* their rate could not be measured */
    FLAW_FLOOR,     /* shorter than the system asks for on these links */
    FLAW_STALL,     /* a stall that is to be outlasted would be one more */
    FLAW_WORSE,     /* than the present timers, which meet the demands */
    FLAW_CHECK,     /* only a check in sweep.expect is against it */
    FLAW_UNDECIDED, /* an objective is undecided */
    FLAW_NONE
};

struct flaw_names {
    const char *json;
    const char *letter, *words; /* its mark in the terminal's table, and in a page's */
    const char *meaning;        /* of that mark */
};
extern const struct flaw_names flaw_names[FLAW_NONE + 1];

/* The plan with other timers. */
struct candidate {
    struct raft_options timers; /* the plan's options, and these timers */
    bool present;               /* the plan as it is */
    bool refused;               /* by the preset's system; only the present timers can be */
    bool below_floor;           /* of that system */
    char veto[SENTENCE_SIZE];   /* the sentence that forbids it; "": none does */
    /* The leader crashed: how long it took to serve again, in ms. */
    uint64_t crashes, unended; /* unended: nobody served any more */
    uint64_t split;            /* crashes after which a term failed by a split vote */
    struct estimate p50, p99;
    /* Nobody crashed, and another leader was elected all the same. */
    struct needless needless;
    uint64_t tolerated_pause_ns; /* a leader that stands still for so long is not replaced */
    /* The whole scenario, with its timeline: run only for those that would be recommended. */
    bool tried;
    bool shortens;            /* it has a shorter timeout than the scenario */
    bool undecides;           /* it leaves runs undecided, which may hide any harm */
    uint32_t adds;            /* the harms that it adds to those under the present timers */
    uint64_t adds_seed;       /* of a run with the first of those */
    uint32_t ends;            /* the harms that only the runs under the present timers have */
    char loss[SENTENCE_SIZE]; /* why the judge calls it worse than them; "": it does not */
    struct objective_answers objectives;
    struct first_miss missed;
    /* The seeds on which these two were judged, and on which `raftsim test` judges them. */
    uint64_t checked_seeds, test_seeds;
    uint64_t affordable_seeds; /* the most that the budget allows for them */
    /* What the choice says of it. */
    enum flaw flaw;
    bool dominated; /* a longer timeout is faster, and no worse in anything else */
};

static inline bool is_partly_checked(const struct candidate *candidate)
{
    return candidate->checked_seeds < candidate->test_seeds;
}

static inline double timer_ms(const struct raft_options *timers, uint64_t units)
{
    return value_ms(units * timer_unit_ns(timers)).number;
}

/* ---- the choice (choice.c) ---- */

/* A p99 that is less than a quarter above another is as good. */
enum { WORTH_ONE_IN = 4 };

/* What every setting must keep to. */
struct demands {
    double a_day;      /* needless elections that may happen */
    uint64_t stall_ns; /* hosts may stand still for so long, and nobody is replaced */
};

/* The least time after which a follower campaigns, and voters no longer refuse. */
uint64_t least_timeout_ns(const struct raft_options *timers);
/* The most serious of tune's own demands that it misses, or FLAW_NONE. */
enum flaw missed_demand(const struct candidate *candidate, const struct demands *demands);
/* A check in sweep.expect prevents a recommendation, but does not make tune fail. */
bool flaw_passes(enum flaw flaw);
/* Would it do, if the whole scenario had nothing against it? */
bool meets_demands(const struct candidate *candidate, const struct demands *demands);
/* Judges all and returns the position of the one to recommend.
 *
 * Of those that meet the demands the least p99 counts. All whose p99 is less than a quarter above
 * it are as good, unless they are slower than the present one. Of them the longest timeout has the
 * most margin, should the network be slower than the plan says; but the present one is kept if it
 * is among them. When none meets the demands, the one with the fewest needless elections,
 * or the present one if these are unknown. */
uint32_t tune_choose(struct candidate *candidates, uint32_t count, const struct demands *demands);

/* ---- what is tried (candidates.c) ---- */

/* Fills in timers from the answer's time to beyond the present ones, ascending; returns how many.
 * Heartbeats are made frequent enough for the demands, where lost ones are in the way. */
uint32_t candidates_list(const struct scenario *scenario, const struct demands *demands,
                         struct candidate candidates[CANDIDATES_MAX]);

/* Appends a few longer timers, unless the system allows none; returns the new count. */
uint32_t candidates_extend(const struct scenario *scenario, const struct demands *demands,
                           struct candidate candidates[CANDIDATES_MAX], uint32_t count);
/* Is there no longer, or no shorter timeout that the system's users can set? */
bool is_system_limit(const struct scenario *scenario, const struct raft_options *timers,
                     bool longer);

/* Returns "--set cluster.raft.KEY=VALUE" for each. */
const char *timer_flags(const struct raft_options *timers);

/* ---- the runs (tune.c) ---- */

enum experiment { CRASH_OF_LEADER, WHOLE_SCENARIO };
/* The plan with a candidate's timers, and nothing happening but that experiment and what network,
 * disks and hosts do by themselves; at most so long. WHOLE_SCENARIO changes only the timers. False:
 * its options refuse such timers. The caller closes it. */
bool experiment_plan(const struct scenario *scenario, const struct candidate *candidate,
                     enum experiment experiment, uint64_t duration_ns, struct scenario *plan);

struct tune {
    const struct scenario *scenario;
    uint64_t first, last; /* seeds of the crashes; not given: `last` is told */
    bool seeds_given;
    uint64_t budget_ns; /* how much is simulated: see tune_run */
    struct demands demands;
    uint32_t jobs;     /* 0: one for each processor */
    bool placeholders; /* the delays are, so no shorter timeout is tried */
    /* Told: */
    struct candidate candidates[CANDIDATES_MAX];
    uint32_t count, chosen;
    uint64_t sampled_events; /* spent on needless elections so far */
    struct memo known_runs;  /* of the whole scenario; only tune_run uses it */
    /* The whole scenario under the present timers: */
    uint64_t whole_runs;
    struct harm_change harms[HARM_COUNT]; /* in which A and B are the same side */
    struct lost_writes lost_writes;
    uint32_t outweighed;       /* of those: see harms_ranked_below_long_outage */
    uint64_t broken;           /* runs that broke safety */
    char rule[64];             /* the first safety rule that was violated, or "" */
    uint64_t library_failures; /* those of them in which only the user's code failed */
    uint64_t lost;             /* runs at which raftsim itself ended */
};

static inline const struct candidate *chosen_of(const struct tune *tune)
{
    return tune->candidates + tune->chosen;
}

/* Returns the scenario's own timers, which the search never drops. */
static inline const struct candidate *present_of(const struct tune *tune)
{
    const struct candidate *one = tune->candidates;
    while (!one->present)
        one++;
    return one;
}

/* The budget stands for a number of events, what two processors do in about that time: so the
 * outcome depends neither on the machine nor on `jobs`. False: interrupted. */
bool tune_run(struct tune *tune);
/* Reads the whole scenario with the timers of one of tune->candidates. The caller closes it. */
void read_with_timers(const struct tune *tune, const struct candidate *candidate,
                      struct scenario *plan);
/* What it asks about the scenario's own timers. */
struct needless_request tune_request(const struct tune *tune);

#endif
