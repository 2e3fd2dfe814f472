#include "sim/study/change/bootstrap.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"

enum { DRAWS = 2000, DRAWS_OF_MANY = 1000, MANY = 100000 };
/* Loops over clusters go in blocks of a fixed size, which compilers turn into vector code. */
enum { BLOCK = 32 };
#define TAIL_99 .005

static int by_value(const void *a, const void *b)
{
    const struct measured *x = a, *y = b;
    if (x->value != y->value)
        return x->value < y->value ? -1 : 1;
    return (x->cluster > y->cluster) - (x->cluster < y->cluster);
}

void sample_sort(struct sample *sample)
{
    stable_sort(sample->items, sample->count, sizeof *sample->items, by_value);
}

double sample_quantile(const struct sample *sample, uint64_t share, uint64_t of)
{
    uint64_t rank = quantile_rank(sample->count, share, of);
    return rank ? sample->items[rank - 1].value : (double)NAN;
}

double sample_mean(const struct sample *sample)
{
    double sum = 0;
    for (size_t i = 0; i < sample->count; i++)
        sum += sample->items[i].value;
    return sum / (double)sample->count;
}

/* How often a cluster is drawn: a Poisson law of mean 1, whose sum is nearly their number. Draws
 * are 16 bits, the thresholds its cumulated shares of 2^16. */
static uint8_t times(uint16_t bits)
{
    return (uint8_t)((bits >= 24109) + (bits >= 48219) + (bits >= 60274) + (bits >= 64292) +
                     (bits >= 65296) + (bits >= 65497) + (bits >= 65531));
}

static void draw_weights(uint8_t *weights, size_t places, uint64_t draw)
{
    enum { A_DRAW = 4 };
    uint64_t key = chance_draw(UINT64_C(0x636f6d70617265), draw);
    for (size_t at = 0; at < places; at += BLOCK) {
        uint16_t bits[BLOCK];
        uint8_t block[BLOCK];
        for (size_t i = 0; i < BLOCK; i += A_DRAW) {
            uint64_t word = chance_draw(key, (at + i) / A_DRAW);
            bits[i] = (uint16_t)word;
            bits[i + 1] = (uint16_t)(word >> 16);
            bits[i + 2] = (uint16_t)(word >> 32);
            bits[i + 3] = (uint16_t)(word >> 48);
        }
        for (size_t i = 0; i < BLOCK; i++)
            block[i] = times(bits[i]);
        memcpy(weights + at, block, BLOCK);
    }
}

struct outcome {
    const struct sample *sample;
    uint16_t *sizes;   /* how many of it each cluster has */
    double *quantiles; /* what it gave in each draw: [quantile * draws + draw] */
    bool is_known;     /* `quantiles` came from the memo */
};

struct bootstrap {
    const struct quantile_gap *gaps;
    uint32_t count, draws;
    size_t places;    /* clusters, rounded up to whole blocks */
    uint8_t *weights; /* [places] */
    struct outcome outcomes[2];
};

static uint64_t drawn_size(const struct bootstrap *plan, const uint16_t *sizes)
{
    uint64_t all = 0;
    for (size_t at = 0; at < plan->places; at += BLOCK) {
        uint32_t sum = 0;
        for (size_t i = 0; i < BLOCK; i++)
            sum += (uint32_t)plan->weights[at + i] * sizes[at + i];
        all += sum;
    }
    return all;
}

/* From the top down: the quantiles of interest are in the upper half. */
static void find_quantiles(const struct bootstrap *plan, const struct outcome *outcome, size_t draw)
{
    const struct measured *items = outcome->sample->items;
    uint64_t all = drawn_size(plan, outcome->sizes), passed = 0;
    size_t at = outcome->sample->count;
    for (uint32_t i = plan->count; i-- > 0;) {
        uint64_t rank = quantile_rank(all, plan->gaps[i].share, plan->gaps[i].of);
        while (rank > 0 && passed <= all - rank)
            passed += plan->weights[items[--at].cluster];
        outcome->quantiles[i * (size_t)plan->draws + draw] =
            rank > 0 ? items[at].value : (double)NAN;
    }
}

static void make_draws(const struct bootstrap *plan)
{
    for (uint32_t draw = 0; draw < plan->draws; draw++) {
        draw_weights(plan->weights, plan->places, draw);
        for (int which = 0; which < 2; which++)
            if (!plan->outcomes[which].is_known)
                find_quantiles(plan, &plan->outcomes[which], draw);
    }
}

/* The interval that leaves out the share `tail` of the ascending changes on each side. */
static struct confidence middle(const double *changes, uint32_t draws, double tail)
{
    uint32_t out = (uint32_t)(tail * draws);
    return (struct confidence){changes[out], changes[draws - 1 - out]};
}

