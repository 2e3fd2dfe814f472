/* Epochs count as in Kafka (PartitionRegistration.merge, ReplicationControlManager). */
#include "raft/electors/metadata.h"

#include <string.h>

#include "raft/chance.h"
#include "raft/must.h"
#include "raft/room.h"

/* Who wants to know which partitions changed. */
struct listener {
    void (*changed)(void *context, uint32_t partition, const struct metadata_partition *before);
    void *context;
};

const char *metadata_reason_name(enum metadata_reason reason)
{
#define X(id, name) name,
    static const char *const names[] = {METADATA_REASONS(X)};
#undef X
    return names[reason];
}

void metadata_open(struct metadata *metadata, const struct metadata_layout *layout)
{
    size_t partitions = layout->partition_count, brokers = (size_t)layout->broker_count + 1;
    metadata->layout = layout;
    metadata->partitions = room_cleared(metadata->partitions, &metadata->partition_room, partitions,
                                        sizeof *metadata->partitions);
    metadata->brokers =
        room_cleared(metadata->brokers, &metadata->broker_room, brokers, sizeof *metadata->brokers);
    metadata->applied = metadata->commands = metadata->digest = 0;
}

void metadata_close(struct metadata *metadata)
{
    deallocate(metadata->partitions);
    deallocate(metadata->brokers);
    *metadata = (struct metadata){0};
}

void metadata_copy(struct metadata *to, const struct metadata *from)
{
    const struct metadata_layout *layout = from->layout;
    must(to->layout == layout);
    memcpy(to->partitions, from->partitions, layout->partition_count * sizeof *from->partitions);
    memcpy(to->brokers, from->brokers, (layout->broker_count + 1u) * sizeof *from->brokers);
    to->applied = from->applied;
    to->commands = from->commands;
    to->digest = from->digest;
}

/* The digest is a sum over places, so that a change costs what it changes. */
static uint64_t partition_digest(const struct metadata_partition *is, uint32_t partition)
{
    uint64_t epochs = (uint64_t)is->leader_epoch << 32 | is->partition_epoch;
    uint64_t rest = (uint64_t)is->leader << 48 | (uint64_t)is->isr << 32 | (uint64_t)is->elr << 16 |
                    (uint64_t)is->has_isr << 2 | (uint64_t)is->assigned << 1 | is->recovering;
    uint64_t key = partition | (uint64_t)is->last_leader << 32;
    uint64_t moves =
        (uint64_t)is->replicas << 32 | (uint64_t)is->adding << 16 | (uint64_t)is->reassignment;
    uint64_t digest = chance_mix(chance_mix(key * UINT64_C(0x9e3779b97f4a7c15) + epochs) + rest);
    return is->reassignment ? chance_mix(digest + moves) : digest;
}

static uint64_t broker_digest(const struct metadata_broker *is, uint32_t broker)
{
    uint64_t key = chance_draw(~(uint64_t)broker, is->epoch);
    return chance_draw(chance_draw(key, is->incarnation), is->fenced);
}

static void write_partition(struct metadata *metadata, uint32_t partition,
                            struct metadata_partition to, const struct listener *listener)
{
    struct metadata_partition *is = &metadata->partitions[partition];
    struct metadata_partition before = *is;
    *is = to;
    metadata->digest += partition_digest(is, partition);
    if (before.assigned || before.partition_epoch > 0) /* else it was never written, and adds 0 */
        metadata->digest -= partition_digest(&before, partition);
    if (listener->changed)
        listener->changed(listener->context, partition, &before);
}

static void write_broker(struct metadata *metadata, uint32_t broker, struct metadata_broker to)
{
    must(broker >= 1 && broker <= metadata->layout->broker_count);
    struct metadata_broker *is = &metadata->brokers[broker];
    metadata->digest += broker_digest(&to, broker) - broker_digest(is, broker);
    *is = to;
}

void metadata_copy_broker(struct metadata *to, const struct metadata *from, uint32_t broker)
{
    write_broker(to, broker, from->brokers[broker]);
}

static void set_fenced(struct metadata *metadata, uint32_t broker, bool fenced)
{
    must(broker >= 1 && broker <= metadata->layout->broker_count);
    struct metadata_broker to = metadata->brokers[broker];
    to.fenced = fenced;
    write_broker(metadata, broker, to);
}

/* PartitionChangeBuilder.maybeUpdateLastKnownLeader: whoever led when the partition lost its leader
 * is remembered until another leads. */
static uint8_t last_leader(const struct metadata *metadata, const struct metadata_change *change)
{
    const struct metadata_partition *is = &metadata->partitions[change->partition];
    if (change->leader)
        return 0;
    if (!is->leader)
        return is->last_leader;
    uint16_t bit = metadata_bit(metadata->layout, change->partition, is->leader);
    must(bit != 0);
    return (uint8_t)(__builtin_ctz(bit) + 1);
}

/* Replicas to come are added at once, and those to go leave when the reassignment is complete. */
static void reassign(const struct metadata_layout *layout, const struct metadata_change *change,
                     struct metadata_partition *to)
{
    if (change->reassignment) {
        uint16_t target = metadata_target(layout, change->partition, change->reassignment);
        to->adding = target & (uint16_t)~to->replicas;
        to->replicas |= target;
        to->reassignment = change->reassignment & 31u;
    }
    if (change->reassigned) {
        to->replicas = metadata_target(layout, change->partition, to->reassignment);
        to->adding = 0;
    }
}

