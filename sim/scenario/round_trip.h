/* How long a request and its reply take without faults, and how long a user's library lets them
 * take (raftsim_library.round_trip_max_ns). */
#ifndef SIM_SCENARIO_ROUND_TRIP_H
#define SIM_SCENARIO_ROUND_TRIP_H

#include "sim/scenario/scenario.h"

#define ROUND_TRIP_UNSUPPORTED "a round trip can take longer than the library supports"

struct round_trip {
    uint64_t network_ns; /* the slowest link there and back, and a step at each end */
    uint64_t sync_ns;    /* the slowest disk sync */
    uint64_t total_ns;   /* both, within one scenario: what a library's limit applies to */
};

struct round_trip scenario_round_trip(const struct scenario *scenario);
/* Returns the longer of each time. */
struct round_trip round_trip_max(struct round_trip a, struct round_trip b);
/* Returns "a round trip takes up to 30 ms, and a disk sync up to 4 ms". Omits instant syncs. */
const char *round_trip_and_sync_text(struct round_trip trip);

/* Returns the library that declares the shortest round trip, or NULL if none declares one. */
const struct raft_backend *round_trip_strictest_library(const struct scenario *scenario);
/* Returns true if a round trip and a sync together can take longer than a library declares. */
bool round_trip_is_unsupported(const struct scenario *scenario);
/* Returns a sentence that names the library's limit, or "" if it declares none. */
const char *round_trip_limit_text(const struct raft_backend *library);

#endif
