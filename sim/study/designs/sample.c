/* Reads from one run what a cell of the table needs.
 *
 * "Is a design down under this fault?" is decided only here, and checked by
 * tests/drawn/designs_law.py. */
#include <math.h>
#include <string.h>

#include "sim/cluster/brokers/state.h"
#include "sim/observe/judge/witness.h"
#include "sim/observe/measure/repair.h"
#include "sim/study/designs/parts.h"

/* Returns the design's zone of a node. A scenario leaves out empty zones, so its indexes differ. */
static uint32_t zone_of(const struct scenario *scenario, const struct cluster_spec *cluster,
                        uint32_t node)
{
    uint32_t own = scenario->nodes[node].zone;
    for (uint32_t zone = 0; own && zone < cluster->zones.count; zone++)
        if (strcmp(cluster->zones.names[zone], scenario->zones[own - 1].name) == 0)
            return zone;
    return 0;
}

static uint32_t zone_of_client(const struct scenario *scenario, const struct cluster_spec *cluster,
                               uint32_t client)
{
    return zone_of(scenario, cluster, raft_set_next(&scenario->clients[client - 1].near, 0));
}

/* ---- a fault ---- */

/* A wait that is open at the end of a settled run is only a request in flight. */
static bool lasted_until_repair(const struct run *run, const struct outage *outage)
{
    if (outage->ending == ENDED_NEVER)
        return run->account.open != 0;
    return outage_repaired_ns(run->measures, outage) != 0;
}

static bool has_lasting_outage(const struct run *run, uint32_t subjects)
{
    for (struct outage one = {0}; outage_next(run->measures, subjects, &one);)
        if (lasted_until_repair(run, &one))
            return true;
    return false;
}

static bool client_is_down(const struct run *run, uint32_t client)
{
    for (struct outage one = {0};
         outage_next(run->measures, OUTAGES_OF(CLIENT) | WAITS_WITH_PAUSES, &one);)
        if (one.who.number == client && one.who.kind == FLOW_COMMANDS &&
            lasted_until_repair(run, &one))
            return true;
    return false;
}

/* Only a client with a place can be down for its site alone. */
static void sample_raft_clients(const struct run *run, const struct cluster_spec *cluster,
                                struct fault_sample *sample)
{
    const struct scenario *scenario = run->scenario;
    uint32_t down = 0, served = 0;
    bool is_down_anywhere = false;
    for (uint32_t client = 1; client <= scenario->client_count; client++) {
        const struct client_plan *plan = &scenario->clients[client - 1];
        uint32_t zone = plan->placed ? 1U << zone_of_client(scenario, cluster, client) : 0;
        if (plan->kind == CLIENT_READS)
            continue;
        if (client_is_down(run, client)) {
            down |= zone;
            is_down_anywhere |= !zone;
        } else {
            served |= zone;
        }
    }
    if (is_down_anywhere || (down && !(served & ~down))) {
        sample->state = CELL_DOWN;
    } else if (down) {
        sample->state = CELL_SITES_DOWN;
        sample->zones_down = down;
    }
}

/* One partition that takes no writes is enough, also if it holds the offsets of consumer groups.
 *
 * A Java client can redial two dead brokers in turn for minutes (network_client.c), whatever the
 * layout. So if nodes are lost and all partitions work, a client that is stuck only waits. */
static void sample_partitions(const struct run *run, bool loses_nodes, struct fault_sample *sample)
{
    bool stops_producers = false, stops_consumers = false, lacks_offsets = false;
    for (struct outage one = {0};
         outage_next(run->measures, OUTAGES_OF(CLIENT) | OUTAGES_OF(COORDINATOR), &one);) {
        bool is_of_offsets = one.subject == OUTAGE_OF_COORDINATOR;
        /* An idle partition may also wait for a follower that the next write would drop. */
        if (is_of_offsets && !stopwatch_ns(&one.gap->too_few, one.to_ns))
            continue;
        if (!lasted_until_repair(run, &one))
            continue;
        lacks_offsets |= is_of_offsets;
        stops_consumers |= is_of_offsets || one.who.kind == FLOW_CONSUMER;
        stops_producers |= !is_of_offsets && one.who.kind != FLOW_CONSUMER;
    }
    bool stops_client = stops_producers || stops_consumers;
    sample->has_stuck_client = stops_client && loses_nodes && !lacks_offsets &&
                               !has_lasting_outage(run, OUTAGES_OF(PARTITION) | OUTAGES_OF(WRITES) |
                                                            OUTAGES_OF(COORDINATOR));
    if (stops_client && !sample->has_stuck_client) {
        sample->state = CELL_DOWN;
        sample->only_consumers = !stops_producers;
    } else {
        sample->lacks_controller = has_lasting_outage(run, OUTAGES_OF(LEADER));
    }
}

