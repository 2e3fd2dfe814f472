#include <cjson/cJSON.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/report/study.h"
#include "sim/analysis/store/objectives.h"
#include "sim/base/paths.h"
#include "sim/base/statistics.h"

/* ---- opening ---- */

const char *shown_path(const char *path)
{
    return *path == '/' ? path_basename(path) : path;
}

/* What the store keeps of the scenario is as it was given; from then on it is shown. */
static void hide_folder(struct scenario *scenario)
{
    char *shown = copy_text(shown_path(scenario->file));
    free(scenario->file);
    scenario->file = shown;
}

/* Before 0.5, a Kafka preset without "elector.rules" ran with the rules "fixed". The scenario is
 * read as it was run, and keeps the digest by which its store knows it. */
static bool restore_elector(struct source *source, struct error *error)
{
    const struct store_plan *plan = &source->plan;
    if (!source->scenario.elector || !store_plan_predates(plan, 0, 5))
        return true;
    cJSON *tree = cJSON_Parse(plan->plan);
    cJSON *elector = cJSON_GetObjectItemCaseSensitive(tree, "elector");
    bool ok = true;
    if (tree && !cJSON_GetObjectItemCaseSensitive(elector, "rules")) {
        uint64_t digest = source->scenario.digest;
        cJSON_AddStringToObject(elector ? elector : cJSON_AddObjectToObject(tree, "elector"),
                                "rules", "fixed");
        char *text = cJSON_PrintUnformatted(tree);
        scenario_close(&source->scenario);
        ok = scenario_parse(&source->scenario, plan->file, text, strlen(text), error);
        source->scenario.digest = digest;
        cJSON_free(text);
    }
    cJSON_Delete(tree);
    return ok;
}

enum store_end source_open(struct source *source, const char *path, struct error *error)
{
    const struct store_plan *plan = &source->plan;
    const char *name = path_basename(path), *end = strstr(name, ".db");
    text_bytes(&source->name, name, end ? (size_t)(end - name) : strlen(name));
    if (!store_plan_read(&source->plan, path, error) ||
        !scenario_parse(&source->scenario, plan->file, plan->plan, strlen(plan->plan), error) ||
        !restore_elector(source, error) || !expectations_check(&source->scenario, error))
        return STORE_REFUSED;
    source->range = (struct seed_range){plan->first, plan->last, 0, 1};
    source->path = path;
    columns_open(&source->columns, &source->scenario);
    hide_folder(&source->scenario);
    return store_open_to_read(&source->store, path, &source->columns, &plan->settings, error);
}

enum store_end source_make(struct source *source, const char *path, struct run_cache *cache,
                           const struct settings *settings, struct error *error)
{
    text_add(&source->name, "%s", source->scenario.name);
    source->path = path;
    columns_open(&source->columns, &source->scenario);
    enum store_end end =
        cache ? run_cache_open(cache, &source->store, &source->columns, settings, error)
              : store_open(&source->store, path, &source->columns, settings, error);
    if (end == STORE_OPEN && cache && cache->is_own)
        store_omit_starts(source->store); /* no page shows them */
    hide_folder(&source->scenario);
    return end;
}

bool source_close(struct source *source, struct error *error)
{
    bool ok = !source->store || store_close(source->store, error);
    if (source->sweep.scenario)
        sweep_close(&source->sweep);
    columns_close(&source->columns);
    scenario_close(&source->scenario);
    store_plan_close(&source->plan);
    text_close(&source->name);
    return ok;
}

/* ---- samples ---- */

void source_question(const struct source *source, const struct metric_ref *ref, const char *columns,
                     struct text *sql)
{
    static const char *const tables[] = {[METRIC_RUN] = "run",
                                         [METRIC_EPISODE] = "episode",
                                         [METRIC_PARTITION] = "partition_episode"};
    enum metric_kind kind = ref->metric->kind;
    text_add(sql, "SELECT %s FROM %s WHERE seed BETWEEN %" PRIu64 " AND %" PRIu64, columns,
             tables[kind], source->range.first, source->range.last);
    if (kind == METRIC_EPISODE)
        text_add(sql, " AND number %s 0", ref->startup ? "=" : ">");
    if (kind != METRIC_RUN && ref->one_cause)
        text_add(sql, " AND cause = '%s'",
                 kind == METRIC_EPISODE ? cause_name((enum cause)ref->cause)
                                        : partition_cause_name((enum partition_cause)ref->cause));
    else if (kind == METRIC_PARTITION)
        text_add(sql, " AND cause <> '%s'", partition_cause_name(PARTITION_LOST_START));
}

