#include "sim/config/lookup/declared_groups.h"

#include "sim/base/map.h"
#include "sim/base/str.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/words.h"

#define QUEUE_SIZE "x-quorum-initial-group-size"
enum { NATS_REPLICAS_MAX = 5 }; /* StreamMaxReplicas in nats-server */

/* The ways to declare one kind of group. Sources: NACK's resources and the Terraform providers. */
static const struct declaration {
    const char *system, *noun;
    const char *kind, *resource; /* in Kubernetes, and in Terraform */
    const char *keys;            /* that give the size */
    uint32_t if_omitted;         /* 0 if the cluster's default applies */
} declarations[] = {
    {"nats", "stream", "Stream", "jetstream_stream", "num_replicas replicas", 1},
    {"nats", "consumer", "Consumer", "jetstream_consumer", "num_replicas replicas", 0},
    {"nats", "bucket", "KeyValue", "jetstream_kv_bucket", "replicas", 1},
    {"nats", "bucket", "ObjectStore", "jetstream_obj_bucket", "replicas", 1},
    {"redpanda", "topic", "Topic", "redpanda_topic kafka_topic",
     "replicationFactor replication_factor", 0},
};
static const struct declaration *const nats_stream = &declarations[0];
static const struct declaration *const nats_consumer = &declarations[1];

void declared_groups_add(struct declared_groups *groups, struct declared_group group)
{
    groups->items = make_room(groups->items, &groups->room, groups->count + 1, sizeof group);
    groups->items[groups->count++] = group;
}

bool note_size_typo(struct declared_groups *groups, const char *word, const char *key,
                    uint32_t line)
{
    if (!is_typo_of(word, key))
        return false;
    groups->typo = (struct occurrence){.word = word, .value = key, .line = line};
    return true;
}

/* The values 0 and -1 ask for the default, and so give no state. */
static struct shape_count parse_group_size(const struct outline_walk *walk,
                                           const struct occurrence *key)
{
    if (is_one_of("0 -1", key->value))
        return (struct shape_count){0};
    struct shape_count size = parse_setting_as_count(walk, key);
    const char *why = "";
    if (is_one_of(walk->program->words, "nats") && size.value > NATS_REPLICAS_MAX)
        why = str("exceeds NATS's limit of %d", NATS_REPLICAS_MAX);
    if (is_one_of(walk->program->words, "redpanda") && size.value && size.value % 2 == 0)
        why = "is even, which Redpanda refuses";
    size.is_contradiction = *why;
    return *why ? mark_value_unreadable(size, why) : size;
}

bool is_scope_active(const struct config_scopes *scopes, uint32_t index)
{
    for (; index; index = scopes->items[index].parent)
        if (scopes->items[index].kind == SCOPE_PROSE || scopes->items[index].is_disabled)
            return false;
    return true;
}

struct declared_group declare_group(const struct outline_walk *walk, const char *noun,
                                    const char *name, struct occurrence key, uint32_t if_omitted)
{
    struct declared_group group = {"", .line = key.line,
                                   .is_consumer = is_one_of("consumer", noun)};
    if (noun)
        group.name = name && *name ? str("%s %.100s", noun, name) : str("a %s", noun);
    if (key.word)
        group.size = parse_group_size(walk, &key);
    if (!group.size.state && if_omitted) {
        key.word = "default replicas";
        group.size = count_with_source(&key, if_omitted);
    }
    return group;
}

/* ---- resources and JSON ---- */

/* Recognises the configuration of a stream or a consumer, as JetStream's API takes it. Other maps
 * with subjects, as in a chart's values, may have another default, so they must state a size. */
static const struct declaration *classify_nats_map(const struct config_scope *scope)
{
    const struct entry *map = scope->entry;
    if (entry_member(map, "durable_name ack_policy deliver_policy"))
        return nats_consumer;
    bool has_input = entry_member(map, "subjects mirror") && !entry_member(map, "kind");
    return entry_member(map, "num_replicas") ||
                   (has_input && (!scope->parent || entry_member(map, "replicas")))
               ? nats_stream
               : NULL;
}

