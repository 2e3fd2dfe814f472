/* Decides whether scenario B is better than scenario A. All commands use this verdict. */
#ifndef SIM_ANALYSIS_CHANGE_CHANGE_H
#define SIM_ANALYSIS_CHANGE_CHANGE_H

#include "sim/analysis/batch/needless.h"
#include "sim/analysis/change/criteria.h"
#include "sim/analysis/change/exercise.h"
#include "sim/analysis/change/harms.h"

/* A reason that overrides the verdict from comparing harms and metrics. */
enum change_reason {
    REASON_NONE,
    REASON_TRADED_HARMS, /* B avoids a harm, but has a less serious one or fails a check */
    REASON_OBJECTIVE,    /* only one of A and B meets an objective */
    REASON_NEEDLESS,     /* only one of A and B has too many needless elections */
    REASON_COPIES        /* A or B acknowledges writes with fewer replicas */
};

struct change_verdict {
    enum rating rating;
    enum change_reason reason;
    struct text reason_words; /* the reason as text, such as "the objective ... is now met" */
    struct harm_comparison harms;
    /* needless-election rates of A and B; set for REASON_NEEDLESS if `too_short` is empty. */
    struct needless needless[2];
    enum rating of_criteria;        /* the verdict of the criteria alone, ignoring harms */
    struct comparison *comparisons; /* one for each criterion */
    uint32_t count;
    /* The comparison of the metric that decided `of_criteria`. If no metric changed, it is the
     * comparison of the first printed metric. */
    const struct comparison *deciding;
    const struct comparison *against; /* a criterion that moved the other way, or NULL */
    /* Two reasons why a slower scenario is rated MIXED rather than WORSE. `avoided` is the bit set
     * of the harms that the slower one avoids. `too_short` explains why the faster one's timeouts
     * are too short. */
    uint32_t avoided;
    struct text too_short;
    bool undecided; /* all of B's runs are undecided, or significantly more than A's */
    struct differences unexercised;
    struct text veto; /* the objection to B's shorter timeout (batch/shorter.h), or empty */
};

/* Compares the finished runs of scenario `after` with those of `before`, which may be values
 * saved in a baseline. `tolerance` is a fraction. */
struct change_verdict change_judge(const struct runs *runs, const struct criteria *criteria,
                                   uint32_t before, uint32_t after, double tolerance);
/* Compares two scenarios under one of several faults. Unlike change_judge, it leaves it to the
 * caller to find changed settings that no run exercised. */
struct change_verdict change_judge_one_fault(const struct runs *runs,
                                             const struct criteria *criteria, uint32_t before,
                                             uint32_t after, double tolerance);
/* Revises a verdict if an objective is met by only one of the two scenarios. Only safety and
 * data loss matter more than objectives. */
void change_weigh_objectives(struct change_verdict *verdict, const struct objective_answers *before,
                             const struct objective_answers *after);
/* Appends the setting that copies this scenario's objectives to another scenario. The scenario must
 * have objectives. */
void objectives_setting(const struct scenario *scenario, struct text *setting);
/* Returns VERDICT_PASS, VERDICT_EXPECTATION if the change is worse, or VERDICT_UNDECIDED. A veto
 * alone does not fail the gate. */
enum verdict change_gate(const struct change_verdict *verdict);
/* Returns the number of seeds with which an undecided gate should retry, or 0 if no affordable
 * number would help. */
uint64_t change_seeds_for_retry(const struct change_verdict *verdict);
/* Returns true if runs broke safety and B is also slower. A run that breaks safety ends early,
 * so a faster B would prove nothing, but a slower B must not pass. */
bool change_is_unsafe_and_slower(const struct change_verdict *verdict);
/* Returns true if a passing change still has a harm, a veto, or a regression that a gain
 * outweighs. */
bool change_has_caveat(const struct change_verdict *verdict);
void change_close(struct change_verdict *verdict);

/* A trial of a suggested change: compares the changed scenario, plans[1], with the original,
 * plans[0], as `compare` would. The trial ignores three things: the veto on shorter timeouts,
 * settings that no run exercised, and the scenario's checks. The checks may expect the very
 * failure that is being fixed. The scenarios must outlive the trial. */
struct change_trial {
    struct runs runs;
    struct change_verdict verdict;
};
struct change_trial *change_try(const struct scenario *const plans[2], uint64_t first_seed,
                                uint64_t seeds, uint32_t jobs, double tolerance);
void change_trial_free(struct change_trial *trial);

/* Compares two combinations of a parameter study by their harms and metrics. It skips the veto
 * on shorter timeouts and the search for settings that no run exercised. */
struct change_verdict change_judge_combinations(const struct runs *runs,
                                                const struct criteria *criteria, uint32_t before,
                                                uint32_t after, double tolerance);

/* ---- veto.c: what needless elections mean for the verdict ---- */

/* Makes the verdict MIXED if the faster scenario's timeouts are too short. */
void veto_check_faster_side(struct change_verdict *verdict, const struct scenario *const plans[2]);
/* Stores any objection to B's shorter timeout in `verdict->veto`. Also makes the verdict WORSE
 * if needless elections rise above the limit, or BETTER if they fall from above it. */
void veto_judge(struct change_verdict *verdict, const struct scenario *before,
                const struct scenario *after);
/* Returns the headline for a faster B whose shorter timeout is vetoed. */
const char *veto_headline(const struct change_verdict *verdict);
/* Returns VERDICT_PASS if the only objection to a change concerns a timeout that is too short.
 * In all other cases, returns `otherwise`. So B passes, with a warning, if it is faster because
 * its timeout is too short. B also passes if it is slower because it raises a timeout that was
 * too short in A. */
enum verdict veto_adjust_gate_verdict(const struct change_verdict *verdict, enum verdict otherwise);

/* ---- words.c ---- */

/* The headline that replaces "B IS BETTER" if B's shorter timeout is vetoed. */
#define VETOED_HEADLINE "NOT ADVISED"
/* Appends why a change is WORSE, without a full stop. `before` is the phrase for the old
 * scenario, such as "under A". */
void change_loss_text(const struct change_verdict *verdict, const char *before, struct text *text);
/* Appends the verdict's `reason` and any result that points the other way, without a full stop. */
void change_reason_text(const struct change_verdict *verdict, const char *before,
                        struct text *text);
/* Appends the reason why slower times are judged MIXED, if there is one, without a full stop. */
void change_offset_text(const struct change_verdict *verdict, const char *before,
                        struct text *text);
/* Appends the sentence about one of the verdict's comparisons. Only the deciding comparison can
 * begin with a verdict in capitals, as in "B IS BETTER: failover p99 falls from 2.48 s to 1.67
 * s." */
void change_sentence(const struct change_verdict *verdict, const struct comparison *c,
                     struct text *text);

#endif
