/* Revises the verdict on a change to account for needless elections and for timeouts that are
 * too short. */
#include <math.h>

#include "sim/analysis/batch/shorter.h"
#include "sim/analysis/change/change.h"

/* Makes the verdict MIXED if the faster scenario owes its speed to a timeout that is too short
 * for its own delays. Such a timeout causes needless elections, which are too rare to show in these
 * runs. */
void veto_check_faster_side(struct change_verdict *verdict, const struct scenario *const plans[2])
{
    bool faster = verdict->rating == RATING_BETTER; /* 1 if B is faster, 0 if A is */
    if ((verdict->rating != RATING_BETTER && verdict->rating != RATING_WORSE) ||
        verdict->harms.verdict == verdict->rating || !verdict->deciding->tolerance.title ||
        isinf(faster ? verdict->deciding->gain : verdict->deciding->loss))
        return;
    if (tightens_timers(plans[!faster], plans[faster]) &&
        timers_are_too_tight(plans[faster], plans[!faster], &verdict->too_short))
        verdict->rating = RATING_MIXED;
}

static void set_verdict_from_needless_rates(struct change_verdict *verdict, enum rating rating,
                                            const struct needless *before,
                                            const struct needless *after, double limit)
{
    struct text *words = &verdict->reason_words;
    verdict->rating = rating;
    verdict->reason = REASON_NEEDLESS;
    verdict->needless[0] = *before;
    verdict->needless[1] = *after;
    text_clear(&verdict->too_short);
    text_clear(words);
    text_add(words, "needless elections per month %s from ",
             rating == RATING_WORSE    ? "rise"
             : rating == RATING_UNSURE ? "may rise"
                                       : "fall");
    needless_rate_text(before, words);
    text_add(words, " to ");
    needless_rate_text(after, words);
    text_add(words, " (limit: %s)", per_month(limit).text);
    if (rating == RATING_WORSE && *after->cause)
        text_add(words, ", mostly due to %s", after->cause);
}

/* Returns true if B has a drawback other than the slower failover that comes with a longer
 * timeout. Fewer needless elections cannot make up for such a drawback. */
static bool has_cost_beyond_longer_timeout(const struct change_verdict *verdict,
                                           const struct scenario *before,
                                           const struct scenario *after)
{
    const struct comparison *deciding = verdict->deciding;
    return verdict->reason || verdict->harms.verdict != RATING_SAME || !deciding->tolerance.title ||
           isinf(deciding->loss) || deciding->rates[RATE_UNENDED].sure == RATING_WORSE ||
           (verdict->rating != RATING_SAME && !tightens_timers(after, before));
}

/* Returns true if B gives up more speed than avoiding needless elections requires. Either B's
 * timeout is far longer than necessary, or B is still slower when A is given the same timers. */
static bool is_slower_than_needed(const struct change_verdict *verdict,
                                  const struct scenario *before, const struct scenario *after)
{
    if (timeouts_are_excessive(before, after))
        return true;
    if (verdict->rating == RATING_SAME)
        return false;
    const struct runs *runs = verdict->harms.runs;
    struct scenario retimed;
    bool slower = !variant_with_timers_of(&retimed, before, after);
    if (!slower) {
        const struct scenario *const plans[2] = {&retimed, after};
        struct change_trial *rest = change_try(plans, runs->first, runs->done, runs->jobs,
                                               verdict->deciding->tolerance.share);
        slower = change_gate(&rest->verdict) != VERDICT_PASS;
        change_trial_free(rest);
    }
    scenario_close(&retimed);
    return slower;
}

static void adjust_for_needless_elections(struct change_verdict *verdict,
                                          const struct scenario *before,
                                          const struct scenario *after)
{
    if (verdict->rating == RATING_WORSE)
        return;
    struct needless rates[2];
    bool may_gain =
        verdict->rating != RATING_BETTER && !has_cost_beyond_longer_timeout(verdict, before, after);
    enum needless_trend trend = needless_compare(before, after, may_gain, rates);
    if (trend == NEEDLESS_RISE || trend == NEEDLESS_MAY_RISE) {
        set_verdict_from_needless_rates(verdict,
                                        trend == NEEDLESS_RISE ? RATING_WORSE : RATING_UNSURE,
                                        &rates[0], &rates[1], needless_limit(after));
        return;
    }
    bool gains =
        trend == NEEDLESS_FALL || (may_gain && verdict->too_short.count && timeouts_suffice(after));
    if (!gains || is_slower_than_needed(verdict, before, after))
        return;
    if (trend == NEEDLESS_FALL) {
        set_verdict_from_needless_rates(verdict, RATING_BETTER, &rates[0], &rates[1],
                                        needless_limit(after));
    } else {
        verdict->reason = REASON_NEEDLESS;
        text_add(&verdict->reason_words, "the old timers leave too little margin. %.*s",
                 (int)verdict->too_short.count - 1, text_of(&verdict->too_short));
    }
}

/* Stores any objection to B's shorter timeout, and revises the verdict if the rate of needless
 * elections changes. */
void veto_judge(struct change_verdict *verdict, const struct scenario *before,
                const struct scenario *after)
{
    if (!shorter_is_vetoed(before, after, &verdict->veto) && verdict->of_criteria == RATING_BETTER)
        text_add(&verdict->veto, "%s", text_of(&verdict->too_short));
    const struct rate *broken = &verdict->deciding->rates[RATE_BROKEN];
    if (!broken->sides[0].hits && !broken->sides[1].hits)
        adjust_for_needless_elections(verdict, before, after);
}

/* Returns the headline for a B that is faster only with a timeout that is not advised. */
const char *veto_headline(const struct change_verdict *verdict)
{
    const struct harm_comparison *harms = &verdict->harms;
    bool only_untested = !verdict->too_short.count && harms->verdict != RATING_BETTER &&
                         delays_are_placeholders(harms->runs->sides[harms->sides[0]].plan);
    return only_untested ? "FASTER ON ASSUMED DELAYS" : VETOED_HEADLINE;
}

/* Returns VERDICT_PASS if the only objection concerns a timeout that is too short. In all other
 * cases, returns `otherwise`. */
enum verdict veto_adjust_gate_verdict(const struct change_verdict *verdict, enum verdict otherwise)
{
    bool accepted = verdict->reason ? verdict->reason == REASON_NEEDLESS
                                    : verdict->of_criteria == RATING_BETTER;
    return verdict->too_short.count && accepted && !verdict->undecided &&
                   !verdict->unexercised.count
               ? VERDICT_PASS
               : otherwise;
}
