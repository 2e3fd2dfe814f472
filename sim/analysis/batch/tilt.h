/* Simulates short "tilted" runs of a crash-free scenario, in which long delays are drawn more
 * often than in reality (importance sampling). Each run simulates one incident. An incident begins
 * with a long delay in a calm cluster, and lasts until no long delay or election is under way. A
 * run's weight is the exact likelihood ratio of its draws, so the mean weighted number of elections
 * is the true rate. The sampling probabilities (`chances`) affect only the variance. */
#ifndef SIM_ANALYSIS_BATCH_TILT_H
#define SIM_ANALYSIS_BATCH_TILT_H

#include "sim/analysis/batch/delays.h"
#include "sim/observe/run/run.h"

/* Sampling probabilities differ for the first long delay of an incident, the second, and all later
 * ones. */
enum { TILT_STAGES = 3 };
/* After this many long delays in an incident, draws are no longer biased. */
enum { INCIDENT_DELAYS_MAX = 8 };

struct long_delay {
    uint32_t source;
    uint64_t at_ns, length_ns;
};

/* The result of one tilted run. Rates are per day. */
struct tilted_result {
    /* `elections` is an upper estimate of the weighted number of elections, and
     * `least_elections` a lower estimate. They differ if a stall was too long to simulate in
     * full. The lower estimate omits the rest of the stall. The upper estimate assumes that
     * elections continue, although a new leader may not use the stalled link. */
    double elections, least_elections;
    double danger; /* the run's weight if its delays use up most of the slack, else 0 */
    /* When an incident could first begin, delays or elections were already under way, or no leader
     * had served yet. */
    bool found_busy;
    bool cut_short; /* the run found no leader, broke a rule or reached its limit of events */
    /* A correction to the simulated time that this run stands for, in windows. A run normally
     * stands for one window, the period in which an incident may begin. If an incident begins, the
     * run stands for the time until the incident ends instead. The value is multiplied by the run's
     * weight. */
    double extra_time;
    uint64_t end_ns;
    uint32_t delay_count;
    struct long_delay delays[INCIDENT_DELAYS_MAX];
    /* The two arrays below count the draws that were subject to bias, per stage. */
    double *draws; /* [TILT_STAGES * source_count]: draws, scaled like their probabilities */
    double *taken; /* [TILT_STAGES * range_count]: draws that fell into each range */
};

struct tilt;

/* Creates an importance sampler. It installs hooks in the delay distributions of `quiet`, so do
 * not run that scenario after tilt_free. Only tilt_run and tilt_replay bias the draws. If
 * `of_elector` is true, elections of partition leaders count too. */
struct tilt *tilt_new(struct scenario *quiet, bool of_elector);
void tilt_free(struct tilt *tilt);
const struct delays *tilt_delays(const struct tilt *tilt);
/* Returns the window in which an incident may begin, divided by the shortest election timeout. A
 * delay is drawn about that many times more often in the window than during an incident. */
double tilt_window_ratio(const struct tilt *tilt);

/* Simulates one incident. `chances` has TILT_STAGES * range_count probabilities of moving a draw
 * into each range; they must sum to less than 1 for each source and stage. The result is valid
 * until the next run. */
const struct tilted_result *tilt_run(struct tilt *tilt, struct run *run, const double *chances,
                                     uint64_t seed);
/* Repeats a tilt_run with the observers in `options`, and also judges the run. */
const struct tilted_result *tilt_replay(struct tilt *tilt, struct run *run, const double *chances,
                                        uint64_t seed, const struct run_options *options);

/* Executes an unbiased run of about `events` events and at least ten timeouts. Returns the number
 * of needless elections, and stores the time since the first leader in `ns`. */
uint64_t tilt_count_unbiased_elections(struct tilt *tilt, struct run *run, uint64_t seed,
                                       uint64_t events, uint64_t *ns);

#endif
