/* Every study ends in one table: a row is a scenario, a column a variant, and a cell has the
 * verdict on their runs. The exit status, the JUnit report and the Markdown summary come from this
 * table alone, so they cannot disagree. All of it belongs to the scope of str.h. */
#ifndef SIM_STUDY_TABLE_TABLE_H
#define SIM_STUDY_TABLE_TABLE_H

#include "sim/show/grid.h"
#include "sim/show/junit.h"
#include "sim/study/sweep/sweep.h"

/* How a cell ended, most serious first, with its exit status and its outcome in JUnit. OUTDATED
 * asks the user to save a baseline again, so it must not hide a failure. */
#define GRADES(X)                                                                                  \
    X(REFUSED, 2, ERROR)                                                                           \
    X(CRASHED, 70, ERROR)                                                                          \
    X(NONDETERMINISTIC, 5, ERROR)                                                                  \
    X(UNSAFE, 3, FAILURE)                                                                          \
    X(NOT_LIVE, 4, FAILURE)                                                                        \
    X(FAILED, 1, FAILURE)                                                                          \
    X(OUTDATED, 2, ERROR)                                                                          \
    X(UNDECIDED, 6, ERROR)                                                                         \
    X(PASSED, 0, PASSED)                                                                           \
    X(SKIPPED, 0, SKIPPED) /* also if an interrupt stopped its runs */

#define X(id, status, junit) GRADE_##id,
enum grade { GRADES(X) GRADE_COUNT };
#undef X

int grade_status(enum grade grade);
/* Returns the most serious grade with this exit status, which must be one of the above. */
enum grade grade_of_status(int status);
enum grade grade_of(enum verdict verdict);

/* Only the first three fields are required. */
struct cell {
    const char *name;           /* of its row, its column or both; its case in JUnit */
    enum grade grade;           /* what it does to the exit status */
    struct judgement judgement; /* what people read; a skipped cell needs only the reason */
    const char *title;          /* people see this instead of `name` */
    const char *brief;          /* a shorter reason, for the rows of the summary */
    bool changed;               /* it differs from A or from its baseline */
    const char *kind;           /* the type of its failure in JUnit, such as "objective missed" */
    const char *detail;         /* lines of plain text on a failure */
    const char *command;        /* explains its worst run; JUnit shows it if there is no `detail` */
    const struct sweep *sweep;  /* JUnit lists its objectives and harms */
    const char *class, *file;   /* for JUnit; the table's by default */
    uint32_t line;
    uint64_t work_ns;
};

struct study_table {
    const char *title;
    struct head head;               /* the verdict on the whole study, as Markdown shows it */
    const char *class, *file;       /* for JUnit, such as "faults.etcd" and the scenario's path */
    const struct settings *changes; /* by flags such as --set; may be NULL */
    /* A few figures that changed. The summary shows them instead of its list of cells. */
    struct grid figures;
    const char *remarks; /* Markdown that the summary must not fold; may be NULL */
    struct junit junit;  /* may hold further properties, and output instead of the terminal's */
    struct cell *cells;
    size_t count;
};

void table_add_cell(struct study_table *table, struct cell cell);
/* TABLE_CELL(&table, "B", grade_of(verdict), judgement, .changed = true) */
#define TABLE_CELL(table, ...) table_add_cell(table, (struct cell){.name = __VA_ARGS__})
/* Adds an undecided cell for what forbids a pass outside the rows, unless `reason` is empty. */
void table_add_doubt(struct study_table *table, const char *name, const char *reason);

/* Returns the first cell with the most serious grade, preferring one with a warning. Returns NULL
 * if there are no cells. */
const struct cell *table_deciding_cell(const struct study_table *table);
/* Returns the exit status of the deciding cell. */
int table_status(const struct study_table *table);

/* Writes one case per cell. `screen` is what the terminal shows. Frees table->junit. */
void table_write_junit(struct study_table *table, const char *screen, struct junit_times times,
                       FILE *out);
/* Writes one row per cell, for a study without columns of its own. */
void table_write_cells_csv(const struct study_table *table, FILE *out);
/* Writes one screen of Markdown: the verdict, and the cells that changed, failed or warn.
 * `details`, which is Markdown too, follows in a collapsed section. */
void table_write_summary(const struct study_table *table, const char *details, struct doc *doc);

#endif
