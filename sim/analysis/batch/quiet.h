/* A scenario on an ordinary day: its network, disks, hosts and clients and the slowdowns of its
 * chaos, without its crashes, outages and operations. Every election after the first is
 * unnecessary.
 */
#ifndef SIM_ANALYSIS_BATCH_QUIET_H
#define SIM_ANALYSIS_BATCH_QUIET_H

#include "sim/scenario/scenario.h"

#define DAY_NS (86400 * NS_PER_S)
enum { DAYS_A_MONTH = 30 };

/* A slow disk gets a client that writes, unless the scenario has one that writes this often. */
#define QUIET_WRITE_GAP_NS (60 * NS_PER_S)

struct quiet_plan {
    uint64_t duration_ns; /* after the last node has started */
    bool standing;        /* keep the items that item_is_everyday accepts */
    bool topics;          /* topics stay even if they cannot slow the voters */
    struct settings changes;
};

/* Is it a slowdown of the timeline that never ends, such as one node's slow disk? */
bool item_is_standing(const struct scenario *scenario, const struct item *item);
/* Does the estimate of needless elections include the item? The estimate covers permanent and
 * recurring slowdowns, and brief recurring cuts. */
bool item_is_everyday(const struct scenario *scenario, const struct item *item);
/* Returns a fault that the estimate omits although it can keep deposing leaders, or NULL. */
const struct item *quiet_left_out(const struct scenario *scenario);
/* How many faults of the item are ever in effect at once, short of once in a thousand months. */
uint32_t item_overlaps(const struct item *item);
/* When the last node starts. */
uint64_t quiet_started_ns(const struct scenario *scenario);
/* False: the changes are refused. The caller closes `quiet` either way. */
bool quiet_read(const struct scenario *scenario, const struct quiet_plan *plan,
                struct scenario *quiet);

#endif
