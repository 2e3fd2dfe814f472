/* Finds the periods in which most successes were slow. Time is cut into rounds. A success belongs
 * to the round in which it arrived, so the late replies after an outage fill only one. Rounds
 * without any success are skipped. */
#ifndef SIM_OBSERVE_REQUESTS_SLOW_ROUNDS_H
#define SIM_OBSERVE_REQUESTS_SLOW_ROUNDS_H

#include "sim/base/interval.h"

/* Consecutive rounds in each of which most successes were slow. */
struct slow_period {
    struct interval time; /* from the arrival of its first slow success to that of its last */
    uint64_t slowest_ns;
    uint32_t requests, rounds;
};

/* {0} is the start of a run. */
struct slow_rounds {
    uint64_t end_ns; /* of the present round */
    uint32_t fast;   /* the present round's fast successes */
    struct slow_period round, period;
};

/* Ends the present round. If it was not slow, returns the period before it; otherwise {0}. */
struct slow_period slow_rounds_end_round(struct slow_rounds *rounds);
/* Adds a slow success to the present round. A fast one only increments `fast`. */
void slow_rounds_add(struct slow_rounds *rounds, struct interval request);

#endif
