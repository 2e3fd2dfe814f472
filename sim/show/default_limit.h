/* Prints the default failover limit, and how to replace it. Without objectives, a green verdict
 * depends on this limit, which is derived from the very timeouts under test. */
#ifndef SIM_SHOW_DEFAULT_LIMIT_H
#define SIM_SHOW_DEFAULT_LIMIT_H

#include "sim/scenario/scenario.h"
#include "sim/show/document.h"
#include "sim/show/light.h"

/* The range of the default limits of several scenarios. {0} is empty. */
struct default_limits {
    uint64_t least_ns, most_ns;
    uint64_t suggested_ns; /* the limit to suggest; if 0, least_ns rounded down */
    bool lacks_clients;    /* some scenario has no clients, and so no waits to limit */
};

/* Adds the scenario's default limit, unless its objectives already limit all failovers or waits. */
void default_limits_add(struct default_limits *limits, const struct scenario *scenario);
/* Prints one sentence about the limits, or nothing if they are empty. */
void default_limits_print(struct default_limits limits, struct doc *doc);
/* Prints the default limit of one scenario if its verdict is green. */
void default_limit_print(const struct scenario *scenario, enum light light, struct doc *doc);

#endif
