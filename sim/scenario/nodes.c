/* Nodes of the part "cluster": their names, their zones, and who votes. */
#include <stdio.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/scenario/read.h"
#include "sim/scenario/standbys.h"

enum { NAME_ROOM = 32 };

/* ---- names ---- */

/* "5s" is a time where a node may stand too. Longer and rarer units, as in 1d and 2min, are not
 * taken from the names of nodes. */
static bool is_short_time(const char *name)
{
    static const char *const units[] = {"ns", "us", "ms", "s", "m", "h"};
    const char *unit = name + strspn(name, "0123456789.");
    uint64_t ns;
    for (size_t i = 0; i < countof(units); i++)
        if (strcmp(unit, units[i]) == 0)
            return duration_parse(name, &ns);
    return false;
}

bool check_name(const struct reader *reader, const cJSON *value, const char *name)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-.";
    size_t size = strlen(name);
    if (size == 0 || size >= NAME_ROOM || strspn(name, plain) != size)
        return refuse_key(
            reader, value,
            "expected a name of at most 31 letters, digits, \".\", \"_\" and \"-\", got %s",
            text_shown(name).text);
    bool taken = is_short_time(name);
    /* "followers" was a legal name before it was a target; a node of that name wins. */
    for (size_t i = 0; i < target_word_count(); i++)
        if (target_word_at(i)->kind != TARGET_FOLLOWERS)
            taken = taken || strcmp(target_word_at(i)->word, name) == 0;
    if (taken)
        return refuse_key(
            reader, value,
            "%s cannot be used as a name, because it is a reserved word or a duration",
            text_shown(name).text);
    return true;
}

/* ---- nodes ---- */

static void make_nodes(struct scenario *scenario, uint32_t count)
{
    scenario->nodes = allocate((size_t)count + 1, sizeof *scenario->nodes);
    scenario->link_classes =
        allocate((size_t)(count + 1) * (count + 1), sizeof *scenario->link_classes);
}

static bool name_node(struct reader *reader, const cJSON *name)
{
    struct scenario *scenario = reader->scenario;
    if (cJSON_IsObject(name))
        return refuse_got(reader, name,
                          "the name of a node, such as \"n1\" (its options go in "
                          "cluster.overrides, its zone in cluster.zones)");
    if (!cJSON_IsString(name))
        return refuse_no_name(reader, name, "the name of a node");
    if (!check_name(reader, name, name->valuestring))
        return false;
    if (scenario_node(scenario, name->valuestring))
        return refuse_value(reader, name, "duplicate node name %s",
                            text_shown(name->valuestring).text);
    scenario->nodes[++scenario->node_count].name = copy_text(name->valuestring);
    return true;
}

bool read_nodes(struct reader *reader, const cJSON *value, void *member)
{
    static const struct field field = {.kind = FIELD_COUNT, .low = 1, .high = RAFT_NODES_MAX};
    (void)member;
    struct scenario *scenario = reader->scenario;
    uint32_t listed;
    if (cJSON_IsArray(value)) {
        if (!bind_list(reader, value, RAFT_NODES_MAX, &listed))
            return false;
        make_nodes(scenario, listed);
        bool ok = true;
        for (const cJSON *name = value->child; name && should_continue(reader, ok);
             name = name->next)
            ok &= name_node(reader, name);
        return ok;
    }
    uint64_t count;
    if (!bind_value(reader, &field, value, &count))
        return false;
    make_nodes(scenario, (uint32_t)count);
    while (scenario->node_count < count) {
        char name[16];
        snprintf(name, sizeof name, "n%u", scenario->node_count + 1);
        scenario->nodes[++scenario->node_count].name = copy_text(name);
    }
    return true;
}

static bool read_zone(struct reader *reader, const cJSON *value, struct zone *zone, uint32_t number)
{
    struct scenario *scenario = reader->scenario;
    struct raft_set nodes = {0};
    bool named = check_name(reader, value, value->string);
    bool ok = bind_nodes(reader, value, &nodes) && named;
    zone->name = copy_text(value->string);
    scenario->zone_count = number;
    if (!ok)
        return false;
    for (uint32_t id = raft_set_next(&nodes, 0); id; id = raft_set_next(&nodes, id)) {
        if (scenario->nodes[id].zone)
            return refuse_value(reader, value, "node %s is already in zone \"%s\"",
                                scenario->nodes[id].name,
                                scenario->zones[scenario->nodes[id].zone - 1].name);
        scenario->nodes[id].zone = number;
    }
    zone->nodes = nodes;
    return true;
}

