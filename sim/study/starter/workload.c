/* Writes the topics and clients of a standard fault. Their schedule is the fault's, and their
 * settings are the user's. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/scenario/groups.h"
#include "sim/scenario/placer.h"
#include "sim/study/starter/client.h"
#include "sim/study/starter/parts.h"

#define JOIN_NS (3 * NS_PER_S) /* group.initial.rebalance.delay.ms */

/* ---- where the replicas are ---- */

static uint32_t count_replicas(const struct cluster_spec *given, enum topic_position topic)
{
    uint64_t factor = topic == ORDERS_POSITION ? given->replicas : given->offsets_replicas;
    return (uint32_t)min_u64(max_u64(factor, 1), given->brokers);
}

static struct placer open_placer(const struct cluster_spec *given, enum topic_position topic)
{
    struct scenario cluster = {.elector = elector_find(elector_name_of(given)),
                               .zone_count = (uint32_t)list_all_zones(given).count,
                               .nodes = allocate(given->brokers + 1, sizeof *cluster.nodes)};
    for (uint32_t id = 1; id <= given->brokers; id++) {
        uint64_t zone = zone_of_node(given, SPEC_BROKERS, id);
        raft_set_add(&cluster.brokers, id);
        cluster.nodes[id].zone = zone < cluster.zone_count ? 1 + (uint32_t)zone : 0;
    }
    struct placer placer;
    placer_open(&placer, &cluster, &cluster.brokers, topic);
    free(cluster.nodes);
    return placer;
}

struct placed_partition find_partition_of_first_broker(const struct cluster_spec *given,
                                                       enum topic_position topic)
{
    uint16_t first = topic == ORDERS_POSITION
                         ? 0
                         : find_partition_of_first_broker(given, ORDERS_POSITION).replicas[0];
    struct placer placer = open_placer(given, topic);
    struct placed_partition found = {.replica_count = count_replicas(given, topic)};
    placer_next(&placer, found.replica_count, found.replicas);
    for (; first && found.replicas[0] != first; found.partition++)
        placer_next(&placer, found.replica_count, found.replicas);
    placer_close(&placer);
    return found;
}

/* The partition of a topic that has the most replicas in a zone. */
struct most_in_zone {
    uint32_t partition, replicas;
    bool is_led_there;
};

static struct most_in_zone find_most_in_zone(const struct cluster_spec *given,
                                             enum topic_position topic, uint64_t zone)
{
    struct placer placer = open_placer(given, topic);
    struct most_in_zone most = {0};
    for (uint32_t partition = 0; partition < given->brokers; partition++) {
        uint16_t replicas[RAFT_NODES_MAX];
        placer_next(&placer, count_replicas(given, topic), replicas);
        struct most_in_zone one = {
            partition, .is_led_there = zone_of_node(given, SPEC_BROKERS, *replicas) == zone};
        for (uint32_t i = 0; i < count_replicas(given, topic); i++)
            one.replicas += zone_of_node(given, SPEC_BROKERS, replicas[i]) == zone;
        if (one.replicas > most.replicas ||
            (one.replicas == most.replicas && one.is_led_there && !most.is_led_there))
            most = one;
    }
    placer_close(&placer);
    return most;
}

uint32_t find_offsets_partition_most_in(const struct cluster_spec *given, uint64_t zone)
{
    return find_most_in_zone(given, OFFSETS_POSITION, zone).partition;
}

/* Returns how many more replicas the worst partition could lose. Losing all is worst, because that
 * may lose data. */
static int64_t count_spare_replicas(const struct cluster_spec *given,
                                    const struct cluster_fault *row)
{
    int64_t replicas = count_replicas(given, ORDERS_POSITION);
    int64_t lost = row->kind == FAULT_OF_SITE
                       ? find_most_in_zone(given, ORDERS_POSITION, row->instance).replicas
                       : 2;
    return lost >= replicas
               ? INT64_MIN
               : replicas - lost - (int64_t)min_u64(given->min_isr, (uint64_t)replicas);
}

const struct spec_topic *find_weakest_topic(const struct cluster_spec *given,
                                            const struct cluster_fault *row)
{
    const struct spec_topic *weakest = NULL;
    int64_t least = count_spare_replicas(given, row);
    for (const struct spec_topic *topic = given->topics; topic < given->topics + given->topic_count;
         topic++) {
        const struct cluster_spec tested = cluster_with_topic(given, topic);
        if (count_spare_replicas(&tested, row) < least) {
            least = count_spare_replicas(&tested, row);
            weakest = topic;
        }
    }
    return weakest;
}

/* ---- topics ---- */

