/* Reads the Kafka topics that a deployment declares: in resources, in lists of a chart, or in the
 * commands that create them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/config/lookup/group_commands.h"

/* The keys of one topic. Any may be NULL. */
struct topic_keys {
    const struct occurrence *replicas, *min_isr, *create;
};

static bool has_name(const struct occurrence *occurrence, const char *name)
{
    size_t prefix;
    return ends_in_name(occurrence->word, strlen(occurrence->word), name, &prefix) && !prefix;
}

static struct shape_topic read_topic(const struct outline_walk *walk,
                                     const struct config_scope *scope, struct topic_keys keys)
{
    struct shape_topic topic = {.replicas = {.line = scope->line}};
    if (keys.create)
        topic.replicas.line = keys.create->line;
    if (keys.replicas && !is_one_of("-1", keys.replicas->value))
        topic.replicas = parse_setting_as_count(walk, keys.replicas);
    /* Kafka refuses a factor of 0, and an assignment lists the IDs of brokers. */
    if (keys.replicas &&
        (is_one_of("0", keys.replicas->value) || has_name(keys.replicas, "replica.assignment")))
        topic.replicas = mark_value_unreadable(topic.replicas, "is not a replication factor");
    if (keys.min_isr) {
        struct shape_count min_isr = parse_setting_as_count(walk, keys.min_isr);
        topic.min_isr = min_isr.value;
        if (min_isr.state == SHAPE_UNREADABLE) /* The topic cannot be tested. */
            topic.replicas = min_isr;
    }
    return topic;
}

static bool add_topic(const struct outline_walk *walk, const char *name, struct shape_topic topic,
                      struct cluster_shape *shape, struct error *error)
{
    snprintf(topic.name, sizeof topic.name, "%s", name ? name : "unnamed");
    uint32_t i = 0;
    while (i < shape->topic_count && (shape->topics[i].replicas.state != topic.replicas.state ||
                                      shape->topics[i].replicas.value != topic.replicas.value ||
                                      shape->topics[i].min_isr != topic.min_isr))
        i++;
    if (i == SHAPE_TOPICS_MAX || shape->topic_name_count == TOPIC_NAMES_MAX)
        return refuse(
            error,
            "%s: raftsim tests at most %d topics, with %d combinations of replicas and min ISR",
            outline_place(walk->outline, topic.replicas.line), TOPIC_NAMES_MAX, SHAPE_TOPICS_MAX);
    if (i == shape->topic_count)
        shape->topics[shape->topic_count++] = topic;
    shape->topics[i].count++;
    shape->topic_names[shape->topic_name_count++] =
        (struct topic_name){(uint32_t)name_hash(name ? name : ""), i};
    return true;
}

/* Returns the factor beside the topic's list, or in the declaration that it alters, or NULL. */
static const struct occurrence *inherited_replicas(const struct config_scopes *scopes,
                                                   const struct topic_keys *keys, uint32_t index)
{
    const struct config_scope *topic = &scopes->items[index];
    if (topic->entry && is_one_of("topics", scopes->items[topic->parent].name))
        return keys[scopes->items[topic->parent].parent].replicas;
    for (uint32_t i = 0; keys[index].min_isr && i < scopes->count; i++)
        if (keys[i].replicas && is_one_of(topic->name, scopes->items[i].name))
            return keys[i].replicas;
    return NULL;
}

bool read_declared_topics(const struct outline_walk *walk, struct cluster_shape *shape,
                          struct error *error)
{
    const struct config_scopes *scopes = &walk->scopes;
    struct topic_keys *keys = allocate(scopes->count, sizeof *keys);
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        const struct config_scope *topic = scopes_find_enclosing(scopes, key->scope, SCOPE_TOPIC);
        if (!topic && has_name(key, "replication.factor"))
            keys[key->scope].replicas = key;
        if (!topic || scopes->items[key->scope].kind == SCOPE_PROSE)
            continue;
        if (has_name(key, "replicas") || has_name(key, "replication.factor") ||
            has_name(key, "replica.assignment"))
            keys[topic - scopes->items].replicas = key;
        else if (has_name(key, "min.insync.replicas"))
            keys[topic - scopes->items].min_isr = key;
        else if (key->form == FORM_FLAG && has_name(key, "create"))
            keys[topic - scopes->items].create = key;
    }
    bool ok = true;
    for (uint32_t i = 0; ok && i < scopes->count; i++) {
        const struct config_scope *scope = &scopes->items[i];
        if (scope->kind != SCOPE_TOPIC || scopes_is_switched_off(scopes, i) ||
            (scopes->items[scope->parent].kind == SCOPE_COMMAND &&
             has_word(scopes->items[scope->parent].name, "perf bench benchmark")))
            continue;
        if (!keys[i].replicas)
            keys[i].replicas = inherited_replicas(scopes, keys, i);
        if (!(keys[i].replicas || keys[i].min_isr || keys[i].create ||
              entry_member(scope->entry, "kind")))
            continue;
        ok = add_topic(walk, scope->name, read_topic(walk, scope, keys[i]), shape, error);
    }
    struct declared_groups groups = {0}; /* of other tools, or of unknown size */
    read_group_commands(walk, &groups);
    for (size_t i = 0; ok && i < groups.count; i++) {
        struct shape_topic topic = {.replicas = groups.items[i].size};
        topic.replicas.line = groups.items[i].line;
        ok = is_one_of("--replication-factor", topic.replicas.key) || /* read above */
             add_topic(walk, strchr(groups.items[i].name, ' ') + 1, topic, shape, error);
    }
    free(groups.items);
    free(keys);
    return ok;
}
