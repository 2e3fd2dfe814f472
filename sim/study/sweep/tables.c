#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/show/ending.h"
#include "sim/study/sweep/page.h"

/* Rows of a group of episodes: what they are called here, and the metric. */
struct group_row {
    const char *title, *metric;
};

const char *sweep_number(double number)
{
    return str_number(number, fabs(number) < 100 ? 1 : 0);
}

struct grid_cell sweep_grid_cell(struct estimate estimate, const struct doc *doc)
{
    const char *least = !estimate.at_least ? "" : doc->format == DOC_TEXT ? ">=" : "at least ";
    struct grid_cell cell = {.words = "-"};
    if (estimate.at.known)
        cell.words = str("%s%s", least, sweep_number(estimate.at.number));
    if (estimate.bounded)
        cell.below = grid_interval(doc, sweep_number(estimate.low),
                                   isfinite(estimate.high) ? sweep_number(estimate.high) : "never");
    return cell;
}

struct estimate sweep_quantile(const struct summary *summary, size_t which)
{
    struct estimate estimate = summary->quantiles[which];
    if (which + 1 == QUANTILES && !estimate.bounded)
        estimate.at.known = false;
    if (estimate.at_least)
        estimate.bounded = false;
    return estimate;
}

struct estimate sweep_max(const struct summary *summary)
{
    return (struct estimate){.at = summary->max, .at_least = summary->max_at_least};
}

/* `first` is the title of a column before the quantiles, or "". */
static struct grid quantiles_grid(const char *first)
{
    const char *const titles[] = {first, "p50", "p90", "p99", "p99.9", "max"};
    struct grid grid = {.indent = 2, .columns = {{.title = ""}}};
    for (size_t i = 0; i < countof(titles); i++)
        grid_add_column(&grid, (struct grid_column){titles[i], .right = true, .optional = i == 0});
    return grid;
}

/* Intervals cost a line, so in text and on a page only a total has them. */
static void add_quantiles(struct grid *grid, const struct summary *summary, bool total,
                          const struct doc *doc)
{
    for (size_t i = 0; i < QUANTILES; i++) {
        struct estimate estimate = sweep_quantile(summary, i);
        estimate.bounded &= total || (doc->format != DOC_TEXT && doc->format != DOC_HTML);
        grid_add_cell(grid, sweep_grid_cell(estimate, doc));
    }
    grid_add_cell(grid, sweep_grid_cell(sweep_max(summary), doc));
}

const char *sweep_cause_group(bool of_partitions, const char *cause)
{
    return str("%s[%s]", of_partitions ? "partition" : "failover", cause);
}

const struct summary *sweep_phase(const struct sweep *sweep, const char *group, const char *phase)
{
    const struct summary *summary = sweep_find(sweep, str("%s.%s", group, phase));
    return summary && summary->count + summary->unended > 0 ? summary : NULL;
}

/* NULL also if a quorum was never missing: then nothing is to be said of that phase. */
static const struct summary *find_phase(const struct sweep *sweep, const char *group,
                                        enum phase phase)
{
    const struct summary *summary = sweep_phase(sweep, group, str("%s_ms", phase_name(phase)));
    bool none = summary && summary->max.known && summary->max.number <= 0;
    return phase == PHASE_NO_QUORUM && none ? NULL : summary;
}

/* The means of the phases add up to the total, but their quantiles do not. */
static void print_means(const struct sweep *sweep, const char *group, const struct summary *total,
                        struct doc *doc)
{
    struct strs means = {0};
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        const struct summary *summary = find_phase(sweep, group, phase);
        if (summary && summary->mean.known)
            strs_add(&means, str("%s %s", str_number(summary->mean.number, 0), phase_words(phase)));
    }
    if (total->mean.known)
        doc_print(doc, "  Mean: %s = %s\n", strs_join(means, " + "),
                  str_number(total->mean.number, 0));
}

/* Prints the mean of each phase in the failovers that took at least the p99. */
static void print_slowest(const struct pool *pool, const struct summary *total, struct doc *doc)
{
    enum { FEWEST = 500 };
    if (total->count < FEWEST || !total->quantiles[2].at.known)
        return;
    struct strs means = {0};
    double *totals = pool_values(pool, &total->ref);
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        const struct metric_ref ref = metric_of_phase(&total->ref, phase);
        double *items = pool_values(pool, &ref);
        struct samples slow = {.items = items};
        for (size_t i = 0, rows = pool_rows(pool, &ref); i < rows; i++)
            if (totals[i] >= total->quantiles[2].at.number && isfinite(items[i]))
                items[slow.count++] = items[i];
        statistics_sort(items, slow.count); /* the sum must not depend on the order of runs */
        struct value mean = sample_statistic(&slow, "mean");
        if (phase != PHASE_NO_QUORUM || mean.number > 0)
            strs_add(&means, str("%s %s", phase_words(phase),
                                 mean.known ? str_number(mean.number, 0) : "-"));
        free(items);
    }
    free(totals);
    doc_print(doc, "  Mean of the slowest 1 %%: %s\n", strs_join(means, ", "));
}

