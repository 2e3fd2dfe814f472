#include <inttypes.h>
#include <stdio.h>

#include "raft/membership.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/standbys.h"
#include "sim/study/starter/client.h"
#include "sim/study/starter/described.h"

uint64_t count_spec_voters(const struct cluster_spec *given)
{
    return voters_among((uint32_t)given->nodes, given->setup.options.host.target_voters);
}

bool has_pre_vote_by_default(const struct cluster_spec *given)
{
    return preset_options(given->like ? given->like : given->preset).raft.pre_vote;
}

/* Returns how many voters acknowledge writes, and how many of them a write needs. */
static size_t count_writing_voters(const struct cluster_spec *given, size_t *needed)
{
    size_t voters = (size_t)count_spec_voters(given);
    size_t arbiters = count_voters_with_role(&given->roles, voters, VOTER_ARBITER);
    *needed = quorum_copies(voters, arbiters);
    return voters - arbiters - count_voters_with_role(&given->roles, voters, VOTER_DELAYED);
}

uint64_t count_dispensable_voters(const struct cluster_spec *given)
{
    size_t needed, writing = count_writing_voters(given, &needed);
    size_t may_lead = writing - count_voters_with_role(&given->roles, count_spec_voters(given),
                                                       VOTER_NEVER_LEADS);
    return min_u64(max_u64(writing, needed) - needed, max_u64(may_lead, 1) - 1);
}

const char *describe_majority_writes(const struct cluster_spec *given)
{
    size_t voters = (size_t)count_spec_voters(given);
    size_t needed, writing = count_writing_voters(given, &needed);
    const char *assumed = "Clients are assumed to write with w: \"majority\".";
    if (writing < needed)
        return str("%s That needs %zu members, but only %zu acknowledge%s without a delay, so "
                   "writes stop even without a fault.",
                   assumed, needed, writing, IF(writing == 1, "s"));
    size_t fatal = writing - needed + 1;
    bool delayed = count_voters_with_role(&given->roles, voters, VOTER_DELAYED) > 0;
    return IF(writing < voters && 2 * fatal < voters,
              "%s %s, so writes stop when %zu of the other %zu voters %s down, even if a primary "
              "is elected.",
              assumed,
              delayed ? "A delayed member acknowledges no write in time"
                      : "An arbiter acknowledges no write",
              fatal, writing, fatal == 1 ? "is" : "are");
}

/* Returns the zones that `given` uses, and others if it uses fewer than three. Each has room for
 * any number of nodes, so that they fill evenly. */
static struct zone_counts room_in_reference_zones(const struct cluster_spec *given)
{
    struct zone_counts room = {.length = (uint32_t)max_u64(given->zones.count, 3)};
    uint64_t used = 0;
    for (uint64_t zone = 0; zone < given->zones.count; zone++)
        used += !zone_is_empty(given, zone);
    for (uint64_t zone = 0; zone < room.length; zone++)
        if (!zone_is_empty(given, zone) || used++ < 3)
            room.of[zone] = UINT16_MAX;
    return room;
}

struct cluster_spec reference_cluster_for(const struct cluster_spec *given)
{
    struct cluster_spec reference = {
        .preset = given->preset,
        .version = given->version,
        .like = given->like,
        .nodes = max_u64(given->nodes, 3),
        .zones = {.shortest_ns = SPEC_DEFAULT_RTT_NS, .longest_ns = SPEC_DEFAULT_RTT_NS},
        .setup.options = preset_options(given->preset),
        .flags = "",
    };
    reference.setup.options.raft.pre_vote = has_pre_vote_by_default(given);
    if (given->zones.count)
        zones_set_count(&reference.zones, max_u64(given->zones.count, 3));
    if (has_counts_per_zone(given))
        reference.nodes_per_zone = reference.brokers_per_zone = room_in_reference_zones(given);
    while (2 * count_voters_in_zone(&reference, zone_with_most_voters(&reference)) >=
           count_spec_voters(&reference))
        reference.nodes++;
    if (given->brokers) {
        reference.brokers = max_u64(given->brokers, 3);
        reference.replicas = reference.offsets_replicas = 3;
        reference.min_isr = 2;
        reference.combined = given->combined;
    }
    /* Controllers and brokers may have been in different zones, and each zone's fault must apply.
     */
    for (uint64_t zone = 0; given->brokers && zone < given->zones.count; zone++)
        while (zone_is_empty(&reference, zone) && !zone_is_empty(given, zone))
            reference.brokers++;
    return reference;
}

