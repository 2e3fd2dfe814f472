/* A green verdict without objectives rests on a limit that comes from the timeouts under test. One
 * sentence tells the user that limit, and how to replace it. */
#ifndef SIM_SHOW_DEFAULT_LIMIT_H
#define SIM_SHOW_DEFAULT_LIMIT_H

#include "sim/scenario/scenario.h"
#include "sim/show/document.h"
#include "sim/show/light.h"

/* The limits of several scenarios. {0} is empty. */
struct default_limits {
    uint64_t least_ns, most_ns;
    uint64_t suggested_ns; /* the objective to suggest; 0: about the least limit */
    bool lacks_clients;    /* some scenario has no waits to limit */
};

/* Ignores a scenario whose objectives limit all failovers or waits. */
void default_limits_add(struct default_limits *limits, const struct scenario *scenario);
/* Prints nothing if they are empty. */
void default_limits_print(struct default_limits limits, struct doc *doc);
/* The same for one scenario, if its verdict is green. */
void default_limit_print(const struct scenario *scenario, enum light light, struct doc *doc);

#endif
