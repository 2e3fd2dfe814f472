/* Every metric's samples over all runs, some columns of the store at a time: memory is bounded by
 * the number of samples of a few metrics, whatever the number of runs. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/sweep/parts.h"
#include "sim/base/system.h"

/* So many values may be held at a time: 64 MB. */
enum { VALUES_MAX = 8 << 20, COLUMNS_MAX = 8 };

/* Pools of one column: of episodes by cause, with the first episode of a run (number 0) apart. */
enum {
    FIRST = 0, /* startup; of the whole run: the only one */
    OF_CAUSE = 1,
    CAUSES_MAX = (int)CAUSE_COUNT > (int)PARTITION_CAUSE_COUNT ? (int)CAUSE_COUNT
                                                               : (int)PARTITION_CAUSE_COUNT,
    POOLS = OF_CAUSE + CAUSES_MAX
};

static const struct table {
    enum metric_kind kind;
    const char *name;
    const char *fixed; /* number, cause, outcome: what a row is about */
    uint32_t causes;
} tables[] = {
    {METRIC_RUN, "run", "0, '', ''", 0},
    {METRIC_EPISODE, "episode", "number, cause, outcome", CAUSE_COUNT},
    {METRIC_PARTITION, "partition_episode", "1, cause, outcome", PARTITION_CAUSE_COUNT},
};

/* The columns that one reading of a table goes through. */
struct part {
    const struct table *table;
    const struct column *columns;
    uint32_t count;
};

struct batch {
    struct part part;
    const struct sweep *sweep;
    struct store *store; /* this process's own connection */
    struct bytes *result;
    struct pool pools[COLUMNS_MAX][POOLS];
};

/* ---- reading a table ---- */

static uint32_t cause_of(const struct table *table, const char *text)
{
    if (table->kind == METRIC_PARTITION)
        return partition_cause_find(text);
    for (uint32_t cause = 0; cause < table->causes; cause++)
        if (strcmp(cause_name((enum cause)cause), text) == 0)
            return cause;
    return 0;
}

/* An episode that is open has no value yet; of partitions, what it has reached has one. */
static void read_row(struct batch *batch, sqlite3_stmt *row)
{
    bool first = sqlite3_column_int(row, 0) == 0;
    uint32_t which =
        first ? FIRST
              : OF_CAUSE + cause_of(batch->part.table, (const char *)sqlite3_column_text(row, 1));
    bool open = strcmp((const char *)sqlite3_column_text(row, 2), "open") == 0;
    for (uint32_t i = 0; i < batch->part.count; i++) {
        struct pool *pool = &batch->pools[i][which];
        bool known = sqlite3_column_type(row, 3 + (int)i) != SQLITE_NULL;
        if (open && (batch->part.table->kind == METRIC_EPISODE || !known)) {
            pool->unended++;
            continue;
        }
        if (known)
            pool_add(pool, sqlite3_column_double(row, 3 + (int)i));
    }
}

static bool read_rows(struct batch *batch)
{
    struct store *store = batch->store;
    struct text names = {0}, range = {0};
    for (uint32_t i = 0; i < batch->part.count; i++)
        text_add(&names, ", \"%s\"", batch->part.columns[i].name);
    /* Runs that raftsim did not survive have no values, not even in `run`. */
    sqlite3_stmt *row =
        store_prepare(store, "SELECT %s%s FROM %s %s%s", batch->part.table->fixed, text_of(&names),
                      batch->part.table->name, range_where(&batch->sweep->range, &range),
                      batch->part.table->kind == METRIC_RUN ? " AND hash NOT NULL" : "");
    while (store_step(store, row))
        read_row(batch, row);
    bool ok = sqlite3_errcode(store_handle(store)) == SQLITE_DONE;
    sqlite3_finalize(row);
    text_close(&names);
    text_close(&range);
    return ok;
}

/* ---- all scopes of a column ---- */

struct naming {
    struct batch *batch;
    uint32_t column;
};

