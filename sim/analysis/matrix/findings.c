/* Summarises a parameter study in sentences: each parameter's effect, the values at which the
 * outcome changes, and the best combinations. */
#include <ctype.h>
#include <string.h>

#include "sim/analysis/matrix/matrix.h"

enum { NAMED_MAX = 3 };

/* ---- parameter combinations in words ---- */

/* Returns "", ", " or " or " for a list of the bit set `all`, of which `left` is not yet
 * written. */
static const char *separator_before_next_item(uint64_t all, uint64_t left)
{
    return left == all ? "" : left & (left - 1) ? ", " : " or ";
}

/* Appends the label of one value of parameter `axis`, such as "5 nodes". `rank` is the value's
 * position in ascending order, from 0. */
static void add_nth_lowest_value_label(const struct matrix *matrix, uint32_t axis, uint32_t rank,
                                       struct text *text)
{
    uint32_t index = 0;
    while (matrix->scales[axis].ranks[index] != rank)
        index++;
    const struct parameter *parameter = &matrix->report->axes[axis];
    text_add(text, "%s", parameter_label_text(parameter, parameter_value(parameter, index)));
}

/* Returns true if the parameter's name must be written before its value. The name is omitted if the
 * value's label includes it, as in "5 nodes". It is also omitted if only one parameter is varied
 * and `text` already names it. */
static bool needs_parameter_name(const struct matrix *matrix, uint32_t axis,
                                 const struct text *text)
{
    const struct parameter *parameter = &matrix->report->axes[axis];
    return !is_parameter_named_in_labels(parameter) &&
           (matrix->report->axis_count > 1 || !strstr(text_of(text), text_of(&parameter->title)));
}

/* Appends some values of one parameter, such as "3 or 5", "up to 800ms" or "1s to 4s". Bit n of
 * `ranks` selects the nth lowest value. `preposition`, such as "at " or "with ", comes first. It is
 * dropped if only one parameter is varied and "up to" would follow it directly. */
static void add_value_set(const struct matrix *matrix, uint32_t axis, uint64_t ranks,
                          const char *preposition, struct text *text)
{
    uint32_t first = first_row_in_set(ranks), count = rows_count(ranks), last = first + count - 1;
    bool is_range =
        matrix->scales[axis].numeric && ranks >> last == 1 && count > (*preposition ? 1 : 2);
    if (needs_parameter_name(matrix, axis, text))
        text_add(text, "%s%s ", preposition, text_of(&matrix->report->axes[axis].title));
    else if (!is_range || first > 0 || matrix->report->axis_count > 1)
        text_add(text, "%s", preposition);
    if (!is_range) {
        for (uint64_t left = ranks; left; left &= left - 1) {
            text_add(text, "%s", separator_before_next_item(ranks, left));
            add_nth_lowest_value_label(matrix, axis, first_row_in_set(left), text);
        }
        return;
    }
    if (first == 0 && *preposition)
        text_add(text, "up");
    else
        add_nth_lowest_value_label(matrix, axis, first, text);
    text_add(text, " to ");
    add_nth_lowest_value_label(matrix, axis, last, text);
}

/* Appends `opening`, then the parameter values that identify the combinations in the bit set
 * `rows`. A parameter is left out if all its values occur in `rows`. Returns false and appends
 * nothing if `rows` is empty, holds every combination, or is too irregular to describe. */
static bool describe_rows(const struct matrix *matrix, uint64_t rows, const char *opening,
                          const char *preposition, struct text *text)
{
    const struct compare_report *report = matrix->report;
    uint64_t ranks[AXES_MAX] = {0};
    uint32_t combinations = 1;
    for (uint32_t axis = 0; axis < report->axis_count; axis++) {
        for (uint64_t left = rows; left; left &= left - 1)
            ranks[axis] |= row_bit(matrix_value_rank(matrix, first_row_in_set(left), axis));
        combinations *= rows_count(ranks[axis]);
    }
    bool is_grid = combinations == rows_count(rows);
    if (!rows || rows == matrix_all_rows_mask(matrix) || (!is_grid && rows_count(rows) > NAMED_MAX))
        return false;
    text_add(text, "%s%s", opening, is_grid ? "" : preposition);
    for (uint64_t left = rows; !is_grid && left; left &= left - 1)
        text_add(text, "%s%s", separator_before_next_item(rows, left),
                 matrix_row_name(matrix, first_row_in_set(left)).text);
    for (uint32_t axis = 0; is_grid && axis < report->axis_count; axis++)
        if (rows_count(ranks[axis]) < report->axes[axis].count) {
            add_value_set(matrix, axis, ranks[axis], preposition, text);
            preposition = rows_count(ranks[axis]) > 1 ? ", each with " : " and ";
        }
    return true;
}

