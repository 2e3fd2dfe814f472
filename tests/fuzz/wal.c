/* Fuzzes the decoder of the write-ahead log. It must never read out of bounds. The decoder reports
 * how many bytes of a file are valid. After truncation to that size, the file must hold the same
 * entries, and a record that is appended to it must be readable. */
#include <stdlib.h>
#include <string.h>

#include "sim/live/member/wal.h"
#include "tests/fuzz/checksum.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Sizes in bytes: the file header, the fixed fields of a WAL record, and one log entry. */
enum { HEADER = 8, FIELDS = 32, ENTRY = 16 };

/* Decodes the bytes as a write-ahead log, and appends a record to its valid part. Checks that the
 * result decodes to the same entries plus the new one. */
static void check_decode_and_append(const uint8_t *bytes, size_t size)
{
    struct wal wal, again;
    struct bytes file = {0};
    const struct raft_durable *found = &wal.durable;
    enum wal_status status = wal_decode(bytes, size, &wal);
    must(wal.valid_size <= size &&
         (size == 0 || (status == WAL_WHOLE) == (wal.valid_size == size)));
    bytes_add(&file, bytes, wal.valid_size);
    if (wal.valid_size == 0)
        wal_encode_header(&file);
    wal_encode(&file, &(struct raft_write){.term = found->term,
                                           .from = found->count + 1,
                                           .entries = &(struct raft_entry){.id = 42},
                                           .entry_count = 1});
    must(wal_decode(file.data, file.size, &again) == WAL_WHOLE);
    must(again.durable.count == found->count + 1 && again.entries[found->count].id == 42);
    must(found->count == 0 || memcmp(again.entries, found->entries, found->count * ENTRY) == 0);
    free(wal.entries);
    free(again.entries);
    free(file.data);
}

/* Checks the input as a write-ahead log, both unchanged and with repaired checksums. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint8_t *fixed = memcpy(allocate(size, 1), data, size);
    for (uint64_t at = HEADER; fix_checksum(fixed, size, at, FIELDS);) {
        const uint8_t *field = fixed + at + FIELDS - 4;
        uint64_t entries = (uint64_t)read_be32(&field) * ENTRY;
        fix_checksum(fixed, size, at + FIELDS + 4, entries);
        at += FIELDS + 4 + entries + 5;
    }
    check_decode_and_append(data, size);
    check_decode_and_append(fixed, size);
    free(fixed);
    return 0;
}
