/* Puts a scenario's own names and keys into the scenario that was generated for its cluster. */
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/groups.h"
#include "sim/study/starter/described.h"

static void copy_members(cJSON *object, const cJSON *from)
{
    for (const cJSON *member = from ? from->child : NULL; member; member = member->next)
        json_put(object, member->string, cJSON_Duplicate(member, true));
}

/* ---- names ---- */

static bool is_taken(const cJSON *names, const char *name)
{
    for (const cJSON *own = names->child; own; own = own->next)
        if (strcmp(own->valuestring, name) == 0)
            return true;
    return false;
}

/* A node that the scenario lacks, such as a new member, needs a name that is still free. */
static const char *own_name(const cJSON *names, const char *generated)
{
    const cJSON *own = json_member(names, generated);
    if (own)
        return own->valuestring;
    while (is_taken(names, generated))
        generated = str("%s-new", generated);
    return generated;
}

static bool is_generated_name(const char *text)
{
    return *text && strchr("nbc", *text) && text[1] &&
           strspn(text + 1, "0123456789") == strlen(text + 1);
}

static void rename_nodes_in(cJSON *value, const cJSON *names)
{
    if (cJSON_IsString(value) && is_generated_name(value->valuestring))
        cJSON_SetValuestring(value, str("%s", own_name(names, value->valuestring)));
    for (cJSON *inner = value ? value->child : NULL; inner; inner = inner->next)
        rename_nodes_in(inner, names);
}

static void list_numbered_nodes(cJSON *cluster, const cJSON *names)
{
    const char *number = json_number(json_member(cluster, "nodes"));
    unsigned long count = number ? strtoul(number, NULL, 10) : 0;
    cJSON *list = cJSON_CreateArray();
    bool is_renamed = false;
    for (unsigned long id = 1; id <= count; id++) {
        const char *name = str("n%lu", id);
        is_renamed |= strcmp(own_name(names, name), name) != 0;
        cJSON_AddItemToArray(list, cJSON_CreateString(name));
    }
    if (is_renamed)
        json_put(cluster, "nodes", list);
    else
        cJSON_Delete(list);
}

static void rename_nodes(cJSON *root, const cJSON *names)
{
    cJSON *cluster = json_member(root, "cluster"), *spare;
    list_numbered_nodes(cluster, names);
    for (cJSON *key = cluster->child; key; key = key->next)
        if (strcmp(key->string, "zones") != 0 || cJSON_IsObject(key))
            rename_nodes_in(key, names);
    cJSON_ArrayForEach(spare, json_member(cluster, "overrides"))
    {
        json_rename(spare, str("%s", own_name(names, spare->string)));
    }
    rename_nodes_in(json_member(root, "clients"), names);
    rename_nodes_in(json_member(root, "timeline"), names);
}

/* ---- servers ---- */

static const char *const hardware[] = {"network", "disk", "clock", "invented_delays"};

struct strs list_changed_hardware(const struct cluster_spec *a, const struct cluster_spec *b)
{
    struct strs changed = {0};
    for (size_t i = 0; a->source && b->source && i < countof(hardware); i++) {
        const cJSON *old = json_member(a->source->keys, hardware[i]),
                    *now = json_member(b->source->keys, hardware[i]);
        if ((old || now) && !cJSON_Compare(old, now, true))
            strs_add(&changed, hardware[i]);
    }
    return changed;
}

/* An absent key has the default of every scenario, and not the value that flags assume. */
static void carry_hardware(cJSON *root, const cJSON *keys)
{
    for (size_t i = 0; i < countof(hardware); i++) {
        const cJSON *own = json_member(keys, hardware[i]);
        if (own)
            json_put(root, hardware[i], cJSON_Duplicate(own, true));
        else
            cJSON_DeleteItemFromObjectCaseSensitive(root, hardware[i]);
    }
}

static void carry_servers(cJSON *cluster, const cJSON *own)
{
    cJSON *spare = cJSON_DetachItemFromObjectCaseSensitive(cluster, "overrides");
    cJSON_DeleteItemFromObjectCaseSensitive(cluster, "raft");
    copy_members(cluster, own);
    if (spare && !json_member(cluster, "overrides"))
        cJSON_AddObjectToObject(cluster, "overrides");
    copy_members(json_member(cluster, "overrides"), spare);
    cJSON_Delete(spare);
    /* The faults are meant for a running cluster, and a slow start could outlast the warm-up. */
    if (json_member(own, "startup"))
        json_put(cluster, "warm_start", cJSON_CreateTrue());
}

