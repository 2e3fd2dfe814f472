/* Samples of how long real processes take to handle a message, to start and to stop. */
#ifndef SIM_LIVE_DRIVER_TIMES_H
#define SIM_LIVE_DRIVER_TIMES_H

#include "sim/base/base.h"

enum process_time {
    /* Handling one message. From a campaign to its win takes one round trip, plus one message
     * handled by the voter and one by the candidate. So this is (that time - round trip) / 2. */
    TIME_STEP,
    TIME_FIRST_START, /* from the launch of a node until its Raft runs */
    TIME_RESTART,     /* from when the scenario lets a node restart until its Raft runs */
    TIME_SHUTDOWN,    /* from SIGTERM, or the end of the hand-over, until the exit */
    PROCESS_TIMES
};
enum { TIME_SAMPLES_MAX = 512 };

/* The first TIME_SAMPLES_MAX samples of each kind. It has no pointers, so it can be sent through a
 * pipe. */
struct process_times {
    struct time_samples {
        uint32_t count;
        uint64_t ns[TIME_SAMPLES_MAX];
    } of[PROCESS_TIMES];
};

void times_add(struct process_times *times, enum process_time kind, uint64_t ns);
void times_merge(struct process_times *all, const struct process_times *more);

#endif
