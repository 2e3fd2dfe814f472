/* Reads runs from a results file, in one pass over each table. Each run is serialised in the
 * same format in which workers send it. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/stored/results/parts.h"
#include "sim/stored/results/store.h"

/* A cursor reads a table in the order of its first column, the seed. */
struct cursor {
    sqlite3_stmt *row;
    bool has_row;
};

struct scan {
    struct store *store;
    struct cursor run, episode, partition, asked;
    double *values;
    struct bytes rows, packed; /* the current run's detail rows, and the whole run */
};

static void advance_cursor(struct scan *scan, struct cursor *cursor)
{
    cursor->has_row = store_step(scan->store, cursor->row);
}

/* Starts a query of the table, and moves the cursor to its first row. */
static void open_cursor(struct scan *scan, struct cursor *cursor, const char *table,
                        const char *where, const char *order)
{
    cursor->row =
        store_prepare(scan->store, "SELECT * FROM %s %s ORDER BY %s", table, where, order);
    advance_cursor(scan, cursor);
}

static uint64_t column_as_u64(sqlite3_stmt *row, int column)
{
    return (uint64_t)sqlite3_column_int64(row, column);
}

/* Skips the rows of lower seeds, and returns true if the cursor is then at a row of `seed`. */
static bool seek_seed(struct scan *scan, struct cursor *cursor, uint64_t seed)
{
    while (cursor->has_row && column_as_u64(cursor->row, 0) < seed)
        advance_cursor(scan, cursor);
    return cursor->has_row && column_as_u64(cursor->row, 0) == seed;
}

static double column_as_double(sqlite3_stmt *row, int column)
{
    sqlite3_value *value = sqlite3_column_value(row, column);
    return sqlite3_value_type(value) == SQLITE_NULL ? (double)NAN : sqlite3_value_double(value);
}

/* Reads `count` columns, starting at `first`, into scan->values and returns it. Null becomes
 * NaN. */
static const double *columns_as_doubles(struct scan *scan, sqlite3_stmt *row, int first,
                                        uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        scan->values[i] = column_as_double(row, first + (int)i);
    return scan->values;
}

static uint64_t ms_column_as_ns(sqlite3_stmt *row, int column)
{
    double ns = round(sqlite3_column_double(row, column) * (double)NS_PER_MS);
    return (uint64_t)fmin(fmax(ns, 0), (double)INT64_MAX);
}

uint32_t store_find_name(const char *text, const char *(*name)(uint32_t), uint32_t count,
                         uint32_t unknown)
{
    for (uint32_t i = 0; i < count; i++)
        if (strcmp(name(i), text) == 0)
            return i;
    return unknown;
}

static const char *cause_index_to_name(uint32_t cause)
{
    return cause_name((enum cause)cause);
}

/* Serialises one Raft outage or startup election from a row of the table `episode`, and appends it
 * to scan->rows. schema.c defines the column numbers. */
static void pack_raft_outage_row(struct scan *scan, sqlite3_stmt *row)
{
    uint32_t count = scan->store->columns->episode_count;
    struct episode_result episode = {
        .cause = store_find_name(store_text(row, 2), cause_index_to_name, CAUSE_COUNT, 0),
        .outcome = store_find_name(store_text(row, 3), store_outcome, STORE_OUTCOMES, OUTCOME_OPEN),
        .begin_ns = ms_column_as_ns(row, 4),
        .lost = (uint32_t)column_as_u64(row, 5),
        .leader = (uint32_t)column_as_u64(row, 6),
        .term = column_as_u64(row, 7),
        .values = columns_as_doubles(scan, row, STORE_EPISODE_FIXED, count)};
    pack_episode(&episode, count, &scan->rows);
}

/* Serialises the run's stored outages and its samples for checks and objectives into scan->rows.
 * Sets their counts in `run`, and also its flag `lacks_starts`. */
static void pack_outages_and_samples(struct scan *scan, struct result *run)
{
    const struct columns *columns = scan->store->columns;
    scan->rows.size = 0;
    for (; seek_seed(scan, &scan->episode, run->seed); advance_cursor(scan, &scan->episode)) {
        pack_raft_outage_row(scan, scan->episode.row);
        run->episode_count++;
    }
    for (; columns->partition_count && seek_seed(scan, &scan->partition, run->seed);
         advance_cursor(scan, &scan->partition))
        run->partition_count += block_read(columns, scan->partition.row, &scan->rows);
    for (; seek_seed(scan, &scan->asked, run->seed); advance_cursor(scan, &scan->asked)) {
        sqlite3_stmt *row = scan->asked.row;
        run->lacks_starts |= strcmp(store_text(row, 3), STARTS_OMITTED) == 0;
        struct expectation_sample asked = {(uint32_t)column_as_u64(row, 1),
                                           store_find_name(store_text(row, 3), store_asked_kind,
                                                           SAMPLE_KIND_COUNT, SAMPLE_MEASURED),
                                           column_as_double(row, 2), column_as_u64(row, 4)};
        if (!sample_is_of_run(asked.kind) &&
            column_as_u64(row, 1) >=
                columns->scenario->sweep_expect.count + columns->scenario->objectives.count)
            continue;
        bytes_add(&scan->rows, &asked, sizeof asked);
        run->asked_count++;
    }
}