bool cluster_lacks_redundancy(const struct cluster_spec *given)
{
    const struct cluster_spec reference = reference_cluster_for(given);
    return given->nodes < reference.nodes ||
           count_dispensable_voters(given) < count_dispensable_voters(&reference) ||
           given->brokers < reference.brokers || given->replicas < reference.replicas ||
           given->offsets_replicas < reference.offsets_replicas;
}

struct cluster_spec cluster_with_sizes_of(const struct cluster_spec *given,
                                          const struct cluster_spec *shape)
{
    struct cluster_spec reshaped = *given;
    reshaped.nodes = shape->nodes;
    reshaped.nodes_per_zone = shape->nodes_per_zone;
    reshaped.brokers_per_zone = shape->brokers_per_zone;
    reshaped.roles = shape->roles;
    reshaped.brokers = shape->brokers;
    reshaped.replicas = shape->replicas;
    reshaped.min_isr = shape->min_isr;
    reshaped.offsets_replicas = shape->offsets_replicas;
    reshaped.topic_count = 0;
    measure_zones_in_use(&reshaped);
    return reshaped;
}

struct cluster_spec cluster_with_topic(const struct cluster_spec *given,
                                       const struct spec_topic *topic)
{
    struct cluster_spec changed = *given;
    if (topic) {
        changed.replicas = topic->replicas;
        changed.min_isr = topic->min_isr;
        changed.topic = topic->options ? topic->options : given->topic;
        /* Without a line, the scenario states both values, even if it follows the file. */
        changed.origins[SPEC_REPLICAS].line = changed.origins[SPEC_MIN_ISR].line = 0;
    }
    return changed;
}

struct cluster_spec cluster_with_settings_of(const struct cluster_spec *given,
                                             const struct cluster_spec *other)
{
    struct cluster_spec changed = *given;
    changed.preset = other->preset;
    changed.version = other->version;
    changed.like = other->like;
    changed.setup = other->setup;
    changed.topic = other->topic;
    changed.elector = other->elector;
    changed.clients = other->clients;
    changed.settings_source = other->settings_source;
    return changed;
}

static const char *describe_zones(const struct zones *zones)
{
    struct strs names = {0};
    for (uint64_t zone = 0; zone < zones->count; zone++)
        strs_add(&names, zones->names[zone]);
    return names.count ? strs_join(names, ", ") : "none";
}

static const char *describe_round_trip(const struct cluster_spec *given)
{
    const struct zones *zones = &given->zones;
    return str(
        "%s%s",
        IF(zones->shortest_ns < zones->longest_ns, "%s to ", str_duration(zones->shortest_ns)),
        given->rtt ? "as measured" : str_duration(zones->longest_ns));
}

/* Returns how the timers differ from the preset's, or "the defaults of PRESET". */
static const char *describe_timers(const struct cluster_spec *given)
{
    const char *changes =
        given->origins[SPEC_TIMERS].kind == SPEC_ASSUMED
            ? ""
            : system_describe_changes(given->preset->name, NULL, &given->setup.options);
    return *changes ? changes : str("the defaults of %s", given->preset->name);
}

static const char *storage_text(const struct cluster_spec *given)
{
    if (!given->voters_lose_disks)
        return given->brokers_lose_disks ? "ephemeral on brokers" : "persistent";
    return given->brokers && !given->brokers_lose_disks ? "ephemeral on controllers" : "ephemeral";
}

static const char *describe_shared_failures(const struct cluster_spec *given)
{
    uint64_t voters = given->voters_together, brokers = given->brokers_together;
    const char *together = JOIN(" or ", voters > 1 ? str_counted(voters, "voter") : "",
                                brokers > 1 ? str_counted(brokers, "broker") : "");
    return *together ? together : "1";
}

