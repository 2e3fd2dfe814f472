#include "sim/study/starter/described.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/versions.h"

/* The state of describing one scenario. */
struct describing {
    struct described_cluster *cluster;
    const struct scenario *scenario;
    struct spec_origin origin;
    struct raft_set voters;  /* including stand-bys */
    struct raft_set brokers; /* empty for a cluster of Raft alone */
    struct raft_set unused;  /* spare nodes, which only the scenario's own timeline adds */
    struct error *error;
};

static bool refuse_key_of(const struct describing *at, const char *key, const char *sentence)
{
    at->cluster->refused_key = key;
    return refuse(at->error, "%s", sentence);
}

static const cJSON *source_key(const struct describing *at, const char *key)
{
    return json_member(at->cluster->source.keys, key);
}

/* ---- members ---- */

static bool has_brokers(const struct scenario *scenario, const struct preset *preset)
{
    const struct raft_set *learners = &scenario->members.learners;
    return scenario->layout.topic_count || (preset->elector && raft_set_count(learners));
}

static bool sort_nodes(struct describing *at)
{
    const struct scenario *scenario = at->scenario;
    bool with_brokers = has_brokers(scenario, at->cluster->spec.preset);
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        bool votes = raft_set_has(&scenario->members.voters, id);
        bool is_present = votes || node->start != NODE_NEVER;
        bool is_broker = with_brokers && is_present && raft_set_has(&scenario->brokers, id);
        bool learns = is_present && !is_broker && raft_set_has(&scenario->members.learners, id);
        if (learns && (with_brokers || !node->host.target_voters))
            return refuse_key_of(
                at, "cluster.learners",
                str("the standard faults do not support learners such as %s", node->name));
        if (votes || learns)
            raft_set_add(&at->voters, id);
        if (is_broker)
            raft_set_add(&at->brokers, id);
        if (!votes && !learns && !is_broker)
            raft_set_add(&at->unused, id);
    }
    return true;
}

static bool take_sizes(struct describing *at)
{
    struct cluster_spec *spec = &at->cluster->spec;
    uint64_t both = 0;
    for (uint32_t id = raft_set_next(&at->voters, 0); id; id = raft_set_next(&at->voters, id))
        both += raft_set_has(&at->brokers, id);
    spec->nodes = raft_set_count(&at->voters);
    spec->brokers = raft_set_count(&at->brokers);
    spec->combined = both > 0;
    spec->origins[SPEC_VOTERS] = spec->origins[SPEC_BROKERS] = at->origin;
    if (spec->nodes > RAFT_VOTERS_MAX)
        return refuse_key_of(
            at, "cluster.nodes",
            str("the standard faults support at most %d voters and stand-bys", RAFT_VOTERS_MAX));
    if (count_spec_voters(spec) != raft_set_count(&at->scenario->members.voters))
        return refuse_key_of(
            at, "cluster.voters",
            "the standard faults need as many voters as \"target_voters\" asks for");
    return !both || both == min_u64(spec->nodes, spec->brokers) ||
           refuse_key_of(at, "cluster.controllers",
                         "the standard faults do not support a mix of combined nodes, separate "
                         "controllers and separate brokers");
}

/* ---- zones ---- */

static struct zone_counts count_per_zone(const struct scenario *scenario,
                                         const struct raft_set *nodes)
{
    struct zone_counts counts = {.length = scenario->zone_count};
    for (uint32_t id = raft_set_next(nodes, 0); id; id = raft_set_next(nodes, id))
        counts.of[scenario->nodes[id].zone - 1]++;
    return counts;
}

static bool take_zones(struct describing *at)
{
    const struct scenario *scenario = at->scenario;
    struct cluster_spec *spec = &at->cluster->spec;
    const struct shape_count *filed = &spec->shape->facts[SHAPE_ZONES];
    if (!scenario->zone_count && shape_count_is_known(filed)) {
        uint64_t most = min_u64(max_u64(spec->nodes, spec->brokers), ZONES_MAX);
        zones_set_count(&spec->zones, min_u64(filed->value, most));
        spec->origins[SPEC_ZONES] = at->origin;
    }
    if (!scenario->zone_count)
        return true;
    if (scenario->zone_count > ZONES_MAX)
        return refuse_key_of(at, "cluster.zones",
                             str("the standard faults support at most %d zones", ZONES_MAX));
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!scenario->nodes[id].zone && !raft_set_has(&at->unused, id))
            return refuse_key_of(at, "cluster.zones",
                                 str("the standard faults need a zone for every node, but %s has "
                                     "none",
                                     scenario->nodes[id].name));
    for (uint32_t zone = 0; zone < scenario->zone_count; zone++) {
        if (strlen(scenario->zones[zone].name) >= ZONE_NAME_ROOM)
            return refuse_key_of(at, "cluster.zones",
                                 str("the standard faults need zone names of at most %d characters",
                                     ZONE_NAME_ROOM - 1));
        snprintf(spec->zones.names[zone], ZONE_NAME_ROOM, "%s", scenario->zones[zone].name);
    }
    spec->zones.count = scenario->zone_count;
    spec->origins[SPEC_ZONES] = at->origin;
    const struct zone_counts voters = count_per_zone(scenario, &at->voters),
                             brokers = count_per_zone(scenario, &at->brokers);
    bool is_even = true;
    for (uint32_t zone = 0; zone < scenario->zone_count; zone++)
        is_even &= count_in_zone(spec, SPEC_VOTERS, zone) == voters.of[zone] &&
                   count_in_zone(spec, SPEC_BROKERS, zone) == brokers.of[zone];
    if (!is_even)
        spec->nodes_per_zone = voters;
    if (!is_even && spec->brokers)
        spec->brokers_per_zone = brokers;
    return true;
}

