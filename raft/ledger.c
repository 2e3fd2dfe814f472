/* Implements the ledger, the cluster-wide store of applied entries. Entries are kept in blocks,
 * and each full block is run-length encoded. A run is a series of entries of one term whose ids
 * differ by a constant step. A run is stored as up to three varints: 2 * length (+ 1 if the term
 * changes), the term (only if it changes), and the step. */
#include "raft/ledger.h"

#include "raft/must.h"
#include "raft/room.h"
#include "raft/varint.h"

static void append_varint(struct raft_ledger *ledger, uint64_t number)
{
    ledger->bytes =
        room_for(ledger->bytes, &ledger->byte_room, ledger->byte_count + VARINT_BYTES_MAX, 1);
    unsigned char *end = varint_put(ledger->bytes + ledger->byte_count, number);
    ledger->byte_count = (size_t)(end - ledger->bytes);
}

/* Run-length encodes a full block of entries, and appends the result to ledger->bytes. */
static void pack_block(struct raft_ledger *ledger, const struct raft_entry *entries)
{
    struct raft_entry before = {0};
    for (uint32_t from = 0, to = 1; from < LEDGER_BLOCK; from = to++) {
        uint64_t term = entries[from].term, step = entries[from].id - before.id;
        while (to < LEDGER_BLOCK && entries[to].term == term &&
               entries[to].id - entries[to - 1].id == step)
            to++;
        append_varint(ledger, 2 * (uint64_t)(to - from) + (term != before.term));
        if (term != before.term)
            append_varint(ledger, term);
        append_varint(ledger, step >> 63 ? ~(step << 1) : step << 1); /* zigzag encoding */
        before = entries[to - 1];
    }
}

/* Decodes the run-length encoded block at `at` into LEDGER_BLOCK entries. */
static void unpack_block(const unsigned char *at, struct raft_entry *entries)
{
    struct raft_entry entry = {0};
    for (const struct raft_entry *end = entries + LEDGER_BLOCK; entries < end;) {
        uint64_t head = varint_read(&at);
        if (head & 1)
            entry.term = varint_read(&at);
        uint64_t folded = varint_read(&at), step = folded & 1 ? ~(folded >> 1) : folded >> 1;
        for (uint64_t left = head / 2; left > 0; left--) {
            entry.id += step;
            *entries++ = entry;
        }
    }
}

/* Starts filling block number `block`: stores its byte offset and the hash of all earlier entries.
 * Block 0 also empties the cache of unpacked blocks. */
static void begin_block(struct raft_ledger *ledger, size_t block)
{
    if (!ledger->pages)
        ledger->pages = allocate_unset(LEDGER_PAGES + 1, sizeof *ledger->pages);
    for (size_t i = 0; block == 0 && i < LEDGER_PAGES; i++)
        ledger->pages[i].number = 0;
    ledger->pages[LEDGER_PAGES].chained = 0;
    ledger->blocks =
        room_for(ledger->blocks, &ledger->block_room, block + 1, sizeof *ledger->blocks);
    ledger->blocks[block] = (struct ledger_block){ledger->byte_count, ledger->chain};
}

/* Appends an entry and updates the chain hash. Packs the block if it is now full, and records the
 * index if the entry is a membership change. */
void ledger_append(struct raft_ledger *ledger, struct raft_entry entry)
{
    size_t at = ledger->last % LEDGER_BLOCK;
    if (at == 0)
        begin_block(ledger, (size_t)(ledger->last / LEDGER_BLOCK));
    ledger->pages[LEDGER_PAGES].entries[at] = entry;
    ledger->chain = raft_chain(ledger->chain, entry);
    ledger->last++;
    if (at + 1 == LEDGER_BLOCK)
        pack_block(ledger, ledger->pages[LEDGER_PAGES].entries);
    if (!raft_is_change(entry.id))
        return;
    ledger->changes = room_for(ledger->changes, &ledger->change_room, ledger->change_count + 1,
                               sizeof *ledger->changes);
    ledger->changes[ledger->change_count++] = ledger->last;
}

/* Returns the unpacked block that holds the entry at `index`, unpacking it if it is not cached. */
static struct ledger_page *load_page(struct raft_ledger *ledger, uint64_t index)
{
    must(index >= 1 && index <= ledger->last);
    uint64_t block = (index - 1) / LEDGER_BLOCK;
    if (block == (ledger->last - 1) / LEDGER_BLOCK)
        return &ledger->pages[LEDGER_PAGES];
    struct ledger_page *page = &ledger->pages[block % LEDGER_PAGES];
    if (page->number != block + 1) {
        unpack_block(ledger->bytes + ledger->blocks[block].offset, page->entries);
        page->number = block + 1;
        page->chained = 0;
    }
    return page;
}

struct raft_entry ledger_entry(struct raft_ledger *ledger, uint64_t index)
{
    return load_page(ledger, index)->entries[(index - 1) % LEDGER_BLOCK];
}

uint64_t ledger_hash_up_to(struct raft_ledger *ledger, uint64_t index)
{
    /* The chain hashes are computed on demand and cached. */
    if (index == 0)
        return 0;
    struct ledger_page *page = load_page(ledger, index);
    uint32_t at = (index - 1) % LEDGER_BLOCK;
    for (uint32_t i = page->chained; i <= at; i = ++page->chained) {
        uint64_t before =
            i > 0 ? page->chains[i - 1] : ledger->blocks[(index - 1) / LEDGER_BLOCK].chain;
        page->chains[i] = raft_chain(before, page->entries[i]);
    }
    return page->chains[at];
}

void ledger_close(struct raft_ledger *ledger)
{
    deallocate(ledger->bytes);
    deallocate(ledger->blocks);
    deallocate(ledger->changes);
    deallocate(ledger->pages);
    *ledger = (struct raft_ledger){0};
}
