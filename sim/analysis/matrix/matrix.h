/* Analyses a parameter study: judges each combination of values as one row, and presents the
 * rows as a table and as charts. */
#ifndef SIM_ANALYSIS_MATRIX_MATRIX_H
#define SIM_ANALYSIS_MATRIX_MATRIX_H

#include "sim/analysis/compare/report.h"
#include "sim/show/table.h"

/* How the runs of one parameter combination (a row of the study's table) ended. */
struct row_outcome {
    enum verdict verdict; /* the most serious verdict of any run */
    struct side_failure failure;
    uint64_t missed;            /* the checks failed by the first run with that verdict */
    struct side_failure broken; /* runs that broke safety, even if that is expected */
    /* Bit sets of harms. `harms` omits the harms that other harms imply. `outweighed` holds the
     * harms that are less serious than long-outage in these runs. */
    uint32_t harms, outweighed;
    struct side_failure with_harm[HARM_COUNT];
    uint64_t harmed;      /* runs with any harm */
    bool beyond_symptoms; /* a check failed, and not just because an expected problem is gone */
    bool misses;          /* the row misses an objective or a check of sweep.expect */
    bool vetoed;          /* its timeout is too short to be advised */
};

/* Which comparison decides whether a result differs between two parameter combinations. */
enum judged_by {
    JUDGED_BY_NOTHING,
    JUDGED_BY_CRITERION,
    JUDGED_BY_OUTAGES,
    JUDGED_BY_CHURN,
    JUDGED_BY_HARM
};

/* The values of one result, such as failover time, for all parameter combinations. */
struct result_series {
    const char *key, *names[TABLE_FIGURES];
    char title[128];
    enum judged_by source;
    uint32_t index; /* which criterion or harm, depending on `source` */
    bool is_time, named, in_table;
    enum worse worse;
    struct table_figure figures[SIDES_MAX][TABLE_FIGURES];
};

/* The positions of a parameter's values on an axis. `at` holds the numbers if all values are
 * numeric, and otherwise their indices. */
struct scale {
    bool numeric, is_time, is_percent;
    double at[SIDES_MAX];
    uint32_t places[SIDES_MAX]; /* rank of each value in ascending order, from 0 */
};

enum { RESULT_SERIES_MAX = QUANTITIES + CRITERIA_MAX + HARM_COUNT + 1 };

/* A significant change in one statistic between two parameter combinations (rows). */
struct row_step {
    const struct result_series *result; /* NULL if there is no such change */
    const char *statistic;
    enum rating rating;
    uint32_t rows[2];
    struct table_figure figures[2];
};
enum { STEP_P90 = TABLE_FIGURES, STEP_MEAN, STEPS };

static inline bool step_rises(const struct row_step *step)
{
    return step->figures[1].value > step->figures[0].value;
}

/* The comparison of two parameter combinations, reduced to what a study prints. */
struct row_change {
    enum rating rating;
    bool weaker_acks, fails_checks;
    struct row_step steps[][STEPS]; /* indexed like matrix->results */
};

/* The most important result that a parameter changes. */
struct trend {
    const struct row_step *step;    /* its largest change, or NULL if no result changes */
    const struct row_step *reverse; /* its largest change in the other direction, or NULL */
    enum rating rating;             /* the worst verdict between two values */
};

/* A set of rows (parameter combinations) is a bit mask with one bit per row. */
_Static_assert(SIDES_MAX <= 64, "a set of rows is one word");
static inline uint64_t row_bit(uint32_t row)
{
    return UINT64_C(1) << row;
}
static inline uint32_t first_row_in_set(uint64_t rows)
{
    return (uint32_t)__builtin_ctzll(rows);
}
static inline uint32_t rows_count(uint64_t rows)
{
    return (uint32_t)__builtin_popcountll(rows);
}

struct extremes {
    uint64_t best, worst;
    uint64_t measured; /* rows better than `best`, but with too short a timeout */
    uint64_t traded;   /* the top rows if none is best in all respects; `best` is then empty */
};

struct matrix {
    const struct compare_report *report;
    struct results_table table;
    struct row_outcome outcomes[SIDES_MAX];
    struct scale scales[AXES_MAX];
    struct result_series
        results[RESULT_SERIES_MAX]; /* the results that any row has, most important first */
    uint32_t result_count;
    /* The result in the headline and the first chart; NULL if nothing ran. */
    const struct result_series *lead;
    struct row_change **changes; /* cache of matrix_compare_rows, at [from * rows + to] */
    struct trend trends[AXES_MAX];
    struct extremes extremes;
    uint64_t harmed;                 /* the rows with any harm */
    const double *curves[SIDES_MAX]; /* each row's failover or cold-start percentiles, or NULL */
    bool of_cold_starts, of_partitions;
    bool has_named;        /* the user named a metric; it is in `results` only if it has values */
    bool has_placeholders; /* the original scenario's delays were not measured */
    struct text veto;      /* why the first vetoed row's timeout is too short */
};

/* Asks the runs to measure the given metrics, or the default metrics if there are none. Call it
 * before the runs, unless the study compares its rows with a reference scenario (A). */