static void join(struct pool *all, const struct pool *one)
{
    all->items = make_room(all->items, &all->room, all->count + one->count, sizeof *all->items);
    if (one->count > 0)
        memcpy(all->items + all->count, one->items, one->count * sizeof *one->items);
    all->count += one->count;
    all->unended += one->unended;
}

/* "failover.X" is of all causes together; "partition.X" of all but the start. */
static void summarise_all(struct naming *naming, const char *name, const struct metric_ref *ref)
{
    struct batch *batch = naming->batch;
    struct pool all = {0};
    bool said = false;
    for (uint32_t cause = 0; cause < batch->part.table->causes; cause++) {
        const struct pool *one = &batch->pools[naming->column][OF_CAUSE + cause];
        if (batch->part.table->kind == METRIC_PARTITION && cause == PARTITION_LOST_START)
            continue;
        said = said || one->count + one->unended > 0;
        join(&all, one);
    }
    if (said)
        summary_add(batch->result, batch->sweep->scenario, name, ref, &all);
    free(all.items);
}

/* Called with every name of every metric: those of this column are summarised. */
static void name_scope(void *context, const char *name, const struct metric_ref *ref)
{
    struct naming *naming = context;
    struct batch *batch = naming->batch;
    if (ref->index != batch->part.columns[naming->column].ref.index)
        return;
    bool all = ref->metric->kind != METRIC_RUN && !ref->startup && !ref->one_cause;
    struct pool *pool =
        &batch->pools[naming->column][ref->one_cause ? OF_CAUSE + ref->cause : FIRST];
    if (all)
        summarise_all(naming, name, ref);
    else if (ref->metric->kind == METRIC_RUN || pool->count + pool->unended > 0)
        summary_add(batch->result, batch->sweep->scenario, name, ref, pool);
}

/* Appends a byte that says that it was read, then what was found. */
static bool read_part(const struct part *part, const struct sweep *sweep, struct store *store,
                      struct bytes *result)
{
    struct batch *batch = allocate(1, sizeof *batch);
    *batch = (struct batch){.part = *part, .sweep = sweep, .store = store, .result = result};
    bool ok = read_rows(batch);
    if (ok)
        bytes_add(result, "", 1);
    for (uint32_t i = 0; i < part->count; i++) {
        struct naming naming = {batch, i};
        if (ok)
            metric_names(name_scope, &naming);
        for (uint32_t which = 0; which < POOLS; which++)
            free(batch->pools[i][which].items);
    }
    free(batch);
    return ok;
}

/* ---- all parts, by forked readers where there is much to read ---- */

struct parts {
    const struct sweep *sweep;
    struct part *items;
    struct bytes *results; /* of each */
    size_t count, room;
    uint64_t rows; /* of all tables */
};

static uint64_t count_rows(const struct sweep *sweep, const struct table *table)
{
    sqlite3_stmt *row = store_prepare(sweep->store, "SELECT count(*) FROM %s", table->name);
    uint64_t count = store_step(sweep->store, row) ? (uint64_t)sqlite3_column_int64(row, 0) : 0;
    sqlite3_finalize(row);
    return count;
}

static void add_parts(struct parts *parts, const struct table *table, const struct column *columns,
                      uint32_t count)
{
    uint64_t rows = count_rows(parts->sweep, table);
    uint32_t at_a_time =
        rows > 0 && VALUES_MAX / rows < COLUMNS_MAX ? (uint32_t)(VALUES_MAX / rows) : COLUMNS_MAX;
    at_a_time = at_a_time > 0 ? at_a_time : 1;
    parts->rows += rows;
    for (uint32_t at = 0; at < count; at += at_a_time) {
        uint32_t here = count - at < at_a_time ? count - at : at_a_time;
        parts->items =
            make_room(parts->items, &parts->room, parts->count + 1, sizeof *parts->items);
        parts->items[parts->count++] = (struct part){table, columns + at, here};
    }
}

static void *open_reader(void *context)
{
    return store_reader(((const struct parts *)context)->sweep->store);
}

