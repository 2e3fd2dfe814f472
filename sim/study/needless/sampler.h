/* Estimates an election rate from rounds of importance-sampled runs (biased_simulator.h). Delays
 * that caused elections in earlier rounds are drawn more often in the next round (the cross-entropy
 * method, Rubinstein 1997). */
#ifndef SIM_STUDY_NEEDLESS_SAMPLER_H
#define SIM_STUDY_NEEDLESS_SAMPLER_H

#include "sim/base/statistics.h"
#include "sim/study/needless/biased_simulator.h"

/* Totals over many importance-sampled runs. Each run has a weight that corrects for its bias. */
struct biased_run_sums {
    /* The number of runs and of simulated events, of runs that ended early, and of runs whose
     * cluster was not calm when the long delays were to begin. */
    double runs, events, cut_short, found_busy;
    double sum, squares; /* the weighted elections of each run, and their squares */
    /* The weights of the runs whose delays came close to the timeout or exceeded it, and their
     * squares. */
    double near_miss, near_miss_squares;
    /* Added to `runs`, this gives the total time that the runs represent; see biased_result. */
    double extra_windows;
    double least, least_squares; /* like `sum` and `squares`, without extrapolated elections */
};

struct sampler {
    struct biased_simulator *sim;
    uint64_t seed; /* seed of the next run */
    uint32_t jobs;
    uint32_t rounds;
    uint64_t lost;                  /* jobs on which raftsim crashed */
    struct biased_run_sums last[2]; /* the last two rounds, from which the rate is estimated */
    struct biased_run_sums all;
    /* The initial and current sampling probabilities, each with BURST_STAGES * range_count
     * entries. */
    double *first_chances, *chances;
    /* What the rounds so far have shown: which delays were drawn in the runs that had, or nearly
     * had, an election. `struct sums_layout` in sampler.c describes the parts of this array. */
    double *learned;
    /* The run with the most weighted elections, from the last round that had an election. */
    struct {
        double weight;
        uint64_t seed;
        double *chances;
    } example;
};

struct sampled_rate {
    double rate;
    struct confidence bounds;
    double hits;   /* effective sample size of the weighted elections */
    double unseen; /* the upper bound that would apply if no run had an election */
    /* Most of the rate is extrapolated. Runs simulate only the start of a very long stall, and
     * assume that elections continue for the rest of it. */
    bool vague;
    const char *obstacle; /* why even the bounds are invalid, or NULL */
};

/* Initialises the sampler. This executes a few unbiased runs to count how often each kind of
 * delay is drawn. */
void sampler_open(struct sampler *sampler, struct biased_simulator *sim, uint64_t seed,
                  uint32_t jobs);
void sampler_close(struct sampler *sampler);
/* Updates the sampling probabilities and executes a round of about `runs` runs. */
void sampler_run_round(struct sampler *sampler, uint64_t runs);
struct sampled_rate sampler_rate(const struct sampler *sampler);
/* Returns the delay source that caused the most elections, or NULL if there was no election.
 * Each election is blamed on the longest delay before it. */
const struct delay_source *sampler_main_election_cause(const struct sampler *sampler);

#endif
