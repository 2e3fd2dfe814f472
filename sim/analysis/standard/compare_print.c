/* Prints the comparison of all standard faults as text, Markdown and JSON. */
#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/standard/compare.h"
#include "sim/analysis/standard/parts.h"
#include "sim/analysis/standard/print.h"
#include "sim/show/comment.h"
#include "sim/show/json/tree.h"

/* ---- one fault ---- */

const char *fault_result_label(const struct compared_fault *fault)
{
    if (fault->result.gate == VERDICT_SAFETY)
        return "unsafe";
    if (fault->result.gate == VERDICT_EXPECTATION)
        return fault->result.rating == RATING_WORSE ? "worse" : "missed";
    if (fault->result.gate == VERDICT_UNDECIDED)
        return fault->result.rating == RATING_MIXED ? "mixed" : "unsure";
    if (!fault->report.runs)
        return fault->b->outcome.sweep.unexpected_news ? "weakness" : "not tested";
    if (fault->result.outweighed)
        return "cost";
    if (fault->result.rating != RATING_SAME)
        return rating_name(fault->result.rating);
    if (fault->b->verdict < STANDARD_SURVIVED)
        return "weakness";
    return fault->report.variants[1].change.rating == RATING_SAME ? "same" : "similar";
}

static enum light traffic_light_of_fault(const struct compared_fault *fault)
{
    const struct change_verdict *change =
        fault->result.has_times ? &fault->report.variants[1].change : NULL;
    return light_of(fault->result.gate == VERDICT_PASS, fault->b->verdict < STANDARD_SURVIVED ||
                                                            fault->result.outweighed ||
                                                            (change && change_has_caveat(change)));
}

/* Adds the command that explains why B did not survive, or else the run that got slower most. */
static void add_explain_command(const struct fault_comparison *all,
                                const struct compared_fault *fault, struct text *text)
{
    uint64_t seed = fault->report.runs && fault->b->verdict == STANDARD_SURVIVED
                        ? fault->report.variants[1].change.deciding->rose.seed
                        : UINT64_MAX;
    add_explain_pipeline(all->b, fault->b, seed == UINT64_MAX ? fault->b->seed : seed, text);
}

/* ---- the verdict ---- */

static size_t count_faults_with_result(const struct fault_comparison *all, const char *result)
{
    size_t count = 0;
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        count += strcmp(fault_result_label(fault), result) == 0;
    return count;
}

static enum light fault_comparison_light(const struct fault_comparison *all)
{
    bool caveat = standard_faults_traffic_light(all->b) != LIGHT_GREEN;
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        caveat |= traffic_light_of_fault(fault) != LIGHT_GREEN;
    return light_of(all->gate == VERDICT_PASS, caveat);
}

void describe_fault_result(const struct compared_fault *fault, struct text *text)
{
    if (fault->result.gate == VERDICT_SAFETY || !fault->report.runs)
        text_add(text, "%s", text_of(&fault->b->reason));
    else if (!fault->result.by_verdict)
        text_add(text, "%s", compare_reason(&fault->report));
    else if (fault->result.rating == RATING_BETTER)
        text_add(text, "B survives this fault, and A did not.");
    else
        text_add(text, "%s%s", fault->result.rating == RATING_WORSE ? "B is worse. " : "",
                 text_of(&fault->b->reason));
    text_add(text, "%s", ends_with(text_of(text), ".") ? "" : ".");
}

/* Returns the fault that a passing verdict names: the first whose difference calls for a warning,
 * or else the leading one. May return NULL. */
static const struct compared_fault *fault_to_mention(const struct fault_comparison *all)
{
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        if (fault->b->verdict == STANDARD_SURVIVED && traffic_light_of_fault(fault) == LIGHT_AMBER)
            return fault;
    return all->leading;
}

static void describe_pass(const struct fault_comparison *all, struct text *text)
{
    const struct compared_fault *fault = fault_to_mention(all);
    uint32_t failed = count_faults_with_verdict(all->b, STANDARD_FAILED);
    if (all->a == all->b && !all->lacks_old_size)
        text_add(text, "no simulated setting has changed.");
    else
        text_add(text, "B %s under %s.",
                 count_faults_with_result(all, "cost") ? "is slower, but has no new harm"
                                                       : "is not significantly worse",
                 short_counted(count_tested_faults(all->b), "fault").text);
    if (fault) {
        append_fault_title(&fault->b->fault, text);
        describe_fault_result(fault, text);
    }
    if (failed)
        text_add(text, " B still fails under %s.", short_counted(failed, "fault").text);
    else if (deciding_row(all->b))
        text_add(text, " Not all its rows pass.");
    describe_why_not_green(all->b, text);
}

