/* Explains a failed latency check with the leader's round-trip times to the clients and to a
 * quorum. */

#include "sim/explain/cause.h"

static bool is_latency_metric(const char *metric)
{
    return strs_contain(STRS("command.latency_ms", "read.latency_ms", "read.slowest_ms"), metric);
}

uint32_t find_failed_latency_check(const struct run *run)
{
    uint32_t found = UINT32_MAX;
    for (uint32_t i = 0; i < run->finding_count; i++) {
        const struct expectation_result *finding = &run->findings[i];
        if (finding->held)
            continue;
        if (!finding->bound || !is_latency_metric(finding->expectation->metric) ||
            !finding->got.known)
            return UINT32_MAX;
        found = found == UINT32_MAX ? i : found;
    }
    return found;
}

/* ---- distances, in round trips ---- */

/* The two round trips of a command: from the client to the leader, and from the leader to a
 * quorum. */
struct round_trips {
    uint64_t client_ns, quorum_ns;
};

/* Estimates the client's round-trip time to the leader. Uses the first node that the client runs
 * next to, other than the leader. Without such a node, uses the default link latency. */
static uint64_t client_trip_ns(const struct scenario *scenario, const struct client_plan *client,
                               uint32_t leader)
{
    for (uint32_t id = raft_set_next(&client->near, 0); id; id = raft_set_next(&client->near, id))
        if (id != leader)
            return round_trip_ns(scenario, id, leader);
    return 2 * distribution_median(&scenario->classes[0].latency);
}

static struct round_trips round_trips_of(const struct explain *explain,
                                         const struct client_plan *client, uint32_t leader)
{
    const struct scenario *scenario = explain->page.scenario;
    const struct raft_set *voters = &explain->cluster->members.voters;
    return (struct round_trips){
        .client_ns = client_trip_ns(scenario, client, leader),
        .quorum_ns = quorum_trip_ns(scenario, voters, leader),
    };
}

/* ---- finding the leader ---- */

/* Returns the node that led longest without interruption in a time window of the scenario, and sets
 * *since_ns to when it began to lead. `window` is 1 + an index in scenario->windows, or 0 for the
 * whole run. */
static uint32_t longest_leader_in_window(const struct explain *explain, uint32_t window,
                                         uint64_t *since_ns)
{
    const struct page *page = &explain->page;
    uint64_t low_ns = window ? page->scenario->windows[window - 1].from_ns : 0, longest_ns = 0;
    uint64_t high_ns = window ? page->scenario->windows[window - 1].to_ns : NS_MAX;
    uint32_t found = 0;
    for (uint32_t i = 0; i < page->episode_count; i++) {
        const struct episode *outage = &page->episodes[i];
        uint64_t to_ns = i + 1 < page->episode_count ? page->episodes[i + 1].begin_ns
                                                     : page->report->run->simulated_ns;
        uint64_t from_ns = outage->end_ns > low_ns ? outage->end_ns : low_ns;
        to_ns = to_ns < high_ns ? to_ns : high_ns;
        if (outage->outcome == OUTCOME_OPEN || to_ns <= from_ns || to_ns - from_ns <= longest_ns)
            continue;
        longest_ns = to_ns - from_ns;
        found = outage->leader;
        *since_ns = outage->end_ns;
    }
    return found;
}

/* ---- in words ---- */

static const char *round_trips_text(const struct round_trips *trips)
{
    return str("%s to the clients and %s to a quorum", str_span(trips->client_ns),
               str_span(trips->quorum_ns));
}

const char *latency_text(const struct explain *explain, uint32_t finding_index)
{
    const struct scenario *scenario = explain->page.scenario;
    const struct raft_set *voters = &explain->cluster->members.voters;
    const struct expectation_result *finding = &explain->run->findings[finding_index];
    uint64_t since_ns = 0;
    uint32_t leader = longest_leader_in_window(explain, finding->expectation->window, &since_ns),
             best = leader;
    const struct client_plan *client = scenario->clients;
    if (!leader || !scenario->client_count)
        return "";
    struct round_trips trips = round_trips_of(explain, client, leader), best_trips = trips;
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id)) {
        struct round_trips other = round_trips_of(explain, client, id);
        if (other.client_ns + other.quorum_ns < best_trips.client_ns + best_trips.quorum_ns) {
            best = id;
            best_trips = other;
        }
    }
    uint64_t write_ns =
        distribution_median(&scenario->fsync) * syncs_of_entries(&scenario->nodes[leader].host);
    return SENTENCES(str("%s had been the leader since %s. Its round-trip time is %s.",
                         name_of(explain, leader), str_at(since_ns), round_trips_text(&trips)),
                     IF(best != leader, "From %s it would be %s.", name_of(explain, best),
                        round_trips_text(&best_trips)),
                     IF(write_ns, "Each disk write adds %s.", str_span(write_ns)));
}
