/* Stores that were made apart, as one. */
#include <inttypes.h>

#include "sim/stored/results/parts.h"
#include "sim/stored/results/store.h"

/* The least seed for which both have a result and the results differ. */
static bool differ(struct store *store, uint64_t *seed)
{
    sqlite3_stmt *statement =
        store_prepare(store, "SELECT p.seed FROM part.run p JOIN main.run m ON p.seed = m.seed "
                             "WHERE (p.hash <> m.hash OR p.verdict <> m.verdict) "
                             "AND p.hash NOT NULL AND m.hash NOT NULL "
                             "ORDER BY p.seed LIMIT 1");
    bool found = store_step(store, statement);
    if (found)
        *seed = (uint64_t)sqlite3_column_int64(statement, 0);
    sqlite3_finalize(statement);
    return found;
}

/* Runs last: until then the episodes of seeds that are there already can be distinguished from new
 * ones. */
static bool copy(struct store *store)
{
    static const char *const tables[] = {"partition_block", "episode", "asked", "run"};
    const char *where = "WHERE NOT EXISTS (SELECT 1 FROM main.run m WHERE m.seed = p.seed) "
                        "AND EXISTS (SELECT 1 FROM part.run r WHERE r.seed = p.seed)";
    bool ok = store_exec(store, "BEGIN; INSERT OR IGNORE INTO main.unknown "
                                "SELECT name FROM part.unknown") &&
              store_copy_executables(store);
    for (size_t i = 0; i < countof(tables) && ok; i++)
        ok = store_copy_table(store, tables[i], where);
    return ok && store_exec(store, "COMMIT") && store_load_unknown(store);
}

/* An empty store takes results of any version, and then only of that one. */
static bool adopt_origin(struct store *store)
{
    return store_exec(store, "UPDATE main.sweep SET (" SWEEP_ORIGIN ") = (SELECT " SWEEP_ORIGIN
                             " FROM part.sweep) WHERE NOT EXISTS (SELECT 1 FROM main.run)");
}

/* Returns true if both have the same scenario, version and definitions. */
static bool matches(struct store *store)
{
    bool is_old = store_has_row(
        store, "SELECT 1 FROM part.unknown WHERE name = '" UNKNOWN_TODAYS_FIGURES "'");
    if (is_old != store_has_old_figures(store) && store_has_row(store, "SELECT 1 FROM main.run"))
        return false;
    return store_has_row(store, "SELECT 1 FROM main.sweep JOIN part.sweep "
                                "USING (digest, raftsim, trace_version)");
}

/* Attaches the file as "part", or else the temporary copy in which it has today's form. */
static bool attach_in_todays_form(struct store *store, const char *path, struct error *error)
{
    struct store *part;
    if (store_open_to_read(&part, path, store->columns, error) != STORE_OPEN)
        return false;
    if (!part->copy_of) {
        store_attach(store, path);
    } else if (store_exec(store, "ATTACH '' AS part")) {
        sqlite3_backup *backup = sqlite3_backup_init(store->handle, "part", part->handle, "main");
        bool copied = backup && sqlite3_backup_step(backup, -1) == SQLITE_DONE;
        sqlite3_backup_finish(backup);
        if (!copied)
            store_fail(store);
    }
    bool closed = store_close(part, error);
    if (store->failed)
        *error = store->error;
    return closed && !store->failed;
}

bool store_absorb(struct store *store, const char *path, bool *two_runs, struct error *error)
{
    uint64_t seed = 0;
    *two_runs = false;
    if (!attach_in_todays_form(store, path, error))
        return false;
    bool same = adopt_origin(store) && matches(store);
    if (same && !store->failed)
        *two_runs = differ(store, &seed);
    bool ok = same && !store->failed && !*two_runs && copy(store);
    if (*two_runs)
        refuse(error, "%s: seed %" PRIu64 " gave two different runs", path, seed);
    else if (!same && !store->failed)
        refuse(error, "%s contains runs from another scenario or another version of raftsim", path);
    else if (!ok)
        *error = store->error;
    return store_exec(store, "DETACH part") && ok;
}
