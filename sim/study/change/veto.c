/* Revises the verdict on a change to account for timeouts that are too short. Such timeouts cause
 * needless elections, in which a healthy leader is replaced. */
#include <math.h>
#include <string.h>

#include "sim/show/notes.h"
#include "sim/study/change/change.h"
#include "sim/study/needless/shorter.h"

enum rating weigh_timeout_margin(struct change_verdict *verdict, enum rating rating,
                                 const struct scenario *const plans[2])
{
    /* A timeout that is too short causes needless elections, which are too rare to show in these
     * runs. */
    bool faster = rating == RATING_BETTER; /* 1 if B is faster, 0 if A is */
    if ((rating != RATING_BETTER && rating != RATING_WORSE) || verdict->harms.verdict == rating ||
        !verdict->deciding->tolerance.title ||
        isinf(faster ? verdict->deciding->gain : verdict->deciding->loss) ||
        !tightens_timers(plans[!faster], plans[faster]))
        return rating;
    const char *why = why_timers_are_tight(plans[faster], plans[!faster]);
    if (why)
        text_add(&verdict->too_short, "%s", why);
    return why ? RATING_MIXED : rating;
}

/* Returns `rating`, and gives as the reason how the rate of needless elections changes.
 * `limit` is the allowed number of such elections per day. */
static enum rating rated_by_needless_elections(struct change_verdict *verdict, enum rating rating,
                                               const struct needless *before,
                                               const struct needless *after, double limit)
{
    verdict->needless[0] = *before;
    verdict->needless[1] = *after;
    text_clear(&verdict->too_short);
    const char *verb = rating == RATING_WORSE    ? "rise"
                       : rating == RATING_UNSURE ? "may rise"
                                                 : "fall";
    bool is_bound = rating == RATING_BETTER && after->method == NEEDLESS_UNKNOWN &&
                    isfinite(after->bounds.high);
    const char *to = is_bound ? str("at most %s", per_month(after->bounds.high))
                              : needless_rate_text(after, true);
    const char *cause =
        IF(rating == RATING_WORSE && *after->cause, ", mostly due to %s", after->cause);
    change_set_reason(verdict, REASON_NEEDLESS,
                      str("needless elections per month %s from %s to %s (limit: %s)%s", verb,
                          needless_rate_text(before, true), to, per_month(limit), cause));
    return rating;
}

/* Returns true if scenario `after` may have a drawback other than slower failover from a longer
 * timeout. Slower failover is a fair price for replacing healthy leaders less often, but other
 * drawbacks are not. */
static bool has_cost_beyond_longer_timeout(const struct change_verdict *verdict, enum rating rating,
                                           const struct scenario *before,
                                           const struct scenario *after)
{
    const struct comparison *deciding = verdict->deciding;
    return verdict->reason || verdict->harms.verdict != RATING_SAME || !deciding->tolerance.title ||
           isinf(deciding->loss) || deciding->rates[RATE_UNENDED].sure == RATING_WORSE ||
           (rating != RATING_SAME && !tightens_timers(after, before));
}

/* Returns true if scenario `after` is slower than it must be to stop replacing healthy leaders.
 * That is so if its timeout is far longer than necessary, or if it is still slower when `before` is
 * given the same timers. */
static bool is_slower_than_needed(const struct change_verdict *verdict, enum rating rating,
                                  const struct scenario *before, const struct scenario *after)
{
    if (timeouts_are_excessive(before, after))
        return true;
    if (rating == RATING_SAME)
        return false;
    const struct runs *runs = verdict->harms.runs;
    struct scenario retimed;
    bool slower = !copy_scenario_with_timers_of(&retimed, before, after);
    if (!slower) {
        const struct scenario *const plans[2] = {&retimed, after};
        struct change_trial *rest = run_change_trial(
            plans, (struct seeds_request){runs->first, runs->done, .jobs = runs->jobs},
            verdict->deciding->tolerance);
        slower = change_gate(&rest->verdict) != VERDICT_PASS;
        change_trial_free(rest);
    }
    scenario_close(&retimed);
    return slower;
}