/* Returns how the scope declares a group, or NULL. */
static const struct declaration *classify_scope(const struct outline_walk *walk,
                                                const struct config_scope *scope)
{
    const struct config_scope *parent = &walk->scopes.items[scope->parent];
    const char *version = entry_text(scope->entry, "apiVersion");
    bool is_resource = is_one_of("resource", walk->scopes.items[parent->parent].name);
    for (size_t i = 0; i < countof(declarations); i++) {
        const struct declaration *how = &declarations[i];
        if (is_one_of(walk->program->words, how->system) &&
            (is_resource ? is_one_of(how->resource, parent->name)
                         : is_one_of(how->kind, entry_text(scope->entry, "kind")) &&
                               (!version || has_word(version, how->system))))
            return how;
    }
    bool is_spec = parent->kind == SCOPE_OBJECT && is_one_of("spec", scope->name);
    return is_one_of(walk->program->words, "nats") && !is_spec ? classify_nats_map(scope) : NULL;
}

static void find_groups_in_maps(const struct outline_walk *walk, struct declared_groups *groups)
{
    for (uint32_t i = 1; i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i];
        const struct declaration *how = scope->entry ? classify_scope(walk, scope) : NULL;
        if (!how || !is_scope_active(&walk->scopes, i))
            continue;
        const struct entry *map =
            entry_member(scope->entry, "kind") ? entry_member(scope->entry, "spec") : scope->entry;
        const struct entry *size = entry_member(map, how->keys);
        const char *name = entry_text(map, "name bucket durable_name");
        struct occurrence key = {.line = scope->line};
        if (size)
            key = (struct occurrence){.word = size->key,
                                      .value = size->kind == ENTRY_TEXT ? word_of(size) : NULL,
                                      .line = size->line};
        declared_groups_add(groups, declare_group(walk, how->noun, name ? name : scope->name, key,
                                                  how->if_omitted));
    }
}

/* ---- RabbitMQ ---- */

/* Returns the scope that names the queue to which a key in scope `index` belongs, or `index`. */
static uint32_t find_queue_scope(const struct config_scopes *scopes, uint32_t index)
{
    uint32_t at = index;
    while (at &&
           is_one_of("arguments arguments_json settings",
                     scopes->items[at].name ? scopes->items[at].name : "arguments") &&
           !entry_text(scopes->items[at].entry, "name"))
        at = scopes->items[at].parent;
    return at && scopes->items[at].entry ? at : index;
}

/* A queue's arguments look the same in definitions, in a Queue resource and in Terraform. */
static void find_quorum_queues(const struct outline_walk *walk, struct declared_groups *groups)
{
    struct map positions = {0};
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        bool is_size = is_one_of(QUEUE_SIZE, key->word);
        bool is_type =
            is_one_of("x-queue-type type queue_type", key->word) && is_one_of("quorum", key->value);
        if (!is_size && !is_type)
            continue;
        const char *type = entry_text(walk->scopes.items[key->scope].entry, "x-queue-type");
        if (is_one_of("classic stream", type) || !is_scope_active(&walk->scopes, key->scope))
            continue;
        uint32_t index = find_queue_scope(&walk->scopes, key->scope);
        uint64_t position = *map_put(&positions, index, 0, groups->count);
        const char *name = entry_text(walk->scopes.items[index].entry, "name");
        if (position == groups->count)
            declared_groups_add(groups,
                                declare_group(walk, "queue", name, (struct occurrence){0}, 0));
        if (is_size)
            groups->items[position].size = parse_group_size(walk, key);
    }
    map_close(&positions);
}

void find_declared_groups(const struct outline_walk *walk, struct declared_groups *groups)
{
    find_groups_in_maps(walk, groups);
    if (is_one_of(walk->program->words, "rabbitmq"))
        find_quorum_queues(walk, groups);
}
