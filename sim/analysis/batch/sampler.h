/* Estimates an election rate from rounds of importance-sampled runs (tilt.h). Delays that caused
 * elections in earlier rounds are drawn more often in the next round (the cross-entropy method,
 * Rubinstein 1997). */
#ifndef SIM_ANALYSIS_BATCH_SAMPLER_H
#define SIM_ANALYSIS_BATCH_SAMPLER_H

#include "sim/analysis/batch/tilt.h"
#include "sim/base/statistics.h"

/* Totals over many importance-sampled runs; see struct tilted_result. `sum` and `squares` add up
 * the weighted elections and their squares. */
struct tilt_sums {
    double runs, events, cut_short, found_busy;
    double sum, squares;
    double danger, danger_squares;
    double extra_time;
    double least, least_squares;
};

struct sampler {
    struct tilt *tilt;
    uint64_t seed; /* seed of the next run */
    uint32_t jobs;
    uint32_t rounds;
    uint64_t lost;            /* jobs on which raftsim crashed */
    struct tilt_sums last[2]; /* the last two rounds, from which the rate is estimated */
    struct tilt_sums all;
    /* The initial and current sampling probabilities, each with TILT_STAGES * range_count
     * entries. */
    double *first_chances, *chances;
    /* Weighted sums of all rounds so far, arranged by struct layout in sampler.c. */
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
    double hits;          /* effective sample size of the weighted elections */
    double unseen;        /* the upper bound that would apply if no run had an election */
    bool vague;           /* the rate depends too much on extrapolating truncated stalls */
    const char *obstacle; /* why even the bounds are invalid, or NULL */
};

/* Initialises the sampler. This executes a few unbiased runs to count how often each kind of
 * delay is drawn. */
void sampler_open(struct sampler *sampler, struct tilt *tilt, uint64_t seed, uint32_t jobs);
void sampler_close(struct sampler *sampler);
/* Updates the sampling probabilities and executes a round of about `runs` runs. */
void sampler_run_round(struct sampler *sampler, uint64_t runs);
struct sampled_rate sampler_rate(const struct sampler *sampler);
/* Returns the delay source that caused the most elections, or NULL if there was no election.
 * Each election is blamed on the longest delay before it. */
const struct delay_source *sampler_main_election_cause(const struct sampler *sampler);

#endif