/* Serialises the run in `row`, with its outages and samples, into scan->packed. */
static void pack_stored_run(struct scan *scan, sqlite3_stmt *row)
{
    const struct columns *columns = scan->store->columns;
    struct result run = {
        .seed = column_as_u64(row, 0),
        .verdict = store_find_name(store_text(row, 1), store_verdict, VERDICT_DIED, VERDICT_DIED),
        .rule = store_text(row, 2),
        .detail = store_text(row, 3),
        .broken = !column_as_u64(row, 4),
        .absent = !column_as_u64(row, 5),
        .trace_hash = strtoull(store_text(row, 6), NULL, 16),
        .simulated_ns = ms_column_as_ns(row, 7),
        .later = store_text(row, 8),
        .unknown = scan->store->unknown.metrics ? &scan->store->unknown : NULL,
        .harms = harms_read(store_text(row, 9)),
        .outweighed = harms_parse_below_long_outage(store_text(row, 9)),
        .expected = harms_read(store_text(row, 10)),
        .unjudged = column_as_u64(row, 11),
        .judged = column_as_u64(row, 12),
        .latencies_ms = {column_as_double(row, 13), column_as_double(row, 14)},
        .open = harms_read(store_text(row, 15))};
    pack_outages_and_samples(scan, &run);
    run.values = columns_as_doubles(scan, row, STORE_RUN_FIXED, columns->run_count);
    result_judge_harms(columns, &run);
    scan->packed.size = 0;
    pack_head(columns, &run, &scan->packed);
    bytes_add(&scan->packed, scan->rows.data, scan->rows.size);
}

bool store_each_run(struct store *store, const char *where,
                    void (*each)(void *context, const struct result *run), void *context)
{
    struct scan scan = {.store = store, .values = allocate(metric_count(), sizeof(double))};
    open_cursor(&scan, &scan.run, "run", where, "seed");
    open_cursor(&scan, &scan.episode, "episode", where, "seed, number");
    open_cursor(&scan, &scan.partition, "partition_block", where, "seed, first_number");
    open_cursor(&scan, &scan.asked, "asked", where, "seed");
    for (; scan.run.has_row && !store->failed; advance_cursor(&scan, &scan.run)) {
        struct str_scope scope = str_scope_begin();
        pack_stored_run(&scan, scan.run.row);
        each(context, unpack_run(&store->unpacking, store->columns, &scan.packed));
        str_scope_end(scope);
    }
    sqlite3_finalize(scan.run.row);
    sqlite3_finalize(scan.episode.row);
    sqlite3_finalize(scan.partition.row);
    sqlite3_finalize(scan.asked.row);
    free(scan.values);
    free(scan.rows.data);
    free(scan.packed.data);
    return !store->failed;
}

/* ---- one seed ---- */

static bool find_run(sqlite3 *handle, uint64_t seed, struct stored_run *run)
{
    const char *sql = str("SELECT hash, verdict, rule FROM run WHERE seed = %" PRIu64, seed);
    sqlite3_stmt *row = NULL;
    bool found = sqlite3_prepare_v2(handle, sql, -1, &row, NULL) == SQLITE_OK &&
                 sqlite3_step(row) == SQLITE_ROW;
    if (found)
        *run = (struct stored_run){
            strtoull(store_text(row, 0), NULL, 16),
            store_find_name(store_text(row, 1), store_verdict, VERDICT_DIED, VERDICT_DIED),
            strcmp(store_text(row, 2), LIBRARY_FAILED) == 0};
    sqlite3_finalize(row);
    return found;
}

bool store_find_run(struct store *store, uint64_t seed, struct stored_run *run)
{
    return find_run(store->handle, seed, run);
}

bool store_file_find_run(const char *path, uint64_t seed, struct stored_run *run)
{
    sqlite3 *handle = NULL;
    bool found = store_connect(&handle, path, SQLITE_OPEN_READONLY) && find_run(handle, seed, run);
    sqlite3_close(handle);
    return found;
}
