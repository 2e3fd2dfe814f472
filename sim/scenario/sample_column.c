#include "sim/scenario/sample_column.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/suggest.h"
#include "sim/config/syntax/outline.h"

#define ROUND_TRIPS "rtt srtt ping roundtrip trip"
#define SYNCS "fsync fdatasync sync"
#define TIMESTAMPS "timestamp ts epoch unix"
#define PLAIN_NAMES "rtt latency delay duration fsync value"
#define STATISTICS "min minimum max maximum avg average mean median best worst p"

/* Ranks how likely a column is to hold the samples for a scenario key such as "rtt", from least to
 * most likely. */
enum column_fit { FIT_NONE, FIT_OTHER_SUBJECT, FIT_DURATION, FIT_DELAY, FIT_SUBJECT, FIT_KEY };

struct sample_column {
    struct sample_cell name;
    uint64_t unit_ns; /* the unit in the column's name, or 0 */
    enum column_fit fit;
    size_t numbers, texts, durations; /* counts of cells; durations are numbers with a unit */
    size_t rises, falls;              /* how often a number is above or below the previous one */
    size_t operations;                /* count of cells that name an operation, such as "fsync" */
    double last, step;
    bool uneven;            /* the differences between consecutive numbers vary */
    bool has_p50, has_tail; /* has cells such as 0.5 and 0.99, or p50 and p99 */
};

/* ---- names ---- */

/* Advances `word` to the next word of a name such as "rtt_ms", "rttMs" or "latency (us)". Start
 * with a `word` of size 0. */
static bool next_word(struct sample_cell name, struct sample_cell *word)
{
    const char *end = name.at + name.size;
    for (const char *at = word->size ? word->at + word->size : name.at; at < end; at++) {
        size_t size = 0;
        while (at + size < end && (isalnum((unsigned char)at[size]) || at[size] & 0x80) &&
               !(size && islower((unsigned char)at[size - 1]) && isupper((unsigned char)at[size])))
            size++;
        if (size) {
            *word = (struct sample_cell){name.line, at, size};
            return true;
        }
    }
    return false;
}

/* Returns true if the name contains one of `words`. Ignores trailing digits, as in "rtt2" and
 * "p99". */
static bool has_word(struct sample_cell name, const char *words)
{
    for (struct sample_cell word = {0}; next_word(name, &word);) {
        size_t size = word.size;
        while (size && isdigit((unsigned char)word.at[size - 1]))
            size--;
        if (is_among(words, word.at, size))
            return true;
    }
    return false;
}

static bool is_any_of_words(struct sample_cell cell, const char *words)
{
    return is_among(words, cell.at, cell.size);
}

/* Returns the unit in ns that the name's last word gives, or 0. A rate such as "ops/s" and a phrase
 * such as "about 5 ms" have no unit. */
static uint64_t unit_in_column_name(struct sample_cell name)
{
    uint64_t ns = 0;
    bool after_number = false;
    for (struct sample_cell word = {0}; next_word(name, &word);) {
        ns = after_number ? 0 : sample_unit(word.at, word.size);
        if (ns == NS_PER_S && word.at > name.at && word.at[-1] == '/')
            ns = 0;
        after_number = isdigit((unsigned char)*word.at);
    }
    return has_word(name, TIMESTAMPS " per every each") ? 0 : ns;
}

bool header_suggests_durations(struct sample_cell cell)
{
    return unit_in_column_name(cell) || is_any_of_words(cell, PLAIN_NAMES);
}

/* Returns whether the column's name suggests disk times, network times or neither. */
static enum sample_subject subject_in_column_name(struct sample_cell name)
{
    if (has_word(name, SYNCS " disk wal"))
        return SAMPLES_OF_DISK;
    return has_word(name, ROUND_TRIPS " network net") ? SAMPLES_OF_NETWORK : SAMPLES_OF_ANYTHING;
}

static bool is_named_like_statistic(const struct sample_column *column)
{
    return has_word(column->name, STATISTICS);
}

/* Returns true if the name has an unfamiliar word, which may change its meaning, as in
 * "rtt_threshold" or "fsync_calls". */
static bool has_unknown_word(struct sample_cell name, const char *key)
{
    for (struct sample_cell word = {0}; next_word(name, &word);)
        if (!sample_unit(word.at, word.size) && !has_word(word, key) &&
            !has_word(word, ROUND_TRIPS " " SYNCS " " PLAIN_NAMES " " STATISTICS
                                        " round time lat disk wal network net in"))
            return true;
    return false;
}

