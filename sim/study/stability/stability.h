/* Measures how firmly a cluster keeps its leader, and judges a change by that. A failover only
 * shows how fast a lost leader is replaced, so it rewards changes that lose leaders more easily.
 * The runs have no clients: writes make a cut-off follower's log stale, which hides a broken
 * pre-vote.
 *
 * "Does a change make leaders less stable?" is decided only here, and checked by
 * tests/cli/stability.sh. */
#ifndef SIM_STUDY_STABILITY_STABILITY_H
#define SIM_STUDY_STABILITY_STABILITY_H

#include "sim/observe/run/verdict.h"
#include "sim/study/needless/shorter.h"

/* What --only and --skip call the figures, and what --accept-change calls shorter timers. */
#define STABILITY_NAME "stability"
#define TIMERS_NAME "timers"

/* The measured pause is one of a series in which each is longer by this factor. */
#define STABILITY_PAUSE_STEP 1.05

enum stability_figure {
    STABILITY_PAUSE,      /* the longest pause of the leader that causes no election, in ms */
    STABILITY_CUT,        /* the mean number of terms that begin while one of its links is cut */
    STABILITY_FIRST_TERM, /* the share of the elections after a crash that take one term */
    STABILITY_FIGURES
};
#define STABILITY_ALL ((1U << STABILITY_FIGURES) - 1)

/* It owns no memory. {0} is a cluster that was not measured. */
struct stability {
    struct stability_value {
        uint64_t runs; /* 0 if the figure is unknown */
        double value;
        double leaders;      /* the mean number of leaders that the fault's terms elect */
        const char *why_not; /* a clause, if it was asked for and is unknown */
        bool failed;         /* the figure applies, but the cluster did not get through its runs */
    } figures[STABILITY_FIGURES];
    /* The first run that crashed or broke a safety rule, if `why` is not empty. */
    struct stability_failure {
        enum verdict verdict; /* undecided if raftsim itself crashed */
        char why[320];
    } failure;
};

struct stability_request {
    /* The leader crashes on 50 seeds for each of these runs, up to 400. 0 asks for all 400. */
    uint64_t runs;
    uint32_t jobs;
    uint32_t figures;    /* a bit for each figure to measure */
    uint64_t stall_ns;   /* shorter timers must still survive this pause */
    bool accepts_timers; /* neither `stall_ns` nor a veto stops shorter timers */
};

/* Uses only the scenario's cluster, with its settings and the user's code. */
struct stability stability_measure(const struct scenario *cluster,
                                   const struct stability_request *request);
/* Returns the verdict of the run that crashed or broke a safety rule, or else a pass. */
enum verdict stability_verdict(const struct stability *stability);
/* Returns false if the two scenarios' clusters are simulated alike. */
bool stability_may_differ(const struct scenario *a, const struct scenario *b);
bool scenario_runs_user_raft(const struct scenario *scenario);

/* ---- judge.c ---- */

struct stability_change {
    struct stability sides[2];
    enum verdict gate; /* undecided, expectation, or else the stability_verdict of B */
    bool warns;        /* rarer heartbeats cost much of the pause, and no timeout is shorter */
    /* Sentences on why it does not pass, or else on both pauses under shorter timers, or "". */
    const char *words;
};
/* Measures and judges both sides, unless they are simulated alike. If the first has `saved`
 * figures, it does not run. `veto` is the change's veto (needless/shorter.h), or "". */
struct stability_change stability_compare(const struct scenario *const plans[2],
                                          const struct stability *saved, const char *veto,
                                          const struct stability_request *request);

const char *stability_label(enum stability_figure figure);
const char *stability_amount(enum stability_figure figure, const struct stability *side);
/* Lists the figures, and why any is missing. `before` may be NULL. */
const char *describe_stability(const struct stability *before, const struct stability *now);
/* Returns NULL if nothing was asked for. Otherwise the caller owns the result. */
struct cJSON *stability_to_json(const struct stability *stability);
/* The same for "a" and "b". */
struct cJSON *stability_sides_to_json(const struct stability sides[2]);
/* Reads what stability_to_json wrote, after it was parsed again. `object` may be NULL. */
struct stability stability_from_json(const struct cJSON *object);

#endif
