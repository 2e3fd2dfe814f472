/* The summary that CI shows beside a change: GitHub's Markdown, with what a person's text may hold
 * made harmless. */
#include "sim/base/markdown.h"

#include <string.h>

#include "sim/base/json.h"
#include "sim/scenario/edits.h"
#include "sim/scenario/settings.h"
#include "sim/show/comment.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/suite/page.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/words.h"

/* CI pages take 1 MiB per step. */
enum { DETAILS_SIZE_MAX = 900 << 10, ROWS_MAX = 600 };
/* More scenarios that need no look would push the details of failures off the screen. */
enum { UNFOLDED_MAX = 12 };

static void add_details(const struct suite *suite, const struct suite_case *one, struct text *text)
{
    text_add(text, "\n<details><summary>");
    markdown_escape_pre(text, suite_case_line(suite, one));
    text_add(text, "</summary>\n\n<pre>\n");
    markdown_escape_pre(text, suite_detail(suite, one));
    text_add(text, "</pre>\n\n</details>\n");
}

/* Most serious first, so that a page that is cut off loses only the minor failures. */
static void add_all_details(const struct overview *overview, struct text *text)
{
    for (size_t i = 0; i < overview->noted && text->count < DETAILS_SIZE_MAX; i++) {
        const struct suite_case *one = overview->suite->sorted[i];
        if (suite_kind_fails(one->kind) || one->veto || one->upgrade)
            add_details(overview->suite, one, text);
    }
    if (text->count >= DETAILS_SIZE_MAX)
        text_add(text, "\nThe CI summary has reached its size limit. See the log for the rest.\n");
}

static void add_table(const struct overview *overview, struct doc *doc)
{
    const struct results_table *table = &overview->table;
    size_t shown = min_u64(table->count, ROWS_MAX);
    size_t unfolded = table->count > UNFOLDED_MAX ? min_u64(overview->noted, shown) : shown;
    table_print(table, 0, unfolded, doc);
    if (unfolded < shown) {
        doc_print(doc, "\n<details><summary>%zu passed or not run</summary>\n", shown - unfolded);
        table_print(table, unfolded, shown, doc);
        doc_print(doc, "\n</details>\n");
    }
    if (shown < table->count)
        doc_print(doc, "\nThe page has no room for %zu more results.\n", table->count - shown);
}

static void add_harms(const struct suite *suite, struct doc *doc)
{
    struct strs lines = {0};
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        uint32_t count = suite_count_harm(suite, id);
        strs_add(&lines, IF(count, "- %s: %s", harm_at(id)->title, str_counted(count, "scenario")));
    }
    if (lines.count)
        doc_print(doc, "\n%s\n", strs_join(lines, "\n"));
}

/* Reads the scenario as its baseline has it, or else as its file has it without the flags. */
static bool read_earlier(const struct suite *suite, const struct suite_case *one,
                         struct scenario *earlier)
{
    const char *file = one->scenario.file;
    struct error ignored;
    if (!one->has_baseline)
        return settings_change_runs(suite->settings) && path_is_regular(file) &&
               variant_read(earlier, file, NULL, NULL, &ignored);
    struct baseline baseline = {0};
    bool read = baseline_open(&baseline, baseline_path(file), &ignored) && baseline.text &&
                variant_read(earlier, file, baseline.text, NULL, &ignored);
    baseline_close(&baseline);
    return read;
}

/* `edits` maps each line to the names of the scenarios that have it. */
static void collect_edits(const struct suite *suite, const struct suite_case *one, cJSON *edits)
{
    struct scenario earlier = {0};
    struct text lines = {0};
    if (read_earlier(suite, one, &earlier))
        describe_scenario_changes(&earlier, &one->scenario, suite->settings, &lines);
    for (char *line = lines.data, *end; line && (end = strchr(line, '\n')); line = end + 1) {
        *end = 0;
        if (!json_member(edits, line))
            cJSON_AddArrayToObject(edits, line);
        cJSON_AddItemToArray(json_member(edits, line), cJSON_CreateString(suite_name(one)));
    }
    text_close(&lines);
    scenario_close(&earlier);
}

static void add_edits(const struct suite *suite, bool of_baselines, struct doc *doc)
{
    cJSON *edits = cJSON_CreateObject();
    struct text lines = {0};
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[i];
        if (!one->refusal && !one->swarm && one->has_baseline == of_baselines)
            collect_edits(suite, one, edits);
    }
    for (const cJSON *edit = edits->child; edit; edit = edit->next) {
        uint32_t count = (uint32_t)cJSON_GetArraySize(edit);
        const char *where = count == 1 ? edit->child->valuestring : str_counted(count, "scenario");
        text_add(&lines, "%s%s\n", edit->string, IF(count < suite->count, " (in %s)", where));
    }
    pr_comment_add_list(doc, of_baselines ? "Changed since the baseline" : "Changed by flags",
                        &lines);
    text_close(&lines);
    cJSON_Delete(edits);
}

/* The objectives that are met come last, so that they are folded first. */
static void add_objectives(const struct overview *overview, struct doc *doc)
{
    struct text lines = {0}, met = {0};
    for (uint32_t i = 0; i < overview->suite->count; i++) {
        const struct suite_case *one = overview->suite->sorted[i];
        for (uint32_t k = 0; k < one->objectives.count; k++) {
            const struct objective_answer *answer = &one->objectives.items[k];
            struct text *list =
                answer->state == OBJECTIVE_MET && !answer->caution && !answer->too_close ? &met
                                                                                         : &lines;
            text_add(list, "%s: ", suite_name(one));
            pr_comment_add_objective(answer, NULL, list);
        }
    }
    text_add(&lines, "%s", text_of(&met));
    pr_comment_add_list(doc, "Objectives", &lines);
    text_close(&lines);
    text_close(&met);
}

void suite_markdown(const struct overview *overview, const struct suite_end *end, FILE *out)
{
    const struct suite *suite = overview->suite;
    struct doc doc = {.format = DOC_MARKDOWN};
    doc_print(&doc, "## raftsim: test\n\n");
    judgement_print(&overview->judgement, &doc);
    add_harms(suite, &doc);
    suite_print_notes(suite, &doc);
    add_edits(suite, true, &doc);
    add_edits(suite, false, &doc);
    add_objectives(overview, &doc);
    add_table(overview, &doc);
    DOC_SAY(&doc,
            SENTENCES(str("%s in %s, raftsim " RAFTSIM_VERSION ".",
                          str_counted(suite->ended, "run"), str_span_ms(end->elapsed_s * 1e3)),
                      overview_caveats(suite)));
    pr_comment_begin_collapsed(&doc, "Legend and limits");
    table_legend(&overview->table, &doc);
    suite_default_limits(suite, &doc);
    pr_comment_end_collapsed(&doc);
    add_all_details(overview, doc_text(&doc));
    doc_write(&doc, out);
}
