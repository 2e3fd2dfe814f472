/* Keeps the table `unknown`. A null in a metric's column means that something did not happen or
 * never ended, unless this table names the column. */
#include <stdlib.h>
#include <string.h>

#include "sim/stored/results/parts.h"
#include "sim/stored/results/sql.h"

static const char *const tables[] = {
    [METRIC_RUN] = "run", [METRIC_EPISODE] = "episode", [METRIC_PARTITION] = "partition_episode"};

static const struct column *column_at(const struct columns *columns, enum metric_kind kind,
                                      uint32_t position)
{
    return position + (kind == METRIC_RUN       ? columns->run
                       : kind == METRIC_EPISODE ? columns->episode
                                                : columns->partition);
}

bool store_mark_unknown(struct store *store, const char *name)
{
    return store_exec(store, "INSERT OR IGNORE INTO main.unknown VALUES ('%s')", name);
}

bool store_mark_lacking_columns(struct store *store)
{
    for (enum metric_kind kind = 0; kind <= METRIC_PARTITION; kind++)
        store_exec(store,
                   "INSERT OR IGNORE INTO main.unknown "
                   "SELECT '%s.' || name FROM pragma_table_info('%s', 'main') WHERE name NOT IN "
                   "(SELECT name FROM pragma_table_info('%s', 'part'))",
                   tables[kind], tables[kind], tables[kind]);
    return !store->failed;
}

static void note_unknown(struct store *store, const char *name)
{
    struct unknown_values *unknown = &store->unknown;
    if (!unknown->metrics)
        unknown->metrics = allocate(metric_count(), sizeof *unknown->metrics);
    unknown->harms |= strcmp(name, UNKNOWN_HARMS) == 0;
    unknown->fired_faults |= strcmp(name, UNKNOWN_FIRED_FAULTS) == 0;
    unknown->stuck_leaders |= strcmp(name, UNKNOWN_STUCK_LEADERS) == 0;
    unknown->old_figures |= strcmp(name, UNKNOWN_TODAYS_FIGURES) == 0;
    for (enum metric_kind kind = 0; kind <= METRIC_PARTITION; kind++)
        for (uint32_t i = 0; i < columns_count(store->columns, kind); i++) {
            const struct column *column = column_at(store->columns, kind, i);
            unknown->metrics[column->ref.index] |=
                strcmp(name, str("%s.%s", tables[kind], column->name)) == 0;
        }
}

bool store_load_unknown(struct store *store)
{
    sqlite3_stmt *row = store_prepare(store, "SELECT name FROM main.unknown");
    while (store_step(store, row)) {
        struct str_scope scope = str_scope_begin();
        note_unknown(store, store_text(row, 0));
        str_scope_end(scope);
    }
    sqlite3_finalize(row);
    return !store->failed;
}