const char *name_of_topic(const struct cluster_spec *given)
{
    const struct spec_topic *declared = find_declared_topic(given, EXAMPLE_TOPIC);
    bool differs =
        declared && (declared->replicas != given->replicas || declared->min_isr != given->min_isr);
    return differs ? "other-" EXAMPLE_TOPIC : EXAMPLE_TOPIC;
}

/* Returns the options of a topic or the elector, each as `, "key": value`, without the ones that
 * the callers write themselves. `options` may be NULL. */
static const char *other_options(const cJSON *options)
{
    const char *members =
        strs_join(list_members(options, STRS("name", "partitions", "replication_factor",
                                             "min_insync_replicas", "rules")),
                  ", ");
    return IF(*members, ", %s", members);
}

static const char *topic_json(const struct cluster_spec *given, enum topic_position topic,
                              uint64_t partitions)
{
    bool is_offsets = topic == OFFSETS_POSITION;
    const struct spec_source *own = given->settings_source;
    bool has_own_options = is_offsets && own && own->offsets;
    return str("{\"name\": \"%s\", \"partitions\": %" PRIu64 "%s%s%s}",
               is_offsets ? OFFSETS_TOPIC : name_of_topic(given), partitions,
               IF(must_inline_value(given, is_offsets ? SPEC_OFFSETS_REPLICAS : SPEC_REPLICAS),
                  ", \"replication_factor\": %" PRIu64,
                  is_offsets ? given->offsets_replicas : given->replicas),
               IF(must_inline_value(given, SPEC_MIN_ISR), ", \"min_insync_replicas\": %" PRIu64,
                  has_own_options ? own->offsets_min_isr : given->min_isr),
               given->follows ? "" : other_options(has_own_options ? own->offsets : given->topic));
}

static uint32_t partition_of_group(const struct fault_plan *plan)
{
    return plan->group_partition
               ? plan->group_partition - 1
               : find_partition_of_first_broker(plan->given, OFFSETS_POSITION).partition;
}

/* About one per broker, because Kafka's 50 would only slow the run down. */
static uint64_t count_offsets_partitions(const struct fault_plan *plan)
{
    return max_u64(plan->given->brokers, partition_of_group(plan) + 1);
}

struct strs list_topics(const struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    if (!plan->row || plan->row->kind == FAULT_NONE)
        return STRS(topic_json(given, ORDERS_POSITION, given->brokers));
    /* Such a fault hits the replicas of one partition, and these brokers must have no other role.
     */
    if (plan->row->lacks_consumer)
        return STRS(topic_json(given, ORDERS_POSITION, 1));
    return STRS(topic_json(given, ORDERS_POSITION, given->brokers),
                topic_json(given, OFFSETS_POSITION, count_offsets_partitions(plan)));
}

const char *elector_json(const struct cluster_spec *given)
{
    if (!given->elector || given->follows)
        return NULL;
    return str("{\"rules\": \"%s\"%s}", elector_name_of(given), other_options(given->elector));
}

/* ---- the usual clients, with the settings from the clients' files ---- */

/* Returns the client that a file describes, unless the scenario reads the files itself. */
static const struct filed_client *inlined_client(const struct cluster_spec *given, const char *part,
                                                 uint32_t index)
{
    return given->follows ? NULL : filed_client_at(given->clients, part, index);
}

const char *keys_of_filed_client(const struct cluster_spec *given, const char *part, uint32_t index)
{
    const struct filed_client *client = inlined_client(given, part, index);
    struct strs keys = {0};
    for (uint32_t i = 0; client && i < client->key_count; i++)
        strs_add(&keys, str(", \"%s\": %s", client->keys[i].key, client->keys[i].json));
    return strs_join(keys, "");
}

static const char *producer_json(const struct fault_plan *plan, uint32_t index)
{
    return str("{\"produce\": {\"topic\": \"%s\", %s, %s%s}}", name_of_topic(plan->given),
               time_key("every", WRITE_INTERVAL_NS), time_key("from", plan->clients_from_ns),
               keys_of_filed_client(plan->given, "produce", index));
}

/* Returns the name of a group whose offsets are stored in this partition. */
static const char *group_name_for_partition(uint32_t partition, uint64_t partitions)
{
    const char *name = "example";
    for (uint32_t number = 1; group_hash(name) % partitions != partition; number++)
        name = str("example-%u", number);
    return name;
}

static const char *consumer_json(const struct fault_plan *plan, uint32_t index)
{
    const char *group =
        group_name_for_partition(partition_of_group(plan), count_offsets_partitions(plan));
    return str("{\"consume\": {\"topic\": \"%s\", \"group\": \"%s\", %s%s}%s}",
               name_of_topic(plan->given), filed_client_group(group, index),
               time_key("from", plan->clients_from_ns - JOIN_NS),
               keys_of_filed_client(plan->given, "consume", index),
               IF(plan->consumer_at, ", \"at\": %s", plan->consumer_at));
}

