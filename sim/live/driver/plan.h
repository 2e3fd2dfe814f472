/* What a live run is given. */
#ifndef SIM_LIVE_DRIVER_PLAN_H
#define SIM_LIVE_DRIVER_PLAN_H

#include "sim/live/servers/system.h"

struct live_plan {
    const struct server *server;
    const char *data;        /* see struct lab_plan */
    struct settings changes; /* that live made to the scenario; see live_changes */
    /* Gets each line that a node prints; or NULL. */
    void (*line)(void *context, uint32_t id, const char *line);
    void *context;
    /* Once the cluster is warm, time 0 waits until this returns true; or NULL. */
    bool (*may_begin)(void *gate);
    void *gate;
};

#endif
