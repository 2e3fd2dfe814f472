/* Reads a results file whose tables are not today's. Its rows are copied into a temporary store by
 * the names of their columns, and then migrated there, one format at a time. */
#include "sim/stored/results/parts.h"
#include "sim/stored/results/sql.h"

/* Each gives the rows of one format the meaning that they have in the next. A migration adds values
 * and marks unknown ones, but never blanks a stored value. */
typedef bool migration(struct store *store);
static migration *const migrations[STORE_FORMAT] = {
    [1] = migrate_format_1, [2] = migrate_format_2, [3] = migrate_format_3};

/* Returns an SQL list of the table's columns that both stores have. */
static const char *shared_columns(struct store *store, const char *table)
{
    struct text list = {0};
    sqlite3_stmt *row = store_prepare(store,
                                      "SELECT m.name FROM pragma_table_info('%s', 'main') m JOIN "
                                      "pragma_table_info('%s', 'part') p "
                                      "ON m.name = p.name ORDER BY m.cid",
                                      table, table);
    while (store_step(store, row))
        text_add(&list, "%s\"%s\"", list.count ? ", " : "", store_text(row, 0));
    sqlite3_finalize(row);
    return str_take(&list);
}

bool store_copy_table(struct store *store, const char *table, const char *where)
{
    const char *columns = shared_columns(store, table);
    return *columns && store_exec(store, "INSERT INTO main.%s (%s) SELECT %s FROM part.%s p %s",
                                  table, columns, columns, table, where);
}

static bool copy_sweep_row(struct store *store)
{
    const char *columns = shared_columns(store, "sweep");
    return store_exec(store, "UPDATE main.sweep SET (%s) = (SELECT %s FROM part.sweep)", columns,
                      columns);
}

bool store_import(struct store *store, const char *path, int format)
{
    static const char *const tables[] = {"run", "episode", "asked"};
    bool ok = store_attach(store, path) && store_exec(store, "BEGIN") && copy_sweep_row(store) &&
              store_copy_executables(store) && store_mark_lacking_columns(store) &&
              copy_partition_blocks(store);
    for (size_t i = 0; i < countof(tables) && ok; i++)
        ok = store_copy_table(store, tables[i], "");
    if (ok && store_has_column(store, "part", "unknown", "name"))
        ok = store_exec(store, "INSERT OR IGNORE INTO main.unknown SELECT name FROM part.unknown");
    for (; ok && format < STORE_FORMAT; format++)
        ok = migrations[format](store);
    return ok && store_exec(store, "COMMIT; DETACH part");
}
