#include "sim/show/head.h"

#include <string.h>

#include "sim/base/html.h"
#include "sim/base/markdown.h"
#include "sim/base/object.h"
#include "sim/show/comment.h"
#include "sim/show/fault_words.h"
#include "sim/show/meaning.h"
#include "sim/show/settings_words.h"
#include "sim/show/setup.h"

enum { VERDICT_LINES_MAX = 3, CHANGES_MAX = 5, WORDS_COLUMN = 11, LIST_INDENT = 4 };

/* ---- the verdict ---- */

static bool fits_verdict(const struct judgement *judgement, size_t length)
{
    struct text wrapped = {0};
    text_wrap(&wrapped, strlen(judgement_word_name(judgement->word)) + strlen(JUDGEMENT_GAP),
              COLUMNS_USUAL, str("%.*s", (int)length, judgement->reason));
    size_t lines = 0;
    for (const char *at = str_take(&wrapped); *at; at++)
        lines += *at == '\n';
    return lines <= VERDICT_LINES_MAX;
}

/* Returns the length of the longest start of the reason that fits and ends at one of `marks`, or 0.
 * A full stop stays with its sentence. */
static size_t longest_fitting_start(const struct judgement *judgement, const char *marks)
{
    const char *reason = judgement->reason;
    size_t longest = 0;
    for (size_t at = 0, parentheses = 0; reason[at]; at++) {
        parentheses += reason[at] == '(';
        parentheses -= reason[at] == ')' && parentheses;
        if (parentheses || !strchr(marks, reason[at]) || reason[at + 1] != ' ')
            continue;
        size_t length = at + (reason[at] == '.');
        if (!fits_verdict(judgement, length))
            break;
        longest = length;
    }
    return longest;
}

/* Returns how much of the reason stands beside the verdict's word. A clause is never cut. */
static size_t verdict_length(const struct head *head)
{
    const char *reason = head->judgement.reason;
    size_t length = head->judgement.deciding_length;
    must(length <= strlen(reason));
    length = length ? length + (reason[length] == '.') : strlen(reason);
    if (fits_verdict(&head->judgement, length))
        return length;
    size_t start = longest_fitting_start(&head->judgement, ".;");
    if (!start)
        start = longest_fitting_start(&head->judgement, ":");
    return start ? start : length;
}

static const char *verdict_text(const struct head *head)
{
    return str("%.*s", (int)verdict_length(head), head->judgement.reason);
}

static void print_verdict(const struct head *head, struct doc *doc)
{
    const char *name = judgement_word_name(head->judgement.word), *reason = verdict_text(head);
    enum paint paint = light_paint(judgement_light(&head->judgement));
    must(*reason);
    if (doc->format == DOC_HTML)
        doc_print(doc, "<p class=\"verdict %s\"><strong>%s</strong> <span>%s</span></p>\n",
                  paint_class(paint), name, str_html(reason));
    else if (doc->format == DOC_MARKDOWN)
        doc_print(doc, "**%s** %s\n", name, str_markdown(reason));
    else
        DOC_SAY(doc, reason, .label = str("%s" JUDGEMENT_GAP, doc_painted(doc, paint, name)));
}

/* ---- the rows below it ---- */

struct rows {
    struct paragraph *items;
    size_t count;
};

static void add_row(struct rows *rows, struct paragraph row)
{
    if (!row.words || !*row.words)
        return;
    rows->items = str_scope_grow(rows->items, rows->count, sizeof row);
    rows->items[rows->count++] = row;
}
#define ADD_ROW(rows, name, ...)                                                                   \
    add_row(rows, (struct paragraph){.label = name, .words = __VA_ARGS__})

void findings_add(struct findings *list, struct subject subject, const char *words)
{
    if (!words || !*words)
        return;
    list->items = str_scope_grow(list->items, list->count, sizeof *list->items);
    list->items[list->count++] = (struct finding){words, subject};
}

void findings_add_caveat(struct findings *list, const char *words)
{
    findings_add(list, (struct subject){0}, words);
}

static void add_objectives(const struct head *head, struct rows *rows)
{
    for (size_t i = 0; i < head->objectives.count; i++) {
        const struct objective_row *row = &head->objectives.items[i];
        if (row->is_reference ||
            !judgement_tells(&head->judgement, subject_of_objective(NULL, &row->answer)))
            ADD_ROW(rows, JOIN(" ", row->scenario_label, objective_answer_word(&row->answer)),
                    describe_objective_value(&row->answer),
                    .paint = objective_result_colour(&row->answer));
    }
}

