/* Summarises a parameter study in sentences: harms, each parameter's effect, the values at which
 * the outcome changes, and the best combinations. */
#include <string.h>

#include "sim/study/matrix/matrix.h"

enum { NAMED_MAX = 3 };

/* ---- parameter combinations in words ---- */

/* Returns the label of one value of parameter `axis`, such as "5 nodes". `rank` is the value's
 * position in ascending order, from 0. */
static const char *nth_lowest_value_label(const struct matrix *matrix, uint32_t axis, uint32_t rank)
{
    uint32_t index = 0;
    while (matrix->scales[axis].ranks[index] != rank)
        index++;
    const struct parameter *parameter = &matrix->report->axes[axis];
    return parameter_label_text(parameter, parameter_value(parameter, index));
}

/* Returns some values of one parameter, such as "3 or 5", "up to 800ms" or "1s to 4s". Bit n of
 * `ranks` selects the nth lowest value. `preposition`, such as "at " or "with ", comes first. It is
 * dropped if only one parameter is varied and "up to" would follow it directly. The parameter's
 * name is omitted if the labels include it, as in "5 nodes", or if it is the only parameter and
 * `is_named` already. */
static const char *value_set(const struct matrix *matrix, uint32_t axis, uint64_t ranks,
                             const char *preposition, bool is_named)
{
    uint32_t first = first_row_in_set(ranks), count = rows_count(ranks), last = first + count - 1;
    bool is_range =
        matrix->scales[axis].numeric && ranks >> last == 1 && count > (*preposition ? 1 : 2);
    const struct parameter *parameter = &matrix->report->axes[axis];
    bool is_alone = matrix->report->axis_count == 1;
    struct strs labels = {0};
    for (uint64_t left = ranks; left; left &= left - 1)
        strs_add(&labels, nth_lowest_value_label(matrix, axis, first_row_in_set(left)));
    const char *from =
        first == 0 && *preposition ? "up" : nth_lowest_value_label(matrix, axis, first);
    const char *values = is_range
                             ? str("%s to %s", from, nth_lowest_value_label(matrix, axis, last))
                             : strs_or(labels);
    if (!is_parameter_named_in_labels(parameter) && !(is_alone && is_named))
        return str("%s%s %s", preposition, parameter->title, values);
    return is_range && first == 0 && is_alone ? values : str("%s%s", preposition, values);
}

/* Returns the parameter values that identify the combinations in the bit set `rows`. A parameter is
 * left out if all its values occur in `rows`. Returns "" if `rows` is empty, holds every
 * combination, or is too irregular to describe. */
static const char *identify_rows(const struct matrix *matrix, uint64_t rows,
                                 const char *preposition, bool is_named)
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
        return "";
    struct strs parts = {0};
    if (!is_grid) {
        for (uint64_t left = rows; left; left &= left - 1)
            strs_add(&parts, matrix_row_name(matrix, first_row_in_set(left)));
        return str("%s%s", preposition, strs_or(parts));
    }
    for (uint32_t axis = 0; axis < report->axis_count; axis++)
        if (rows_count(ranks[axis]) < report->axes[axis].count) {
            strs_add(&parts, value_set(matrix, axis, ranks[axis], preposition, is_named));
            preposition = rows_count(ranks[axis]) > 1 ? ", each with " : " and ";
        }
    return strs_join(parts, "");
}

/* Returns a phrase that names the parameter combinations in the bit set `rows`, such as "with 3
 * nodes or 5 nodes", "in every row" or "in 4 of 9 rows". It omits the name of the only parameter if
 * that `is_named` already. */
static const char *matrix_describe_rows(const struct matrix *matrix, uint64_t rows, bool is_named)
{
    if (rows == matrix_all_rows_mask(matrix))
        return "in every row";
    const char *values = identify_rows(matrix, rows, "with ", is_named);
    return *values ? values : str("in %u of %zu rows", rows_count(rows), matrix->table.count);
}

/* Effects are not judged if --metric has no values. */
static bool are_effects_judged(const struct matrix *matrix)
{
    return matrix->has_named == matrix->main_metric->named;
}

/* Identifies rows after the sentences on effects, which name each parameter. */
static const char *describe_rows(const struct matrix *matrix, uint64_t rows,
                                 const char *preposition)
{
    return identify_rows(matrix, rows, preposition, are_effects_judged(matrix));
}

/* ---- what each parameter changes ---- */

