/* Prints the comparison of all standard faults as text, Markdown and JSON. */
#include <ctype.h>
#include <string.h>

#include "sim/analysis/compare/faults.h"
#include "sim/analysis/compare/figures.h"
#include "sim/show/comment.h"
#include "sim/show/json/tree.h"

/* ---- one fault ---- */

static const char *result_label(const struct compared_fault *fault)
{
    if (!fault->report.runs)
        return "not tested";
    const struct variant *b = &fault->report.variants[1];
    if (fault->gate == VERDICT_SAFETY)
        return "unsafe";
    if (fault->gate == VERDICT_EXPECTATION)
        return fault->rating == RATING_WORSE ? "worse" : "missed";
    if (fault->gate == VERDICT_UNDECIDED)
        return fault->rating == RATING_MIXED ? "mixed" : "unsure";
    if (fault->excuse == EXCUSE_GROWTH || fault->excuse == EXCUSE_FIX)
        return "cost";
    if (fault->rating == RATING_SAME && b->change.harms.harms[0] & b->change.harms.harms[1])
        return "weakness";
    return fault->excuse ? "similar" : rating_name(fault->rating);
}

static enum light traffic_light_of_fault(const struct compared_fault *fault)
{
    return light_of(fault->gate == VERDICT_PASS,
                    strcmp(result_label(fault), "cost") == 0 ||
                        change_has_caveat(&fault->report.variants[1].change));
}

/* Returns the result to show in a fault's table row, with its values for both clusters. That is
 * normally the harm or metric that decided the fault's verdict. If the clusters did equally well,
 * it is the most serious harm that both have. Without such a harm it is the client wait, which is
 * measured under every fault. */
static struct result_summary summarise_fault_result(const struct compared_fault *fault)
{
    const struct change_verdict *change = &fault->report.variants[1].change;
    const char *result = result_label(fault);
    if (strcmp(result, "weakness") == 0)
        return summarise_harm(&change->harms,
                              harms_most_serious(change->harms.harms[0] & change->harms.harms[1],
                                                 change->harms.outweighed));
    if (strcmp(result, "same") == 0 || strcmp(result, "similar") == 0)
        return summarise_metric_change(change->comparisons);
    if (fault->excuse && change->harms.verdict != RATING_WORSE)
        return summarise_metric_change(change->deciding);
    return summarise_main_result(&fault->report);
}

/* Returns the seed that best shows the changed cluster's problem: broken safety, else a missed
 * objective, else the main harm, else the largest rise of the deciding metric, else the first
 * seed. */
static uint64_t seed_to_explain(const struct compared_fault *fault)
{
    const struct variant *b = &fault->report.variants[1];
    const struct harm_comparison *harms = &b->change.harms;
    const struct objective_answer *missed = objectives_find(&b->objectives, OBJECTIVE_MISSED);
    uint32_t row = harms_headline_row(harms);
    if (fault->gate == VERDICT_SAFETY)
        return side_failure(harms->runs, 1, VERDICT_SAFETY).seed;
    if (missed && missed->has_seed)
        return missed->seed;
    if (row != HARM_ROWS && harms->rows[row].runs[1] && harms->verdict == fault->rating)
        return harms->rows[row].seed;
    uint64_t seed = b->change.deciding->rose.seed;
    return seed == UINT64_MAX ? harms->runs->first : seed;
}

static void add_explain_command(const struct fault_comparison *all,
                                const struct compared_fault *fault, struct text *text)
{
    append_raftsim_new_command(text, all->program, all->clusters[1], &fault->row);
    text_add(text, " | ");
    add_seed_command(&fault->report, 1, seed_to_explain(fault), text);
    if (!all->clusters[1]->objectives) /* The objectives that `new` suggests could hide the harm. */
        text_add(text, " --set objectives=null");
}

/* ---- the verdict ---- */

static size_t count_faults_with_result(const struct fault_comparison *all, const char *result)
{
    size_t count = 0;
    for (size_t i = 0; i < all->count; i++)
        count += strcmp(result_label(&all->faults[i]), result) == 0;
    return count;
}

