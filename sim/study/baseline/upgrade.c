/* Describes what an upgrade of raftsim did to the saved results, apart from the user's change. */
#include <string.h>

#include "sim/study/baseline/baseline.h"

bool baseline_refers_to_sample_file(const struct baseline *baseline)
{
    return baseline->text && strstr(baseline->text, "{\"empirical\":\"");
}

bool baseline_runs_user_code(const struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.build)
            return true;
    return scenario->elector && scenario->elector->build;
}

bool baseline_is_from_other_version(const struct baseline_check *check)
{
    const struct baseline *baseline = &check->baseline;
    return strcmp(baseline->program, RAFTSIM_VERSION) != 0 && baseline->text &&
           !baseline_refers_to_sample_file(baseline) && !baseline_runs_user_code(check->now);
}

/* Returns the most important significant change in a harm or a saved metric, if there is one. */
static const char *main_effect(const struct baseline_check *check, uint32_t side)
{
    struct criteria saved = check->criteria;
    saved.count = 0;
    for (uint32_t i = 0; i < check->criteria.count; i++)
        if (check->criteria.items[i].metric < check->baseline.kept_count)
            saved.items[saved.count++] = check->criteria.items[i];
    if (!saved.count)
        return "";
    struct change_verdict effect = judge_change(&(struct change_request){
        check->runs, &saved, SAVED_VALUES, side, check->tolerance, .depth = JUDGE_RUNS});
    const char *words = "";
    if (effect.harms.verdict != RATING_SAME)
        words = harm_change_text(&effect.harms, harms_headline_row(&effect.harms),
                                 baseline_side_name(check, SAVED_VALUES).phrase);
    else if (effect.of_criteria != RATING_SAME && effect.of_criteria != RATING_UNSURE &&
             effect.of_criteria != RATING_UNSAFE)
        words = compare_text(effect.deciding);
    change_close(&effect);
    return words;
}

void baseline_describe_upgrade(struct baseline_check *check, uint32_t side, bool reproduced)
{
    const char *effect = main_effect(check, side);
    if (*effect || !reproduced)
        text_add(&check->upgrade,
                 "Going from raftsim %s to %s changed the saved scenario's results%s. That does "
                 "not count as a regression. Save the baseline again to remove this warning.",
                 str_escaped(check->baseline.program), RAFTSIM_VERSION,
                 *effect ? str(": %s", effect) : ", but not significantly");
}
