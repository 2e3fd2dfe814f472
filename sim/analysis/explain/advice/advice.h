/* What was necessary for a run's harm, and what would have helped. Both are found by running
 * variants of its scenario; docs/explain.md has the rules. */
#ifndef SIM_ANALYSIS_EXPLAIN_ADVICE_ADVICE_H
#define SIM_ANALYSIS_EXPLAIN_ADVICE_ADVICE_H

#include "sim/analysis/explain/advice/cure.h"
#include "sim/analysis/explain/words.h"

enum { TRIALS_MAX = 101 };

/* Which run the advice is about. */
enum subject {
    SUBJECT_SHOWN,
    SUBJECT_BEGINNING, /* of a long run, as far as it shows the same harm */
    SUBJECT_PROBED,    /* with a client that writes, which shows a more serious harm */
    SUBJECT_CALM /* a long one without faults, in which the cluster's own delays cost leaders */
};

struct advice {
    enum subject subject;
    struct trial_variant staging; /* the changes that make the subject of the shown scenario */
    struct scenario scenario;     /* with them */
    struct trials trials;
    struct trial_variant before;
    const char *buggy; /* the user's code that is at fault, so no cure was tried; or NULL */
    bool at_floor;     /* no more was lost than in an ordinary failover */
    /* The faults and conditions without any one of which the harm does not happen. */
    struct lines necessary;
    bool partly_known;                 /* the budget did not allow to take all away */
    bool needs_faults, needs_no_fault; /* where no single one is necessary; neither: not known */
    struct cures cures;                /* all that were run, the best first */
    uint32_t untried;                  /* for lack of budget */
    struct text veto;                  /* why shorter timeouts are not advised */
};

/* The caller closes it. */
void advice_find(const struct explain *explain, struct advice *advice);
void advice_close(struct advice *advice);

/* ---- in words (words.c) ---- */

/* The sentence that names what was necessary; nothing if no harm has to be explained. */
void necessary_text(const struct advice *advice, struct text *text);
void advice_lines(const struct explain *explain, const struct advice *advice, struct lines *lines);

/* ---- for this folder ---- */

/* Compares the trials that both have run (judge.c). */
struct judgement cure_judge(const struct trials *trials, const struct trial_variant *before,
                            const struct cure *cure);
/* Is `a` to be advised before `b`? */
bool ranks_before(const struct cure *a, const struct cure *b);
/* Fills `necessary` with faults. `run` is trial 0 (necessary.c). */
void necessary_find(const struct explain *explain, struct advice *advice, const struct run *run,
                    uint64_t budget);

#endif
