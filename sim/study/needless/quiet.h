/* Derives a "quiet" scenario, which models an ordinary day. It keeps the network, disks, hosts,
 * clients and recurring slowdowns, and drops crashes, outages and operator actions. Every election
 * after the first is therefore needless. */
#ifndef SIM_STUDY_NEEDLESS_QUIET_H
#define SIM_STUDY_NEEDLESS_QUIET_H

#include "sim/scenario/scenario.h"

#define DAY_NS (86400 * NS_PER_S)
enum { DAYS_A_MONTH = 30 };

/* A slow disk matters only under writes, so a writing client is added unless the scenario has
 * one that writes at least this often. */
#define QUIET_WRITE_GAP_NS (60 * NS_PER_S)

/* Options for building a crash-free ("quiet") copy of a scenario. */
struct quiet_plan {
    uint64_t duration_ns; /* counted from the start of the last node */
    bool standing;        /* also keep permanent slowdowns and brief link cuts */
    /* Always keep the Kafka topics. By default they are dropped, unless their traffic can slow a
     * voter that is also a broker, or the scenario is invalid without them. */
    bool topics;
    struct settings changes;
};

/* Returns true for a timeline fault that slows a node or degrades a link, and never ends, such as
 * one node's slow disk. */
bool is_permanent_degradation(const struct scenario *scenario, const struct item *fault);
/* Returns true if the fault is part of normal operation: a permanent or recurring slowdown, or a
 * brief recurring link cut. The estimate of needless elections includes only such faults. */
bool is_everyday_fault(const struct scenario *scenario, const struct item *fault);
/* The estimate of needless elections leaves out some faults that can depose leaders again and
 * again. Returns the scenario's first such fault, or NULL if it has none. */
const struct item *fault_omitted_from_estimate(const struct scenario *scenario);
/* Returns how many instances of a recurring fault can be active at once, ignoring overlaps that
 * are rarer than once in a thousand months. */
uint32_t fault_max_overlaps(const struct item *fault);
/* Returns the time at which the last node starts. */
uint64_t last_node_start_ns(const struct scenario *scenario);
/* Builds a copy of `scenario` without crashes, outages and operator actions. Returns false if
 * `plan->changes` are invalid. The caller closes `crash_free` either way. */
bool crash_free_scenario_read(const struct scenario *scenario, const struct quiet_plan *plan,
                              struct scenario *crash_free);

#endif