static enum light overall_traffic_light(const struct fault_comparison *all)
{
    bool caveat = false;
    for (size_t i = 0; i < all->count; i++)
        caveat |=
            all->faults[i].report.runs && traffic_light_of_fault(&all->faults[i]) != LIGHT_GREEN;
    return light_of(all->gate == VERDICT_PASS, caveat);
}

/* Appends "NOT JUDGED: ..." if there are changes that no standard fault tests: changed settings
 * that no run tested or that are not simulated, or a cluster that tolerates fewer simultaneous
 * failures. */
static void describe_untested_changes(const struct fault_comparison *all, struct text *text)
{
    if (!all->unexercised.count && !all->lost_reserve.count)
        return;
    text_add(text, "NOT JUDGED: ");
    describe_settings_no_fault_tests(&all->unexercised, text);
    if (all->lost_reserve.count)
        text_add(text, "%s%s", all->unexercised.count ? " " : "", text_of(&all->lost_reserve));
}

/* Appends the verdict of the comparison under one fault, with the fault's title inserted before the
 * reason, as in "B IS WORSE (leader crashes): ...". */
static void add_fault_headline(const struct compared_fault *fault, struct text *text)
{
    struct text own = {0};
    if (fault->gate == VERDICT_SAFETY)
        text_add(&own, "SAFETY BROKEN: B violates %s.", fault->report.runs->sides[1].rule);
    else
        compare_headline(&fault->report, &own);
    int verdict = (int)strcspn(text_of(&own), ":");
    text_add(text, "%.*s (%s)%s", verdict, text_of(&own), fault->row.title,
             text_of(&own) + verdict);
    text_close(&own);
}

static bool clusters_are_identical(const struct fault_comparison *all)
{
    const struct variant *crash = all->faults[0].report.variants;
    struct text list = {0};
    uint32_t differences =
        shape_add_differences(all->shapes[0], all->shapes[1], SHAPE_ANY_DIFFERENCE, &list);
    text_close(&list);
    return !differences && crash[0].scenario.digest == crash[1].scenario.digest;
}

/* Appends the verdict over all faults, with which the report begins. */
static void add_headline(const struct fault_comparison *all, struct text *text)
{
    size_t tested = all->count - count_faults_with_result(all, "not tested");
    if (!all->complete)
        text_add(text, "INCOMPLETE: raftsim %s.", all->crashed ? "crashed" : "was interrupted");
    else if (all->leading)
        add_fault_headline(all->leading, text);
    else if (all->gate != VERDICT_PASS)
        describe_untested_changes(all, text);
    else if (count_faults_with_result(all, "cost"))
        text_add(text, "PASSED: B is no worse in %zu faults, apart from the cost of more copies.",
                 tested);
    else
        text_add(text, "%s: B is not significantly worse in any of %zu faults.",
                 clusters_are_identical(all) ? "THE SAME" : "PASSED", tested);
}

/* ---- the two clusters ---- */

/* Adds a line for each simulated property or setting in which the two clusters differ, in the form
 * "NAME: OLD → NEW". */
static void list_cluster_differences(const struct fault_comparison *all, struct text *lines)
{
    struct spec_value a[SPEC_PROPERTIES], b[SPEC_PROPERTIES];
    list_spec_properties(all->clusters[0], a);
    for (size_t i = 0, count = list_spec_properties(all->clusters[1], b); i < count; i++)
        if (b[i].property != SPEC_TIMERS && strcmp(a[i].value, b[i].value) != 0)
            text_add(lines, "%s: %s%s → %s%s\n", b[i].name, a[i].value,
                     a[i].origin.kind == SPEC_ASSUMED ? " (assumed)" : "", b[i].value,
                     b[i].origin.kind == SPEC_ASSUMED ? " (assumed)" : "");
    if (all->clusters[0]->combined != all->clusters[1]->combined)
        text_add(lines, "controllers: %s\n",
                 all->clusters[1]->combined ? "dedicated → combined" : "combined → dedicated");
    text_add(lines, "%s", text_of(&all->edits));
}

