/* Finds a replica that is slow but stays in the ISR. Each record with acks=all waits for it only
 * briefly, so the run shows no outage. */

#include "sim/explain/partitions.h"

uint32_t slow_replica(const struct explain *explain)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    const struct cluster_state *cluster = explain->cluster;
    uint64_t all_ns = 0;
    uint32_t slowest = 0;
    for (uint32_t id = 1; cluster->brokers && id <= cluster->node_count; id++) {
        all_ns += seen->nodes[id].slow.sum_ns;
        slowest = seen->nodes[id].slow.sum_ns > seen->nodes[slowest].slow.sum_ns ? id : slowest;
    }
    return all_ns >= NS_PER_S && seen->nodes[slowest].slow.sum_ns * 3 >= all_ns * 2 ? slowest : 0;
}

struct lines slow_replica_lines(const struct explain *explain)
{
    struct lines lines = {0};
    uint32_t slow = slow_replica(explain);
    if (!slow)
        return lines;
    const struct slowness *slowness = &explain->watch->brokers.nodes[slow].slow;
    const char *name = name_of(explain, slow);
    lines_add(&lines, name,
              SENTENCES(str("From %s to %s, writes waited for %s, the slowest replica in the ISR.",
                            str_at(slowness->from_ns), str_at(slowness->to_ns), name),
                        str(slowness->leader == slow
                                ? "It was the leader and took %s on average to store a record."
                                : "On average, its next fetch came %s after the leader's reply.",
                            str_span(slowness->sum_ns / slowness->count))));
    lines_add(
        &lines, "settings",
        str("No setting makes a slow replica faster. With acks=all, a write waits for every "
            "replica in the ISR, regardless of %s. %s stays in the ISR as long as it catches up "
            "within %s (%s). Fix its disk or network, or move its replicas to another broker%s.",
            setting_name(explain, "min.insync.replicas", "min_insync_replicas"), name,
            str_duration(explain->page.scenario->elector_options.lag_ns),
            setting_name(explain, "replica.lag.time.max.ms", "elector.replica_lag"),
            setting_name(explain, " (kafka-reassign-partitions.sh)", "")));
    return lines;
}
