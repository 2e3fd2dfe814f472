/* Detects runs that make no progress. A long run may take any number of events. It is stopped only
 * if its simulated time hardly advances, or if its messages multiply. */
#ifndef SIM_OBSERVE_RUN_PACE_H
#define SIM_OBSERVE_RUN_PACE_H

#include "sim/base/base.h"

/* The number of events between two progress checks. */
enum { PACE_EVERY = 1 << 16 };

/* A run counts as stuck if PACE_EVENTS events advance the simulated time by less than
 * PACE_LEAST_NS, and by less than half of the remaining time. For comparison, a healthy cluster of
 * 1,000 nodes needs a few million events per minute. */
#define PACE_EVENTS UINT64_C(50000000)
#define PACE_LEAST_NS (60 * NS_PER_S)
/* Stop a run that has more pending events than this: its messages are multiplying without bound. */
#define PACE_WAITING_MAX UINT64_C(2000000)

enum pace_kind { PACE_GOOD, PACE_STUCK, PACE_STORM, PACE_QUEUE_FULL };

/* The state of the progress check. Zero it at the start of a run. */
struct pace {
    enum pace_kind kind;
    uint64_t since_events, since_ns; /* start of the current batch of PACE_EVENTS events */
};

/* A snapshot of a run's progress. */
struct pace_point {
    uint64_t events, waiting; /* the number of events processed so far, and still queued */
    uint64_t now_ns, end_ns;  /* the simulated time, and the time at which the run will end */
};

/* Returns false if the run must be stopped because simulated time hardly advances or events pile
 * up, and sets pace->kind to the reason. */
bool pace_is_acceptable(struct pace *pace, struct pace_point point);
/* Returns the message that explains why the run was stopped at `now_ns`. */
const char *pace_describe_stop_reason(const struct pace *pace, uint64_t now_ns);

#endif