/* A name that the user gave with --metric keeps its case. */
static const char *capitalised_metric_title(const struct metric_series *metric)
{
    return metric->named ? metric->title : str_capital(metric->title);
}

/* Formats the value before the change (`index` 0) or after it (`index` 1). */
static const char *format_delta_value(const struct metric_delta *delta, int index)
{
    return table_format_statistic(delta->values[index], delta->metric->is_time);
}

/* Returns a clause such as "client wait p50 rises from 17 s to 32 s". */
static const char *describe_change(const struct metric_delta *delta)
{
    const struct metric_series *metric = delta->metric;
    const char *subject = metric->source == JUDGED_BY_HARM ? str("the %s", metric->title)
                          : strcmp(delta->statistic, "mean") == 0
                              ? str("mean %s", metric->title)
                              : str("%s %s", metric->title, delta->statistic);
    return str("%s %s from %s to %s", subject, is_increase(delta) ? "rises" : "falls",
               format_delta_value(delta, 0), format_delta_value(delta, 1));
}

/* Returns a parameter value without the parameter's name, which the sentence has already
 * given. */
static const char *bare_value(const struct matrix *matrix, uint32_t row, uint32_t axis)
{
    const char *value = matrix_row_variant(matrix, row)->values[axis];
    return parameter_is_boolean(value) ? parameter_plain_value_text(value)
                                       : parameter_label_text(&matrix->report->axes[axis], value);
}

/* Returns the values that combination `own` has for all parameters except `axis`, such as
 * " (with pre-vote on)". */
static const char *other_parameters(const struct matrix *matrix, uint32_t own, uint32_t axis)
{
    uint64_t alike = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        alike |= rows_differ_only_in_parameter(matrix, row, own, axis) ? row_bit(row) : 0;
    const char *values = describe_rows(matrix, alike, "");
    return IF(*values, " (with %s)", values);
}

/* Returns one end of a change, such as "3.32 s at 30%". */
static const char *end_of_change(const struct matrix *matrix, const struct metric_delta *delta,
                                 uint32_t axis, int end)
{
    bool is_switch =
        parameter_is_boolean(matrix_row_variant(matrix, delta->rows[end])->values[axis]);
    const char *preposition = is_switch ? "when" : matrix->scales[axis].numeric ? "at" : "with";
    return str("%s %s %s", format_delta_value(delta, end), preposition,
               bare_value(matrix, delta->rows[end], axis));
}

