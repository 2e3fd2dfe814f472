/* Finds the outages that a scenario hides from a comparison. A leader's stall is an outage once it
 * outlasts a limit that grows with the scenario's timeouts and delays. The yardstick is another
 * scenario, whose limit may be lower; a hidden outage is a stall that exceeds only that limit.
 *
 * This observer emits no record and schedules no event, so a run's trace, metrics and verdict are
 * the same without it. */
#ifndef SIM_OBSERVE_RUN_YARDSTICK_H
#define SIM_OBSERVE_RUN_YARDSTICK_H

#include "sim/cluster/stream.h"

struct hidden_outages {
    uint64_t count, total_ns, longest_ns;
    uint64_t within_duration_ns; /* total_ns without the run's extra time */
};

struct yardstick {
    uint64_t limit_ns;
    uint64_t due_ns;              /* call yardstick_check after each later event */
    uint64_t stalled_ns;          /* when the current hidden outage began, or NS_MAX */
    uint64_t ended_ns;            /* when the last one ended */
    uint64_t duration_ns;         /* the run sets this when it reaches its duration */
    struct hidden_outages hidden; /* complete after yardstick_end_outage at the run's end */
};

/* Call this before health_open. It watches nothing if `other` is NULL or has no lower limit. */
void yardstick_open(struct yardstick *yardstick, const struct cluster_state *cluster,
                    const struct scenario *other);
void yardstick_check(struct yardstick *yardstick, const struct cluster_state *cluster);
/* Counts the current hidden outage, if there is one, up to that time. */
void yardstick_end_outage(struct yardstick *yardstick, uint64_t end_ns);
/* Returns what the value of a whole run's metric would be if the hidden outages counted. */
double with_hidden_outages(const struct hidden_outages *hidden, const char *metric, double value,
                           uint64_t duration_ns);

#endif