void matrix_describe_rows(const struct matrix *matrix, uint64_t rows, struct text *text)
{
    if (rows == matrix_all_rows_mask(matrix))
        text_add(text, "in every row");
    else if (!describe_rows(matrix, rows, "", "with ", text))
        text_add(text, "in %u of %zu rows", rows_count(rows), matrix->table.count);
}

/* ---- what each parameter changes ---- */

/* A name that the user gave with --metric keeps its case. */
static void add_capitalised_metric_title(const struct metric_series *metric, struct text *text)
{
    const char *title = metric->title;
    text_add(text, "%c%s", metric->named ? *title : toupper((unsigned char)*title), title + 1);
}

/* Formats the value before the change (`index` 0) or after it (`index` 1). */
static struct short_text format_delta_value(const struct metric_delta *delta, int index)
{
    return table_format_statistic(delta->values[index], delta->metric->is_time);
}

/* Appends a clause such as "client wait p50 rises from 17 s to 32 s". */
static void describe_change(const struct metric_delta *delta, struct text *text)
{
    const struct metric_series *metric = delta->metric;
    if (metric->source == JUDGED_BY_HARM)
        text_add(text, "the %s", metric->title);
    else if (strcmp(delta->statistic, "mean") == 0)
        text_add(text, "mean %s", metric->title);
    else
        text_add(text, "%s %s", metric->title, delta->statistic);
    text_add(text, " %s from %s to %s", is_increase(delta) ? "rises" : "falls",
             format_delta_value(delta, 0).text, format_delta_value(delta, 1).text);
}

/* Appends a parameter value without the parameter's name, which the sentence has already
 * given. */
static void add_bare_value(const struct matrix *matrix, uint32_t axis, const char *value,
                           struct text *text)
{
    if (parameter_is_boolean(value))
        text_add(text, "%s", parameter_plain_value_text(value));
    else
        text_add(text, "%s", parameter_label_text(&matrix->report->axes[axis], value));
}

/* Appends the values that combination `own` has for all parameters except `axis`, such as
 * " (with pre-vote on)". */
static void add_other_parameters(const struct matrix *matrix, uint32_t own, uint32_t axis,
                                 struct text *text)
{
    uint64_t alike = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        alike |= rows_differ_only_in_parameter(matrix, row, own, axis) ? row_bit(row) : 0;
    if (describe_rows(matrix, alike, " (with ", "", text))
        text_add(text, ")");
}

/* Appends a phrase such as " from 1.23 s at 0% to 3.32 s at 30% (with pre-vote on)". If `omit_from`
 * is 1, appends only " to 3.32 s at 30%", to continue an earlier phrase. */
static void add_from_to_phrase(const struct matrix *matrix, const struct metric_delta *delta,
                               uint32_t axis, int omit_from, struct text *text)
{
    for (int end = omit_from; end < 2; end++) {
        const char *value = matrix_row_variant(matrix, delta->rows[end])->values[axis];
        text_add(text, " %s %s ", end ? "to" : "from", format_delta_value(delta, end).text);
        text_add(text, parameter_is_boolean(value)    ? "when "
                       : matrix->scales[axis].numeric ? "at "
                                                      : "with ");
        add_bare_value(matrix, axis, value, text);
    }
    if (!omit_from)
        add_other_parameters(matrix, delta->rows[0], axis, text);
}

/* If `delta` is an improvement, returns a change for the worse between the same two parameter
 * combinations, and vice versa. Returns NULL if there is none. */
