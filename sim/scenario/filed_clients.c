#include "sim/scenario/filed_clients.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/config/lookup/client_files.h"
#include "sim/config/lookup/producer_rules.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/words.h"
#include "sim/scenario/kafka_names.h"
#include "sim/scenario/versions.h"

static const struct client_kind_row {
    uint32_t bit;
    const char *part, *noun;
} kinds_of_client[] = {{FOR_PRODUCER, "produce", "producer"},
                       {FOR_CONSUMER, "consume", "consumer"}};

/* These settings affect a client's recovery, but the model always uses the Java client's default.
 */
static const struct {
    const char *name, *usual;
    uint32_t clients;
} fixed_settings[] = {
    {"enable.idempotence", "true", FOR_PRODUCER},
    {"max.block.ms", "60000", FOR_PRODUCER},
    {"max.in.flight.requests.per.connection", "5", FOR_PRODUCER},
    {"metadata.max.age.ms", "300000", FOR_BOTH},
    {"retry.backoff.ms", "100", FOR_BOTH},
    {"retry.backoff.max.ms", "1000", FOR_BOTH},
    {"reconnect.backoff.ms", "50", FOR_BOTH},
    {"reconnect.backoff.max.ms", "1000", FOR_BOTH},
    {"socket.connection.setup.timeout.ms", "10000", FOR_BOTH},
    {"socket.connection.setup.timeout.max.ms", "30000", FOR_BOTH},
    {"session.timeout.ms", "45000", FOR_CONSUMER},
    {"heartbeat.interval.ms", "3000", FOR_CONSUMER},
    {"group.protocol", "classic", FOR_CONSUMER},
};

/* ---- reading ---- */

static const char *place_of(const struct client_reading *reading, const struct client_file *file,
                            const struct client_key *key)
{
    return reading->names_files ? str("%s:%u", str_escaped(file->name), key->line)
                                : str("line %u", key->line);
}

static int count_operations(const cJSON *root, const char *part)
{
    const cJSON *list = json_member(root, "clients");
    int count = 0;
    for (const cJSON *one = cJSON_IsArray(list) ? list->child : NULL; one; one = one->next)
        count += cJSON_IsObject(json_member(one, part));
    return count;
}

/* Returns the key that takes effect for this key of the scenario, or NULL. The last one wins. */
static const struct client_key *find_effective_key(const struct client_file *file,
                                                   const struct client_kind_row *kind,
                                                   const char *scenario_key)
{
    const struct client_key *found = NULL;
    for (const struct client_key *key = file->keys; key < file->keys + file->key_count; key++) {
        const struct kafka_name *row = kafka_name_find(key->name, kind->part);
        if (row && strcmp(row->key, scenario_key) == 0 && key->clients & kind->bit &&
            (!found || key->is_prefixed >= found->is_prefixed))
            found = key;
    }
    return found;
}

static bool store_key(struct filed_client *client, const struct client_file *file,
                      const struct client_key *key, struct error *error)
{
    enum { DIGITS_MAX = 15 };
    const struct kafka_name *row = kafka_name_find(key->name, client->part);
    if (!key->value || strstr(key->value, "${"))
        return refuse(error,
                      "%.200s:%u: the value of %s depends on a template, variable or profile; "
                      "give a file with the value that is in effect",
                      file->path, key->line, key->name);
    const char *json = kafka_value_as_json(row, key->value);
    uint64_t number = strtoull(key->value, NULL, 10);
    bool is_amount = row->form == WRITTEN_IN_MS || row->form == WRITTEN_IN_BYTES;
    if (!json || strlen(key->value) > DIGITS_MAX || (is_amount && !number) ||
        (row->form != WRITTEN_AS_ACKS && row->form != WRITTEN_IN_BYTES && number > INT32_MAX))
        return refuse(error, "%.200s:%u: invalid value for %s: %s", file->path, key->line,
                      key->name, value_shown(key->value));
    must(client->key_count < FILED_KEYS_MAX);
    struct filed_key *stored = &client->keys[client->key_count++];
    stored->key = row->key;
    snprintf(stored->json, sizeof stored->json, "%s", json);
    return true;
}

static void record_source_of_acks(const struct client_reading *reading,
                                  const struct client_file *file, const struct client_key *key)
{
    struct shape_count *source = &reading->clients->acks_source;
    *source = (struct shape_count){SHAPE_STATED, .line = key->line};
    snprintf(source->key, sizeof source->key, "%s", key->name);
    snprintf(source->file, sizeof source->file, "%s", reading->names_files ? file->path : "");
}

