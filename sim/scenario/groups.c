#include "sim/scenario/groups.h"

#include <string.h>

#include "sim/scenario/scenario.h"

/* ---- the offsets topic ---- */

static const cJSON *first_consume_object(const cJSON *root)
{
    const cJSON *clients = json_member(root, "clients");
    for (const cJSON *one = cJSON_IsArray(clients) ? clients->child : NULL; one; one = one->next)
        if (json_member(one, "consume"))
            return json_member(one, "consume");
    return NULL;
}

/* Parses `text` into a new JSON value, whose errors are reported at the position of `origin`. */
static cJSON *parse_json_with_origin(struct json *json, const cJSON *origin, const char *text)
{
    struct json parsed;
    struct error ignored;
    struct json_mark mark = json->marks[origin->valueint];
    must(json_open(&parsed, "", text, strlen(text), &ignored));
    cJSON *value = parsed.root;
    parsed.root = NULL;
    json_close(&parsed);
    mark.parent = (uint32_t)origin->valueint;
    json_adopt(json, value, &mark);
    return value;
}

static cJSON *find_offsets_topic(const cJSON *topics)
{
    for (cJSON *topic = cJSON_IsArray(topics) ? topics->child : NULL; topic; topic = topic->next) {
        const char *name = cJSON_GetStringValue(json_member(topic, "name"));
        if (name && strcmp(name, OFFSETS_TOPIC) == 0)
            return topic;
    }
    return NULL;
}

/* If raftsim adds the offsets topic itself, the topic's name points to this very string. Comparing
 * the pointer tells it apart from a topic that the user declared. */
static const char added_name[] = OFFSETS_TOPIC;

cJSON *offsets_topic_find_or_add(struct json *json)
{
    const cJSON *consumer = first_consume_object(json->root);
    cJSON *topics = json_member(json->root, "topics");
    if (!consumer || !cJSON_IsArray(topics))
        return NULL;
    if (find_offsets_topic(topics))
        return find_offsets_topic(topics);
    cJSON *topic = cJSON_CreateObject();
    struct json_mark mark = json->marks[consumer->valueint];
    mark.parent = (uint32_t)topics->valueint;
    mark.position = (uint32_t)cJSON_GetArraySize(topics);
    must(cJSON_AddItemToObject(topic, "name", cJSON_CreateStringReference(added_name)));
    json_adopt(json, topic, &mark);
    must(cJSON_AddItemToArray(topics, topic));
    return topic;
}

void offsets_topic_fill_defaults(struct json *json)
{
    static const char *const defaults[][2] = {{"partitions", "50"}, {"replication_factor", "3"}};
    cJSON *topic = offsets_topic_find_or_add(json);
    cJSON *topics = json_member(json->root, "topics"), *listed = find_offsets_topic(topics);
    /* Remove an automatically added offsets topic that is no longer needed: one --set may have
     * added it before another removed the last consumer. */
    if (!topic && listed && json_member(listed, "name")->valuestring == added_name)
        cJSON_Delete(cJSON_DetachItemViaPointer(topics, listed));
    else if (listed && !json_member(listed, "partitions"))
        topic = listed;
    for (size_t i = 0; topic && i < countof(defaults); i++)
        if (!json_member(topic, defaults[i][0]))
            cJSON_AddItemToObject(topic, defaults[i][0],
                                  parse_json_with_origin(json, topic, defaults[i][1]));
}

/* ---- groups ---- */

uint32_t group_hash(const char *group)
{
    uint32_t hash = 0;
    for (; *group; group++)
        hash = 31 * hash + (uint8_t)*group;
    return (hash > INT32_MAX ? 0 - hash : hash) & INT32_MAX;
}

/* Refuses a consumer whose group is already in use, or whose topic has no producer. */
static bool check_consumer(const struct reader *reader, const cJSON *value,
                           const struct client_plan *consumer)
{
    const struct scenario *scenario = reader->scenario;
    bool has_producer = false;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *other = &scenario->clients[i];
        has_producer |= other->kind == CLIENT_PRODUCES && other->topic == consumer->topic &&
                        other->from_ns < consumer->until_ns;
        if (other < consumer && other->group && strcmp(other->group, consumer->group) == 0)
            return refuse_value(reader, json_member(value, "group"),
                                "duplicate group %s: raftsim simulates one consumer per group",
                                text_shown(consumer->group).text);
    }
    return has_producer ||
           refuse_value(reader, json_member(value, "topic"),
                        "this consumer would have nothing to read: add a client with \"produce\" "
                        "for topic %s%s",
                        text_shown(scenario->topic_names[consumer->topic]).text,
                        consumer->until_ns == NS_MAX ? "" : " that starts before it stops");
}

bool consumer_groups_set_up(const struct reader *reader, const cJSON *clients)
{
    struct scenario *scenario = reader->scenario;
    struct client_plan *plan = scenario->clients;
    const struct metadata_topic *offsets = scenario->offsets;
    if (!offsets) /* With a consumer, the topic was refused or misspelt. */
        return !scenario->consumer_count;
    for (const cJSON *client = clients->child; client; client = client->next, plan++) {
        const cJSON *value = json_member(client, plan->group ? "consume" : "produce");
        bool uses_offsets = value && &scenario->topics[plan->topic] == offsets;
        /* Without consumers, a topic that a client writes is an ordinary one, whatever its name. */
        if (uses_offsets && !scenario->consumer_count)
            scenario->offsets = NULL;
        else if (uses_offsets)
            return refuse_value(reader, json_member(value, "topic"),
                                "clients cannot use the internal topic " OFFSETS_TOPIC);
        if (!plan->group)
            continue;
        if (!check_consumer(reader, value, plan))
            return false;
        plan->coordinator_partition = offsets->first + group_hash(plan->group) % offsets->count;
    }
    return true;
}
