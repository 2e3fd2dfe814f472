/* Describes what an upgrade of raftsim did to the saved results, apart from the user's change. */
#include <string.h>

#include "sim/analysis/baseline/baseline.h"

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

/* Appends the most important significant change in a harm or a saved metric, if there is one. */
static void add_main_effect(const struct baseline_check *check, uint32_t side, struct text *text)
{
    struct criteria saved = check->criteria;
    saved.count = 0;
    for (uint32_t i = 0; i < check->criteria.count; i++)
        if (check->criteria.items[i].metric < check->baseline.kept_count)
            saved.items[saved.count++] = check->criteria.items[i];
    if (!saved.count)
        return;
    struct change_verdict effect = judge_change(&(struct change_request){
        check->runs, &saved, SAVED_VALUES, side, check->tolerance, .depth = JUDGE_RUNS});
    if (effect.harms.verdict != RATING_SAME)
        text_add(text, "%s",
                 harm_change_text(&effect.harms, harms_headline_row(&effect.harms), "before"));
    else if (effect.of_criteria != RATING_SAME && effect.of_criteria != RATING_UNSURE &&
             effect.of_criteria != RATING_UNSAFE)
        text_add(text, "%s", compare_text(effect.deciding));
    change_close(&effect);
}

void baseline_describe_upgrade(struct baseline_check *check, uint32_t side, bool reproduced)
{
    struct text effect = {0}, *text = &check->upgrade;
    add_main_effect(check, side, &effect);
    if (effect.count || !reproduced) {
        text_add(text, "Going from raftsim ");
        text_escape(text, check->baseline.program);
        text_add(text,
                 " to " RAFTSIM_VERSION
                 " changed the saved scenario's results%s%s. The verdict ignores this. Save the "
                 "baseline again to remove this warning.",
                 effect.count ? ": " : ", but not significantly", text_of(&effect));
    }
    text_close(&effect);
}