/* The changes of one quantile, where b's draw is `shift` after a's. False: some draw has none. */
static bool find_changes(const double *a, const double *b, uint32_t draws, uint32_t shift,
                         double *changes)
{
    for (uint32_t draw = 0; draw < draws; draw++) {
        changes[draw] = b[(draw + shift) % draws] - a[draw];
        if (isnan(changes[draw]))
            return false;
    }
    statistics_sort(changes, draws);
    return true;
}

static bool is_supported(const struct sample *sample, const struct quantile_gap *gap)
{
    uint64_t low, high;
    return quantile_interval(sample->count, gap->share, gap->of, &low, &high);
}

static void fill_gap(const struct bootstrap *plan, size_t index, struct quantile_gap *gap)
{
    const struct outcome *a = &plan->outcomes[0], *b = &plan->outcomes[1];
    const uint32_t draws = plan->draws;
    const double *quantiles[2] = {a->quantiles + index * draws, b->quantiles + index * draws};
    double *changes = allocate(draws, sizeof *changes);
    gap->bounded = is_supported(a->sample, gap) && is_supported(b->sample, gap) &&
                   find_changes(quantiles[0], quantiles[1], draws, 0, changes);
    if (gap->bounded) {
        gap->paired = middle(changes, draws, TAIL_95);
        gap->strict = middle(changes, draws, TAIL_99);
        gap->bounded = find_changes(quantiles[0], quantiles[1], draws, 1, changes);
        gap->apart = middle(changes, draws, TAIL_95);
    }
    free(changes);
}

void bootstrap_no_gaps(const struct sample *sample, uint32_t clusters, struct quantile_gap *gaps,
                       uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        gaps[i].bounded = clusters >= BOOTSTRAP_CLUSTERS_LEAST && is_supported(sample, &gaps[i]);
        gaps[i].paired = gaps[i].strict = gaps[i].apart = (struct confidence){0, 0};
    }
}

/* A cluster's weight in a draw depends on no sample, so a sample gives the same quantiles in every
 * pair. */
static struct memo_key key_of(const struct bootstrap *plan, const struct sample *sample)
{
    uint64_t hash = plan->draws;
    for (uint32_t i = 0; i < plan->count; i++)
        hash = chance_draw(chance_draw(hash, plan->gaps[i].share), plan->gaps[i].of);
    for (size_t i = 0; i < sample->count; i++) {
        uint64_t bits;
        memcpy(&bits, &sample->items[i].value, sizeof bits);
        hash = chance_draw(chance_draw(hash, bits), sample->items[i].cluster);
    }
    return (struct memo_key){hash, sample->count};
}

void bootstrap_gaps(const struct sample samples[2], uint32_t clusters, struct quantile_gap *gaps,
                    uint32_t count, struct memo *memo)
{
    struct bootstrap plan = {.gaps = gaps,
                             .count = count,
                             .draws = clusters > MANY ? DRAWS_OF_MANY : DRAWS,
                             .places = ((size_t)clusters + BLOCK - 1) / BLOCK * BLOCK};
    struct outcome *outcomes = plan.outcomes;
    must(count <= BOOTSTRAP_QUANTILES_MAX);
    for (uint32_t i = 0; i < count; i++)
        gaps[i].bounded = false;
    if (clusters < BOOTSTRAP_CLUSTERS_LEAST)
        return;
    const size_t size = (size_t)count * plan.draws * sizeof(double);
    const struct memo_key keys[2] = {key_of(&plan, &samples[0]), key_of(&plan, &samples[1])};
    plan.weights = allocate(plan.places, sizeof *plan.weights);
    for (int which = 0; which < 2; which++) {
        const struct bytes known = memo_find(memo, keys[which]);
        outcomes[which] = (struct outcome){&samples[which], allocate(plan.places, sizeof(uint16_t)),
                                           allocate(1, size), known.data != NULL};
        if (known.data)
            memcpy(outcomes[which].quantiles, known.data, size);
        for (size_t i = 0; i < samples[which].count; i++)
            outcomes[which].sizes[samples[which].items[i].cluster]++;
    }
    if (!outcomes[0].is_known || !outcomes[1].is_known)
        make_draws(&plan);
    for (uint32_t i = 0; i < count; i++)
        fill_gap(&plan, i, &gaps[i]);
    for (int which = 0; which < 2; which++) {
        memo_add(memo, keys[which], outcomes[which].quantiles, size);
        free(outcomes[which].sizes);
        free(outcomes[which].quantiles);
    }
    free(plan.weights);
}