/* Prints the files of A and B, and the simulated settings in which they differ. */
static void print_changes(const struct fault_comparison *all, struct doc *doc)
{
    struct text lines = {0};
    list_cluster_differences(all, &lines);
    struct text *text = doc_paragraph(doc, "\n", 0);
    text_add(text, "A is ");
    text_escape(text, all->files[0]);
    text_add(text, ", and B is ");
    text_escape(text, all->files[1]);
    text_add(text, ".%s", lines.count ? "" : " No setting that raftsim simulates has changed.");
    if (doc->format == DOC_MARKDOWN)
        pr_comment_add_list(doc, "Changed from A to B", &lines);
    text = doc_paragraph(doc, "Changed", 9);
    for (const char *line = text_of(&lines); *line; line = strchr(line, '\n') + 1)
        text_add(text, "%s%.*s", text->count ? "; " : "", (int)strcspn(line, "\n"), line);
    text_close(&lines);
}

static void print_assumed_settings(const struct fault_comparison *all, struct doc *doc)
{
    struct spec_value properties[SPEC_PROPERTIES];
    struct text *text = doc_paragraph(doc, "Assumed", 9);
    const char *start = doc->format == DOC_TEXT ? "" : "Assumed: ";
    for (size_t i = 0, count = list_spec_properties(all->clusters[1], properties); i < count; i++)
        if (properties[i].origin.kind == SPEC_ASSUMED && properties[i].property != SPEC_TIMERS)
            text_add(text, "%s%s: %s", text->count ? "; " : start, properties[i].name,
                     properties[i].value);
}

/* ---- text and Markdown ---- */

static void print_fault_results_table(const struct fault_comparison *all, struct doc *doc)
{
    static const struct doc_column columns[] = {
        {"fault", .at = 0},
        {"result", .at = 27},
        {"measure", .at = 36, .narrow = DOC_HIDDEN},
        {"A", .at = 71, .narrow = DOC_HIDDEN, .right = true},
        {"B", .at = 80, .narrow = DOC_HIDDEN, .right = true},
        {0}};
    enum { MEASURE_COLUMNS = 34 };
    doc_print(doc, "\n");
    doc_table(doc, columns);
    for (const struct compared_fault *fault = all->faults; fault < all->faults + all->count;
         fault++) {
        if (!fault->report.runs)
            continue;
        struct result_summary summary = summarise_fault_result(fault);
        result_summary_use_percentages(&summary);
        size_t room = MEASURE_COLUMNS - min_u64(text_width(summary.texts[0].text), 20);
        doc_row(doc, fault->row.title);
        doc_cell(doc, result_label(fault));
        doc_paint(doc, light_paint(traffic_light_of_fault(fault)));
        text_shortened(doc_cell(doc, ""), summary.title,
                       doc->format == DOC_TEXT ? room : sizeof summary.title);
        doc_cell(doc, summary.texts[0].text);
        doc_cell(doc, summary.texts[1].text);
    }
}

/* Explains the less obvious result labels that the table uses, and lists the faults that were not
 * tested. */
static void print_legend(const struct fault_comparison *all, struct doc *doc)
{
    static const char *const meanings[][2] = {
        {"missed", "B misses an objective"},
        {"weakness", "both sides have this harm, in that share of their runs"},
        {"cost", "accepted as the price of more copies, or of a harm that B fixes"},
        {"similar", "no significant change, but the times vary widely"}};
    doc_print(doc, "\n");
    for (size_t i = 0; i < countof(meanings); i++)
        if (count_faults_with_result(all, meanings[i][0]))
            text_add(doc_paragraph(doc, "", 0), "%s: %s.", meanings[i][0], meanings[i][1]);
    struct text *text = doc_paragraph(doc, "", 0);
    for (size_t i = 0; i < all->count; i++) {
        const struct cluster_fault *row = &all->faults[i].row;
        if (!row->why_not)
            continue;
        text_add(text, "%s%s", text->count ? ", " : "Not tested: ", row->title);
        if (i + 1 == all->count || all->faults[i + 1].row.why_not != row->why_not)
            text_add(text, " (%s)", row->why_not);
    }
    text_add(text, "%s", text->count ? "." : "");
}

/* Prints where each cluster's settings come from, and each tested fault's own verdict with a
 * command to replay one run. */
