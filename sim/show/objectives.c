#include "sim/show/objectives.h"

#include <string.h>

const char *objective_state_name(enum objective_state state)
{
    static const char *const names[] = {[OBJECTIVE_MET] = "met",
                                        [OBJECTIVE_UNDECIDED] = "undecided",
                                        [OBJECTIVE_MISSED] = "missed"};
    return names[state];
}

/* Returns the colour in which to print the objective's result. */
enum paint objective_result_colour(const struct objective_answer *answer)
{
    if ((answer->caution || answer->too_close) && answer->state != OBJECTIVE_MISSED)
        return PAINT_WARN;
    if (answer->state != OBJECTIVE_UNDECIDED)
        return answer->state == OBJECTIVE_MET ? PAINT_GOOD : PAINT_BAD;
    return answer->needs_sweep && !answer->beyond ? PAINT_NONE : PAINT_WARN;
}

const char *objective_name_text(const struct objective_answer *answer)
{
    struct text *text = &(struct text){0};
    text_add(text, "%s %s", answer->objective->text, answer->limit->text);
    return str_take(text);
}

void objective_value_text(const struct objective_answer *answer, struct text *text)
{
    text_add(text, "%s", answer->value_text);
    if (answer->sample_unit && strcmp(answer->objective->statistic, "count") != 0)
        text_add(text, " (%s of %s)", answer->objective->statistic,
                 short_counted(answer->samples, answer->sample_unit).text);
}

void objective_notes_text(const struct objective_answer *answer, struct text *text)
{
    if (*answer->reason)
        text_add(text, " (%s)", answer->reason);
    if (answer->without_cold_start)
        text_add(text, " (the cold start is left out)");
    if (answer->caution)
        text_add(text, " (%s; use %s)", answer->caution, answer->suggested_metric);
}

const char *describe_objective_value(const struct objective_answer *answer)
{
    struct text *text = &(struct text){0};
    text_add(text, "%s: ", answer->objective->text);
    objective_value_text(answer, text);
    text_add(text, ", limit %s", answer->limit->text);
    objective_notes_text(answer, text);
    return str_take(text);
}

const char *objective_reason_text(const struct objective_answer *answer)
{
    struct text *text = &(struct text){0};
    text_add(text, "%s%s", answer->objective->text, answer->value.known ? " was " : ": ");
    objective_value_text(answer, text);
    text_add(text, "; the objective is %s", answer->limit->text);
    objective_notes_text(answer, text);
    return str_take(text);
}

const struct objective_answer *deciding_objective(const struct objective_answers *answers)
{
    const struct objective_answer *missed = objectives_find(answers, OBJECTIVE_MISSED);
    if (missed || !answers->count)
        return missed;
    const struct objective_answer *undecided = NULL;
    for (uint32_t i = 0; i < answers->count; i++) {
        const struct objective_answer *answer = &answers->items[i];
        if (answer->state == OBJECTIVE_UNDECIDED && !answer->needs_sweep &&
            (!undecided || answer->runs_needed > undecided->runs_needed))
            undecided = answer;
    }
    if (undecided)
        return undecided;
    for (uint32_t i = 0; i < answers->count; i++)
        if (objective_result_colour(&answers->items[i]) == PAINT_WARN)
            return &answers->items[i];
    const struct objective_answer *met = objectives_find(answers, OBJECTIVE_MET);
    return met ? met : answers->items;
}

const char *objective_answer_word(const struct objective_answer *answer)
{
    if (answer->needs_sweep && (answer->beyond || answer->value.known))
        return answer->beyond ? "outside" : "within";
    return objective_state_name(answer->state);
}

static void print_objective_line(const struct objective_answer *answer, const char *scenario_label,
                                 struct doc *doc)
{
    struct text label = {0};
    text_add(&label, "  %s%s%s", scenario_label ? scenario_label : "", scenario_label ? " " : "",
             objective_answer_word(answer));
    text_add(doc_paragraph(doc, text_of(&label), max_u64(15, label.count + 1)), "%s",
             describe_objective_value(answer));
    doc_paint(doc, objective_result_colour(answer));
    text_close(&label);
}

void objectives_write(const struct objective_answers *answers, const char *scenario_label,
                      struct doc *doc)
{
    static const struct doc_column columns[] = {
        {.title = "Objective"}, {.title = "Value"}, {.title = "Limit"}, {.title = "Answer"}, {0}};
    if (answers->count && doc->format != DOC_TEXT)
        doc_table(doc, columns);
    objectives_append_rows(answers, scenario_label, doc);
}

void objectives_append_rows(const struct objective_answers *answers, const char *scenario_label,
                            struct doc *doc)
{
    for (uint32_t i = 0; i < answers->count; i++) {
        const struct objective_answer *answer = &answers->items[i];
        if (doc->format == DOC_TEXT) {
            print_objective_line(answer, scenario_label, doc);
            continue;
        }
        text_add(doc_row(doc, scenario_label ? scenario_label : ""), "%s%s",
                 scenario_label ? ": " : "", answer->objective->text);
        objective_value_text(answer, doc_cell(doc, ""));
        doc_cell(doc, answer->limit->text);
        objective_notes_text(answer, doc_cell(doc, objective_answer_word(answer)));
        doc_paint(doc, objective_result_colour(answer));
    }
}

const struct objective_answer *first_unmet_objective(const struct objective_answers *answers)
{
    const struct objective_answer *missed = objectives_find(answers, OBJECTIVE_MISSED);
    return missed ? missed : objectives_find(answers, OBJECTIVE_UNDECIDED);
}

const char *objectives_amber_reason(const struct objective_answers *answers)
{
    if (objectives_find_beyond_limit(answers))
        return "a value is outside its objective";
    for (uint32_t i = 0; i < answers->count; i++) {
        const struct objective_answer *answer = &answers->items[i];
        bool unmeasured = !answer->value.known && !objective_is_needless(answer->objective);
        if (answer->state == OBJECTIVE_UNDECIDED && (unmeasured || !answer->needs_sweep))
            return "an objective is undecided";
    }
    if (objectives_are_too_close(answers))
        return "an objective is too close to call";
    return objectives_find_caution(answers) ? "an objective may limit the wrong metric" : NULL;
}

enum light run_verdict_colour(const struct run *run)
{
    struct objective_answers answers = run_objectives(run);
    return light_of(objectives_verdict(&answers, run->verdict) == VERDICT_PASS,
                    run->account.harms || run->account.excused || run->why[0] ||
                        objectives_amber_reason(&answers));
}

void suggest_objectives_if_no_failover(const struct expectation_result *findings, uint32_t count,
                                       struct doc *doc)
{
    bool any = false;
    for (uint32_t i = 0; i < count; i++)
        any |= findings[i].nothing_happened && !findings[i].unchecked;
    if (any)
        text_add(doc_paragraph(doc, "", 4),
                 "If a run without a failover should pass, move the limit to \"objectives\".");
}

void objectives_warn_of_too_few_runs(const struct scenario *scenario, uint64_t runs)
{
    for (uint32_t i = 0; i < scenario->objectives.count; i++) {
        const struct expectation *objective = &scenario->objectives.items[i];
        uint64_t needed = objective_runs_needed(objective);
        if (runs < needed)
            fprintf(stderr, "note: the objective %s needs at least %s runs, not %s\n",
                    objective->text, short_count(needed).text, short_count(runs).text);
    }
}
