/* Names the remedy for each kind of fault, and proposes to remove standing conditions: slow disks,
 * CPUs and links, and clocks that drift. */
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/explain/advice/fix.h"
#include "sim/scenario/system_tools.h"

/* etcd's documentation asks for syncs within 10 ms. */
#define FAST_WRITE_NS (10 * NS_PER_MS)
#define FAST_STEP_NS (NS_PER_MS / 10)

/* The kinds of infrastructure that a fault can affect. */
enum part {
    DISKS,
    DISK_SPACE,
    DURABLE_DISKS,
    CPU,
    STATE_MACHINES,
    CLOCKS,
    CLIENT_LINKS,
    LINKS,
    DISTANCE,
    NO_PART
};

static const struct fix_kind kinds[] = {
    [DISKS] =
        {EFFORT_DISKS, REMOVES_FAULTS,
         "Use faster, healthy disks: every write must finish well within the election timeout",
         .price = "you may need new disks, or to move other I/O elsewhere"},
    [DISK_SPACE] = {.does = "Keep the disks from filling up"},
    [DURABLE_DISKS] = {.does = "Use disks that report a write as durable only when it is: keep "
                               "fsync on, and avoid write caches that have no battery"},
    [CPU] = {EFFORT_MACHINES, REMOVES_FAULTS,
             .does = "Give the servers enough CPU and memory: avoid long pauses, such as those "
                     "caused by garbage collection or VM snapshots"},
    [STATE_MACHINES] = {.does = "Keep the state machine from stalling: look for maintenance, log "
                                "replay or large requests that block it"},
    [CLOCKS] = {EFFORT_MACHINES, REMOVES_FAULTS,
                .does = "Keep the clocks from jumping and drifting"},
    [CLIENT_LINKS] = {.does = "Fix the path from clients to servers: check load balancers, "
                              "firewalls and advertised addresses"},
    [LINKS] = {EFFORT_NETWORK, REMOVES_FAULTS,
               .does = "Fix the network: all servers must reach each other in both directions, "
                       "without long delays"},
    [DISTANCE] = {EFFORT_SERVERS, REMOVES_FAULTS, "Move the servers closer together",
                  .price = "you need other sites or a faster network"},
};

/* Returns true if the timeline entry's fault affects only messages to and from clients. */
static bool hits_only_clients(const struct item *entry)
{
    const uint64_t of_clients = RAFT_MSGS_OF_CLIENT | RAFT_MSGS_TO_CLIENT;
    return !fault_hits_message_kinds(
        &(struct deed){.action = entry->action, .params = entry->params}, ~of_clients);
}

/* Returns true if the timeline entry's fault ends at some point. Checks the actual end if the fault
 * fired, because a heal action can end a fault that has no duration. */
static bool is_fault_temporary(const struct fixes *fixes, const struct item *entry)
{
    const struct fault_query query = {.item = (uint32_t)(entry - fixes->scenario->items) + 1};
    const struct deed *fault = fault_next(fixes->run->cluster, &query, NULL);
    return fault ? fault_end_ns(fault) < NS_MAX : entry->for_given;
}

/* Returns the kind of infrastructure (disks, CPU, links, ...) that a timeline entry's fault
 * affects. A permanent delay counts as distance between servers, not as a network fault. */
static enum part infrastructure_affected_by(const struct fixes *fixes, const struct item *entry)
{
    const struct action *action = entry->action;
    if (hits_only_clients(entry))
        return CLIENT_LINKS;
    if (action_does(action, EFFECT(DELAYS)) && !is_fault_temporary(fixes, entry))
        return DISTANCE;
    if (action_does(action, EFFECT(STALLS_APPLY)))
        return STATE_MACHINES;
    if (action_does(action, EFFECT(CHANGES_CLOCK)))
        return CLOCKS;
    if (action->cause == CAUSE_DISK)
        return action_does(action, EFFECT(FAKES_DURABILITY)) ? DURABLE_DISKS
               : action_does(action, EFFECT(FAILS_WRITES))   ? DISK_SPACE
                                                             : DISKS;
    if (action->cause == CAUSE_PAUSE || action_does(action, EFFECT(SILENCES_BROKER)))
        return CPU;
    const uint32_t links = CAUSE_BIT(LINK) | CAUSE_BIT(ISOLATE) | CAUSE_BIT(PARTITION);
    return links >> action->cause & 1 ? LINKS : NO_PART;
}

bool has_obvious_remedy(const struct fixes *fixes, const struct item *entry)
{
    return infrastructure_affected_by(fixes, entry) == LINKS &&
           !action_does(entry->action, EFFECT(BLOCKS_DIALS));
}

