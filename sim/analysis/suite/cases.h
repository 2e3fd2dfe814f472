/* The cases of a suite: their jobs, their failures and their results. */
#ifndef SIM_ANALYSIS_SUITE_CASES_H
#define SIM_ANALYSIS_SUITE_CASES_H

#include "sim/analysis/store/store.h"
#include "sim/base/paths.h"
#include "sim/observe/measure/silent_node.h"
#include "sim/show/results.h"

/* What came of a scenario, the gravest first: id, name, exit status, what JUnit calls it. An error
 * is no verdict of the scenario's. */
#define SUITE_KINDS(X)                                                                             \
    X(REFUSED, "scenario error", 2, ERROR)                                                         \
    X(FAULT, "fault of raftsim", 70, ERROR)                                                        \
    X(NONDETERMINISTIC, "two runs from one seed", 5, ERROR)                                        \
    X(SAFETY, "safety broken", 3, FAILURE)                                                         \
    X(LIBRARY, "library failed", 3, FAILURE)                                                       \
    X(LIVENESS, "liveness absent", 4, FAILURE)                                                     \
    X(OBJECTIVE, "objective missed", 1, FAILURE)                                                   \
    X(HARM, "unexpected harm", 1, FAILURE)                                                         \
    X(EXPECTATION, "expectation missed", 1, FAILURE)                                               \
    X(WORSE, "worse than baseline", 1, FAILURE)                                                    \
    X(CHANGED, "behaviour changed", 1, FAILURE)                                                    \
    X(UNDECIDED, "undecided", 6, ERROR)                                                            \
    X(AMBER, "passed, but with a harm", 0, PASSED)                                                 \
    X(UNCONFIRMED, "passed, objective open", 0, PASSED)                                            \
    X(VETOED, "passed, but not advised", 0, PASSED)                                                \
    X(AS_EXPECTED, "fails as expected", 0, PASSED)                                                 \
    X(PASSED, "passed", 0, PASSED)                                                                 \
    X(SKIPPED, "skipped", 0, SKIPPED)                                                              \
    X(NOT_RUN, "not run", 0, SKIPPED)

#define X(id, name, status, junit) SUITE_##id,
enum suite_kind { SUITE_KINDS(X) SUITE_KIND_COUNT };
#undef X

const char *suite_kind_name(enum suite_kind kind);
int suite_kind_status(enum suite_kind kind);
enum suite_kind suite_kind_of(enum verdict verdict);

static inline bool suite_kind_fails(enum suite_kind kind)
{
    return kind < SUITE_AMBER;
}
static inline bool suite_kind_passes(enum suite_kind kind)
{
    return kind >= SUITE_AMBER && kind <= SUITE_PASSED;
}

struct baseline_check;

/* What a failure was found in. */
enum suite_source { SUITE_OF_RUNS, SUITE_OF_SWEEP, SUITE_OF_BASELINE };

enum { SUITE_SEEDS_KEPT = 3 };

/* Runs of one scenario that failed alike, or what its sweep as a whole or its baseline shows. */
struct suite_failure {
    enum suite_kind kind;
    enum suite_source source;
    char *key;    /* what makes them alike: the rule, harm, expectation, item or metric */
    char *detail; /* lines for a person (of runs: about that of `seed`), with a command to replay */
    uint32_t line; /* of the scenario's file that it is about, or 0 */
    uint64_t seed; /* of runs: the scenario's own, else the least; else the worst, or UINT64_MAX */
    uint64_t runs; /* of runs: how many of the sweep; of a baseline: its seeds */
    uint64_t least[SUITE_SEEDS_KEPT]; /* the lowest seeds of those runs, in order */
    bool own;                         /* the scenario's own seed fails so */
    struct short_text needs; /* "needs 368 runs", if that is why it is undecided; else empty */
    bool loses;              /* committed data was lost, and `key` is the rule that shows it */
};

/* One harm of a case: as its sweep has it, or else as its own seed has it. */
struct suite_harm {
    char *words;
    uint64_t seed; /* of a run that has it */
};

