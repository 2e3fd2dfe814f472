#include "sim/show/table.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/csv.h"

static const struct {
    const char *key, *title, *statistics[TABLE_STATISTICS];
} quantities[QUANTITIES] = {
    [QUANTITY_CONVERGENCE] = {"convergence", "convergence", {"p50", "p99"}},
    [QUANTITY_CHURN] = {"term_churn", "term churn", {"mean"}},
    [QUANTITY_FAILOVER] = {"failover", "failover", {"p50", "p99"}},
    [QUANTITY_WAIT] = {"client_wait", "client wait", {"p50", "p99"}},
};

/* The statistics shown in printed tables. CSV and JSON contain all statistics. */
static const struct shown {
    const char *title;
    enum quantity quantity;
    int statistic;
    bool optional; /* a narrow terminal has no room for it */
} shown[] = {
    {"convergence", QUANTITY_CONVERGENCE, STATISTIC_TYPICAL, true},
    {"churn", QUANTITY_CHURN, STATISTIC_TYPICAL, true},
    {"failover", QUANTITY_FAILOVER, STATISTIC_TYPICAL, false},
    {"p99", QUANTITY_FAILOVER, STATISTIC_TAIL, false},
    {"wait", QUANTITY_WAIT, STATISTIC_TYPICAL, false},
};

const char *quantity_key(enum quantity quantity)
{
    return quantities[quantity].key;
}

const char *quantity_title(enum quantity quantity)
{
    return quantities[quantity].title;
}

const char *table_statistic_name(enum quantity quantity, int statistic)
{
    return quantities[quantity].statistics[statistic];
}

/* ---- rows ---- */

static struct table_statistic statistic_from_time(struct result_time time,
                                                  struct result_bounds bounds)
{
    bounds.known &= !time.at_least;
    return (struct table_statistic){time.known, time.at_least, time.ms, bounds,
                                    time.until_repaired};
}

static void set_p50_and_p99(struct table_statistic statistics[TABLE_STATISTICS],
                            const struct result_times *times)
{
    statistics[STATISTIC_TYPICAL] = statistic_from_time(times->p50, times->p50_bounds);
    statistics[STATISTIC_TAIL] = statistic_from_time(times->p99, times->p99_bounds);
}

/* Sets the p50 and p99 of the convergence time. */
static void set_convergence(struct table_statistic statistics[TABLE_STATISTICS],
                            const struct results *results, const struct result_cause *failover)
{
    const struct leader_results *leaders = results_leaders_of(results, failover);
    struct result_times times = *results_convergence_of(results, failover);
    /* Elections that never converged have no time, so the percentiles are too low. Mark p50 as a
     * lower bound if there is more than one such election per 10 converged ones, and p99 if there
     * is more than one per 100. */
    times.p50.at_least = times.p50.known && 10 * leaders->unconverged > times.count;
    times.p99.at_least = times.p99.known && 100 * leaders->unconverged > times.count;
    set_p50_and_p99(statistics, &times);
}

struct table_row *table_add(struct results_table *table, const struct results *results,
                            const struct result_cause *failover)
{
    table->rows = make_room(table->rows, &table->room, table->count + 1, sizeof *table->rows);
    struct table_row *row = &table->rows[table->count++];
    *row = (struct table_row){.runs = results->runs,
                              .failed_share = results->failed_share,
                              .of_producers = results->producers,
                              .of_partitions = results->topics};
    if (!results->runs)
        return row;
    struct result_count churn = results->topics ? results->partitions.changes : results->terms;
    row->figures[QUANTITY_CHURN][STATISTIC_TYPICAL] =
        (struct table_statistic){.known = true,
                                 .value = (double)churn.total / (double)results->runs,
                                 .bounds = result_count_bounds(churn, results->runs)};
    set_convergence(row->figures[QUANTITY_CONVERGENCE], results, failover);
    row->unconverged = results_leaders_of(results, failover)->unconverged;
    set_p50_and_p99(row->figures[QUANTITY_WAIT], &results->waits);
    if (failover) {
        row->cause = failover->name;
        set_p50_and_p99(row->figures[QUANTITY_FAILOVER], &failover->times);
    }
    return row;
}

