/* From the pools of a sweep to the summaries of its metrics. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/sweep/parts.h"

struct summarising {
    struct sweep *sweep;
    const struct totals *totals;
    const struct pools *pools; /* of the metrics that are summarised now */
    double *items;             /* the samples of one metric */
    size_t count, room;
    uint64_t unended;
};

/* ---- samples ---- */

/* Appends all values of a pool, also those that are no numbers. */
static void load(struct summarising *work, const struct pool *pool)
{
    size_t count = spool_count(&pool->values);
    work->items = make_room(work->items, &work->room, work->count + count + 1, sizeof *work->items);
    spool_read(&pool->values, &work->totals->file, work->items + work->count);
    work->count += count;
    work->unended += pool->unended;
}

/* Sorts what was loaded: a loan until the next load, which begins anew. */
static struct samples take_samples(struct summarising *work)
{
    double *items = work->items;
    size_t count = 0;
    bool sorted = true;
    for (size_t i = 0; i < work->count; i++)
        if (isfinite(items[i]))
            items[count++] = items[i];
    for (size_t i = 1; sorted && i < count; i++)
        sorted = items[i - 1] <= items[i];
    if (!sorted)
        statistics_sort(items, count);
    must(count <= UINT32_MAX && work->unended <= UINT32_MAX);
    struct samples samples = {
        .count = (uint32_t)count, .unended = (uint32_t)work->unended, .items = items};
    work->count = 0;
    work->unended = 0;
    return samples;
}

static struct samples samples_of(struct summarising *work, const struct pool *pool)
{
    load(work, pool);
    return take_samples(work);
}

static const struct pool *pool_at(const struct pools *pools, size_t scope, uint32_t column)
{
    return &pools->items[scope * pools->count + column];
}

/* ---- metrics ---- */

/* The mean of each phase in the failovers that took at least the p99. */
static void add_slowest(struct summarising *work, struct summary *total, uint32_t column)
{
    size_t scope = SCOPE_OF_CAUSE + total->ref.cause;
    struct text name = {0};
    load(work, pool_at(work->pools, scope, column));
    bool *slow = allocate(work->count, sizeof *slow);
    for (size_t i = 0; i < work->count; i++)
        slow[i] = work->items[i] >= total->quantiles[2].at.number;
    work->count = 0;
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        text_clear(&name);
        text_add(&name, "%s_ms", phase_name(phase));
        load(work, pool_at(work->pools, scope, pools_find(work->pools, text_of(&name))));
        for (size_t i = 0; i < work->count; i++)
            if (!slow[i])
                work->items[i] = NAN;
        work->unended = 0;
        struct samples samples = take_samples(work);
        total->slowest[phase] = sample_statistic(&samples, "mean");
    }
    text_close(&name);
    free(slow);
}

/* "failover.X" is of all causes together; "partition.X" of all but the start. */
static bool has_scope(const struct metric_ref *ref, size_t scope)
{
    if (ref->metric->kind == METRIC_RUN || ref->startup)
        return scope == SCOPE_FIRST;
    if (ref->one_cause)
        return scope == SCOPE_OF_CAUSE + ref->cause;
    return scope != SCOPE_FIRST &&
           (ref->metric->kind == METRIC_EPISODE || scope != SCOPE_OF_CAUSE + PARTITION_LOST_START);
}

static uint64_t count_independent(const struct summarising *work, const struct metric_ref *ref,
                                  uint32_t column, const struct samples *samples)
{
    struct sorted_values sorted = {samples->items, samples->count,
                                   (uint64_t)samples->count + samples->unended};
    if (!work->pools->shared || ref->startup)
        return sorted.all;
    struct size_estimator size_estimator = effective_size_begin(sorted, work->sweep->runs);
    for (size_t scope = 0; scope < SCOPES; scope++) {
        size_t count = spool_count(&work->pools->runs[scope]);
        if (!count || !has_scope(ref, scope))
            continue;
        double *runs = allocate(2 * count, sizeof *runs), *values = runs + count;
        spool_read(&work->pools->runs[scope], &work->totals->file, runs);
        spool_read(&pool_at(work->pools, scope, column)->values, &work->totals->file, values);
        for (size_t i = 0; i < count; i++)
            if (!isnan(values[i]))
                effective_size_add_value(&size_estimator, (size_t)runs[i], values[i]);
        free(runs);
    }
    return effective_size_finish(&size_estimator);
}

/* Called with every name of every metric. */
static void summarise(void *context, const char *name, const struct metric_ref *ref)
{
    struct summarising *work = context;
    uint32_t column = 0;
    while (column < work->pools->count && work->pools->columns[column].ref.index != ref->index)
        column++;
    if (column == work->pools->count || (work->sweep->lacking_starts && metric_is_of_starts(ref)))
        return;
    for (size_t scope = 0; scope < SCOPES; scope++)
        if (has_scope(ref, scope))
            load(work, pool_at(work->pools, scope, column));
    struct samples samples = take_samples(work);
    if (ref->metric->kind != METRIC_RUN && samples.count + samples.unended == 0)
        return;
    struct summary *summary = summary_add(work->sweep, name, ref, &samples,
                                          count_independent(work, ref, column, &samples));
    sweep_compute_check_values(work->sweep, work->totals, summary, &samples);
    if (ref->metric->kind == METRIC_RUN && samples.count > 0)
        summary_cut_short(summary, &work->totals->cut_short[column]);
    if (ref->metric->kind == METRIC_EPISODE && ref->one_cause && summary->quantiles[2].at.known &&
        strcmp(ref->metric->name, "total_ms") == 0)
        add_slowest(work, summary, column);
}

/* ---- what no metric has ---- */

static void count_terms(struct summarising *work)
{
    struct samples samples = samples_of(work, &work->totals->terms);
    struct terms_taken *taken = &work->sweep->terms;
    for (uint32_t i = 0; i < samples.count; i++) {
        uint32_t terms = (uint32_t)samples.items[i];
        bool is_new = i == 0 || terms != taken->most;
        taken->most = terms;
        if (is_new && taken->count < TERMS_SHOWN)
            taken->rows[taken->count++].terms = terms;
        if (taken->rows[taken->count - 1].terms == terms)
            taken->rows[taken->count - 1].failovers++;
        else
            taken->more++;
    }
}

void sweep_summarise(struct sweep *sweep, const struct totals *totals)
{
    struct summarising work = {.sweep = sweep, .totals = totals};
    sweep_init_check_values(sweep, totals);
    for (size_t kind = 0; kind < countof(totals->pools); kind++) {
        work.pools = &totals->pools[kind];
        if (work.pools->count > 0)
            metric_names(summarise, &work);
    }
    count_terms(&work);
    free(work.items);
}
