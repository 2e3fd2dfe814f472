/* Tests decoding the write-ahead log of a live node from intact, truncated and damaged files. */
#include <stdlib.h>
#include <string.h>

#include "sim/live/member/wal.h"
#include "tests/unit/unit.h"

static const struct raft_entry first[] = {{1, 0}, {1, 10}, {1, 11}}, later[] = {{2, 0}};

/* The writes in the example file: a vote, three entries, a new term, and a new leader's entry that
 * overwrites two others. */
static const struct raft_write writes[] = {
    {.term = 1, .vote = 3},
    {.term = 1, .vote = 3, .from = 1, .entries = first, .entry_count = 3},
    {.term = 2, .commit = 1},
    {.term = 2, .commit = 1, .from = 2, .entries = later, .entry_count = 1},
};
/* The expected term and number of entries after decoding 0, 1, 2, 3 and 4 WAL records. */
static const uint64_t terms[] = {0, 1, 1, 2, 2}, counts[] = {0, 0, 3, 3, 2};

struct example {
    struct bytes file;
    size_t ends[1 + countof(writes)]; /* end offsets of the header and of each record */
};

static struct example build_example_wal(void)
{
    struct example example = {0};
    wal_encode_header(&example.file);
    example.ends[0] = example.file.size;
    for (size_t i = 0; i < countof(writes); i++) {
        wal_encode(&example.file, &writes[i]);
        example.ends[i + 1] = example.file.size;
    }
    return example;
}

/* Returns the number of complete WAL records in the first `size` bytes. */
static size_t count_complete_records(const struct example *example, size_t size)
{
    size_t count = 0;
    while (count < countof(writes) && example->ends[count + 1] <= size)
        count++;
    return count;
}

/* Returns the end offset of the last complete WAL record or header in the first `size` bytes, or 0
 * if even the header is incomplete. */
static size_t valid_size_within(const struct example *example, size_t size)
{
    return size < example->ends[0] ? 0 : example->ends[count_complete_records(example, size)];
}

TEST(replaying_all_records_gives_the_final_state)
{
    struct example whole = build_example_wal();
    struct wal wal;
    const struct raft_durable *durable = &wal.durable;
    ck_assert_int_eq(wal_decode(whole.file.data, whole.file.size, &wal), WAL_WHOLE);
    ck_assert(durable->term == 2 && durable->vote == 0 && durable->commit == 1);
    ck_assert(durable->first == 1 && durable->count == 2);
    ck_assert(durable->entries[0].term == 1 && durable->entries[0].id == 0);
    ck_assert(durable->entries[1].term == 2 && durable->entries[1].id == 0);
    free(wal.entries);
    ck_assert_int_eq(wal_decode(whole.file.data, whole.ends[1], &wal), WAL_WHOLE);
    ck_assert_uint_eq(durable->vote, 3);
    free(whole.file.data);
}

/* In the second iteration, zeros follow the point of truncation. */
TEST_EACH(a_file_truncated_anywhere_keeps_its_complete_records, 0, 2)
{
    struct example whole = build_example_wal();
    size_t zeros = _i ? 512 : 0;
    for (size_t size = 0; size <= whole.file.size; size++) {
        struct wal wal;
        uint8_t *copy = memcpy(allocate(size + zeros, 1), whole.file.data, size);
        size_t records = count_complete_records(&whole, size);
        bool torn = zeros > 0 || size != whole.ends[records];
        assert_quietly(wal_decode(copy, size + zeros, &wal) == (torn ? WAL_TORN : WAL_WHOLE));
        assert_quietly(wal.valid_size == valid_size_within(&whole, size));
        assert_quietly(wal.durable.term == terms[records] && wal.durable.count == counts[records]);
        free(wal.entries);
        free(copy);
    }
    free(whole.file.data);
}

/* Every changed byte must be reported as damage, with one exception: if the last byte becomes 0,
 * the file looks exactly like a torn write. */
TEST(any_changed_byte_is_reported_as_damage_at_its_record)
{
    struct example whole = build_example_wal();
    uint8_t *bytes = whole.file.data;
    for (size_t at = 0; at < whole.file.size; at++)
        for (unsigned flip = 1; flip <= UINT8_MAX; flip++) {
            struct wal wal;
            bytes[at] ^= (uint8_t)flip;
            bool cut = at == whole.file.size - 1 && bytes[at] == 0;
            assert_quietly(wal_decode(bytes, whole.file.size, &wal) ==
                           (cut ? WAL_TORN : WAL_DAMAGED));
            assert_quietly(wal.valid_size == valid_size_within(&whole, at));
            bytes[at] ^= (uint8_t)flip;
            free(wal.entries);
        }
    free(bytes);
}

TEST(zeros_before_a_valid_record_are_reported_as_damage)
{
    struct example whole = build_example_wal();
    struct wal wal;
    memset(whole.file.data + whole.ends[2], 0, whole.ends[3] - whole.ends[2]);
    ck_assert_int_eq(wal_decode(whole.file.data, whole.file.size, &wal), WAL_DAMAGED);
    ck_assert_uint_eq(wal.valid_size, whole.ends[2]);
    free(wal.entries);
    free(whole.file.data);
}

TEST(entries_that_leave_a_gap_in_the_log_are_reported_as_damage)
{
    struct example whole = build_example_wal();
    struct wal wal;
    wal_encode(&whole.file,
               &(struct raft_write){.term = 2, .from = 4, .entries = later, .entry_count = 1});
    ck_assert_int_eq(wal_decode(whole.file.data, whole.file.size, &wal), WAL_DAMAGED);
    ck_assert_uint_eq(wal.valid_size, whole.ends[countof(writes)]);
    free(wal.entries);
    free(whole.file.data);
}