struct text *table_begin_detail(struct table_row *row)
{
    text_add(&row->details, "%s", row->details.count ? "; " : "");
    return &row->details;
}

void table_close(struct results_table *table)
{
    for (struct table_row *row = table->rows; row && row < table->rows + table->count; row++) {
        for (size_t i = 0; i < TABLE_KEYS_MAX; i++)
            text_close(&row->keys[i]);
        text_close(&row->verdict);
        text_close(&row->change);
        text_close(&row->details);
        text_close(&row->command);
        text_close(&row->link);
    }
    for (size_t i = 0; i < TABLE_KEYS_MAX; i++)
        text_close(&table->titles[i]);
    free(table->rows);
    *table = (struct results_table){.count = 0};
}

/* ---- formatting statistics ---- */

/* Returns how many decimals to print. A share near 0 or 1, such as availability, needs more. */
static int decimal_places(double number, bool is_time)
{
    if (!is_time && (number < .1 || (number > .8 && number < 1)))
        return 4;
    return number < 1 && !is_time ? 3 : number < 10 ? 2 : number < 100 ? 1 : 0;
}

struct short_text table_format_statistic(struct table_statistic statistic, bool is_time)
{
    struct short_text text = {"-"};
    if (statistic.known)
        snprintf(text.text, sizeof text.text, "%s%.36s", statistic.at_least ? ">=" : "",
                 is_time
                     ? result_time_text((struct result_time){true, .ms = statistic.value}).text
                     : short_number(statistic.value, decimal_places(statistic.value, false)).text);
    return text;
}

void table_add_statistic_cell(struct table_statistic statistic, bool is_time, struct doc *doc)
{
    /* The interval has the same unit as the value, and is rounded outwards. */
    struct short_text text = table_format_statistic(statistic, is_time);
    doc_cell(doc, text.text);
    if (!statistic.known || !statistic.bounds.known)
        return;
    double unit = is_time ? span_unit_of(statistic.value).ms : 1;
    bool is_tiny = !is_time && statistic.value < .1 && isfinite(statistic.bounds.high);
    int decimals =
        decimal_places(is_tiny ? statistic.bounds.high : statistic.value / unit, is_time);
    double scale = 1;
    for (int i = 0; i < decimals; i++)
        scale *= 10;
    struct short_text low =
        short_number(floor(statistic.bounds.low * scale / unit) / scale, decimals);
    struct text words = {0};
    text_add(&words, doc->format == DOC_MARKDOWN ? "(" : "");
    if (isinf(statistic.bounds.high))
        text_add(&words, ">=%s", low.text);
    else
        text_add(&words, "%s-%s", low.text,
                 short_number(ceil(statistic.bounds.high * scale / unit) / scale, decimals).text);
    text_add(&words, doc->format == DOC_MARKDOWN ? ")" : "");
    doc_add_text_below_cell(doc, text_of(&words));
    text_close(&words);
}

/* ---- text, Markdown and HTML ---- */

/* Says which optional columns have content, and how wide the row labels (keys) and the verdicts
 * are. */
struct layout {
    bool statistics[countof(shown)];
    bool failed, change, details, command;
    size_t key_width, verdict_width; /* used only for terminal output */
};

const char *table_key_title(const struct results_table *table, uint32_t key)
{
    return table->titles[key].count ? text_of(&table->titles[key]) : table->keys[key];
}

/* Appends the values that identify the row, such as those of the swept parameters, separated by
 * slashes. If `row` is NULL, appends their titles. */
static void join_row_keys(const struct results_table *table, const struct table_row *row,
                          struct text *text)
{
    for (uint32_t i = 0; i < table->key_count; i++)
        text_add(text, "%s%s", i ? " / " : "",
                 row ? text_of(&row->keys[i]) : table_key_title(table, i));
}

