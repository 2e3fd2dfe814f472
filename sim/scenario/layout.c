/* Decides which brokers hold each partition, both initially and after each reassignment. Each
 * partition has a list of all brokers that ever hold it; a "position" is an index in that list. */
#include <stdlib.h>

#include "sim/scenario/placer.h"
#include "sim/scenario/read.h"

/* Each partition's list of brokers has this many slots until store_layout compacts the lists. */
enum { ROOM = METADATA_REPLICAS_MAX };

/* Chooses the brokers that initially hold each of the topic's partitions. */
static void place_topic(struct scenario *scenario, uint32_t topic, uint16_t *positions)
{
    const struct metadata_topic *own = &scenario->topics[topic];
    struct placer placer;
    placer_open(&placer, scenario, &scenario->brokers, topic);
    for (uint32_t partition = own->first; partition < own->first + own->count; partition++) {
        scenario->topic_of[partition] = (uint16_t)topic;
        placer_next(&placer, own->replication_factor, positions + (size_t)partition * ROOM);
    }
    placer_close(&placer);
}

/* ---- reassignments ---- */

/* Returns the broker's 1-based position in a partition's list of brokers, appending the broker if
 * it is missing. Returns 0 if the list is full. */
static uint8_t find_or_add_broker_position(uint16_t *positions, uint16_t broker)
{
    uint8_t position = 0;
    while (position < ROOM && positions[position] && positions[position] != broker)
        position++;
    if (position == ROOM)
        return 0;
    positions[position] = broker;
    return position + 1;
}

/* Records `to` as the target brokers of one partition in this reassignment. */
static bool set_reassignment_targets(const struct reader *reader, const struct item *item,
                                     uint32_t partition, const struct broker_list *to,
                                     uint16_t *positions)
{
    struct scenario *scenario = reader->scenario;
    const struct reassignment *reassignment = item->params;
    size_t row = (size_t)(reassignment->number - 1) * scenario->layout.partition_count + partition;
    for (uint32_t i = 0; i < to->count; i++) {
        uint8_t position =
            find_or_add_broker_position(positions + (size_t)partition * ROOM, to->items[i]);
        if (!position)
            return refuse_item(
                reader, item,
                "a partition can use at most %d different brokers across all reassignments", ROOM);
        scenario->targets[row * ROOM + i] = position;
    }
    return true;
}

/* Reassigns a whole topic like kafka-reassign-partitions.sh --generate: as if the topic were new
 * and only the target brokers existed. */
static bool reassign_topic(const struct reader *reader, const struct item *item,
                           uint16_t *positions)
{
    struct scenario *scenario = reader->scenario;
    const struct reassignment *reassignment = item->params;
    const struct metadata_topic *topic = &scenario->topics[reassignment->partitions.topic];
    struct raft_set brokers = {0};
    struct placer placer;
    bool ok = true;
    for (uint32_t i = 0; i < reassignment->to.count; i++)
        raft_set_add(&brokers, reassignment->to.items[i]);
    placer_open(&placer, scenario, &brokers, reassignment->partitions.topic);
    for (uint32_t number = 0; number < topic->count && ok; number++) {
        struct broker_list to = {.count = topic->replication_factor};
        placer_next(&placer, to.count, to.items);
        ok = set_reassignment_targets(reader, item, topic->first + number, &to, positions);
    }
    placer_close(&placer);
    return ok;
}

static bool plan_reassignment(const struct reader *reader, const struct item *item,
                              uint16_t *positions)
{
    const struct scenario *scenario = reader->scenario;
    const struct reassignment *reassignment = item->params;
    const struct metadata_topic *topic = &scenario->topics[reassignment->partitions.topic];
    uint32_t count = reassignment->to.count;
    if (!reassignment->partitions.number_given && count < topic->replication_factor)
        return refuse_item(
            reader, item,
            "\"to\" needs at least %u brokers (the replication factor of topic %s), but has %u",
            topic->replication_factor, scenario->topic_names[reassignment->partitions.topic],
            count);
    if (!reassignment->partitions.number_given)
        return reassign_topic(reader, item, positions);
    if (count > ROOM)
        return refuse_item(reader, item, "\"to\" can have at most %d brokers, but has %u", ROOM,
                           count);
    return set_reassignment_targets(reader, item,
                                    topic->first + (uint32_t)reassignment->partitions.number,
                                    &reassignment->to, positions);
}

