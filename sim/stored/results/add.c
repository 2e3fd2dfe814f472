/* Results into the tables: the parts of the store that a sweep's every run goes through. */
#include <inttypes.h>
#include <math.h>

#include "sim/stored/results/parts.h"
#include "sim/stored/results/store.h"

static void bind_text(sqlite3_stmt *statement, int at, const char *text)
{
    if (text[0])
        sqlite3_bind_text(statement, at, text, -1, SQLITE_STATIC);
    else
        sqlite3_bind_null(statement, at);
}

static void bind_number(sqlite3_stmt *statement, int at, double number)
{
    if (!isfinite(number))
        sqlite3_bind_null(statement, at);
    else
        sqlite3_bind_double(statement, at, number);
}

static void bind_values(sqlite3_stmt *statement, int first, const double *values, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        bind_number(statement, first + (int)i, values[i]);
}

static void insert(struct store *store, sqlite3_stmt *statement)
{
    store_step(store, statement);
    sqlite3_reset(statement);
}

const char *store_verdict(uint32_t verdict)
{
    return verdict == VERDICT_DIED ? "died" : verdict_name((enum verdict)verdict);
}

enum { HASH_DIGITS = 16 };

static void bind_harms(sqlite3_stmt *statement, int at, uint32_t harms, uint32_t outweighed)
{
    struct str_scope scope = str_scope_begin();
    sqlite3_bind_text(statement, at, harms_text(harms, outweighed), -1, SQLITE_TRANSIENT);
    str_scope_end(scope);
}

static void add_run(struct store *store, const struct result *result)
{
    sqlite3_stmt *run = store->run;
    char hash[HASH_DIGITS + 1] = "";
    for (int i = 0; i < HASH_DIGITS; i++)
        hash[i] = "0123456789abcdef"[result->trace_hash >> (60 - 4 * i) & 15];
    if (result->verdict == VERDICT_DIED)
        sqlite3_clear_bindings(run);
    sqlite3_bind_int64(run, 1, (sqlite3_int64)result->seed);
    bind_text(run, 2, store_verdict(result->verdict));
    bind_text(run, 3, result->rule);
    bind_text(run, 4, result->detail);
    if (result->verdict == VERDICT_DIED) {
        insert(store, run);
        return;
    }
    sqlite3_bind_int(run, 5, !result->broken);
    sqlite3_bind_int(run, 6, !result->absent);
    bind_text(run, 7, hash);
    bind_number(run, 8, value_ms(result->simulated_ns).number);
    bind_text(run, 9, result->later);
    bind_harms(run, 10, result->harms, result->outweighed);
    bind_harms(run, 11, result->expected, result->outweighed);
    sqlite3_bind_int(run, 12, result->unjudged);
    sqlite3_bind_int(run, 13, result->judged);
    for (int i = 0; i < KEPT_LATENCIES; i++)
        sqlite3_bind_double(run, 14 + i, result->latencies_ms[i]); /* NaN becomes null */
    bind_harms(run, 16, result->open, 0);
    bind_values(run, STORE_RUN_FIXED + 1, result->values, store->columns->run_count);
    insert(store, run);
}

const char *store_outcome(uint32_t outcome)
{
    static const char *const names[STORE_OUTCOMES] = {
        [OUTCOME_OPEN] = "open", [OUTCOME_ELECTED] = "elected", [OUTCOME_RESUMED] = "resumed"};
    return names[outcome];
}

static void add_episode(struct store *store, const struct result *run, uint32_t number)
{
    sqlite3_stmt *episode = store->episode;
    struct episode_result result = run->outages[number];
    sqlite3_bind_int64(episode, 1, (sqlite3_int64)run->seed);
    sqlite3_bind_int64(episode, 2, number);
    bind_text(episode, 3, cause_name((enum cause)result.cause));
    bind_text(episode, 4, store_outcome(result.outcome));
    bind_number(episode, 5, value_ms(result.begin_ns).number);
    sqlite3_bind_int64(episode, 6, result.lost);
    sqlite3_bind_int64(episode, 7, result.leader);
    sqlite3_bind_int64(episode, 8, (sqlite3_int64)result.term);
    bind_values(episode, STORE_EPISODE_FIXED + 1, result.values, store->columns->episode_count);
    insert(store, episode);
}

