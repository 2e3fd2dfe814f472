#include "sim/observe/pool/pool.h"

#include <math.h>

#include "sim/base/statistics.h"
#include "sim/observe/pool/objectives.h"

struct pool *pool_new(const struct columns *columns)
{
    struct pool *pool = allocate(1, sizeof *pool);
    pool->columns = columns;
    pool->objectives.scenario = columns->scenario;
    return pool;
}

static void add_row(struct pool *pool, enum metric_kind kind, uint32_t cause,
                    const double fields[POOL_FIELDS], const double *values)
{
    uint32_t count = columns_count(pool->columns, kind);
    must(cause < CAUSES_MAX);
    if (!pool->lists[kind][cause])
        pool->lists[kind][cause] = allocate(POOL_FIELDS + count, sizeof(struct spool));
    struct spool *list = pool->lists[kind][cause];
    for (uint32_t i = 0; i < POOL_FIELDS; i++)
        spool_add(list++, &pool->file, fields[i]);
    for (const double *end = values + count; values < end; values++)
        spool_add(list++, &pool->file, *values);
}

void pool_add(struct pool *pool, const struct result *run)
{
    if (run->verdict == VERDICT_DIED)
        return;
    const double of_run[POOL_FIELDS] = {(uint32_t)(run->seed >> 32), (uint32_t)run->seed,
                                        (double)run->simulated_ns, run->open};
    add_row(pool, METRIC_RUN, 0, of_run, run->values);
    for (enum kept_latency i = 0; i < KEPT_LATENCIES && run->latencies_ms[i] >= 0; i++)
        spool_add(&pool->latencies[i], &pool->file, run->latencies_ms[i]);
    for (const struct episode_result *one = run->outages; one < run->outages_end; one++) {
        const double fields[POOL_FIELDS] = {(double)pool->runs, one->outcome,
                                            (double)(one - run->outages), one->at_least_ms};
        pool->has_unended |= one->unended;
        if (!pool->omits_starts || one->kind == METRIC_EPISODE ||
            one->cause != PARTITION_LOST_START)
            add_row(pool, one->kind, one->cause, fields, one->values);
    }
    pool->has_several[METRIC_EPISODE] |= run->episode_count > 2; /* one is the cold start */
    pool->has_several[METRIC_PARTITION] |= run->partition_count > 1;
    pool->has_unended |= run->open != 0;
    pool->stopped += run->broken && run->simulated_ns < pool->columns->scenario->duration_ns;
    pool->runs++;
    objectives_add_result(&pool->objectives, pool->columns, run);
}

void pool_free(struct pool *pool)
{
    if (!pool)
        return;
    for (enum metric_kind kind = 0; kind <= METRIC_PARTITION; kind++)
        for (uint32_t cause = 0; cause < CAUSES_MAX; cause++) {
            struct spool *lists = pool->lists[kind][cause];
            for (uint32_t i = 0; lists && i < POOL_FIELDS + columns_count(pool->columns, kind); i++)
                spool_close(&lists[i]);
            deallocate(lists);
        }
    for (enum kept_latency i = 0; i < KEPT_LATENCIES; i++)
        spool_close(&pool->latencies[i]);
    objectives_close(&pool->objectives);
    spool_file_close(&pool->file);
    deallocate(pool);
}

/* Copies one list of the metric's rows to `into`, unless that is NULL. Returns their number. */
static size_t read_list(const struct pool *pool, const struct metric_ref *ref, uint32_t list,
                        double *into)
{
    enum metric_kind kind = ref->metric->kind;
    size_t count = 0;
    for (uint32_t cause = 0; kind != METRIC_REQUEST && cause < CAUSES_MAX; cause++) {
        const struct spool *lists = pool->lists[kind][cause];
        if (!lists || (kind != METRIC_RUN && !metric_covers_cause(ref, cause)))
            continue;
        if (into)
            spool_read(&lists[list], &pool->file, into + count);
        count += spool_count(&lists[list]);
    }
    return count;
}

size_t pool_rows(const struct pool *pool, const struct metric_ref *ref)
{
    return read_list(pool, ref, 0, NULL);
}

