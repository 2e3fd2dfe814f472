#include "sim/scenario/defaults.h"

#include <string.h>

#include "sim/base/object.h"
#include "sim/base/quantity.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/system_rows.h"

static void add_unless_set(struct unset_keys *keys, const cJSON *value, struct unset_key key)
{
    if (value)
        return;
    keys->items = str_scope_grow(keys->items, keys->count, sizeof *keys->items);
    keys->items[keys->count++] = key;
}

static bool asks_any(const cJSON *requests)
{
    const char *ask = cJSON_GetStringValue(json_member(requests, "ask"));
    return ask && strcmp(ask, ask_names[ASK_ANY]) == 0;
}

static void add_client_keys(struct unset_keys *keys, const cJSON *client, uint32_t position)
{
    const cJSON *writes = json_member(client, "propose"), *reads = json_member(client, "read");
    if (writes)
        add_unless_set(keys, json_member(writes, "ask"),
                       (struct unset_key){DEFAULT_WRITE_ASK,
                                          str("clients[%u].propose.ask", position), position});
    if (reads)
        add_unless_set(
            keys, json_member(reads, "ask"),
            (struct unset_key){DEFAULT_READ_ASK, str("clients[%u].read.ask", position), position});
    if (asks_any(writes) || asks_any(reads))
        add_unless_set(keys, json_member(client, "keepalive"),
                       (struct unset_key){DEFAULT_KEEPALIVE, str("clients[%u].keepalive", position),
                                          position});
}

/* A link whose two ends are the same covers both directions anyway. */
static void add_link_keys(struct unset_keys *keys, const cJSON *links)
{
    uint32_t position = 0;
    for (const cJSON *link = cJSON_IsArray(links) ? links->child : NULL; link;
         link = link->next, position++) {
        const cJSON *from = json_member(link, "from"), *to = json_member(link, "to");
        if (json_member(link, "rtt") && (from || to) && !cJSON_Compare(from, to, true))
            add_unless_set(keys, json_member(link, "both"),
                           (struct unset_key){DEFAULT_LINK_BOTH,
                                              str("network.links[%u].both", position), position});
    }
}

static void add_preset_keys(struct unset_keys *keys, const cJSON *raft)
{
    const char *name = cJSON_GetStringValue(json_member(raft, "preset"));
    const struct preset *preset = name ? preset_find(name) : NULL;
    if (preset && system_preset_options(preset->name).host.blocking_sends)
        add_unless_set(
            keys, json_member(raft, "blocking_sends"),
            (struct unset_key){DEFAULT_BLOCKING_SENDS, .path = "cluster.raft.blocking_sends"});
}

struct unset_keys find_unset_keys(const cJSON *plan)
{
    struct unset_keys keys = {0};
    const cJSON *network = json_member(plan, "network");
    add_unless_set(&keys, json_member(network, "transport"),
                   (struct unset_key){DEFAULT_TRANSPORT, .path = "network.transport"});
    add_unless_set(&keys, json_member(json_member(network, "connections"), "like"),
                   (struct unset_key){DEFAULT_CONNECTIONS, .path = "network.connections.like"});
    add_link_keys(&keys, json_member(network, "links"));
    add_preset_keys(&keys, json_member(json_member(plan, "cluster"), "raft"));
    if (cJSON_GetArraySize(json_member(plan, "topics")) > 0)
        add_unless_set(&keys, json_member(json_member(plan, "elector"), "rules"),
                       (struct unset_key){DEFAULT_ELECTOR, .path = "elector.rules"});
    const cJSON *clients = json_member(plan, "clients");
    uint32_t position = 0;
    for (const cJSON *one = cJSON_IsArray(clients) ? clients->child : NULL; one; one = one->next)
        add_client_keys(&keys, one, position++);
    return keys;
}

/* Returns NULL if the key does not apply. */
static const char *value_taken(const struct scenario *scenario, const struct unset_key *key)
{
    switch (key->kind) {
    case DEFAULT_TRANSPORT:
        return scenario->tcp ? "tcp" : "messages";
    case DEFAULT_CONNECTIONS:
        return scenario->tcp ? scenario->connections.style->name : NULL;
    case DEFAULT_LINK_BOTH:
        return "true";
    case DEFAULT_ELECTOR:
        return scenario->elector->name;
    case DEFAULT_BLOCKING_SENDS:
        return scenario->nodes[1].host.blocking_sends ? "true" : "false";
    case DEFAULT_KEEPALIVE:
        return str("%s", duration_write(scenario->clients[key->position].keepalive_ns).text);
    case DEFAULT_WRITE_ASK:
    case DEFAULT_READ_ASK:
        break;
    }
    const struct client_plan *client = &scenario->clients[key->position];
    return client->is_usual
               ? DEFAULT_USUAL_CLIENT
               : ask_names[key->kind == DEFAULT_WRITE_ASK ? client->ask : client->read.ask];
}

cJSON *scenario_defaults(const struct scenario *scenario)
{
    cJSON *plan = cJSON_Parse(scenario->text), *defaults = cJSON_CreateObject();
    must(plan != NULL);
    const struct unset_keys keys = find_unset_keys(plan);
    for (size_t i = 0; i < keys.count; i++) {
        const char *value = value_taken(scenario, &keys.items[i]);
        ADD_KEYS(defaults, KEY_IF(value, keys.items[i].path, value));
    }
    cJSON_Delete(plan);
    return defaults;
}

struct strs settings_of_user_code(const struct scenario *real, const struct scenario *with_code)
{
    struct strs settings = {0};
    cJSON *plan = cJSON_Parse(real->text);
    cJSON *of_real = scenario_defaults(real), *of_code = scenario_defaults(with_code);
    const struct unset_keys keys = find_unset_keys(plan);
    for (const struct unset_key *key = keys.items; key < keys.items + keys.count; key++) {
        const cJSON *value = json_member(of_code, key->path);
        bool follows_code = key->kind != DEFAULT_CONNECTIONS && key->kind != DEFAULT_ELECTOR;
        if (follows_code && value && !cJSON_Compare(value, json_member(of_real, key->path), true))
            strs_add(&settings, str("%s=%s", key->path, value->valuestring));
    }
    cJSON_Delete(of_code);
    cJSON_Delete(of_real);
    cJSON_Delete(plan);
    return settings;
}
