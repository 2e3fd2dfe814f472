/* The disk that holds a broker's partition logs.
 *
 * Kafka writes to the page cache and does not sync: a record is acknowledged before it is durable,
 * unless its topic has flush.messages=1. A write still waits while the disk hangs. A broker stops
 * if its only log directory fails.
 *
 * raftsim can also simulate Chronik, a Kafka-compatible server. Its simulated logs are durable at
 * once, and no disk delays them. */
#include <string.h>

#include "sim/cluster/brokers/data_disk.h"
#include "sim/cluster/brokers/parts.h"
#include "sim/cluster/world/disk.h"
#include "sim/cluster/world/effect.h"
#include "sim/cluster/world/net.h"
#include "sim/cluster/world/plan.h"

/* ---- pending writes ---- */

/* A write's random duration is a hash of the write's sequence number. This offset is added for the
 * data disk, so that its durations differ from those of the Raft log's writes, which count from
 * 0. */
#define DATA_DRAWS (UINT64_C(1) << 41)

/* Draws how long the data disk's write with this sequence number takes: an fsync if some topic
 * flushes every write, adjusted by active disk faults. */
static uint64_t write_duration_ns(struct world *world, const struct node *node, uint64_t number)
{
    uint64_t fsync_ns = 0;
    if (world->state.brokers->flushes)
        fsync_ns = distribution_sample(
            &world->state.scenario->fsync,
            chance_draw(rng_key(world->seed, RNG_DISK, node->state.id, 0), DATA_DRAWS + number));
    return world->state.writer_count > 0
               ? plan_write_ns(world, node->state.id, DATA_DRAWS + number, fsync_ns)
               : fsync_ns;
}

/* Starts one disk write that covers all waiting records and fetch replies. */
static void begin_write(struct world *world, struct node *node)
{
    struct data_disk *disk = &broker_of(world, node->state.id)->disk;
    disk->batch = disk->count;
    disk->overdue = false;
    if (disk->batch == 0)
        return;
    uint64_t took_ns = write_duration_ns(world, node, disk->writes);
    broker_timer(world, node, BROKER_WRITTEN, world->state.now_ns + took_ns, ++disk->writes);
}

static void store_batch_and_start_next_write(struct world *world, struct node *node)
{
    struct data_disk *disk = &broker_of(world, node->state.id)->disk;
    for (size_t i = 0; i < disk->batch; i++) {
        struct held_write held = disk->items[i];
        if (held.packet) {
            fetch_apply_reply(world, node, held.packet);
            packet_free(world, held.packet);
        } else {
            replica_produce(world, node, held.record);
        }
    }
    fetch_wake(world, node);
    disk->count -= disk->batch;
    memmove(disk->items, disk->items + disk->batch, disk->count * sizeof *disk->items);
    begin_write(world, node);
}

static bool is_disk_idle_and_healthy(const struct world *world, const struct node *node)
{
    return broker_of(world, node->state.id)->disk.count == 0 && node->state.disk.stalls == 0 &&
           node->state.disk.full == 0;
}

/* Queues the write and returns true if it must wait for the disk. This is the slow path of
 * data_disk_try_defer_write, and is not inlined so that the fast path stays short. If the disk is
 * full, reports a disk failure instead, and also returns true. */
__attribute__((noinline)) static bool queue_write(struct world *world, struct node *node,
                                                  uint32_t record, const struct packet *packet)
{
    struct data_disk *disk = &broker_of(world, node->state.id)->disk;
    if (is_disk_idle_and_healthy(world, node) && write_duration_ns(world, node, disk->writes) == 0)
        return false;
    const struct replica *replica =
        packet ? NULL
               : broker_replica(&world->state, node->state.id,
                                produced_at(world->state.brokers, record)->partition);
    if (!world->state.brokers->rules->epochs || (!packet && !(replica && replica->leads)))
        return false;
    if (node->state.disk.full > 0) {
        disk_fail(world, node);
        return true;
    }
    /* The records of one request are written together. */
    uint32_t last =
        disk->count && disk->batch == disk->count ? disk->items[disk->count - 1].record : 0;
    disk->batch += record && last && produced_at(world->state.brokers, last)->with == record;
    disk->items = make_room(disk->items, &disk->room, disk->count + 1, sizeof *disk->items);
    disk->items[disk->count++] = (struct held_write){
        packet ? packet_new(world, &packet->label, packet->body) : NULL, record};
    if (disk->batch == 0)
        begin_write(world, node);
    return true;
}