/* Places the nodes in turn, so that the list suits a cluster of any size. */
static bool read_zone_names(struct reader *reader, const cJSON *list)
{
    struct scenario *scenario = reader->scenario;
    uint32_t count;
    if (!bind_list(reader, list, RAFT_NODES_MAX, &count))
        return false;
    if (count > scenario->node_count)
        return nodes_are_usable(reader) &&
               refuse_value(reader, list, "%u zones need at least %u nodes, but the cluster has %u",
                            count, count, scenario->node_count);
    scenario->zones = allocate(count, sizeof *scenario->zones);
    for (const cJSON *name = list->child; name; name = name->next) {
        if (!cJSON_IsString(name))
            return refuse_no_name(reader, name, "the name of a zone");
        if (!check_name(reader, name, name->valuestring))
            return false;
        for (uint32_t i = 0; i < scenario->zone_count; i++)
            if (strcmp(scenario->zones[i].name, name->valuestring) == 0)
                return refuse_value(reader, name, "duplicate zone name %s",
                                    text_shown(name->valuestring).text);
        struct zone *zone = &scenario->zones[scenario->zone_count++];
        zone->name = copy_text(name->valuestring);
        for (uint32_t id = scenario->zone_count; id <= scenario->node_count; id += count) {
            raft_set_add(&zone->nodes, id);
            scenario->nodes[id].zone = scenario->zone_count;
        }
    }
    return true;
}

bool read_zones(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    if (cJSON_IsArray(value))
        return read_zone_names(reader, value);
    if (!cJSON_IsObject(value))
        return refuse_got(reader, value, "a list of names, or an object {name: nodes}");
    scenario->zones = allocate((size_t)cJSON_GetArraySize(value), sizeof *scenario->zones);
    bool ok = true;
    for (const cJSON *zone = value->child;
         zone && should_continue(reader, ok) && scenario->zone_count <= RAFT_NODES_MAX;
         zone = zone->next)
        ok &= read_zone(reader, zone, &scenario->zones[scenario->zone_count],
                        scenario->zone_count + 1);
    return ok;
}

/* ---- members ---- */

/* The first so many, or who. */
static bool read_set(struct reader *reader, const cJSON *value, struct raft_set *set)
{
    const struct field field = {
        .kind = FIELD_COUNT, .low = 1, .high = reader->scenario->node_count};
    uint64_t count;
    if (!json_number(value))
        return bind_nodes(reader, value, set);
    if (!nodes_are_usable(reader))
        return false;
    int64_t given;
    if (whole_parse(json_number(value), &given) && given > reader->scenario->node_count)
        return refuse_value(reader, value,
                            "expected a whole number from 1 to %u, got %s; cluster.nodes counts "
                            "the nodes of all roles together",
                            reader->scenario->node_count, json_shown(value).text);
    if (!bind_value(reader, &field, value, &count))
        return false;
    for (uint32_t id = 1; id <= count; id++)
        raft_set_add(set, id);
    return true;
}

bool read_voters(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return read_set(reader, value, &reader->scenario->members.voters);
}

/* Brokers are counted from the first node on and controllers from the last, so that 3 and 3 of 6
 * nodes are apart. */
bool read_controllers(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct raft_set counted = {0}, *voters = &reader->scenario->members.voters;
    if (!json_number(value))
        return bind_nodes(reader, value, voters);
    if (!read_set(reader, value, &counted))
        return false;
    for (uint32_t id = raft_set_next(&counted, 0); id; id = raft_set_next(&counted, id))
        raft_set_add(voters, reader->scenario->node_count + 1 - id);
    return true;
}

bool read_brokers(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return read_set(reader, value, &reader->scenario->brokers);
}

/* So many: the first that do not vote, or the last of all when it is not said who votes. */
static bool count_learners(struct reader *reader, const cJSON *value)
{
    struct scenario *scenario = reader->scenario;
    struct raft_members *members = &scenario->members;
    uint32_t voters = raft_set_count(&members->voters);
    const struct field field = {
        .kind = FIELD_COUNT, .low = 0, .high = scenario->node_count - voters};
    uint64_t count;
    if (!bind_value(reader, &field, value, &count))
        return false;
    if (count > field.high) /* a field's limit of 0 means none */
        return refuse_value(reader, value, "every node is a voter, so none can be a learner");
    uint32_t id = voters ? 1 : scenario->node_count + 1 - (uint32_t)count;
    for (; count; id++)
        if (!raft_set_has(&members->voters, id)) {
            raft_set_add(&members->learners, id);
            count--;
        }
    return true;
}

