#include "sim/stored/results/store.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"
#include "sim/scenario/defaults.h"
#include "sim/show/json/tree.h"
#include "sim/stored/origin.h"
#include "sim/stored/results/parts.h"

static bool is_new(struct store *store)
{
    sqlite3_stmt *statement = store_prepare(store, "SELECT count(*) FROM sqlite_schema");
    bool empty = store_step(store, statement) && sqlite3_column_int(statement, 0) == 0;
    sqlite3_finalize(statement);
    return empty;
}

static char *settings_text(const struct settings *settings)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; settings && i < settings->count; i++)
        cJSON_AddItemToArray(list, cJSON_CreateString(settings->items[i]));
    char *text = cJSON_PrintUnformatted(list);
    must(text != NULL);
    cJSON_Delete(list);
    return text;
}

static uint64_t tables_digest(const struct store *store)
{
    struct text sql = {0};
    store_schema(&sql, store->columns);
    uint64_t digest = XXH3_64bits(text_of(&sql), sql.count);
    text_close(&sql);
    return digest;
}

static bool describe(struct store *store, const struct settings *settings)
{
    const struct scenario *scenario = store->columns->scenario;
    char *list = settings_text(settings);
    cJSON *defaults = scenario_defaults(scenario);
    char *defaults_text = json_text(defaults);
    char *sql = sqlite3_mprintf(
        "INSERT INTO sweep VALUES (%Q, %Q, %Q, %Q, '%016llx', %Q, '%016llx', %d, 0, -1, %Q)",
        scenario->given_name, scenario->file, scenario->text, list,
        (unsigned long long)scenario->digest, RAFTSIM_VERSION,
        (unsigned long long)tables_digest(store), TRACE_HASH_VERSION, defaults_text);
    must(sql != NULL);
    bool ok = store_exec(store, "%s", sql);
    sqlite3_free(sql);
    free(defaults_text);
    cJSON_Delete(defaults);
    cJSON_free(list);
    return ok;
}

static bool make_tables(struct store *store, const struct settings *settings)
{
    struct text sql = {0};
    store_schema(&sql, store->columns);
    bool ok = store_exec(store, "BEGIN") && store_exec(store, "%s", text_of(&sql)) &&
              store_exec(store, "PRAGMA application_id = %d", STORE_APPLICATION) &&
              store_exec(store, "PRAGMA user_version = %d", STORE_FORMAT) &&
              describe(store, settings) && store_exec(store, "COMMIT");
    text_close(&sql);
    return ok;
}

static int pragma(sqlite3 *handle, const char *sql)
{
    sqlite3_stmt *statement = NULL;
    bool read = sqlite3_prepare_v2(handle, sql, -1, &statement, NULL) == SQLITE_OK &&
                sqlite3_step(statement) == SQLITE_ROW;
    int value = read ? sqlite3_column_int(statement, 0) : 0;
    sqlite3_finalize(statement);
    return value;
}

int store_read_format(sqlite3 *handle, const char *path, struct error *error)
{
    int format = pragma(handle, "PRAGMA user_version");
    if (pragma(handle, "PRAGMA application_id") != STORE_APPLICATION || format < 1)
        refuse(error, "%s is an SQLite database, but not a raftsim results file", path);
    else if (format > STORE_FORMAT)
        refuse(error, "%s has format %d, and this raftsim reads formats up to %d; upgrade raftsim",
               path, format, STORE_FORMAT);
    else
        return format;
    return 0;
}

/* Returns true if the file's rows can be read and written as they are. Within one format, the
 * columns can still differ, because the scenario decides which metrics have one. */
static bool has_todays_tables(struct store *store, int format)
{
    const struct columns *columns = store->columns;
    return format == STORE_FORMAT &&
           store_has_row(store, str("SELECT 1 FROM sweep WHERE tables = '%016" PRIx64 "' AND "
                                    "(SELECT count(*) FROM pragma_table_info('run')) = %u AND "
                                    "(SELECT count(*) FROM pragma_table_info('episode')) = %u",
                                    tables_digest(store), STORE_RUN_FIXED + columns->run_count,
                                    STORE_EPISODE_FIXED + columns->episode_count));
}

static bool refuse_other_version(const struct store *store, const char *version,
                                 struct error *error)
{
    return refuse(error,
                  "cannot add runs to %s: %s made it. Use a new file, or view the stored runs "
                  "with `raftsim report`",
                  store->path,
                  is_this_version(version) ? "another build of raftsim"
                                           : str("raftsim %.30s", str_escaped(version)));
}

static bool check_writable(struct store *store, int format, struct error *error)
{
    const struct scenario *scenario = store->columns->scenario;
    sqlite3_stmt *row = store_prepare(store, "SELECT scenario, digest, raftsim FROM sweep");
    bool ok = store_step(store, row);
    if (!ok)
        refuse(error, "%s is not a raftsim results file: its table \"sweep\" has no row",
               store->path);
    else if (strtoull(store_text(row, 1), NULL, 16) != scenario->digest)
        ok = refuse(error,
                    "%s contains runs from another scenario (%.60s, digest %.16s); use a different "
                    "file for %.60s (digest %016" PRIx64 ")",
                    store->path, store_text(row, 0), store_text(row, 1), scenario->name,
                    scenario->digest);
    else if (!has_todays_tables(store, format))
        ok = refuse_other_version(store, store_text(row, 2), error);
    sqlite3_finalize(row);
    return ok;
}

bool store_has_old_figures(const struct store *store)
{
    return store->unknown.old_figures;
}

