#include "sim/explain/advice/reject.h"

#include "sim/study/needless/shorter.h"
#include "sim/study/sides/deposed.h"

/* A fix must prevent a safety violation in at least this many runs, or its success may be luck. */
enum { BROKEN_LEAST = 5 };

bool shortens_timeout_too_much(struct advice *advice, const struct fix *fix, bool cheaply)
{
    struct scenario changed = {0};
    const char *why = NULL;
    if (fix->traits & NEEDS_DELAYS && delays_are_placeholders(&advice->scenario))
        why = placeholders_text(&advice->scenario);
    else if (fix->shortens && apply_variant(&fix->variant, &advice->scenario, &changed))
        why = (cheaply ? why_shorter_is_ruled_out : why_shorter_is_vetoed)(&advice->scenario,
                                                                           &changed);
    if (!advice->why_not_shorter)
        advice->why_not_shorter = why;
    scenario_close(&changed);
    return why != NULL;
}

bool is_safe_improvement(const struct fix_result *judgement)
{
    return judgement->level != LEVEL_SAME && judgement->added == HARM_COUNT &&
           !judgement->single_voter && !judgement->other_faults;
}

bool is_fix_redundant(const struct fixes *fixes, const struct fix *fix)
{
    for (size_t i = 0; i < fixes->count; i++) {
        const struct fix *other = &fixes->items[i];
        bool shares = fixes_share_a_kind(fix, other);
        struct fix_result alone = other->judgement;
        if (alone.added == fix->judgement.added) /* the pair is no safer */
            alone.added = HARM_COUNT;
        bool does_as_much = !other->second && is_safe_improvement(&alone) &&
                            other->judgement.level <= fix->judgement.level &&
                            other->judgement.left >= fix->judgement.left &&
                            other->judgement.remaining <= fix->judgement.remaining + 1;
        if (other != fix && (fix->second || !other->second) &&
            ((shares && (other->helps || (fix->second && does_as_much))) ||
             (other->helps && other->lengthens && fix->lengthens)))
            return true;
    }
    return false;
}

/* Returns true if the fix adds a harm that is more serious than every harm of the run without the
 * fix. The rank of the long-outage harm varies from run to run. So use the ranking of `before` for
 * both runs, or a mere change of rank would look like a new harm. */
static bool adds_more_serious_harm(const struct score *after, const struct score *before)
{
    return harms_most_serious(before->harms | after->harms, before->outweighed) !=
           harms_most_serious(before->harms, before->outweighed);
}

bool reduces_harm(const struct advice *advice, const struct fix *fix)
{
    const struct fix_result *judgement = &fix->judgement;
    const struct score *after = fix->variant.scores, *before = advice->before.scores;
    bool gone = judgement->level == LEVEL_GONE;
    /* The added seeds may have left one voter. They cannot change `other_faults`, which describes
     * the original seed and was tested before. */
    if (judgement->level == LEVEL_SAME || judgement->single_voter ||
        adds_more_serious_harm(after, before) ||
        after->amount > comparable_baseline(&advice->trials.goal, before, after).amount)
        return false;
    if (advice->trials.goal.harm == HARM_safety)
        return judgement->better >= min_u64(BROKEN_LEAST, advice->trials.count / 2);
    if (fix->traits & LOSES_SERVER && !gone && judgement->left == advice->trials.goal.harm)
        return false;
    return judgement->seeds || (gone && !after->unended_ns && !(fix->traits & TIMERS));
}

bool fails_late_in_fault(struct advice *advice, const struct fix *fix)
{
    struct fix late = {.variant = fix->late, .traits = fix->traits};
    if (!late.variant.sets.count)
        return false;
    trials_run(&advice->trials, &late.variant, 1);
    const struct fix_result result = judge_fix(&advice->trials, &advice->before, &late);
    const struct score *early = fix->variant.scores, *after = late.variant.scores;
    uint64_t allowed_ns = fix->waited_ns + max_u64(early->wait_ns, early->failover_ns);
    bool ends_nothing = fix->waited_ns && after->wait_ns > allowed_ns &&
                        !falls_by_a_tenth(advice->before.scores->wait_ns, after->wait_ns);
    advice->untried += !after->decided;
    return result.other_faults || result.added != HARM_COUNT || ends_nothing ||
           after->harms & ~early->harms & HARMS_OF_OPEN_OUTAGE;
}

bool deposes_leaders(struct advice *advice, const struct fix *fix)
{
    struct deposals deposals = {0};
    if (advice->trials.goal.harm == HARM_safety)
        return false;
    for (uint32_t i = 0; fix->shortens && i < fix->variant.tried; i++)
        deposals_add(&deposals, advice->before.scores[i].deposed, fix->variant.scores[i].deposed);
    return deposals.more > 0 || shortens_timeout_too_much(advice, fix, false);
}

/* Returns a harm that clearly more runs have after the change, or HARM_COUNT. As in judge_fix, the
 * side effects of an earlier harm are not new. */
static enum harm_id find_more_frequent_harm(const struct change_trial *trial)
{
    const struct harm_comparison *harms = &trial->verdict.harms;
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        uint64_t without = 0, with = harms->rows[id].runs[1];
        for (uint64_t job = 0; job < harms->seeds; job++) {
            uint32_t had = trial->runs->sides[0].facts[job].account.harms;
            without += harms_have(harms_not_new_after(had), id);
        }
        if (!harms_have(HARMS_OF_SCENARIO, id) && is_more_frequent(id, without, with, harms->seeds))
            return id;
    }
    return HARM_COUNT;
}

const char *why_trial_rejects_fix(const struct change_trial *trial, const struct goal *goal,
                                  const struct fix *fix)
{
    if (trial->verdict.rating == RATING_WORSE)
        return describe_change_loss(&trial->verdict, "without it").reason;
    /* The verdict may excuse a lesser harm, but a fix that leaves the main harm has no excuse. */
    if (goal->harm == HARM_COUNT || fix->judgement.left != goal->harm)
        return NULL;
    enum harm_id added = find_more_frequent_harm(trial);
    return added == HARM_COUNT ? NULL
                               : harm_change_text(&trial->verdict.harms, added, "without it");
}