static const char *shown_verdict(const struct table_row *row)
{
    return row->word ? row->word : text_of(&row->verdict);
}

/* Decides which optional columns the rows from `first` up to `end` need, and measures the widths of
 * their labels and verdicts. */
static struct layout compute_layout(const struct results_table *table, size_t first, size_t end,
                                    const struct doc *doc)
{
    struct layout layout = {.verdict_width = strlen("verdict")};
    struct text keys = {0};
    for (const struct table_row *row = table->rows + first; row < table->rows + end; row++) {
        for (size_t i = 0; i < countof(shown); i++)
            layout.statistics[i] |= row->figures[shown[i].quantity][shown[i].statistic].known &&
                                    !(shown[i].optional && doc_is_narrow(doc));
        layout.failed |= row->failed_share.number > 0;
        layout.change |= row->change.count && doc->format != DOC_TEXT;
        layout.details |= (row->details.count || row->unconverged) && doc->format != DOC_TEXT;
        layout.command |= row->command.count && doc->format == DOC_MARKDOWN;
        text_clear(&keys);
        join_row_keys(table, row, &keys);
        layout.key_width = max_u64(layout.key_width, text_width(text_of(&keys)));
        layout.verdict_width =
            max_u64(layout.verdict_width, max_u64(strlen(shown_verdict(row)), row->change.count));
    }
    text_close(&keys);
    return layout;
}

/* Defines the columns. A row is identified by its keys: the scenario's name, or the value of each
 * swept parameter. In the terminal, the keys share one column, and their titles go above the table.
 * Keys that are too wide for that column get a line of their own. */
static void begin_table(const struct results_table *table, const struct layout *layout,
                        struct doc *doc)
{
    enum { STATISTIC_WIDTH = 11, SHARE_WIDTH = 8, GAP = 2 };
    struct doc_column columns[DOC_COLUMNS_MAX] = {{0}};
    struct doc_column *next = columns;
    bool is_text = doc->format == DOC_TEXT;
    size_t rest = layout->verdict_width + 1 + (layout->failed ? SHARE_WIDTH : 0);
    for (size_t i = 0; i < countof(shown); i++)
        rest += layout->statistics[i] ? STATISTIC_WIDTH : 0;
    int at = (int)min_u64(layout->key_width + GAP,
                          doc->columns > rest + GAP ? doc->columns - rest : GAP);
    for (uint32_t i = 0; i < (is_text ? 1 : table->key_count); i++)
        *next++ = (struct doc_column){.title = is_text ? "" : table_key_title(table, i)};
    *next++ = (struct doc_column){"verdict", .at = at, .breaks = true};
    at += (int)layout->verdict_width + 1;
    if (layout->change)
        *next++ = (struct doc_column){.title = table->change_title};
    for (size_t i = 0; i < countof(shown); i++)
        if (layout->statistics[i])
            *next++ =
                (struct doc_column){shown[i].title, .at = at += STATISTIC_WIDTH, .right = true};
    if (layout->failed)
        *next++ = (struct doc_column){"failed", .at = at + SHARE_WIDTH, .right = true};
    if (layout->details)
        *next++ = (struct doc_column){.title = "details"};
    if (layout->command)
        *next = (struct doc_column){"replay", .code = true};
    struct text *caption = doc_table(doc, columns);
    if (is_text)
        join_row_keys(table, NULL, caption);
}