bool store_check_own_version(struct store *store, struct error *error)
{
    sqlite3_stmt *row = store_prepare(store, "SELECT raftsim, trace_version FROM sweep");
    bool has_row = store_step(store, row);
    bool is_own = has_row && !store_has_old_figures(store) && is_this_version(store_text(row, 0)) &&
                  sqlite3_column_int(row, 1) == TRACE_HASH_VERSION;
    if (!is_own)
        refuse_other_version(store, has_row ? store_text(row, 0) : RAFTSIM_VERSION, error);
    sqlite3_finalize(row);
    return is_own;
}

/* A writer keeps every other process out until it is closed, so that no reader can make a later
 * save fail. A reader holds a read transaction, which keeps only writers out. */
static bool set_up(struct store *store)
{
    if (!store_exec(store, "PRAGMA page_size = 8192; PRAGMA cache_size = -8192;"
                           "PRAGMA temp_store = FILE"))
        return false;
    if (!store->path)
        return store_exec(store, "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = OFF;"
                                 "PRAGMA synchronous = OFF");
    if (store->only_reads)
        return (store->open = store_exec(store, "BEGIN; SELECT count(*) FROM sqlite_schema"));
    return store_exec(store, "BEGIN EXCLUSIVE; PRAGMA locking_mode = EXCLUSIVE; COMMIT");
}

static sqlite3_stmt *prepare_insert(struct store *store, const char *table, uint32_t count)
{
    struct strs marks = {0};
    while (marks.count < count)
        strs_add(&marks, "?");
    return store_prepare(store, "INSERT INTO %s VALUES (%s)", table, strs_join(marks, ","));
}

static bool prepare_inserts(struct store *store)
{
    const struct columns *columns = store->columns;
    store->run = prepare_insert(store, "run", STORE_RUN_FIXED + columns->run_count);
    store->episode = prepare_insert(store, "episode", STORE_EPISODE_FIXED + columns->episode_count);
    store->partition = prepare_insert(store, "partition_block", block_columns(columns));
    store->asked = prepare_insert(store, "asked", STORE_ASKED);
    return !store->failed;
}

/* SQLite notices that a file is no database only when it is first read. */
static enum store_end blame(struct store *store, struct error *error)
{
    int code = sqlite3_errcode(store->handle);
    bool theirs = code == SQLITE_NOTADB || code == SQLITE_CORRUPT;
    if (code == SQLITE_NOTADB)
        refuse(error, "%s is not a raftsim results file (.db)", store->path);
    else
        *error = store->error;
    return theirs ? STORE_REFUSED : STORE_FAILED;
}

static void drop(struct store *store)
{
    sqlite3_finalize(store->run);
    sqlite3_finalize(store->episode);
    sqlite3_finalize(store->partition);
    sqlite3_finalize(store->asked);
    sqlite3_close(store->handle);
    unpack_close(&store->unpacking);
    free(store->unknown.metrics);
    free(store);
}

/* Puts a temporary store in the place of the file, which is never changed. */
static bool read_through_copy(struct store *store, int format)
{
    sqlite3_close(store->handle);
    store->handle = NULL;
    store->copy_of = store->path;
    store->path = NULL;
    store->open = false;
    return (store_connect(&store->handle, NULL, SQLITE_OPEN_READWRITE) || store_fail(store)) &&
           set_up(store) && make_tables(store, NULL) && store_import(store, store->copy_of, format);
}

static enum store_end open_existing(struct store *store, struct error *error)
{
    int format = store_read_format(store->handle, store->path, error);
    if (!format || (!store->only_reads && !check_writable(store, format, error)))
        return STORE_REFUSED;
    bool is_readable = has_todays_tables(store, format) || read_through_copy(store, format);
    return is_readable && store_load_unknown(store) ? STORE_OPEN : blame(store, error);
}

/* Frees the store unless it is opened. */
static enum store_end open_store(struct store **opened, struct store *store,
                                 const struct settings *settings, struct error *error)
{
    const char *path = store->path;
    enum store_end end = STORE_OPEN;
    int flags = SQLITE_OPEN_READWRITE | (store->only_reads ? 0 : SQLITE_OPEN_CREATE);
    *opened = NULL;
    if (!store_connect(&store->handle, path, flags) || !set_up(store)) {
        store_fail(store);
        end = blame(store, error);
    } else if (is_new(store)) {
        if (store->failed || !make_tables(store, settings))
            end = blame(store, error);
    } else if (store->failed) {
        end = blame(store, error);
    } else {
        end = open_existing(store, error);
    }
    if (end == STORE_OPEN && !prepare_inserts(store))
        end = blame(store, error);
    if (end == STORE_OPEN)
        *opened = store;
    else
        drop(store);
    return end;
}

enum store_end store_open(struct store **opened, const char *path, const struct columns *columns,
                          const struct settings *settings, struct error *error)
{
    struct store *store = allocate(1, sizeof *store);
    *store = (struct store){.columns = columns, .path = path};
    return open_store(opened, store, settings, error);
}

enum store_end store_open_to_read(struct store **opened, const char *path,
                                  const struct columns *columns, struct error *error)
{
    struct store *store = allocate(1, sizeof *store);
    *store = (struct store){.columns = columns, .path = path, .only_reads = true};
    return open_store(opened, store, NULL, error);
}

bool store_close(struct store *store, struct error *error)
{
    bool ok = store_save(store);
    if (!ok)
        *error = store->error;
    drop(store);
    return ok;
}

bool store_file_exists(const char *path)
{
    /* Reading from a pipe would take its text away. */
    return path_is_regular(path) && file_starts_with(path, "SQLite format 3");
}
