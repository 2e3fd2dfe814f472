/* Writes a sweep as CSV, with one row per run in the order of seeds. */
#include "sim/base/csv.h"

#include <math.h>
#include <stdlib.h>

#include "sim/analysis/sweep/page.h"

struct writing {
    struct csv csv;
    const struct columns *columns;
    struct unpacking unpacking;
    /* The current run's maximum of each outage metric: NaN if there is no value, or infinity if
     * an outage did not end. */
    double *largest;
};

static void write_column_titles(struct csv *csv, const char *prefix, const struct column *columns,
                                uint32_t count, const char *suffix)
{
    for (uint32_t i = 0; i < count; i++) {
        struct text title = {0};
        text_add(&title, "%s%s%s", prefix, columns[i].name, suffix);
        csv_write_text(csv, text_of(&title));
        text_close(&title);
    }
}

/* Writes the header row. Metrics have the same names as in `expect`. */
static void write_header_row(struct csv *csv, const struct columns *columns)
{
    static const char *const fixed[] = {"seed",        "verdict", "harms",  "unexpected_harms",
                                        "not_ended",   "rule",    "detail", "scenario",
                                        "simulated_ms"};
    for (size_t i = 0; i < countof(fixed); i++)
        csv_write_text(csv, fixed[i]);
    write_column_titles(csv, "", columns->run, columns->run_count, "");
    write_column_titles(csv, "startup.", columns->episode, columns->episode_count, "");
    write_column_titles(csv, "failover.", columns->episode, columns->episode_count, ".max");
    write_column_titles(csv, "partition.", columns->partition, columns->partition_count, ".max");
    csv_end_row(csv);
}

/* Writes the harms' names as one cell. If `complete` is false, also appends "unknown": a results
 * file from an older raftsim version may not record all harms. */
static void write_harms_cell(struct csv *csv, uint32_t harms, uint32_t outweighed, bool complete)
{
    struct text names = {0};
    harms_write(harms, outweighed, &names);
    if (!complete)
        text_add(&names, "%sunknown", names.count ? " " : "");
    csv_write_text(csv, text_of(&names));
    text_close(&names);
}

/* Reads the run's next `outage_count` outages, and writes each metric's maximum to the CSV row. */
static void write_outage_maxima(struct writing *writing, enum metric_kind kind,
                                uint32_t outage_count)
{
    bool raft = kind == METRIC_EPISODE;
    uint32_t count = raft ? writing->columns->episode_count : writing->columns->partition_count;
    for (uint32_t i = 0; i < count; i++)
        writing->largest[i] = NAN;
    for (uint32_t number = 0; number < outage_count; number++) {
        struct episode_result outage =
            raft ? unpack_episode(&writing->unpacking) : unpack_partition(&writing->unpacking);
        bool open = outage.outcome == (raft ? (uint32_t)OUTCOME_OPEN : (uint32_t)PARTITION_OPEN);
        if (!raft && outage.cause == PARTITION_LOST_START)
            continue;
        for (uint32_t i = 0; i < count; i++) {
            bool unended = open && isnan(outage.values[i]);
            writing->largest[i] =
                fmax(writing->largest[i], unended ? (double)INFINITY : outage.values[i]);
        }
    }
    for (uint32_t i = 0; i < count; i++)
        csv_write_number(&writing->csv, writing->largest[i]);
}

static void write_run_row(void *context, const struct bytes *packed)
{
    struct writing *writing = context;
    struct csv *csv = &writing->csv;
    unpack_begin(&writing->unpacking, writing->columns, packed);
    struct result run = unpack_head(&writing->unpacking);
    bool died = run.verdict == VERDICT_DIED;
    uint32_t startups = run.episode_count > 0;
    csv_write_count(csv, run.seed);
    csv_write_text(csv, store_verdict(run.verdict));
    write_harms_cell(csv, run.harms, run.outweighed, run.harms_known && !died);
    write_harms_cell(csv, run.harms & ~run.expected, run.outweighed, run.harms_known && !died);
    write_harms_cell(csv, run.open, 0, true);
    csv_write_text(csv, run.rule);
    csv_write_text(csv, run.detail);
    csv_write_text(csv, writing->columns->scenario->given_name);
    csv_write_number(csv, died ? (double)NAN : value_ms(run.simulated_ns).number);
    for (uint32_t i = 0; i < writing->columns->run_count; i++)
        csv_write_number(csv, died ? (double)NAN : run.values[i]);
    write_outage_maxima(writing, METRIC_EPISODE, died ? 0 : startups);
    write_outage_maxima(writing, METRIC_EPISODE, died ? 0 : run.episode_count - startups);
    write_outage_maxima(writing, METRIC_PARTITION, died ? 0 : run.partition_count);
    csv_end_row(csv);
}

void sweep_write_csv(const struct columns *columns, struct store *store,
                     const struct seed_range *range, FILE *out)
{
    struct writing writing = {.csv = {.out = out},
                              .columns = columns,
                              .largest = allocate(metric_count(), sizeof(double))};
    struct text where = {0};
    write_header_row(&writing.csv, columns);
    store_each_run(store, range_where(range, &where), write_run_row, &writing);
    text_close(&where);
    unpack_close(&writing.unpacking);
    free(writing.largest);
}
