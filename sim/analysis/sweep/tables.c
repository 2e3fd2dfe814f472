#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/analysis/sweep/page.h"
#include "sim/base/terminal.h"

/* Widths of cells: an interval fits below its quantile, and the page's 80 columns hold all. */
enum { TITLE = 9, LEAST = 7, CELL = 13, MOST = 9 };

/* Rows of a group of episodes: what they are called here, and the metric. */
struct group_row {
    const char *title, *metric;
};

struct short_text sweep_number(double number)
{
    return short_number(number, fabs(number) < 100 ? 1 : 0);
}

struct short_text sweep_rate(double number)
{
    return number < 100 ? sweep_number(number) : short_count((uint64_t)(number + 0.5));
}

static void add_cell(struct text *text, int width, struct value value)
{
    text_add(text, "%*s", width, value.known ? sweep_number(value.number).text : "-");
}

struct estimate sweep_quantile(const struct summary *summary, size_t which)
{
    struct estimate estimate = summary->quantiles[which];
    if (which + 1 == QUANTILES && !estimate.bounded)
        estimate.at.known = false;
    if (summary->ref.metric->kind == METRIC_PARTITION)
        estimate.bounded = false;
    return estimate;
}

/* Of a quantile. Narrow cells have no room for intervals below them. */
static int cell_width(void)
{
    enum { PAGE = 80, CELLS = 4 };
    size_t columns = terminal_columns();
    return columns >= PAGE ? CELL : CELL - (int)(PAGE - columns + CELLS - 1) / CELLS;
}

static void print_row(FILE *out, const char *title, const struct summary *summary)
{
    struct text text = {0};
    text_add(&text, "  %-*s", TITLE, title);
    add_cell(&text, LEAST, summary->min);
    for (size_t i = 0; i < QUANTILES; i++)
        add_cell(&text, cell_width(), sweep_quantile(summary, i).at);
    add_cell(&text, MOST, summary->max);
    fprintf(out, "%s\n", text_of(&text));
    text_close(&text);
}

/* Under each quantile its interval. */
static void print_intervals(FILE *out, const struct summary *summary)
{
    struct text text = {0};
    for (size_t i = 0; i < QUANTILES; i++) {
        const struct estimate estimate = sweep_quantile(summary, i);
        struct text interval = {0};
        if (!estimate.bounded)
            continue;
        text_add(&interval, "[%s, ", sweep_number(estimate.low).text);
        text_add(&interval, "%s]",
                 isfinite(estimate.high) ? sweep_number(estimate.high).text : "none");
        size_t end = 2 + TITLE + LEAST + CELL * (i + 1), width = text_width(text_of(&interval));
        text_column(&text, end > width ? end - width : 0, text.count ? 1 : 0);
        text_add(&text, "%s", text_of(&interval));
        text_close(&interval);
    }
    if (text.count)
        fprintf(out, "%s\n", text_of(&text));
    text_close(&text);
}

const struct summary *sweep_phase(const struct sweep *sweep, const char *group, const char *phase)
{
    struct text name = {0};
    text_add(&name, "%s.%s", group, phase);
    const struct summary *summary = sweep_find(sweep, text_of(&name));
    text_close(&name);
    return summary && summary->count + summary->unended > 0 ? summary : NULL;
}

/* NULL also if a quorum was never missing: then nothing is to be said of that phase. */
static const struct summary *find_phase(const struct sweep *sweep, const char *group,
                                        enum phase phase)
{
    char name[32];
    snprintf(name, sizeof name, "%s_ms", phase_name(phase));
    const struct summary *summary = sweep_phase(sweep, group, name);
    bool none = summary && summary->max.known && summary->max.number <= 0;
    return phase == PHASE_NO_QUORUM && none ? NULL : summary;
}

/* Quantiles of the parts do not add up to that of the whole; means do. */
static void print_means(const struct sweep *sweep, const char *group, const struct summary *total,
                        FILE *out)
{
    struct text text = {0};
    text_add(&text, "  Mean:");
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        const struct summary *summary = find_phase(sweep, group, phase);
        if (summary && summary->mean.known)
            text_add(&text, "%s %s %s", text.count > 7 ? " +" : "",
                     short_number(summary->mean.number, 0).text, phase_words(phase));
    }
    if (total->mean.known)
        fprintf(out, "%s = %s\n", text_of(&text), short_number(total->mean.number, 0).text);
    text_close(&text);
}