static const struct metric_delta *opposing_change(const struct matrix *matrix,
                                                  const struct metric_delta *delta)
{
    if (!delta || delta->rating == RATING_DIFFERS)
        return NULL;
    return matrix_main_change(matrix, delta->rows[0], delta->rows[1],
                              delta->rating == RATING_BETTER ? RATING_WORSE : RATING_BETTER);
}

/* Appends clauses about side effects of the change `delta`. The first names another duration that
 * changes much more. The second names a metric that gets worse while this one gets better, or vice
 * versa. Without such a metric, the second clause reports any harm in the better combination. */
static void add_side_effects(const struct matrix *matrix, const struct metric_delta *delta,
                             uint32_t axis, struct text *text)
{
    uint32_t better = delta->rows[delta->rating == RATING_BETTER];
    const struct metric_delta *larger = matrix_much_larger_change(matrix, delta);
    if (larger) {
        text_add(text, ", and ");
        describe_change(larger, text);
    }
    if (opposing_change(matrix, delta)) {
        text_add(text, ", but ");
        describe_change(opposing_change(matrix, delta), text);
    } else if (row_harms(matrix, delta->rows[0]) && row_harms(matrix, delta->rows[1])) {
        text_add(text, ", with harm in both rows");
    } else if (row_harms(matrix, better)) {
        text_add(text, ", but there is harm at ");
        add_nth_lowest_value_label(matrix, axis, matrix_value_rank(matrix, better, axis), text);
    }
}

/* Appends a sentence on how a parameter changes the number of runs with a harm. The parameter's
 * values come first, in their own clause, so that they are not mistaken for counts of runs. */
static void describe_effect_on_harm(const struct matrix *matrix, uint32_t axis, struct text *text)
{
    const struct metric_delta *delta = matrix->trends[axis].delta;
    text_add(text, "When %s changes", text_of(&matrix->report->axes[axis].title));
    for (int end = 0; end < 2; end++) {
        const char *value = matrix_row_variant(matrix, delta->rows[end])->values[axis];
        text_add(text, end ? " to " : " from ");
        add_bare_value(matrix, axis, value, text);
    }
    add_other_parameters(matrix, delta->rows[0], axis, text);
    text_add(text, ", ");
    describe_change(delta, text);
    add_side_effects(matrix, delta, axis, text);
    text_add(text, ".");
}

/* Appends a sentence on the largest change that parameter `axis` causes, such as "Failover rises
 * with loss: ...". It ends with the change in the opposite direction, or else with side effects. */
static void describe_parameter_effect(const struct matrix *matrix, uint32_t axis, struct text *text)
{
    const struct trend *trend = &matrix->trends[axis];
    const struct metric_delta *first = trend->delta, *second = trend->reverse;
    bool numeric = matrix->scales[axis].numeric;
    bool in_line =
        second && rows_differ_only_in_parameter(matrix, first->rows[0], second->rows[0], axis);
    if (!numeric && matrix->report->axes[axis].count > 2)
        second = NULL;
    if (second && matrix_value_rank(matrix, second->rows[1], axis) <
                      matrix_value_rank(matrix, first->rows[1], axis)) {
        first = trend->reverse;
        second = trend->delta;
    }
    add_capitalised_metric_title(first->metric, text);
    text_add(text, " %s %s: %s%s goes",
             !numeric || (second && !in_line) ? "depends on"
             : is_increase(first)             ? (second ? "rises and falls with" : "rises with")
                                              : (second ? "falls and rises with" : "falls with"),
             text_of(&matrix->report->axes[axis].title), *first->statistic == 'p' ? "" : "the ",
             first->statistic);
    add_from_to_phrase(matrix, first, axis, 0, text);
    if (second) {
        text_add(text, in_line ? ", then" : ", but");
        add_from_to_phrase(matrix, second, axis, second->rows[0] == first->rows[1], text);
    } else {
        add_side_effects(matrix, first, axis, text);
    }
    text_add(text, ".");
}

static bool parameter_leaves_runs_identical(const struct matrix *matrix, uint32_t axis)
{
    const struct compare_report *report = matrix->report;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        for (uint32_t other = 0; other < row; other++)
            if (rows_differ_only_in_parameter(matrix, row, other, axis) &&
                !runs_are_identical(report->runs, report->first_row + row,
                                    report->first_row + other))
                return false;
    return true;
}

