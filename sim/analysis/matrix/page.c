/* Prints a parameter study as terminal text, Markdown, JSON or a web page. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/compare/limit_charts.h"
#include "sim/analysis/matrix/matrix.h"
#include "sim/base/markdown.h"
#include "sim/show/comment.h"
#include "sim/show/gnuplot/web.h"
#include "sim/show/json/tree.h"
#include "sim/show/terminal/page.h"

/* ---- sections that the formats share ---- */

/* Returns a parameter combination's result for the same objective as `wanted`, if both have the
 * same state (met, missed or undecided). Returns NULL otherwise. */
static const struct objective_answer *
matching_objective_result(const struct matrix *matrix, uint32_t row,
                          const struct objective_answer *wanted)
{
    const struct objective_answer *own =
        find_matching_objective(&matrix_row_variant(matrix, row)->objectives, wanted);
    return own && own->state == wanted->state ? own : NULL;
}

/* `answer` is the state of one objective, such as "missed", in parameter combination `first`.
 * Prints a line that lists all combinations with that state. To avoid duplicate lines, prints
 * nothing if an earlier combination has that state too. */
static void print_rows_with_objective_state(const struct matrix *matrix, uint32_t first,
                                            const struct objective_answer *answer, struct doc *doc)
{
    enum { ROWS_NAMED = 8 };
    for (uint32_t row = 0; row < first; row++)
        if (matching_objective_result(matrix, row, answer))
            return;
    struct text *text = doc_paragraph(doc, "", 2);
    uint32_t rows = 0;
    text_add(text, "%s", objective_name_text(answer));
    bool always_met = answer->state == OBJECTIVE_MET, has_value = false;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        const struct objective_answer *own = matching_objective_result(matrix, row, answer);
        always_met &= own != NULL;
        has_value |= own && own->value.known;
    }
    text_add(text, " is %s %s", objective_state_name(answer->state),
             always_met ? "in every row" : "at");
    if (always_met && !has_value)
        text_add(text, " (%s)", answer->value_text);
    for (uint32_t row = first; !always_met && row < matrix->table.count; row++) {
        const struct objective_answer *own = matching_objective_result(matrix, row, answer);
        if (own && rows++ < ROWS_NAMED)
            text_add(text, "%s %s (%s)", rows > 1 ? "," : "", matrix_row_name(matrix, row).text,
                     own->value_text);
    }
    if (rows > ROWS_NAMED)
        text_add(text, ", and in %s", short_counted(rows - ROWS_NAMED, "more row").text);
    text_add(text, "%s%s.", *answer->reason ? ": " : "", answer->reason);
    doc_paint(doc, objective_result_colour(answer));
}

static void print_objectives(const struct matrix *matrix, struct doc *doc)
{
    for (uint32_t i = 0; i < OBJECTIVES_MAX; i++)
        for (uint32_t row = 0; row < matrix->table.count; row++)
            if (i < matrix_row_variant(matrix, row)->objectives.count)
                print_rows_with_objective_state(
                    matrix, row, &matrix_row_variant(matrix, row)->objectives.items[i], doc);
}

/* Prints the median failover (or convergence) of the reference scenario A, and its failed runs if
 * it has no row. */
static void print_original(const struct compare_report *report, struct doc *doc)
{
    if (!report->judged)
        return;
    const struct results *results = &report->runs->sides[0].sweep.results;
    enum result_kind kind = results_main_failover(results) ? RESULT_FAILOVER : RESULT_CONVERGENCE;
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "Rows are compared with A, %s, which has a median %s of %s.",
             report->first_row ? "the original scenario" : "the first row",
             kind == RESULT_FAILOVER ? "failover" : "convergence",
             results_main_value(results, kind).text);
    if (report->first_row && (runs_verdict(report->runs, 0) != VERDICT_PASS ||
                              side_failure(report->runs, 0, VERDICT_SAFETY).runs))
        compare_print_failures(report, VERDICT_PASS, doc);
}

static void print_verdict_and_summary(const struct matrix *matrix, struct doc *doc)
{
    struct judgement judgement = matrix_judgement(matrix);
    judgement_print(&judgement, doc);
    judgement_close(&judgement);
    matrix_summary(matrix, doc_paragraph(doc, "", 0));
}

