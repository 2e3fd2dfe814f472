/* Describes what an upgrade of raftsim did to the saved results, apart from the user's change. */
#include "sim/stored/origin.h"
#include "sim/study/baseline/baseline.h"

/* Returns the most important significant change in a harm or a saved metric, if there is one. */
static const char *main_effect(const struct baseline_check *check, uint32_t side)
{
    const struct criteria saved = baseline_saved_criteria(&check->baseline, &check->criteria);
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
    const char *version = check->baseline.program;
    const char *cause = is_this_version(version) ? "The new default"
                                                 : str("Going from raftsim %s to " RAFTSIM_VERSION,
                                                       str_escaped(version));
    const char *change =
        IF(*effect || !reproduced,
           "%s changed the saved scenario's results%s. That does not count as a regression.", cause,
           *effect ? str(": %s", effect)
                   : IF(!check->baseline.has_old_figures, ", but not significantly"));
    const char *words = SENTENCES(baseline_defaults_text(check), change);
    if (*words)
        text_add(&check->upgrade, "%s Save the baseline again to remove this warning.", words);
}
