/* What a log of a partition has promised to keep: shared by the judges of lost records. */
#ifndef SIM_OBSERVE_JUDGE_PROMISE_H
#define SIM_OBSERVE_JUDGE_PROMISE_H

#include "sim/base/text.h"
#include "sim/cluster/brokers/state.h"

/* A beginning of a log, by hash, and the leader epoch in which it was promised. */
struct promise {
    uint64_t end, chain; /* the first `end` records; the chain of the last */
    uint32_t epoch;
    uint32_t record; /* the last: number in brokers.records */
    uint32_t node;   /* who promised */
};

/* The promises of one partition, in order of `end`. */
struct promises {
    struct packed items; /* struct promise */
    bool unclean; /* a replica out of sync was elected, as its topic allows: nothing is owed */
    /* A leader of this epoch had lost the records from this offset on to a power failure: what was
     * promised of them before is void. Epoch 0: none had. */
    uint32_t void_epoch;
    uint64_t void_end;
};

/* All partitions' promises of a run; {0} at first. */
struct promise_book {
    struct arena arena;
    struct promises *partitions;
    size_t room;
    bool any;       /* some partition has a promise; before that no leader can break one */
    bool power;     /* a power failure took records in this run: `held` counts */
    uint64_t *held; /* [partition * stride + position]: where the log ended before it lost records,
                       until its broker leads again */
    size_t held_room;
};

/* Forgets all and keeps the memory, which grows to what the world's plan needs. */
void promise_book_open(void *book, const struct cluster_state *cluster);
void promise_book_close(void *book);

/* Makes room for one more promise of this partition. */
static inline void promise_book_add(struct promise_book *book, struct promises *promises,
                                    const struct row_type *type)
{
    book->any = true;
    packed_add(&promises->items, type);
}

/* The promise of a replica's first `end` records, as they are now; end > 0. */
static inline struct promise promise_of(const struct replica *replica, uint32_t node, uint64_t end)
{
    must(end > 0 && end <= replica->end);
    const struct replica_record *last = replica_record_at(replica, end - 1);
    return (struct promise){.end = end,
                            .chain = last->chain,
                            .epoch = replica->epoch,
                            .record = last->record,
                            .node = node};
}

/* Does the replica hold them all? */
static inline bool promise_kept(const struct replica *replica, const struct promise *promise)
{
    return promise->end <= replica->end &&
           replica_record_at(replica, promise->end - 1)->chain == promise->chain;
}

/* A later leader that now leads without it, or 0. */
static inline uint32_t promise_forgotten_by(const struct cluster_state *cluster, uint32_t partition,
                                            const struct promise *promise)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct replica *replica = replica_at(brokers_of(cluster), partition, 0);
    for (const struct replica *end = replica + layout->stride; replica < end; replica++)
        if (replica->epoch > promise->epoch && replica->leads && !promise_kept(replica, promise))
            return metadata_replica(layout, partition, replica->position);
    return RAFT_NONE;
}

/* The slow paths of promise_book_observe. */
void promise_book_cache_lost(struct promise_book *book, const struct cluster_state *cluster,
                             const struct record *record);
void promise_book_led(struct promise_book *book, const struct cluster_state *cluster,
                      const struct record *record);

/* PARTITION_CHANGED: after an unclean election nothing is owed any more. CACHE_LOST, PARTITION_LED:
 * nor are records that a leader lost to a power failure, as Kafka acknowledges from the page cache.
 */
static inline void promise_book_observe(struct promise_book *book,
                                        const struct cluster_state *cluster,
                                        const struct record *record)
{
    if (record->kind == RECORD_CACHE_LOST)
        promise_book_cache_lost(book, cluster, record);
    else if (record->kind == RECORD_PARTITION_LED && book->power)
        promise_book_led(book, cluster, record);
    else if (record->kind == RECORD_PARTITION_CHANGED && metadata_reason_unclean(record->detail))
        book->partitions[record->index].unclean = true;
}

/* Did a power failure take what was promised? */
static inline bool promise_void(const struct promises *promises, const struct promise *promise)
{
    return promise->epoch < promises->void_epoch && promise->end > promises->void_end;
}

/* Returns a name such as "orders/0", as a string of sim/base/str.h. */
const char *partition_name(const struct scenario *scenario, uint32_t partition);

#endif
