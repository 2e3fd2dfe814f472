#include "sim/study/change/swap.h"

#include <math.h>
#include <stdlib.h>

/* How many seeds have more on one side than on the other. */
struct lean {
    uint64_t fell, rose;
};

/* The quantile of both samples together, which no swap of a seed's sides can change. */
static double common_quantile(const struct sample samples[2], const struct quantile *quantile)
{
    const struct sample *a = &samples[0], *b = &samples[1];
    uint64_t rank = quantile_rank(a->count + b->count, quantile->share, quantile->of);
    size_t i = 0, j = 0;
    double value = NAN;
    for (; rank > 0; rank--) {
        bool first = j == b->count || (i < a->count && a->items[i].value <= b->items[j].value);
        value = first ? a->items[i++].value : b->items[j++].value;
    }
    return value;
}

/* Values above the bound, or from it on, of each seed: more under B, or fewer? */
static struct lean lean_beyond(const struct sample samples[2], uint32_t clusters, double bound,
                               bool with_bound)
{
    struct lean lean = {0};
    int32_t *more = allocate(clusters, sizeof *more);
    for (int which = 0; which < 2; which++)
        for (size_t i = samples[which].count; i > 0; i--) {
            const struct measured *item = &samples[which].items[i - 1];
            if (item->value < bound || (item->value == bound && !with_bound))
                break;
            more[item->cluster] += which ? 1 : -1;
        }
    for (uint32_t i = 0; i < clusters; i++) {
        lean.fell += more[i] < 0;
        lean.rose += more[i] > 0;
    }
    free(more);
    return lean;
}

static int way_of(struct lean lean, const struct rarity *rarity)
{
    return sign_test_rejects(lean.fell, lean.rose, rarity->tail) -
           sign_test_rejects(lean.rose, lean.fell, rarity->tail);
}

/* Where many values are the same, the quantile may be the last of the lower or the first of the
 * upper ones: looked at is what tells more seeds apart, which no swap can change either. */
int swap_quantile(const struct sample samples[2], uint32_t clusters,
                  const struct quantile *quantile, const struct rarity *rarity)
{
    double bound = common_quantile(samples, quantile);
    struct lean lean = lean_beyond(samples, clusters, bound, false);
    struct lean other = lean_beyond(samples, clusters, bound, true);
    if (other.fell + other.rose > lean.fell + lean.rose)
        lean = other;
    return way_of(lean, rarity);
}

int swap_mean(const struct sample samples[2], uint32_t clusters, const struct rarity *rarity)
{
    size_t count = samples[0].count + samples[1].count;
    double mean = 0, sum = 0, squares = 0;
    double *gaps = allocate(clusters, sizeof *gaps);
    for (int which = 0; which < 2; which++)
        for (size_t i = 0; i < samples[which].count; i++)
            mean += samples[which].items[i].value / (double)count;
    for (int which = 0; which < 2; which++)
        for (size_t i = 0; i < samples[which].count; i++)
            gaps[samples[which].items[i].cluster] +=
                (which ? 1 : -1) * (samples[which].items[i].value - mean);
    for (uint32_t i = 0; i < clusters; i++) {
        sum += gaps[i];
        squares += gaps[i] * gaps[i];
    }
    free(gaps);
    double least = rarity->errors * sqrt(squares);
    return (sum > least) - (sum < -least);
}