static void print_row(const struct results_table *table, const struct layout *layout,
                      const struct table_row *row, struct doc *doc)
{
    struct text keys = {0};
    join_row_keys(table, row, &keys);
    if (doc->format == DOC_TEXT)
        text_escape(doc_row(doc, ""), text_of(&keys));
    for (uint32_t i = 0; doc->format != DOC_TEXT && i < table->key_count; i++)
        (i ? doc_cell : doc_row)(doc, text_of(&row->keys[i]));
    doc_cell(doc, shown_verdict(row));
    doc_paint(doc, light_paint(row->light));
    doc_link(doc, text_of(&row->link));
    if (layout->change)
        doc_cell(doc, text_of(&row->change));
    else
        doc_add_text_below_cell(doc, text_of(&row->change));
    for (size_t i = 0; i < countof(shown); i++)
        if (layout->statistics[i])
            table_add_statistic_cell(row->figures[shown[i].quantity][shown[i].statistic],
                                     shown[i].quantity != QUANTITY_CHURN, doc);
    if (layout->failed)
        doc_cell(doc, result_share_text(row->failed_share).text);
    struct text *details = layout->details ? doc_cell(doc, text_of(&row->details)) : NULL;
    if (details && row->unconverged)
        text_add(details, "%s%s did not converge", details->count ? "; " : "",
                 short_counted(row->unconverged, "election").text);
    if (layout->command)
        doc_cell(doc, text_of(&row->command));
    text_close(&keys);
}

void table_print(const struct results_table *table, size_t first, size_t end, struct doc *doc)
{
    must(first <= end && end <= table->count);
    if (first == end)
        return;
    struct layout layout = compute_layout(table, first, end, doc);
    doc_print(doc, "%s", doc->format == DOC_HTML ? "<div class=\"results\">\n" : "");
    begin_table(table, &layout, doc);
    for (size_t i = first; i < end; i++)
        print_row(table, &layout, &table->rows[i], doc);
    doc_print(doc, "%s", doc->format == DOC_HTML ? "</div>\n" : "");
}

/* Says which columns and symbols appear in the table, so that the legend explains only those. */
struct marks {
    bool has[QUANTITIES][TABLE_STATISTICS];
    bool interval, lower_bound, lacks_tail, failed;
    size_t of_partitions; /* number of rows about partitions */
};

static struct marks find_what_legend_must_explain(const struct results_table *table,
                                                  const struct doc *doc)
{
    struct layout layout = compute_layout(table, 0, table->count, doc);
    struct marks marks = {.failed = layout.failed};
    for (size_t at = 0; at < table->count; at++) {
        const struct table_row *row = &table->rows[at];
        marks.of_partitions += row->of_partitions;
        for (size_t i = 0; i < countof(shown); i++) {
            const struct table_statistic *both = row->figures[shown[i].quantity];
            struct table_statistic one = both[shown[i].statistic];
            bool has_interval = one.known && one.bounds.known && !doc_is_narrow(doc);
            if (!layout.statistics[i])
                continue;
            marks.has[shown[i].quantity][shown[i].statistic] = true;
            marks.interval |= has_interval;
            marks.lower_bound |= one.at_least || (has_interval && isinf(one.bounds.high));
            marks.lacks_tail |= !one.known && both[STATISTIC_TYPICAL].known;
        }
    }
    return marks;
}

/* Appends a space unless `text` is empty, and returns `text`. */
static struct text *begin_sentence(struct text *text)
{
    text_add(text, "%s", text->count ? " " : "");
    return text;
}

void table_legend(const struct results_table *table, struct doc *doc)
{
    struct marks marks = find_what_legend_must_explain(table, doc);
    struct text *text = doc_paragraph(doc, "\n", 0);
    if (marks.has[QUANTITY_FAILOVER][STATISTIC_TAIL])
        text_add(text, "Times are medians, except for the failover p99.");
    else if (marks.has[QUANTITY_FAILOVER][STATISTIC_TYPICAL] ||
             marks.has[QUANTITY_CONVERGENCE][STATISTIC_TYPICAL] ||
             marks.has[QUANTITY_WAIT][STATISTIC_TYPICAL])
        text_add(text, "Times are medians.");
    if (marks.has[QUANTITY_CONVERGENCE][STATISTIC_TYPICAL] && doc->format != DOC_TEXT)
        text_add(begin_sentence(text), "Convergence includes leadership transfers, but not outages "
                                       "that ended without an election.");
    if (marks.lacks_tail)
        text_add(begin_sentence(text), "A row with fewer than %d failovers has no p99.",
                 RESULT_P99_SAMPLES);
    if (marks.interval)
        text_add(begin_sentence(text), "Ranges are 95 %% confidence intervals.");
    if (marks.lower_bound)
        text_add(begin_sentence(text),
                 "\">=\" marks a lower bound, because some runs did not recover by themselves.");
    if (marks.has[QUANTITY_CHURN][STATISTIC_TYPICAL])
        text_add(begin_sentence(text), "Churn is the number of %s per run%s.",
                 marks.of_partitions == table->count ? "partition leader changes" : "terms",
                 marks.of_partitions && marks.of_partitions < table->count
                     ? " (with topics, partition leader changes)"
                     : "");
    if (marks.has[QUANTITY_WAIT][STATISTIC_TYPICAL])
        text_add(begin_sentence(text), "Wait is the longest client wait in a run.");
    if (marks.failed)
        text_add(begin_sentence(text), "Failed is the mean share of failed requests.");
}

