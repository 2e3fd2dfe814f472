/* Tests whether the real samples of a metric differ from the simulated ones, and by how much. */
#ifndef SIM_LIVE_COMPARE_DISTANCE_H
#define SIM_LIVE_COMPARE_DISTANCE_H

#include "sim/live/compare/metrics.h"

/* A relative difference below this fraction counts as slight. */
#define SLIGHT_SHARE 0.1

/* The tolerances for comparing the real and simulated samples of a metric. A machine stall is a
 * period in which the machine that runs the real servers was too busy to schedule processes. */
struct live_metric_tolerance {
    double slack; /* values that are closer count as equal */
    /* The base for relative differences. If the metric is one phase of a failover, this is the
     * simulated median of the whole failover. If 0, the base is the metric's own simulated
     * value. */
    double whole;
    bool counts; /* the samples are counts, so sizes are compared by the mean */
    /* The error to assume for every time measured on real servers, even without a machine stall. */
    double calm_noise_ms;
    /* A threshold for samples that are counts, such as terms per run. If machine stalls during a
     * real sample exceed this time, the sample may be off by one. */
    double stall_ms;
};

/* The result of comparing the real samples of a metric with the simulated ones. */
struct distance {
    double ks, critical; /* the Kolmogorov-Smirnov (KS) statistic, and its limit at 1 % */
    bool shifted;        /* KS exceeds its limit even after allowing for `slack` */
    /* The result of the test for outliers. KS misses outliers if only a few runs have them. */
    struct {
        /* Either the real or the simulated runs have outliers more often than chance explains. */
        bool found;
        double from;            /* the threshold: a value this large or larger is an outlier */
        size_t real, simulated; /* how many real and how many simulated samples are outliers */
    } tail;
    /* `shifted` or `tail.found` holds, and measurement noise cannot explain it. */
    bool differs;
    bool noisy;        /* noise can explain the difference, or could hide one */
    double noise;      /* the 75th percentile of the real samples' measurement error */
    double resolution; /* the smallest detectable shift; infinite with too few samples */
    /* The fields below give the size of the difference, at the statistic that shows it best. */
    uint64_t percent; /* the quantile that is compared; 0 for the mean */
    double real, simulated;
    /* The relative difference: negative if the real value is less, infinite if only one value is 0
     * or unfinished. */
    double share;
    bool by_tail; /* the outliers describe the difference better than that statistic */
    bool more;    /* by that description, the real values are the larger ones */
    bool large;   /* the samples differ, and more than slightly */
};

/* Tests whether a metric's real samples differ significantly from its simulated ones, and returns
 * the test results and the size of the difference. `tolerance` says which differences are too small
 * to count. Both lists must be sorted and not empty. */
struct distance compare_real_with_simulated(const struct metric_sample_list *real,
                                            const struct metric_sample_list *simulated,
                                            struct live_metric_tolerance tolerance);

#endif
