/* Chooses the metric that measures a run's problem, and reads it from reruns. It is always a public
 * metric, so that `run` and `sweep` print the same figures. */
#ifndef SIM_EXPLAIN_TRIALS_MEASURE_H
#define SIM_EXPLAIN_TRIALS_MEASURE_H

#include "sim/show/subject.h"

/* A zeroed struct measures nothing. */
struct rerun_measure {
    const char *name; /* as in `raftsim list metrics`, or the key of an objective or check */
    struct metric_ref ref;
    const char *statistic; /* such as "p99"; may be NULL */
    bool is_time;
    bool is_share; /* of all requests, or of the whole run's time */
    /* Something else makes the time far longer than the harm, so only the harm itself shows
     * whether the problem is gone. */
    bool is_masked;

    /* The rest is only for the limit of an objective or check that the explained run missed. */
    const struct expectation *check; /* belongs to that run's scenario */
    const struct bound *bound;
    bool is_objective;
    uint32_t position; /* among a run's objective answers, or among its findings */
    bool is_too_low;   /* the run fell short of the limit, instead of exceeding it */
    double endless;    /* the value that stands for one that would grow for ever */
};

/* A run's value of the measure. */
struct reading {
    /* Unknown if there was nothing to measure, or if the measured time never ended. */
    struct value value;
    bool at_least;    /* the value was still growing when the run ended */
    bool meets;       /* the limit; without one, false only if a failover never ended */
    bool is_measured; /* false if the run says nothing about the limit */
};

struct rerun_measure measure_of_metric(const char *name);
/* Returns the limit that the run missed, or else the metric of `harm`. If that is HARM_COUNT,
 * returns what is still worth reducing. */
struct rerun_measure choose_measure(const struct run *run, const struct subject *subject,
                                    enum harm_id harm);
/* Returns words such as "longest wait", or else the metric's name. */
const char *measure_title(const struct rerun_measure *measure, const struct scenario *scenario);
/* `run` must have the objectives and checks of the explained run. */
struct reading read_measure(const struct run *run, const struct rerun_measure *measure);
/* Returns how bad the reading is, in millionths of the measure's unit, so that a time is in ns. For
 * a lower limit, that is the shortfall. */
uint64_t reading_amount(const struct rerun_measure *measure, const struct reading *reading);
/* Returns words such as "9.4 s", "at least 12" or "97.5 %". */
const char *reading_text(const struct rerun_measure *measure, const struct reading *reading);

#endif
