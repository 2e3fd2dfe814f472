/* Tests whether the real samples of a metric differ from the simulated ones, and by how much. */
#ifndef SIM_ANALYSIS_LIVE_DISTANCE_H
#define SIM_ANALYSIS_LIVE_DISTANCE_H

#include "sim/analysis/live/figures.h"

/* A relative difference below this fraction counts as slight. */
#define SLIGHT_SHARE 0.1

/* The tolerances for comparing the real and simulated samples of a metric. */
struct figure_tolerance {
    double slack; /* values that are closer count as equal */
    /* The base for relative differences. If the metric is one phase of a failover, this is the
     * simulated median of the whole failover. If 0, the base is the metric's own simulated
     * value. */
    double whole;
    bool counts;          /* the samples are counts, so sizes are compared by the mean */
    double calm_noise_ms; /* each real time may be off by this much, even without a stall */
    double stall_ms;      /* a count may be off by one if the machine stalled for this long */
};

struct distance {
    double ks, critical; /* the Kolmogorov-Smirnov (KS) statistic, and its limit at 1 % */
    bool shifted;        /* KS exceeds its limit even after allowing for `slack` */
    /* The result of the test for outliers, which KS misses if only a few runs have them. `found` is
     * set if one kind of run, real or simulated, has far larger values more often than chance
     * explains. `real` and `simulated` count the samples that are at least `from`. */
    struct {
        bool found;
        double from;
        size_t real, simulated;
    } tail;
    bool differs;      /* the shift or the tail is more than the machine's noise can explain */
    bool noisy;        /* noise can explain the difference, or could hide one */
    double noise;      /* the 75th percentile of the real samples' measurement error */
    double resolution; /* the smallest detectable shift; infinite with too few samples */
    /* The fields below give the size of the difference, at the statistic that shows it best. */
    uint64_t percent; /* the quantile that is compared; 0 for the mean */
    double real, simulated;
    /* The relative difference: negative if the real value is less, infinite if only one value is 0
     * or unfinished. */
    double share;
    bool large; /* the samples differ, and more than slightly */
};

/* Compares the two sets of samples. Both must be sorted and not empty. */
struct distance figure_distance(const struct figure_samples *real,
                                const struct figure_samples *simulated,
                                struct figure_tolerance tolerance);

#endif
