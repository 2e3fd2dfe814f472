/* Describes what a scenario simulates, for readers of a page who have not seen its file. */
#ifndef SIM_SHOW_SETUP_H
#define SIM_SHOW_SETUP_H

#include "sim/scenario/scenario.h"

/* Each part is "" if the scenario has nothing of the kind. */
struct setup {
    const char *settings, *network, *topics, *clients;
};
struct setup describe_setup(const struct scenario *scenario);

/* Returns the real system and its size, such as "ClickHouse Keeper, 5 nodes". */
const char *describe_system_and_size(const struct scenario *scenario);
/* Returns a remark if all clients stop before a fault begins, so that their wait misses it. */
const char *describe_early_client_stop(const struct scenario *scenario);

#endif