/* Returns 1, 2 or 5 times a power of ten, so that about ten steps span the range. */
static double round_step(double range)
{
    double step = 1e-6;
    while (step * 10 < range)
        step *= 10;
    return range / step >= 5 ? step : range / step >= 2 ? step / 2 : step / 5;
}

static void print_histogram(const double *items, size_t count, struct doc *doc)
{
    enum { FEWEST = 20, BINS = 12, AROUND = 42 /* the columns beside a bar */ };
    if (count < FEWEST || items[count - 1] <= items[0])
        return;
    double step = round_step(items[count * 99 / 100] - items[0] + 1);
    double first = floor(items[0] / step) * step;
    uint64_t bins[BINS] = {0}, widest = 1; /* the last bin has no upper end */
    for (size_t i = 0; i < count; i++)
        widest = max_u64(widest, ++bins[(size_t)fmin((items[i] - first) / step, BINS - 1)]);
    char bar[COLUMNS_MOST];
    const size_t room = doc->columns - AROUND;
    memset(bar, '#', room);
    doc_print(doc, "\n");
    for (uint64_t bin = 0, left = count; left > 0; left -= bins[bin++]) {
        double from = first + (double)bin * step,
               percent = 100.0 * (double)bins[bin] / (double)count;
        int length = (int)(bins[bin] * room / widest);
        doc_print(doc, "  %6s-%-6s  %-*.*s ", str_number(from, 3),
                  bin + 1 == BINS ? "" : str_number(from + step, 3), (int)room, length,
                  bins[bin] && !length ? "." : bar);
        if (bins[bin] && percent < 0.95) /* a small share is printed as a count */
            doc_print(doc, "%6s run%s\n", str_count(bins[bin]), IF(bins[bin] > 1, "s"));
        else
            doc_print(doc, "%6.1f %%\n", percent);
    }
}

/* Explains why the table's n differs from the count in the line "Failover". */
static const char *other_count_text(const struct sweep *sweep, const struct summary *total)
{
    bool raft = total->ref.metric->kind == METRIC_EPISODE;
    const struct leader_results *leaders = raft ? &sweep->results.raft : &sweep->results.partitions;
    const char *name = raft ? cause_name((enum cause)total->ref.cause)
                            : partition_cause_name((enum partition_cause)total->ref.cause);
    uint64_t here = total->count + total->unended;
    for (uint32_t i = 0; total->ref.one_cause && i < leaders->cause_count; i++) {
        uint64_t there = leaders->failover[i].times.count;
        if (strcmp(leaders->failover[i].name, name) != 0)
            continue;
        if (raft && there > here)
            return str(", excluding %s where the old leader resumed", str_count(there - here));
        if (!raft && here > there)
            return str(", including %s without a leader change", str_count(here - there));
    }
    return "";
}

void sweep_phases_table(const struct sweep *sweep, const char *group, const char *caption,
                        bool brief, struct doc *doc)
{
    /* The phases of the cluster and of partitions: a group has only its own. The rows above TOTAL
     * are parts of it. Those below can end later, and a page leaves them out. */
    static const struct group_row rows[] = {
        {"no quorum", "no_quorum_ms"},
        {"detect", "detect_ms"},
        {"prevote", "prevote_ms"},
        {"vote", "vote_ms"},
        {"commit", "commit_ms"},
        {"elect", "elect_ms"},
        {"TOTAL", "total_ms"},
        {"publish to all", "publish_ms"},
        {"then until a write", "produce_ms"},
        {"TOTAL until an ack", "acked_ms"},
    };
    const struct summary *total = sweep_phase(sweep, group, "total_ms");
    bool means = doc->format != DOC_TEXT; /* text has them in a line below the table */
    struct grid grid = quantiles_grid(means ? "mean" : "min");
    bool has_tail = false;
    grid.caption =
        str("%s, n = %s%s%s%s", caption, str_count(total->count + total->unended),
            IF(total->unended, " (%s unfinished, ranked slowest)", str_count(total->unended)),
            other_count_text(sweep, total),
            IF(total->ref.one_cause && doc->format != DOC_HTML, " (failovers with this cause)"));
    for (size_t i = find_phase(sweep, group, PHASE_NO_QUORUM) ? 0 : 1; i < countof(rows); i++) {
        const struct summary *summary = sweep_phase(sweep, group, rows[i].metric);
        if (!summary ||
            (brief && summary != total && summary->max.known && summary->max.number <= 0))
            continue;
        const struct estimate first = {.at = means ? summary->mean : summary->min};
        GRID_ROW(&grid, rows[i].title)->paint = summary == total ? PAINT_TITLE : PAINT_NONE;
        grid_add_cell(&grid, sweep_grid_cell(first, doc));
        add_quantiles(&grid, summary, summary == total && !brief, doc);
        has_tail |= sweep_quantile(summary, QUANTILES - 1).at.known;
        if (summary == total && doc->format == DOC_HTML)
            break;
    }
    /* A page leaves out the quantiles that need more samples. */
    grid.columns[1 + QUANTILES].hidden = doc->format == DOC_HTML && !has_tail;
    grid.columns[QUANTILES].hidden =
        doc->format == DOC_HTML && total->count + total->unended < RESULT_P99_SAMPLES;
    doc_grid(doc, &grid);
}

