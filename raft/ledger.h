/* The entries that a cluster has applied, packed, and kept once for all of its nodes.
 *
 * Old entries are rarely read, but a node that restarts, joins or loses its disk may ask for any
 * of them. Logs therefore hand them over (log_share) and do not drop them. Commands with
 * consecutive ids take no room; a new term or a command out of order takes a few bytes. */
#ifndef RAFT_LEDGER_H
#define RAFT_LEDGER_H

#include "raft/chance.h"
#include "raft/raft.h"

enum { LEDGER_BLOCK = 1024, LEDGER_PAGES = 4 };

struct ledger_block {
    size_t offset;  /* in `bytes` */
    uint64_t chain; /* of the entry before the block */
};

/* The entries of one block, unpacked. */
struct ledger_page {
    uint64_t number;  /* 1 + the block's position; 0: none */
    uint32_t chained; /* so many of `chains` are computed */
    struct raft_entry entries[LEDGER_BLOCK];
    uint64_t chains[LEDGER_BLOCK];
};

/* {0} is empty. Reading unpacks a block, so no function takes a constant ledger. */
struct raft_ledger {
    uint64_t last;  /* it holds the entries 1 .. last */
    uint64_t chain; /* of the entry `last` */
    unsigned char *bytes;
    size_t byte_count, byte_room;
    struct ledger_block *blocks;
    size_t block_room;
    uint64_t *changes; /* indexes of the entries that change the members, ascending */
    size_t change_count, change_room;
    struct ledger_page *pages; /* the blocks last read, then the block that is being filled */
};

/* The chain of an entry: a hash of the entry and of all before it. The empty log's is 0. */
static inline uint64_t raft_chain(uint64_t before, struct raft_entry entry)
{
    return chance_mix(chance_mix(before ^ entry.term) + entry.id + 1);
}

/* Empties the ledger and keeps its memory. */
static inline void ledger_clear(struct raft_ledger *ledger)
{
    ledger->last = ledger->chain = 0;
    ledger->byte_count = ledger->change_count = 0;
}

void ledger_append(struct raft_ledger *ledger, struct raft_entry entry);
/* 1 <= index <= last. */
struct raft_entry ledger_entry(struct raft_ledger *ledger, uint64_t index);
/* 0 <= index <= last. */
uint64_t ledger_chain(struct raft_ledger *ledger, uint64_t index);
void ledger_close(struct raft_ledger *ledger);

#endif
