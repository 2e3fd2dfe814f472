/* Reads the facts that the standard faults are planned from off a scenario. It refuses nothing. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"
#include "sim/study/starter/described.h"

static struct spec_origin origin_of(const struct described_cluster *cluster)
{
    return (struct spec_origin){SPEC_FROM_FILE, .source = cluster->source.file};
}

/* ---- nodes ---- */

/* The nodes by what they do. Spare ones are only added by the scenario's own timeline. */
struct sorted_nodes {
    struct raft_set combined, brokers, voters, standbys, learners, spare;
};

static struct sorted_nodes sort_nodes(const struct scenario *scenario, const struct preset *preset)
{
    const struct raft_members *members = &scenario->members;
    bool has_brokers =
        scenario->layout.topic_count || (preset->elector && raft_set_count(&members->learners));
    struct sorted_nodes all = {0};
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        bool is_broker = has_brokers && raft_set_has(&scenario->brokers, id);
        bool may_stand_by =
            !has_brokers && node->host.target_voters &&
            raft_set_count(&members->voters) + raft_set_count(&all.standbys) < RAFT_VOTERS_MAX;
        if (raft_set_has(&members->voters, id))
            raft_set_add(is_broker ? &all.combined : &all.voters, id);
        else if (node->start == NODE_NEVER || !(is_broker || raft_set_has(&members->learners, id)))
            raft_set_add(&all.spare, id);
        else
            raft_set_add(is_broker      ? &all.brokers
                         : may_stand_by ? &all.standbys
                                        : &all.learners,
                         id);
    }
    return all;
}

static uint64_t count_listed_in_zone(const struct node_list *list, uint64_t zone)
{
    uint64_t count = 0;
    for (size_t i = 0; i < list->count; i++)
        count += list->items[i].zone == zone;
    return count;
}

/* Appends the nodes in the order that flags would give them: each comes from the zone that has the
 * fewest so far. So a cluster has the same runs, however it is described. */
static void list_in_turn(struct node_list *list, const struct scenario *scenario,
                         struct raft_set left)
{
    uint64_t *listed = allocate(scenario->zone_count + 1U, sizeof *listed);
    for (size_t i = 0; i < list->count; i++)
        listed[scenario->nodes[scenario_node(scenario, list->items[i].name)].zone]++;
    for (uint32_t next; (next = raft_set_next(&left, 0)); raft_set_remove(&left, next)) {
        for (uint32_t id = next; (id = raft_set_next(&left, id));) {
            uint32_t zone = scenario->nodes[id].zone, best = scenario->nodes[next].zone;
            if (listed[zone] < listed[best] || (listed[zone] == listed[best] && zone < best))
                next = id;
        }
        const struct node_plan *node = &scenario->nodes[next];
        listed[node->zone]++;
        list->items = str_scope_grow(list->items, list->count, sizeof *list->items);
        list->items[list->count++] =
            (struct listed_node){str("%s", node->name), node->zone ? node->zone - 1 : NO_ZONE};
    }
    free(listed);
}

static enum voter_role role_of(const struct scenario *scenario, uint32_t id)
{
    if (node_is_arbiter(scenario, id))
        return node_is_delayed(scenario, id) ? VOTER_DELAYED : VOTER_ARBITER;
    return node_may_lead(scenario, id) ? VOTER_PLAIN : VOTER_NEVER_LEADS;
}

static void take_nodes(struct described_cluster *cluster, const struct scenario *scenario,
                       const struct sorted_nodes *all)
{
    struct cluster_spec *spec = &cluster->spec;
    struct spec_source *source = &cluster->source;
    list_in_turn(&source->brokers, scenario, all->combined);
    list_in_turn(&source->brokers, scenario, all->brokers);
    list_in_turn(&source->voters, scenario, all->combined);
    list_in_turn(&source->voters, scenario, all->voters);
    list_in_turn(&source->voters, scenario, all->standbys);
    list_in_turn(&source->learners, scenario, all->learners);
    spec->nodes = source->voters.count;
    spec->brokers = source->brokers.count;
    spec->learners = source->learners.count;
    uint64_t combined = raft_set_count(&all->combined);
    spec->combined = combined > 0;
    spec->mixed = combined < min_u64(spec->nodes, spec->brokers) ? combined : 0;
    uint32_t usual = 0; /* the first voter without options of its own, or else the first */
    for (size_t i = 0; i < spec->nodes; i++) {
        uint32_t id = scenario_node(scenario, source->voters.items[i].name);
        spec->roles.of[i] = (uint8_t)role_of(scenario, id);
        bool is_own = scenario->nodes[id].overridden, was_own = scenario->nodes[usual].overridden;
        if (!usual || is_own < was_own || (is_own == was_own && id < usual))
            usual = id;
    }
    spec->setup.options = node_options_of(&scenario->nodes[usual]);
    if (count_spec_voters(spec) != raft_set_count(&scenario->members.voters))
        spec->voters = raft_set_count(&scenario->members.voters);
    if (scenario->has_restrictions) {
        spec->roles.source.state = SHAPE_STATED;
        spec->origins[SPEC_ROLES] = origin_of(cluster);
    }
}

