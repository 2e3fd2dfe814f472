/* Finds which faults were necessary for a run's harm, and which changes would have helped, by
 * running variants of the scenario. docs/explain.md describes the rules. */
#ifndef SIM_ANALYSIS_EXPLAIN_ADVICE_ADVICE_H
#define SIM_ANALYSIS_EXPLAIN_ADVICE_ADVICE_H

#include "sim/analysis/explain/advice/fix.h"
#include "sim/analysis/explain/words.h"

enum { TRIALS_MAX = 101 };

/* Which run the advice is about. */
enum subject {
    SUBJECT_SHOWN,
    SUBJECT_BEGINNING, /* the beginning of a long run, which shows the same harm */
    SUBJECT_PROBED,    /* the run with a writing client added, which shows a more serious harm */
    SUBJECT_FAULT_FREE /* a long run without faults, in which the cluster's own delays cost leaders
                        */
};

struct advice {
    enum subject subject;
    struct trial_variant staging; /* the changes that turn the shown scenario into the subject */
    struct scenario scenario;     /* the scenario with those changes */
    struct trials trials;
    struct trial_variant before;
    /* names the user's code if it has a bug, and no fix is tried then; else NULL */
    const char *buggy;
    bool is_ordinary_failover; /* the impact was no worse than an ordinary failover */
    /* The faults and conditions that were each necessary for the harm. */
    struct lines necessary;
    bool partly_known; /* the budget was too small to test each fault */
    /* used if no single fault is necessary; both are false if unknown */
    bool needs_faults, needs_no_fault;
    struct fixes fixes; /* all fixes that were run, best first */
    uint32_t untried;   /* the number of fixes skipped for lack of budget */
    struct text veto;   /* why shorter timeouts are not advised */
};

/* Runs the search and fills in `advice`. The caller releases it with advice_close. */
void advice_find(const struct explain *explain, struct advice *advice);
void advice_close(struct advice *advice);

/* ---- in words (words.c) ---- */

/* Adds a sentence that names the necessary faults and conditions, if there is a harm to explain. */
void necessary_text(const struct advice *advice, struct text *text);
void advice_lines(const struct explain *explain, const struct advice *advice, struct lines *lines);

/* ---- internal to this folder ---- */

/* Judges a fix by comparing the trials that were run both with and without it (judge.c). */
struct judgement fix_judge(const struct trials *trials, const struct trial_variant *before,
                           const struct fix *fix);
/* Returns true if fix `a` should be advised before fix `b`. */
bool ranks_before(const struct fix *a, const struct fix *b);
/* Adds the necessary faults to advice->necessary. `run` is trial 0 (necessary.c). */
void necessary_find(const struct explain *explain, struct advice *advice, const struct run *run,
                    uint64_t budget);

#endif