const char *describe_spec_roles(const struct cluster_spec *given)
{
    if (!given->source)
        return describe_voter_roles(&given->roles, given->nodes);
    struct strs roles = {0};
    for (uint64_t i = 0; i < min_u64(given->nodes, VOTER_ROLES_MAX); i++) {
        const cJSON *name = json_member(given->source->names, str("n%" PRIu64, i + 1));
        if (name && given->roles.of[i] != VOTER_PLAIN)
            strs_add(&roles, str("%s %s", name->valuestring,
                                 given->roles.of[i] == VOTER_ARBITER   ? "is an arbiter"
                                 : given->roles.of[i] == VOTER_DELAYED ? "is delayed"
                                                                       : "never leads"));
    }
    return strs_join(roles, ", ");
}

size_t list_spec_properties(const struct cluster_spec *given,
                            struct spec_value properties[SPEC_PROPERTIES])
{
    const char *roles = describe_spec_roles(given);
    struct {
        const char *name, *value;
        uint64_t number;
    } all[SPEC_PROPERTIES] = {
        [SPEC_VOTERS] = {given->brokers ? "controllers" : "voters", .number = given->nodes},
        [SPEC_BROKERS] = {"brokers", .number = given->brokers},
        [SPEC_REPLICAS] = {"replicas", .number = given->replicas},
        [SPEC_MIN_ISR] = {"min ISR", .number = given->min_isr},
        [SPEC_OFFSETS_REPLICAS] = {"offsets replicas", .number = given->offsets_replicas},
        [SPEC_ZONES] = {"zones", .value = describe_zones(&given->zones)},
        [SPEC_STORAGE] = {"disks", .value = storage_text(given)},
        [SPEC_TOGETHER] = {"down at once", .value = describe_shared_failures(given)},
        [SPEC_RTT] = {"round trip", .value = describe_round_trip(given)},
        [SPEC_DISK] = {"disk sync", .value = given->fsync ? "as measured" : "1 to 4 ms"},
        [SPEC_TIMERS] = {"timers", .value = describe_timers(given)},
        [SPEC_CLIENT] = {"client", .value = describe_client(given)},
        [SPEC_ROLES] = {"roles", .value = *roles ? roles : NULL},
    };
    if (given->source)
        all[SPEC_DISK].value = given->source->disk;
    if (has_counts_per_zone(given)) {
        all[SPEC_VOTERS].value = describe_counts_per_zone(given, SPEC_VOTERS);
        all[SPEC_BROKERS].value =
            given->brokers ? describe_counts_per_zone(given, SPEC_BROKERS) : NULL;
    }
    if (given->elector && given->origins[SPEC_TIMERS].kind == SPEC_ASSUMED)
        all[SPEC_TIMERS].name = "other timers";
    if (count_spec_voters(given) < given->nodes)
        all[SPEC_VOTERS].name = "voters and stand-bys";
    if (given->combined && given->nodes <= given->brokers)
        all[SPEC_VOTERS].name = "combined controllers";
    size_t count = 0;
    for (enum spec_property i = 0; i < SPEC_PROPERTIES; i++) {
        const char *value = all[i].value;
        if (!value && all[i].number)
            value = str("%" PRIu64, all[i].number);
        if (!value)
            continue;
        struct spec_value *fact = &properties[count++];
        *fact = (struct spec_value){i, all[i].name, .origin = given->origins[i]};
        sentence_copy(fact->value, value);
    }
    return count;
}

const char *spec_origin_text(const struct spec_origin *origin)
{
    const struct shape_count *fact = origin->unclear;
    const char *place = str("%s%s", origin->kind == SPEC_ASSUMED ? "assumed" : origin->source,
                            IF(origin->line, ":%u", origin->line));
    if (!fact)
        return str_escaped(place);
    return str_escaped(str("%s: %s (%s%s%u) %s", place, fact->key, fact->file,
                           *fact->file ? ":" : "line ", fact->line,
                           fact->state == SHAPE_AT_LEAST ? "gives only a lower bound" : fact->why));
}