/* ---- zones ---- */

/* The settings files may give a number of zones to a scenario that has none. */
static void take_zones(struct described_cluster *cluster)
{
    struct cluster_spec *spec = &cluster->spec;
    const struct spec_source *source = &cluster->source;
    const struct shape_count *filed = &spec->shape->facts[SHAPE_ZONES];
    if (source->zones.count || shape_count_is_known(filed))
        spec->origins[SPEC_ZONES] = origin_of(cluster);
    if (!source->zones.count) {
        uint64_t most = min_u64(max_u64(spec->nodes, spec->brokers), ZONES_MAX);
        zones_set_count(&spec->zones,
                        shape_count_is_known(filed) ? min_u64(filed->value, most) : 0);
        return;
    }
    spec->zones.count = min_u64(source->zones.count, ZONES_MAX);
    struct zone_counts voters = {.length = (uint32_t)spec->zones.count}, brokers = voters;
    bool is_even = true;
    for (uint64_t zone = 0; zone < spec->zones.count; zone++) {
        snprintf(spec->zones.names[zone], ZONE_NAME_ROOM, "%s", source->zones.items[zone]);
        voters.of[zone] = (uint32_t)count_listed_in_zone(&source->voters, zone);
        brokers.of[zone] = (uint32_t)count_listed_in_zone(&source->brokers, zone);
        is_even &= count_in_zone(spec, SPEC_VOTERS, zone) == voters.of[zone] &&
                   count_in_zone(spec, SPEC_BROKERS, zone) == brokers.of[zone];
    }
    spec->has_listed_zones = true;
    if (!is_even)
        spec->nodes_per_zone = voters;
    if (!is_even && spec->brokers)
        spec->brokers_per_zone = brokers;
}

/* The round trip between two zones is the longest between any two of their nodes. */
static void take_round_trips(struct zones *zones, const struct scenario *scenario,
                             const struct raft_set *spare)
{
    uint64_t shortest_ns = NS_MAX, longest_ns = 0;
    for (uint32_t a = 1; a <= scenario->node_count; a++)
        for (uint32_t b = a + 1; b <= scenario->node_count; b++) {
            if (raft_set_has(spare, a) || raft_set_has(spare, b))
                continue;
            uint64_t rtt_ns = round_trip_ns(scenario, a, b);
            uint64_t low = min_u64(scenario->nodes[a].zone, scenario->nodes[b].zone),
                     high = max_u64(scenario->nodes[a].zone, scenario->nodes[b].zone);
            longest_ns = max_u64(longest_ns, rtt_ns);
            if (low && low != high && high <= ZONES_MAX)
                zones->rtt_ns[low - 1][high - 1] =
                    max_u64(zones->rtt_ns[low - 1][high - 1], rtt_ns);
            if (low != high || zones->count < 2)
                shortest_ns = min_u64(shortest_ns, rtt_ns);
        }
    zones->longest_ns = shortest_ns == NS_MAX && !longest_ns
                            ? 2 * distribution_median(&scenario->classes->latency)
                            : longest_ns;
    zones->shortest_ns = min_u64(shortest_ns, zones->longest_ns);
}

/* ---- topics ---- */

/* Adds the topics to their kind, both in the spec and in the shape, by which a comparison follows
 * each name. Returns the position of the kind, or SHAPE_TOPICS_MAX if there is no room for it. */
static uint32_t add_topics(struct described_cluster *cluster, struct spec_topic topic,
                           const char *name)
{
    struct cluster_spec *spec = &cluster->spec;
    snprintf(topic.name, sizeof topic.name, "%s", name);
    topic.replicas = min_u64(topic.replicas, spec->brokers);
    topic.origin = origin_of(cluster);
    struct spec_topic *kind = add_to_kind_of_topics(spec, &topic);
    spec->has_more_topics |= !kind;
    if (!kind)
        return SHAPE_TOPICS_MAX;
    uint32_t position = (uint32_t)(kind - spec->topics);
    struct shape_topic *shaped = &cluster->shape->topics[position];
    kind->kinds = 1U << position;
    *shaped = (struct shape_topic){.replicas = {SHAPE_STATED, .value = (uint32_t)kind->replicas},
                                   .min_isr = (uint32_t)kind->min_isr,
                                   .count = (uint32_t)kind->count};
    snprintf(shaped->name, sizeof shaped->name, "%s", kind->name);
    cluster->shape->topic_count = spec->topic_count;
    return position;
}