/* Returns true if the column's name suggests a deviation or a setting rather than samples, as
 * "jitter" and "timeout" do. The word "dev" means deviation, unless it starts the name: there it
 * means device. */
static bool names_deviation_or_setting(struct sample_cell name)
{
    struct sample_cell first = {0};
    return has_word(name, "jitter stddev stdev std sd mdev deviation var rttvar variance timeout "
                          "interval sum cumulative") ||
           (has_word(name, "dev") && next_word(name, &first) && !is_any_of_words(first, "dev"));
}

/* Returns the column's name in quotes, for an error message. */
static struct error quoted_name(const struct sample_column *column)
{
    struct error name;
    struct text copy = {0};
    text_bytes(&copy, column->name.at, column->name.size);
    refuse(&name, "%s", text_shown(text_of(&copy)).text);
    text_close(&copy);
    return name;
}

/* ---- values ---- */

/* Counts one cell into the column's statistics, which are later used to guess what it holds. */
static void update_column_statistics(struct sample_column *column, struct sample_cell cell)
{
    double number;
    bool has_unit = false;
    if (!sample_parse_number(cell, &number, &has_unit)) {
        column->texts += !sample_is_missing(cell);
        column->operations += is_any_of_words(cell, ROUND_TRIPS " " SYNCS);
        column->has_p50 |= is_any_of_words(cell, "p50 50% 50th");
        column->has_tail |= is_any_of_words(cell, "p90 90% 90th p95 95% 95th p99 99% 99th");
        return;
    }
    if (column->numbers++) {
        double step = number - column->last;
        column->uneven |= column->numbers > 2 && fabs(step - column->step) > fabs(step) / 20;
        column->rises += step > 0;
        column->falls += step < 0;
        column->step = step;
    }
    double percent = number < 1 ? number * 100 : number;
    column->has_p50 |= percent == 50;
    column->has_tail |= percent == 95 || (percent >= 99 && percent < 100);
    column->durations += has_unit;
    column->last = number;
}

static void collect_column_statistics(const struct sample_file *file, struct sample_column *columns,
                                      const char *body)
{
    for (const char *line = body; line < file->end; line = sample_next_line(line)) {
        const char *rest =
            sample_is_blank_or_comment(line, true) || strcmp(line, columns->name.line) == 0 ? NULL
                                                                                            : line;
        for (size_t i = 0; rest && i < file->columns; i++)
            update_column_statistics(&columns[i], sample_next_cell(line, &rest, file->separator));
    }
}

static bool has_unit(const struct sample_column *column)
{
    return column->unit_ns || column->durations;
}

/* Returns true if the column's numbers may be measurements, rather than row numbers, sizes or
 * constants. */
static bool may_hold_measurements(const struct sample_column *column)
{
    bool counts =
        column->numbers > 1 && !column->uneven && (column->step == 1 || column->step == 0);
    return column->numbers && !counts &&
           !has_word(column->name, "id n no nr seq sequence index number count size bytes ttl port "
                                   "status code ok loss timestamp ts epoch unix per");
}

/* Returns true if the column may hold timestamps: its name suggests so, and its values seldom
 * change direction. */
static bool may_be_timestamps(const struct sample_column *column)
{
    return (column->unit_ns == NS_PER_S ||
            has_word(column->name, "time t at elapsed offset uptime start end")) &&
           2 * min_u64(column->rises, column->falls) <= max_u64(column->rises, column->falls);
}

/* Returns true if the column almost certainly holds timestamps: it advances in steady steps, or
 * exceeds one day. */
static bool holds_timestamps(const struct sample_column *column)
{
    double seconds = (double)(column->durations ? NS_PER_MS : column->unit_ns) / NS_PER_S;
    return may_be_timestamps(column) &&
           (column->last * seconds > 24 * 3600 ||
            (column->numbers > 2 && !column->uneven && fabs(column->step) * seconds > 0.9) ||
            (column->rises > 9 && !column->falls && !column->uneven));
}

/* ---- the choice ---- */

