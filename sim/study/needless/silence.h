/* Measures how long a scenario's faults stop messages between running nodes. */
#ifndef SIM_STUDY_NEEDLESS_SILENCE_H
#define SIM_STUDY_NEEDLESS_SILENCE_H

#include "sim/scenario/scenario.h"

struct silence_query {
    bool of_brokers; /* watch broker heartbeats instead of the messages between voters */
    uint64_t heartbeat_ns;
    /* Look for a gap between two messages that exceeds the usual gap by more than `above_ns`, and
     * lasts at most `up_to_ns`. */
    uint64_t above_ns, up_to_ns;
};

/* A gap between two messages that a fault made longer than usual. */
struct fault_silence {
    const struct item *fault; /* the fault in effect, or NULL if no such gap was found */
    uint64_t delay_ns;        /* excess over the usual gap between two messages */
};

/* Searches runs with fixed seeds for a gap between messages that a fault caused and that matches
 * the query. Returns that fault and its delay, or {0} if there is none. Crashes are ignored. So are
 * the faults of normal operation (is_everyday_fault), because needless.h estimates the elections
 * that they cause. */
struct fault_silence silence_find(const struct scenario *scenario, struct silence_query query);

#endif