static void add_topic_name(struct cluster_shape *shape, uint32_t hash, uint32_t kind)
{
    if (kind < SHAPE_TOPICS_MAX && shape->topic_name_count < TOPIC_NAMES_MAX)
        shape->topic_names[shape->topic_name_count++] = (struct topic_name){hash, kind};
}

static bool is_better_protected(const struct spec_topic *a, const struct spec_topic *b)
{
    if (a->replicas != b->replicas)
        return a->replicas > b->replicas;
    if ((a->min_isr < a->replicas) != (b->min_isr < b->replicas))
        return a->min_isr < a->replicas;
    return a->min_isr != b->min_isr ? a->min_isr > b->min_isr : b->unclean && !a->unclean;
}

/* The ordinary faults run on the best protected kind. */
static void add_own_topics(struct described_cluster *cluster, const struct scenario *scenario)
{
    struct cluster_spec *spec = &cluster->spec;
    const cJSON *keys = cJSON_GetArrayItem(json_member(cluster->source.keys, "topics"), 0);
    for (uint32_t i = 0; i < scenario->layout.topic_count; i++, keys = keys->next) {
        const struct metadata_topic *own = &scenario->topics[i];
        const struct spec_topic topic = {.count = 1,
                                         .replicas = own->replication_factor,
                                         .min_isr = own->min_insync,
                                         .options = keys,
                                         .unclean = own->unclean,
                                         .flushes = own->flushes};
        const char *name = scenario->topic_names[i];
        if (own != scenario->offsets)
            add_topic_name(cluster->shape, (uint32_t)name_hash(name),
                           add_topics(cluster, topic, name));
    }
    if (!spec->topic_count)
        return;
    const struct spec_topic *best = spec->topics;
    for (const struct spec_topic *one = best; one < spec->topics + spec->topic_count; one++)
        best = is_better_protected(one, best) ? one : best;
    *spec = cluster_with_topic(spec, best);
    spec->origins[SPEC_REPLICAS] = spec->origins[SPEC_MIN_ISR] = best->origin;
}

/* Adds a kind of topics that the settings files declare. */
static void add_declared_topics(struct described_cluster *cluster,
                                const struct cluster_shape *filed, uint32_t position)
{
    struct cluster_spec *spec = &cluster->spec;
    const struct shape_topic *declared = &filed->topics[position];
    const struct spec_topic topic = {
        .count = declared->count,
        .replicas = declared->replicas.value ? declared->replicas.value : spec->replicas,
        .min_isr = declared->min_isr ? declared->min_isr : spec->min_isr,
        .unclean = cJSON_IsTrue(json_member(spec->topic, "unclean_leader_election")),
        .flushes = cJSON_IsTrue(json_member(spec->topic, "flush_each_record"))};
    if (topic.replicas > spec->brokers)
        spec->contradiction =
            str("Topic %s needs %s, but the cluster has %s", str_escaped(declared->name),
                str_counted(topic.replicas, "replica"), str_counted(spec->brokers, "broker"));
    if (declared->replicas.state == SHAPE_UNREADABLE) {
        spec->unread_topic = str("%s", declared->name);
        return;
    }
    uint32_t kind = add_topics(cluster, topic, declared->name);
    for (uint32_t i = 0; i < filed->topic_name_count; i++)
        if (filed->topic_names[i].kind == position)
            add_topic_name(cluster->shape, filed->topic_names[i].hash, kind);
}

static uint64_t stated_or(const struct cluster_shape *shape, enum shape_part part, uint64_t assumed)
{
    return shape_count_is_known(&shape->facts[part]) ? shape->facts[part].value : assumed;
}

