#include "sim/scenario/deployed_shape.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/str.h"
#include "sim/config/lookup/clues.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/scenario.h"

enum { DEFAULT_FACTOR = 3 };

static void add_json_member(struct json *json, struct json_mark mark, cJSON *object,
                            const char *key, cJSON *value)
{
    mark.parent = (uint32_t)object->valueint;
    must(cJSON_AddItemToObject(object, key, value));
    json_adopt(json, value, &mark);
}

static void add_count_member(struct json *json, struct json_mark mark, cJSON *object,
                             const char *key, uint32_t count)
{
    add_json_member(json, mark, object, key, cJSON_CreateRaw(str("%u", count)));
}

/* Returns the key's number, or its length if it is a list, or `otherwise` if it is missing. Invalid
 * values are refused later, when the scenario is validated. */
static uint32_t read_count(const cJSON *object, const char *key, uint32_t otherwise)
{
    const cJSON *value = json_member(object, key);
    if (!value)
        return otherwise;
    if (!json_number(value))
        return (uint32_t)cJSON_GetArraySize(value);
    return (uint32_t)min_u64(strtoull(json_number(value), NULL, 10), RAFT_NODES_MAX);
}

/* Adds the settings file's number of nodes to the scenario's `cluster`, and its brokers,
 * controllers and zones unless the scenario sets those. Adds nothing if the scenario has topics but
 * the file gives no number of brokers. */
static void add_node_and_zone_counts(struct json *json, struct json_mark mark, cJSON *cluster,
                                     const struct shape_count *file_counts)
{
    uint32_t voters = file_counts[SHAPE_VOTERS].value, brokers = 0, nodes = voters;
    if (json_member(json->root, "topics")) {
        brokers = file_counts[SHAPE_BROKERS].value;
        if (!brokers)
            return;
        nodes = file_counts[SHAPE_COMBINED].value ? brokers : brokers + voters;
    }
    add_count_member(json, mark, cluster, "nodes", nodes);
    if (brokers && !json_member(cluster, "brokers") && !json_member(cluster, "controllers") &&
        !json_member(cluster, "voters")) {
        add_count_member(json, mark, cluster, "brokers", brokers);
        add_count_member(json, mark, cluster, "controllers", voters);
    }
    if (!shape_count_is_known(&file_counts[SHAPE_ZONES]) || json_member(cluster, "zones"))
        return;
    cJSON *zones = cJSON_CreateArray();
    for (uint32_t i = 1; i <= file_counts[SHAPE_ZONES].value; i++)
        cJSON_AddItemToArray(zones, cJSON_CreateString(str("z%u", i)));
    add_json_member(json, mark, cluster, "zones", zones);
}

/* Flags a count from the settings file as overridden if the scenario's `value` contradicts it. */
static void mark_if_overridden(struct shape_count *file_count, uint32_t value)
{
    if (file_count->is_overridden)
        return;
    file_count->is_overridden =
        shape_count_is_known(file_count) ? value != file_count->value : value < file_count->value;
    file_count->simulated = value;
}

/* Returns the largest replication factor that a settings file may give to this scenario's topics.
 * If the timeline has a "reassign" action, returns 3: that action lists only enough target brokers
 * for the default factor. */
static uint32_t max_replicas(const cJSON *root)
{
    const cJSON *timeline = json_member(root, "timeline");
    for (const cJSON *entry = timeline ? timeline->child : NULL; entry; entry = entry->next) {
        const char *action = cJSON_GetStringValue(json_member(entry, "do"));
        if (action && strcmp(action, "reassign") == 0)
            return DEFAULT_FACTOR;
    }
    return METADATA_REPLICAS_MAX;
}

/* Returns a clause that says why a fact is unknown and which key gives it, or "" if it is known. */
static const char *describe_unknown(const struct shape_count *count, const char *fact,
                                    const char *key)
{
    return IF(count->state == SHAPE_UNREADABLE && !count->is_overridden,
              "raftsim cannot tell %s from the settings (%s), so the scenario needs %s", fact,
              describe_count_source(count), key);
}

/* Gives each topic that has no replication factor, except the offsets topic, the one of its
 * declaration or else the brokers' default, capped at what is possible. Records if the scenario
 * overrides that default. Returns a clause on the first topic whose factor is unknown, or "". */
static const char *add_replication_factors(struct json *json, struct json_mark mark,
                                           uint32_t brokers, struct cluster_shape *shape)
{
    const char *unknown = "";
    struct shape_count *usual = &shape->facts[SHAPE_REPLICAS];
    cJSON *topics = json_member(json->root, "topics");
    for (cJSON *topic = cJSON_IsArray(topics) ? topics->child : NULL; topic; topic = topic->next) {
        const char *name = cJSON_GetStringValue(json_member(topic, "name"));
        if (!name || strcmp(name, OFFSETS_TOPIC) == 0)
            continue;
        const struct shape_topic *declared = shape_find_topic(shape, name);
        struct shape_count factor =
            declared && declared->replicas.state ? declared->replicas : *usual;
        uint32_t possible =
            (uint32_t)min_u64(min_u64(factor.value, brokers), max_replicas(json->root));
        factor.is_overridden = json_member(topic, "replication_factor") != NULL;
        if (possible && !factor.is_overridden)
            add_count_member(json, mark, topic, "replication_factor", possible);
        if (!factor.state)
            factor = mark_value_unreadable(factor, "Kafka's default is 1");
        if (!*unknown)
            unknown = describe_unknown(&factor, str("the replicas of %s", str_escaped(name)),
                                       "its \"replication_factor\"");
        if (!declared || !declared->replicas.state)
            mark_if_overridden(usual, read_count(topic, "replication_factor",
                                                 (uint32_t)min_u64(brokers, DEFAULT_FACTOR)));
    }
    if (!topics)
        mark_if_overridden(usual, 0);
    return unknown;
}

