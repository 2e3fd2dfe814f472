#include "sim/cluster/world/packet_memory.h"

#include <string.h>

#include "sim/cluster/world/net.h"
#include "sim/scenario/message_name.h"

enum {
    LIMIT_MB = 512,
    LABEL_BYTES = 128,         /* counted for each packet, whatever its size is on this machine */
    EXACT = PACKET_CLASSES - 1 /* the pool in which exact blocks wait to be freed */
};

/* Precedes each packet, and links all of a world's blocks. */
struct packet_block {
    struct packet_block *next, **link;
    uint64_t bytes;
};

static struct packet *packet_in(struct packet_block *block)
{
    return (struct packet *)(void *)(block + 1);
}

static void free_pool(struct world *world, uint32_t size_class)
{
    while (world->pool[size_class]) {
        struct packet_block *block = (struct packet_block *)(void *)world->pool[size_class] - 1;
        world->pool[size_class] = world->pool[size_class]->next;
        world->memory.bytes -= block->bytes;
        *block->link = block->next;
        if (block->next)
            block->next->link = block->link;
        deallocate(block);
    }
}

void packet_memory_trim(struct world *world)
{
    for (uint32_t size_class = 0; size_class < PACKET_CLASSES; size_class++)
        free_pool(world, size_class);
}

void packet_memory_open(struct world *world)
{
    struct packet_memory *memory = &world->memory;
    const struct scenario *scenario = world->state.scenario;
    memory->limit = 0;
    memory->overflowed = false;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.build)
            memory->limit = (uint64_t)LIMIT_MB << 20;
    free_pool(world, EXACT);
    if (memory->limit && memory->bytes > memory->limit)
        packet_memory_trim(world);
}

static bool is_from_library(const struct world *world, const struct raft_message *label)
{
    const uint64_t of_others = RAFT_MSGS_TO_BROKER | RAFT_MSGS_OF_CLIENT | RAFT_MSGS_TO_CLIENT;
    return label->from >= 1 && label->from <= world->state.node_count &&
           !(of_others >> label->kind & 1) && world->nodes[label->from].state.backend.build;
}

/* The messages of one kind from one node. */
struct share {
    uint32_t from;
    uint8_t kind;
    uint64_t bytes;
};

/* Returns the largest share of the libraries' messages, and adds all their shares to `total`. */
static struct share find_largest_share(const struct world *world, uint64_t *total)
{
    const size_t count = ((size_t)world->state.node_count + 1) * RAFT_MSG_KINDS;
    uint64_t *bytes = allocate(count, sizeof *bytes);
    struct share largest = {0};
    for (struct packet_block *block = world->memory.blocks; block; block = block->next) {
        const struct raft_message *label = &packet_in(block)->label;
        if (is_from_library(world, label))
            bytes[(size_t)label->from * RAFT_MSG_KINDS + label->kind] += block->bytes;
    }
    for (size_t i = 0; i < count; i++) {
        *total += bytes[i];
        if (bytes[i] > largest.bytes)
            largest = (struct share){(uint32_t)(i / RAFT_MSG_KINDS), (uint8_t)(i % RAFT_MSG_KINDS),
                                     bytes[i]};
    }
    deallocate(bytes);
    return largest;
}

static void fail_sender(struct world *world, struct share share)
{
    const char *what =
        str("sent too much: more than %d MB of messages are undelivered, and its %s messages take "
            "the most%s",
            LIMIT_MB, message_name_in(world->state.scenario, (uint8_t)share.kind),
            IF(share.kind == RAFT_MSG_APPEND, " (does it resend all unacknowledged entries?)"));
    cluster_user_code_failed(&world->state, share.from, node_name(&world->state, share.from), what);
    world->stream.stopped = true; /* even if the scenario accepts the failure */
    world->memory.overflowed = true;
}

/* Blames the largest share, because the message that crosses the limit may be anybody's. */
static void enforce_limit(struct world *world, uint64_t needed)
{
    struct packet_memory *memory = &world->memory;
    uint64_t of_libraries = 0;
    packet_memory_trim(world);
    if (memory->bytes + needed <= memory->limit)
        return;
    const struct share largest = find_largest_share(world, &of_libraries);
    if (of_libraries > memory->bytes / 2)
        IN_OWN_SCOPE(fail_sender(world, largest));
    else /* brokers or clients sent most of it, which is no bug of the library */
        memory->limit += memory->bytes - of_libraries;
}

static struct packet *new_block(struct world *world, uint32_t size_class, size_t room,
                                uint64_t counted)
{
    struct packet_memory *memory = &world->memory;
    if (memory->limit && !memory->overflowed && memory->bytes + counted > memory->limit)
        enforce_limit(world, counted);
    struct packet_block *block = allocate(1, sizeof *block + sizeof(struct packet) + room);
    *block = (struct packet_block){memory->blocks, &memory->blocks, counted};
    if (block->next)
        block->next->link = &block->next;
    memory->blocks = block;
    memory->bytes += counted;
    packet_in(block)->size_class = (uint8_t)size_class;
    return packet_in(block);
}

struct packet *packet_memory_new(struct world *world, uint32_t size_class)
{
    must(size_class < EXACT);
    return new_block(world, size_class, packet_room(size_class),
                     (uint64_t)PACKET_SMALLEST << size_class);
}

struct packet *packet_memory_copy(struct world *world, struct raft_message label, const void *body)
{
    /* The event that crossed the limit may send much more, none of which will be delivered. */
    if (world->memory.overflowed && is_from_library(world, &label))
        label.body_size = 0;
    free_pool(world, EXACT);
    struct packet *packet =
        new_block(world, EXACT, label.body_size,
                  max_u64(PACKET_SMALLEST, LABEL_BYTES + (uint64_t)label.body_size));
    packet->label = label;
    memcpy(packet->body, body, label.body_size);
    return packet;
}
