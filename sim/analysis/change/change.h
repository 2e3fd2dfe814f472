/* Decides whether scenario B is better than scenario A. All commands use this verdict. */
#ifndef SIM_ANALYSIS_CHANGE_CHANGE_H
#define SIM_ANALYSIS_CHANGE_CHANGE_H

#include "sim/analysis/batch/needless.h"
#include "sim/analysis/change/criteria.h"
#include "sim/analysis/change/exercise.h"
#include "sim/analysis/change/harms.h"

/* A reason that outranks both the verdict of the harms and the criteria. */
enum change_reason {
    REASON_NONE,
    REASON_TRADED_HARMS, /* B avoids a harm, but has a less serious one or fails a check */
    REASON_OBJECTIVE,    /* only one side meets an objective */
    REASON_NEEDLESS,     /* only one side has too many needless elections */
    REASON_COPIES        /* one side's records count as written with fewer copies */
};

struct change_verdict {
    enum rating rating;
    enum change_reason reason;
    struct text reason_words; /* the reason as text, such as "the objective ... is now met" */
    struct harm_comparison harms;
    struct needless needless[2];    /* rates of A and B, for REASON_NEEDLESS without `too_short` */
    enum rating of_criteria;        /* the verdict of the criteria alone, ignoring harms */
    struct comparison *comparisons; /* one for each criterion */
    uint32_t count;
    /* The criterion that decided `of_criteria`. If nothing changed, it is the first listed one. */
    const struct comparison *deciding;
    const struct comparison *against; /* a criterion that moved the other way, or NULL */
    /* These two fields explain why slower times are judged MIXED: the harms that the slower side
     * avoids, or the reason why the faster side's timeouts are too short. */
    uint32_t avoided;
    struct text too_short;
    bool undecided; /* all of B's runs are undecided, or significantly more than A's */
    struct differences unexercised;
    struct text veto; /* the objection to B's shorter timeout (batch/shorter.h), or empty */
};

/* Compares two sides of finished runs. Side `before` may consist of saved values. `tolerance` is a
 * fraction. */
struct change_verdict change_judge(const struct runs *runs, const struct criteria *criteria,
                                   uint32_t before, uint32_t after, double tolerance);
/* Works like change_judge for one of several faults, but leaves the search for unexercised settings
 * to the caller. */
struct change_verdict change_judge_part(const struct runs *runs, const struct criteria *criteria,
                                        uint32_t before, uint32_t after, double tolerance);
/* Revises a verdict by both sides' objectives, which rank next after safety and lost data. */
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
uint64_t change_seeds_to_settle(const struct change_verdict *verdict);
/* Returns true if runs broke safety and B is also slower. Such runs end early, so shorter times
 * prove nothing, but longer times must not pass. */
bool change_is_unsafe_and_slower(const struct change_verdict *verdict);
/* Returns true if a passing change still has a harm, a veto, or a regression that a gain
 * outweighs. */
bool change_has_caveat(const struct change_verdict *verdict);
void change_close(struct change_verdict *verdict);

/* A comparison of plans[1] with its original, plans[0], that tests a piece of advice as `compare`
 * would. It ignores the veto, unexercised settings, and the scenario's checks, which may describe
 * the very failure being fixed. The scenarios must outlive the trial. */
struct change_trial {
    struct runs runs;
    struct change_verdict verdict;
};
struct change_trial *change_try(const struct scenario *const plans[2], uint64_t first_seed,
                                uint64_t seeds, uint32_t jobs, double tolerance);
void change_trial_free(struct change_trial *trial);

/* Compares two rows of a study like change_judge, but without the veto and without the search for
 * settings that no run exercised. */
struct change_verdict change_between(const struct runs *runs, const struct criteria *criteria,
                                     uint32_t before, uint32_t after, double tolerance);

/* ---- veto.c: what needless elections mean for the verdict ---- */

/* Makes the verdict MIXED if the faster side's timeouts are too short. */
void veto_check_faster_side(struct change_verdict *verdict, const struct scenario *const plans[2]);
/* Fills in `verdict->veto`. A rate of needless elections that rises above the limit makes the
 * verdict WORSE, and the reverse change is BETTER. */
void veto_judge(struct change_verdict *verdict, const struct scenario *before,
                const struct scenario *after);
/* Returns the headline for a faster B whose shorter timeout is vetoed. */
const char *veto_headline(const struct change_verdict *verdict);
/* Returns the gate's verdict, given the verdict `otherwise` that it would have without a veto. A
 * mere warning passes, and so does a necessary increase of the timeout. */
enum verdict veto_gate(const struct change_verdict *verdict, enum verdict otherwise);

/* ---- words.c ---- */

/* The headline that replaces "B IS BETTER" if B's shorter timeout is vetoed. */
#define VETOED_HEADLINE "NOT ADVISED"
/* Appends why a change is WORSE, without a full stop. `before` names the old side, as in "under
 * A". */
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
