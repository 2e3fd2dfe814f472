/* Turns a comparison of designs into a table of judged cells. */
#include "sim/study/designs/parts.h"

/* One design that meets the objectives is enough. So a bad cell is skipped, with its result as the
 * reason, unless it is why the comparison did not pass. */
static enum grade grade_of_cell(const struct design_row *row, size_t design, enum grade whole)
{
    const struct design_cell *cell = &row->cells[design];
    enum objective_state objectives = cell_objective_state(cell);
    if (objectives == OBJECTIVE_MISSED || (cell->state == CELL_LOSES_DATA && !row->only_informs))
        return whole == GRADE_FAILED ? whole : GRADE_SKIPPED;
    if (objectives == OBJECTIVE_UNDECIDED || cell->state == CELL_UNKNOWN)
        return whole == GRADE_UNDECIDED ? whole : GRADE_SKIPPED;
    return cell->state == CELL_SERVES ? GRADE_PASSED : GRADE_SKIPPED;
}

static void add_cell(struct study_table *table, const struct design_comparison *all,
                     const struct design_row *row, size_t design)
{
    const struct design_cell *cell = &row->cells[design];
    enum grade grade = grade_of_cell(row, design, table->cells->grade);
    struct strs reason = STRS(cell->state == CELL_ABSENT ? "does not apply" : cell->words);
    for (size_t i = 0; i < all->objectives.count; i++)
        if (cell->objectives[i] && cell->objectives[i]->state != OBJECTIVE_MET)
            strs_add(&reason, objective_reason_text(cell->objectives[i]));
    strs_add(&reason, cell->note ? cell->note : "");
    TABLE_CELL(
        table, str("%s: %s", str_escaped(all->designs[design].name), row->name), grade,
        judgement_of(judgement_word_for(grade_status(grade), LIGHT_GREEN), strs_join(reason, "; ")),
        .command = cell->command);
}

struct study_table table_of_designs(const struct design_comparison *all)
{
    enum { FINDINGS_MAX = 5 };
    enum grade grade = all->crashed ? GRADE_CRASHED : grade_of(designs_gate(all));
    bool has_outage = false;
    for (size_t row = 0; row < all->folded_count; row++)
        for (size_t i = 0; i < all->count; i++)
            has_outage |= all->folded[row].cells[i].state > CELL_SERVES;
    enum light light = has_outage && !all->chosen ? LIGHT_AMBER : LIGHT_GREEN;
    struct study_table table = {
        str("%zu designs", all->count),
        {.judgement = judgement_of(judgement_word_for(grade_status(grade), light),
                                   all->verdict.count ? *all->verdict.items : "see the table")},
        .class = "designs",
        .figures = designs_differing_rows(all)};
    for (size_t i = 1; i < min_u64(all->verdict.count, FINDINGS_MAX); i++)
        findings_add_caveat(&table.head.findings, all->verdict.items[i]);
    TABLE_CELL(&table, "verdict", grade, table.head.judgement);
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        for (size_t i = 0; i < all->count; i++)
            add_cell(&table, all, row, i);
    return table;
}
