/* Defines a suite and its cases. A case is one scenario, with its jobs (runs), failures and
 * results. */
#ifndef SIM_ANALYSIS_SUITE_CASES_H
#define SIM_ANALYSIS_SUITE_CASES_H

#include "sim/analysis/store/store.h"
#include "sim/base/paths.h"
#include "sim/observe/measure/silent_node.h"
#include "sim/show/results.h"

/* Lists the outcomes of a case, most serious first, as id, name, exit status and JUnit outcome.
 * ERROR means that the scenario could not be judged. */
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

/* Says where a failure was found: in single runs, in the sweep as a whole, or in the baseline
 * check. */
enum suite_source { SUITE_OF_RUNS, SUITE_OF_SWEEP, SUITE_OF_BASELINE };

enum { SUITE_SEEDS_KEPT = 3 };

/* One failure of a scenario: either a group of runs that failed in the same way, or a problem
 * with the sweep as a whole or with the baseline. */
struct suite_failure {
    enum suite_kind kind;
    enum suite_source source;
    char *key; /* the rule, harm, check, timeline entry or metric that failed */
    /* The failure's description and a replay command. For a group of runs, it describes
     * `seed`. */
    char *detail;
    uint32_t line; /* the relevant line of the scenario's file, or 0 */
    /* The seed to replay. For a group of runs, this is the scenario's own seed if that fails, and
     * otherwise the lowest failing seed. For a sweep or baseline, it is the worst seed. UINT64_MAX
     * means that no single seed shows the failure. */
    uint64_t seed;
    uint64_t runs; /* the number of failed runs in the sweep, or of the baseline's seeds */
    uint64_t least[SUITE_SEEDS_KEPT]; /* the lowest seeds of those runs, in order */
    bool own;                         /* the scenario's own seed has this failure */
    /* If too few runs left the check undecided, a text such as "needs 368 runs". Otherwise
     * empty. */
    struct short_text needs;
    bool loses; /* committed data was lost, and `key` is the rule that shows it */
};

/* One harm of a case. The example comes from the sweep, or else from the scenario's own seed. */
struct suite_harm {
    char *words;
    uint64_t seed; /* the seed of a run with this harm */
};

struct suite_case {
    struct scenario scenario; /* if it was refused, only `file` is valid */
    bool swarm;               /* each seed is a random scenario; `scenario` is the first */
    bool generated;           /* the scenario has no file, and so no baseline or accepted run */
    bool left_out;            /* a file that is reported but not run, such as an unused baseline */
    struct text qualified;    /* "NAME (FILE)" if another case has the same name; else empty */
    bool has_baseline, over;
    bool sweep_dropped; /* set if the scenario's own seed failed and never had a leader */
    enum suite_kind kind;
    char *refusal; /* why it was refused or skipped, or NULL */
    char *errors;  /* one line per error in the file, or NULL */
    /* Jobs run in this order: the scenario's own seed, the sweep, the baseline. */
    uint64_t first_job, jobs, ended;
    uint64_t seeds;                /* the number of seeds in the sweep, or 0 */
    uint64_t first_shared, shared; /* the sweep's seeds that the baseline check also uses */
    uint64_t added_seeds;          /* seeds that the baseline check added because it had too few */
    struct baseline_check *baseline; /* NULL without a baseline, or after its check */
    struct scenario *gated;          /* the scenario without --strict, which `baseline` checks */
    struct text veto; /* A warning about a timeout that is shorter than the baseline's, or empty. */
    struct columns columns;         /* the sweep's columns, while it runs */
    struct store *store;            /* receives the results while the case runs */
    struct suite_failure *failures; /* sorted most serious first when the case ends */
    uint32_t failure_count;
    size_t failure_room;
    /* Bit sets of harms: all harms, the unexpected harms, and the harms that are less serious than
     * long-outage in these runs. The first two sets leave out a harm if it is only a consequence of
     * a more serious harm. */
    uint32_t harms, unexpected, outweighed;
    struct suite_harm harm[HARM_COUNT];
    /* The number of the sweep's runs with each harm, even if a more serious harm implies it. */
    uint64_t harm_runs[HARM_COUNT];
    struct silent_node silence;          /* found in the run of the scenario's own seed */
    struct results results;              /* from the sweep, or else from the scenario's own seed */
    struct objective_answers objectives; /* from the same runs as `results` */
    const char *change;                  /* one word for the change from the baseline, or NULL */
    struct text change_words;            /* what changed; or empty */
    uint64_t work_ns;                    /* the time spent on all its runs */
    uint64_t weight;                     /* the estimated cost of one run */
};