/* Returns a phrase such as "from 1.23 s at 0% to 3.32 s at 30% (with pre-vote on)". */
static const char *from_to_phrase(const struct matrix *matrix, const struct metric_delta *delta,
                                  uint32_t axis)
{
    return str("from %s to %s%s", end_of_change(matrix, delta, axis, 0),
               end_of_change(matrix, delta, axis, 1),
               other_parameters(matrix, delta->rows[0], axis));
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

/* Returns clauses about side effects of the change `delta`: another duration that changes much
 * more, and a metric that gets worse while this one gets better, or vice versa. */
static const char *side_effects(const struct matrix *matrix, const struct metric_delta *delta)
{
    const struct metric_delta *larger = matrix_much_larger_change(matrix, delta),
                              *opposing = opposing_change(matrix, delta);
    return str("%s%s", IF(larger, ", and %s", describe_change(larger)),
               IF(opposing, ", but %s", describe_change(opposing)));
}

/* Returns a sentence on the largest change that parameter `axis` causes, such as "Failover rises
 * with loss: ...". It ends with the change in the opposite direction, or else with side effects. */
static const char *describe_parameter_effect(const struct matrix *matrix, uint32_t axis)
{
    const struct trend *trend = &matrix->trends[axis];
    const struct metric_delta *first = trend->delta, *second = trend->reverse;
    /* The parameter's values get their own clause, so that they are not mistaken for counts of
     * runs. */
    if (first->metric->source == JUDGED_BY_HARM)
        return str("When %s changes from %s to %s%s, %s%s.", matrix->report->axes[axis].title,
                   bare_value(matrix, first->rows[0], axis),
                   bare_value(matrix, first->rows[1], axis),
                   other_parameters(matrix, first->rows[0], axis), describe_change(first),
                   side_effects(matrix, first));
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
    const char *moves = !numeric || (second && !in_line) ? "depends on"
                        : is_increase(first) ? (second ? "rises and falls with" : "rises with")
                                             : (second ? "falls and rises with" : "falls with");
    const char *effect =
        str("%s %s %s: %s%s goes %s", capitalised_metric_title(first->metric), moves,
            matrix->report->axes[axis].title, IF(*first->statistic != 'p', "the "),
            first->statistic, from_to_phrase(matrix, first, axis));
    if (!second)
        return str("%s%s.", effect, side_effects(matrix, first));
    if (second->rows[0] == first->rows[1])
        return str("%s, then to %s.", effect, end_of_change(matrix, second, axis, 1));
    return str("%s, %s %s.", effect, in_line ? "then" : "but",
               from_to_phrase(matrix, second, axis));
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

static const char *describe_lack_of_effect(const struct matrix *matrix, uint32_t axis)
{
    const char *title = matrix->report->axes[axis].title;
    enum rating rating = matrix->trends[axis].rating;
    if ((rating == RATING_SAME || rating == RATING_UNSURE) &&
        parameter_leaves_runs_identical(matrix, axis))
        return str("Every value of %s gives the same runs, so they may not test it.", title);
    if (rating == RATING_UNSAFE)
        return str("The effect of %s is not judged, because runs failed.", title);
    if (rating == RATING_UNSURE)
        return str("There are too few samples to show a trend with %s.", title);
    if (matrix->has_named)
        return str("%s shows no clear change with %s.", matrix->main_metric->title, title);
    if (rating == RATING_SAME)
        return str("No result changes clearly with %s.", title);
    return str("No time changes clearly with %s, but harms or failures do.", title);
}

/* Returns the range of the main metric over all combinations, such as
 * "Failover: p50 is between 1.2 s and 1.3 s." */
static const char *describe_metric_range(const struct matrix *matrix)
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
    const char *least = format_delta_value(&range, 0), *most = format_delta_value(&range, 1);
    return str("%s: %s is %s%s.", capitalised_metric_title(metric),
               metric->names[STATISTIC_TYPICAL],
               strcmp(least, most) == 0 ? most : str("between %s and %s", least, most),
               IF(has_gaps, " where it was measured"));
}

/* Returns a sentence that names the parameter combinations whose write acknowledgements risk more
 * data than the best combination's, as with acks=1 instead of acks=all. They rank lower even if no
 * data was lost, and the printed results table does not show why. */
static const char *describe_weaker_acks(const struct matrix *matrix)
{
    uint64_t weaker = 0;
    for (uint32_t row = 0; matrix->extremes.best && row < matrix->table.count; row++)
        if (matrix->table.rows[row].of_partitions &&
            matrix_compare_rows(matrix, matrix_best_row(matrix), row)->weaker_acks)
            weaker |= row_bit(row);
    return IF(weaker & ~matrix->harmed, "Acknowledgements are weaker %s.",
              matrix_describe_rows(matrix, weaker, are_effects_judged(matrix)));
}

/* Returns a sentence on each parameter's effect, or on its lack of one. If no parameter has an
 * effect, begins with the range of the main metric. */
static const char *describe_all_effects(const struct matrix *matrix)
{
    struct strs sentences = {0};
    for (uint32_t i = 0; i < matrix->metric_count; i++)
        for (uint32_t axis = 0; axis < matrix->report->axis_count; axis++)
            if (matrix->trends[axis].delta &&
                matrix->trends[axis].delta->metric == &matrix->metrics[i])
                strs_add(&sentences, describe_parameter_effect(matrix, axis));
    if (!sentences.count)
        strs_add(&sentences, describe_metric_range(matrix));
    for (uint32_t axis = 0; are_effects_judged(matrix) && axis < matrix->report->axis_count; axis++)
        if (!matrix->trends[axis].delta && matrix->report->axes[axis].count > 1)
            strs_add(&sentences, describe_lack_of_effect(matrix, axis));
    return strs_join(sentences, " ");
}

/* ---- parameter values at which the outcome changes ---- */

/* Returns true if any run of this parameter combination lost its leader. A leader that pauses and
 * resumes without an election is not lost. */
static bool loses_leader(const struct matrix *matrix, uint32_t row)
{
    const struct runs *runs = matrix->report->runs;
    const struct side *side = &runs->sides[matrix->report->first_row + row];
    for (uint64_t job = 0; job < runs_seeds(runs); job++)
        if (side->facts[job].leaderless)
            return true;
    return side->sweep.results.partitions.cause_count ||
           (side->sweep.results.raft.cause_count && side->sweep.results.raft.elections.most > 1);
}

/* Returns sentences such as "The leader survives up to 10%." and "The objectives are met with 5
 * nodes." Values are not presented as safe if a run had a harm at any of them: the first sentence
 * then says where a leader is lost, and the second is left out. */
static const char *describe_safe_values(const struct matrix *matrix)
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
    const char *safe =
        lost && !(survives & matrix->harmed) ? describe_rows(matrix, survives, preposition) : "";
    const char *unsafe = survives && !*safe ? describe_rows(matrix, lost, preposition) : "";
    const char *met = meets & matrix->harmed ? "" : describe_rows(matrix, meets, preposition);
    return SENTENCES(
        IF(*safe,
           matrix->table.rows[0].of_partitions ? "All leaders survive %s."
                                               : "The leader survives %s.",
           safe),
        IF(*unsafe, "A leader is lost %s.", unsafe),
        IF(*met && missed && meets != matrix->extremes.best, "The objectives are met %s.", met));
}