static void describe_lack_of_effect(const struct matrix *matrix, uint32_t axis, struct text *text)
{
    const char *title = text_of(&matrix->report->axes[axis].title);
    enum rating rating = matrix->trends[axis].rating;
    if ((rating == RATING_SAME || rating == RATING_UNSURE) &&
        parameter_leaves_runs_identical(matrix, axis))
        text_add(text, "Every value of %s gives the same runs, so they may not test it.", title);
    else if (rating == RATING_UNSAFE)
        text_add(text, "The effect of %s is not judged, because runs failed.", title);
    else if (rating == RATING_UNSURE)
        text_add(text, "There are too few samples to show a trend with %s.", title);
    else if (matrix->has_named)
        text_add(text, "%s shows no clear change with %s.", matrix->main_metric->title, title);
    else if (rating == RATING_SAME)
        text_add(text, "No result changes clearly with %s.", title);
    else
        text_add(text, "No time changes clearly with %s, but the verdict does.", title);
}

/* Appends the range of the main metric over all combinations, such as
 * "Failover: p50 is between 1.2 s and 1.3 s." */
static void describe_metric_range(const struct matrix *matrix, struct text *text)
{
    const struct metric_series *metric = matrix->main_metric;
    struct metric_delta range = {.metric = metric};
    bool has_gaps = false;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        struct table_statistic estimate = metric->values[row][STATISTIC_TYPICAL];
        has_gaps |= !estimate.known;
        for (int most = 0; most < 2 && estimate.known; most++)
            if (!range.values[most].known || (estimate.value > range.values[most].value) == most)
                range.values[most] = estimate;
    }
    add_capitalised_metric_title(metric, text);
    text_add(text, ": %s is ", metric->names[STATISTIC_TYPICAL]);
    if (strcmp(format_delta_value(&range, 0).text, format_delta_value(&range, 1).text) != 0)
        text_add(text, "between %s and ", format_delta_value(&range, 0).text);
    text_add(text, "%s%s.", format_delta_value(&range, 1).text,
             has_gaps ? " where it was measured" : "");
}

/* Appends a sentence that names the parameter combinations whose write acknowledgements risk more
 * data than the best combination's, as with acks=1 instead of acks=all. They rank lower even if no
 * data was lost, and the printed results table does not show why. */
static void describe_weaker_acks(const struct matrix *matrix, struct text *text)
{
    uint64_t weaker = 0;
    for (uint32_t row = 0; matrix->extremes.best && row < matrix->table.count; row++)
        if (matrix->table.rows[row].of_partitions &&
            matrix_compare_rows(matrix, matrix_best_row(matrix), row)->weaker_acks)
            weaker |= row_bit(row);
    if (!(weaker & ~matrix->harmed))
        return;
    text_add(text, " Acknowledgements are weaker ");
    matrix_describe_rows(matrix, weaker, text);
    text_add(text, ".");
}

/* Appends a sentence on each parameter's effect, or on its lack of one. If no parameter has an
 * effect, begins with the range of the main metric. */
static void describe_all_effects(const struct matrix *matrix, struct text *text)
{
    size_t start = text->count;
    for (uint32_t i = 0; i < matrix->metric_count; i++)
        for (uint32_t axis = 0; axis < matrix->report->axis_count; axis++)
            if (matrix->trends[axis].delta &&
                matrix->trends[axis].delta->metric == &matrix->metrics[i]) {
                text_add(text, "%s", text->count > start ? " " : "");
                if (matrix->metrics[i].source == JUDGED_BY_HARM)
                    describe_effect_on_harm(matrix, axis, text);
                else
                    describe_parameter_effect(matrix, axis, text);
            }
    if (text->count == start)
        describe_metric_range(matrix, text);
    for (uint32_t axis = 0; axis < matrix->report->axis_count; axis++)
        if (!matrix->trends[axis].delta && matrix->report->axes[axis].count > 1 &&
            matrix->has_named == matrix->main_metric->named) {
            text_add(text, " ");
            describe_lack_of_effect(matrix, axis, text);
        }
}

/* ---- parameter values at which the outcome changes ---- */

/* Returns true if any run of this parameter combination lost its leader. A leader that pauses and
 * resumes without an election is not lost. */