/* Adds one client of the file. Its keys are in the order of the table, whatever the file's is. */
static bool add_client(struct client_reading *reading, const struct client_file *file,
                       const struct client_kind_row *kind, struct error *error)
{
    if (reading->clients->count == FILED_CLIENTS_MAX)
        return refuse(error, "%.200s: raftsim reads the files of at most %d clients", file->path,
                      FILED_CLIENTS_MAX);
    struct filed_client *client = &reading->clients->items[reading->clients->count++];
    struct strs found = {0};
    const struct kafka_name *row;
    client->part = kind->part;
    for (size_t i = 0; (row = kafka_name_at(i)); i++) {
        const struct client_key *key = find_effective_key(file, kind, row->key);
        if (!key || kafka_name_find(key->name, kind->part) != row)
            continue;
        if (!store_key(client, file, key, error))
            return false;
        if (row->form == WRITTEN_AS_ACKS)
            record_source_of_acks(reading, file, key);
        strs_add(&found, str("%s = %s (%s)", key->name, key->value, place_of(reading, file, key)));
    }
    strs_add(&reading->found,
             str("a %s with %s", kind->noun, found.count ? strs_and(found) : "default settings"));
    const struct preset *preset =
        preset_named_in(json_member(json_member(reading->root, "cluster"), "raft"));
    return kind->bit != FOR_PRODUCER ||
           check_producer_starts(file, starts_with(preset->name, "kraft-3"), error);
}

/* Returns the value that the model uses instead of the key's, or NULL if they do not differ. */
static const char *value_used_instead(const struct client_key *key, uint32_t kinds)
{
    for (size_t i = 0; i < countof(fixed_settings); i++)
        if (strcmp(fixed_settings[i].name, key->name) == 0 && fixed_settings[i].clients & kinds &&
            !is_one_of(fixed_settings[i].usual, key->value))
            return fixed_settings[i].usual;
    return NULL;
}

/* Lists a key that does not reach the clients in `added`, and lets a comparison see it change. */
static void note_key_if_unused(struct client_reading *reading, const struct client_file *file,
                               const struct client_key *key, uint32_t added)
{
    uint32_t owners = 0;
    for (size_t i = 0; i < countof(kinds_of_client); i++)
        owners |= kafka_name_find(key->name, kinds_of_client[i].part) ? kinds_of_client[i].bit : 0;
    if (owners & key->clients & added)
        return;
    if (!owners)
        record_unread_acks(
            &reading->shape->acks,
            &(struct occurrence){.word = key->name, .value = key->value, .line = key->line},
            reading->names_files ? file->path : "");
    const char *usual = value_used_instead(key, key->clients & added), *why = NULL;
    uint64_t hash = name_hash(key->value ? key->value : "");
    if (usual)
        why = str("not simulated; raftsim always uses %s", usual);
    else if (owners && !file->clients)
        why = "the file's name must say \"producer\" or \"consumer\"";
    else if (owners & key->clients)
        why = str("the scenario has no %s",
                  owners & key->clients & FOR_PRODUCER ? "producer" : "consumer");
    if (why)
        shape_add_unread(reading->shape, CAUSE_OF_CLIENT, key->name, hash);
    else
        shape_add_other_key(reading->shape, key->name, owners ? NAMED_ALWAYS : NAMED_IF_BOTH, hash);
    if (why || owners)
        strs_add(&reading->unused, str("%s (%s: %s)", key->name, place_of(reading, file, key),
                                       why ? why : "not a setting of this client"));
}

/* Returns the setting that the name misspells, if it affects a client's recovery, or else NULL. */
static const char *find_meant_setting(const char *name)
{
    const struct kafka_name *row;
    for (size_t i = 0; (row = kafka_name_at(i)); i++)
        if (is_one_of("produce consume", row->part) && is_typo_of(name, row->name))
            return row->name;
    for (size_t i = 0; i < countof(fixed_settings); i++)
        if (is_typo_of(name, fixed_settings[i].name))
            return fixed_settings[i].name;
    return NULL;
}

/* Kafka's clients only log an unknown key, and keep the default. */
static bool check_client_spelling(const struct client_file *file, struct error *error)
{
    for (const struct client_key *key = file->keys; key < file->keys + file->key_count; key++) {
        const char *meant = find_meant_setting(key->name);
        if (meant)
            return refuse(error, "%.200s:%u:%u: unknown setting \"%.70s\"; did you mean \"%s\"?",
                          file->path, key->line, key->column, str_escaped(key->name), meant);
    }
    return true;
}