static void print_metric_table(const struct matrix *matrix, const struct metric_series *metric,
                               struct doc *doc)
{
    int statistics = 1;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        statistics = metric->values[row][STATISTIC_TAIL].known ? TABLE_STATISTICS : statistics;
    const struct doc_column columns[] = {
        {metric->title, .heading = true},
        {metric->names[0], .at = 44, .right = true},
        {statistics > 1 ? metric->names[1] : NULL, .at = 60, .right = true},
        {0}};
    doc_print(doc, "\n");
    doc_table(doc, columns);
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        doc_row(doc, matrix_row_name(matrix, row).text);
        for (int statistic = 0; statistic < statistics; statistic++) {
            struct grid_cell cell =
                table_statistic_cell(metric->values[row][statistic], metric->is_time, doc);
            doc_cell(doc, cell.words);
            doc_add_text_below_cell(doc, cell.below);
        }
    }
}

/* For each harm, prints how many runs had it in each parameter combination. The results table has
 * no column for this in the terminal. */
static void print_harms(const struct matrix *matrix, struct doc *doc)
{
    enum { ROWS_NAMED = 8 };
    const char *title = "\nRuns with harm\n";
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        struct text *text = doc_paragraph(doc, title, 2);
        uint32_t rows = 0;
        for (uint32_t row = 0; row < matrix->table.count; row++) {
            if (!harms_have(row_harms(matrix, row), id) || rows++ >= ROWS_NAMED)
                continue;
            if (!text->count)
                text_add(text, "%s:", harm_at(id)->title);
            else
                text_add(text, ",");
            text_add(text, " %s at %s", short_count(row_sweep(matrix, row)->harms[id].runs).text,
                     matrix_row_name(matrix, row).text);
            title = "";
        }
        if (rows > ROWS_NAMED)
            text_add(text, ", and in %u more rows", rows - ROWS_NAMED);
    }
}

/* Prints an `explain` command for a run of the worst parameter combination: the one with the most
 * serious failure or, in a tie, with the most harmed runs. */
static void print_replay_command(const struct matrix *matrix, struct doc *doc)
{
    uint32_t worst = 0;
    for (uint32_t row = 1; row < matrix->table.count; row++) {
        const struct sweep *one = row_sweep(matrix, row), *other = row_sweep(matrix, worst);
        if (!matrix->table.rows[worst].command.count ||
            (sweep_worst_run(one) != sweep_worst_run(other)
                 ? sweep_worst_run(one) < sweep_worst_run(other)
                 : one->harmed > other->harmed))
            worst = row;
    }
    const struct text *command = &matrix->table.rows[worst].command;
    if (!command->count || doc->format == DOC_MARKDOWN)
        return;
    text_add(doc_paragraph(doc, "", 0),
             "To see what went wrong at %s:", matrix_row_name(matrix, worst).text);
    text_add(doc_command(doc, "", 2), "%s", text_of(command));
}

/* Prints the results table with readable parameter values. A combination whose timeouts are too
 * short is shown as "not advised"; JSON and CSV call it "vetoed". Edits a copy of the table,
 * because those formats need the original text. */
static void print_results_table(const struct matrix *matrix, struct doc *doc)
{
    struct results_table table = matrix->table;
    struct text advice = {0}, undecided = {0};
    text_add(&undecided, "undecided");
    text_add(&advice, "not advised");
    table.rows = allocate(table.count, sizeof *table.rows);
    for (uint32_t row = 0; row < table.count; row++) {
        table.rows[row] = matrix->table.rows[row];
        table.rows[row].word =
            table.rows[row].runs ? judgement_word_name(matrix_row_word(matrix, row)) : "skipped";
        if (strcmp(text_of(&table.rows[row].change), "vetoed") == 0)
            table.rows[row].change = advice;
        else if (compare_side_word(matrix_row_variant(matrix, row)) == JUDGED_UNDECIDED)
            table.rows[row].change = undecided;
        for (uint32_t i = 0; i < table.key_count; i++) {
            table.rows[row].keys[i] = (struct text){0};
            text_add(&table.rows[row].keys[i], "%s",
                     parameter_plain_value_text(matrix_row_variant(matrix, row)->values[i]));
        }
    }
    table_print(&table, 0, table.count, doc);
    for (uint32_t row = 0; row < table.count; row++)
        for (uint32_t i = 0; i < table.key_count; i++)
            text_close(&table.rows[row].keys[i]);
    free(table.rows);
    text_close(&advice);
    text_close(&undecided);
}