static uint32_t apply_changes(struct metadata *metadata, const struct metadata_command *command,
                              const struct listener *listener)
{
    uint32_t applied = 0;
    for (uint32_t i = 0; i < command->change_count; i++) {
        const struct metadata_change *change = &command->changes[i];
        must(change->partition < metadata->layout->partition_count);
        struct metadata_partition to = metadata->partitions[change->partition];
        if (change->expected_epoch != to.partition_epoch)
            continue;
        to.last_leader = last_leader(metadata, change);
        to.leader = change->leader;
        to.isr = change->isr;
        to.elr = change->elr;
        to.recovering = change->recovering;
        if (to.assigned) {
            to.partition_epoch++;
            to.leader_epoch += change->sets_leader;
        }
        if (!to.assigned)
            to.replicas = metadata_all(metadata->layout, change->partition);
        to.assigned = to.has_isr = true;
        reassign(metadata->layout, change, &to);
        write_partition(metadata, change->partition, to, listener);
        applied++;
    }
    return applied;
}

static uint32_t apply_write(struct metadata *metadata, const struct metadata_command *command,
                            const struct listener *listener)
{
    must(command->partition < metadata->layout->partition_count);
    struct metadata_partition to = metadata->partitions[command->partition];
    if (command->kind != METADATA_ASSIGN || to.assigned)
        to.partition_epoch++;
    if (command->kind == METADATA_LEADER) {
        to.leader = command->leader;
        to.leader_epoch++;
    } else if (command->kind == METADATA_ISR) {
        to.isr = command->isr;
        to.has_isr = true;
    } else {
        to.assigned = true;
        to.replicas = metadata_all(metadata->layout, command->partition);
    }
    write_partition(metadata, command->partition, to, listener);
    return 1;
}

static uint32_t apply_command(struct metadata *metadata, const struct metadata_command *command,
                              const struct listener *listener)
{
    switch (command->kind) {
    case METADATA_REGISTER:
        write_broker(metadata, command->broker,
                     (struct metadata_broker){.epoch = metadata->applied,
                                              .incarnation = command->incarnation,
                                              .fenced = true});
        return 0;
    case METADATA_FENCE:
    case METADATA_UNFENCE:
        set_fenced(metadata, command->broker, command->kind == METADATA_FENCE);
        return apply_changes(metadata, command, listener);
    case METADATA_CHANGE:
        return apply_changes(metadata, command, listener);
    case METADATA_ASSIGN:
    case METADATA_LEADER:
    case METADATA_ISR:
        break;
    }
    return apply_write(metadata, command, listener);
}

uint32_t metadata_apply(struct metadata *metadata, const struct metadata_command *command,
                        uint64_t index,
                        void (*changed)(void *context, uint32_t partition,
                                        const struct metadata_partition *before),
                        void *context)
{
    must(index > metadata->applied);
    metadata->applied = index;
    if (!command)
        return 0;
    metadata->commands++;
    return apply_command(metadata, command, &(struct listener){changed, context});
}

bool metadata_repeat(struct metadata *metadata, const struct metadata_command *command,
                     uint64_t index, void (*changed)(void *context, uint32_t partition),
                     void *context)
{
    const struct metadata_outcome *outcome = command->outcome;
    if (!outcome || outcome->from != metadata->digest)
        return false;
    must(index > metadata->applied);
    metadata->applied = index;
    metadata->commands++;
    if (command->kind != METADATA_CHANGE)
        metadata->brokers[command->broker].fenced = command->kind == METADATA_FENCE;
    struct metadata_partition *partitions = metadata->partitions;
    for (const struct metadata_written *at = outcome->written, *end = at + outcome->count; at < end;
         at++) {
        uint32_t partition = at->partition;
        partitions[partition] = at->is;
        changed(context, partition);
    }
    metadata->digest = outcome->to;
    return true;
}

uint16_t metadata_all(const struct metadata_layout *layout, uint32_t partition)
{
    return (uint16_t)((1u << metadata_topic(layout, partition)->replication_factor) - 1);
}

static const uint8_t *target_of(const struct metadata_layout *layout, uint32_t partition,
                                uint32_t reassignment)
{
    size_t row = (size_t)(reassignment - 1) * layout->partition_count + partition;
    return layout->targets + row * METADATA_REPLICAS_MAX;
}

uint16_t metadata_target(const struct metadata_layout *layout, uint32_t partition,
                         uint32_t reassignment)
{
    must(reassignment > 0);
    const uint8_t *target = target_of(layout, partition, reassignment);
    uint16_t set = 0;
    for (uint32_t i = 0; i < METADATA_REPLICAS_MAX && target[i]; i++)
        set |= metadata_at(target[i] - 1u);
    return set;
}

uint32_t metadata_first(const struct metadata_layout *layout, uint32_t partition,
                        uint32_t reassignment, uint16_t set)
{
    if (!reassignment)
        return set ? metadata_replica(layout, partition, (uint32_t)__builtin_ctz(set)) : 0;
    const uint8_t *target = target_of(layout, partition, reassignment);
    for (uint32_t i = 0; i < METADATA_REPLICAS_MAX && target[i]; i++)
        if (set & metadata_at(target[i] - 1u))
            return metadata_replica(layout, partition, target[i] - 1u);
    uint32_t lowest = 0;
    for (; set; set &= (uint16_t)(set - 1)) {
        uint32_t broker = metadata_replica(layout, partition, (uint32_t)__builtin_ctz(set));
        if (!lowest || broker < lowest)
            lowest = broker;
    }
    return lowest;
}
