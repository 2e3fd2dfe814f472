/* A parameter study: the results of each combination of values, as a table and as charts. */
#ifndef SIM_ANALYSIS_MATRIX_MATRIX_H
#define SIM_ANALYSIS_MATRIX_MATRIX_H

#include "sim/analysis/compare/report.h"
#include "sim/show/table.h"

/* How the runs of one row ended. */
struct row_outcome {
    enum verdict verdict; /* the most serious of any run */
    struct side_failure failure;
    uint64_t missed;            /* the checks that the first of those runs failed */
    struct side_failure broken; /* runs that broke safety, also if that is expected */
    uint32_t harms, outweighed; /* without harms that only follow from others */
    struct side_failure with_harm[HARM_COUNT];
    uint64_t harmed;      /* runs with any harm */
    bool beyond_symptoms; /* a run failed a check other than by losing its symptom */
    bool misses;          /* an objective, or a check of sweep.expect */
    bool vetoed;          /* its timeout is too short to be advised */
};

/* The part of a change_verdict that says whether a course differs between two rows. */
enum course_source { COURSE_UNJUDGED, COURSE_CRITERION, COURSE_OUTAGES, COURSE_CHURN, COURSE_HARM };

/* One result, or a metric that the user named, over all rows. */
struct course {
    const char *key, *names[TABLE_FIGURES];
    char title[128];
    enum course_source source;
    uint32_t index; /* of the criterion or the harm */
    bool is_time, named, in_table;
    enum worse worse;
    struct table_figure figures[SIDES_MAX][TABLE_FIGURES];
};

/* The values of a parameter as numbers, if all are. */
struct scale {
    bool numeric, is_time, is_percent;
    double at[SIDES_MAX];
    uint32_t places[SIDES_MAX]; /* of each value in rising order, from 0 */
};

enum { COURSES_MAX = QUANTITIES + CRITERIA_MAX + HARM_COUNT + 1 };

/* A significant change in one statistic from one row to another. */
struct row_step {
    const struct course *course; /* NULL: there is no such change */
    const char *statistic;
    enum worth worth;
    uint32_t rows[2];
    struct table_figure figures[2];
};
enum { STEP_P90 = TABLE_FIGURES, STEP_MEAN, STEPS };

static inline bool step_rises(const struct row_step *step)
{
    return step->figures[1].value > step->figures[0].value;
}

/* The parts of a change_verdict that a study needs. */
struct row_change {
    enum worth worth;
    bool weaker_acks, fails_checks;
    struct row_step steps[][STEPS]; /* [course] */
};

/* The most important result that a parameter changes. */
struct trend {
    const struct row_step *step;    /* its largest change; NULL: no result changes */
    const struct row_step *reverse; /* its largest change in the other direction, or NULL */
    enum worth worth;               /* the worst verdict between two values */
};

/* A set of rows has one bit per row. */
_Static_assert(SIDES_MAX <= 64, "a set of rows is one word");
static inline uint64_t row_bit(uint32_t row)
{
    return UINT64_C(1) << row;
}
static inline uint32_t rows_first(uint64_t rows)
{
    return (uint32_t)__builtin_ctzll(rows);
}
static inline uint32_t rows_count(uint64_t rows)
{
    return (uint32_t)__builtin_popcountll(rows);
}

struct extremes {
    uint64_t best, worst;
    uint64_t measured; /* rows that beat `best`, but whose timeout is too short */
    uint64_t traded;   /* instead of `best`: unbeaten rows that are trade-offs */
};

struct matrix {
    const struct compare_report *report;
    struct results_table table;
    struct row_outcome outcomes[SIDES_MAX];
    struct scale scales[AXES_MAX];
    struct course courses[COURSES_MAX]; /* those that any row has; the most important first */
    uint32_t course_count;
    const struct course *lead;   /* of the headline and the first chart; NULL: nothing ran */
    struct row_change **changes; /* [from * rows + to]: the cache of matrix_change */
    struct trend trends[AXES_MAX];
    struct extremes extremes;
    uint64_t harmed;                 /* the rows with any harm */
    const double *curves[SIDES_MAX]; /* of each row's failover or cold start; or NULL */
    bool of_cold_starts, of_partitions;
    bool has_named;        /* the user named a metric, which may have no values and so no course */
    bool has_placeholders; /* the original scenario's delays were not measured */
    struct text veto;      /* the reason for the first vetoed row */
};

