/* Decides which brokers hold each partition, both initially and after each reassignment. Each
 * partition has a list of all brokers that ever hold it; a "position" is an index in that list. */

#include "sim/scenario/placer.h"
#include "sim/scenario/read.h"

/* The array `broker_lists` holds each partition's list of brokers. Each list has this many slots
 * until store_layout compacts the lists. */
enum { LIST_SLOTS = METADATA_REPLICAS_MAX };

/* Chooses the brokers that initially hold each of the topic's partitions. */
static void place_topic(struct scenario *scenario, uint32_t topic, uint16_t *broker_lists)
{
    const struct metadata_topic *own = &scenario->topics[topic];
    struct placer placer;
    placer_open(&placer, scenario, &scenario->brokers, topic);
    for (uint32_t partition = own->first; partition < own->first + own->count; partition++) {
        scenario->topic_of[partition] = (uint16_t)topic;
        placer_next(&placer, own->replication_factor,
                    broker_lists + (size_t)partition * LIST_SLOTS);
    }
    placer_close(&placer);
}

/* ---- reassignments ---- */

/* Returns the broker's 1-based position in a partition's list of brokers, appending the broker if
 * it is missing. Returns 0 if the list is full. */
static uint8_t find_or_add_broker_position(uint16_t *list, uint16_t broker)
{
    uint8_t position = 0;
    while (position < LIST_SLOTS && list[position] && list[position] != broker)
        position++;
    if (position == LIST_SLOTS)
        return 0;
    list[position] = broker;
    return position + 1;
}

/* Records `to` as the target brokers of one partition in this reassignment. */
static bool set_reassignment_targets(const struct reader *reader, const struct item *entry,
                                     uint32_t partition, const struct broker_list *to,
                                     uint16_t *broker_lists)
{
    struct scenario *scenario = reader->scenario;
    const struct reassignment *reassignment = entry->params;
    size_t row = (size_t)(reassignment->number - 1) * scenario->layout.partition_count + partition;
    for (uint32_t i = 0; i < to->count; i++) {
        uint8_t position = find_or_add_broker_position(
            broker_lists + (size_t)partition * LIST_SLOTS, to->items[i]);
        if (!position)
            return refuse_item(
                reader, entry,
                "a partition can use at most %d different brokers across all reassignments",
                LIST_SLOTS);
        scenario->targets[row * LIST_SLOTS + i] = position;
    }
    return true;
}

/* Reassigns a whole topic like kafka-reassign-partitions.sh --generate: as if the topic were new
 * and only the target brokers existed. */
static bool reassign_topic(const struct reader *reader, const struct item *entry,
                           uint16_t *broker_lists)
{
    struct scenario *scenario = reader->scenario;
    const struct reassignment *reassignment = entry->params;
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
        ok = set_reassignment_targets(reader, entry, topic->first + number, &to, broker_lists);
    }
    placer_close(&placer);
    return ok;
}

/* Validates one "reassign" action, and records its target brokers in the scenario. Also adds those
 * brokers to each affected partition's list of brokers in `broker_lists`. Returns false if the
 * action is refused. */
static bool record_reassignment(const struct reader *reader, const struct item *entry,
                                uint16_t *broker_lists)
{
    const struct scenario *scenario = reader->scenario;
    const struct reassignment *reassignment = entry->params;
    const struct metadata_topic *topic = &scenario->topics[reassignment->partitions.topic];
    uint32_t count = reassignment->to.count;
    if (!reassignment->partitions.number_given && count < topic->replication_factor)
        return refuse_item(
            reader, entry,
            "\"to\" needs at least %u brokers (the replication factor of topic %s), but has %u",
            topic->replication_factor, scenario->topic_names[reassignment->partitions.topic],
            count);
    if (!reassignment->partitions.number_given)
        return reassign_topic(reader, entry, broker_lists);
    if (count > LIST_SLOTS)
        return refuse_item(reader, entry, "\"to\" can have at most %d brokers, but has %u",
                           LIST_SLOTS, count);
    return set_reassignment_targets(reader, entry,
                                    topic->first + (uint32_t)reassignment->partitions.number,
                                    &reassignment->to, broker_lists);
}