static void carry_offsets_topic(cJSON *topics, const cJSON *options)
{
    for (cJSON *topic = topics && options ? topics->child : NULL; topic; topic = topic->next) {
        if (strcmp(json_member(topic, "name")->valuestring, OFFSETS_TOPIC) != 0)
            continue;
        cJSON_DeleteItemFromObjectCaseSensitive(topic, "unclean_leader_election");
        cJSON_DeleteItemFromObjectCaseSensitive(topic, "flush_each_record");
        copy_members(topic, options);
    }
}

/* ---- clients ---- */

static bool is_operation(const cJSON *member)
{
    return strcmp(member->string, "propose") == 0 || strcmp(member->string, "read") == 0 ||
           strcmp(member->string, "produce") == 0 || strcmp(member->string, "consume") == 0;
}

/* Returns the key of the generated client whose schedule this client takes. */
static const char *kind_of_client(const cJSON *client)
{
    return json_member(client, "produce")   ? "produce"
           : json_member(client, "consume") ? "consume"
                                            : "propose";
}

static cJSON *first_client_with(const cJSON *clients, const char *operation)
{
    cJSON *client = clients ? clients->child : NULL;
    while (client && !json_member(client, operation))
        client = client->next;
    return client;
}

/* Returns the generated client with the settings of `own`. A place that the fault needs stays. */
static cJSON *merge_client(const cJSON *generated, const cJSON *own)
{
    const cJSON *schedule = json_member(generated, kind_of_client(own));
    cJSON *client = cJSON_Duplicate(generated, true);
    if (!json_member(own, schedule->string))
        cJSON_DeleteItemFromObjectCaseSensitive(client, schedule->string);
    for (const cJSON *member = own->child; member; member = member->next) {
        bool is_place =
            strcmp(member->string, "at") == 0 || strcmp(member->string, "endpoints") == 0;
        if (is_place && json_member(generated, "at") && json_member(generated, member->string))
            continue;
        cJSON *value = cJSON_Duplicate(is_operation(member) ? schedule : member, true);
        if (is_operation(member))
            copy_members(value, member);
        json_put(client, member->string, value);
    }
    return client;
}

/* The scenario's first client of each kind sets the generated ones. The others are added. */
static void carry_clients(cJSON *root, const cJSON *own_clients)
{
    const cJSON *generated = json_member(root, "clients"), *client;
    if (!generated)
        return;
    cJSON *clients = cJSON_CreateArray();
    cJSON_ArrayForEach(client, generated)
    {
        const cJSON *own = first_client_with(own_clients, kind_of_client(client));
        cJSON_AddItemToArray(clients,
                             own ? merge_client(client, own) : cJSON_Duplicate(client, true));
    }
    uint32_t consumers = 0;
    cJSON_ArrayForEach(client, own_clients)
    {
        const cJSON *model = first_client_with(generated, kind_of_client(client));
        if (!model || client == first_client_with(own_clients, kind_of_client(client)))
            continue;
        cJSON *added = merge_client(model, client);
        cJSON *group = json_member(json_member(added, "consume"), "group");
        if (group)
            cJSON_SetValuestring(group, filed_client_group(group->valuestring, ++consumers));
        cJSON_AddItemToArray(clients, added);
    }
    json_put(root, "clients", clients);
}

/* ---- the text ---- */

/* Writes a line for each entry of a list or an object. */
static void add_key(struct text *text, const cJSON *key)
{
    text_add(text, "  \"%s\": ", key->string);
    if (!key->child) {
        text_add(text, "%s", json_str(key));
        return;
    }
    text_add(text, "%s", cJSON_IsArray(key) ? "[" : "{");
    for (const cJSON *entry = key->child; entry; entry = entry->next) {
        text_add(text, "\n    ");
        if (cJSON_IsObject(key))
            text_add(text, "%s: ", json_quoted(entry->string));
        text_add(text, "%s%s", json_str(entry), entry->next ? "," : "");
    }
    text_add(text, "\n  %s", cJSON_IsArray(key) ? "]" : "}");
}

void carry_over_source(struct text *text, size_t begin, const struct cluster_spec *given)
{
    if (!given->source)
        return;
    const char *generated = str("%s}", text_of(text) + begin);
    struct json tree;
    bool parsed = json_open(&tree, "new", generated, strlen(generated), &(struct error){0});
    must(parsed);
    rename_nodes(tree.root, given->source->names);
    carry_hardware(tree.root, given->source->keys);
    const struct spec_source *settings = given->settings_source;
    if (settings) {
        carry_servers(json_member(tree.root, "cluster"), json_member(settings->keys, "cluster"));
        carry_offsets_topic(json_member(tree.root, "topics"), settings->offsets);
        carry_clients(tree.root, json_member(settings->keys, "clients"));
    }
    text->count = begin;
    text_add(text, "{\n");
    for (const cJSON *key = tree.root->child; key; key = key->next) {
        add_key(text, key);
        text_add(text, "%s", key->next ? ",\n" : "");
    }
    json_close(&tree);
}