/* Before the runs of a study without side A: requests the named metrics, or else the criteria. */
void matrix_add_criteria(struct compare_report *report, const char *const *metrics, uint32_t count);
/* From finished runs. `base` is the scenario without the parameters, if that is not side A. */
struct matrix *matrix_new(const struct compare_report *report, const struct scenario *base);
void matrix_free(struct matrix *matrix);
/* The name of a check that a row with the verdict EXPECTATION failed. */
const char *matrix_first_check(const struct row_outcome *outcome, const struct scenario *scenario);
/* Did all seeds run? */
bool matrix_is_complete(const struct matrix *matrix);
static inline const struct variant *matrix_variant(const struct matrix *matrix, uint32_t row)
{
    return &matrix->report->variants[matrix->report->first_row + row];
}
static inline uint64_t matrix_rows(const struct matrix *matrix)
{
    return row_bit((uint32_t)matrix->table.count) - 1;
}
static inline struct short_text matrix_row_name(const struct matrix *matrix, uint32_t row)
{
    return side_name(matrix->report, matrix->report->first_row + row);
}
static inline uint32_t matrix_place(const struct matrix *matrix, uint32_t row, uint32_t axis)
{
    return matrix->scales[axis].places[row_index(matrix->report, row, axis)];
}
/* The most serious verdict of any run or objective of any row. */
enum verdict matrix_verdict(const struct matrix *matrix);
enum light matrix_light(const struct matrix *matrix);

/* ---- courses.c ---- */

void matrix_add_courses(struct matrix *matrix);

/* ---- steps.c ---- */

const struct row_change *matrix_change(const struct matrix *matrix, uint32_t from, uint32_t to);
/* Returns the most important result that gets better, or worse, between two rows; or NULL. */
const struct row_step *matrix_step(const struct matrix *matrix, uint32_t from, uint32_t to,
                                   enum worth worth);
/* Returns a time that changes the same way between the step's rows, but by far more; or NULL. A
 * client's own timeout, for example, can hide a much slower failover. */
const struct row_step *matrix_larger_step(const struct matrix *matrix, const struct row_step *step);
/* Do the rows have the same values of all other parameters? */
bool matrix_in_line(const struct matrix *matrix, uint32_t first, uint32_t second, uint32_t axis);
struct trend matrix_trend(const struct matrix *matrix, uint32_t axis);

/* ---- extremes.c ---- */

/* The reason why a row cannot be recommended, whatever its figures. */
enum row_obstacle {
    OBSTACLE_NONE,
    OBSTACLE_VETO,
    OBSTACLE_LIMIT,
    OBSTACLE_UNFINISHED,
    OBSTACLE_UNSAFE,
    OBSTACLES
};
enum row_obstacle matrix_obstacle(const struct matrix *matrix, uint32_t row);
/* Is each of two unbeaten rows worse than the other in some way? */
bool matrix_is_trade_off(const struct matrix *matrix, uint32_t row, uint32_t other);
struct extremes matrix_extremes(const struct matrix *matrix);

/* ---- findings.c ---- */

/* Returns one of the best rows, or 0 if there is none. */
uint32_t matrix_best_row(const struct matrix *matrix);
/* Adds "with 3 nodes or 5 nodes", "in every row" or "in 4 of 9 rows". */
void matrix_add_where(const struct matrix *matrix, uint64_t rows, struct text *text);
void matrix_findings(const struct matrix *matrix, struct text *text);

/* ---- headline.c ---- */

/* In the order of the values, the first row with a harm that not all rows have, or else the first
 * with any; the number of rows if there is none. */
uint32_t matrix_first_harm(const struct matrix *matrix, enum harm_id *harm);
/* Failures, harms, the trend, and the best and worst value. */
void matrix_headline(const struct matrix *matrix, struct text *text);

/* ---- charts.c ---- */

/* Draws the charts into the folder, and adds them to a page. Their files begin with `name`. */
enum drawn matrix_draw(const struct matrix *matrix, const char *folder, const char *name,
                       struct doc *page, struct error *error);
/* Declares all that matrix_web may write. `metrics` are those that --metric names. */
void matrix_declare_files(struct out_folder *folder, const char *name, const char *const *metrics,
                          uint32_t metric_count);

/* ---- page.c ---- */

void matrix_print(const struct matrix *matrix, struct doc *doc);
void matrix_markdown(const struct matrix *matrix, FILE *out);
/* The caller owns it. */
struct cJSON *matrix_tree(const struct matrix *matrix);
/* index.html, the charts, results.csv and results.json. `matrix`: a struct matrix. */
enum drawn matrix_web(const void *matrix, const char *folder, const char *name,
                      struct error *error);

#endif
