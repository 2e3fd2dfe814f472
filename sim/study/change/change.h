/* Decides whether B (the changed scenario) is better than A (the original scenario). All commands
 * use this verdict. */
#ifndef SIM_STUDY_CHANGE_CHANGE_H
#define SIM_STUDY_CHANGE_CHANGE_H

#include "sim/study/change/criteria.h"
#include "sim/study/change/exercise.h"
#include "sim/study/change/harms.h"
#include "sim/study/change/risks.h"
#include "sim/study/needless/needless.h"
#include "sim/study/stability/stability.h"

/* A reason that overrides the verdict from comparing the harms and metrics of A (the original
 * scenario) and B (the changed one). */
enum change_reason {
    REASON_NONE,
    REASON_TRADED_HARMS, /* B avoids a harm, but has a less serious one or fails a check */
    REASON_OBJECTIVE,    /* only one of A and B meets an objective */
    /* B changes the risk that healthy leaders are replaced; see weigh_timeout_risk. */
    REASON_NEEDLESS,
    REASON_RARE_HEARTBEATS, /* only B has an idle_leader_warning */
    /* One of A and B stores a write on fewer replicas than the other before acknowledging it. */
    REASON_COPIES,
    REASON_FAILED_REQUESTS, /* B would pass, but more of its requests fail */
    REASON_UNLIKE_MODELS,   /* only one side's preset leaves out a part of clients' waits */
    REASON_CUT_SHORT,       /* B seems slower, but some of A's runs stopped in an outage */
    REASON_UNSTABLE,        /* see change_weigh_stability */
    REASON_WAITING /* B would pass, but its wait for a healthy cluster may have improved a metric */
};

struct change_verdict {
    enum rating rating;
    enum change_reason reason;
    struct text reason_words; /* the reason as text, such as "the objective ... is now met" */
    /* For REASON_OBJECTIVE: one that only B meets, and one that only A meets. Either may be empty.
     */
    struct subject gained, missed;
    struct harm_comparison harms;
    /* How often A (the original scenario) and B (the changed one) replace a healthy leader. The
     * rates are filled in only if `reason` is REASON_NEEDLESS and `too_short` is empty. If
     * `too_short` is not empty, that text is the evidence instead. */
    struct needless needless[2];
    /* The rating from the compared metrics alone, such as failover time. It ignores harms. */
    enum rating of_criteria;
    struct comparison *comparisons; /* one for each compared metric */
    uint32_t count;
    /* The comparison of the metric that decided `of_criteria`. If no metric changed, it is the
     * comparison of the first printed metric. */
    const struct comparison *deciding;
    const struct comparison *against;  /* a metric that moved the other way, or NULL */
    const struct comparison *failures; /* the share of failed requests, or NULL */
    /* Two reasons why a slower scenario is rated MIXED rather than WORSE. `avoided` is the bit set
     * of the harms that the slower one avoids. `too_short` explains why the faster one's timeouts
     * are too short. */
    uint32_t avoided;
    struct text too_short;
    /* True if the changed scenario's runs are all undecided, or are undecided significantly more
     * often than the original's. A run is undecided if, for example, its fault hit nothing. */
    bool undecided;
    /* The changed settings that no run put to the test, and then the risks (risks.h). */
    struct differences unexercised;
    bool has_risky_settings, loses_redundancy;
    bool loses_pause;      /* see `warns` in struct stability_change */
    struct text unguarded; /* see struct risks */
    /* Explains why the changed scenario's shorter timeout is too risky to recommend
     * (needless/shorter.h). Empty if there is no such risk. */
    struct text veto;
    struct stability stability[2];
    struct text pauses; /* sentences on what shorter timers cost, if stability is not the reason */
};

/* How far a judgement goes. Each level includes those before it. */
enum change_depth {
    JUDGE_RUNS,    /* harms, times and acknowledgements, as between the rows of a study */
    JUDGE_MARGINS, /* whether the faster side's timeouts are too short */
    JUDGE_RISKS,   /* undecided runs and needless elections */
    JUDGE_SETTINGS /* changed settings that no run tested, and risks */
};

struct change_request {
    const struct runs *runs; /* finished */
    const struct criteria *criteria;
    uint32_t before, after; /* sides; `before` may be values saved in a baseline */
    double tolerance;       /* a fraction */
    enum change_depth depth;
    const struct objective_answers *objectives[2]; /* of both sides, or NULL to ignore them */
    bool with_paired_median;                       /* see judges_paired_median */
    const struct risks *risks; /* if the sides cannot tell them, as with a baseline; else NULL */
};
struct change_verdict judge_change(const struct change_request *request);
/* Returns true if a further objective that only A meets would make B worse. */
bool change_yields_to_objective(const struct change_verdict *verdict);
/* Returns true if more seeds may decide a comparison or an objective that these runs leave open. */
bool change_needs_seeds(const struct change_request *request);
/* Returns "objectives=JSON", where JSON is this scenario's objectives. Applying that text to
 * another scenario, as --set does, gives it the same objectives. `scenario` must have
 * objectives. */
const char *objectives_as_setting(const struct scenario *scenario);
/* Returns the result of a CI gate for this change. The result is VERDICT_EXPECTATION if the change
 * is worse, VERDICT_UNDECIDED if it is mixed or inconclusive, and normally VERDICT_PASS otherwise.
 * change_is_unsafe_and_slower and pass_if_only_issue_is_timeout make exceptions. A warning about a
 * risky shorter timeout does not by itself fail the gate. */