static bool plan_all_reassignments(const struct reader *reader, uint16_t *positions)
{
    struct scenario *scenario = reader->scenario;
    uint8_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct item *item = &scenario->items[i];
        if (!action_does(item->action, EFFECT(REASSIGNS)))
            continue;
        if (count == METADATA_REASSIGNMENTS_MAX)
            return refuse_item(reader, item, "expected at most %d reassignments",
                               METADATA_REASSIGNMENTS_MAX);
        ((struct reassignment *)item->params)->number = ++count;
    }
    if (count > 0)
        scenario->targets = allocate((size_t)count * scenario->layout.partition_count * ROOM, 1);
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (action_does(scenario->items[i].action, EFFECT(REASSIGNS)) &&
            !plan_reassignment(reader, &scenario->items[i], positions))
            return false;
    return true;
}

/* ---- the whole layout ---- */

/* Copies each partition's list of brokers into the scenario, trimmed to the length of the longest
 * list. */
static void store_layout(struct scenario *scenario, const uint16_t *positions)
{
    struct metadata_layout *layout = &scenario->layout;
    size_t partitions = layout->partition_count;
    for (size_t i = 0; i < partitions; i++)
        while (layout->stride < ROOM && positions[i * ROOM + layout->stride])
            layout->stride++;
    scenario->replicas = allocate(partitions * layout->stride, sizeof *scenario->replicas);
    for (size_t i = 0; i < partitions; i++)
        for (uint32_t k = 0; k < layout->stride; k++)
            scenario->replicas[i * layout->stride + k] = positions[i * ROOM + k];
    layout->broker_count = scenario->node_count;
    layout->topics = scenario->topics;
    layout->topic_of = scenario->topic_of;
    layout->replicas = scenario->replicas;
    layout->targets = scenario->targets;
}

static bool place_all_replicas(const struct reader *reader)
{
    struct scenario *scenario = reader->scenario;
    uint16_t *positions =
        allocate((size_t)scenario->layout.partition_count * ROOM, sizeof *positions);
    for (uint32_t topic = 0; topic < scenario->layout.topic_count; topic++)
        place_topic(scenario, topic, positions);
    bool ok = plan_all_reassignments(reader, positions);
    if (ok)
        store_layout(scenario, positions);
    free(positions);
    return ok;
}

/* Assigns every partition's replicas to brokers, initially and after each reassignment. */
bool lay_out(const struct reader *reader)
{
    struct scenario *scenario = reader->scenario;
    if (scenario->layout.partition_count == 0)
        return true;
    if (!scenario->elector)
        elector_default(scenario);
    scenario->topic_of = allocate(scenario->layout.partition_count, sizeof *scenario->topic_of);
    if (json_member(json_member(reader->json->root, "elector"), "rules"))
        return place_all_replicas(reader);
    struct error ignored;
    if (place_all_replicas(
            &(struct reader){.json = reader->json, .scenario = scenario, .error = &ignored}))
        return true;
    /* Placing replicas by the default elector's rules (Kafka's) failed, so retry with the rules of
     * the "fixed" elector. The scenario's reassignments may have been written for the fixed
     * placement. Under Kafka's placement, the same reassignments can give one partition more
     * brokers than raftsim allows. */
    const struct elector_rules *rules = scenario->elector;
    free(scenario->targets);
    scenario->targets = NULL;
    scenario->elector = &elector_fixed;
    bool ok = place_all_replicas(reader);
    scenario->elector = rules;
    return ok;
}