const char *fault_remedy(const struct fixes *fixes, const struct item *entry)
{
    enum part part = infrastructure_affected_by(fixes, entry);
    if (part == LINKS && !has_obvious_remedy(fixes, entry))
        return "Fix the network, including firewalls and DNS";
    if (part == STATE_MACHINES && system_commands(system_of(fixes->scenario)).defragments)
        return "Keep the state machine from stalling, and defragment only followers that serve no "
               "clients";
    return part == NO_PART ? NULL : fix_instruction(&(struct fix){.does = kinds[part].does});
}

/* ---- permanent conditions ---- */

/* Returns true if the delay's high end is at least a quarter of the election timeout. */
static bool is_delay_slow(const struct fixes *fixes, const struct distribution *delay)
{
    return distribution_high(delay) * 4 >= min_election_timeout_ns(fixes->options);
}

/* Returns true if the delay is slow only occasionally, as on a shared disk or link. */
static bool has_spikes(const struct fixes *fixes, const struct distribution *delay)
{
    return is_delay_slow(fixes, delay) &&
           distribution_median(delay) * 10 <= min_election_timeout_ns(fixes->options) &&
           distribution_median(delay) * 10 < distribution_high(delay);
}

static struct short_text rounded_duration(uint64_t ns)
{
    return duration_write(round_near(ns, 2));
}

/* Sets the cause that the fix removes, such as "slow disk writes (median 2 s)". A run may never
 * draw the delay's high end, so that is not named. */
static void name_slowness_as_cause(const struct fixes *fixes, struct fix *fix, const char *what,
                                   const struct distribution *delay)
{
    fix->condition = has_spikes(fixes, delay)
                         ? str("occasional slow %s", what)
                         : str("slow %s (median %s)", what,
                               str_duration(round_near(distribution_median(delay), 2)));
}

static void propose_faster_disks(struct fixes *fixes)
{
    const struct distribution *fsync = &fixes->scenario->fsync;
    struct fix *fix = fix_add(fixes, &kinds[DISKS]);
    /* Some leaders (hashicorp/raft) cannot apply entries, and so cannot reply to clients, while
     * they write their log. Back-to-back writes then add up to a long delay, so propose a faster
     * disk even if no single write is slow. */
    bool adds_up = fixes->scenario->nodes[1].host.applies_between_writes &&
                   distribution_median(fsync) > FAST_COMMIT_NS / 2;
    if (!is_delay_slow(fixes, fsync) && !adds_up)
        return;
    uint64_t fast_ns = min_u64(min_election_timeout_ns(fixes->options) / 10, FAST_WRITE_NS);
    fix_set(fix, "disk.fsync=%s",
            rounded_duration(has_spikes(fixes, fsync) ? distribution_median(fsync) : fast_ns).text);
    name_slowness_as_cause(fixes, fix, "disk writes", fsync);
    if (has_spikes(fixes, fsync))
        fix->does = "Give the Raft log a dedicated, faster disk: write latency must not spike";
}

static void propose_better_cpus_and_clocks(struct fixes *fixes)
{
    const struct scenario *scenario = fixes->scenario;
    struct fix *fix = fix_add(fixes, &kinds[CPU]);
    /* A leader runs one processing step per message, and the steps add up. So a step counts as slow
     * if it can take 1 % of the election timeout or more. */
    if (distribution_high(&scenario->step_time) * 100 >= min_election_timeout_ns(fixes->options)) {
        fix_set(fix, "cluster.step=%s", duration_write(FAST_STEP_NS).text);
        name_slowness_as_cause(fixes, fix, "processing steps", &scenario->step_time);
    }
    fix = fix_add(fixes, &kinds[CLOCKS]);
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].drift_ppm) {
            fix_set(fix, "clock%s.drift_ppm=0", path_key(scenario->nodes[id].name));
            fix->condition = "clock drift";
        }
}

/* Makes the fix lower the latency that one rule of the network sets, if it is slow. The fix for
 * LINKS removes spikes, and the one for DISTANCE shortens a latency that is always long. */
static void lower_latency(const struct fixes *fixes, struct fix *fix, const char *path,
                          const cJSON *key)
{
    /* Read the rule's latency by making it the default of a copy of the scenario. */
    bool is_rtt = strcmp(key->string, "rtt") == 0;
    struct trial_variant as_default = {0};
    struct scenario copy = {0};
    variant_add_override(&as_default, "network.%s=%s", key->string, json_str(key));
    if (apply_variant(&as_default, fixes->scenario, &copy)) {
        const struct distribution *latency = &copy.classes[0].latency;
        bool spikes = has_spikes(fixes, latency);
        uint64_t ns =
            spikes ? distribution_median(latency) : min_election_timeout_ns(fixes->options) / 100;
        if (is_delay_slow(fixes, latency) && (spikes || fix->kind == &kinds[DISTANCE]))
            fix_set(fix, "%s.%s=%s", path, key->string,
                    rounded_duration(is_rtt ? 2 * ns : ns).text);
    }
    scenario_close(&copy);
}