/* What the slowest hundredth had in common: where its time went. */
static void print_slowest(const struct sweep *sweep, const char *cause, const struct summary *total,
                          FILE *out)
{
    enum { FEWEST = 500 };
    if (total->count < FEWEST || !total->quantiles[2].at.known)
        return;
    struct text range = {0}, means = {0}, words = {0};
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++)
        text_add(&means, "%savg(%s_ms)", phase ? ", " : "", phase_name(phase));
    sqlite3_stmt *row = store_prepare(
        sweep->store,
        "SELECT %s FROM episode %s AND number > 0 AND cause = '%s' AND total_ms >= %.17g",
        text_of(&means), range_where(&sweep->range, &range), cause, total->quantiles[2].at.number);
    if (store_step(sweep->store, row)) {
        for (enum phase phase = 0; phase < PHASE_COUNT; phase++)
            if (phase != PHASE_NO_QUORUM || sqlite3_column_double(row, (int)phase) > 0)
                text_add(&words, "%s %s %s", words.count ? "," : "", phase_words(phase),
                         sqlite3_column_type(row, (int)phase) == SQLITE_NULL
                             ? "-"
                             : short_number(sqlite3_column_double(row, (int)phase), 0).text);
        fprintf(out, "  The slowest 1 %%:%s\n", text_of(&words));
    }
    sqlite3_finalize(row);
    text_close(&range);
    text_close(&means);
    text_close(&words);
}

/* A share that is small is printed as a count. */
static void print_share(FILE *out, uint64_t runs, uint64_t all)
{
    double percent = 100.0 * (double)runs / (double)all;
    if (runs > 0 && percent < 0.95)
        fprintf(out, "%6s run%s\n", short_count(runs).text, runs == 1 ? "" : "s");
    else
        fprintf(out, "%6.1f %%\n", percent);
}

static void print_histogram(const struct summary *summary, FILE *out)
{
    enum { AROUND = 42 }; /* what stands beside a bar, and the page's edge */
    char bar[COLUMNS_MOST];
    const size_t room = terminal_columns() - AROUND;
    uint64_t widest = 1, left = summary->count;
    if (summary->bin_step <= 0)
        return;
    for (size_t bin = 0; bin < BINS; bin++)
        widest = summary->bins[bin] > widest ? summary->bins[bin] : widest;
    memset(bar, '#', room);
    fputc('\n', out);
    for (size_t bin = 0; bin < BINS && left > 0; bin++) {
        double from = summary->bin_from + (double)bin * summary->bin_step;
        bool last = bin + 1 == BINS;
        int length = (int)(summary->bins[bin] * room / widest);
        fprintf(out, "  %6s-%-6s  %-*.*s ", short_number(from, 3).text,
                last ? "" : short_number(from + summary->bin_step, 3).text, (int)room, length,
                summary->bins[bin] && !length ? "." : bar);
        print_share(out, summary->bins[bin], summary->count);
        left -= summary->bins[bin];
    }
}

static const struct summary *print_table(const struct sweep *sweep, const char *group,
                                         const struct group_row *rows, FILE *out)
{
    const struct summary *total = sweep_phase(sweep, group, "total_ms");
    int cell = cell_width();
    if (!total)
        return NULL;
    fprintf(out, "\n%s, n = %s", group, short_count(total->count + total->unended).text);
    if (total->unended)
        fprintf(out, ", %s of them unended: above every quantile",
                short_count(total->unended).text);
    fprintf(out, "\n  %-*s%*s%*s%*s%*s%*s%*s\n", TITLE, "", LEAST, "min", cell, "p50", cell, "p90",
            cell, "p99", cell, "p99.9", MOST, "max");
    for (; rows->title; rows++) {
        const struct summary *summary = sweep_phase(sweep, group, rows->metric);
        bool quorum =
            strcmp(rows->metric, "no_quorum_ms") != 0 || find_phase(sweep, group, PHASE_NO_QUORUM);
        if (summary && quorum)
            print_row(out, rows->title, summary);
    }
    if (cell == CELL)
        print_intervals(out, total);
    return total;
}