bool data_disk_try_defer_write(struct world *world, struct node *node, uint32_t record,
                               const struct packet *packet)
{
    if (node->state.disk.lies > 0)
        effect_on_node(world, node->state.id, EFFECT(FAKES_DURABILITY));
    bool takes_time = world->state.brokers->flushes || world->state.writer_count > 0;
    return (takes_time || !is_disk_idle_and_healthy(world, node)) &&
           queue_write(world, node, record, packet);
}

void data_disk_written(struct world *world, struct node *node, uint64_t number)
{
    struct data_disk *disk = &broker_of(world, node->state.id)->disk;
    if (number != disk->writes || disk->batch == 0)
        return;
    if (disk_stalls_sync(world, node))
        disk->overdue = true;
    else
        store_batch_and_start_next_write(world, node);
}

void broker_disk_changed(struct world *world, struct node *node)
{
    struct data_disk *disk = &broker_of(world, node->state.id)->disk;
    if (!disk->overdue || node->state.disk.stalls > 0)
        return;
    disk->overdue = false;
    broker_timer(world, node, BROKER_WRITTEN, world->state.now_ns, disk->writes);
}

void data_disk_forget(struct world *world, uint32_t id)
{
    struct data_disk *disk = &broker_of(world, id)->disk;
    for (size_t i = 0; i < disk->count; i++)
        if (disk->items[i].packet)
            packet_free(world, disk->items[i].packet);
    disk->count = disk->batch = 0;
    disk->writes++;
    disk->overdue = false;
}

/* ---- the page cache ---- */

/* Linux writes a page back when it has been dirty for 30 s (dirty_expire_centisecs). The model
 * takes a checkpoint when a record arrives at least 30 s after the last checkpoint, and then syncs
 * the log up to that last one. In a busy log, a record is thus synced 30 to 60 s after it was
 * stored. */
#define DIRTY_NS (30 * NS_PER_S)

static void sync_old_dirty_records(struct replica *replica, uint64_t now_ns)
{
    struct page_cache *cache = &replica->cache;
    if (now_ns - cache->aged_ns >= DIRTY_NS) {
        cache->synced = cache->aged;
        cache->aged = replica->end;
        cache->aged_ns = now_ns;
    }
    if (now_ns - cache->stored_ns >= DIRTY_NS)
        cache->synced = replica->end;
}

void page_cache_prepare_append(struct replica *replica, uint64_t now_ns)
{
    sync_old_dirty_records(replica, now_ns);
    replica->cache.stored_ns = now_ns;
}

void page_cache_flush(struct world *world, struct replica *replica, uint32_t partition)
{
    const struct brokers *brokers = world->state.brokers;
    if (brokers->flushes && metadata_topic(brokers->layout, partition)->flushes)
        replica->cache.synced = replica->cache.aged = replica->end;
}

/* Returns the log end offset that survives: the synced offset with CACHE_LOST, or else a random
 * offset that loses at least one of the unsynced records, if there are any. */
static uint64_t log_end_after_power_loss(const struct world *world, const struct node *node,
                                         uint32_t partition, enum cache_loss loss)
{
    const struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    uint64_t synced = replica->cache.synced;
    if (loss == CACHE_LOST || synced == replica->end)
        return synced;
    uint64_t key = rng_key(world->seed, RNG_CACHE, node->state.id, partition);
    return chance_between(chance_draw(key, node->state.incarnation), synced, replica->end - 1);
}

void broker_lose_cache(struct world *world, uint32_t id, enum cache_loss loss)
{
    struct node *node = &world->nodes[id];
    const struct replica_list *held = &broker_of(world, id)->held;
    for (size_t i = 0; world->state.brokers->rules->epochs && i < held->count; i++) {
        struct replica *replica = held->items[i];
        uint32_t partition = replica->partition;
        sync_old_dirty_records(replica, world->state.now_ns);
        uint64_t was = replica->end, end = log_end_after_power_loss(world, node, partition, loss);
        if (end == was)
            continue;
        replica_truncate(world, node, partition, end);
        world_emit(world, (struct record){.kind = RECORD_CACHE_LOST,
                                          .node = id,
                                          .term = replica->epoch,
                                          .index = partition,
                                          .value = was - end});
    }
}
