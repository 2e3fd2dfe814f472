/* Short runs of a quiet scenario in which long delays are drawn too often (importance sampling).
 *
 * A long delay in a calm cluster begins an incident, which lasts until no long delay is in effect
 * and no election is under way. A tilted run simulates one incident. Its weight is the exact ratio
 * of how likely its draws are to how likely they were made, so the mean weighted number of
 * elections is their true rate, whatever the chances are. The chances only decide the variance. */
#ifndef SIM_ANALYSIS_BATCH_TILT_H
#define SIM_ANALYSIS_BATCH_TILT_H

#include "sim/analysis/batch/delays.h"
#include "sim/observe/run/run.h"

/* Chances differ for the first long delay of an incident, the second, and all later ones. */
enum { TILT_STAGES = 3 };
/* After so many long delays, an incident is left to chance. */
enum { INCIDENT_DELAYS_MAX = 8 };

struct long_delay {
    uint32_t source;
    uint64_t at_ns, length_ns;
};

/* What one run found. Rates are per day. */
struct tilted_result {
    /* Weighted. The true number is between the two: the second leaves out the rest of a stall that
     * was cut, and the first ignores that a new leader may not use the stalled link. */
    double elections, least_elections;
    double danger;   /* its weight if the delays add up to most of the slack, else 0 */
    bool found_busy; /* the cluster was not calm when the incident could first begin */
    bool cut_short;  /* the run found no leader, broke a rule or reached its limit of events */
    /* Weighted, as a share of the window: how much longer than the window the run stands for. An
     * incident adds its length, and takes the rest of the window away. */
    double extra_time;
    uint64_t end_ns;
    uint32_t delay_count;
    struct long_delay delays[INCIDENT_DELAYS_MAX];
    /* While draws were tilted, by stage: */
    double *draws; /* [TILT_STAGES * source_count]: how many, each scaled as its chances were */
    double *taken; /* [TILT_STAGES * range_count]: how many fell into the range */
};

struct tilt;

/* Hooks the distributions of `quiet`, so do not run it after tilt_free. Only tilt_run and
 * tilt_replay bias the draws. With `of_elector`, elections of partition leaders count too. */
struct tilt *tilt_new(struct scenario *quiet, bool of_elector);
void tilt_free(struct tilt *tilt);
const struct delays *tilt_delays(const struct tilt *tilt);
/* How many draws of a source in a calm cluster there are for one in an incident. */
double tilt_window_ratio(const struct tilt *tilt);

/* `chances`: [TILT_STAGES * range_count], how likely a draw is moved into each range; less than 1
 * together for each source and stage. The result is a loan until the next run. */
const struct tilted_result *tilt_run(struct tilt *tilt, struct run *run, const double *chances,
                                     uint64_t seed);
/* The same run again, with more observers, and judged. */
const struct tilted_result *tilt_replay(struct tilt *tilt, struct run *run, const double *chances,
                                        uint64_t seed, const struct run_options *options);

/* An ordinary run of about so many events, and at least ten timeouts. Returns its needless
 * elections; `ns` gets the time since its first leader. */
uint64_t tilt_count_plain(struct tilt *tilt, struct run *run, uint64_t seed, uint64_t events,
                          uint64_t *ns);

#endif