static bool has_producer_without_acks(const cJSON *root)
{
    const cJSON *clients = json_member(root, "clients");
    for (const cJSON *one = cJSON_IsArray(clients) ? clients->child : NULL; one; one = one->next)
        if (json_member(one, "produce") && !json_member(json_member(one, "produce"), "acks"))
            return true;
    return false;
}

/* A scenario has its own topics. Records the declared ones that tolerate less than the usual three
 * replicas with min ISR 2, so that a comparison notices a new one. */
static void override_fragile_topics(struct cluster_shape *shape)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < shape->topic_count; i++) {
        const struct shape_topic *topic = &shape->topics[i];
        uint32_t replicas = topic->replicas.value ? topic->replicas.value : DEFAULT_FACTOR;
        if (replicas < DEFAULT_FACTOR || topic->min_isr == 1 || topic->min_isr >= replicas)
            count += topic->count;
    }
    if (count)
        shape_add_overridden(shape, "topics without redundancy", short_count(count).text, 0);
}

/* Returns the name of the scenario's voter at this position, counted from 0. */
static const char *name_of_voter(const cJSON *cluster, uint32_t position)
{
    const cJSON *voters = json_member(cluster, "voters");
    const cJSON *names = cJSON_IsArray(voters) ? voters : json_member(cluster, "nodes");
    const char *name = cJSON_GetStringValue(cJSON_GetArrayItem(names, (int)position));
    return name ? name : str("n%u", position + 1);
}

/* Gives the scenario's voters the roles of the file's, in order, unless it has roles of its own. */
static void add_roles(struct json *json, struct json_mark mark, uint32_t voters,
                      struct cluster_shape *shape)
{
    static const char *const keys[] = {[VOTER_NEVER_LEADS] = "never_lead",
                                       [VOTER_DELAYED] = "delayed",
                                       [VOTER_ARBITER] = "arbiters"};
    cJSON *cluster = json_member(json->root, "cluster");
    bool has_own = json_member(cluster, "never_lead") || json_member(cluster, "delayed") ||
                   json_member(cluster, "arbiters");
    shape->roles.unread.is_overridden = has_own;
    if (has_own || voters < shape->facts[SHAPE_VOTERS].value)
        shape_override_roles(shape);
    for (enum voter_role role = VOTER_NEVER_LEADS; !has_own && role <= VOTER_ARBITER; role++) {
        if (!count_voters_with_role(&shape->roles, voters, role))
            continue;
        cJSON *names = cJSON_CreateArray();
        for (uint32_t i = 0; i < min_u64(voters, VOTER_ROLES_MAX); i++)
            if (shape->roles.of[i] == role)
                cJSON_AddItemToArray(names, cJSON_CreateString(name_of_voter(cluster, i)));
        add_json_member(json, mark, cluster, keys[role], names);
    }
}

const char *apply_topology_to_scenario(struct json *json, struct json_mark mark,
                                       struct cluster_shape *shape)
{
    struct shape_count *file_counts = shape->facts;
    cJSON *cluster = json_member(json->root, "cluster");
    shape_override_disks(shape);
    shape_override_together(shape);
    override_fragile_topics(shape);
    if (!json_member(cluster, "nodes") && shape_count_is_known(&file_counts[SHAPE_VOTERS]))
        add_node_and_zone_counts(json, mark, cluster, file_counts);
    uint32_t nodes = read_count(cluster, "nodes", 0);
    if (!nodes)
        return "";
    uint32_t controllers = read_count(cluster, "controllers", 0);
    uint32_t brokers =
        read_count(cluster, "brokers", controllers < nodes ? nodes - controllers : nodes);
    uint32_t members = brokers < nodes ? nodes - brokers : nodes;
    uint32_t voters = read_count(cluster, controllers ? "controllers" : "voters",
                                 members - read_count(cluster, "learners", 0));
    if (!json_member(json->root, "topics"))
        brokers = 0;
    mark_if_overridden(&file_counts[SHAPE_VOTERS], voters);
    add_roles(json, mark, voters, shape);
    mark_if_overridden(&file_counts[SHAPE_BROKERS], brokers);
    mark_if_overridden(&file_counts[SHAPE_COMBINED], voters + brokers > nodes);
    mark_if_overridden(&file_counts[SHAPE_ZONES], read_count(cluster, "zones", 0));
    shape->acks.is_overridden = !has_producer_without_acks(json->root);
    const char *replicas = add_replication_factors(json, mark, brokers, shape);
    return JOIN(
        "; ",
        describe_unknown(&shape->groups.unknown, "the Raft group's size", "\"cluster.voters\""),
        describe_unknown(&shape->roles.unread, "the roles", "\"cluster.arbiters\""), replicas,
        describe_unknown(&shape->acks, "the acks", "a producer's \"acks\""));
}
