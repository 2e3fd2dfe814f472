/* The parameters of a live run, apart from the scenario and the seed. */
#ifndef SIM_LIVE_DRIVER_PLAN_H
#define SIM_LIVE_DRIVER_PLAN_H

#include "sim/live/servers/system.h"

struct live_plan {
    const struct server *server;
    const char *data;        /* the folder for the nodes' files; NULL keeps them in memory */
    struct settings changes; /* the changes made to the scenario; see live_add_required_overrides */
    /* If not NULL, this is called with each line that a node prints, or a client (`id` 0). */
    void (*line)(void *context, uint32_t id, const char *line);
    void *context;
    /* If not NULL, the run's clock starts only once the cluster is ready and this returns true. */
    bool (*may_begin)(void *gate);
    void *gate;
};

#endif
