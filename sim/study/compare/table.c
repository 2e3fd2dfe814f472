/* Turns a comparison into a table of judged cells, one for each side. */
#include <string.h>

#include "sim/study/compare/figures.h"

/* Adds a row unless the table has its title, because several metrics may report the same rate. */
static void add_row_once(struct result_summary summary, struct grid *grid)
{
    for (size_t row = 0; row < grid->count; row++)
        if (strcmp(grid->rows[row].cells[0].words, summary.title) == 0)
            return;
    GRID_ROW(grid, summary.title, summary.texts[0], summary.texts[1], summary.result);
}

static void add_moved_stability(const struct stability sides[2], struct grid *grid)
{
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++) {
        const struct stability_value a = sides[0].figures[i], b = sides[1].figures[i];
        const char *before = stability_amount(i, sides), *after = stability_amount(i, sides + 1);
        if (a.runs && b.runs && strcmp(before, after) != 0)
            GRID_ROW(grid, stability_label(i), before, after,
                     b.value > a.value ? "higher" : "lower");
    }
}

/* Returns both scenarios' values for the result that the opening verdict names, all
 * harms that occurred, and the metrics that changed. */
static struct grid list_main_figures(const struct compare_report *report)
{
    struct grid grid = {
        .columns = {{.title = "result"}, {.title = "A"}, {.title = "B"}, {.title = "change"}}};
    const struct change_verdict *change = &report->variants[1].change;
    if (change->reason == REASON_UNSTABLE || change->loses_pause)
        add_moved_stability(change->stability, &grid);
    add_row_once(summarise_main_result(report), &grid);
    if (change->harms.acks.rating != RATING_SAME)
        add_row_once(summarise_riskier_ack_runs(&change->harms), &grid);
    for (uint32_t place = 0; place < HARM_ROWS; place++) {
        uint32_t row = harms_row_by_seriousness(&change->harms, place);
        if (change->harms.rows[row].runs[0] || change->harms.rows[row].runs[1])
            add_row_once(summarise_harm(&change->harms, row), &grid);
    }
    add_row_once(summarise_metric_change(change->deciding), &grid);
    for (uint32_t i = 0; i < report->metric_count; i++)
        if (report_comparison(report, 1, i)->verdict != RATING_SAME)
            add_row_once(summarise_metric_change(report_comparison(report, 1, i)), &grid);
    return grid;
}

/* Returns Markdown on the settings that were not tested or not used. */
static const char *describe_doubts(const struct compare_report *report)
{
    struct doc doc = {.format = DOC_MARKDOWN};
    compare_notes(report, &doc);
    const struct compare_findings findings =
        report->axis_count ? (struct compare_findings){0} : findings_in_order(report, 1);
    for (uint32_t i = 1; i < findings.count; i++)
        if (findings.items[i].kind == FOUND_UNEXERCISED)
            DOC_SAY(&doc, describe_comparison_finding(&findings.items[i]));
    DOC_SAY(&doc, IF(!report->axis_count && report->variants[1].scenario.deployed,
                     "B uses settings from %s.", report->variants[1].scenario.deployed));
    DOC_SAY(&doc, compare_warnings(report));
    return str_take(doc_text(&doc));
}

struct study_table compare_begin_table(const struct compare_report *report, struct head head)
{
    const struct variant *a = report->variants;
    struct study_table table = {a->scenario.name, head, "compare", a->scenario.file,
                                .remarks = describe_doubts(report)};
    struct judgement unfinished;
    if (compare_judge_unfinished(report->runs, &unfinished))
        TABLE_CELL(&table, "runs", report->runs->lost ? GRADE_CRASHED : GRADE_UNDECIDED,
                   unfinished);
    return table;
}

struct side_run choose_side_run(const struct compare_report *report, uint32_t side)
{
    struct sweep sweep = report->runs->sides[side].sweep;
    bool shows_problem = sweep_worst_run(&sweep) != VERDICT_PASS || sweep_primary_harms(&sweep) ||
                         objectives_find(&sweep.objectives, OBJECTIVE_MISSED) ||
                         first_failed_check(&sweep);
    sweep.finding_count = 0; /* sweep.expect does not decide a side */
    const struct chosen_run run = worst_run_of(&sweep);
    return (struct side_run){side, run.name ? run.seed : report->runs->first,
                             str("This page shows the %s.", run.name ? run.name : "first run"),
                             shows_problem && run.name};
}

struct cell compare_side_cell(const struct compare_report *report, uint32_t side)
{
    const struct variant *variant = &report->variants[side];
    const struct side_run run = choose_side_run(report, side);
    enum verdict of_runs = runs_verdict(report->runs, side),
                 of_change = side ? compare_side_verdict(report, side) : VERDICT_PASS;
    struct cell cell = {side_id(report, side),
                        grade_of(of_runs < of_change ? of_runs : of_change),
                        judgement_of(JUDGED_PASS, "the others are compared with it"),
                        .changed = side && variant->change.rating != RATING_SAME,
                        .command = compare_seed_command(report, side, run.seed),
                        .sweep = &report->runs->sides[side].sweep};
    if (of_runs != VERDICT_PASS) {
        cell.judgement = judge_failed_runs(report, of_runs);
    } else if (side) {
        cell.judgement = compare_side_judgement(report, side);
        cell.judgement.word = compare_gate_word(report, side);
    }
    return cell;
}

struct study_table table_of_pair(const struct compare_report *report)
{
    struct study_table table = compare_begin_table(report, compare_head(report, false));
    bool is_finished = !table.count;
    table.figures = list_main_figures(report);
    for (uint32_t side = 0; is_finished && side < 2; side++)
        table_add_cell(&table, compare_side_cell(report, side));
    if (is_finished && !table.head.command) /* runs failed */
        table.head.command = table_deciding_cell(&table)->command;
    return table;
}