static void print_details(const struct fault_comparison *all, struct doc *doc)
{
    for (int side = 0; side < 2; side++)
        text_add(doc_paragraph(doc, "\n", 0), "%c uses settings from %s.", "AB"[side],
                 all -> clusters[side] -> settings_summary);
    for (const struct compared_fault *fault = all->faults; fault < all->faults + all->count;
         fault++) {
        if (!fault->report.runs)
            continue;
        struct text *text = doc_paragraph(doc, "\n", 0);
        text_add(text, "%c%s, judged alone on %s. ", toupper((unsigned char)*fault->row.title),
                 fault->row.title + 1, short_counted(fault->report.runs->done, "seed").text);
        compare_headline(&fault->report, text);
        add_explain_command(all, fault, doc_command(doc, "", 2));
    }
}

void fault_comparison_print(const struct fault_comparison *all, struct doc *doc)
{
    struct text headline = {0};
    add_headline(all, &headline);
    if (doc->format == DOC_MARKDOWN) {
        pr_comment_add_headline(doc, all->clusters[0]->preset->name, text_of(&headline));
    } else {
        text_add(doc_paragraph(doc, "", 0), "%s", text_of(&headline));
        doc_paint(doc, light_paint(overall_traffic_light(all)));
    }
    text_close(&headline);
    if (all->leading)
        describe_untested_changes(all, doc_paragraph(doc, "", 0));
    if (all->faults[0].report.runs)
        compare_warnings(&all->faults[0].report, doc_paragraph(doc, "", 0));
    print_changes(all, doc);
    print_assumed_settings(all, doc);
    print_fault_results_table(all, doc);
    print_legend(all, doc);
    if (all->leading && all->gate != VERDICT_PASS)
        add_explain_command(all, all->leading, doc_command(doc, "To see why:", 12));
    if (doc->format == DOC_MARKDOWN) {
        pr_comment_begin_collapsed(doc, "Details");
        print_details(all, doc);
        pr_comment_end_collapsed(doc);
    } else if (all->verbose) {
        print_details(all, doc);
    }
}

/* ---- JSON ---- */

static cJSON *fault_to_json(const struct fault_comparison *all, const struct compared_fault *fault)
{
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "fault", fault->row.name);
    cJSON_AddStringToObject(object, "title", fault->row.title);
    cJSON_AddStringToObject(object, "result", result_label(fault));
    tree_add_text(object, "why_not", fault->row.why_not);
    if (!fault->report.runs)
        return object;
    struct text command = {0};
    add_explain_command(all, fault, &command);
    cJSON_AddStringToObject(object, "light", light_name(traffic_light_of_fault(fault)));
    cJSON_AddStringToObject(object, "why", text_of(&command));
    cJSON_AddItemToObject(object, "comparison", compare_tree(&fault->report));
    text_close(&command);
    return object;
}

cJSON *fault_comparison_to_json(const struct fault_comparison *all)
{
    struct text text = {0};
    cJSON *object = cJSON_CreateObject();
    add_headline(all, &text);
    cJSON_AddStringToObject(object, "schema", "raftsim-compare-faults/1");
    cJSON_AddStringToObject(object, "preset", all->clusters[0]->preset->name);
    cJSON_AddStringToObject(object, "verdict", rating_name(all->rating));
    cJSON_AddStringToObject(object, "light", light_name(overall_traffic_light(all)));
    cJSON_AddStringToObject(object, "headline", text_of(&text));
    cJSON_AddBoolToObject(object, "complete", all->complete);
    text_clear(&text);
    list_cluster_differences(all, &text);
    cJSON *changes = cJSON_AddArrayToObject(object, "changes");
    for (char *line = text.data; *line; line += strlen(line) + 1) {
        line[strcspn(line, "\n")] = '\0';
        cJSON_AddItemToArray(changes, cJSON_CreateString(line));
    }
    text_close(&text);
    add_untested_settings_json(object, &all->unexercised, NULL);
    tree_add_text(object, "lost_reserve", all->lost_reserve.data);
    cJSON *faults = cJSON_AddArrayToObject(object, "faults");
    for (size_t i = 0; i < all->count; i++)
        cJSON_AddItemToArray(faults, fault_to_json(all, &all->faults[i]));
    return object;
}
