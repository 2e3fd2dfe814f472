/* Random times, sampled in integers only: one draw a sample, by monotone inversion.
 *
 * The same bits give the same nanoseconds on every machine, and larger bits never give less. */
#ifndef SIM_BASE_DISTRIBUTION_H
#define SIM_BASE_DISTRIBUTION_H

#include <stddef.h>
#include <stdint.h>

#include "raft/chance.h"
#include "sim/base/base.h"

#define DISTRIBUTIONS(X)                                                                           \
    X(CONSTANT, "constant", "a fixed value, written as a plain duration")                          \
    X(UNIFORM, "uniform", "[min, max]; all values are equally likely")                             \
    X(NORMAL, "normal", "[mean, sd], truncated to values above 0")                                 \
    X(LOGNORMAL, "lognormal",                                                                      \
      "[median, sigma], where sigma is the standard deviation of the natural logarithm")           \
    X(EXPONENTIAL, "exponential", "mean")                                                          \
    X(PARETO, "pareto", "[min, shape]")                                                            \
    X(MIXTURE, "mixture", "[[weight, distribution], ...]")                                         \
    X(EMPIRICAL, "empirical",                                                                      \
      "measured samples from a file (a list, CSV or ping output), with interpolation")             \
    X(HISTOGRAM, "histogram",                                                                      \
      "Prometheus buckets, given as a metrics file, [file, metric] or {bound: count}")

enum distribution_kind {
#define X(id, name, help) DISTRIBUTION_##id,
    DISTRIBUTIONS(X)
#undef X
};

/* Takes over the draws of a distribution; see distribution_add_hook. */
struct distribution_hook {
    uint64_t (*draw)(struct distribution_hook *self, uint64_t bits);
};

/* {0} is the constant 0. Plain numbers are ns; shape and sigma are fixed point, 2^32 = 1. */
struct distribution {
    enum distribution_kind kind;
    uint64_t a;                 /* constant; min; mean; median */
    uint64_t b;                 /* uniform: max; normal: sd; lognormal, pareto: fixed point */
    uint64_t floor;             /* what distribution_prepare computes once for all samples */
    uint64_t median;            /* mixture, histogram: likewise; each connection asks for it */
    size_t count;               /* mixture, histogram: parts; empirical: samples */
    struct distribution *parts; /* mixture; histogram: its buckets, each uniform; owned */
    uint64_t *upto;             /* mixture: cumulative share of 2^64 a part; owned */
    uint64_t *samples;          /* empirical: sorted; owned */
    struct distribution_hook *hook;
};

/* Completes a distribution whose parameters are set: shares, sorting. False: they make no sense
 * (max below min, a mean of 0, no weight). Call once before sampling. */
bool distribution_prepare(struct distribution *distribution, struct error *error);

/* The sample of a distribution that is neither constant nor uniform. */
uint64_t distribution_invert(const struct distribution *distribution, uint64_t bits);

/* A sample in ns, at most NS_MAX, from 64 uniform bits. */
static inline uint64_t distribution_sample(const struct distribution *distribution, uint64_t bits)
{
    if (distribution->kind == DISTRIBUTION_UNIFORM)
        return chance_between(bits, distribution->a, distribution->b);
    if (distribution->kind == DISTRIBUTION_CONSTANT)
        return distribution->a;
    return distribution_invert(distribution, bits);
}

/* Bounds in ns; the maximum of an unbounded distribution is its 0.9999 quantile. */
uint64_t distribution_min(const struct distribution *distribution);
uint64_t distribution_high(const struct distribution *distribution);
/* The share of 2^64 of samples above `ns`, exact to a thousandth of itself. */
uint64_t distribution_share_above(const struct distribution *distribution, uint64_t ns);
/* The median, for display. */
uint64_t distribution_median(const struct distribution *distribution);

/* Makes it a mixture of its former self alone, whose samples come from the hook. Its bounds and
 * median stay, and runs without a hook pay nothing for this. */
void distribution_add_hook(struct distribution *distribution, struct distribution_hook *hook);
static inline const struct distribution *distribution_unhooked(const struct distribution *hooked)
{
    return hooked->parts;
}

/* Frees what the distribution owns. */
void distribution_close(struct distribution *distribution);

#endif
