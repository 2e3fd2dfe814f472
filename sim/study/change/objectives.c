/* Revises the verdict on a change according to both scenarios' objectives. */
#include <string.h>

#include "sim/base/json.h"
#include "sim/show/objectives.h"
#include "sim/study/change/change.h"

/* Returns true if both results are for the same objective with the same limit. */
static bool same_limit(const struct objective_answer *one, const struct objective_answer *other)
{
    return strcmp(one->objective->text, other->objective->text) == 0 &&
           one->limit->op == other->limit->op && one->limit->number == other->limit->number;
}

/* Describes the first objective that clearly flipped between met and missed and is now in `state`.
 * Returns "" if there is none, and otherwise sets `subject`. */
static const char *describe_flipped_objective(const struct objective_answers *before,
                                              const struct objective_answers *after,
                                              enum objective_state state, struct subject *subject)
{
    for (uint32_t i = 0; i < after->count; i++)
        for (uint32_t j = 0; j < before->count; j++) {
            const struct objective_answer *now = &after->items[i];
            const struct objective_answer *old = &before->items[j];
            if (now->state != state || old->state == state || old->state == OBJECTIVE_UNDECIDED ||
                now->too_close || old->too_close || !same_limit(now, old))
                continue;
            *subject = subject_of_objective(NULL, now);
            const struct objective_answer *missed = state == OBJECTIVE_MISSED ? now : old;
            return str("the objective %s is now %s%s (%s instead of %s%s%s)",
                       objective_name_text(now), objective_state_name(state),
                       now == missed ? objective_notes_text(now) : "", now->value_text,
                       old->value_text, IF(missed->runs > 1, " in the worst run"),
                       IF(*summed_text(now->objective), ", %s", summed_text(now->objective)));
        }
    return "";
}

static bool meets_all_objectives(const struct objective_answers *answers)
{
    for (uint32_t i = 0; i < answers->count; i++)
        if (answers->items[i].state != OBJECTIVE_MET)
            return false;
    return true;
}

/* Returns the worst of the ratings for broken safety, lost data and dropped records. */
static enum rating data_safety_verdict(const struct harm_comparison *harms)
{
    return rating_worst(
        rating_worst(harms->rows[HARM_safety].rating, harms->rows[HARM_data_lost].rating),
        harms->rows[HARM_records_dropped].rating);
}

/* Returns the rating for a changed scenario that meets an objective that the original missed.
 * Meeting the objective outweighs a slowdown, such as a longer failover. It does not outweigh a
 * worse harm, more unfinished outages, or a regression in a metric given with --metric. */
static enum rating verdict_if_objective_gained(const struct change_verdict *verdict)
{
    const struct comparison *deciding = verdict->deciding;
    if (verdict->harms.verdict == RATING_WORSE ||
        deciding->rates[RATE_UNENDED].sure == RATING_WORSE ||
        (!deciding->tolerance.title && deciding->verdict == RATING_WORSE))
        return RATING_MIXED;
    bool unsure =
        verdict->harms.verdict == RATING_UNSURE || verdict->undecided || verdict->unexercised.count;
    return unsure ? RATING_UNSURE : RATING_BETTER;
}

static bool data_outranks_objectives(const struct change_verdict *verdict)
{
    return data_safety_verdict(&verdict->harms) == RATING_WORSE ||
           verdict->harms.acks.rating != RATING_SAME ||
           verdict->deciding->rates[RATE_BROKEN].sides[1].hits;
}

bool change_yields_to_objective(const struct change_verdict *verdict)
{
    return verdict->reason != REASON_OBJECTIVE && !data_outranks_objectives(verdict) &&
           data_safety_verdict(&verdict->harms) != RATING_BETTER;
}

enum rating weigh_objectives(struct change_verdict *verdict, enum rating so_far,
                             const struct objective_answers *before,
                             const struct objective_answers *after)
{
    enum rating data = data_safety_verdict(&verdict->harms);
    if (data_outranks_objectives(verdict))
        return so_far;
    const char *gained = describe_flipped_objective(before, after, OBJECTIVE_MET, &verdict->gained);
    const char *lost =
        describe_flipped_objective(before, after, OBJECTIVE_MISSED, &verdict->missed);
    enum rating rating = RATING_UNSURE;
    if (*lost && (*gained || data == RATING_BETTER))
        rating = RATING_MIXED;
    else if (*lost && so_far != RATING_WORSE)
        rating = RATING_WORSE;
    else if (*gained && meets_all_objectives(after) && verdict->reason != REASON_NEEDLESS)
        rating = verdict_if_objective_gained(verdict);
    if (rating == RATING_UNSURE)
        return so_far;
    change_set_reason(verdict, REASON_OBJECTIVE, JOIN("; but ", gained, lost));
    return rating;
}

const char *objectives_as_setting(const struct scenario *scenario)
{
    struct json json = scenario_json(scenario);
    const char *setting =
        str(OBJECTIVES_KEY "=%s", json_str(json_member(json.root, OBJECTIVES_KEY)));
    json_close(&json);
    return setting;
}
