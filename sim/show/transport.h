/* Describes a scenario's network transport, and warns where its results may be unrealistic. */
#ifndef SIM_SHOW_TRANSPORT_H
#define SIM_SHOW_TRANSPORT_H

#include "sim/base/str.h"
#include "sim/scenario/scenario.h"
#include "sim/show/document.h"

/* Returns the transport settings that the scenario has, such as "tcp (connections like etcd),
 * bandwidth 10 Mbit/s". */
const char *transport_text(const struct scenario *scenario);
/* Returns the bandwidth of the slowest link or interface in bits per second, or 0 if unlimited. */
uint64_t least_bandwidth(const struct scenario *scenario);
/* Returns the tighter of two limits, where 0 means no limit. */
uint64_t min_nonzero(uint64_t a, uint64_t b);
/* Returns a warning if the scenario can stall TCP connections, and some versions of its system
 * reconnect more slowly than simulated. `flag` is the command's flag for changing a setting, such
 * as "--set", or "" to name only the key. */
const char *slow_reconnect_warning(const struct scenario *scenario, const char *flag);
/* Prints that warning as a paragraph. */
void print_slow_reconnect_warning(const struct scenario *scenario, const char *label, size_t column,
                                  struct doc *doc);

/* If the scenario stops each run as soon as its failover is over, returns a warning that later
 * events were not measured. */
const char *early_stop_warning(const struct scenario *scenario);

#endif
