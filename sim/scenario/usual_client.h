/* The clients that the standard faults use: each system's usual one, and those of --client. */
#ifndef SIM_SCENARIO_USUAL_CLIENT_H
#define SIM_SCENARIO_USUAL_CLIENT_H

#include <stdint.h>

/* How a client chooses its node. */
enum client_routing { ROUTING_USUAL, ROUTING_ROTATE, ROUTING_ONE, ROUTING_LEADER };
extern const char *const client_routing_names[]; /* ends with NULL */

struct usual_client {
    const char *systems;
    const char *name;
    enum client_routing routing;
    const char *rotation; /* describes how it reaches all nodes, if not by itself; or NULL */
    uint64_t deadline_ns;
    const char *keys; /* its other keys in a scenario, as members of a JSON object */
};

/* Returns a generic client if the preset's own is not known. */
const struct usual_client *usual_client_of(const char *preset);

#endif