/* ---- CSV ---- */

static void write_statistic_headers(enum quantity quantity, int statistic, struct csv *csv)
{
    static const char *const suffixes[] = {"", "_low", "_high", "_at_least"};
    struct text name = {0};
    for (size_t i = 0; i < countof(suffixes); i++) {
        text_clear(&name);
        text_add(&name, "%s.%s%s%s", quantity_key(quantity),
                 table_statistic_name(quantity, statistic), quantity == QUANTITY_CHURN ? "" : "_ms",
                 suffixes[i]);
        csv_write_text(csv, text_of(&name));
    }
    text_close(&name);
}

/* Writes four CSV cells: the value, the two ends of its interval, and whether it is a lower
 * bound. */
static void write_statistic_cells(const struct table_statistic *statistic, struct csv *csv)
{
    bool bounded = statistic->known && statistic->bounds.known;
    csv_write_number(csv, statistic->known ? statistic->value : (double)NAN);
    csv_write_number(csv, bounded ? statistic->bounds.low : (double)NAN);
    csv_write_number(csv, bounded ? statistic->bounds.high : (double)NAN);
    csv_write_count(csv, statistic->at_least);
}

/* Writes one CSV row, or the header if `row` is NULL. */
static void write_row(const struct results_table *table, const struct table_row *row,
                      struct csv *csv)
{
    for (uint32_t i = 0; i < table->key_count; i++)
        csv_write_text(csv, row ? text_of(&row->keys[i]) : table->keys[i]);
    csv_write_text(csv, row ? text_of(&row->verdict) : "verdict");
    csv_write_text(csv, row ? light_name(row->light) : "light");
    csv_write_text(csv, row ? text_of(&row->change) : "change");
    csv_write_text(csv, !row ? "failover.cause" : row->cause ? row->cause : "");
    if (row)
        csv_write_count(csv, row->runs);
    else
        csv_write_text(csv, "runs");
    for (enum quantity quantity = 0; quantity < QUANTITIES; quantity++)
        for (int statistic = 0;
             statistic < TABLE_STATISTICS && table_statistic_name(quantity, statistic); statistic++)
            if (row)
                write_statistic_cells(&row->figures[quantity][statistic], csv);
            else
                write_statistic_headers(quantity, statistic, csv);
    csv_write_text(csv, row ? text_of(&row->details) : "details");
    for (size_t i = 0; i < TABLE_EXTRAS_MAX && table->extras[i]; i++)
        if (row)
            csv_write_number(csv, row->extras[i].known ? row->extras[i].number : (double)NAN);
        else
            csv_write_text(csv, table->extras[i]);
    if (row)
        csv_write_number(csv, row->failed_share.known ? row->failed_share.number : (double)NAN);
    else
        csv_write_text(csv, "failed_share.mean");
    csv_end_row(csv);
}

/* Writes the table as CSV, with a header line. */
void table_write_csv(const struct results_table *table, FILE *out)
{
    struct csv csv = {.out = out};
    write_row(table, NULL, &csv);
    for (size_t i = 0; i < table->count; i++)
        write_row(table, &table->rows[i], &csv);
}