static void read_one(void *context, void *reader, uint64_t job, struct bytes *result)
{
    const struct parts *parts = context;
    if (reader)
        read_part(&parts->items[job], parts->sweep, reader, result);
}

static void take_one(void *context, uint64_t job, const struct bytes *result)
{
    struct parts *parts = context;
    bytes_add(&parts->results[job], result->data, result->size);
}

static void lose_one(void *context, uint64_t job, const char *why)
{
    (void)context, (void)job, (void)why; /* it is read again, here */
}

/* What a reader could not read is read by this process, and so is all of a store that has no name;
 * if that fails too, the store says why. */
static bool read_parts(struct parts *parts, struct sweep *sweep)
{
    enum { WORTH_A_FORK = 100000, READERS_MAX = 4 };
    uint32_t processors = system_processors();
    bool ok = true;
    parts->results = allocate(parts->count, sizeof *parts->results);
    if (parts->rows >= WORTH_A_FORK && processors > 1 && store_share(sweep->store))
        workers_run(&(struct workers){.count = processors < READERS_MAX ? processors : READERS_MAX,
                                      .jobs = parts->count,
                                      .context = parts,
                                      .open = open_reader,
                                      .work = read_one,
                                      .take = take_one,
                                      .lost = lose_one});
    for (size_t i = 0; i < parts->count; i++) {
        struct bytes *result = &parts->results[i];
        if (ok && result->size == 0)
            ok = read_part(&parts->items[i], sweep, sweep->store, result);
        if (ok)
            summary_take(sweep, result, 1);
        free(result->data);
    }
    free(parts->results);
    free(parts->items);
    return ok;
}

/* ---- what is about windows ---- */

static bool read_asked(struct sweep *sweep, uint32_t expectation)
{
    const struct expectation *one = &sweep->scenario->sweep_expect.items[expectation];
    struct text range = {0};
    struct pool pool = {0};
    struct metric_ref ref;
    const char *statistic;
    sqlite3_stmt *row =
        store_prepare(sweep->store, "SELECT value FROM asked %s AND expectation = %u",
                      range_where(&sweep->range, &range), expectation);
    while (store_step(sweep->store, row)) {
        if (sqlite3_column_type(row, 0) == SQLITE_NULL) {
            pool.unended++;
            continue;
        }
        pool_add(&pool, sqlite3_column_double(row, 0));
    }
    bool ok = sqlite3_errcode(store_handle(sweep->store)) == SQLITE_DONE;
    sqlite3_finalize(row);
    struct samples samples = samples_of(&pool);
    bool known = expectation_resolve(one, &ref, &statistic);
    must(known);
    sweep->got[expectation] = sample_statistic(&samples, statistic);
    free(pool.items);
    text_close(&range);
    return ok;
}

/* A metric that no run had anything to say about has a count of 0, and nothing else. */
static void answer_with_nothing(struct sweep *sweep)
{
    const struct expectations *expect = &sweep->scenario->sweep_expect;
    struct samples none = {0};
    for (uint32_t i = 0; i < expect->count; i++) {
        struct metric_ref ref;
        const char *statistic;
        if (!expect->items[i].word && expectation_resolve(&expect->items[i], &ref, &statistic))
            sweep->got[i] = sample_statistic(&none, statistic);
    }
}

bool sweep_summarise(struct sweep *sweep, const struct columns *columns)
{
    struct parts parts = {.sweep = sweep};
    answer_with_nothing(sweep);
    add_parts(&parts, &tables[METRIC_RUN], columns->run, columns->run_count);
    add_parts(&parts, &tables[METRIC_EPISODE], columns->episode, columns->episode_count);
    add_parts(&parts, &tables[METRIC_PARTITION], columns->partition, columns->partition_count);
    bool ok = read_parts(&parts, sweep);
    for (uint32_t i = 0; i < columns->asked_count && ok; i++)
        ok = read_asked(sweep, columns->asked[i]);
    return ok;
}
