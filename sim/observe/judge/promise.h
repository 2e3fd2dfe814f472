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
    struct promises *partitions;
    size_t room;
    bool power;     /* a power failure took records in this run: `held` counts */
    uint64_t *held; /* [partition * stride + position]: where the log ended before it lost records,
                       until its broker leads again */
    size_t held_room;
};

/* Forgets all and keeps the memory, which grows to what the world's plan needs. */
void promise_book_open(struct promise_book *book, const struct cluster_state *cluster);
void promise_book_close(struct promise_book *book);

/* The promise of a replica's first `end` records, as they are now; end > 0. */
struct promise promise_of(const struct cluster_state *cluster, uint32_t node, uint32_t partition,
                          uint64_t end);
/* Does the replica hold them all? */
bool promise_kept(const struct replica *replica, const struct promise *promise);
/* A later leader that now leads without it, or 0. */
uint32_t promise_forgotten_by(const struct cluster_state *cluster, uint32_t partition,
                              const struct promise *promise);
/* PARTITION_CHANGED: after an unclean election nothing is owed any more. CACHE_LOST, PARTITION_LED:
 * nor are records that a leader lost to a power failure, as Kafka acknowledges from the page cache.
 */
void promise_book_observe(struct promise_book *book, const struct cluster_state *cluster,
                          const struct record *record);
/* Did a power failure take what was promised? */
static inline bool promise_void(const struct promises *promises, const struct promise *promise)
{
    return promise->epoch < promises->void_epoch && promise->end > promises->void_end;
}

/* "orders/0": as the plan calls it. */
struct short_text partition_name(const struct scenario *scenario, uint32_t partition);

#endif
