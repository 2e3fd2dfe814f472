/* Implements `live --runs`: runs a scenario many times on real processes and in the simulation, and
 * compares the results. */
#ifndef SIM_LIVE_COMPARE_STUDY_H
#define SIM_LIVE_COMPARE_STUDY_H

#include "sim/live/compare/distance.h"
#include "sim/live/compare/trial.h"
#include "sim/study/sweep/sweep.h"

/* The verdicts of comparing real with simulated runs, as X(id, name, exit status). The
 * first that applies wins. */
#define AGREEMENTS(X)                                                                              \
    X(UNSAFE, "safety", 3)                                                                         \
    X(LATE, "machine late", 6)                                                                     \
    X(OBJECTIVE, "objective", 1)                                                                   \
    X(HARM, "expectation", 1)                                                                      \
    X(OUTCOME, "differs", 1)                                                                       \
    X(DIFFERS, "differs", 1)                                                                       \
    X(NOISY, "cannot tell", 6)                                                                     \
    X(OTHER_FAULTS, "cannot tell", 6)                                                              \
    X(TOO_FEW, "too few runs", 6)                                                                  \
    X(AGREES, "agrees", 0)

#define X(id, name, status) AGREEMENT_##id,
enum agreement { AGREEMENTS(X) };
#undef X

/* A verdict needs this many real samples. With fewer, the Kolmogorov-Smirnov test would miss even a
 * large difference, such as 50 % of real failovers ending within 1 s against 83 % of simulated
 * ones. */
enum { SAMPLES_ENOUGH = 20 };
/* The percentile at which real and simulated client waits are compared before any fault. */
enum { CALM_PERCENT = 90 };

struct live_study {
    /* The caller sets these fields, and zeroes all others. */
    struct live_plan plan;
    const struct scenario *scenario;
    uint64_t first_seed, runs;
    uint32_t jobs;      /* the maximum number of concurrent real runs */
    const char *folder; /* if not NULL, each real run is saved in FOLDER/seed-N */
    /* Counts of real runs. A run is spoiled if the machine's scheduling delays were too long; it
     * gives no samples, and is repeated. */
    uint64_t done, spoiled, verdicts[VERDICT_COUNT];
    struct columns columns;
    struct sweep all;         /* the harms of all real runs, however long their delays */
    struct results results;   /* excludes runs with too long scheduling delays */
    uint32_t unchecked_harms; /* a bit set of the harms that these servers cannot reveal */
    uint32_t most_at_once;
    double steal_share; /* the fraction of CPU time that the hypervisor took during real runs */
    /* The number of runs in which a process refused a request or exited by itself, and the lowest
     * seed among them. */
    uint64_t unexpected_runs, unexpected_seed;
    /* The worst scheduling delays of the runs that gave samples, or of all runs if none did. */
    struct lateness lateness;
    struct text unsafe;         /* "seed 7: RULE: DETAIL" for the first run that broke a rule */
    struct text trouble;        /* the error message if the runs did not end with LIVE_RAN */
    struct process_times times; /* excludes runs with too long scheduling delays */
    uint64_t simulated_runs;
    struct metric_sample_list real[LIVE_METRICS], simulated[LIVE_METRICS];
    struct outcome_comparison *outcomes; /* with topics: one for each run that gave samples */
    size_t outcome_count, outcome_room;
    /* live_study_judge sets the remaining fields. */
    /* The number of real outcomes that no seed shares, and one of them: if possible, one that
     * differs. */
    size_t unshared_count;
    const struct outcome_comparison *unshared;
    struct distance distances[LIVE_METRICS];
    double slack_ms;      /* times that differ by less count as equal */
    double calm_noise_ms; /* how much longer real clients wait, without faults */
    /* The fraction of simulated runs in which an outage begins because the leader stalls (stops
     * committing), and a real server's log would not show when. If this is not 0, outages are not
     * compared. A fraction too small to matter is stored as 0. */
    double unseen_stalls;
    enum agreement agreement; /* the overall verdict */
    /* Set if the verdict is DIFFERS, but the metric behind it differs only slightly. At least
     * SAMPLES_ENOUGH samples are needed to call a difference slight. */
    bool slight;
    size_t culprit; /* with DIFFERS or NOISY: the metric behind the verdict */
    size_t phase;   /* with DIFFERS: the failover phase that differs most, or LIVE_METRICS */
};

/* Returns how many runs may be repeated because the machine's scheduling delays were too long. */
static inline uint64_t live_study_max_repeats(const struct live_study *study)
{
    return study->runs / 2;
}

/* Executes all simulated runs, then the real ones, so that the simulation's CPU load disturbs no
 * real run. After LIVE_INTERRUPTED, the finished runs can still be judged. */
enum live_end live_study_run(struct live_study *study);
void live_study_judge(struct live_study *study);
/* Returns true if the metric has real and simulated samples that can be compared. A metric whose
 * samples are all 0 is not compared. The exceptions are the counts that metrics.c computes itself,
 * such as terms per run. */
bool live_study_can_compare_metric(const struct live_study *study, size_t metric);
/* Returns true if the metric has comparable samples and counts towards the verdict. */
bool live_study_is_metric_judged(const struct live_study *study, size_t metric);
/* Returns "agrees", "differs", "cannot tell" or "too few". */
const char *live_study_metric_verdict(const struct live_study *study, size_t metric);
/* Returns the number of real samples behind the verdict. That is the number of Raft failovers or of
 * partition failovers, whichever is lower, or the number of runs if there was no failover. Client
 * samples do not count. */
uint64_t live_study_sample_count(const struct live_study *study);
void live_study_close(struct live_study *study);

const char *live_verdict_name(enum agreement agreement);
int live_verdict_exit_status(enum agreement agreement);

/* ---- runs.c ---- */

enum live_end live_study_run_real(struct live_study *study);

#endif