static void print_group(const struct sweep *sweep, const char *group, const char *cause, FILE *out)
{
    static const struct group_row rows[] = {{"no quorum", "no_quorum_ms"},
                                            {"detect", "detect_ms"},
                                            {"prevote", "prevote_ms"},
                                            {"vote", "vote_ms"},
                                            {"commit", "commit_ms"},
                                            {"TOTAL", "total_ms"},
                                            {0}};
    const struct summary *total = print_table(sweep, group, rows, out);
    if (!total)
        return;
    if (!total->unended)
        print_means(sweep, group, total, out);
    if (cause)
        print_slowest(sweep, cause, total, out);
    print_histogram(total, out);
}

static void print_partitions(const struct sweep *sweep, const char *group, FILE *out)
{
    static const struct group_row rows[] = {{"detect", "detect_ms"},   {"elect", "elect_ms"},
                                            {"publish", "publish_ms"}, {"produce", "produce_ms"},
                                            {"TOTAL", "total_ms"},     {0}};
    const struct summary *total = print_table(sweep, group, rows, out);
    if (total)
        print_histogram(total, out);
}

const struct summary *sweep_watched(const struct sweep *sweep, size_t row, const char **words)
{
    static const struct group_row rows[WATCHED_COUNT] = {
        {"produce p99", "produce.latency_p99_ms"},
        {"no ack for", "produce.stall_ms"},
        {"offline", "partition.offline_ms"},
        {"under min ISR", "partition.under_min_isr_ms"},
        {"under-replicated", "partition.under_replicated_ms"},
        {"ISR shrinks", "partition.isr_shrinks"},
        {"ISR expands", "partition.isr_expands"},
    };
    const struct summary *summary = sweep_find(sweep, rows[row].metric);
    *words = rows[row].title;
    return summary && summary->max.known && summary->max.number > 0 ? summary : NULL;
}

/* Wider titles than those of phases stand in the place of the least value. */
static void print_watched(const struct sweep *sweep, FILE *out)
{
    bool begun = false;
    for (size_t row = 0; row < WATCHED_COUNT; row++) {
        const char *words;
        const struct summary *summary = sweep_watched(sweep, row, &words);
        struct text text = {0};
        if (!summary)
            continue;
        if (!begun)
            fprintf(out, "\npartitions, each run, n = %s\n  %-*s%*s%*s%*s%*s%*s\n",
                    short_count(summary->count).text, TITLE + LEAST, "", cell_width(), "p50",
                    cell_width(), "p90", cell_width(), "p99", cell_width(), "p99.9", MOST, "max");
        begun = true;
        text_add(&text, "  %-*s", TITLE + LEAST, words);
        for (size_t i = 0; i < QUANTILES; i++)
            add_cell(&text, cell_width(), sweep_quantile(summary, i).at);
        add_cell(&text, MOST, summary->max);
        fprintf(out, "%s\n", text_of(&text));
        text_close(&text);
    }
}

/* A sweep without any failover is about the start. */
void sweep_tables(const struct sweep_report *report, FILE *out)
{
    const struct sweep *sweep = report->sweep;
    uint32_t shown = 0;
    for (enum cause cause = 0; cause < CAUSE_COUNT; cause++) {
        struct text group = {0};
        text_add(&group, "failover[%s]", cause_name(cause));
        shown += sweep_phase(sweep, text_of(&group), "total_ms") != NULL;
        print_group(sweep, text_of(&group), cause_name(cause), out);
        text_close(&group);
    }
    if (!shown)
        print_group(sweep, "startup", NULL, out);
    for (uint32_t cause = 0; cause < PARTITION_CAUSE_COUNT; cause++) {
        struct text group = {0};
        text_add(&group, "partition[%s]", partition_cause_name((enum partition_cause)cause));
        if (cause != PARTITION_LOST_START)
            print_partitions(sweep, text_of(&group), out);
        text_close(&group);
    }
    print_watched(sweep, out);
}
