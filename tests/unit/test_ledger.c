/* Tests the ledger, a compressed store of log entries that the logs of all nodes share. */
#include "raft/log.h"
#include "tests/unit/unit.h"

enum { COUNT = 6 * LEDGER_BLOCK + 17 };

/* Returns a pseudo-random entry for this index. Most ids are consecutive, but some are out of order
 * or random, and the term changes every 700 entries. */
static struct raft_entry pseudo_random_entry(uint64_t seed, uint64_t index)
{
    uint64_t bits = chance_draw(seed, index);
    uint64_t id = bits % 50 == 0 ? bits : bits % 7 == 0 ? index - 2 : index;
    return (struct raft_entry){.term = 1 + index / 700 * seed, .id = id};
}

/* Replaces the ledger's contents with COUNT pseudo-random entries. */
static void fill_ledger(struct raft_ledger *ledger, uint64_t seed)
{
    ledger_clear(ledger);
    for (uint64_t index = 1; index <= COUNT; index++)
        ledger_append(ledger, pseudo_random_entry(seed, index));
}

static bool entries_equal(struct raft_entry a, struct raft_entry b)
{
    return a.term == b.term && a.id == b.id;
}

TEST(a_ledger_returns_its_entries_and_hashes_in_any_order_and_after_reuse)
{
    struct raft_ledger ledger = {0};
    uint64_t chains[COUNT + 1] = {0};
    for (uint64_t seed = 1; seed <= 3; seed++) {
        fill_ledger(&ledger, seed);
        for (uint64_t index = 1; index <= COUNT; index++)
            chains[index] = raft_chain(chains[index - 1], pseudo_random_entry(seed, index));
        for (uint64_t n = 0; n < 500; n++) {
            uint64_t index = chance_between(chance_draw(seed + 9, n), 1, COUNT);
            assert_quietly(
                entries_equal(ledger_entry(&ledger, index), pseudo_random_entry(seed, index)));
            assert_quietly(ledger_hash_up_to(&ledger, index) == chains[index]);
        }
    }
    ledger_close(&ledger);
}

TEST(consecutive_commands_take_only_a_few_bytes_per_block)
{
    struct raft_ledger ledger = {0};
    for (uint64_t id = 1; id <= UINT64_C(20) * LEDGER_BLOCK; id++)
        ledger_append(&ledger, (struct raft_entry){.term = 3, .id = id});
    ck_assert_uint_le(ledger.byte_count, 200);
    ledger_close(&ledger);
}

/* Checks that the log holds the entries of seed 1, except for an entry of seed 2 at
 * `replaced_index`. */
static void assert_entries(const struct raft_log *log, uint64_t replaced_index)
{
    for (uint64_t index = log->first; index <= log->last; index++) {
        struct raft_entry copy;
        log_copy(log, index, 1, &copy);
        assert_quietly(entries_equal(copy, log_entry(log, index)));
        assert_quietly(
            entries_equal(copy, pseudo_random_entry(index == replaced_index ? 2 : 1, index)));
    }
}

TEST(a_log_shares_only_the_prefix_that_matches_the_ledger_and_keeps_its_entries)
{
    enum { ODD = 3000 };
    struct raft_ledger ledger = {0};
    struct raft_log log = {.first = 1}, loaded = {.first = 1};
    fill_ledger(&ledger, 1);
    for (uint64_t index = 1; index <= COUNT; index++) {
        struct raft_entry entry = pseudo_random_entry(index == ODD ? 2 : 1, index);
        log_append(&log, &entry, 1);
    }
    log_share(&log, &ledger, COUNT);
    ck_assert_uint_eq(log.shared, ODD - 1);
    log_compact(&log, 100);
    assert_entries(&log, ODD);
    log_load(&loaded, &(struct raft_durable){.first = 101,
                                             .count = COUNT - 100,
                                             .entries = log.entries,
                                             .shared = log.shared,
                                             .ledger = &ledger});
    ck_assert_uint_eq(loaded.last, COUNT);
    assert_entries(&loaded, ODD);
    struct raft_entry other = pseudo_random_entry(2, 2000);
    log_cut(&log, 2000);
    log_append(&log, &other, 1);
    ck_assert_uint_eq(log.last, 2000);
    assert_entries(&log, 2000);
    log_close(&log);
    log_close(&loaded);
    ledger_close(&ledger);
}
