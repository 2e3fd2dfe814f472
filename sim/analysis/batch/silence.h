/* Measures how long a scenario's faults stop messages between running nodes. */
#ifndef SIM_ANALYSIS_BATCH_SILENCE_H
#define SIM_ANALYSIS_BATCH_SILENCE_H

#include "sim/scenario/scenario.h"

struct silence_query {
    bool of_brokers; /* watch broker heartbeats instead of the messages between voters */
    uint64_t heartbeat_ns;
    uint64_t above_ns, up_to_ns; /* range of delays to look for */
};

struct fault_silence {
    const struct item *item; /* the fault in effect, or NULL if no silence was found */
    uint64_t delay_ns;       /* excess over the usual gap between two messages */
};

/* Searches runs with fixed seeds for a gap between messages whose length is in the query's
 * range. Faults that the estimate of needless elections covers are ignored. */
struct fault_silence silence_find(const struct scenario *scenario, struct silence_query query);

#endif
