/* What the samples of one metric come to. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/sweep/parts.h"

static const struct {
    const char *name;
    uint64_t share, of;
} quantiles[QUANTILES] = {{"p50", 1, 2}, {"p90", 9, 10}, {"p99", 99, 100}, {"p999", 999, 1000}};

struct estimate estimate_of(const struct samples *samples, size_t which)
{
    struct estimate estimate = {.at = sample_statistic(samples, quantiles[which].name)};
    uint64_t all = samples->count + samples->unended, low, high;
    if (!estimate.at.known ||
        !quantile_interval(all, quantiles[which].share, quantiles[which].of, &low, &high))
        return estimate;
    estimate.bounded = true;
    estimate.low = samples->items[low - 1];
    estimate.high = high <= samples->count ? samples->items[high - 1] : (double)INFINITY;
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

/* What is printed of a metric: an answer to one of sweep.expect, or its summary with its name after
 * it. It never leaves the program, so a pointer into constant data may go with it. */
struct piece {
    bool answers;
    uint32_t expectation;
    struct value got;
    struct summary summary;
    size_t name_size;
};

static void add_answers(struct bytes *result, const struct expectations *expect, const char *name,
                        const struct samples *samples)
{
    for (uint32_t i = 0; i < expect->count; i++) {
        const struct expectation *one = &expect->items[i];
        struct metric_ref ref;
        const char *statistic;
        if (one->word || one->window > 0 || !expectation_resolve(one, &ref, &statistic))
            continue;
        size_t size = strlen(name);
        if (strncmp(one->text, name, size) == 0 &&
            (one->text[size] == '\0' || (statistic && one->text[size] == '.'))) {
            struct piece piece = {true, i, sample_statistic(samples, statistic), {0}, 0};
            bytes_add(result, &piece, sizeof piece);
        }
    }
}

struct samples samples_of(struct pool *pool)
{
    must(pool->count <= UINT32_MAX && pool->unended <= UINT32_MAX);
    statistics_sort(pool->items, pool->count);
    return (struct samples){
        .count = (uint32_t)pool->count, .unended = (uint32_t)pool->unended, .items = pool->items};
}

void summary_add(struct bytes *result, const struct scenario *scenario, const char *name,
                 const struct metric_ref *ref, struct pool *pool)
{
    struct samples samples = samples_of(pool);
    struct piece piece = {.summary = {.ref = *ref,
                                      .count = samples.count,
                                      .unended = samples.unended,
                                      .min = sample_statistic(&samples, "min"),
                                      .max = sample_statistic(&samples, "max"),
                                      .mean = sample_statistic(&samples, "mean")},
                          .name_size = strlen(name) + 1};
    for (size_t i = 0; i < QUANTILES; i++)
        piece.summary.quantiles[i] = estimate_of(&samples, i);
    if (ref->metric->unit == UNIT_MS)
        add_bins(&piece.summary, &samples);
    bytes_add(result, &piece, sizeof piece);
    bytes_add(result, name, piece.name_size);
    add_answers(result, &scenario->sweep_expect, name, &samples);
}

void summary_take(struct sweep *sweep, const struct bytes *result, size_t at)
{
    struct piece piece;
    for (; at < result->size; at += piece.name_size) {
        memcpy(&piece, result->data + at, sizeof piece);
        at += sizeof piece;
        if (piece.answers) {
            sweep->got[piece.expectation] = piece.got;
            continue;
        }
        sweep->summaries = make_room(sweep->summaries, &sweep->summary_room,
                                     sweep->summary_count + 1, sizeof *sweep->summaries);
        piece.summary.name = copy_text((const char *)result->data + at);
        sweep->summaries[sweep->summary_count++] = piece.summary;
    }
}
