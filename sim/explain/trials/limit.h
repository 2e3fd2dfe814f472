/* Measures runs by the objective or check that the explained run missed. */
#ifndef SIM_EXPLAIN_TRIALS_LIMIT_H
#define SIM_EXPLAIN_TRIALS_LIMIT_H

#include "sim/show/subject.h"

/* One limit of an objective or check. A zeroed struct stands for none. */
struct missed_limit {
    const struct expectation *check; /* belongs to the explained run's scenario */
    const struct bound *bound;
    bool is_objective;
    uint32_t position; /* among a run's objective answers, or among its findings */
    bool is_too_low;   /* the explained run fell short of the limit, instead of exceeding it */
    bool is_time;
    bool of_failovers;    /* a run without a failover has no value, and meets the limit */
    bool is_clients_wait; /* the measure is client.wait_ms over the whole run */
    bool is_share;        /* the measure is a share of all requests, or of the whole run's time */
    double endless;       /* the value that stands for one that would grow for ever */
};

/* A run's value of the limited measure. */
struct reading {
    /* Unknown if there was no failover to measure, or if the measured time never ended. */
    struct value value;
    bool at_least; /* the value was still growing when the run ended */
    bool meets;
    bool is_measured; /* false if the run says nothing about the limit */
};

/* Returns the limit that `run` missed, or none if the subject is no objective or check. */
struct missed_limit missed_limit_of(const struct run *run, const struct subject *subject);
/* `run` must have the objectives and checks of the explained run. */
struct reading read_limited_measure(const struct run *run, const struct missed_limit *limit);
/* Returns how bad the reading is, in millionths of the measure's unit, so that a time is in ns. For
 * a lower limit, that is the shortfall. All values that never end are equally bad. */
uint64_t reading_amount(const struct missed_limit *limit, const struct reading *reading);
/* Returns words such as "9.4 s", "at least 12" or "97.5 %". */
const char *reading_text(const struct missed_limit *limit, const struct reading *reading);

#endif