double *pool_field(const struct pool *pool, const struct metric_ref *ref, enum pool_field field)
{
    double *items = allocate_unset(pool_rows(pool, ref), sizeof(double));
    read_list(pool, ref, field, items);
    return items;
}

double *pool_values(const struct pool *pool, const struct metric_ref *ref)
{
    size_t rows = pool_rows(pool, ref);
    uint32_t column = columns_find(pool->columns, ref);
    double *items = allocate_unset(rows, sizeof(double));
    if (column != NO_COLUMN)
        read_list(pool, ref, POOL_FIELDS + column, items);
    for (size_t i = 0; column == NO_COLUMN && i < rows; i++)
        items[i] = NAN;
    return items;
}

uint64_t *pool_seeds(const struct pool *pool)
{
    uint64_t *seeds = allocate((size_t)pool->runs + 1, sizeof *seeds);
    for (enum pool_field half = POOL_SEED_HIGH; half <= POOL_SEED_LOW; half++) {
        double *items = pool_field(pool, &pool->columns->run->ref, half);
        for (size_t i = 0; i < pool->runs; i++)
            seeds[i] = seeds[i] << 32 | (uint32_t)items[i];
        deallocate(items);
    }
    return seeds;
}

struct values_by_seed pool_by_seed(const struct pool *pool, const struct metric_ref *ref,
                                   uint64_t first, size_t seeds)
{
    bool of_run = ref->metric->kind == METRIC_RUN;
    size_t rows = pool_rows(pool, ref), *filled = allocate(seeds, sizeof *filled);
    struct values_by_seed all = {allocate_unset(rows, sizeof(double)),
                                 allocate(seeds + 1, sizeof *all.starts)};
    uint64_t *seed_of = pool_seeds(pool);
    double *values = pool_values(pool, ref), *runs = pool_field(pool, ref, POOL_RUN);
    double *places = pool_field(pool, ref, POOL_PLACE);
    size_t *order = allocate(rows + 1, sizeof *order);
    for (size_t row = 0; row < rows; row++)
        all.starts[seed_of[of_run ? row : (size_t)runs[row]] - first + 1]++;
    for (size_t i = 0; i < seeds; i++)
        all.starts[i + 1] += all.starts[i];
    for (size_t row = 0; row < rows; row++) {
        size_t job = (size_t)(seed_of[of_run ? row : (size_t)runs[row]] - first);
        size_t at = all.starts[job] + filled[job]++;
        /* The pool has a run's outages cause by cause. */
        for (; at > all.starts[job] && places[order[at - 1]] > places[row]; at--)
            order[at] = order[at - 1];
        order[at] = row;
    }
    for (size_t i = 0; i < rows; i++)
        all.items[i] = values[order[i]];
    deallocate(order);
    deallocate(places);
    deallocate(runs);
    deallocate(values);
    deallocate(seed_of);
    deallocate(filled);
    return all;
}

struct cause_weight pool_weigh(const struct pool *pool, const struct metric_ref *ref)
{
    must(ref->one_cause);
    double *runs = pool_field(pool, ref, POOL_RUN), *lengths = pool_values(pool, ref);
    double *until_end = pool_field(pool, ref, POOL_UNTIL_END_MS), longest_ms = NAN;
    struct cause_weight weight = {0};
    for (size_t i = 0, rows = pool_rows(pool, ref); i < rows; i++) {
        weight.outages += isnan(lengths[i]) ? 0U : 1U;
        weight.unended += isinf(lengths[i]) ? 1U : 0U;
        longest_ms = fmax(longest_ms, isinf(lengths[i]) ? until_end[i] : lengths[i]);
        if (i + 1 < rows && runs[i + 1] == runs[i])
            continue;
        if (longest_ms >= 0 && longest_ms < value_ms(NS_MAX).number) { /* stores are untrusted */
            weight.runs++;
            weight.slowness_us += (uint64_t)(longest_ms * 1000 + .5);
        }
        longest_ms = NAN;
    }
    deallocate(runs);
    deallocate(lengths);
    deallocate(until_end);
    return weight;
}