struct judgement fault_comparison_judgement(const struct fault_comparison *all)
{
    if (!all->complete)
        return judge_incomplete_test(all->crashed);
    struct judgement judgement = {
        .word = judgement_word_for(verdict_status(all->gate), fault_comparison_light(all))};
    if (all->gate == VERDICT_PASS) {
        describe_pass(all, &judgement.reason);
    } else if (all->leading) {
        append_fault_title(&all->leading->b->fault, &judgement.reason);
        describe_fault_result(all->leading, &judgement.reason);
    } else {
        text_add(&judgement.reason, "%s", text_of(&all->unjudged));
    }
    return judgement;
}

/* ---- the two clusters ---- */

static void describe_topics(const struct cluster_spec *cluster, struct text *text)
{
    for (const struct spec_topic *topic = cluster->topics;
         topic < cluster->topics + cluster->topic_count; topic++)
        text_add(text, "%s%" PRIu64 " with RF %" PRIu64 " and min ISR %" PRIu64,
                 text->count ? ", " : "", topic->count, topic->replicas, topic->min_isr);
    if (!cluster->topic_count)
        text_add(text, "none");
}

static void list_topic_difference(const struct fault_comparison *all, struct text *lines)
{
    struct text a = {0}, b = {0};
    describe_topics(all->clusters[0], &a);
    describe_topics(all->clusters[1], &b);
    if (strcmp(text_of(&a), text_of(&b)) != 0)
        text_add(lines, "topics: %s → %s\n", text_of(&a), text_of(&b));
    text_close(&a);
    text_close(&b);
}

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
    list_topic_difference(all, lines);
    text_add(lines, "%s", text_of(&all->edits));
}

/* Prints the files of A and B, and the simulated settings in which they differ. */
static void print_changes(const struct fault_comparison *all, struct doc *doc)
{
    struct text lines = {0};
    list_cluster_differences(all, &lines);
    struct text *text = doc_paragraph(doc, "\n", 0);
    if (all->clusters[0]->file) {
        text_add(text, "A is ");
        text_escape(text, all->clusters[0]->file);
        text_add(text, ", and B is ");
        text_escape(text, all->clusters[1]->file);
        text_add(text, ".%s", lines.count ? "" : " No setting that raftsim simulates has changed.");
    }
    if (doc->format == DOC_MARKDOWN)
        pr_comment_add_list(doc, "Changed from A to B", &lines);
    text = doc_paragraph(doc, "Changed", 12);
    for (const char *line = text_of(&lines); *line; line = strchr(line, '\n') + 1)
        text_add(text, "%s%.*s",
                 text->count               ? "; "
                 : doc->format == DOC_HTML ? "Changed: "
                                           : "",
                 (int)strcspn(line, "\n"), line);
    text_close(&lines);
    print_other_changes(&all->others, doc);
    if (all->b->change_flags.count)
        text_add(begin_labelled_paragraph(doc, "Both use"), "%s",
                 text_of(&all->b->change_flags) + 1);
}

static void print_assumed_settings(const struct fault_comparison *all, struct doc *doc)
{
    struct spec_value properties[SPEC_PROPERTIES];
    struct text *text = doc_paragraph(doc, "Assumed", 12);
    const char *start = doc->format == DOC_TEXT ? "" : "Assumed: ";
    for (size_t i = 0, count = list_spec_properties(all->clusters[1], properties); i < count; i++)
        if (properties[i].origin.kind == SPEC_ASSUMED && properties[i].property != SPEC_TIMERS)
            text_add(text, "%s%s: %s", text->count ? "; " : start, properties[i].name,
                     properties[i].value);
}

/* ---- text and Markdown ---- */

