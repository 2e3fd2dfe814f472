#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/promise.h"

static const struct row_type promise_type = {.size = sizeof(struct promise)};

static struct promise *promise_at(const struct promises *promises, uint64_t position)
{
    return packed_at(&promises->items, &promise_type, position);
}

/* How many promises are of this epoch or one before it. There is one for each leader epoch. */
static uint64_t count_until(const struct promises *promises, uint64_t epoch)
{
    uint64_t count = promises->items.count;
    while (count > 0 && promise_at(promises, count - 1)->epoch > epoch)
        count--;
    return count;
}

/* What could be read in this epoch, or one before it; NULL: nothing. */
static const struct promise *readable(const struct promises *promises, uint64_t epoch)
{
    uint64_t count = count_until(promises, epoch);
    return count > 0 ? promise_at(promises, count - 1) : NULL;
}

static void tell(const struct cluster_state *cluster, uint32_t partition, uint32_t node,
                 const struct promise *promise)
{
    const struct replica *replica = broker_replica(cluster, node, partition);
    cluster_break(cluster, invariant_read_never_lost.name, node, promise->node,
                  "%s leads %s in epoch %u without the records before offset %llu that could be "
                  "read at %s in epoch %u",
                  node_name(cluster, node), partition_name(cluster->scenario, partition),
                  replica->epoch, (unsigned long long)promise->end,
                  node_name(cluster, promise->node), promise->epoch);
}

static void on_led(struct promises *promises, const struct cluster_state *cluster,
                   const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    const struct promise *promise = readable(promises, record->term);
    if (promise && !promise_kept(broker_replica(cluster, record->node, partition), promise) &&
        !promise_void(promises, promise))
        tell(cluster, partition, record->node, promise);
}

/* A new epoch begins with what could be read before it: its leader was seen to hold that. */
static void keep(struct promise_book *book, struct promises *promises, struct promise promise)
{
    uint64_t at = count_until(promises, promise.epoch);
    struct promise *before = at > 0 ? promise_at(promises, at - 1) : NULL;
    if (before && before->end > promise.end && !promise_void(promises, before)) {
        uint32_t epoch = promise.epoch;
        promise = *before;
        promise.epoch = epoch;
    }
    if (before && before->epoch == promise.epoch) {
        *before = promise;
        return;
    }
    promise_book_add(book, promises, &promise_type);
    for (uint64_t i = promises->items.count - 1; i > at; i--)
        *promise_at(promises, i) = *promise_at(promises, i - 1);
    *promise_at(promises, at) = promise;
}

static void on_high_watermark(struct promise_book *book, struct promises *promises,
                              const struct cluster_state *cluster, const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    const struct replica *replica = broker_replica(cluster, record->node, partition);
    if (record->value == 0 || record->value > replica->end)
        return;
    struct promise promise = promise_of(replica, record->node, record->value);
    uint32_t forgetful = promise_forgotten_by(cluster, partition, &promise);
    if (forgetful && !promise_void(promises, &promise))
        tell(cluster, partition, forgetful, &promise);
    keep(book, promises, promise);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct promise_book *book = state;
    struct promises *promises = &book->partitions[record->index];
    promise_book_observe(book, cluster, record);
    if (record->kind == RECORD_PARTITION_LED && book->any && !promises->unclean) {
        on_led(promises, cluster, record);
    } else if (record->kind == RECORD_HIGH_WATERMARK && !promises->unclean) {
        on_high_watermark(book, promises, cluster, record);
    }
}

const struct invariant invariant_read_never_lost = {
    .name = "read-never-lost",
    .help = "every later leader has each record that consumers could read, unless an unclean "
            "election or a power failure destroyed it",
    .source = "KIP-101: the high watermark",
    .of_topics = true,
    .needs = KNOWS_REPLICAS,
    .kinds = KINDS(RECORD_HIGH_WATERMARK, RECORD_PARTITION_LED, RECORD_PARTITION_CHANGED,
                   RECORD_CACHE_LOST),
    .state_size = sizeof(struct promise_book),
    .open = promise_book_open,
    .observe = observe,
    .close = promise_book_close,
};
