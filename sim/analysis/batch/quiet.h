/* Derives a "quiet" scenario, which models an ordinary day. It keeps the network, disks, hosts,
 * clients and recurring slowdowns, and drops crashes, outages and operator actions. Every election
 * after the first is therefore needless. */
#ifndef SIM_ANALYSIS_BATCH_QUIET_H
#define SIM_ANALYSIS_BATCH_QUIET_H

#include "sim/scenario/scenario.h"

#define DAY_NS (86400 * NS_PER_S)
enum { DAYS_A_MONTH = 30 };

/* A slow disk gets a client that writes, unless the scenario has one that writes this often. */
#define QUIET_WRITE_GAP_NS (60 * NS_PER_S)

struct quiet_plan {
    uint64_t duration_ns; /* counted from the start of the last node */
    bool standing;        /* keep the items that item_is_everyday accepts */
    bool topics;          /* keep topics even if they cannot slow the voters */
    struct settings changes;
};

/* Returns true for a timeline slowdown that never ends, such as one node's slow disk. */
bool item_is_permanent_slowdown(const struct scenario *scenario, const struct item *item);
/* Does the estimate of needless elections include the item? The estimate covers permanent and
 * recurring slowdowns, and brief recurring cuts. */
bool item_is_everyday(const struct scenario *scenario, const struct item *item);
/* Returns a fault that the estimate omits although it can keep deposing leaders, or NULL. */
const struct item *quiet_omitted_fault(const struct scenario *scenario);
/* Returns the most faults of the item that are in effect at once, ignoring overlaps that are rarer
 * than once in a thousand months. */
uint32_t item_max_overlaps(const struct item *item);
/* Returns the time at which the last node starts. */
uint64_t quiet_started_ns(const struct scenario *scenario);
/* Builds the quiet version of `scenario`. Returns false if the plan's changes are invalid. The
 * caller closes `quiet` either way. */
bool quiet_read(const struct scenario *scenario, const struct quiet_plan *plan,
                struct scenario *quiet);

#endif
