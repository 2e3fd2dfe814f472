/* Whether a run gets anywhere. A long run may take any number of events; one is stopped only if its
 * simulated time hardly moves, or if its messages multiply. */
#ifndef SIM_OBSERVE_RUN_PACE_H
#define SIM_OBSERVE_RUN_PACE_H

#include "sim/base/base.h"

/* The pace is looked at once in so many events. */
enum { PACE_EVERY = 1 << 16 };

/* A run is stuck if PACE_EVENTS take it less than PACE_LEAST_NS further, and less than half of the
 * way that was left. A healthy cluster of 1,000 nodes takes a few million events a minute. */
#define PACE_EVENTS UINT64_C(50000000)
#define PACE_LEAST_NS (60 * NS_PER_S)
/* A storm: so many events wait at once. */
#define PACE_WAITING_MAX UINT64_C(2000000)

enum pace_kind { PACE_GOOD, PACE_STUCK, PACE_STORM, PACE_QUEUE_FULL };

/* {0} at the start of a run. */
struct pace {
    enum pace_kind kind;
    uint64_t since_events, since_ns; /* where the present PACE_EVENTS began */
};

/* Where a run is. */
struct pace_point {
    uint64_t events, waiting;
    uint64_t now_ns, end_ns;
};

/* Returns false if the run is to be stopped; pace->kind says why. */
bool pace_holds(struct pace *pace, struct pace_point point);
/* Why it was stopped at `now_ns`, for a person. */
void pace_text(const struct pace *pace, uint64_t now_ns, char *text, size_t size);

#endif
