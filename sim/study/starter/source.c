/* Separates a scenario's cluster from its own story: faults, checks, schedules and spare nodes. */
#include <string.h>

#include "sim/scenario/key_roles.h"
#include "sim/scenario/settings.h"
#include "sim/study/starter/described.h"

static void remove_keys(cJSON *object, struct strs keys)
{
    for (size_t i = 0; i < keys.count; i++)
        cJSON_DeleteItemFromObjectCaseSensitive(object, keys.items[i]);
}

static void remove_item(cJSON *parent, cJSON *item)
{
    cJSON_Delete(cJSON_DetachItemViaPointer(parent, item));
}

static void remove_if_empty(cJSON *object, const char *key)
{
    cJSON *member = json_member(object, key);
    if (member && !member->child)
        remove_item(object, member);
}

static bool is_text(const cJSON *value, const char *text)
{
    return cJSON_IsString(value) && strcmp(value->valuestring, text) == 0;
}

/* Removes a node from the target under `key`. Returns true if that leaves no node. */
static bool remove_from_target(cJSON *object, const char *key, const char *name)
{
    cJSON *target = json_member(object, key);
    if (!cJSON_IsArray(target))
        return is_text(target, name);
    for (cJSON *item = target->child, *next; item; item = next) {
        next = item->next;
        if (is_text(item, name))
            remove_item(target, item);
    }
    return !target->child;
}

static void remove_entries_about(cJSON *list, struct strs targets, const char *name)
{
    for (cJSON *entry = list ? list->child : NULL, *next; entry; entry = next) {
        next = entry->next;
        bool is_void = false;
        for (size_t i = 0; i < targets.count; i++)
            is_void |= remove_from_target(entry, targets.items[i], name);
        if (is_void)
            remove_item(list, entry);
    }
}

static void remove_node(cJSON *root, const char *name)
{
    cJSON *network = json_member(root, "network"), *client;
    remove_keys(json_member(json_member(root, "cluster"), "overrides"), STRS(name));
    remove_keys(json_member(root, "clock"), STRS(name));
    remove_entries_about(json_member(network, "links"), STRS("from", "to"), name);
    remove_entries_about(json_member(network, "interfaces"), STRS("node"), name);
    cJSON_ArrayForEach(client, json_member(root, "clients"))
    {
        if (remove_from_target(client, "at", name))
            remove_keys(client, STRS("at"));
        if (remove_from_target(client, "endpoints", name))
            remove_keys(client, STRS("endpoints"));
    }
}

static bool holds_other_node(const struct zone *zone, const struct raft_set *nodes)
{
    uint32_t id = raft_set_next(&zone->nodes, 0);
    while (id && raft_set_has(nodes, id))
        id = raft_set_next(&zone->nodes, id);
    return id != 0;
}

/* A late start or a prepared log sets the stage for the scenario's own faults. Returns true if a
 * node had one. */
static bool remove_starts(cJSON *cluster)
{
    cJSON *overrides = json_member(cluster, "overrides");
    bool found = false;
    for (cJSON *node = overrides ? overrides->child : NULL, *next; node; node = next) {
        next = node->next;
        found |= json_member(node, "start") != NULL;
        remove_keys(node, STRS("start"));
        if (!node->child)
            remove_item(overrides, node);
    }
    remove_if_empty(cluster, "overrides");
    return found;
}

static void keep_distinct_clients(cJSON *clients)
{
    for (cJSON *client = clients ? clients->child : NULL, *next; client; client = next) {
        next = client->next;
        for (cJSON *part = client->child; part; part = part->next)
            if (cJSON_IsObject(part))
                remove_keys(part, STRS("every", "from", "until", "topic", "group"));
        const cJSON *first = clients->child;
        while (!cJSON_Compare(first, client, true))
            first = first->next;
        if (first != client)
            remove_item(clients, client);
    }
}

/* Returns NULL if the text is not JSON. The caller owns the result. */
static cJSON *parse_cluster_and_load(const char *text)
{
    struct json tree;
    bool parsed = json_open(&tree, "", text, strlen(text), &(struct error){0});
    cJSON *root = parsed ? cJSON_Duplicate(tree.root, true) : NULL;
    json_close(&tree);
    remove_keys_with_role(root, ~(uint32_t)(KEY_CLUSTER | KEY_LOAD));
    return root;
}