/* Prints the results table, preceded by tables for important metrics that it lacks, and followed by
 * the harms and a command that replays the worst combination. */
static void print_results_section(const struct matrix *matrix, struct doc *doc)
{
    for (uint32_t i = 0; i < matrix->metric_count; i++) {
        const struct metric_series *metric = &matrix->metrics[i];
        if (metric->named || (metric == matrix->main_metric && !metric->in_table &&
                              metric->source != JUDGED_BY_HARM))
            print_metric_table(matrix, metric, doc);
    }
    print_results_table(matrix, doc);
    if (doc->format == DOC_TEXT)
        print_harms(matrix, doc);
    print_replay_command(matrix, doc);
}

static void print_seeds_and_caveats(const struct matrix *matrix, struct doc *doc)
{
    const struct compare_report *report = matrix->report;
    const struct runs *runs = report->runs;
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "Each row ran the same %s (%" PRIu64 "..%" PRIu64 ").",
             short_counted(runs->done, "seed").text, runs->first, runs->last);
    if (matrix->timeout_warning.count)
        text_add(text,
                 " \"Not advised\" marks a short timeout, which may depose healthy leaders. %s",
                 text_of(&matrix->timeout_warning));
    text_add(doc_paragraph(doc, "", 0), "%s", compare_caveat(report));
    if (report->judged)
        compare_limits(report, doc);
}

/* Prints a parameter study's whole report: summary, objectives, results table and caveats. */
void matrix_print(const struct matrix *matrix, struct doc *doc)
{
    print_verdict_and_summary(matrix, doc);
    print_objectives(matrix, doc);
    print_original(matrix->report, doc);
    compare_notes(matrix->report, doc);
    print_results_section(matrix, doc);
    bool folds = doc->format == DOC_MARKDOWN;
    if (folds) {
        text_add(doc_paragraph(doc, "", 0), "%s", compare_warnings(matrix->report));
        pr_comment_begin_collapsed(doc, "Details");
    }
    table_legend(&matrix->table, doc);
    print_seeds_and_caveats(matrix, doc);
    if (folds)
        pr_comment_end_collapsed(doc);
}

void matrix_print_markdown(const struct matrix *matrix, FILE *out)
{
    struct doc doc = {.format = DOC_MARKDOWN};
    doc_print(&doc, "## raftsim: ");
    markdown_escape_inline(doc_text(&doc), matrix->report->variants[0].scenario.name);
    doc_print(&doc, "\n\n");
    matrix_print(matrix, &doc);
    doc_write(&doc, out);
}

/* ---- JSON ---- */

static cJSON *study_row_to_json(const struct matrix *matrix, uint32_t row)
{
    cJSON *object = table_row_to_json(&matrix->table, &matrix->table.rows[row]);
    objectives_add_json(object, &matrix_row_variant(matrix, row)->objectives);
    cJSON *harms = cJSON_AddObjectToObject(object, "harm_runs");
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (row_sweep(matrix, row)->harms[id].runs)
            tree_add_count(harms, harm_at(id)->name, row_sweep(matrix, row)->harms[id].runs);
    cJSON *metrics = cJSON_AddObjectToObject(object, "metrics");
    for (const struct metric_series *metric = matrix->metrics;
         metric < matrix->metrics + matrix->metric_count && metric->named; metric++) {
        cJSON *one = cJSON_AddObjectToObject(metrics, metric->key);
        for (int statistic = 0; statistic < TABLE_STATISTICS; statistic++)
            tree_add_statistic(one, metric->names[statistic], "", metric->values[row][statistic]);
    }
    cJSON *curve = cJSON_AddArrayToObject(object, "percentiles_ms");
    for (size_t i = 0; matrix->curves[row] && i < CURVE_POINTS; i++)
        cJSON_AddItemToArray(curve, tree_of_value(value_of(matrix->curves[row][i])));
    return object;
}

