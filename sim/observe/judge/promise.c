#include "sim/observe/judge/promise.h"

#include "sim/base/str.h"

void promise_book_open(void *state, const struct cluster_state *cluster)
{
    struct promise_book *book = state;
    size_t count = cluster->scenario->layout.partition_count;
    if (count > book->room) {
        promise_book_close(book);
        book->partitions = arena_alloc(&book->arena, count, sizeof *book->partitions);
        for (; book->room < count; book->room++)
            book->partitions[book->room].items =
                packed_in_arena(&book->arena, &(struct row_type){.size = sizeof(struct promise)});
    }
    for (size_t i = 0; i < count; i++) {
        packed_clear(&book->partitions[i].items);
        book->partitions[i].unclean = false;
        book->partitions[i].void_epoch = 0;
    }
    book->any = book->power = false;
}

void promise_book_close(void *state)
{
    struct promise_book *book = state;
    for (size_t i = 0; i < book->room; i++)
        packed_close(&book->partitions[i].items);
    arena_close(&book->arena);
    deallocate(book->held);
    *book = (struct promise_book){0};
}

static uint64_t *held_by(const struct promise_book *book, const struct cluster_state *cluster,
                         const struct record *record)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    uint32_t partition = (uint32_t)record->index;
    uint16_t bit = metadata_bit(layout, partition, record->node);
    return &book->held[(size_t)partition * layout->stride + (size_t)__builtin_ctz(bit)];
}

void promise_book_cache_lost(struct promise_book *book, const struct cluster_state *cluster,
                             const struct record *record)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    size_t count = (size_t)layout->partition_count * layout->stride;
    if (!book->power) {
        book->held = zeroed_room(book->held, &book->held_room, count, sizeof *book->held);
        book->power = true;
    }
    uint64_t *held = held_by(book, cluster, record);
    uint64_t end =
        broker_replica(cluster, record->node, (uint32_t)record->index)->end + record->value;
    *held = max_u64(*held, end);
}

/* A replica that has fetched again all that it had lost is as good as any other. */
void promise_book_led(struct promise_book *book, const struct cluster_state *cluster,
                      const struct record *record)
{
    struct promises *promises = &book->partitions[record->index];
    uint64_t *held = held_by(book, cluster, record);
    if (record->value < *held) {
        if (promises->void_epoch == 0 || record->value < promises->void_end)
            promises->void_end = record->value;
        promises->void_epoch = (uint32_t)record->term;
    }
    *held = 0;
}

const char *partition_name(const struct scenario *scenario, uint32_t partition)
{
    uint32_t topic = scenario->layout.topic_of[partition];
    return str("%s/%u", scenario->topic_names[topic], partition - scenario->topics[topic].first);
}
