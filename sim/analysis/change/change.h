/* Is B better than A? Every command takes its answer from here. */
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
    enum worth worth;
    enum change_reason reason;
    struct text reason_words; /* "the objective ... is now met (3 s instead of 9 s)" */
    struct harm_comparison harms;
    struct needless needless[2];    /* of A and B, for REASON_NEEDLESS without `too_short` */
    enum worth of_criteria;         /* the answer without harms */
    struct comparison *comparisons; /* one for each criterion */
    uint32_t count;
    /* The criterion that `of_criteria` rests on; for SAME, the first that is listed. */
    const struct comparison *decider;
    const struct comparison *against; /* changed the other way, or NULL */
    /* What makes slower times MIXED: the harms that the slower side avoids, or the reason why the
     * faster side's timeouts are too short. */
    uint32_t avoided;
    struct text too_short;
    bool undecided; /* all runs of B are, or significantly more than of A */
    struct differences unexercised;
    struct text veto; /* the objection to B's shorter timeout (batch/shorter.h), or empty */
};

/* Compares two sides of finished runs. `before` may be saved values. `tolerance` is a share. */
struct change_verdict change_judge(const struct runs *runs, const struct criteria *criteria,
                                   uint32_t before, uint32_t after, double tolerance);
/* The same for one of several faults. The caller looks for settings that no fault exercised. */
struct change_verdict change_judge_part(const struct runs *runs, const struct criteria *criteria,
                                        uint32_t before, uint32_t after, double tolerance);
/* Revises a verdict by both sides' objectives, which rank next after safety and lost data. */
void change_weigh_objectives(struct change_verdict *verdict, const struct objective_answers *before,
                             const struct objective_answers *after);
/* Adds the setting that gives another scenario the objectives of this one, which must have some. */
void objectives_setting(const struct scenario *scenario, struct text *setting);
/* PASS, EXPECTATION for a change for the worse, or UNDECIDED. A veto alone does not fail it. */
enum verdict change_gate(const struct change_verdict *verdict);
/* The number of seeds with which a gate should try once more; 0: none within reach would help. */
uint64_t change_seeds_to_settle(const struct change_verdict *verdict);
/* Runs that break safety end early, so their times prove nothing; but longer ones do not pass. */
bool change_is_unsafe_and_slower(const struct change_verdict *verdict);
/* Does it pass, but with a harm, a veto, or a loss that a gain outweighs? */
bool change_has_caveat(const struct change_verdict *verdict);
void change_close(struct change_verdict *verdict);

/* For advice: plans[1] against its original plans[0], as `compare` judges them on these seeds.
 * Left out are the veto, settings that no run exercised, and the scenario's checks, which may
 * describe the very failure that is cured. The scenarios must outlive it. */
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
void veto_weigh(struct change_verdict *verdict, const struct scenario *const plans[2]);
/* Fills in `verdict->veto`. A rate of needless elections that rises above the limit makes the
 * verdict WORSE, and the reverse change is BETTER. */
void veto_judge(struct change_verdict *verdict, const struct scenario *before,
                const struct scenario *after);
/* The headline for a faster B whose shorter timeout is vetoed. */
const char *veto_headline(const struct change_verdict *verdict);
/* The gate's answer, given what it would be without a veto. A mere warning passes, and so does a
 * longer timeout that is needed. */
enum verdict veto_gate(const struct change_verdict *verdict, enum verdict otherwise);

/* ---- words.c ---- */

/* What stands for "B IS BETTER" if B's shorter timeout is vetoed. */
#define VETOED_HEADLINE "NOT ADVISED"
/* Adds why a change is WORSE, without a full stop. `before` is "under A". */
void change_loss_text(const struct change_verdict *verdict, const char *before, struct text *text);
/* Adds the verdict's `reason` and what speaks against it, without a full stop. */
void change_reason_text(const struct change_verdict *verdict, const char *before,
                        struct text *text);
/* Adds what makes slower times MIXED, if anything does, without a full stop. */
void change_offset_text(const struct change_verdict *verdict, const char *before,
                        struct text *text);
/* The sentence about one of its comparisons. Only that of the decider can begin with a verdict in
 * capitals: "B IS BETTER: failover p99 falls from 2.48 s to 1.67 s." */
void change_sentence(const struct change_verdict *verdict, const struct comparison *c,
                     struct text *text);

#endif