cJSON *matrix_to_json(const struct matrix *matrix)
{
    cJSON *object = cJSON_CreateObject();
    struct text headline = {0}, summary = {0};
    struct judgement judgement = matrix_judgement(matrix);
    uint64_t worst = matrix->extremes.worst;
    enum harm_id harm = HARM_COUNT;
    uint32_t first_harm = matrix_first_harmed_row(matrix, &harm);
    text_add(&headline, "%s", judgement_line(&judgement));
    matrix_summary(matrix, &summary);
    tree_add_text(object, "schema", "raftsim-study/1");
    tree_add_text(object, "headline", text_of(&headline));
    judgement_add_json(&judgement, object);
    tree_add_text(object, "summary", text_of(&summary));
    tree_add_text(object, "light", light_name(matrix_light(matrix)));
    tree_add_text(object, "main_result", matrix->main_metric ? matrix->main_metric->key : "");
    tree_add_value(object, "best",
                   (struct value){matrix->extremes.best != 0, matrix_best_row(matrix)});
    tree_add_value(object, "worst",
                   (struct value){worst != 0, worst ? first_row_in_set(worst) : 0});
    tree_add_value(object, "first_harm",
                   (struct value){first_harm < matrix->table.count, first_harm});
    cJSON *rows = cJSON_AddArrayToObject(object, "rows");
    for (uint32_t row = 0; row < matrix->table.count; row++)
        cJSON_AddItemToArray(rows, study_row_to_json(matrix, row));
    text_close(&headline);
    text_close(&summary);
    judgement_close(&judgement);
    return object;
}

/* ---- the HTML page ---- */

static void add_largest_change_tile(const struct matrix *matrix, const struct metric_delta *delta,
                                    uint32_t axis, struct doc *doc)
{
    struct short_text values[2];
    struct text note = {0}, rows[2] = {{0}};
    text_add(&note, "%s; the largest change with %s", delta->statistic,
             text_of(&matrix->report->axes[axis].title));
    struct web_tile tile = {.title = delta->metric->title, .note = text_of(&note)};
    for (int end = 0; end < 2; end++) {
        values[end] = table_format_statistic(delta->values[end], delta->metric->is_time);
        uint64_t harmed = row_sweep(matrix, delta->rows[end])->harmed;
        text_add(&rows[end], "%s", matrix_row_name(matrix, delta->rows[end]).text);
        if (harmed)
            text_add(&rows[end], " (harm in %s)", short_counted(harmed, "run").text);
        tile.numbers[end] = (struct web_number){values[end].text, text_of(&rows[end])};
    }
    web_tile(doc, &tile);
    text_close(&rows[0]);
    text_close(&rows[1]);
    text_close(&note);
}

static void add_largest_change_tiles(const struct matrix *matrix, struct doc *doc)
{
    doc_print(doc, "<div class=\"tiles\">\n");
    for (uint32_t i = 0; i < matrix->metric_count; i++)
        for (uint32_t axis = 0; axis < matrix->report->axis_count; axis++)
            if (matrix->trends[axis].delta &&
                matrix->trends[axis].delta->metric == &matrix->metrics[i])
                add_largest_change_tile(matrix, matrix->trends[axis].delta, axis, doc);
    doc_print(doc, "</div>\n");
}

enum drawn matrix_write_html_report(const void *of, const char *folder, const char *name,
                                    struct error *error)
{
    const struct matrix *matrix = of;
    const struct compare_report *report = matrix->report;
    const struct scenario *scenario = &report->variants[0].scenario;
    struct doc doc = {.format = DOC_HTML};
    struct text words = {0};
    print_verdict_and_summary(matrix, &doc);
    add_largest_change_tiles(matrix, &doc);
    print_objectives(matrix, &doc);
    print_original(report, &doc);
    compare_notes(report, &doc);
    enum drawn drawn = matrix_draw(matrix, folder, name, &doc, error);
    web_section(&doc, "results", "Results");
    print_results_section(matrix, &doc);
    table_legend(&matrix->table, &doc);
    web_table_links(&doc);
    web_section(&doc, "sides", "What was simulated");
    struct text *cluster = doc_paragraph(&doc, "", 0);
    text_add(cluster, "%s%s: ", report->first_row ? "" : "At ", side_name(report, 0).text);
    text_add(cluster, "%s", settings_words(scenario));
    print_seeds_and_caveats(matrix, &doc);
    text_add(&words, "%s/index.html", folder);
    struct web_page page = {text_of(&words), "study", scenario->name, scenario->description};
    bool written = web_write(&page, &doc, error) &&
                   web_write_table(folder, &matrix->table, matrix_to_json(matrix), error);
    text_close(&words);
    return written ? drawn : DRAWN_FAILED;
}