/* ---- the best and the worst ---- */

/* Returns a sentence on what gets better and what gets worse from parameter combination `from` to
 * `to`. Returns "" if describe_all_effects has already reported that trade-off. */
static const char *describe_gain_and_loss(const struct matrix *matrix, uint32_t from, uint32_t to)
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
            return "";
    }
    if (!reason && !loss)
        reason = change->weaker_acks     ? "acknowledgements are weaker"
                 : change->fails_checks  ? "checks fail"
                 : row_harms(matrix, to) ? "there is more harm"
                                         : NULL;
    return IF(gain && (reason || loss), "From %s to %s, %s, but %s.", matrix_row_name(matrix, from),
              matrix_row_name(matrix, to), describe_change(gain),
              reason ? reason : describe_change(loss));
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

bool matrix_harms_favour_worst(const struct matrix *matrix)
{
    return matrix->extremes.best && matrix->extremes.worst &&
           row_sweep(matrix, first_row_in_set(matrix->extremes.worst))->harmed <
               row_sweep(matrix, matrix_best_row(matrix))->harmed;
}

/* Returns a sentence such as "Best: 5 nodes.", and mentions if those combinations have a harm. */
static const char *best_rows_sentence(const struct matrix *matrix, uint64_t rows,
                                      const char *opening)
{
    const char *values = describe_rows(matrix, rows, "");
    return IF(*values, "%s: %s%s.", opening, values,
              IF(rows & matrix->harmed, ", judged by %s, although harm occurs there too",
                 str_lower_initial(matrix->main_metric->title)));
}

static const char *warn_of_short_timeouts(const struct matrix *matrix, uint64_t rows)
{
    const char *values = describe_rows(matrix, rows, "");
    return IF(rows,
              matrix->has_placeholders
                  ? "As a precaution, avoid %s: placeholder delays cannot test whether a shorter "
                    "timeout deposes healthy leaders."
                  : "Avoid %s: such a short timeout may depose healthy leaders.",
              *values ? values : str_counted(rows_count(rows), "row"));
}

/* Returns sentences on the best parameter combinations, and on timeouts that are too short. */
static const char *describe_best_rows(const struct matrix *matrix)
{
    uint64_t rows = matrix->extremes.best, better_but_risky = matrix->extremes.better_but_risky,
             too_short = matrix->too_short;
    const char *risky = SENTENCES(best_rows_sentence(matrix, better_but_risky, "Measured best"),
                                  warn_of_short_timeouts(matrix, too_short));
    if (!rows || (better_but_risky && (rows | too_short) == matrix_all_rows_mask(matrix)))
        return risky;
    uint32_t rival = most_extreme_row(matrix, matrix_all_rows_mask(matrix), false);
    bool is_mentioned = row_bit(rival) & (rows | too_short);
    return SENTENCES(
        risky, best_rows_sentence(matrix, rows, better_but_risky ? "Best of the rest" : "Best"),
        is_mentioned ? "" : describe_gain_and_loss(matrix, matrix_best_row(matrix), rival));
}

