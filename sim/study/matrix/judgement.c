/* Decides the first line of a parameter study: how many rows have its verdict, and why the worst
 * of them does. */
#include <math.h>
#include <string.h>

#include "sim/show/objectives.h"
#include "sim/study/matrix/matrix.h"
#include "sim/study/sweep/page.h"

static enum verdict row_verdict(const struct matrix *matrix, uint32_t row)
{
    return objectives_verdict(&row_sweep(matrix, row)->objectives,
                              sweep_worst_run(row_sweep(matrix, row)));
}

enum judgement_word matrix_row_word(const struct matrix *matrix, uint32_t row)
{
    const struct compare_report *report = matrix->report;
    uint32_t side = report->first_row + row;
    enum judgement_word own =
        judgement_word_for(verdict_status(row_verdict(matrix, row)), matrix->table.rows[row].light);
    if (!report->is_gate || runs_verdict(report->runs, side) != VERDICT_PASS)
        return own;
    enum judgement_word against_a = side ? compare_gate_word(report, side) : JUDGED_PASS;
    return against_a == JUDGED_PASS && own != JUDGED_PASS ? JUDGED_WARN : against_a;
}

static uint32_t count_rows(const struct matrix *matrix, enum judgement_word word)
{
    uint32_t rows = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        rows += matrix_row_word(matrix, row) == word;
    return rows;
}

/* Returns the objective that the verdict of a passing row quotes, or NULL. */
static const struct objective_answer *met_objective(const struct matrix *matrix, uint32_t row)
{
    bool passes = matrix->table.rows[row].runs && matrix->table.rows[row].light == LIGHT_GREEN;
    return passes ? sweep_grounds(row_sweep(matrix, row)).objective : NULL;
}

static bool is_closer_to_limit(const struct objective_answer *one,
                               const struct objective_answer *other)
{
    if (!one || !other || !one->value.known ||
        strcmp(objective_name_text(one), objective_name_text(other)) != 0)
        return false;
    return !other->value.known || fabs(one->value.number - one->limit->number) <
                                      fabs(other->value.number - other->limit->number);
}

static uint32_t worst_row(const struct matrix *matrix)
{
    uint32_t worst = 0;
    for (uint32_t row = 1; row < matrix->table.count; row++)
        if (row_verdict(matrix, row) < row_verdict(matrix, worst) ||
            matrix->table.rows[row].light > matrix->table.rows[worst].light ||
            is_closer_to_limit(met_objective(matrix, row), met_objective(matrix, worst)))
            worst = row;
    return worst;
}

enum verdict matrix_verdict(const struct matrix *matrix)
{
    return row_verdict(matrix, worst_row(matrix));
}

static const char *describe_row_count(uint32_t rows, size_t all, enum judgement_word word)
{
    static const char *const predicates[][2] = {
        [JUDGED_PASS] = {"passes", "pass"},
        [JUDGED_WARN] = {"has a warning", "have a warning"},
        [JUDGED_FAIL] = {"fails", "fail"},
        [JUDGED_UNDECIDED] = {"is undecided", "are undecided"},
        [JUDGED_BETTER] = {"is better than A", "are better than A"},
        [JUDGED_SAME] = {"is similar to A", "are similar to A"},
        [JUDGED_WORSE] = {"is worse than A", "are worse than A"}};
    return str("%u of %s %s", rows, str_counted(all, "row"), predicates[word][rows != 1]);
}

/* Returns the judgement that `sweep` gives, except that sweep.expect ranks last. */
static struct judgement judge_row(const struct matrix *matrix, uint32_t row)
{
    const struct first_miss *missed = &matrix_row_variant(matrix, row)->missed;
    const struct sweep sweep = row_sweep_without_checks(matrix, row);
    const struct judgement own = sweep_judgement(&(struct sweep_report){.sweep = &sweep});
    if (own.word == JUDGED_PASS && *missed->name)
        return judgement_of(JUDGED_WARN, str("%s fails (%s).", missed->name, missed->value));
    return judgement_around(own, own.word, with_full_stop(own.reason));
}

static struct judgement judge_worst_rows(const struct matrix *matrix)
{
    uint32_t worst = worst_row(matrix);
    enum judgement_word word = matrix_row_word(matrix, worst);
    const char *rows = describe_row_count(count_rows(matrix, word), matrix->table.count, word);
    bool accepts = false;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        accepts |= matrix_row_variant(matrix, row)->scenario.accept.count > 0;
    bool quotes_objective = met_objective(matrix, worst) && !matrix->report->judged && !accepts;
    if (word != JUDGED_PASS || quotes_objective) {
        const struct judgement own = judge_row(matrix, worst);
        const char *settings = settings_of_side(matrix->report, matrix->report->first_row + worst);
        return judgement_around(own, word, str("%s. With %s, %s", rows, settings, own.reason));
    }
    if (accepts)
        return judgement_of(
            word, str("%s: no run failed a check; accepted rules may have been violated.", rows));
    return judgement_of(word, str("%s: no run had a harm or failed a check.", rows));
}

/* ---- each row against A ---- */

static uint32_t worst_side(const struct compare_report *report)
{
    static const int seriousness[] = {
        [JUDGED_FAIL] = 3,   [JUDGED_WORSE] = 3, [JUDGED_UNDECIDED] = 2, [JUDGED_WARN] = 1,
        [JUDGED_BETTER] = 1, [JUDGED_PASS] = 0,  [JUDGED_SAME] = 0};
    uint32_t worst = 1;
    for (uint32_t side = 2; side < report->side_count; side++) {
        enum verdict own = compare_side_verdict(report, side),
                     other = compare_side_verdict(report, worst);
        if (own != other ? own < other
                         : seriousness[compare_gate_word(report, side)] >
                               seriousness[compare_gate_word(report, worst)])
            worst = side;
    }
    return worst;
}