/* The round trip between two zones is that of their slowest pair of nodes. */
static void take_round_trips(struct describing *at)
{
    const struct scenario *scenario = at->scenario;
    struct zones *zones = &at->cluster->spec.zones;
    uint64_t shortest_ns = NS_MAX, longest_ns = 0;
    for (uint32_t a = 1; a <= scenario->node_count; a++)
        for (uint32_t b = a + 1; b <= scenario->node_count; b++) {
            if (raft_set_has(&at->unused, a) || raft_set_has(&at->unused, b))
                continue;
            uint64_t rtt_ns = round_trip_ns(scenario, a, b);
            uint64_t low = min_u64(scenario->nodes[a].zone, scenario->nodes[b].zone),
                     high = max_u64(scenario->nodes[a].zone, scenario->nodes[b].zone);
            longest_ns = max_u64(longest_ns, rtt_ns);
            if (low != high)
                zones->rtt_ns[low - 1][high - 1] =
                    max_u64(zones->rtt_ns[low - 1][high - 1], rtt_ns);
            if (low != high || zones->count < 2)
                shortest_ns = min_u64(shortest_ns, rtt_ns);
        }
    zones->longest_ns = shortest_ns == NS_MAX && !longest_ns
                            ? 2 * distribution_median(&scenario->classes->latency)
                            : longest_ns;
    zones->shortest_ns = min_u64(shortest_ns, zones->longest_ns);
    at->cluster->spec.origins[SPEC_RTT] = at->cluster->spec.origins[SPEC_DISK] = at->origin;
}

/* ---- names and roles ---- */

/* A node of a generated scenario. */
struct wanted_node {
    const char *name;
    bool votes, is_broker;
    uint64_t zone;
};

/* Gives it the name of the first such node that is still free. Returns that node's id, or 0. */
static uint32_t name_node(struct describing *at, struct raft_set *taken, struct wanted_node wanted)
{
    const struct scenario *scenario = at->scenario;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        if (raft_set_has(taken, id) || raft_set_has(&at->brokers, id) != wanted.is_broker ||
            raft_set_has(&scenario->members.voters, id) != wanted.votes ||
            (scenario->zone_count && scenario->nodes[id].zone != wanted.zone + 1))
            continue;
        raft_set_add(taken, id);
        cJSON_AddStringToObject(at->cluster->source.names, wanted.name, scenario->nodes[id].name);
        return id;
    }
    return 0;
}

static enum voter_role role_of(const struct scenario *scenario, uint32_t id)
{
    if (node_is_arbiter(scenario, id))
        return node_is_delayed(scenario, id) ? VOTER_DELAYED : VOTER_ARBITER;
    return node_may_lead(scenario, id) ? VOTER_PLAIN : VOTER_NEVER_LEADS;
}

static bool name_nodes(struct describing *at)
{
    struct cluster_spec *spec = &at->cluster->spec;
    struct raft_set taken = at->unused;
    bool found = true;
    at->cluster->source.names = cJSON_CreateObject();
    for (uint64_t i = 1; i <= spec->brokers; i++) {
        const struct wanted_node broker = {str("b%" PRIu64, i), spec->combined && i <= spec->nodes,
                                           true, zone_of_node(spec, SPEC_BROKERS, i)};
        found &= name_node(at, &taken, broker) != 0;
    }
    for (uint64_t i = spec->combined ? spec->brokers + 1 : 1; i <= spec->nodes; i++) {
        const struct wanted_node voter = {str("%c%" PRIu64, spec->brokers ? 'c' : 'n', i),
                                          i <= count_spec_voters(spec), false,
                                          zone_of_node(spec, SPEC_VOTERS, i)};
        uint32_t id = name_node(at, &taken, voter);
        found &= id != 0;
        if (id && i <= VOTER_ROLES_MAX)
            spec->roles.of[i - 1] = (uint8_t)role_of(at->scenario, id);
    }
    if (at->scenario->has_restrictions) {
        spec->roles.source.state = SHAPE_STATED;
        spec->origins[SPEC_ROLES] = at->origin;
    }
    if (at->scenario->has_restrictions && spec->brokers)
        return refuse_key_of(at, "cluster.never_lead",
                             "the standard faults do not support controllers that never lead");
    return found || refuse_key_of(at, "cluster.zones",
                                  "the standard faults need the voters spread over the zones as "
                                  "evenly as the stand-bys allow");
}

