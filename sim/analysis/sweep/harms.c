/* Summarises the harms of all runs of a sweep as a colour, as text and as JSON. */
#include <string.h>

#include "sim/analysis/sweep/sweep.h"
#include "sim/show/json/tree.h"
#include "sim/show/objectives.h"

uint32_t sweep_harms(const struct sweep *sweep)
{
    uint32_t harms = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        harms |= sweep->harms[id].runs ? 1U << id : 0;
    return harms;
}

uint32_t sweep_primary_harms(const struct sweep *sweep)
{
    uint32_t harms = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        harms |= sweep->news[id].runs ? 1U << id : 0;
    return harms;
}

uint32_t sweep_unexpected_harms(const struct sweep *sweep)
{
    uint32_t harms = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        harms |= sweep->harms[id].unexpected ? 1U << id : 0;
    return harms;
}

uint64_t sweep_count_strict_failures(const struct sweep *sweep)
{
    uint64_t runs = 0;
    for (size_t i = 0; i < sweep->group_count; i++)
        if (sweep->groups[i].verdict == VERDICT_EXPECTATION && sweep->groups[i].harm < HARM_COUNT)
            runs += sweep->groups[i].runs;
    return runs;
}

const char *sweep_describe_passed_runs(const struct sweep *sweep)
{
    uint64_t passed = sweep->verdicts[VERDICT_PASS];
    uint64_t missed = min_u64(passed, sweep->missed_objective[VERDICT_PASS]);
    const char *otherwise = IF(objectives_find(&sweep->objectives, OBJECTIVE_MISSED),
                               ", but the sweep missed an objective");
    return str("%s of %s passed their checks%s.", str_count(passed - missed),
               str_counted(sweep->runs, "run"), missed ? " and objectives" : otherwise);
}

const char *sweep_describe_failed_runs(const struct sweep *sweep)
{
    uint64_t runs = sweep->verdicts[VERDICT_EXPECTATION] - sweep_count_strict_failures(sweep);
    for (enum verdict verdict = 0; verdict < VERDICT_COUNT; verdict++)
        runs += sweep->missed_objective[verdict];
    if (objectives_find(&sweep->objectives, OBJECTIVE_MISSED))
        return IF(runs, "%s failed a check or objective", str_count(runs));
    return str("%s failed a check", str_count(runs));
}

enum light sweep_light(const struct sweep *sweep, int status)
{
    return light_of(status == verdict_status(VERDICT_PASS),
                    sweep_harms(sweep) || sweep->excused || sweep->harms_unknown ||
                        sweep->runs == 0 || objectives_amber_reason(&sweep->objectives));
}

static bool are_all_harms_expected(const struct sweep *sweep)
{
    return sweep->runs > 0 && !sweep->harms_unknown && !sweep_unexpected_harms(sweep);
}

void sweep_runs_text(const struct sweep *sweep, uint64_t runs, struct text *text)
{
    must(runs > 0 && runs <= sweep->runs);
    if (sweep->runs == 1)
        text_add(text, " in the only run");
    else if (runs == sweep->runs)
        text_add(text, " in all %s runs", short_count(runs).text);
    else
        text_add(text, " in %s of %s runs", short_count(runs).text, short_count(sweep->runs).text);
}

bool sweep_only_library_failed(const struct sweep *sweep)
{
    uint64_t runs = 0;
    for (size_t i = 0; i < sweep->group_count; i++)
        if (sweep->groups[i].rule && strcmp(sweep->groups[i].rule, LIBRARY_FAILED) == 0)
            runs += sweep->groups[i].runs;
    return runs > 0 && runs == sweep->unsafe;
}

void sweep_harm_text(const struct sweep *sweep, enum harm_id id, struct text *text)
{
    /* An expected harm is marked "as expected", unless all harms are expected: then the headline
     * already says so. */
    const struct harm_runs *harm = &sweep->news[id];
    text_add(text, "%s %s", format_runs_out_of_total(harm->runs, sweep->runs).text,
             harm_summary_phrase(id, sweep_only_library_failed(sweep) ? sweep->scenario : NULL));
    if (harm->unexpected == 0 && !are_all_harms_expected(sweep))
        text_add(text, ", as expected");
    else if (harm->unexpected > 0 && harm->unexpected < harm->runs)
        text_add(text, " (expected in %s of them)",
                 short_count(harm->runs - harm->unexpected).text);
}

/* An extra bit in a set of harms. It means that the runs were stored by an older raftsim version,
 * which did not record all harms. */