enum verdict change_gate(const struct change_verdict *verdict);
/* Returns true if B (the changed scenario) breaks safety, though not significantly more often than
 * A (the original scenario), and is also slower. A run that breaks safety ends early, so a faster B
 * would prove nothing, but a slower B must not pass. */
bool change_is_unsafe_and_slower(const struct change_verdict *verdict);
/* Returns true if the share of failed requests rose by more than the tolerance in percentage
 * points. No gain outweighs that. */
bool change_fails_far_more_requests(const struct change_verdict *verdict);
/* Returns true if one side keeps data offline that the other destroys. People must weigh that,
 * whatever the rating is. */
bool change_trades_data(const struct change_verdict *verdict);
/* Returns true if the change alters a dangerous setting or reduces redundancy. */
bool change_has_risk(const struct change_verdict *verdict);
/* Returns true if a change has a risky shorter timeout, or a regression that a gain outweighs. */
bool change_has_cost(const struct change_verdict *verdict);
/* Returns true if a passing change deserves a warning: for a cost, a harm or a failed check. */
bool change_has_caveat(const struct change_verdict *verdict);
/* Replaces the verdict's reason, and copies the words. */
void change_set_reason(struct change_verdict *verdict, enum change_reason reason,
                       const char *words);
void change_close(struct change_verdict *verdict);

/* A trial of a suggested change: compares the changed scenario, plans[1], with the original,
 * plans[0], as `compare` would. The trial ignores three things: the timeout risks that
 * weigh_timeout_risk finds, changed settings that no run tested, and the scenario's checks. The
 * checks may expect the very failure that is being fixed. The scenarios must outlive the trial.
 * Of `allowed`, only `share` and `with_paired_median` are used. */
struct change_trial {
    struct runs *runs;
    struct change_verdict verdict;
};
struct change_trial *run_change_trial(const struct scenario *const plans[2],
                                      struct seeds_request seeds, struct tolerance allowed);
void change_trial_free(struct change_trial *trial);

/* ---- veto.c: timeouts that are so short that healthy leaders are replaced ---- */

/* These steps of judge_change take the rating so far, note their reason in `verdict`, and return
 * the new rating. */

/* MIXED if the faster scenario's timeouts are too short. */
enum rating weigh_timeout_margin(struct change_verdict *verdict, enum rating rating,
                                 const struct scenario *const plans[2]);
/* If `after` shortens a timeout and that is too risky (needless/shorter.h), explains why in
 * `verdict->veto`. WORSE if the rate of needless elections rises above needless_limit. It can be
 * BETTER if a rate that was too high falls. */
enum rating weigh_timeout_risk(struct change_verdict *verdict, enum rating rating,
                               const struct scenario *before, const struct scenario *after);
/* A gate's last step. It measures all figures for the user's own Raft, and the pause for shorter
 * timers; other changes are left to the standard faults. `saved` is as for stability_compare. */
void change_weigh_stability(struct change_verdict *verdict, const struct scenario *const plans[2],
                            const struct stability *saved, struct stability_request request);
/* In objectives.c. Newly missing an objective is normally WORSE, and newly meeting all is BETTER.
 * Only safety, data loss and changed acknowledgements matter more. */
enum rating weigh_objectives(struct change_verdict *verdict, enum rating rating,
                             const struct objective_answers *before,
                             const struct objective_answers *after);

/* Lets a change pass a CI gate if its only drawback comes from the choice of timeout. Returns
 * VERDICT_PASS in two cases, and `otherwise` in all others:
 * - The changed scenario is faster because its timeout is too short. That earns only a warning.
 * - The changed scenario is slower because it raises a timeout that was too short. */
enum verdict pass_if_only_issue_is_timeout(const struct change_verdict *verdict,
                                           enum verdict otherwise);

/* ---- words.c ---- */

struct subject subject_of_comparison(const struct comparison *c);
/* Returns what the verdict's `reason` is about, which is empty for REASON_NONE. */
struct subject change_reason_subject(const struct change_verdict *verdict);

/* The next two return judgements without a word, whose reasons have no full stop. `before` is the
 * phrase for the old scenario, such as "under A". */

/* Returns why a change is WORSE. */
struct judgement describe_change_loss(const struct change_verdict *verdict, const char *before);
/* Returns the verdict's `reason` and any result that points the other way. */
struct judgement describe_change_reason(const struct change_verdict *verdict, const char *before);
/* Returns what offsets the slower scenario's longer times, and so makes the verdict MIXED: a harm
 * that the slower scenario avoids, or the faster scenario's risky timeout. Returns "" if
 * neither applies. There is no full stop. */
const char *change_offset_text(const struct change_verdict *verdict, const char *before);
/* Returns "The tolerance is 5 %." if the change is worse because a value exceeds that. */
const char *change_tolerance_text(const struct change_verdict *verdict);
/* Returns what one of the verdict's comparisons found, such as "failover p99 falls from 2.48 s to
 * 1.67 s." */
const char *change_finding_text(const struct change_verdict *verdict, const struct comparison *c);
/* The same after its rating, such as "Better: ". */
const char *change_sentence(const struct change_verdict *verdict, const struct comparison *c);

#endif
