/* Simulates short runs of a crash-free scenario in which long delays are drawn more often than in
 * reality (importance sampling, also called tilting). Each run simulates one burst. A burst begins
 * with a long delay in a calm cluster, and lasts until no long delay or election is under way. A
 * run's weight is the exact likelihood ratio of its random draws, so the mean weighted number of
 * elections is the true rate. The sampling probabilities (`chances`) affect only the variance. */
#ifndef SIM_STUDY_NEEDLESS_BIASED_SIMULATOR_H
#define SIM_STUDY_NEEDLESS_BIASED_SIMULATOR_H

#include "sim/observe/run/run.h"
#include "sim/study/needless/delays.h"

/* A burst of long delays has three stages, each with its own sampling probabilities: the first long
 * delay, the second, and all later ones. */
enum { BURST_STAGES = 3 };
/* After this many long delays in one burst, random draws are no longer biased. */
enum { BURST_DELAYS_MAX = 8 };

struct long_delay {
    uint32_t source;
    uint64_t at_ns, length_ns;
};

/* The result of one importance-sampled run. Rates are per day. */
struct biased_result {
    /* An upper and a lower estimate of the weighted number of elections. They differ if a delay was
     * so long that only its start was simulated. `elections` assumes that elections continue for
     * the rest of the delay. That may be too many, because a new leader may not use the slow link.
     * `least_elections` counts only the simulated elections. */
    double elections, least_elections;
    /* The run's weight if its delays came close to causing an election, else 0. Close means at
     * least three quarters of margins.slack_ns, the longest delay that causes no election. */
    double near_miss;
    /* True if the cluster was not calm when the long delays were to begin: a delay or an election
     * was already under way, or there had been no working leader yet. */
    bool found_busy;
    bool cut_short; /* the run found no leader, broke a rule or reached its limit of events */
    /* The election rate divides the elections by the time that the runs represent. A run normally
     * represents one window, the period in which its first long delay may occur. This value
     * corrects that time, in windows. It is the weighted time from the window's end to the burst's
     * end, or -1 if `found_busy` is true. It stays 0 if there was no burst, or if a recurring fault
     * began it. */
    double extra_windows;
    uint64_t end_ns;
    uint32_t delay_count;
    struct long_delay delays[BURST_DELAYS_MAX];
    /* For each stage and delay distribution, the number of random draws that were subject to bias:
     * [BURST_STAGES * source_count]. A draw whose sampling probabilities were halved counts as
     * half. */
    double *draws;
    /* For each stage and range of long delays, how many of those draws fell into the range:
     * [BURST_STAGES * range_count]. */
    double *taken;
};

struct biased_simulator;

/* Creates a simulator for importance sampling. It installs hooks in the delay distributions of the
 * scenario `crash_free`, so do not run that scenario after biased_simulator_free. Only
 * biased_simulator_run and biased_simulator_replay bias the draws. If `of_elector` is true, the
 * results count elections of partition leaders as well as of Raft leaders. */
struct biased_simulator *biased_simulator_new(struct scenario *crash_free, bool of_elector);
void biased_simulator_free(struct biased_simulator *sim);
const struct delays *biased_simulator_delays(const struct biased_simulator *sim);
/* A run waits for a fixed window of time for its first long delay. Returns the window's length
 * divided by the shortest election timeout. Callers use it to convert a count of random delays per
 * window into a count per timeout. */
double first_delay_window_in_timeouts(const struct biased_simulator *sim);

/* Simulates one burst of long delays. For each stage of the burst and each range of long delays,
 * `chances` has the probability that a random delay is replaced with one from that range. Within a
 * stage, the probabilities for one distribution's ranges must sum to less than 1. The result is
 * valid until the next run. */
const struct biased_result *biased_simulator_run(struct biased_simulator *sim, struct run *run,
                                                 const double *chances, uint64_t seed);
/* Repeats a biased_simulator_run with the observers in `options`, and also judges the run. */
const struct biased_result *biased_simulator_replay(struct biased_simulator *sim, struct run *run,
                                                    const double *chances, uint64_t seed,
                                                    const struct run_options *options);

/* Executes a run without importance sampling, for about `events` events and at least ten election
 * timeouts. Returns the number of needless elections, and stores the time since the first leader in
 * `ns`. */
uint64_t count_elections_in_ordinary_run(struct biased_simulator *sim, struct run *run,
                                         uint64_t seed, uint64_t events, uint64_t *ns);

#endif