/* Rates how likely the column is to hold the wanted samples, judging by its name and values. */
static enum column_fit score_column_match(const struct sample_file *file,
                                          const struct sample_column *column)
{
    struct sample_cell name = column->name;
    bool is_duration = has_unit(column) || is_any_of_words(name, PLAIN_NAMES);
    enum sample_subject wanted = file->wanted.subject, subject = subject_in_column_name(name);
    if (has_word(name, TIMESTAMPS) || (!is_duration && !may_hold_measurements(column)))
        return FIT_NONE;
    bool is_running_total = has_word(name, "total") && column->rises > 1 && !column->falls;
    if (wanted && (names_deviation_or_setting(name) || is_running_total))
        return FIT_NONE;
    if (wanted && subject && subject != wanted)
        return is_duration ? FIT_OTHER_SUBJECT : FIT_NONE;
    if (subject && !is_duration && has_unknown_word(name, file->wanted.key))
        return has_word(name, ROUND_TRIPS " " SYNCS) ? FIT_DURATION : FIT_NONE;
    if (has_word(name, file->wanted.key))
        return FIT_KEY;
    if (wanted && subject && (is_duration || has_word(name, ROUND_TRIPS " " SYNCS)))
        return FIT_SUBJECT;
    if (wanted && has_word(name, "latency lat delay"))
        return FIT_DELAY;
    return is_duration && (file->columns == 1 || !holds_timestamps(column)) ? FIT_DURATION
                                                                            : FIT_NONE;
}

/* Returns a score for how likely the column is to hold the measured durations; higher is likelier.
 * A summary such as "rtt_max" scores just below a plain "rtt". */
static int column_rank(const struct sample_column *column)
{
    return column->fit ? 2 * (int)column->fit - is_named_like_statistic(column) : 0;
}

/* Returns true if it is unclear whether column `best` or column `other` holds the measured
 * durations, so that the user must choose. `best` has the highest column_rank. */
static bool is_competing_column(const struct sample_column *best, const struct sample_column *other,
                                const char *key)
{
    bool best_is_vague = best->fit <= FIT_DURATION;
    bool other_is_duration = other->fit >= FIT_DURATION && has_unit(other);
    if (best_is_vague && other->fit == best->fit)
        return true;
    /* Equally good names are ambiguous. The exception: only `best` has a unit, and `other` does not
     * have a plain name such as "latency" either. */
    if (column_rank(other) == column_rank(best))
        return has_unit(other) || !has_unit(best) || is_any_of_words(other->name, PLAIN_NAMES);
    /* Even though `best` has the better name, it may hold a summary, a counter or timestamps. The
     * next two checks treat those cases as ambiguous. */
    if (is_named_like_statistic(best) &&
        (other_is_duration || (!has_unit(other) && is_named_like_statistic(other))))
        return true;
    if (other_is_duration && !may_be_timestamps(other))
        return !has_unit(best) || has_unknown_word(best->name, key);
    /* The choice is also ambiguous if `best` may hold timestamps, and `other` has numbers without a
     * unit that may be the samples. */
    bool only_rises = best->rises > 1 && !best->falls && !has_word(best->name, PLAIN_NAMES);
    return best_is_vague &&
           (best->fit == FIT_OTHER_SUBJECT || may_be_timestamps(best) || only_rises) &&
           !has_unit(other) && may_hold_measurements(other);
}

/* Sets file->column to the column most likely to hold the samples. Refuses the file if the choice
 * is ambiguous or no column fits, but accepts a sole column without a unit. */
static bool find_best_column(struct sample_file *file, struct sample_column *columns)
{
    const struct sample_column *best = columns, *end = columns + file->columns;
    for (struct sample_column *one = columns; one < end; one++) {
        one->fit = score_column_match(file, one);
        if (column_rank(one) > column_rank(best) ||
            (column_rank(one) == column_rank(best) && !has_unit(best)))
            best = one;
    }
    file->column = (size_t)(best - columns);
    if (!best->fit && (file->columns > 1 || has_unit(best)))
        return sample_refuse(file, columns->name,
                             "no column looks like samples of \"%s\"; choose one with \"column\" "
                             "beside \"empirical\"",
                             file->wanted.key);
    for (const struct sample_column *one = columns; one < end; one++) {
        const struct sample_column *left = one < best ? one : best,
                                   *right = one < best ? best : one;
        if (one != best && is_competing_column(best, one, file->wanted.key))
            return sample_refuse(file, right->name,
                                 "both %s and %s could contain the samples; choose one with "
                                 "\"column\" beside \"empirical\"",
                                 quoted_name(left).text, quoted_name(right).text);
    }
    return true;
}

