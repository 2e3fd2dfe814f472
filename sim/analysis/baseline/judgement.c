/* Decides the first line of a baseline check. */
#include "sim/analysis/baseline/baseline.h"
#include "sim/show/objectives.h"

#define BEFORE "in the baseline"

const char *baseline_failed_runs_text(const struct runs *runs, uint32_t side)
{
    struct text *text = &(struct text){0};
    if (runs_verdict(runs, side) != VERDICT_SAFETY)
        text_add(text, "no leader was elected although a healthy quorum was connected");
    else if (runs_failed_library(runs))
        text_add(text, "your code failed");
    else
        text_add(text, "a safety rule was violated (%s)", runs->sides[side].rule);
    return str_take(text);
}

static void add_why_passed(const struct baseline_check *check, struct text *text)
{
    const struct short_text seeds = short_counted(check->runs->done, "seed");
    if (check->same_runs)
        text_add(text, "identical to the baseline, %s", seeds.text);
    else if (check->upgrade.count && check->before == NOW)
        text_add(text, "the scenario is unchanged");
    else if (check->change.rating == RATING_BETTER)
        text_add(text, "better than the baseline, %s", seeds.text);
    else if (check->change.rating == RATING_UNSAFE)
        text_add(text, "safety violations did not increase; times are not compared");
    else if (check->change.rating == RATING_MIXED && check->change.too_short.count)
        text_add(text, "%s", compare_text(check->change.deciding));
    else
        text_add(text, "no significant regression above %s %%, %s",
                 short_number(100 * check->tolerance, 2).text, seeds.text);
}

static void add_warning(const struct baseline_check *check, struct text *text)
{
    const struct change_verdict *change = &check->change;
    const struct harm_comparison *harms = &change->harms;
    if (has_harm_after_change(harms))
        text_add(text, "%s",
                 harm_change_text(harms,
                                  harms->harms[1]
                                      ? harms_most_serious(harms->harms[1], harms->outweighed)
                                      : ROW_MISSED,
                                  BEFORE));
    else if (change->veto.count)
        text_add(text, "the shorter timeout may depose healthy leaders");
    else if (change_has_caveat(change))
        text_add(text, "%s",
                 compare_text(change->against && change->deciding->verdict == RATING_BETTER
                                  ? change->against
                                  : change->deciding));
    else if (check->upgrade.count)
        text_add(text, "this version of raftsim gives other results; save the baseline again");
    else if (harms->excused)
        text_add(text, "%s " EXCUSED_PREDICATE,
                 format_runs_out_of_total(harms->excused, harms->seeds).text);
    else
        text_add(text, "%s", objective_reason_text(deciding_objective(&check->objectives)));
}

enum light baseline_light(const struct baseline_check *check)
{
    return light_of(objectives_verdict(&check->objectives, check->verdict) == VERDICT_PASS,
                    change_has_caveat(&check->change) || check->change.harms.excused ||
                        check->upgrade.count || objectives_amber_reason(&check->objectives));
}

const char *baseline_reason(const struct baseline_check *check)
{
    struct text *text = &(struct text){0};
    if (check->verdict == VERDICT_UNDECIDED) {
        text_add(text, "%s", check->why);
    } else if (check->verdict == VERDICT_EXPECTATION) {
        text_add(text, "worse than the baseline: ");
        text_add(text, "%s", change_loss_text(&check->change, BEFORE));
        text_add(text, ".");
        change_tolerance_text(&check->change, text);
    } else if (check->verdict != VERDICT_PASS) {
        text_add(text, "%s", baseline_failed_runs_text(check->runs, NOW));
    } else {
        add_why_passed(check, text);
        if (baseline_light(check) == LIGHT_AMBER) {
            text_add(text, ", but ");
            add_warning(check, text);
        }
    }
    return str_take(text);
}

struct judgement baseline_judgement(const struct baseline_check *check)
{
    enum verdict verdict = objectives_verdict(&check->objectives, check->verdict);
    struct judgement judgement = {
        .word = judgement_word_for(verdict_status(verdict), baseline_light(check))};
    text_add(&judgement.reason, "%s: ", check->given->name);
    if (verdict == check->verdict)
        text_add(&judgement.reason, "%s", baseline_reason(check));
    else
        text_add(&judgement.reason, "%s",
                 objective_reason_text(deciding_objective(&check->objectives)));
    return judgement;
}
