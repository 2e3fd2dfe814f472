/* Samples of how long real processes take to step, start and stop. */
#ifndef SIM_LIVE_DRIVER_TIMES_H
#define SIM_LIVE_DRIVER_TIMES_H

#include "sim/base/base.h"

enum process_time {
    TIME_STEP,        /* half of a round of votes, less the network's delay */
    TIME_FIRST_START, /* from the launch until its Raft runs */
    TIME_RESTART,     /* the same, from when the scenario let it start again */
    TIME_SHUTDOWN,    /* from SIGTERM, or the end of its hand-over, until it has exited */
    PROCESS_TIMES
};
enum { TIME_SAMPLES_MAX = 512 };

/* A plain value, so that a pipe can carry it. It keeps the first samples of each kind. */
struct process_times {
    struct time_samples {
        uint32_t count;
        uint64_t ns[TIME_SAMPLES_MAX];
    } of[PROCESS_TIMES];
};

void times_add(struct process_times *times, enum process_time kind, uint64_t ns);
void times_merge(struct process_times *all, const struct process_times *more);

#endif
