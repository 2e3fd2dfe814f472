/* Looks for trouble: runs many schedules of faults, keeps those that reach new states and changes
 * them on, and tells what was found once for each rule and cause.
 *
 * A schedule has a name: "812" is drawn from seed 812, "812+9003" is that one changed by the draws
 * of 9003, "17" of a systematic search is its 17th. "s812" is storm 812. Each seed of a
 * drawn search also runs storms, which add no states and are not changed. What is found depends on
 * the plan and on how many schedules were run; not on jobs, nor on time. */
#ifndef SIM_SEARCH_EXPLORE_EXPLORE_H
#define SIM_SEARCH_EXPLORE_EXPLORE_H

#include <cjson/cJSON.h>

#include "sim/base/text.h"
#include "sim/base/workers.h"
#include "sim/search/explore/trial.h"
#include "sim/search/schedule/schedule.h"

enum explore_mode { EXPLORE_DRAWN, EXPLORE_SINGLES, EXPLORE_PAIRS };

/* What was found, once for each rule and cause: what needs more than another is counted with it. */
struct discovery {
    struct trial trial;
    char *name;         /* of the first such schedule */
    char *text;         /* its plan, without what it does not need, expecting what happens */
    uint64_t schedules; /* in which it happened */
    uint64_t first_at;  /* schedules that were counted when it first happened */
};

/* One that reached new states. */
struct kept {
    char *name;
    cJSON *schedule;
    struct scenario cluster; /* what the schedule reads as: others are changed from it */
};

struct explore_counts {
    uint64_t schedules, changed;
    uint64_t storms;   /* besides those schedules */
    uint64_t accepted; /* schedules and storms in which an accepted rule broke */
    uint64_t by_end[EXPLORE_DIED + 1];
    uint64_t events, simulated_ns;
    uint64_t liveness_judged;
    uint64_t by_harm[HARM_COUNT]; /* schedules that had it, whatever their end */
    uint32_t harms, unexpected;   /* of any schedule */
};

/* The schedules that passed with one harm. Such schedules may be frequent and are long, so only
 * one is reduced, after the search: the first of those with the fewest faults. */
struct harmed {
    uint64_t schedules, first_at;
    char *name;
    uint32_t faults;
};

/* The storms that failed alike. Only the first is reduced, after the search. */
struct failed_storms {
    struct trial trial;
    uint64_t seed, count, first_at;
};

struct steps; /* sim/search/explore/steps.h: what a systematic search goes through */

struct explore {
    /* What to do. */
    struct swarm swarm;
    enum explore_mode mode;
    const char *name;     /* of one schedule to run, or NULL */
    uint64_t first, last; /* seeds, or numbers of a systematic search */
    uint32_t jobs;
    uint32_t storms;     /* for each seed */
    bool strict;         /* a harm that the scenario does not expect fails the search */
    uint64_t max_events; /* of a schedule; 0: its usual budget */
    /* Asked some ten times a second whether to go on; NULL: to the last. */
    enum workers_stop (*tick)(void *context);
    void *context;
    struct steps *steps; /* of a systematic search */
    /* What came of it. */
    struct explore_counts counts;
    struct harmed harmed[HARM_COUNT];
    struct failed_storms *failed;
    size_t failed_count, failed_room;
    struct coverage coverage;
    uint64_t reached_at[COVERAGE_STATES]; /* as a discovery's first_at; 0: never */
    uint64_t done; /* schedules, those of the round under way included: for progress */
    struct kept *corpus;
    size_t corpus_count, corpus_room;
    size_t parent_count; /* of the corpus, those from before this round */
    struct discovery *found;
    size_t found_count, found_room;
};

/* Allocated: it is large. `first`, `last` and the rest are set by the caller. */
struct explore *explore_new(void);
/* False: `error` says why there is nothing to explore (`name` is none). */
bool explore_run(struct explore *explore, struct error *error);
void explore_free(struct explore *explore);

/* What the later half of a search added: a hint of what a longer search would add. */
struct outlook {
    uint64_t schedules, states, findings;
};
struct outlook explore_outlook(const struct explore *explore);
/* The exit status, but for signals. */
int explore_status(const struct explore *explore);

#endif