bool filed_clients_add(struct client_reading *reading, const struct client_file *file,
                       uint32_t kinds, struct error *error)
{
    struct filed_clients *clients = reading->clients;
    uint32_t added = 0, keys = 0;
    if (!check_client_spelling(file, error))
        return false;
    for (size_t i = 0; i < countof(kinds_of_client); i++) {
        const struct client_kind_row *kind = &kinds_of_client[i];
        if (!(file->clients & kinds & kind->bit) ||
            !(reading->takes_any_client || count_operations(reading->root, kind->part)))
            continue;
        if (!add_client(reading, file, kind, error))
            return false;
        added |= kind->bit;
        keys += clients->items[clients->count - 1].key_count;
    }
    for (size_t i = 0; i < file->key_count; i++)
        if (!file->keys[i].clients || file->keys[i].clients & kinds)
            note_key_if_unused(reading, file, &file->keys[i], added);
    reading->shape->digest += file->hash;
    /* Beside another file of its kind, even a file with only defaults adds a client. */
    strs_add_once(keys || added & reading->several ? &reading->read : &reading->passed_over,
                  str_escaped(file->name));
    return true;
}

/* ---- the clients ---- */

uint32_t filed_clients_count(const struct filed_clients *clients, const char *part)
{
    uint32_t count = 0;
    while (filed_client_at(clients, part, count))
        count++;
    return count;
}

const struct filed_client *filed_client_at(const struct filed_clients *clients, const char *part,
                                           uint32_t index)
{
    for (uint32_t i = 0; clients && i < clients->count; i++)
        if (strcmp(clients->items[i].part, part) == 0 && index-- == 0)
            return &clients->items[i];
    return NULL;
}

const char *filed_client_acks(const struct filed_client *producer)
{
    for (uint32_t i = 0; i < producer->key_count; i++)
        if (strcmp(producer->keys[i].key, "acks") == 0 && *producer->keys[i].json != '"')
            return producer->keys[i].json;
    return "all";
}

const char *filed_client_group(const char *group, uint32_t index)
{
    return index ? str("%s.%u", group, index + 1) : group;
}

/* ---- the scenario ---- */

/* Gives each value of `copy` a mark of its own, with the place and origin that it has now. */
static void mark_copy(struct json *json, cJSON *copy, uint32_t parent, uint32_t position)
{
    struct json_mark mark = json->marks[copy->valueint];
    cJSON *children = copy->child;
    mark.parent = parent;
    mark.position = position;
    copy->child = NULL;
    json_adopt(json, copy, &mark);
    copy->child = children;
    position = 0;
    for (cJSON *child = children; child; child = child->next)
        mark_copy(json, child, (uint32_t)copy->valueint, position++);
}

struct application_to_clients {
    struct json *json;
    const struct filed_clients *clients;
    filed_client_writer *write;
    void *context;
};

/* The copy is written before it gets new marks, so that its values keep their priority. */
static void append_copy(const struct application_to_clients *to, const cJSON *client,
                        const char *part, uint32_t index)
{
    cJSON *list = json_member(to->json->root, "clients"), *copy = cJSON_Duplicate(client, true);
    cJSON *group = json_member(json_member(copy, part), "group");
    if (cJSON_IsString(group))
        must(cJSON_SetValuestring(group, filed_client_group(group->valuestring, index)) != NULL);
    to->write(to->context, json_member(copy, part), filed_client_at(to->clients, part, index));
    mark_copy(to->json, copy, (uint32_t)list->valueint, (uint32_t)cJSON_GetArraySize(list));
    must(cJSON_AddItemToArray(list, copy));
}

static void apply_to_kind(const struct application_to_clients *to, const char *part)
{
    uint32_t files = filed_clients_count(to->clients, part);
    uint32_t count = (uint32_t)count_operations(to->json->root, part);
    cJSON *client = cJSON_GetArrayItem(json_member(to->json->root, "clients"), 0);
    for (uint32_t done = 0; files && done < count; client = client->next) {
        if (!cJSON_IsObject(json_member(client, part)))
            continue;
        for (uint32_t index = 1; files != count && index < files; index++)
            append_copy(to, client, part, index);
        to->write(to->context, json_member(client, part),
                  filed_client_at(to->clients, part, files == count ? done : 0));
        done++;
    }
}

void filed_clients_apply(struct json *json, const struct filed_clients *clients,
                         filed_client_writer *write, void *context)
{
    for (size_t i = 0; i < countof(kinds_of_client); i++)
        apply_to_kind(&(struct application_to_clients){json, clients, write, context},
                      kinds_of_client[i].part);
}