/* ---- settings ---- */

static void take_model(struct describing *at)
{
    const struct scenario *scenario = at->scenario;
    struct cluster_spec *spec = &at->cluster->spec;
    const cJSON *raft = json_member(source_key(at, "cluster"), "raft");
    const cJSON *version = json_member(raft, VERSION_KEY);
    const char *like = releases_of_raft(raft).like;
    spec->like = like ? preset_find(like) : NULL;
    if (version)
        spec->version = cJSON_IsString(version) ? version->valuestring : json_number(version);
    uint32_t usual = raft_set_next(&at->voters, 0);
    for (uint32_t id = usual; id; id = raft_set_next(&at->voters, id))
        if (scenario->nodes[usual].overridden && !scenario->nodes[id].overridden)
            usual = id;
    spec->setup.options = node_options_of(&scenario->nodes[usual]);
    spec->origins[SPEC_TIMERS] = at->origin;
}

static bool take_clients(struct describing *at)
{
    struct cluster_spec *spec = &at->cluster->spec;
    for (uint32_t i = 0; spec->brokers && i < at->scenario->client_count; i++) {
        if (!client_uses_topic(&at->scenario->clients[i]))
            return refuse_key_of(at, "clients",
                                 "with brokers, the standard faults support only clients that "
                                 "produce or consume");
    }
    const cJSON *client;
    cJSON_ArrayForEach(client, source_key(at, "clients"))
    {
        if (client->child->next || client->child->child)
            spec->origins[SPEC_CLIENT] = at->origin;
    }
    return true;
}

/* Takes what only the settings files say: how the servers are deployed. */
static void take_deployment(struct describing *at)
{
    struct cluster_spec *spec = &at->cluster->spec;
    const struct cluster_shape *shape = spec->shape;
    spec->voters_lose_disks = shape->lose_disks[SHAPE_VOTERS].value > 0;
    spec->brokers_lose_disks = spec->brokers && shape->lose_disks[SHAPE_BROKERS].value > 0;
    spec->voters_together = min_u64(shape->together[SHAPE_VOTERS].value, spec->nodes);
    spec->brokers_together = min_u64(shape->together[SHAPE_BROKERS].value, spec->brokers);
    for (size_t role = 0; role < SHAPE_ROLES; role++) {
        if (shape_count_is_known(&shape->lose_disks[role]))
            spec->origins[SPEC_STORAGE] = at->origin;
        if (shape_count_is_known(&shape->together[role]))
            spec->origins[SPEC_TOGETHER] = at->origin;
    }
    for (size_t part = 0; part < SHAPE_PARTS && !spec->contradiction; part++) {
        const struct shape_count *count = &shape->facts[part];
        if (count->is_contradiction && !shape->is_from_record)
            spec->contradiction =
                str("In the settings file, %s %s", str_escaped(count->key), count->why);
    }
}

bool describe_cluster(struct described_cluster *cluster, const struct scenario *scenario,
                      const struct cluster_shape *shape, struct error *error)
{
    const struct preset *preset = preset_find(scenario->preset ? scenario->preset : "paper");
    *cluster =
        (struct described_cluster){.spec = {preset, scenario->preset_alias, preset, .flags = ""},
                                   .shape = allocate(1, sizeof *cluster->shape)};
    struct cluster_spec *spec = &cluster->spec;
    struct describing at = {cluster, scenario, .error = error};
    if (shape)
        *cluster->shape = *shape;
    spec->shape = cluster->shape;
    spec->source = spec->settings_source = &cluster->source;
    if (!sort_nodes(&at))
        return false;
    spec_source_read(&cluster->source, scenario, &at.unused);
    at.origin = (struct spec_origin){SPEC_FROM_FILE, .source = cluster->source.file};
    spec->settings_summary = scenario->deployed ? str("%s", scenario->deployed) : NULL;
    spec->unknown_facts = scenario->unknown_facts ? str("%s", scenario->unknown_facts) : NULL;
    take_model(&at);
    if (!take_sizes(&at) || !take_zones(&at) || !name_nodes(&at) || !take_clients(&at) ||
        (spec->brokers && !describe_topics(cluster, scenario, error)))
        return false;
    take_round_trips(&at);
    take_deployment(&at);
    return true;
}

void described_cluster_close(struct described_cluster *cluster)
{
    cJSON_Delete(cluster->source.keys);
    cJSON_Delete(cluster->source.names);
    cJSON_Delete(cluster->source.offsets);
    cJSON_Delete(cluster->topics);
    free(cluster->shape);
    *cluster = (struct described_cluster){0};
}
