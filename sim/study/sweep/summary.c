/* Summarises the pooled samples of each metric of a sweep. */
#include <math.h>
#include <stdlib.h>

#include "sim/study/sweep/parts.h"

const char *const quantile_names[QUANTILES] = {"p50", "p90", "p99", "p999"};

static const struct {
    uint64_t share, of;
} quantiles[QUANTILES] = {{1, 2}, {9, 10}, {99, 100}, {999, 1000}};

struct estimate estimate_of(const struct samples *samples, uint64_t independent, size_t which)
{
    struct estimate estimate = {.at = sample_statistic(samples, quantile_names[which])};
    struct ranks ranks;
    if (!estimate.at.known ||
        !quantile_interval_ranks(samples->count + samples->unended, independent,
                                 quantiles[which].share, quantiles[which].of, &ranks))
        return estimate;
    estimate.bounded = true;
    estimate.low = samples->items[ranks.low - 1];
    estimate.high =
        ranks.high <= samples->count ? samples->items[ranks.high - 1] : (double)INFINITY;
    return estimate;
}

struct samples samples_to_summarise(struct pooled *pooled, const struct metric_ref *ref)
{
    must(pooled->all <= UINT32_MAX);
    if (ref->metric->kind == METRIC_RUN && pooled->ended < pooled->all)
        statistics_sort(pooled->items, pooled->ended = pooled->all);
    return (struct samples){(uint32_t)pooled->ended, (uint32_t)(pooled->all - pooled->ended),
                            .items = pooled->items};
}

static struct summary summary_of(const struct pool *pool, const char *name,
                                 const struct metric_ref *ref, struct pooled pooled)
{
    /* A run that was cut short has only a lower bound, which marks the statistics that it may
     * affect: a quantile once more runs were cut short than lie above it. */
    size_t cut_short = ref->metric->kind == METRIC_RUN ? pooled.all - pooled.ended : 0;
    double longest_bound = cut_short ? pooled.items[pooled.all - 1] : 0;
    const struct samples samples = samples_to_summarise(&pooled, ref);
    struct summary summary = {.name = copy_text(name),
                              .ref = *ref,
                              .count = samples.count,
                              .unended = samples.unended,
                              .independent = pool_independent(pool, ref, pooled),
                              .min = sample_statistic(&samples, "min"),
                              .max = sample_statistic(&samples, "max"),
                              .mean = sample_statistic(&samples, "mean")};
    summary.max_at_least = cut_short && longest_bound >= summary.max.number;
    for (size_t i = 0; i < QUANTILES; i++) {
        uint64_t rank = quantile_rank(summary.count, quantiles[i].share, quantiles[i].of);
        summary.quantiles[i] = estimate_of(&samples, summary.independent, i);
        summary.quantiles[i].at_least = cut_short > summary.count - rank;
    }
    return summary;
}

struct summarising {
    struct sweep *sweep;
    enum metric_kind kind; /* of the metrics that are summarised now */
};

/* Called with every name of every metric. */
static void summarise(void *context, const char *name, const struct metric_ref *ref)
{
    const struct summarising *work = context;
    struct sweep *sweep = work->sweep;
    if (ref->metric->kind != work->kind || columns_find(sweep->pool->columns, ref) == NO_COLUMN ||
        (sweep->lacking_starts && metric_is_of_starts(ref)))
        return;
    struct pooled pooled = pool_samples(sweep->pool, ref);
    if (pooled.all || ref->metric->kind == METRIC_RUN) {
        sweep->summaries = make_room(sweep->summaries, &sweep->summary_room,
                                     sweep->summary_count + 1, sizeof *sweep->summaries);
        sweep->summaries[sweep->summary_count++] = summary_of(sweep->pool, name, ref, pooled);
    }
    free(pooled.items);
}

void sweep_summarise(struct sweep *sweep, const struct totals *totals)
{
    for (enum metric_kind kind = 0; kind <= METRIC_PARTITION; kind++)
        if (columns_count(totals->columns, kind))
            metric_each(NULL, summarise, &(struct summarising){sweep, kind});
    sweep_judge_checks(sweep, totals);
}

uint64_t summary_total(const struct summary *summary)
{
    bool known = summary && summary->mean.known;
    return known ? (uint64_t)(summary->mean.number * (double)summary->count + 0.5) : 0;
}
