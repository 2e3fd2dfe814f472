/* Rounds of tilted runs (tilt.h). Each round learns from those before it which delays cause
 * elections, and draws them more often (the cross-entropy method, Rubinstein 1997). */
#ifndef SIM_ANALYSIS_BATCH_SAMPLER_H
#define SIM_ANALYSIS_BATCH_SAMPLER_H

#include "sim/analysis/batch/tilt.h"
#include "sim/base/statistics.h"

/* Sums over runs. `sum` and `squares` are of weighted elections. */
struct tilt_sums {
    double runs, events, cut_short, found_busy;
    double sum, squares;
    double danger, danger_squares;
    double extra_time;
    double least, least_squares;
};

struct sampler {
    struct tilt *tilt;
    uint64_t seed; /* the next */
    uint32_t jobs;
    uint32_t rounds;
    uint64_t lost;            /* jobs at which raftsim itself ended */
    struct tilt_sums last[2]; /* the last two rounds, on which the estimate rests */
    struct tilt_sums all;
    /* [TILT_STAGES * range_count] */
    double *first_chances, *chances;
    /* Laid out as the sums of a job: see sampler.c. */
    double *learned;
    /* The election with the largest weight in the last round that had any. */
    struct {
        double weight;
        uint64_t seed;
        double *chances;
    } example;
};

struct sampled_rate {
    double rate;
    struct confidence bounds;
    double hits;          /* as many equal weights would be as precise */
    double unseen;        /* bounds.high if no run had had an election */
    bool vague;           /* it depends too much on what follows in stalls that were cut */
    const char *obstacle; /* why not even the bounds hold; or NULL */
};

/* Counts in a few runs how often each source draws. */
void sampler_open(struct sampler *sampler, struct tilt *tilt, uint64_t seed, uint32_t jobs);
void sampler_close(struct sampler *sampler);
/* About so many runs more. */
void sampler_round(struct sampler *sampler, uint64_t runs);
struct sampled_rate sampler_rate(const struct sampler *sampler);
/* The source of the longest delay before most elections; NULL: there was no election. */
const struct delay_source *sampler_cause(const struct sampler *sampler);

#endif