const char *store_partition_outcome(uint32_t outcome)
{
    static const char *const names[STORE_PARTITION_OUTCOMES] = {[PARTITION_OPEN] = "open",
                                                                [PARTITION_ELECTED] = "elected",
                                                                [PARTITION_RESUMED] = "resumed",
                                                                [PARTITION_KEPT] = "kept"};
    return names[outcome];
}

const char *store_asked_kind(uint32_t kind)
{
    static const char *const names[SAMPLE_KIND_COUNT] = {
        [SAMPLE_MEASURED] = "sample",         [SAMPLE_AT_LEAST] = "at least",
        [SAMPLE_REPLACED] = "replaced",       [SAMPLE_CUT_OFF] = "cut off",
        [SAMPLE_UNMEASURED] = "unmeasured",   [SAMPLE_NOT_STORED] = "not stored",
        [SAMPLE_NOT_FIRED] = "not fired",     [SAMPLE_ENDED_EARLY] = "ended early",
        [SAMPLE_LENGTHENED] = "lengthened",   [SAMPLE_OVERTAKEN] = "overtaken",
        [SAMPLE_FIRST_FAULT] = "first fault", [SAMPLE_LAST_OUTAGE] = "last outage",
        [SAMPLE_NO_EFFECT] = "no effect"};
    return names[kind];
}

static void add_asked(struct store *store, uint64_t seed, int64_t expectation,
                      struct expectation_sample sample, const char *kind)
{
    sqlite3_bind_int64(store->asked, 1, (sqlite3_int64)seed);
    sqlite3_bind_int64(store->asked, 2, expectation);
    bind_number(store->asked, 3, sample.value);
    bind_text(store->asked, 4, kind);
    sqlite3_bind_int64(store->asked, 5, (sqlite3_int64)sample.requests);
    insert(store, store->asked);
}

void store_omit_starts(struct store *store)
{
    store->omits_starts = !columns_need_starts(store->columns);
}

static bool begin(struct store *store)
{
    if (!store->open)
        store->open = store_exec(store, "BEGIN");
    return store->open;
}

bool store_add(struct store *store, const struct bytes *packed)
{
    const struct result result = *unpack_run(&store->unpacking, store->columns, packed);
    if (begin(store) && (store->has_added || !store->path || store_record_own_executable(store)))
        add_run(store, &result);
    store->has_added = true;
    for (uint32_t i = 0; i < result.episode_count; i++)
        add_episode(store, &result, i);
    uint32_t omitted = store_partition_outages(store, &result);
    if (omitted)
        add_asked(store, result.seed, -1, (struct expectation_sample){.value = omitted},
                  STARTS_OMITTED);
    for (uint32_t i = 0; i < result.asked_count; i++) {
        struct expectation_sample asked = result.asked[i];
        add_asked(store, result.seed, asked.expectation, asked, store_asked_kind(asked.kind));
    }
    return !store->failed;
}

bool store_ask(struct store *store, const struct seed_set *seeds)
{
    static const char table[] =
        "CREATE TABLE asked_seeds ( -- only if a merge left gaps in the range of the table sweep\n"
        "  first_seed INTEGER, last_seed INTEGER -- that one of its parts asked for\n"
        ")";
    bool has_gaps = seeds->count > 1;
    bool ok = store_exec(store,
                         "SAVEPOINT ask; DROP TABLE IF EXISTS asked_seeds; %s;"
                         "UPDATE sweep SET first_seed = %" PRIu64 ", last_seed = %" PRIu64,
                         has_gaps ? table : "", seeds->spans[0].first,
                         seeds->spans[seeds->count - 1].last);
    for (size_t i = 0; ok && has_gaps && i < seeds->count; i++)
        ok = store_exec(store, "INSERT INTO asked_seeds VALUES (%" PRIu64 ", %" PRIu64 ")",
                        seeds->spans[i].first, seeds->spans[i].last);
    return ok && store_exec(store, "RELEASE ask");
}

bool store_each_seed(struct store *store, uint64_t first, uint64_t last,
                     void (*each)(void *context, uint64_t seed), void *context)
{
    sqlite3_stmt *statement = store_prepare(
        store, "SELECT seed FROM run WHERE seed BETWEEN %" PRIu64 " AND %" PRIu64, first, last);
    while (store_step(store, statement))
        each(context, (uint64_t)sqlite3_column_int64(statement, 0));
    sqlite3_finalize(statement);
    return !store->failed;
}