/* Overrides the verdict if the change affects how often a healthy leader is replaced (a needless
 * election). A rise above the allowed rate makes the verdict WORSE. A fall from above that rate
 * makes it BETTER, unless `after` has another drawback or is slower than necessary. A verdict that
 * is already WORSE is not changed. */
static enum rating weigh_needless_elections(struct change_verdict *verdict, enum rating rating,
                                            const struct scenario *before,
                                            const struct scenario *after)
{
    if (rating == RATING_WORSE)
        return rating;
    if (*idle_leader_warning(after) && !*idle_leader_warning(before)) {
        change_set_reason(verdict, REASON_RARE_HEARTBEATS,
                          "heartbeats are now too rare for an idle cluster to keep its leader");
        return RATING_UNSURE;
    }
    struct needless rates[2];
    bool may_gain =
        rating != RATING_BETTER && !has_cost_beyond_longer_timeout(verdict, rating, before, after);
    enum needless_trend trend = compare_needless_elections(before, after, may_gain, rates);
    if (trend == NEEDLESS_RISE || trend == NEEDLESS_MAY_RISE)
        return rated_by_needless_elections(verdict,
                                           trend == NEEDLESS_RISE ? RATING_WORSE : RATING_UNSURE,
                                           &rates[0], &rates[1], needless_limit(after));
    bool gains =
        trend == NEEDLESS_FALL || (may_gain && verdict->too_short.count && timeouts_suffice(after));
    if (!gains || is_slower_than_needed(verdict, rating, before, after))
        return rating;
    if (trend == NEEDLESS_FALL)
        return rated_by_needless_elections(verdict, RATING_BETTER, &rates[0], &rates[1],
                                           needless_limit(after));
    change_set_reason(verdict, REASON_NEEDLESS,
                      str("the old timers leave too little margin. %.*s",
                          (int)verdict->too_short.count - 1, text_of(&verdict->too_short)));
    return rating;
}

enum rating weigh_timeout_risk(struct change_verdict *verdict, enum rating rating,
                               const struct scenario *before, const struct scenario *after)
{
    const char *why = why_shorter_is_vetoed(before, after);
    if (why || verdict->of_criteria == RATING_BETTER)
        text_add(&verdict->veto, "%s", why ? why : text_of(&verdict->too_short));
    const struct rate *broken = &verdict->deciding->rates[RATE_BROKEN];
    return broken->sides[0].hits || broken->sides[1].hits
               ? rating
               : weigh_needless_elections(verdict, rating, before, after);
}

void change_weigh_stability(struct change_verdict *verdict, const struct scenario *const plans[2],
                            const struct stability *saved, struct stability_request request)
{
    request.figures = scenario_runs_user_raft(plans[1]) ? STABILITY_ALL : 1U << STABILITY_CUT;
    if (tightens_timers(plans[0], plans[1]))
        request.figures |= 1U << STABILITY_PAUSE;
    const struct stability_change change =
        stability_compare(plans, saved, text_of(&verdict->veto), &request);
    /* The gate also reads the figures, so it is asked first. */
    bool decides = change.gate < change_gate(verdict);
    memcpy(verdict->stability, change.sides, sizeof change.sides);
    verdict->loses_pause = change.warns;
    if (decides) {
        verdict->rating = change.gate == VERDICT_UNDECIDED ? RATING_UNSURE : RATING_WORSE;
        change_set_reason(
            verdict, REASON_UNSTABLE,
            str_lower_initial(str("%.*s", (int)strlen(change.words) - 1, change.words)));
    } else {
        text_add(&verdict->pauses, "%s", change.words);
    }
}

enum verdict pass_if_only_issue_is_timeout(const struct change_verdict *verdict,
                                           enum verdict otherwise)
{
    bool accepted = verdict->reason ? verdict->reason == REASON_NEEDLESS
                                    : verdict->of_criteria == RATING_BETTER;
    return verdict->too_short.count && accepted && !verdict->undecided &&
                   !verdict->unexercised.count
               ? VERDICT_PASS
               : otherwise;
}