/* Numbers the "reassign" actions from 1, and records their target brokers. Returns false if an
 * action is refused. */
static bool record_all_reassignments(const struct reader *reader, uint16_t *broker_lists)
{
    struct scenario *scenario = reader->scenario;
    uint8_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct item *entry = &scenario->items[i];
        if (!action_does(entry->action, EFFECT(REASSIGNS)))
            continue;
        if (count == METADATA_REASSIGNMENTS_MAX)
            return refuse_item(reader, entry, "expected at most %d reassignments",
                               METADATA_REASSIGNMENTS_MAX);
        ((struct reassignment *)entry->params)->number = ++count;
    }
    if (count > 0)
        scenario->targets =
            allocate((size_t)count * scenario->layout.partition_count * LIST_SLOTS, 1);
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (action_does(scenario->items[i].action, EFFECT(REASSIGNS)) &&
            !record_reassignment(reader, &scenario->items[i], broker_lists))
            return false;
    return true;
}

/* ---- the whole layout ---- */

/* Copies each partition's list of brokers into the scenario, dropping the slots that no partition
 * uses. Every list gets as many slots as the longest list needs (layout->stride). */
static void store_layout(struct scenario *scenario, const uint16_t *broker_lists)
{
    struct metadata_layout *layout = &scenario->layout;
    size_t partitions = layout->partition_count;
    for (size_t i = 0; i < partitions; i++)
        while (layout->stride < LIST_SLOTS && broker_lists[i * LIST_SLOTS + layout->stride])
            layout->stride++;
    scenario->replicas = allocate(partitions * layout->stride, sizeof *scenario->replicas);
    for (size_t i = 0; i < partitions; i++)
        for (uint32_t k = 0; k < layout->stride; k++)
            scenario->replicas[i * layout->stride + k] = broker_lists[i * LIST_SLOTS + k];
    layout->broker_count = scenario->node_count;
    layout->topics = scenario->topics;
    layout->topic_of = scenario->topic_of;
    layout->replicas = scenario->replicas;
    layout->targets = scenario->targets;
}

/* Chooses each partition's brokers, initially and after each reassignment, and stores them in the
 * scenario. Returns false if a reassignment is refused. */
static bool place_all_replicas(const struct reader *reader)
{
    struct scenario *scenario = reader->scenario;
    uint16_t *broker_lists =
        allocate((size_t)scenario->layout.partition_count * LIST_SLOTS, sizeof *broker_lists);
    for (uint32_t topic = 0; topic < scenario->layout.topic_count; topic++)
        place_topic(scenario, topic, broker_lists);
    bool ok = record_all_reassignments(reader, broker_lists);
    if (ok)
        store_layout(scenario, broker_lists);
    deallocate(broker_lists);
    return ok;
}

bool lay_out(const struct reader *reader)
{
    struct scenario *scenario = reader->scenario;
    if (scenario->layout.partition_count == 0)
        return true;
    if (!scenario->elector)
        elector_default(scenario);
    scenario->topic_of = allocate(scenario->layout.partition_count, sizeof *scenario->topic_of);
    if (scenario->elector_given)
        return place_all_replicas(reader);
    struct error ignored;
    if (place_all_replicas(
            &(struct reader){.json = reader->json, .scenario = scenario, .error = &ignored}))
        return true;
    /* Kafka's placement of replicas, the default, failed. Retry with the placement of the "fixed"
     * elector, which ignores racks and never shuffles. The reason: a partition may use at most
     * LIST_SLOTS different brokers across all reassignments. Reassignments that were written for
     * the fixed placement can exceed that limit under Kafka's. */
    const struct elector_rules *rules = scenario->elector;
    deallocate(scenario->targets);
    scenario->targets = NULL;
    scenario->elector = &elector_fixed;
    bool ok = place_all_replicas(reader);
    scenario->elector = rules;
    return ok;
}
