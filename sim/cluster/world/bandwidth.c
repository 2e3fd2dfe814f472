#include "sim/cluster/world/bandwidth.h"

#include <string.h>

#include "sim/cluster/hindrances.h"

static const struct row_type size_type = {.size = sizeof(uint32_t)};

/* Clears the command sizes and the links' queues for a new run. */
void bandwidth_open(struct world *world)
{
    struct bandwidth *bandwidth = &world->bandwidth;
    size_t links = (size_t)world->state.stride * world->state.stride;
    packed_clear(&bandwidth->command_bytes);
    if (!world->state.scenario->any_bandwidth)
        return;
    bandwidth->idle_ns =
        make_room(bandwidth->idle_ns, &bandwidth->idle_room, links, sizeof *bandwidth->idle_ns);
    memset(bandwidth->idle_ns, 0, links * sizeof *bandwidth->idle_ns);
}

void bandwidth_free(struct world *world)
{
    deallocate(world->bandwidth.idle_ns);
    packed_close(&world->bandwidth.command_bytes);
}

void set_command_size(struct world *world, uint64_t bytes)
{
    struct bandwidth *bandwidth = &world->bandwidth;
    if (bytes == 0)
        return;
    uint32_t *size =
        packed_at_or_grow(&bandwidth->command_bytes, &size_type, world->state.commands);
    *size = (uint32_t)bytes;
}

static uint64_t command_size(const void *host, uint64_t id)
{
    const struct packed *sizes = &((const struct world *)host)->bandwidth.command_bytes;
    return id < sizes->count ? *(const uint32_t *)packed_at(sizes, &size_type, id) : 0;
}

struct raft_sizes command_sizes(const struct world *world)
{
    if (!world->state.scenario->command_bytes_max)
        return (struct raft_sizes){0};
    return (struct raft_sizes){.bytes_of = command_size, .host = world};
}

uint64_t message_bytes(const struct world *world, const struct raft_message *label)
{
    /* The commands are looked up in the sender's log, because only the Raft backend can decode the
     * message body. */
    const struct bandwidth *bandwidth = &world->bandwidth;
    uint64_t bytes = label->bytes;
    if (label->kind == RAFT_MSG_SNAPSHOT && !world->nodes[label->from].state.backend.fetches)
        return bytes + snapshot_bytes(&world->nodes[label->from].state);
    if (!(RAFT_MSGS_OF_LEADER >> label->kind & 1) || bandwidth->command_bytes.count == 0)
        return bytes;
    const struct node *node = &world->nodes[label->from];
    uint64_t last = min_u64(label->index + label->entry_count, node->state.view->last);
    for (uint64_t index = max_u64(label->index + 1, node->state.view->first); index <= last;
         index++)
        bytes += command_size(world, node_entry(&node->state, index).id);
    return bytes;
}

/* Returns the link's bandwidth, or 0 if it is unlimited. */
static uint64_t link_bits_per_second(const struct world *world, size_t link)
{
    return world->state.scenario->classes[world->state.scenario->link_classes[link]].bandwidth;
}

/* Returns the time to send `bytes` at `rate` bits per second. Rates reach 10^12, so the remainder
 * is scaled in two steps to avoid overflow. */
static uint64_t sending_ns(uint64_t bytes, uint64_t rate)
{
    if (bytes <= UINT64_MAX / (8 * NS_PER_S)) /* one division, as this runs for every packet */
        return 8 * NS_PER_S * bytes / rate;
    uint64_t seconds = min_u64(8 * bytes / rate, NS_MAX / NS_PER_S);
    uint64_t rest = 8 * bytes % rate * 1000;
    return seconds * NS_PER_S + rest / rate * NS_PER_MS + rest % rate * NS_PER_MS / rate;
}

/* Returns true if this whole message stands for one that has a connection to itself, as
 * hashicorp/raft's heartbeats do. It waits for the packets in a link's buffer, but not for the rest
 * of a large append. */
static bool has_own_connection(const struct world *world, const struct raft_message *label)
{
    return (label->kind == RAFT_MSG_HEARTBEAT || label->kind == RAFT_MSG_HEARTBEAT_REPLY) &&
           world->nodes[label->from].state.options.separate_heartbeats;
}

bool bandwidth_enqueue(struct world *world, const struct raft_message *label, uint64_t bytes,
                       struct fate *fate)
{
    /* The delay is the longest of the waits at the sender, on the link and at the receiver, not
     * their sum. */
    const struct scenario *scenario = world->state.scenario;
    size_t row = (size_t)label->from * world->state.stride;
    const struct {
        uint64_t rate, *idle_ns;
    } queues[] = {
        {scenario->nodes[label->from].bandwidth, &world->bandwidth.idle_ns[row]},
        {link_bits_per_second(world, row + label->to), &world->bandwidth.idle_ns[row + label->to]},
        {scenario->nodes[label->to].bandwidth, &world->bandwidth.idle_ns[label->to]},
    };
    for (size_t i = 0; i < countof(queues); i++) {
        if (!queues[i].rate)
            continue;
        uint64_t wait_ns = max_u64(*queues[i].idle_ns, world->state.now_ns) - world->state.now_ns;
        if (fate->packet && wait_ns > sending_ns(scenario->buffer_bytes, queues[i].rate))
            return false;
        wait_ns = min_u64(wait_ns + sending_ns(bytes, queues[i].rate), NS_MAX);
        *queues[i].idle_ns = world->state.now_ns + wait_ns;
        if (!fate->packet && has_own_connection(world, label)) {
            uint64_t most_ns = sending_ns(scenario->buffer_bytes + bytes, queues[i].rate);
            fate->unordered |= wait_ns > most_ns;
            wait_ns = min_u64(wait_ns, most_ns);
        }
        fate->queued_ns = max_u64(fate->queued_ns, wait_ns);
    }
    hindrance_message_delayed(&world->state, NULL, label, fate->queued_ns);
    return true;
}
