/* Measures for how long a scenario's faults keep running nodes from hearing each other. */
#ifndef SIM_ANALYSIS_BATCH_SILENCE_H
#define SIM_ANALYSIS_BATCH_SILENCE_H

#include "sim/scenario/scenario.h"

struct silence_query {
    bool of_brokers; /* their heartbeats count, instead of the messages between voters */
    uint64_t heartbeat_ns;
    uint64_t above_ns, up_to_ns; /* the delays to look for */
};

struct fault_silence {
    const struct item *item; /* the fault in effect; NULL: no such silence was found */
    uint64_t delay_ns;       /* beyond the usual gap between two messages */
};

/* Searches the runs of fixed seeds. Faults that the estimate of needless elections covers are
 * ignored. */
struct fault_silence silence_find(const struct scenario *scenario, struct silence_query query);

#endif
