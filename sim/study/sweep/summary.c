/* What the samples of one metric come to. */
#include <math.h>

#include "sim/study/sweep/parts.h"

static const struct {
    const char *name;
    uint64_t share, of;
} quantiles[QUANTILES] = {{"p50", 1, 2}, {"p90", 9, 10}, {"p99", 99, 100}, {"p999", 999, 1000}};

struct estimate estimate_of(const struct samples *samples, uint64_t independent, size_t which)
{
    struct estimate estimate = {.at = sample_statistic(samples, quantiles[which].name)};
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

/* 1, 2 or 5 times a power of ten, so that ten or so of them span the range. */
static double nice_step(double range)
{
    double step = 1e-6;
    while (step * 10 < range)
        step *= 10;
    return range / step >= 5 ? step : range / step >= 2 ? step / 2 : step / 5;
}

static void add_bins(struct summary *summary, const struct samples *samples)
{
    enum { FEWEST = 20 };
    if (samples->count < FEWEST || samples->items[samples->count - 1] <= samples->items[0])
        return;
    double least = samples->items[0], usual = samples->items[samples->count * 99ull / 100];
    double step = nice_step(usual - least + 1);
    summary->bin_step = step;
    summary->bin_from = floor(least / step) * step;
    for (uint32_t i = 0; i < samples->count; i++) {
        double bin = (samples->items[i] - summary->bin_from) / step;
        summary->bins[bin < BINS - 1 ? (size_t)bin : BINS - 1]++;
    }
}

struct summary *summary_add(struct sweep *sweep, const char *name, const struct metric_ref *ref,
                            const struct samples *samples, uint64_t independent)
{
    sweep->summaries = make_room(sweep->summaries, &sweep->summary_room, sweep->summary_count + 1,
                                 sizeof *sweep->summaries);
    struct summary *summary = &sweep->summaries[sweep->summary_count++];
    *summary = (struct summary){.name = copy_text(name),
                                .ref = *ref,
                                .count = samples->count,
                                .unended = samples->unended,
                                .independent = independent,
                                .min = sample_statistic(samples, "min"),
                                .max = sample_statistic(samples, "max"),
                                .mean = sample_statistic(samples, "mean")};
    for (size_t i = 0; i < QUANTILES; i++)
        summary->quantiles[i] = estimate_of(samples, independent, i);
    if (ref->metric->unit == UNIT_MS)
        add_bins(summary, samples);
    return summary;
}

uint64_t summary_total(const struct summary *summary)
{
    bool known = summary && summary->mean.known;
    return known ? (uint64_t)(summary->mean.number * (double)summary->count + 0.5) : 0;
}

/* A quantile is marked once more runs were cut short than lie above it. */
void summary_cut_short(struct summary *summary, uint64_t unended, double longest)
{
    summary->max_at_least = unended > 0 && longest >= summary->max.number;
    for (size_t i = 0; i < QUANTILES; i++)
        summary->quantiles[i].at_least =
            unended >
            summary->count - quantile_rank(summary->count, quantiles[i].share, quantiles[i].of);
}