static const char *describe_trade_off(const struct matrix *matrix)
{
    uint64_t rows = matrix->extremes.traded;
    uint32_t to = most_extreme_row(matrix, rows, false), from = to;
    for (uint64_t left = rows; left && from == to; left &= left - 1)
        if (matrix_is_trade_off(matrix, first_row_in_set(left), to))
            from = first_row_in_set(left);
    const char *values = describe_rows(matrix, rows, "");
    return SENTENCES(str("The choice%s is a trade-off.", IF(*values, " of %s", values)),
                     describe_gain_and_loss(matrix, from, to));
}

/* ---- harms and undecided runs ---- */

/* Returns a warning about parameter combinations with undecided runs. Their statistics may be
 * incomplete, because such runs can stop early. */
static const char *describe_undecided_rows(const struct matrix *matrix)
{
    uint64_t undecided = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++)
        if (sweep_worst_run(row_sweep(matrix, row)) == VERDICT_UNDECIDED)
            undecided |= row_bit(row);
    uint32_t rows = rows_count(undecided), first = rows ? first_row_in_set(undecided) : 0;
    const struct sweep *sweep = row_sweep(matrix, first);
    return IF(rows, "At %s, %s ended undecided%s.", matrix_row_name(matrix, first),
              format_runs_out_of_total(sweep->verdicts[VERDICT_UNDECIDED], sweep->runs),
              IF(rows > 1, ", as did some runs in %s", str_counted(rows - 1, "other row")));
}

/* Returns how many runs had this harm. Also names its parameter combinations, unless they are the
 * same as those with any harm. */
static const char *describe_harm(const struct matrix *matrix, enum harm_id harm)
{
    const struct runs *runs = matrix->report->runs;
    uint64_t most = 0, fewest = UINT64_MAX, rows = 0;
    struct lost_writes lost = {0};
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        uint64_t own = row_sweep(matrix, row)->harms[harm].runs;
        lost_writes_add(&lost, row_sweep(matrix, row)->lost);
        rows |= own ? row_bit(row) : 0;
        most = max_u64(most, own);
        fewest = own ? min_u64(fewest, own) : fewest;
    }
    bool is_named = matrix->harmed != matrix_all_rows_mask(matrix);
    const char *subject =
        fewest < most ? str("up to %s of %s", str_count(most), str_counted(runs->done, "run"))
                      : format_runs_out_of_total(most, runs->done);
    return str("%s %s%s", subject, harm_phrase_with_split(harm, runs_failed_library(runs), lost),
               IF(rows != matrix->harmed, " (%s)", matrix_describe_rows(matrix, rows, is_named)));
}

/* Returns a sentence that names the parameter combinations with a harm, and each harm, the most
 * serious first. */
static const char *describe_harms(const struct matrix *matrix)
{
    uint32_t harms = 0, outweighed = 0;
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        harms |= row_harms(matrix, row);
        outweighed |= row_sweep(matrix, row)->outweighed;
    }
    struct strs clauses = {0};
    while (harms)
        strs_add(&clauses, describe_harm(matrix, harms_pop_most_serious(&harms, outweighed)));
    return IF(clauses.count, "Harm %s: %s.", matrix_describe_rows(matrix, matrix->harmed, false),
              strs_join(clauses, "; "));
}

static const char *describe_failed_sweep_check(const struct matrix *matrix)
{
    for (uint32_t row = 0; row < matrix->table.count; row++) {
        const struct variant *variant = matrix_row_variant(matrix, row);
        if (row_misses_limit(matrix, row) &&
            !objectives_find(&variant->objectives, OBJECTIVE_MISSED))
            return str("At %s, %s fails (%s).", matrix_row_name(matrix, row), variant->missed.name,
                       variant->missed.value);
    }
    return "";
}

const char *matrix_summary(const struct matrix *matrix)
{
    if (!matrix->metric_count)
        return "";
    const char *worst =
        describe_rows(matrix, matrix_harms_favour_worst(matrix) ? 0 : matrix->extremes.worst, "");
    return SENTENCES(
        describe_undecided_rows(matrix),
        IF(matrix->has_named && !matrix->metrics[0].named,
           "These runs have no value for --metric, so nothing was judged."),
        describe_harms(matrix), describe_failed_sweep_check(matrix), describe_all_effects(matrix),
        describe_weaker_acks(matrix), describe_safe_values(matrix),
        matrix->extremes.traded ? describe_trade_off(matrix) : "", describe_best_rows(matrix),
        IF(*worst, "Worst: %s.", worst),
        IF(!matrix->harmed && matrix_verdict(matrix) == VERDICT_PASS, "No harm was found."));
}