/* Returns whether the group occurred. */
static bool print_group(const struct sweep *sweep, const char *group, bool brief, struct doc *doc)
{
    const struct summary *total = sweep_phase(sweep, group, "total_ms");
    if (!total)
        return false;
    if (brief && total->count == 0) /* none finished, so the table would be empty */
        return true;
    const char *caption = group;
    if (ends_with(group, "[crash]")) { /* the metric has that name for every end of a process */
        uint32_t endings = ways_leader_process_can_end(sweep->scenario,
                                                       total->ref.metric->kind == METRIC_PARTITION);
        if (endings != 1U << ENDING_CRASH)
            caption = str("%s (%s)", group, process_end_label(endings).text);
    }
    sweep_phases_table(sweep, group, brief ? str("%s in ms", caption) : caption, brief, doc);
    if (brief)
        return true;
    if (!total->unended && total->ref.metric->kind == METRIC_EPISODE)
        print_means(sweep, group, total, doc);
    if (total->ref.metric->kind == METRIC_EPISODE && total->ref.one_cause)
        print_slowest(sweep->pool, total, doc);
    struct pooled pooled = pool_samples(sweep->pool, &total->ref);
    print_histogram(pooled.items, pooled.ended, doc);
    free(pooled.items);
    return true;
}

/* What operators of partitions watch, one value a run, unless it was 0 in all runs. */
static void sweep_watched_table(const struct sweep *sweep, struct doc *doc)
{
    static const struct group_row rows[] = {
        {"longest outage", "partition.longest_outage_ms"},
        {"producer stall", "produce.stall_ms"},
        {"consumer stall", "consume.stall_ms"},
        {"offline", "partition.offline_ms"},
        {"under min ISR", "partition.under_min_isr_ms"},
        {"under-replicated", "partition.under_replicated_ms"},
        {"ISR shrinks", "partition.isr_shrinks"},
        {"ISR expands", "partition.isr_expands"},
    };
    bool cut_short = false;
    struct grid grid = quantiles_grid("");
    for (size_t i = 0; i < countof(rows); i++) {
        const struct summary *summary = sweep_find(sweep, rows[i].metric);
        if (!summary || !summary->max.known || summary->max.number <= 0)
            continue;
        if (!grid.caption)
            grid.caption = str("partition health per run, n = %s", str_count(summary->count));
        GRID_ROW(&grid, rows[i].title, "");
        add_quantiles(&grid, summary, false, doc);
        cut_short |= summary->max_at_least || summary->quantiles[QUANTILES - 1].at_least;
    }
    doc_grid(doc, &grid);
    if (cut_short)
        DOC_SAY(doc, "Values marked >= are lower bounds, because the run ended first.",
                .indent = 2);
}

/* A sweep without any outage is about the start. */
void sweep_tables(const struct sweep *sweep, struct doc *doc)
{
    bool shown = sweep->partition_outages > 0;
    for (enum partition_cause cause = PARTITION_LOST_START + 1; cause < PARTITION_CAUSE_COUNT;
         cause++)
        shown |=
            print_group(sweep, sweep_cause_group(true, partition_cause_name(cause)), false, doc);
    sweep_watched_table(sweep, doc);
    for (enum cause cause = 0; cause < CAUSE_COUNT; cause++)
        shown |= print_group(sweep, sweep_cause_group(false, cause_name(cause)), false, doc);
    if (!shown)
        print_group(sweep, "startup", false, doc);
}

void sweep_main_table(const struct sweep *sweep, struct doc *doc)
{
    const struct result_cause *cause = results_main_failover(&sweep->results);
    if (cause)
        print_group(sweep,
                    sweep_cause_group(cause == sweep->results.partitions.failover, cause->name),
                    true, doc);
    else if (!sweep->partition_outages)
        print_group(sweep, "startup", true, doc);
}