/* If there are several kinds of topics, or declared ones, each kind also gets rows of its own. */
static void take_topics(struct described_cluster *cluster, const struct scenario *scenario,
                        const struct cluster_shape *filed)
{
    struct cluster_spec *spec = &cluster->spec;
    struct cluster_shape *shape = cluster->shape;
    uint64_t usual = min_u64(spec->brokers, 3), declared = shape->topic_count;
    spec->elector = json_member(cluster->source.keys, "elector");
    spec->replicas = min_u64(stated_or(shape, SHAPE_REPLICAS, usual), spec->brokers);
    spec->offsets_replicas =
        min_u64(scenario->offsets ? scenario->offsets->replication_factor
                                  : stated_or(shape, SHAPE_OFFSETS_REPLICAS, usual),
                spec->brokers);
    spec->min_isr = stated_or(shape, SHAPE_MIN_ISR, spec->replicas > 2 ? 2 : 1);
    if (scenario->offsets || shape_count_is_known(&shape->facts[SHAPE_OFFSETS_REPLICAS]))
        spec->origins[SPEC_OFFSETS_REPLICAS] = origin_of(cluster);
    shape->topic_count = shape->topic_name_count = 0;
    add_own_topics(cluster, scenario);
    for (uint32_t i = 0; filed && i < declared; i++)
        add_declared_topics(cluster, filed, i);
    if (spec->topic_count == 1 && !declared)
        spec->topic_count = 0;
}

/* ---- the rest ---- */

/* Takes what only the settings files say: how the servers are deployed. */
static void take_deployment(struct described_cluster *cluster)
{
    struct cluster_spec *spec = &cluster->spec;
    const struct cluster_shape *shape = spec->shape;
    spec->voters_lose_disks = shape->lose_disks[SHAPE_VOTERS].value > 0;
    spec->brokers_lose_disks = spec->brokers && shape->lose_disks[SHAPE_BROKERS].value > 0;
    spec->voters_together = min_u64(shape->together[SHAPE_VOTERS].value, spec->nodes);
    spec->brokers_together = min_u64(shape->together[SHAPE_BROKERS].value, spec->brokers);
    for (size_t role = 0; role < SHAPE_ROLES; role++) {
        if (shape_count_is_known(&shape->lose_disks[role]))
            spec->origins[SPEC_STORAGE] = origin_of(cluster);
        if (shape_count_is_known(&shape->together[role]))
            spec->origins[SPEC_TOGETHER] = origin_of(cluster);
    }
    for (size_t part = 0; part < SHAPE_PARTS && !spec->contradiction; part++) {
        const struct shape_count *count = &shape->facts[part];
        if (count->is_contradiction && !shape->is_from_record)
            spec->contradiction =
                str("In the settings file, %s %s", str_escaped(count->key), count->why);
    }
}

void describe_cluster(struct described_cluster *cluster, const struct scenario *scenario,
                      const struct cluster_shape *shape)
{
    static const enum spec_property always_stated[] = {SPEC_VOTERS, SPEC_BROKERS, SPEC_LEARNERS,
                                                       SPEC_RTT,    SPEC_DISK,    SPEC_TIMERS};
    const struct preset *preset = preset_find(scenario->preset ? scenario->preset : "paper");
    const struct sorted_nodes nodes = sort_nodes(scenario, preset);
    *cluster =
        (struct described_cluster){.spec = {preset, scenario->preset_alias, preset, .flags = ""},
                                   .shape = allocate(1, sizeof *cluster->shape)};
    struct cluster_spec *spec = &cluster->spec;
    if (shape)
        *cluster->shape = *shape;
    spec->shape = cluster->shape;
    spec->source = spec->settings_source = &cluster->source;
    spec_source_read(&cluster->source, scenario, &nodes.spare);
    spec->settings_summary = scenario->deployed ? str("%s", scenario->deployed) : NULL;
    spec->unknown_facts = scenario->unknown_facts ? str("%s", scenario->unknown_facts) : NULL;
    for (size_t i = 0; i < countof(always_stated); i++)
        spec->origins[always_stated[i]] = origin_of(cluster);
    const cJSON *client;
    cJSON_ArrayForEach(client, json_member(cluster->source.keys, "clients"))
    {
        if (client->child->next || client->child->child)
            spec->origins[SPEC_CLIENT] = origin_of(cluster);
    }
    take_server_version(spec, json_member(json_member(cluster->source.keys, "cluster"), "raft"));
    take_nodes(cluster, scenario, &nodes);
    take_zones(cluster);
    take_round_trips(&spec->zones, scenario, &nodes.spare);
    if (spec->brokers)
        take_topics(cluster, scenario, shape);
    take_deployment(cluster);
}

void described_cluster_close(struct described_cluster *cluster)
{
    cJSON_Delete(cluster->source.keys);
    free(cluster->shape);
    *cluster = (struct described_cluster){0};
}