static struct judgement judge_against_original(const struct matrix *matrix)
{
    const struct compare_report *report = matrix->report;
    uint32_t worst = worst_side(report), rows = 0;
    enum judgement_word word = compare_gate_word(report, worst);
    if (word == JUDGED_PASS || word == JUDGED_SAME) {
        const struct judgement own = judge_worst_rows(matrix);
        bool has_problem = own.word != JUDGED_PASS;
        return judgement_around(own, has_problem && report->is_gate ? JUDGED_WARN : word,
                                str("no row is significantly %s than A%s",
                                    report->is_gate ? "worse" : "better or worse",
                                    has_problem ? str(", but %s", own.reason) : "."));
    }
    for (uint32_t side = 1; side < report->side_count; side++)
        rows += compare_gate_word(report, side) == word;
    const char *count = describe_row_count(report->is_gate ? count_rows(matrix, word) : rows,
                                           matrix->table.count, word);
    const struct judgement own = compare_side_judgement(report, worst);
    struct judgement judgement = judgement_around(
        own, word, str("%s. With %s (B), %s", count, settings_of_side(report, worst), own.reason));
    compare_explain_no_gate(report, &judgement);
    return judgement;
}

uint32_t matrix_deciding_row(const struct matrix *matrix)
{
    const struct compare_report *report = matrix->report;
    if (!report->judged || compare_worst_run(report->runs) != VERDICT_PASS)
        return worst_row(matrix);
    uint32_t side = worst_side(report);
    return judgement_word_light(compare_gate_word(report, side)) == LIGHT_GREEN
               ? worst_row(matrix)
               : side - report->first_row;
}

struct judgement matrix_judgement(const struct matrix *matrix)
{
    const struct compare_report *report = matrix->report;
    struct judgement judgement = {0};
    if (compare_judge_unfinished(report->runs, &judgement))
        return judgement;
    enum verdict verdict =
        report->judged ? compare_worst_run(report->runs) : matrix_verdict(matrix);
    if (report->judged && verdict == VERDICT_PASS) {
        judgement = judge_against_original(matrix);
        judgement.has_warning = matrix_light(matrix) != LIGHT_GREEN;
        return judgement;
    }
    /* If only A failed in this way, no row tells it. */
    judgement = verdict == matrix_verdict(matrix) ? judge_worst_rows(matrix)
                                                  : judge_failed_runs(report, verdict);
    judgement.word = judgement_word_for(verdict_status(verdict), matrix_light(matrix));
    return judgement;
}

struct head matrix_head(const struct matrix *matrix, bool on_page)
{
    const struct compare_report *report = matrix->report;
    uint32_t row = matrix_deciding_row(matrix);
    const struct scenario *scenario = &matrix_row_variant(matrix, row)->scenario;
    const char *seeds = str("%s per row", str_counted(report->runs->done, "seed"));
    struct head head = {.judgement = matrix_judgement(matrix),
                        .ran = seeds,
                        .setup_of = scenario,
                        .faults_of = scenario,
                        .changes_title = "Varied",
                        .command = text_of(&matrix->table.rows[row].command)};
    uint32_t side = report->first_row + row;
    if (on_page)
        head.ran =
            str("%s; these lines describe the row with %s", seeds, settings_of_side(report, side));
    bool is_compared = report->judged && side > 0 && runs_are_complete(report->runs);
    if (is_compared && !*head.command)
        head.command = compare_next_command(report, side);
    if (is_compared && head.judgement.word == JUDGED_UNDECIDED)
        head.decision = compare_decision_hint(report, side);
    for (uint32_t axis = 0; axis < report->axis_count; axis++) {
        struct strs values = {0};
        for (uint32_t i = 0; i < report->axes[axis].count; i++)
            strs_add(&values, parameter_plain_value_text(parameter_value(&report->axes[axis], i)));
        strs_add(&head.changes,
                 str("%s: %s", table_key_title(&matrix->table, axis), strs_and(values)));
    }
    return head;
}

/* A case in JUnit fails only if it sets the exit status. A property has the row's own verdict. */
struct study_table table_of_matrix(const struct matrix *matrix)
{
    const struct compare_report *report = matrix->report;
    struct study_table table = compare_begin_table(report, matrix_head(matrix, false));
    if (table.count)
        return table;
    if (report->first_row)
        table_add_cell(&table, compare_side_cell(report, 0));
    for (uint32_t row = 0, side = report->first_row; row < matrix->table.count; row++, side++) {
        struct cell cell = report->judged
                               ? compare_side_cell(report, side)
                               : (struct cell){.grade = grade_of(row_verdict(matrix, row)),
                                               judge_row(matrix, row),
                                               .command = text_of(&matrix->table.rows[row].command),
                                               .sweep = row_sweep(matrix, row)};
        cell.name = settings_of_side(report, side);
        if (!report->judged)
            cell.judgement.word = matrix_row_word(matrix, row);
        junit_add_property(&table.junit, "row",
                           str("%s: %s", cell.name, matrix->table.rows[row].word));
        table_add_cell(&table, cell);
    }
    return table;
}