/* A page has room for the settings. */
static void add_what_ran(const struct head *head, enum doc_format format, struct rows *rows)
{
    const struct scenario *scenario = head->setup_of;
    if (!scenario || format != DOC_HTML) {
        ADD_ROW(rows, NULL, scenario ? scenario_subject(scenario, head->ran, format) : head->ran);
        return;
    }
    ADD_ROW(rows, "meaning", subject_meaning(&head->judgement.subject, scenario));
    const struct setup setup = describe_setup(scenario);
    ADD_ROW(rows, "system",
            str("%s, simulated%s", describe_system_and_size(scenario),
                IF(*head->ran, " with %s", head->ran)));
    ADD_ROW(rows, "settings", setup.settings);
    ADD_ROW(rows, "network", setup.network);
    ADD_ROW(rows, *setup.topics ? "topics" : "clients", JOIN("; ", setup.topics, setup.clients));
}

/* The reader has seen the first `shown` bytes of the reason. */
static struct rows list_rows(const struct head *head, size_t shown, enum doc_format format)
{
    bool with_changes = format != DOC_MARKDOWN;
    struct rows rows = {0};
    const char *rest = head->judgement.reason + shown;
    ADD_ROW(&rows, "also", rest + strspn(rest, ";: "));
    const struct expectation *check = head->judgement.subject.check;
    if (format == DOC_HTML && check && check->bound_count && *check_meaning(check))
        ADD_ROW(&rows, "metric", check_meaning(check));
    add_what_ran(head, format, &rows);
    if (head->faults_of)
        ADD_ROW(&rows, "faults",
                format == DOC_HTML ? planned_faults_page_text(head->faults_of)
                                   : planned_faults_text(head->faults_of));
    const struct strs changes = strs_first(head->changes, CHANGES_MAX);
    for (size_t i = 0; with_changes && i < changes.count; i++)
        ADD_ROW(&rows, "change", changes.items[i]);
    for (size_t i = 0; i < head->findings.count; i++)
        if (!judgement_tells(&head->judgement, head->findings.items[i].subject))
            ADD_ROW(&rows, "also", head->findings.items[i].words);
    add_objectives(head, &rows);
    ADD_ROW(&rows, "decide", head->decision);
    ADD_ROW(&rows, head->command_label ? head->command_label : "why", head->command,
            .command = true);
    return rows;
}

/* A terminal needs no label for what ran, which then has a whole line. */
static const char *label_of(const struct paragraph *row)
{
    return row->label ? row->label : "ran";
}

static void print_html_rows(struct rows rows, struct doc *doc)
{
    doc_print(doc, "<dl class=\"head\">\n");
    for (size_t i = 0; i < rows.count; i++) {
        const struct paragraph *row = &rows.items[i];
        const char *style = paint_class(row->paint), *words = str_html(row->words);
        doc_print(doc, "<dt%s>%s</dt> <dd>%s</dd>\n", IF(style, " class=\"%s\"", style),
                  str_html(label_of(row)), row->command ? str("<code>%s</code>", words) : words);
    }
    doc_print(doc, "</dl>\n");
}

static void print_markdown_rows(struct rows rows, struct doc *doc)
{
    for (size_t i = 0; i < rows.count; i++) {
        const struct paragraph *row = &rows.items[i];
        const char *words = str_markdown(row->words);
        doc_print(doc, "%s- **%s** %s\n", IF(!i, "\n"), str_markdown(label_of(row)),
                  row->command ? str("<code>%s</code>", words) : words);
    }
}

static void print_text_rows(struct rows rows, int indent, struct doc *doc)
{
    for (size_t i = 0; i < rows.count; i++) {
        struct paragraph row = rows.items[i];
        row.indent = row.label ? WORDS_COLUMN : (size_t)indent;
        row.label = row.label ? str("%*s%s", indent, "", row.label) : NULL;
        doc_add_paragraph(doc, row);
    }
}

static void print_rows(const struct head *head, size_t shown, struct doc *doc)
{
    const struct rows rows = list_rows(head, shown, doc->format);
    if (doc->format == DOC_HTML) {
        print_html_rows(rows, doc);
    } else if (doc->format == DOC_MARKDOWN) { /* it can fold a long list, so it has all changes */
        print_markdown_rows(rows, doc);
        pr_comment_add_list(doc, head->changes_title, head->changes);
    } else {
        print_text_rows(rows, head->indented ? LIST_INDENT : 0, doc);
    }
}

void head_print_rows(const struct head *head, struct doc *doc)
{
    print_rows(head, strlen(head->judgement.reason), doc);
}

void head_print(const struct head *head, struct doc *doc)
{
    if (doc->format == DOC_JSON) { /* the member "judgement" has the verdict */
        head_print_rows(head, doc);
        return;
    }
    print_verdict(head, doc);
    print_rows(head, verdict_length(head), doc);
}

cJSON *head_to_json(const struct head *head)
{
    const struct rows rows = list_rows(head, verdict_length(head), DOC_HTML);
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < rows.count; i++)
        ADD_ITEM(list,
                 OBJECT(KEY("what", label_of(&rows.items[i])), KEY("text", rows.items[i].words)));
    return OBJECT(KEY("verdict", judgement_word_name(head->judgement.word)),
                  KEY("judged", verdict_text(head)), KEY("head", list));
}