void sample_fault(const struct run *run, const struct design_trial *trial,
                  struct fault_sample *sample)
{
    const struct cluster_spec *cluster = trial->cluster;
    uint32_t harms = run->account.harms;
    memset(sample, 0, sizeof *sample);
    sample->done = true;
    sample->is_unsafe = harms_have(harms, HARM_safety) && !harms_have(harms, HARM_data_lost);
    if (sample->is_unsafe || harms_have(harms, HARM_data_lost)) {
        sample->state = CELL_LOSES_DATA;
        return;
    }
    sample->is_wrong_model = harms_have(harms, HARM_wrong_model);
    sample->state = sample->is_wrong_model ? CELL_UNKNOWN : CELL_SERVES;
    if (sample->is_wrong_model)
        return;
    if (cluster->brokers)
        sample_partitions(run, trial->row->fault.kind != FAULT_STANDARD, sample);
    else
        sample_raft_clients(run, cluster, sample);
    if (sample->state != CELL_SERVES)
        return;
    if (run->verdict == VERDICT_UNDECIDED || run->verdict == VERDICT_NONDETERMINISTIC) {
        sample->state = CELL_UNKNOWN;
        return;
    }
    double seen_ms = run_metric(run, "client.wait_ms");
    double ms = ms_without_repairs(run->measures, "client.wait_ms", seen_ms);
    sample->wait_ms = isfinite(ms) && !sample->has_stuck_client ? ms : seen_ms;
    sample->failed_share = run_metric(run, "client.failed_share");
}

/* ---- write latency ---- */

struct write_watch {
    const struct design_trial *trial;
    uint32_t clients; /* any further ones come from the user's scenario */
    struct bytes *samples;
};

static void observe_write(void *state, const struct cluster_state *cluster,
                          const struct record *record)
{
    const struct write_watch *watch = state;
    const struct cluster_spec *design = watch->trial->cluster;
    uint32_t client, leader = record->node;
    uint64_t sent_ns;
    if (record->kind == RECORD_ACKED) {
        const struct produced *one = produced_at(cluster->brokers, record->value);
        client = one->client;
        sent_ns = one->first_ns;
    } else {
        const struct call *call = witness_call(cluster, record);
        if (record->detail != CALL_OK || call->kind != CALL_COMMAND)
            return;
        client = call->client;
        sent_ns = call_sent_ns(cluster, call);
        leader = cluster_leader(cluster);
    }
    const struct write_sample sample = {zone_of_client(cluster->scenario, design, client),
                                        zone_of(cluster->scenario, design, leader),
                                        record->at_ns - sent_ns};
    bool has_wanted_leader =
        design->brokers || sample.leader_zone == watch->trial->row->fault.instance;
    if (leader && has_wanted_leader && client <= watch->clients)
        bytes_add(watch->samples, &sample, sizeof sample);
}

static void subscribe_to_writes(void *context, const struct cluster_state *cluster)
{
    cluster_subscribe(cluster, KINDS(RECORD_ANSWERED, RECORD_ACKED),
                      (struct subscription){.observe = observe_write, .state = context});
}

void sample_writes(struct run *run, const struct design_trial *trial, uint64_t seed,
                   struct bytes *samples)
{
    const struct scenario *scenario = &trial->row->scenario;
    struct write_watch watch = {trial, (uint32_t)max_u64(scenario->zone_count, 1), samples};
    run_execute(run, scenario, seed,
                &(struct run_options){.subscribe = subscribe_to_writes, .context = &watch});
}
