/* The ledger stores the entries that a cluster has applied, packed, in one copy for all nodes.
 *
 * Old entries are rarely read, but a node that restarts, joins or loses its disk may ask for any of
 * them. So a node's log drops its own copies (log_share) and reads those entries from the ledger.
 * Commands with consecutive ids take no space; a new term or an out-of-order command takes a few
 * bytes. */
#ifndef RAFT_LEDGER_H
#define RAFT_LEDGER_H

#include "raft/chance.h"
#include "raft/raft.h"

enum {
    LEDGER_BLOCK = 1024, /* entries per block; each block is compressed on its own */
    LEDGER_PAGES = 4     /* how many uncompressed blocks are cached for reading */
};

struct ledger_block {
    size_t offset;  /* where the block starts in the ledger's `bytes` */
    uint64_t chain; /* hash of all entries in earlier blocks */
};

/* A page holds the entries of one block, uncompressed. */
struct ledger_page {
    uint64_t number;  /* 1 + the block's position, or 0 if the page is unused */
    uint32_t chained; /* how many elements of `chains` are computed */
    struct raft_entry entries[LEDGER_BLOCK];
    uint64_t chains[LEDGER_BLOCK]; /* [i]: hash of the whole ledger up to entries[i] */
};

/* A zeroed struct is an empty ledger. Even reads modify the ledger, by unpacking a block into
 * `pages`, so no function takes a const ledger. */
struct raft_ledger {
    uint64_t last;  /* the ledger holds the entries 1 .. last */
    uint64_t chain; /* hash of all entries, 1 .. last */
    unsigned char *bytes;
    size_t byte_count, byte_room;
    struct ledger_block *blocks;
    size_t block_room;
    uint64_t *changes; /* indexes of the membership changes, ascending */
    size_t change_count, change_room;
    struct ledger_page *pages; /* recently read blocks, then the block being filled */
};

/* Returns an entry's chain hash, which covers the entry and all entries before it. `before` is the
 * previous entry's chain hash, or 0 for the first entry. */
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
/* Returns the entry at `index`, which must be in 1 .. last. */
struct raft_entry ledger_entry(struct raft_ledger *ledger, uint64_t index);
/* Returns the hash of all entries up to `index`, which must be in 0 .. last. */
uint64_t ledger_hash_up_to(struct raft_ledger *ledger, uint64_t index);
void ledger_close(struct raft_ledger *ledger);

#endif
