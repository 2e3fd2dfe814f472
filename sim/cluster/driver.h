/* The interface for running a cluster by other means than simulation, such as on real processes.
 * Call `open`, then `begin`, then `step` until the run is over. */
#ifndef SIM_CLUSTER_DRIVER_H
#define SIM_CLUSTER_DRIVER_H

#include "sim/cluster/state.h"

enum run_end {
    RUN_GOES_ON,
    RUN_DURATION,
    RUN_UNTIL,
    RUN_BROKEN,
    RUN_NOTHING_LEFT,
    RUN_LIMIT,
    RUN_MISSED_TARGET
};

struct driver {
    void *self;
    /* Prepares a run. Observers subscribe between this and `begin`. */
    struct cluster_state *(*open)(void *self, const struct scenario *scenario, uint64_t seed);
    void (*begin)(void *self);
    /* Processes the next event. Any result other than RUN_GOES_ON ends the run. */
    enum run_end (*step)(void *self);
};

#endif