/* The query gives a value, and whether a null is a time that has not ended. Closes `sql`. */
static struct drawn_samples read_samples(const struct source *source, struct text *sql)
{
    size_t count = 0, room = 0, unended = 0;
    double *items = NULL;
    sqlite3_stmt *row = store_prepare(source->store, "%s", text_of(sql));
    while (store_step(source->store, row)) {
        bool none = sqlite3_column_type(row, 0) == SQLITE_NULL;
        unended += none && sqlite3_column_int(row, 1);
        if (none)
            continue;
        items = make_room(items, &room, count + 1, sizeof *items);
        items[count++] = sqlite3_column_double(row, 0);
    }
    sqlite3_finalize(row);
    text_close(sql);
    if (count > 0)
        statistics_sort(items, count);
    return (struct drawn_samples){items, count, .all = count + unended};
}

struct drawn_samples source_samples(const struct source *source, const char *metric)
{
    struct metric_ref ref;
    struct text columns = {0}, sql = {0};
    bool known = metric_resolve(metric, &ref, NULL);
    must(known);
    text_add(&columns, "\"%s\", %s", ref.metric->name,
             ref.metric->kind == METRIC_RUN ? "0" : "outcome = 'open'");
    source_question(source, &ref, text_of(&columns), &sql);
    if (ref.metric->kind == METRIC_PARTITION) /* a leader that never stopped had no failover */
        text_add(&sql, " AND outcome <> 'kept'");
    text_close(&columns);
    return read_samples(source, &sql);
}

/* Returns evenly spaced quantiles of the requests that the query counts. Closes `sql`. */
static struct drawn_samples read_requests(const struct source *source, struct text *sql)
{
    enum { POINTS = 10000 };
    struct time_counts all = {0};
    sqlite3_stmt *row = store_prepare(source->store, "%s", text_of(sql));
    while (store_step(source->store, row))
        time_counts_add_ms(&all,
                           sqlite3_column_type(row, 0) == SQLITE_NULL
                               ? (double)NAN
                               : sqlite3_column_double(row, 0),
                           (uint64_t)sqlite3_column_int64(row, 2));
    sqlite3_finalize(row);
    text_close(sql);
    struct drawn_samples drawn = {.all = (size_t)min_u64(all.total, POINTS)};
    for (size_t room = 0; drawn.count < drawn.all; drawn.count++) {
        uint64_t rank = quantile_rank(all.total, drawn.count + 1, drawn.all);
        if (rank > all.total - all.unended)
            break;
        drawn.items = make_room(drawn.items, &room, drawn.count + 1, sizeof *drawn.items);
        drawn.items[drawn.count] = time_counts_at_ms(&all, rank);
    }
    free(all.counts);
    return drawn;
}

struct drawn_samples source_objective_samples(const struct source *source,
                                              const struct expectation *objective)
{
    const struct scenario *scenario = &source->scenario;
    struct text sql = {0};
    uint32_t position;
    if (!stored_objective_find(&source->columns, objective, &position))
        return source_samples(source, objective->metric);
    text_add(&sql,
             "SELECT value, 1, requests FROM asked WHERE seed BETWEEN %" PRIu64 " AND %" PRIu64
             " AND expectation = %u AND kind IN ('sample', 'at least')",
             source->range.first, source->range.last, scenario->sweep_expect.count + position);
    struct metric_ref ref;
    if (metric_resolve(objective->metric, &ref, NULL) && ref.metric->kind == METRIC_REQUEST)
        return read_requests(source, &sql);
    return read_samples(source, &sql);
}