bool read_learners(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    struct raft_members *members = &scenario->members;
    if (json_number(value))
        return nodes_are_usable(reader) &&
               is_usable(reader, NULL, "cluster.voters cluster.controllers") &&
               count_learners(reader, value);
    if (cJSON_IsArray(value) && !value->child)
        return true;
    if (!bind_nodes(reader, value, &members->learners))
        return false;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (raft_set_has(&members->learners, id) && raft_set_has(&members->voters, id))
            return refuse_value(reader, value, "node %s is already a voter",
                                scenario->nodes[id].name);
    return true;
}

static void add_others(struct raft_set *to, const struct scenario *scenario,
                       const struct raft_set *but)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!raft_set_has(but, id))
            raft_set_add(to, id);
}

/* Controllers are the voters. A node that is not said to be one is a broker, and the other way
 * round; nodes that vote may be brokers too (Kafka's combined mode). */
static bool complete_controllers(const struct reader *reader, const cJSON *cluster)
{
    struct scenario *scenario = reader->scenario;
    struct raft_members *members = &scenario->members;
    const cJSON *controllers = json_member(cluster, "controllers");
    if (json_member(cluster, "voters"))
        return refuse_key(reader, controllers,
                          "\"voters\" cannot be combined with \"controllers\", because the "
                          "controllers are the voters");
    if (!json_member(cluster, "brokers"))
        add_others(&scenario->brokers, scenario, &members->voters);
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!raft_set_has(&members->voters, id) && !raft_set_has(&members->learners, id) &&
            !raft_set_has(&scenario->brokers, id))
            return refuse_value(reader, controllers,
                                "node %s is neither in \"controllers\" nor in \"brokers\"",
                                scenario->nodes[id].name);
    return true;
}

/* Brokers have to know who leads which partition: those that do not vote learn. Without topics,
 * nodes beyond the voters take no part until they are added. */
static void complete_brokers(struct scenario *scenario, bool topics)
{
    struct raft_members *members = &scenario->members;
    struct raft_set *brokers = &scenario->brokers;
    bool given = raft_set_count(brokers) > 0;
    if (!given && raft_set_count(&members->learners) > 0)
        for (uint32_t id = 1; id <= scenario->node_count; id++) {
            if (raft_set_has(&members->voters, id) || raft_set_has(&members->learners, id))
                raft_set_add(brokers, id);
        }
    else if (!given)
        add_others(brokers, scenario, &(struct raft_set){0});
    for (uint32_t id = raft_set_next(brokers, 0); id && (given || topics);
         id = raft_set_next(brokers, id))
        if (!raft_set_has(&members->voters, id))
            raft_set_add(&members->learners, id);
}

bool complete_members(struct reader *reader, const cJSON *cluster)
{
    struct scenario *scenario = reader->scenario;
    struct raft_members *members = &scenario->members;
    const cJSON *controllers = json_member(cluster, "controllers");
    const cJSON *said = controllers ? controllers : json_member(cluster, "voters");
    bool combined = raft_set_count(&scenario->brokers) == scenario->node_count;
    for (uint32_t id = 1; id <= scenario->node_count && !said; id++)
        if (!raft_set_has(&members->learners, id) &&
            (combined || !raft_set_has(&scenario->brokers, id)))
            raft_set_add(&members->voters, id);
    if (controllers && !complete_controllers(reader, cluster))
        return false;
    complete_brokers(scenario, json_member(reader->json->root, "topics") != NULL);
    if (!said)
        demote_surplus_voters(scenario);
    uint32_t count = raft_set_count(&members->voters);
    if (count == 0)
        return refuse_value(reader, json_member(cluster, "learners"),
                            "the cluster needs at least one voter");
    if (count > RAFT_VOTERS_MAX)
        return refuse_value(
            reader, said ? said : json_member(cluster, "nodes"),
            "expected at most %d voters, got %u; use \"voters\" to choose which nodes vote",
            RAFT_VOTERS_MAX, count);
    return true;
}
