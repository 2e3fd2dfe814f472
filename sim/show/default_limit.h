/* Prints the default time limit for a failover, and how to replace it with an objective. Without
 * objectives, a green verdict (passed, with no harm) depends on this limit, which is derived from
 * the very timeouts under test. */
#ifndef SIM_SHOW_DEFAULT_LIMIT_H
#define SIM_SHOW_DEFAULT_LIMIT_H

#include "sim/scenario/scenario.h"
#include "sim/show/document.h"
#include "sim/show/light.h"
#include "sim/show/results.h"

/* The range of the default limits of several scenarios. {0} is empty. */
struct default_limits {
    uint64_t least_ns, most_ns;
    double wait_ms, failover_ms; /* the longest in the runs, which the suggestion must allow */
    /* some scenario's waits are not known: suggest failover_ms, not client.wait_ms */
    bool lacks_waits;
    const char *more_flags; /* what the suggested objective needs beside it; may be NULL */
};

/* Widens the range `limits` to include the scenario's default failover limit, unless its objectives
 * already limit all failovers or waits. */
void default_limits_add(struct default_limits *limits, const struct scenario *scenario,
                        const struct results *results);
/* Prints one sentence about the limits, or nothing if they are empty. */
void default_limits_print(struct default_limits limits, struct doc *doc);
/* Prints one scenario's default failover limit, but only if its verdict is green (a clean pass). */
void print_default_limit_if_green(const struct scenario *scenario, const struct results *results,
                                  enum light light, struct doc *doc);

#endif