void fault_comparison_print_table(const struct fault_comparison *all, struct doc *doc)
{
    doc_print(doc, "\n");
    const struct fault_table table = fault_table_begin(all->b, all->a, doc);
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++) {
        if (!is_tested(fault->b))
            continue;
        doc_row(doc, fault->b->fault.title);
        fault_table_add_cells(table, all->b, fault->b);
        if (!fault->report.runs ||
            (fault->result.rating == RATING_SAME && fault->a->verdict == fault->b->verdict))
            continue;
        text_add(doc_row(doc, doc->format == DOC_TEXT ? "  " : "↳ "), "%sA had",
                 fault->result.gate == VERDICT_UNDECIDED ? "undecided; "
                 : fault->result.rating == RATING_WORSE  ? "B is worse; "
                 : fault->result.rating == RATING_BETTER ? "B is better; "
                                                         : "");
        doc_paint(doc, light_paint(traffic_light_of_fault(fault)));
        fault_table_add_cells(table, all->a, fault->a);
    }
    fault_table_legend(all->b, doc);
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "The rows are B's; A's follow where they differ.");
    if (count_faults_with_result(all, "cost"))
        text_add(text, " Slower rows pass, because B repairs another or differs only in size.");
    text = doc_paragraph(doc, "", 0);
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        if (is_tested(fault->b) && !fault->a)
            text_add(text, "%s%s",
                     text->count ? ", " : "Tested only on B: ", fault->b->fault.title);
}

/* Prints where each cluster's settings come from, and each tested fault's own verdict with a
 * command to replay one run. */
static void print_details(const struct fault_comparison *all, struct doc *doc)
{
    for (int side = 0; side < 2 && all->clusters[side]->file; side++)
        text_add(doc_paragraph(doc, "\n", 0), "%c uses settings from %s.", "AB"[side],
                 all -> clusters[side] -> settings_summary);
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++) {
        if (!fault->report.runs ||
            (!fault->result.has_times && fault->result.rating == RATING_SAME))
            continue;
        struct text *text = doc_paragraph(doc, "\n", 0);
        text_add(text, "%c%s, judged alone on %s. ", toupper((unsigned char)*fault->b->fault.title),
                 fault->b->fault.title + 1, short_counted(fault->report.runs->done, "seed").text);
        describe_fault_result(fault, text);
        add_explain_command(all, fault, doc_command(doc, "", 2));
    }
}

void fault_comparison_print_findings(const struct fault_comparison *all, struct doc *doc)
{
    if (all->leading && all->unjudged.count)
        text_add(begin_labelled_paragraph(doc, "Not judged"), "%s", text_of(&all->unjudged));
    const struct compared_fault *first = all->faults;
    while (first < all->end && !first->report.runs)
        first++;
    if (first < all->end)
        text_add(doc_paragraph(doc, "", 0), "%s", compare_warnings(&first->report));
    standard_faults_print_preset(all->b, doc);
    if (!all->b->doubt.forbids_pass)
        standard_faults_print_doubt(all->b, all->gate == VERDICT_PASS && !deciding_row(all->b),
                                    doc);
    print_changes(all, doc);
    print_assumed_settings(all, doc);
    standard_faults_print_untested(all->b, doc);
}

void fault_comparison_print(const struct fault_comparison *all, struct doc *doc)
{
    struct judgement judgement = fault_comparison_judgement(all);
    if (doc->format == DOC_MARKDOWN)
        pr_comment_add_headline(doc, all->clusters[0]->preset->name, &judgement);
    else
        judgement_print(&judgement, doc);
    judgement_close(&judgement);
    fault_comparison_print_findings(all, doc);
    fault_comparison_print_table(all, doc);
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
    cJSON_AddStringToObject(object, "fault", fault->b->fault.name);
    cJSON_AddStringToObject(object, "title", fault->b->fault.title);
    cJSON_AddStringToObject(object, "result", fault_result_label(fault));
    tree_add_text(object, "why_not",
                  !is_tested(fault->b) ? fault->b->cause
                  : fault->a           ? NULL
                                       : "does not apply to A");
    cJSON_AddItemToObject(object, "a",
                          fault->a ? standard_row_to_json(all->a, fault->a) : cJSON_CreateNull());
    cJSON_AddItemToObject(object, "b", standard_row_to_json(all->b, fault->b));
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
    struct judgement judgement = fault_comparison_judgement(all);
    text_add(&text, "%s", judgement_line(&judgement));
    cJSON_AddStringToObject(object, "schema", "raftsim-compare-faults/1");
    add_preset_json(object, all->b);
    cJSON_AddStringToObject(object, "verdict", rating_name(all->rating));
    cJSON_AddStringToObject(object, "light", light_name(fault_comparison_light(all)));
    cJSON_AddStringToObject(object, "headline", text_of(&text));
    judgement_add_json(&judgement, object);
    judgement_close(&judgement);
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
    tree_add_text(object, "why_not_judged", all->unjudged.data);
    tree_add_text(object, "other_changes", all->others.data);
    cJSON *faults = cJSON_AddArrayToObject(object, "faults");
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        cJSON_AddItemToArray(faults, fault_to_json(all, fault));
    return object;
}