/* Counts the violations of a safety rule in scenarios that accept them. */
struct suite_accepted {
    const char *rule;
    uint64_t runs;
    uint64_t job; /* the first job that violated it */
};

struct suite {
    const char *program; /* the name by which raftsim was started */
    const struct settings *settings;
    struct settings lenient;    /* `settings` without --strict */
    const char **lenient_items; /* storage for the items of `lenient` */
    double tolerance;           /* the tolerance of baseline checks */
    bool quick;                 /* each scenario's own seed only: no sweep, no baseline */
    /* The seeds for every scenario. If `runs` is 0, each uses its own sweep.seeds. */
    uint64_t first_seed, runs;
    bool can_shrink, can_explain; /* whether output may suggest these commands */
    struct paths found_by_name;   /* the files and folders that operands such as "library" meant */
    struct paths exercised;       /* the changed settings that came into play in some case */
    struct suite_case *cases;
    uint32_t count;
    size_t room;
    struct suite_accepted *accepted; /* in the order of their names */
    size_t accepted_count, accepted_room;
    uint64_t jobs, ended;  /* the numbers of all runs and of finished runs */
    uint32_t shown;        /* the number of cases reported so far */
    char store_error[480]; /* the store error that stopped the suite, or "" */
};

/* Returns the index of the case that a job belongs to. */
uint32_t suite_case_of(const struct suite *suite, uint64_t job);
/* Returns a job's seed. The scenario's own seed comes first, then the sweep's, then the
 * baseline's. */
uint64_t suite_seed_of(const struct suite_case *one, uint64_t job);
/* Returns the case's first job for the baseline check. */
uint64_t suite_baseline_job(const struct suite_case *one);
/* Returns true if this job of the sweep has a seed that the baseline check needs too. */
bool suite_job_is_shared(const struct suite_case *one, uint64_t job);
/* Adds a failure for the caller to fill in. The pointer is valid until the next failure is
 * added. */
struct suite_failure *suite_add_failure(struct suite_case *one, enum suite_kind kind,
                                        enum suite_source source, const char *key);
/* Returns the failure of single runs with this kind and key, adding it if there is none. */
struct suite_failure *suite_find_or_add_failure(struct suite_case *one, enum suite_kind kind,
                                                const char *key);
/* Records a harm of the case, replacing any earlier description of that harm. */
void suite_set_harm(struct suite_case *one, enum harm_id id, const char *words, uint64_t seed);

uint32_t suite_count(const struct suite *suite, enum suite_kind kind);
/* Counts the cases that finished and did not pass. */
uint32_t suite_count_failed(const struct suite *suite);
/* Counts the cases that have this harm and do not expect it. */
uint32_t suite_count_harm(const struct suite *suite, enum harm_id id);
/* Counts the cases that passed, with or without harms. */
uint32_t suite_count_passed(const struct suite *suite);
/* Returns true if a run of the case lost committed data. */
bool suite_case_lost_data(const struct suite_case *one);
/* Returns the indexes of all cases, sorted with data loss first, then by kind, then by most serious
 * harm. The caller frees the array. */
uint32_t *suite_most_serious_first(const struct suite *suite);
/* Returns the most serious failing kind among all cases, or SUITE_PASSED. */
enum suite_kind suite_most_serious(const struct suite *suite);

#endif