/* Further files add their clients after the usual ones, as in a scenario that reads the files. */
static struct strs list_usual_clients(const struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    if (!given->brokers)
        return STRS(str("{%s}", raft_client_keys(given, WRITE_INTERVAL_NS, plan->clients_from_ns)));
    bool consumes = !plan->row->lacks_consumer;
    struct strs clients = STRS(producer_json(plan, 0), consumes ? consumer_json(plan, 0) : NULL);
    for (uint32_t i = 1; inlined_client(given, "produce", i); i++)
        strs_add(&clients, producer_json(plan, i));
    for (uint32_t i = 1; consumes && inlined_client(given, "consume", i); i++)
        strs_add(&clients, consumer_json(plan, i));
    return clients;
}

/* ---- the clients of the user's scenario ---- */

/* A client that only reads takes the schedule of the one that proposes. */
static const char *kind_of_client(const cJSON *client)
{
    return json_member(client, "produce")   ? "produce"
           : json_member(client, "consume") ? "consume"
                                            : "propose";
}

static const cJSON *first_of_same_kind(const cJSON *clients, const cJSON *wanted)
{
    const cJSON *client = clients->child;
    while (client && !json_member(client, kind_of_client(wanted)))
        client = client->next;
    return client;
}

/* Returns `own` on the schedule of `usual`. A place that the fault needs stays. The consumer at
 * `position` gets a group of its own. */
static const char *scheduled_client(const cJSON *own, const cJSON *usual, uint32_t position)
{
    const struct strs operations = STRS("propose", "read", "produce", "consume"),
                      places = STRS("at", "endpoints");
    const cJSON *schedule = json_member(usual, kind_of_client(own));
    cJSON *client = cJSON_Duplicate(usual, true);
    if (!json_member(own, schedule->string))
        cJSON_DeleteItemFromObjectCaseSensitive(client, schedule->string);
    for (const cJSON *key = own->child; key; key = key->next) {
        if (strs_contain(places, key->string) && json_member(usual, "at") &&
            json_member(usual, key->string))
            continue;
        bool is_operation = strs_contain(operations, key->string);
        cJSON *value = cJSON_Duplicate(is_operation ? schedule : key, true);
        for (const cJSON *option = is_operation ? key->child : NULL; option; option = option->next)
            json_put(value, option->string, cJSON_Duplicate(option, true));
        json_put(client, key->string, value);
    }
    cJSON *group = json_member(json_member(client, "consume"), "group");
    if (group && position)
        cJSON_SetValuestring(group, filed_client_group(group->valuestring, position));
    const char *text = json_str(client);
    cJSON_Delete(client);
    return text;
}

/* The scenario's first client of each kind replaces the usual ones, and the others are added. */
struct strs list_clients(const struct fault_plan *plan)
{
    const struct cluster_spec *given = plan->given;
    struct strs clients = plan->clients.count ? plan->clients : list_usual_clients(plan);
    const cJSON *own =
        given->settings_source ? json_member(given->settings_source->keys, "clients") : NULL;
    if (!own)
        return clients;
    /* The schedule for clients of Raft beside brokers comes last, and is no client itself. */
    const char *of_raft =
        IF(given->brokers && plan->row->kind != FAULT_NONE, ", {\"propose\": {%s, %s}}",
           time_key("every", WRITE_INTERVAL_NS), time_key("from", plan->clients_from_ns));
    const char *text = str("[%s%s]", strs_join(clients, ", "), of_raft);
    struct json usual;
    bool parsed = json_open(&usual, "", text, strlen(text), &(struct error){0});
    must(parsed);
    struct strs scheduled = {0};
    const cJSON *client = usual.root->child;
    for (; scheduled.count < clients.count; client = client->next) {
        const cJSON *first = first_of_same_kind(own, client);
        strs_add(&scheduled,
                 first ? scheduled_client(first, client, 0) : clients.items[scheduled.count]);
    }
    const cJSON *raft_schedule = client;
    uint32_t consumers = 0;
    cJSON_ArrayForEach(client, own)
    {
        const cJSON *schedule = first_of_same_kind(usual.root, client);
        if (!schedule || (client == first_of_same_kind(own, client) && schedule != raft_schedule))
            continue;
        consumers += json_member(client, "consume") != NULL;
        strs_add(&scheduled, scheduled_client(client, schedule, consumers));
    }
    json_close(&usual);
    return scheduled;
}