static bool loses_leader(const struct matrix *matrix, uint32_t row)
{
    const struct runs *runs = matrix->report->runs;
    const struct side *side = &runs->sides[matrix->report->first_row + row];
    for (uint64_t job = 0; job <= runs->last - runs->first; job++)
        if (side->facts[job].leaderless)
            return true;
    return side->sweep.results.partitions.cause_count ||
           (side->sweep.results.raft.cause_count && side->sweep.results.raft.elections.most > 1);
}

/* Appends sentences such as "The leader survives up to 10%." and "The objectives are met with 5
 * nodes." Values are not presented as safe if a run had a harm at any of them: the first sentence
 * then says where a leader is lost, and the second is left out. */
static void describe_safe_values(const struct matrix *matrix, struct text *text)
{
    const struct compare_report *report = matrix->report;
    const char *preposition =
        report->axis_count == 1 && matrix->scales[0].numeric ? "at " : "with ";
    uint64_t survives = 0, meets = 0;
    uint64_t lost = 0, missed = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        const struct results *results = &report->runs->sides[report->first_row + row].sweep.results;
        const struct objective_answers *answers = &matrix_row_variant(matrix, row)->objectives;
        bool loses = loses_leader(matrix, row);
        lost |= loses ? row_bit(row) : 0;
        missed |= objectives_find(answers, OBJECTIVE_MISSED) ? row_bit(row) : 0;
        if (matrix_why_not_recommended(matrix, row) >= OBSTACLE_UNFINISHED ||
            row_harms(matrix, row) & HARMS_OF_SCENARIO)
            continue;
        if (!loses && results->raft.elections.least > 0)
            survives |= row_bit(row);
        if (answers->count && !objectives_find(answers, OBJECTIVE_MISSED) &&
            !objectives_find(answers, OBJECTIVE_UNDECIDED))
            meets |= row_bit(row);
    }
    const char *opening =
        matrix->table.rows[0].of_partitions ? " All leaders survive " : " The leader survives ";
    if (survives && lost &&
        ((!(survives & matrix->harmed) &&
          describe_rows(matrix, survives, opening, preposition, text)) ||
         describe_rows(matrix, lost, " A leader is lost ", preposition, text)))
        text_add(text, ".");
    if (missed && !(meets & matrix->harmed) && meets != matrix->extremes.best &&
        describe_rows(matrix, meets, " The objectives are met ", preposition, text))
        text_add(text, ".");
}

/* ---- the best and the worst ---- */

/* Appends a sentence on what gets better and what gets worse from parameter combination `from` to
 * `to`. Appends nothing if describe_all_effects has already reported that trade-off. */
static void describe_gain_and_loss(const struct matrix *matrix, uint32_t from, uint32_t to,
                                   struct text *text)
{
    static const char *const obstacles[OBSTACLES] = {[OBSTACLE_LIMIT] = "a limit is missed",
                                                     [OBSTACLE_UNFINISHED] =
                                                         "runs end undecided or without a leader",
                                                     [OBSTACLE_UNSAFE] = "runs fail"};
    const struct row_change *change = matrix_compare_rows(matrix, from, to);
    const struct metric_delta *gain = matrix_main_change(matrix, from, to, RATING_BETTER);
    const struct metric_delta *loss = matrix_main_change(matrix, from, to, RATING_WORSE);
    const char *reason = obstacles[matrix_why_not_recommended(matrix, to)];
    for (uint32_t axis = 0; !reason && axis < matrix->report->axis_count; axis++) {
        const struct metric_delta *reported = matrix->trends[axis].delta;
        if (opposing_change(matrix, reported) && !matrix->trends[axis].reverse &&
            (row_bit(reported->rows[0]) | row_bit(reported->rows[1])) ==
                (row_bit(from) | row_bit(to)))
            return;
    }
    if (!reason && !loss)
        reason = change->weaker_acks     ? "acknowledgements are weaker"
                 : change->fails_checks  ? "checks fail"
                 : row_harms(matrix, to) ? "there is more harm"
                                         : NULL;
    if (!gain || (!reason && !loss))
        return;
    text_add(text, " From %s to %s, ", matrix_row_name(matrix, from).text,
             matrix_row_name(matrix, to).text);
    describe_change(gain, text);
    text_add(text, ", but %s", reason ? reason : "");
    if (!reason)
        describe_change(loss, text);
    text_add(text, ".");
}