void matrix_add_criteria(struct compare_report *report, const char *const *metrics, uint32_t count);
/* Builds the study from finished runs. `base` is the original scenario without the varied
 * parameters. Pass NULL if the original was itself run, as the reference scenario A. */
struct matrix *matrix_new(const struct compare_report *report, const struct scenario *base);
void matrix_free(struct matrix *matrix);
/* Returns the name of the first check that a row failed. The row's verdict must be
 * VERDICT_EXPECTATION. */
const char *matrix_first_failed_check(const struct row_outcome *outcome,
                                      const struct scenario *scenario);
/* Did all seeds run? */
bool matrix_is_complete(const struct matrix *matrix);
static inline const struct variant *matrix_row_scenario(const struct matrix *matrix, uint32_t row)
{
    return &matrix->report->variants[matrix->report->first_row + row];
}
static inline uint64_t matrix_all_rows_mask(const struct matrix *matrix)
{
    return row_bit((uint32_t)matrix->table.count) - 1;
}
static inline struct short_text matrix_row_name(const struct matrix *matrix, uint32_t row)
{
    return side_name(matrix->report, matrix->report->first_row + row);
}
static inline uint32_t matrix_value_rank(const struct matrix *matrix, uint32_t row, uint32_t axis)
{
    return matrix->scales[axis].places[parameter_value_index(matrix->report, row, axis)];
}
/* Returns the most serious verdict of any run or objective of any row. */
enum verdict matrix_verdict(const struct matrix *matrix);
enum light matrix_light(const struct matrix *matrix);

/* ---- series.c ---- */

void matrix_add_series(struct matrix *matrix);

/* ---- steps.c ---- */

const struct row_change *matrix_compare_rows(const struct matrix *matrix, uint32_t from,
                                             uint32_t to);
/* Returns the most important result whose change from row `from` to row `to` has this rating, or
 * NULL. */
const struct row_step *matrix_main_change(const struct matrix *matrix, uint32_t from, uint32_t to,
                                          enum rating rating);
/* Returns another duration that changes in the same direction between the same two rows, but by
 * far more; or NULL. For example, a client's own timeout can cap its wait and hide a much slower
 * failover. */
const struct row_step *matrix_much_larger_change(const struct matrix *matrix,
                                                 const struct row_step *step);
/* Returns true if the two rows have the same value for every parameter except `axis`. */
bool rows_differ_only_in_parameter(const struct matrix *matrix, uint32_t first, uint32_t second,
                                   uint32_t axis);
struct trend matrix_trend(const struct matrix *matrix, uint32_t axis);

/* ---- extremes.c ---- */

/* The reason why a parameter combination cannot be recommended, however good its times are. */
enum row_obstacle {
    OBSTACLE_NONE,
    OBSTACLE_VETO,
    OBSTACLE_LIMIT,
    OBSTACLE_UNFINISHED,
    OBSTACLE_UNSAFE,
    OBSTACLES
};
enum row_obstacle matrix_why_not_recommended(const struct matrix *matrix, uint32_t row);
/* Returns true if choosing between two top-ranked parameter combinations is a trade-off: each is
 * worse than the other in some way. */
bool matrix_is_trade_off(const struct matrix *matrix, uint32_t row, uint32_t other);
struct extremes matrix_find_best_and_worst(const struct matrix *matrix);

/* ---- findings.c ---- */

/* Returns one of the best rows, or 0 if there is none. */
uint32_t matrix_best_row(const struct matrix *matrix);
/* Appends a phrase that names the rows, such as "with 3 nodes or 5 nodes", "in every row" or "in 4
 * of 9 rows". */
void matrix_describe_rows(const struct matrix *matrix, uint64_t rows, struct text *text);
void matrix_findings_text(const struct matrix *matrix, struct text *text);

/* ---- headline.c ---- */

/* Returns the first row (parameter combination), in order of parameter values, that has a harm, and
 * stores the harm in `harm`. It prefers a harm that some other row avoids. Returns the number of
 * rows if no row has a harm. */
uint32_t matrix_first_harmed_row(const struct matrix *matrix, enum harm_id *harm);
/* Appends the headline: failures, harms, trends, and the best and worst values. */
void matrix_headline(const struct matrix *matrix, struct text *text);

/* ---- charts.c ---- */

/* Draws the charts into the folder, and adds them to a page. Their files begin with `name`. */
enum drawn matrix_draw(const struct matrix *matrix, const char *folder, const char *name,
                       struct doc *page, struct error *error);
/* Declares all files that matrix_web may write. `metrics` are the names given with --metric. */
void matrix_declare_files(struct out_folder *folder, const char *name, const char *const *metrics,
                          uint32_t metric_count);

/* ---- page.c ---- */

void matrix_print(const struct matrix *matrix, struct doc *doc);
void matrix_markdown(const struct matrix *matrix, FILE *out);
/* Returns the study as JSON. The caller owns the result. */
struct cJSON *matrix_to_json(const struct matrix *matrix);
/* Writes index.html, the charts, results.csv and results.json. `matrix` points to a struct
 * matrix. */
enum drawn matrix_web(const void *matrix, const char *folder, const char *name,
                      struct error *error);

#endif