/* Sets file->column to the column that the scenario names. Fails unless exactly one matches. */
static bool find_named_column(struct sample_file *file, const struct sample_column *columns)
{
    struct suggestion suggestion = {.word = file->wanted.column};
    struct text name = {0};
    size_t found = 0;
    for (size_t i = 0; i < file->columns; i++) {
        text_clear(&name);
        text_bytes(&name, columns[i].name.at, columns[i].name.size);
        suggest_try(&suggestion, text_of(&name));
        if (strcmp(text_of(&name), suggestion.word) == 0) {
            file->column = i;
            found++;
        }
    }
    text_close(&name);
    if (found > 1)
        return sample_refuse(file, columns[file->column].name,
                             "several columns have this name; give \"column\" as a number");
    return found || sample_refuse(file, columns->name, "unknown column %s%s",
                                  text_shown(suggestion.word).text, suggest_hint(&suggestion).text);
}

/* Checks whether column `other` reveals that the rows are not individual samples, but percentiles,
 * counts or mixed operations. Returns the error text if so, or else NULL. */
static const char *why_rows_are_not_samples(const struct sample_column *chosen,
                                            const struct sample_column *other)
{
    enum { PERCENTILES_MAX = 30 };
    bool sorted = !chosen->falls;
    if (other->operations && other->operations < other->texts)
        return "shows that the rows measure different things; keep only the rows of one kind";
    if (has_unit(other))
        return NULL;
    if (has_word(other->name, "percentile percentiles quantile quantiles cdf") ||
        (sorted && other->has_p50 && other->has_tail && !other->falls &&
         chosen->numbers <= PERCENTILES_MAX))
        return "shows that the rows are percentiles, not samples; write them as a \"histogram\"";
    if (is_any_of_words(other->name, "count counts frequency freq weight occurrences") ||
        (sorted && has_word(chosen->name, "le bucket bin")) ||
        (sorted && other->falls &&
         has_word(other->name, "n num count samples requests packets hits share probability")))
        return "shows that the rows are counts, not samples; write them as a \"histogram\"";
    return NULL;
}

/* Refuses a table whose rows hold percentiles, counts or a mix of different operations, rather than
 * one measurement each. If the scenario chose the column explicitly, accepts the table and sets
 * `is_summary`, which causes a warning. */
static bool check_rows_are_samples(struct sample_file *file, const struct sample_column *columns)
{
    for (size_t i = 0; i < file->columns; i++) {
        const char *flaw = i == file->column
                               ? NULL
                               : why_rows_are_not_samples(&columns[file->column], &columns[i]);
        if (flaw && !file->wanted.column && !file->wanted.position)
            return sample_refuse(file, columns[i].name, "column %s %s",
                                 quoted_name(&columns[i]).text, flaw);
        file->is_summary |= flaw != NULL;
    }
    return true;
}

/* Stores the chosen column's name, its unit and what it measures in `file`. Fails if its numbers
 * have no unit, or if the unit in its name contradicts the scenario's. */
static bool select_column_and_unit(struct sample_file *file, const struct sample_column *column)
{
    if (column->name.size)
        snprintf(file->column_name, sizeof file->column_name, "%.190s", quoted_name(column).text);
    else
        snprintf(file->column_name, sizeof file->column_name, "%zu", file->column + 1);
    file->subject = subject_in_column_name(column->name);
    file->round_trips = has_word(column->name, ROUND_TRIPS);
    file->unit_ns = file->wanted.unit_ns ? file->wanted.unit_ns : column->unit_ns;
    if (column->unit_ns && column->unit_ns != file->unit_ns)
        return sample_refuse(file, column->name,
                             "the unit of column %s differs from the scenario's \"unit\"",
                             file->column_name);
    return file->unit_ns || column->durations || !column->numbers ||
           sample_refuse(
               file, column->name,
               "missing unit for column %s; add one beside \"empirical\", such as \"unit\": \"ms\"",
               file->column_name);
}

bool sample_column_choose(struct sample_file *file, struct sample_cell header, const char *body)
{
    if (file->wanted.position > file->columns)
        return sample_refuse(file, header, "there is no column %u, because the table has only %zu",
                             file->wanted.position, file->columns);
    struct sample_column *columns = allocate(file->columns, sizeof *columns);
    const char *rest = header.size ? header.at : NULL;
    for (size_t i = 0; i < file->columns; i++) {
        columns[i].name = rest ? sample_next_cell(header.line, &rest, file->separator) : header;
        columns[i].unit_ns = unit_in_column_name(columns[i].name);
    }
    collect_column_statistics(file, columns, body);
    bool ok = true;
    if (file->wanted.position)
        file->column = file->wanted.position - 1;
    else
        ok = file->wanted.column ? find_named_column(file, columns)
                                 : find_best_column(file, columns);
    ok = ok && check_rows_are_samples(file, columns) &&
         select_column_and_unit(file, &columns[file->column]);
    deallocate(columns);
    return ok;
}
