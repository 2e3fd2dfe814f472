/* A scenario on real processes: the second driver beside the simulation. The world still times the
 * scenario's actions and clients, now by the real clock. This folder does to processes and links
 * what the world wants, and turns what the processes report into records. */
#ifndef SIM_LIVE_DRIVER_LIVE_H
#define SIM_LIVE_DRIVER_LIVE_H

#include "sim/cluster/driver.h"
#include "sim/live/driver/facts.h"
#include "sim/live/driver/plan.h"

struct live;

/* For one run, and once in a process: it moves the process into namespaces of its own. The scenario
 * must have passed live_accepts and have the changes of live_changes. */
struct live *live_new(const struct live_plan *plan);
/* If the driver cannot go on, or Ctrl-C is pressed, it ends the run at once. */
struct driver live_driver(struct live *live);
/* Kills all processes. The facts and the driver's state last until live_free. */
const struct live_facts *live_finish(struct live *live);
void live_free(struct live *live);

#endif