static void override_rule(const struct fixes *fixes, struct fix *fix, const char *path,
                          const cJSON *key, const char *value)
{
    if (key && value)
        fix_set(fix, "%s.%s=%s", path, key->string, value);
    else if (key)
        lower_latency(fixes, fix, path, key);
}

/* Overrides `key` everywhere that the scenario's "network" object sets it: at the top level, and in
 * the entries of "links" and "interfaces". For a latency, `value` is NULL (see lower_latency). */
static void override_network_key(const struct fixes *fixes, struct fix *fix, const char *key,
                                 const char *value)
{
    static const char *const lists[] = {"links", "interfaces"};
    const cJSON *network = json_member(fixes->tree, "network");
    override_rule(fixes, fix, "network", json_member(network, key), value);
    for (size_t i = 0; i < countof(lists); i++) {
        const cJSON *list = json_member(network, lists[i]);
        uint32_t position = 0;
        for (const cJSON *rule = list ? list->child : NULL; rule; rule = rule->next, position++)
            override_rule(fixes, fix, str("network.%s[%u]", lists[i], position),
                          json_member(rule, key), value);
    }
}

/* Makes the fix speed up the slow links, and names the `slowest` latency as the cause. */
static void override_network_latency(const struct fixes *fixes, struct fix *fix,
                                     const struct distribution *slowest)
{
    override_network_key(fixes, fix, "latency", NULL);
    override_network_key(fixes, fix, "rtt", NULL);
    name_slowness_as_cause(fixes, fix, "messages", slowest);
}

/* Proposes three fixes: removing packet loss and latency spikes; more bandwidth; and
 * moving the servers closer together. */
static void propose_network_fixes(struct fixes *fixes)
{
    static const struct fix_kind wider = {
        EFFORT_NETWORK, REMOVES_FAULTS,
        "Provide more bandwidth, or send less at once: heartbeats and snapshots must not queue "
        "behind other data",
        .condition = "limited bandwidth"};
    const struct scenario *scenario = fixes->scenario;
    const struct distribution *slowest = &scenario->classes[0].latency;
    uint64_t loss = 0;
    for (uint32_t i = 0; i < scenario->class_count; i++) {
        const struct link_class *class = &scenario->classes[i];
        loss = max_u64(loss, class->loss);
        if (distribution_high(&class->latency) > distribution_high(slowest))
            slowest = &class->latency;
    }
    struct fix *fix = fix_add(fixes, &kinds[LINKS]);
    if (loss >= UINT64_MAX / 101) { /* a loss of about 1 % or more counts as a fault */
        override_network_key(fixes, fix, "loss", "0");
        fix->condition =
            str("%s %% packet loss", short_number(100 * probability_number(loss), 1).text);
    }
    if (has_spikes(fixes, slowest))
        override_network_latency(fixes, fix, slowest);
    override_network_key(fixes, fix_add(fixes, &wider), "bandwidth", "10Gbit/s");
    fix = fix_add(fixes, &kinds[DISTANCE]);
    if (is_delay_slow(fixes, slowest) && !has_spikes(fixes, slowest))
        override_network_latency(fixes, fix, slowest);
}

/* A server with a stable address still restarts, and the restart may be the whole problem. */
static void propose_stable_addresses(struct fixes *fixes)
{
    static const struct fix_kind stable = {
        EFFORT_NETWORK,
        .does = "Give the servers stable addresses: peers can then reach a restarted server"};
    const struct scenario *scenario = fixes->scenario;
    struct fix *fix = fix_add(fixes, &stable);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *entry = &scenario->items[i];
        if (!action_does(entry->action, EFFECT(CHANGES_ADDRESS)))
            continue;
        fix_set(fix, "%s.do=crash", timeline_entry_path(scenario, entry));
        fix_set(fix, "%s.for=1ms", timeline_entry_path(scenario, entry));
    }
}

void propose_fault_removals(struct fixes *fixes)
{
    propose_faster_disks(fixes);
    propose_better_cpus_and_clocks(fixes);
    propose_network_fixes(fixes);
    propose_stable_addresses(fixes);
}