/* Most metrics are the same in all runs. */
static void sort_if_needed(double *items, size_t count)
{
    for (size_t i = 1; i < count; i++)
        if (items[i - 1] > items[i]) {
            statistics_sort(items, count);
            return;
        }
}

/* Takes the times that never ended out of `values`. Returns their lower bounds, and sets `count`.
 */
static double *take_unended(const struct pool *pool, const struct metric_ref *ref, double *values,
                            size_t *count)
{
    bool of_run = ref->metric->kind == METRIC_RUN;
    uint32_t grows_in = of_run ? pool->columns->run[columns_find(pool->columns, ref)].grows_in : 0;
    double *bounds = pool_field(pool, ref, of_run ? POOL_OPEN_HARMS : POOL_UNTIL_END_MS);
    for (size_t i = 0, rows = pool_rows(pool, ref); i < rows; i++)
        if (of_run ? values[i] > 0 && (uint32_t)bounds[i] & grows_in : isinf(values[i])) {
            bounds[(*count)++] = of_run ? values[i] : bounds[i];
            values[i] = NAN;
        }
    return bounds;
}

struct pooled pool_samples(const struct pool *pool, const struct metric_ref *ref)
{
    if (columns_find(pool->columns, ref) == NO_COLUMN)
        return (struct pooled){0};
    size_t ended = 0, unended = 0;
    double *items = pool_values(pool, ref);
    double *bounds = pool->has_unended ? take_unended(pool, ref, items, &unended) : NULL;
    for (size_t i = 0, rows = pool_rows(pool, ref); i < rows; i++)
        if (isfinite(items[i]))
            items[ended++] = items[i];
    for (size_t i = 0; i < unended; i++)
        items[ended + i] = bounds[i];
    deallocate(bounds);
    sort_if_needed(items, ended);
    sort_if_needed(items + ended, unended);
    return (struct pooled){items, ended, ended + unended};
}

struct pooled pool_latencies(const struct pool *pool, enum kept_latency which)
{
    size_t count = spool_count(&pool->latencies[which]);
    double *items = allocate_unset(count, sizeof(double));
    spool_read(&pool->latencies[which], &pool->file, items);
    sort_if_needed(items, count);
    return (struct pooled){items, count, count};
}

uint64_t pool_worst_seed(const struct pool *pool, const struct metric_ref *ref,
                         bool unended_are_equal, uint64_t otherwise)
{
    must(ref->metric->kind == METRIC_RUN);
    if (columns_find(pool->columns, ref) == NO_COLUMN)
        return otherwise;
    size_t unended = 0;
    double *values = pool_values(pool, ref), *ended = pool_values(pool, ref), highest = -INFINITY;
    if (pool->has_unended)
        deallocate(take_unended(pool, ref, ended, &unended));
    uint64_t *seeds = pool_seeds(pool), worst = otherwise;
    for (size_t run = 0; run < pool->runs; run++) {
        if (!isfinite(values[run]) || (unended && !isnan(ended[run])))
            continue;
        double value = unended && unended_are_equal ? 0 : values[run];
        if (value > highest || (value >= highest && seeds[run] < worst)) {
            highest = value;
            worst = seeds[run];
        }
    }
    deallocate(seeds);
    deallocate(ended);
    deallocate(values);
    return worst;
}

uint64_t pool_independent(const struct pool *pool, const struct metric_ref *ref,
                          struct pooled samples)
{
    if (!samples.all || !pool->has_several[ref->metric->kind] || ref->startup)
        return samples.all;
    struct size_estimator estimator = effective_size_begin(
        (struct sorted_values){samples.items, samples.ended, samples.all}, (size_t)pool->runs);
    double *runs = pool_field(pool, ref, POOL_RUN), *values = pool_values(pool, ref);
    for (size_t i = 0, rows = pool_rows(pool, ref); i < rows; i++)
        if (isfinite(values[i]) || (isinf(values[i]) && samples.all > samples.ended))
            effective_size_add_value(&estimator, (size_t)runs[i], values[i]);
    deallocate(runs);
    deallocate(values);
    return effective_size_finish(&estimator);
}
