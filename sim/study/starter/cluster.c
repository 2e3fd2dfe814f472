#include "raft/membership.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/standbys.h"
#include "sim/scenario/versions.h"
#include "sim/study/starter/described.h"

uint64_t count_spec_voters(const struct cluster_spec *given)
{
    return given->voters
               ? given->voters
               : voters_among((uint32_t)given->nodes, given->setup.options.host.target_voters);
}

uint64_t count_combined_nodes(const struct cluster_spec *given)
{
    return !given->combined ? 0
           : given->mixed   ? given->mixed
                            : min_u64(given->nodes, given->brokers);
}

uint64_t count_all_nodes(const struct cluster_spec *given)
{
    return given->brokers + given->nodes - count_combined_nodes(given) + given->learners;
}

void take_server_version(struct cluster_spec *spec, const cJSON *raft)
{
    const cJSON *version = json_member(raft, VERSION_KEY);
    const char *like = releases_of_raft(raft).like;
    spec->like = like ? preset_find(like) : NULL;
    if (version)
        spec->version = cJSON_IsString(version) ? version->valuestring : json_number(version);
}

const char *elector_name_of(const struct cluster_spec *given)
{
    const char *rules = cJSON_GetStringValue(json_member(given->elector, "rules"));
    return rules ? rules : given->preset->elector ? given->preset->elector : "kraft";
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
    reshaped.voters = shape->voters;
    reshaped.has_listed_zones = false;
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

struct spec_topic *add_to_kind_of_topics(struct cluster_spec *spec, const struct spec_topic *topic)
{
    for (struct spec_topic *kind = spec->topics; kind < spec->topics + spec->topic_count; kind++)
        if (kind->replicas == topic->replicas && kind->min_isr == topic->min_isr &&
            kind->unclean == topic->unclean && kind->flushes == topic->flushes) {
            kind->count += topic->count;
            return kind;
        }
    if (spec->topic_count == SHAPE_TOPICS_MAX)
        return NULL;
    spec->topics[spec->topic_count] = *topic;
    return &spec->topics[spec->topic_count++];
}

const struct spec_topic *find_declared_topic(const struct cluster_spec *given, const char *name)
{
    const struct shape_topic *declared = given->file ? shape_find_topic(given->shape, name) : NULL;
    for (uint32_t i = 0; declared && i < given->topic_count; i++)
        if (given->topics[i].kinds & 1U << (declared - given->shape->topics))
            return &given->topics[i];
    return NULL;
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
