#include "sim/study/table/table.h"

#include <string.h>

#include "sim/base/csv.h"
#include "sim/show/comment.h"

/* A CI page takes 1 MiB per step. */
enum { SUMMARY_ROWS_MAX = 8, REASON_COLUMNS_MAX = 200, DETAILS_SIZE_MAX = 900 << 10 };

#define X(id, status, junit) {status, JUNIT_##junit},
static const struct {
    int status;
    enum junit_outcome junit;
} grades[] = {GRADES(X)};
#undef X

int grade_status(enum grade grade)
{
    return grades[grade].status;
}

enum grade grade_of_status(int status)
{
    enum grade grade = 0;
    while (grade < GRADE_COUNT && grades[grade].status != status)
        grade++;
    must(grade < GRADE_COUNT);
    return grade;
}

enum grade grade_of(enum verdict verdict)
{
    return grade_of_status(verdict_status(verdict));
}

void table_add_cell(struct study_table *table, struct cell cell)
{
    must(cell.name && cell.judgement.reason);
    table->cells = str_scope_grow(table->cells, table->count, sizeof cell);
    table->cells[table->count++] = cell;
}

void table_add_doubt(struct study_table *table, const char *name, const char *reason)
{
    if (*reason)
        TABLE_CELL(table, name, GRADE_UNDECIDED, judgement_of(JUDGED_UNDECIDED, reason),
                   .kind = "undecided");
}

/* ---- the gate ---- */

/* Returns a sort key that is lowest for the most serious cell. */
static int rank(const struct cell *cell)
{
    return 2 * (int)cell->grade + (judgement_light(&cell->judgement) == LIGHT_GREEN);
}

const struct cell *table_deciding_cell(const struct study_table *table)
{
    const struct cell *found = NULL;
    for (size_t i = 0; i < table->count; i++)
        if (!found || rank(&table->cells[i]) < rank(found))
            found = &table->cells[i];
    return found;
}

int table_status(const struct study_table *table)
{
    const struct cell *cell = table_deciding_cell(table);
    return grade_status(cell ? cell->grade : GRADE_PASSED);
}

/* ---- JUnit ---- */

static const char *first_given(const char *one, const char *otherwise)
{
    return one ? one : otherwise;
}

/* Not all schemas let a case that passed have children, so these are properties of the suite. */
static void add_results(const char *name, const struct sweep *sweep, struct junit *junit)
{
    junit_add_objectives(junit, name, &sweep->objectives);
    for (uint32_t left = sweep->unexpected_news; left;) {
        enum harm_id id = harms_pop_most_serious(&left, sweep->outweighed);
        junit_add_property(junit, str("harm.%s", harm_at(id)->name),
                           str("%s: %s %s", name, str_counted(sweep->harms[id].unexpected, "run"),
                               harm_phrase_with_split(id, NULL, sweep->lost)));
    }
}

void table_write_junit(struct study_table *table, const char *screen, struct junit_times times,
                       FILE *out)
{
    struct junit *junit = &table->junit;
    for (uint32_t i = 0; table->changes && i < table->changes->count; i++)
        junit_add_property(junit, "set", table->changes->items[i]);
    for (size_t i = 0; i < table->count; i++) {
        const struct cell *cell = &table->cells[i];
        const struct judgement *judgement = &cell->judgement;
        if (cell->sweep)
            add_results(cell->name, cell->sweep, junit);
        junit_add_case(
            junit, &(struct junit_case){
                       first_given(cell->class, first_given(table->class, "raftsim")), cell->name,
                       first_given(cell->file, first_given(table->file, "")),
                       cell->line ? cell->line : 1, cell->work_ns, grades[cell->grade].junit,
                       cell->grade == GRADE_SKIPPED ? judgement->reason : judgement_line(judgement),
                       first_given(cell->kind, judgement_word_name(judgement->word)),
                       first_given(cell->detail, JOIN("\n", judgement->reason, cell->command))});
    }
    if (!junit->output.count)
        text_add(&junit->output, "%s", screen);
    junit_write(junit, times, out);
}

/* ---- CSV ---- */

void table_write_cells_csv(const struct study_table *table, FILE *out)
{
    static const char *const titles[] = {"name", "verdict", "exit_status", "changed", "details"};
    struct csv csv = {.out = out};
    for (size_t i = 0; i < countof(titles); i++)
        csv_write_text(&csv, titles[i]);
    csv_end_row(&csv);
    for (size_t i = 0; i < table->count; i++) {
        const struct cell *cell = &table->cells[i];
        csv_write_text(&csv, cell->name);
        csv_write_text(&csv, judgement_word_name(cell->judgement.word));
        csv_write_count(&csv, (uint64_t)grade_status(cell->grade));
        csv_write_count(&csv, cell->changed);
        csv_write_text(&csv, cell->judgement.reason);
        csv_end_row(&csv);
    }
}

/* ---- the summary ---- */

/* Lists the most serious cells first. If the verdict is about the only cell, it says all. */
static struct grid list_notable_cells(const struct study_table *table)
{
    struct grid grid = {.columns = {{.title = "row"}, {.title = "verdict"}, {.title = "reason"}}};
    for (int place = 0; table->count > 1 && place < 2 * GRADE_SKIPPED; place++)
        for (const struct cell *cell = table->cells; cell < table->cells + table->count; cell++) {
            const struct judgement *judgement = &cell->judgement;
            if (rank(cell) == place && (place <= 2 * GRADE_PASSED || cell->changed))
                GRID_ROW(
                    &grid, first_given(cell->title, cell->name),
                    judgement_word_name(judgement->word),
                    str_shortened(first_given(cell->brief, judgement->reason), REASON_COLUMNS_MAX))
            [1].paint = light_paint(judgement_light(judgement));
        }
    return grid;
}

void table_write_summary(const struct study_table *table, const char *details, struct doc *doc)
{
    struct grid rows = table->figures.count ? table->figures : list_notable_cells(table);
    size_t hidden = rows.count - min_u64(rows.count, SUMMARY_ROWS_MAX), size = strlen(details);
    rows.count -= hidden;
    pr_comment_add_title(doc, table->title);
    head_print(&table->head, doc);
    doc_grid(doc, &rows);
    DOC_SAY(doc, IF(hidden, "%s %s under Details.", str_counted(hidden, "more row"),
                    hidden == 1 ? "is" : "are"));
    doc_print(doc, "%s", first_given(table->remarks, ""));
    while (size > DETAILS_SIZE_MAX || (details[size] && size && details[size - 1] != '\n'))
        size--;
    pr_comment_begin_collapsed(doc, "Details");
    doc_print(doc, "%.*s", (int)size, details);
    DOC_SAY(doc, IF(details[size], "The CI summary has reached its size limit. See the log for the "
                                   "rest."));
    pr_comment_end_collapsed(doc);
}