bool scenarios_have_same_cluster(const char *one, const char *other)
{
    cJSON *a = parse_cluster_and_load(one), *b = parse_cluster_and_load(other);
    keep_distinct_clients(json_member(a, "clients"));
    keep_distinct_clients(json_member(b, "clients"));
    bool same = cJSON_Compare(a, b, true);
    cJSON_Delete(a);
    cJSON_Delete(b);
    return same;
}

struct cluster_changes split_cluster_changes(const struct settings *changes)
{
    struct strs of_cluster = {0}, of_faults = {0};
    for (uint32_t i = 0; changes && i < changes->count; i++) {
        const char *item = changes->items[i];
        bool is_for_faults = setting_is_objective(item) || setting_loads_code(item) ||
                             setting_affects(item, STRICT_KEY) || setting_affects(item, "accept") ||
                             starts_with(item, SETTING_MAX_EVENTS);
        strs_add(is_for_faults ? &of_faults : &of_cluster, item);
    }
    return (struct cluster_changes){{(uint32_t)of_cluster.count, of_cluster.items},
                                    {(uint32_t)of_faults.count, of_faults.items}};
}

struct strs list_changed_hardware(const struct cluster_spec *a, const struct cluster_spec *b)
{
    const struct strs hardware = HARDWARE_KEYS;
    struct strs changed = {0};
    for (size_t i = 0; a->source && b->source && i < hardware.count; i++) {
        const cJSON *old = json_member(a->source->keys, hardware.items[i]),
                    *now = json_member(b->source->keys, hardware.items[i]);
        if ((old || now) && !cJSON_Compare(old, now, true))
            strs_add(&changed, hardware.items[i]);
    }
    return changed;
}

static const char *list_carried_keys(const cJSON *keys)
{
    struct strs names = {0};
    for (const cJSON *part = keys->child; part; part = part->next) {
        bool has_members = strcmp(part->string, "cluster") == 0;
        if (!has_members)
            strs_add(&names, part->string);
        for (const cJSON *key = has_members ? part->child : NULL; key; key = key->next)
            strs_add(&names, key->string);
    }
    return strs_join(names, ", ");
}

static const char *describe_disk(const struct scenario *scenario)
{
    uint64_t median_ns = distribution_median(&scenario->fsync);
    if (distribution_min(&scenario->fsync) != distribution_high(&scenario->fsync))
        return str("%s at the median", str_span(median_ns));
    return median_ns ? str_duration(median_ns) : "instant";
}

void spec_source_read(struct spec_source *source, const struct scenario *scenario,
                      const struct raft_set *unused)
{
    cJSON *root = source->keys = parse_cluster_and_load(scenario->text);
    must(root != NULL);
    cJSON *cluster = json_member(root, "cluster");
    struct strs spares = {0};
    for (uint32_t id = raft_set_next(unused, 0); id; id = raft_set_next(unused, id)) {
        remove_node(root, scenario->nodes[id].name);
        strs_add(&spares, scenario->nodes[id].name);
    }
    for (uint32_t zone = 0; zone < scenario->zone_count; zone++) {
        strs_add(&source->zones, str("%s", scenario->zones[zone].name));
        if (!holds_other_node(&scenario->zones[zone], unused))
            remove_node(root, str("zone:%s", scenario->zones[zone].name));
    }
    bool had_starts = remove_starts(cluster);
    keep_distinct_clients(json_member(root, "clients"));
    remove_keys(cluster, STRS("nodes", "zones", "voters", "controllers", "learners", "never_lead",
                              "arbiters", "delayed", "brokers"));
    if (scenario->offsets) {
        source->offsets = cJSON_GetArrayItem(json_member(root, "topics"),
                                             (int)(scenario->offsets - scenario->topics));
        source->offsets_min_isr = scenario->offsets->min_insync;
    }
    source->file = str("%s", scenario->file);
    source->name = str("%s", scenario->given_name);
    source->disk = describe_disk(scenario);
    source->carried = list_carried_keys(root);
    /* The faults are meant for a running cluster, and a slow start could outlast the warm-up. */
    if (json_member(cluster, "startup"))
        json_put(cluster, "warm_start", cJSON_CreateTrue());
    struct strs omitted = STRS("faults", "checks");
    strs_add(&omitted, IF(scenario->objectives.count, "objectives (use --objective)"));
    strs_add(&omitted, IF(scenario->client_count, "clients' rates"));
    strs_add(&omitted, IF(scenario->layout.topic_count, "numbers of partitions"));
    strs_add(&omitted, IF(had_starts, "nodes' \"start\""));
    strs_add(&omitted, IF(spares.count, "spare %s", strs_join(spares, ", ")));
    source->omitted = strs_and(omitted);
}
