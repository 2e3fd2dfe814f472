#include "sim/cluster/actions/fields.h"

static const struct field fields[] = {
    PARTITION_FIELDS(struct reassignment, true),
    {.name = "to",
     .kind = FIELD_SPECIAL,
     .read = bind_brokers,
     .schema = "nodes",
     .offset = offsetof(struct reassignment, to),
     .required = true,
     .help = "the new replicas, with the preferred leader first. For a whole topic, the partitions "
             "are spread over these brokers"},
    {0},
};

static bool check_reassignment(const struct reader *reader, const cJSON *item, const void *params)
{
    return bind_partitions(reader, item, &((const struct reassignment *)params)->partitions) &&
           bind_has_epochs(reader, json_member(item, "do"));
}

/* Returns the partition's metadata on the current Raft leader, or NULL if there is no leader. */
static const struct metadata_partition *partition_seen_by_controller(const struct world *world,
                                                                     uint32_t partition)
{
    uint32_t controller = cluster_leader(&world->state);
    return controller ? &brokers_of(&world->state)->items[controller].metadata.partitions[partition]
                      : NULL;
}

/* Requests the reassignment of each partition that the controller has not accepted yet, as an
 * operator's tool would. Accepted partitions move to the front of operation->partitions, and
 * operation->turns holds their count. */
static void request_reassignments(struct world *world, struct deed *operation, uint8_t number)
{
    for (size_t i = operation->turns; i < operation->partition_count; i++) {
        uint32_t partition = operation->partitions[i];
        const struct metadata_partition *is = partition_seen_by_controller(world, partition);
        if (is && is->reassignment == number) {
            operation->partitions[i] = operation->partitions[operation->turns];
            operation->partitions[operation->turns++] = partition;
        }
    }
    for (size_t i = operation->turns; i < operation->partition_count; i++)
        partition_ask(world, (struct elector_input){.kind = ELECTOR_REASSIGN,
                                                    .partition = operation->partitions[i],
                                                    .reassignment = number});
}

/* Returns true until the controller has accepted reassignment `number` for all of the operation's
 * partitions, and shows the target replicas for each. */
static bool is_reassignment_in_progress(const struct world *world, const struct deed *operation,
                                        uint8_t number)
{
    const struct metadata_layout *layout = &world->state.scenario->layout;
    if (operation->turns < operation->partition_count)
        return true;
    for (size_t i = 0; i < operation->partition_count; i++) {
        uint32_t partition = operation->partitions[i];
        const struct metadata_partition *is = partition_seen_by_controller(world, partition);
        if (!is || is->replicas != metadata_target(layout, partition, number))
            return true;
    }
    return false;
}

/* Repeats the requests that the controller has not accepted. Then ends the operation if it is
 * complete, or polls again in 100 ms. */
static void poll_reassignment(struct world *world, struct deed *operation)
{
    uint8_t number = ((const struct reassignment *)operation->params)->number;
    request_reassignments(world, operation, number);
    if (is_reassignment_in_progress(world, operation, number))
        deed_wake_at(world, operation, world->state.now_ns + 100 * NS_PER_MS);
    else
        deed_end(world, operation->number);
}

static bool includes_partition(const struct world *world, const struct partitions *partitions,
                               uint32_t partition)
{
    const struct metadata_topic *topic = &world->state.scenario->topics[partitions->topic];
    uint64_t number = (uint64_t)partition - topic->first;
    return partition >= topic->first && number < topic->count &&
           (!partitions->number_given || partitions->number == number);
}

/* Removes `partitions` from the earlier reassignment `before`, because the new reassignment takes
 * them over. */
static void cancel_earlier_moves(const struct world *world, struct deed *before,
                                 const struct partitions *partitions)
{
    size_t kept = 0;
    uint64_t turns = 0;
    for (size_t i = 0; i < before->partition_count; i++) {
        if (includes_partition(world, partitions, before->partitions[i]))
            continue;
        turns += i < before->turns;
        before->partitions[kept++] = before->partitions[i];
    }
    before->partition_count = kept;
    before->turns = turns;
}

/* Takes the partitions away from earlier running reassignments, and schedules the first poll. */
static void begin_reassignment(struct world *world, struct deed *operation)
{
    const struct reassignment *reassignment = operation->params;
    for (uint32_t i = 0; i < world->state.deed_count; i++)
        if (&world->state.deeds[i] != operation && world->state.deeds[i].running &&
            world->state.deeds[i].action == operation->action)
            cancel_earlier_moves(world, &world->state.deeds[i], &reassignment->partitions);
    deed_wake_at(world, operation, world->state.now_ns);
}

/* A new order counts as a change, because the order decides the preferred leader. */
static bool changes_replicas(const struct world *world, const struct deed *operation)
{
    const struct metadata_layout *layout = &world->state.scenario->layout;
    const struct metadata_partition *partitions = newest_partitions(&world->state);
    uint8_t number = ((const struct reassignment *)operation->params)->number;
    for (size_t i = 0; partitions && i < operation->partition_count; i++) {
        uint32_t partition = operation->partitions[i];
        const struct metadata_partition *is = &partitions[partition];
        if (is->replicas != metadata_target(layout, partition, number))
            return true;
        for (uint16_t rest = is->replicas; rest; rest &= (uint16_t)(rest - 1))
            if (metadata_first(layout, partition, number, rest) !=
                metadata_first(layout, partition, is->reassignment, rest))
                return true;
    }
    return !partitions;
}

const struct action action_reassign = {
    .name = "reassign",
    .help = "an operator moves the partition's replicas to other brokers",
    .example = "{\"topic\": \"orders\", \"partition\": 0, \"to\": [\"n2\", \"n3\", \"n4\"]}",
    .ends_by = "completing the reassignment",
    .effects = EFFECT(REASSIGNS),
    .traits = ACTION_ON_BROKERS,
    .no_effect = NO_EFFECT_ALREADY_THERE,
    .fields = fields,
    .params_size = sizeof(struct reassignment),
    .check = check_reassignment,
    .acts = changes_replicas,
    .aim = deed_aim_topic,
    .begin = begin_reassignment,
    .wake = poll_reassignment,
};