/* Returns the index of the parameter combination in the bit set `rows` whose main metric has the
 * best p50 (or mean or count). With `worst`, returns the one with the worst. */
static uint32_t most_extreme_row(const struct matrix *matrix, uint64_t rows, bool worst)
{
    const struct metric_series *main_metric = matrix->main_metric;
    uint32_t found = first_row_in_set(rows);
    for (; rows; rows &= rows - 1) {
        struct table_statistic one = main_metric->values[first_row_in_set(rows)][STATISTIC_TYPICAL];
        double gap = one.value - main_metric->values[found][STATISTIC_TYPICAL].value;
        if (one.known && (worst || !one.at_least) &&
            ((main_metric->worse == WORSE_LOWER) != worst ? gap > 0 : gap < 0))
            found = first_row_in_set(rows);
    }
    return found;
}

uint32_t matrix_best_row(const struct matrix *matrix)
{
    return matrix->extremes.best ? most_extreme_row(matrix, matrix->extremes.best, false) : 0;
}

/* Appends a sentence such as " Best: 5 nodes.", and mentions if those combinations have a harm. */
static void add_best_rows_sentence(const struct matrix *matrix, uint64_t rows, const char *opening,
                                   struct text *text)
{
    if (describe_rows(matrix, rows, opening, "", text))
        text_add(text, "%s.", rows & matrix->harmed ? ", although harm occurs there too" : "");
}

static void warn_of_short_timeouts(const struct matrix *matrix, uint64_t rows, struct text *text)
{
    text_add(text, matrix->has_placeholders ? " As a precaution, avoid " : " Avoid ");
    if (!describe_rows(matrix, rows, "", "", text))
        text_add(text, "%s", short_counted(rows_count(rows), "row").text);
    text_add(text, ": %s healthy leaders.",
             matrix->has_placeholders
                 ? "placeholder delays cannot test whether a shorter timeout deposes"
                 : "such a short timeout may depose");
}

/* Appends sentences on the best parameter combinations, and on timeouts that are too short. */
static void describe_best_rows(const struct matrix *matrix, struct text *text)
{
    uint64_t rows = matrix->extremes.best, better_but_risky = matrix->extremes.better_but_risky,
             too_short = matrix->too_short;
    add_best_rows_sentence(matrix, better_but_risky, " Measured best: ", text);
    if (too_short)
        warn_of_short_timeouts(matrix, too_short, text);
    if (!rows || (better_but_risky && (rows | too_short) == matrix_all_rows_mask(matrix)))
        return;
    add_best_rows_sentence(matrix, rows,
                           better_but_risky ? " Best of the rest: " : " Best: ", text);
    uint32_t rival = most_extreme_row(matrix, matrix_all_rows_mask(matrix), false);
    if (!(row_bit(rival) & (rows | too_short)))
        describe_gain_and_loss(matrix, matrix_best_row(matrix), rival, text);
}

static void describe_trade_off(const struct matrix *matrix, struct text *text)
{
    uint64_t rows = matrix->extremes.traded;
    uint32_t to = most_extreme_row(matrix, rows, false), from = to;
    for (uint64_t left = rows; left && from == to; left &= left - 1)
        if (matrix_is_trade_off(matrix, first_row_in_set(left), to))
            from = first_row_in_set(left);
    text_add(text, " The choice");
    describe_rows(matrix, rows, " of ", "", text);
    text_add(text, " is a trade-off.");
    describe_gain_and_loss(matrix, from, to, text);
}

/* Appends sentences on each parameter's effect, and on the best and worst combinations. */
void matrix_findings_text(const struct matrix *matrix, struct text *text)
{
    describe_all_effects(matrix, text);
    describe_weaker_acks(matrix, text);
    describe_safe_values(matrix, text);
    if (matrix->extremes.traded)
        describe_trade_off(matrix, text);
    describe_best_rows(matrix, text);
    if (describe_rows(matrix, matrix->extremes.worst, " Worst: ", "", text))
        text_add(text, ".");
}
