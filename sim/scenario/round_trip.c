#include "sim/scenario/round_trip.h"

#include "sim/base/str.h"

struct round_trip scenario_round_trip(const struct scenario *scenario)
{
    uint64_t latency_ns = 0;
    for (uint32_t i = 0; i < scenario->class_count; i++)
        latency_ns = max_u64(latency_ns, distribution_high(&scenario->classes[i].latency));
    uint64_t one_way_ns = min_u64(latency_ns + distribution_high(&scenario->step_time), NS_MAX / 2);
    uint64_t sync_ns = distribution_high(&scenario->fsync);
    return (struct round_trip){2 * one_way_ns, sync_ns, 2 * one_way_ns + sync_ns};
}

struct round_trip round_trip_max(struct round_trip a, struct round_trip b)
{
    return (struct round_trip){max_u64(a.network_ns, b.network_ns), max_u64(a.sync_ns, b.sync_ns),
                               max_u64(a.total_ns, b.total_ns)};
}

const char *round_trip_and_sync_text(struct round_trip trip)
{
    return str("a round trip takes up to %s%s", str_span(trip.network_ns),
               IF(trip.sync_ns, ", and a disk sync up to %s", str_span(trip.sync_ns)));
}

const struct raft_backend *round_trip_strictest_library(const struct scenario *scenario)
{
    const struct raft_backend *strictest = NULL;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct raft_backend *backend = &scenario->nodes[id].backend;
        if (backend->round_trip_max_ns &&
            (!strictest || backend->round_trip_max_ns < strictest->round_trip_max_ns))
            strictest = backend;
    }
    return strictest;
}

bool round_trip_is_unsupported(const struct scenario *scenario)
{
    const struct raft_backend *library = round_trip_strictest_library(scenario);
    return library && scenario_round_trip(scenario).total_ns > library->round_trip_max_ns;
}

const char *round_trip_limit_text(const struct raft_backend *library)
{
    return IF(library && library->round_trip_max_ns,
              "The library %s supports round trips of up to %s, including a disk sync.",
              str_escaped(library->name), str_span(library->round_trip_max_ns));
}
