/* From the pools of a sweep to the summaries of its metrics. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/study/sweep/parts.h"

struct summarising {
    struct sweep *sweep;
    const struct totals *totals;
    enum metric_kind kind; /* of the metrics that are summarised now */
};

/* The mean of each phase in the failovers that took at least the p99. */
static void add_slowest(const struct pool *pool, struct summary *total)
{
    double *totals = pool_values(pool, &total->ref);
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        const struct metric_ref ref = metric_of_phase(&total->ref, phase);
        double *items = pool_values(pool, &ref);
        struct samples slow = {.items = items};
        for (size_t i = 0, rows = pool_rows(pool, &ref); i < rows; i++)
            if (totals[i] >= total->quantiles[2].at.number && isfinite(items[i]))
                items[slow.count++] = items[i];
        statistics_sort(items,
                        slow.count); /* so that the sum does not depend on the order of runs */
        total->slowest[phase] = sample_statistic(&slow, "mean");
        free(items);
    }
    free(totals);
}

static void add_summary(const struct summarising *work, const char *name,
                        const struct metric_ref *ref, struct pooled pooled)
{
    const struct pool *pool = work->sweep->pool;
    /* A run's lower bound counts as its value, and marks the statistics that it may affect. */
    size_t bounds = ref->metric->kind == METRIC_RUN ? pooled.all - pooled.ended : 0;
    double longest_bound = bounds ? pooled.items[pooled.all - 1] : 0;
    if (bounds)
        statistics_sort(pooled.items, pooled.ended = pooled.all);
    must(pooled.all <= UINT32_MAX);
    const struct samples samples = {(uint32_t)pooled.ended, (uint32_t)(pooled.all - pooled.ended),
                                    .items = pooled.items};
    struct summary *summary =
        summary_add(work->sweep, name, ref, &samples, pool_independent(pool, ref, pooled));
    sweep_compute_check_values(work->sweep, work->totals, summary, &samples);
    if (bounds)
        summary_cut_short(summary, bounds, longest_bound);
    if (ref->metric->kind == METRIC_EPISODE && ref->one_cause && summary->quantiles[2].at.known &&
        strcmp(ref->metric->name, "total_ms") == 0)
        add_slowest(pool, summary);
}

/* Called with every name of every metric. */
static void summarise(void *context, const char *name, const struct metric_ref *ref)
{
    const struct summarising *work = context;
    if (ref->metric->kind != work->kind || columns_find(work->totals->columns, ref) == NO_COLUMN ||
        (work->sweep->lacking_starts && metric_is_of_starts(ref)))
        return;
    struct pooled pooled = pool_samples(work->sweep->pool, ref);
    if (pooled.all || ref->metric->kind == METRIC_RUN)
        add_summary(work, name, ref, pooled);
    free(pooled.items);
}

/* Counts the failovers that elected a leader, by the terms that they took. */
static void count_terms(const struct pool *pool, struct terms_taken *taken)
{
    const struct metric_ref ref = metric_named("failover.terms");
    double *items = pool_values(pool, &ref), *outcomes = pool_field(pool, &ref, POOL_OUTCOME);
    size_t count = 0;
    for (size_t i = 0, rows = pool_rows(pool, &ref); i < rows; i++)
        if (outcomes[i] == OUTCOME_ELECTED)
            items[count++] = items[i] > 0 && items[i] < UINT32_MAX ? items[i] : 0;
    statistics_sort(items, count);
    for (size_t i = 0; i < count; i++) {
        uint32_t terms = (uint32_t)items[i];
        bool is_new = i == 0 || terms != taken->most;
        taken->most = terms;
        if (is_new && taken->count < TERMS_SHOWN)
            taken->rows[taken->count++].terms = terms;
        if (taken->rows[taken->count - 1].terms == terms)
            taken->rows[taken->count - 1].failovers++;
        else
            taken->more++;
    }
    free(items);
    free(outcomes);
}

void sweep_summarise(struct sweep *sweep, const struct totals *totals)
{
    sweep_init_check_values(sweep, totals);
    for (enum metric_kind kind = 0; kind <= METRIC_PARTITION; kind++)
        if (columns_count(totals->columns, kind))
            metric_each(NULL, summarise, &(struct summarising){sweep, totals, kind});
    count_terms(sweep->pool, &sweep->terms);
    sweep_judge_checks(sweep);
}
