/* Runs a scenario on real processes instead of simulated nodes. The simulator's `struct world`
 * still schedules the scenario's actions and clients, but by the real clock. This folder makes the
 * real processes and links match the world's state, and turns what the processes report into trace
 * events. */
#ifndef SIM_LIVE_DRIVER_LIVE_H
#define SIM_LIVE_DRIVER_LIVE_H

#include "sim/cluster/driver.h"
#include "sim/live/driver/facts.h"
#include "sim/live/driver/plan.h"

struct live;

/* Creates the driver's state for one run. Use it only once per process, because the run moves the
 * process into new namespaces. The scenario must have no live_refusal, and must include the
 * changes from live_add_required_overrides. */
struct live *live_new(const struct live_plan *plan);
/* Returns the open, begin and step callbacks that run the scenario on real processes. They end the
 * run at once after an error or Ctrl-C. */
struct driver live_driver(struct live *live);
/* Kills all processes and returns the run's results, which stay valid until live_free. The results
 * are marked as spoiled if the machine's scheduling delays were too long. */
const struct live_facts *live_finish(struct live *live);
void live_free(struct live *live);

#endif