#define UNKNOWN_HARMS (1U << HARM_COUNT)

static uint32_t with_unknown_harms_bit(const struct sweep *sweep, uint32_t harms)
{
    return sweep->harms_unknown ? harms | UNKNOWN_HARMS : harms;
}

/* Removes the most serious harm from `left`, describes it, and returns its id. Returns HARM_COUNT
 * for UNKNOWN_HARMS. */
static enum harm_id describe_next_harm(const struct sweep *sweep, uint32_t *left, struct text *text)
{
    enum harm_id id = harms_pop_most_serious(left, sweep->outweighed);
    if (id != HARM_COUNT) {
        sweep_harm_text(sweep, id, text);
        return id;
    }
    text_add(text, "%sharms are unknown", sweep_primary_harms(sweep) ? "other " : "");
    sweep_runs_text(sweep, sweep->harms_unknown, text);
    text_add(text,
             " (an older raftsim did not record them; repeat the sweep with a new --store file)");
    return id;
}

void sweep_print_harm_sentences(const struct sweep *sweep, uint32_t harms, struct doc *doc)
{
    for (uint32_t left = with_unknown_harms_bit(sweep, harms); left;) {
        struct text *text = doc_paragraph(doc, "", 0);
        text_add(text, "%s", are_all_harms_expected(sweep) ? "As expected, " : "Also, ");
        enum harm_id id = describe_next_harm(sweep, &left, text);
        text_add(text, ".");
        if (id != HARM_COUNT && !sweep->news[id].unexpected)
            text_add(text, "%s", account_limit_text(sweep->scenario, id));
    }
}

const char *sweep_harms_text(const struct sweep *sweep)
{
    struct text *text = &(struct text){0};
    if (sweep->runs == 0)
        text_add(text, "there are no runs");
    for (uint32_t left = with_unknown_harms_bit(sweep, sweep_primary_harms(sweep)); left;) {
        describe_next_harm(sweep, &left, text);
        text_add(text, "%s", left ? "; " : "");
    }
    return str_take(text);
}

const char *sweep_describe_pass_warning(const struct sweep *sweep)
{
    struct text *text = &(struct text){0};
    if (sweep->runs && !sweep_harms(sweep) && !sweep->harms_unknown) {
        if (objectives_amber_reason(&sweep->objectives))
            text_add(text, "%s", objective_reason_text(deciding_objective(&sweep->objectives)));
        else if (sweep->excused)
            text_add(text, "%s " EXCUSED_PREDICATE,
                     format_runs_out_of_total(sweep->excused, sweep->runs).text);
        return str_take(text);
    }
    text_add(text, "%s", are_all_harms_expected(sweep) ? "as expected, " : "");
    text_add(text, "%s", sweep_harms_text(sweep));
    struct text limits = {0};
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (sweep->news[id].runs && !sweep->news[id].unexpected)
            text_add(&limits, "%s", account_limit_text(sweep->scenario, id));
    text_add(text, "%s%s", limits.count ? "." : "", text_of(&limits));
    text_close(&limits);
    return str_take(text);
}

const char *sweep_describe_liveness_checks(const struct sweep *sweep)
{
    struct text *text = &(struct text){0};
    if (sweep->judged + sweep->verdicts[VERDICT_DIED] == sweep->runs)
        return str_take(text);
    text_add(text, "%sraftsim skipped the liveness check", text->count ? " " : "");
    sweep_runs_text(sweep, sweep->runs - sweep->judged - sweep->verdicts[VERDICT_DIED], text);
    text_add(text, ", which ended in conditions that do not guarantee a leader.");
    return str_take(text);
}

void sweep_add_harms_to_json(cJSON *object, const struct sweep *sweep, int status)
{
    cJSON_AddStringToObject(object, "light", light_name(sweep_light(sweep, status)));
    cJSON *list = cJSON_AddArrayToObject(object, "harms");
    for (uint32_t left = sweep_harms(sweep); left;) {
        enum harm_id id = harms_pop_most_serious(&left, sweep->outweighed);
        const struct harm_runs *harm = &sweep->harms[id];
        cJSON *item = tree_of_harm(id, harm->unexpected == 0);
        tree_add_count(item, "runs", harm->runs);
        tree_add_count(item, "unexpected_runs", harm->unexpected);
        tree_add_count(item, "seed", harm->seed);
        cJSON_AddItemToArray(list, item);
    }
    tree_add_count(object, "harms_unknown_runs", sweep->harms_unknown);
    tree_add_count(object, "liveness_judged_runs", sweep->judged);
}