struct suite_case {
    struct scenario scenario; /* of a refused one only `file` is good */
    bool swarm;               /* each seed is a drawn scenario; `scenario` is the first */
    bool generated;           /* the scenario has no file, and so no baseline or accepted run */
    bool left_out;            /* a file that is reported but not run, such as an unused baseline */
    struct text qualified;    /* "NAME (FILE)" if another case has the same name; else empty */
    bool has_baseline, over;
    bool sweep_dropped; /* the own seed failed without ever electing a leader */
    enum suite_kind kind;
    char *refusal;                   /* why it is refused or skipped; NULL: it was read */
    char *errors;                    /* This has a line for each error in the file, or is NULL. */
    uint64_t first_job, jobs, ended; /* the own seed, then the sweep's, then the baseline's */
    uint64_t seeds;                  /* of the sweep; 0: none */
    uint64_t first_shared, shared;   /* the seeds of the sweep that serve the baseline too */
    uint64_t added_seeds;            /* by a baseline check that had too few */
    struct baseline_check *baseline; /* NULL: there is none, or it is over */
    struct scenario *gated;          /* the scenario that `baseline` checks: without --strict */
    struct text veto;               /* on a timeout that is shorter than its baseline's; or empty */
    struct columns columns;         /* of the sweep, if there is one, while it is run */
    struct store *store;            /* of its results, while they come in */
    struct suite_failure *failures; /* once it has ended: the most serious first */
    uint32_t failure_count;
    size_t failure_room;
    /* Sets, without the harms that only follow from a graver one. */
    uint32_t harms, unexpected, outweighed;
    struct suite_harm harm[HARM_COUNT];
    uint64_t harm_runs[HARM_COUNT];      /* in the sweep, also where a graver harm implies it */
    struct silent_node silence;          /* of the own seed */
    struct results results;              /* of the sweep, or else of the own seed */
    struct objective_answers objectives; /* the same */
    const char *change;                  /* against the baseline, in a word; or NULL */
    struct text change_words;            /* what changed; or empty */
    uint64_t work_ns;                    /* of all its runs */
    uint64_t weight;                     /* what a run of it may cost, for estimates */
};

/* A rule that broke in scenarios which accept it. */
struct suite_accepted {
    const char *rule;
    uint64_t runs;
    uint64_t job; /* the first of them */
};

struct suite {
    const char *program; /* as it was called */
    const struct settings *settings;
    struct settings lenient;      /* the same without --strict */
    const char **lenient_items;   /* of those */
    double tolerance;             /* of baselines */
    bool quick;                   /* each scenario's own seed only: no sweep, no baseline */
    uint64_t first_seed, runs;    /* the seeds of every scenario; 0 runs: its own sweep.seeds */
    bool can_shrink, can_explain; /* commands that a page may name */
    struct paths found_by_name;   /* the files and folders that operands such as "library" meant */
    struct paths exercised;       /* the changed settings that any case exercised */
    struct suite_case *cases;
    uint32_t count;
    size_t room;
    struct suite_accepted *accepted; /* in the order of their names */
    size_t accepted_count, accepted_room;
    uint64_t jobs, ended;  /* runs */
    uint32_t shown;        /* cases that were handed to `show` */
    char store_error[480]; /* why results could not be kept, which ended it; or "" */
};

/* The case that a job is of. */
uint32_t suite_case_of(const struct suite *suite, uint64_t job);
/* The seed of a job: first the scenario's own, then those of its sweep and of its baseline. */
uint64_t suite_seed_of(const struct suite_case *one, uint64_t job);
/* The first of its jobs that is for the baseline. */
uint64_t suite_baseline_job(const struct suite_case *one);
/* Does this job of the sweep serve the baseline too? */
bool suite_job_is_shared(const struct suite_case *one, uint64_t job);
/* Adds a failure; the rest of it is for the caller to fill. It is good until the next one. */
struct suite_failure *suite_add_failure(struct suite_case *one, enum suite_kind kind,
                                        enum suite_source source, const char *key);
/* The failure of runs that is of this kind and key; it is added if there is none. */
struct suite_failure *suite_failure_like(struct suite_case *one, enum suite_kind kind,
                                         const char *key);
/* Notes a harm, in place of what was noted of it before. */
void suite_set_harm(struct suite_case *one, enum harm_id id, const char *words, uint64_t seed);

uint32_t suite_count(const struct suite *suite, enum suite_kind kind);
/* Cases that are over and did not pass. */
uint32_t suite_failed(const struct suite *suite);
/* Cases that have the harm and do not expect it. */
uint32_t suite_count_harm(const struct suite *suite, enum harm_id id);
/* Cases that passed, with or without harms. */
uint32_t suite_passed(const struct suite *suite);
/* Did a run of it lose committed data? */
bool suite_loses(const struct suite_case *one);
/* The positions of all cases: those that lose data, then by kind, then by their gravest harm. The
 * caller frees them. */
uint32_t *suite_most_serious_first(const struct suite *suite);
/* The gravest kind of all cases. */
enum suite_kind suite_most_serious(const struct suite *suite);

#endif
