#include "sim/live/member/wal.h"

#include <string.h>

#include "sim/live/member/encoding.h"

/* The digit is the version of the format. */
static const char header[] = "raftwal1";

enum { HEADER = sizeof header - 1, FIELDS = 32, CHECKSUM = 4, ENTRY = 16, END_MARK = '\n' };

void wal_encode_header(struct bytes *out)
{
    bytes_add(out, header, HEADER);
}

/* Appends one write-ahead log record: the write's term, vote, commit index and entries. */
void wal_encode(struct bytes *out, const struct raft_write *write)
{
    size_t start = out->size;
    must(write->snapshot == NULL);
    put_u64(out, write->term);
    put_u32(out, write->vote);
    put_u64(out, write->commit);
    put_u64(out, write->from);
    put_u32(out, write->entry_count);
    put_checksum(out, start);
    for (uint32_t i = 0; i < write->entry_count; i++) {
        put_u64(out, write->entries[i].term);
        put_u64(out, write->entries[i].id);
    }
    put_checksum(out, start + FIELDS + CHECKSUM);
    bytes_add(out, &(uint8_t){END_MARK}, 1);
}

static void replay_write(struct wal *wal, const struct raft_write *write, const uint8_t *entries)
{
    struct raft_durable *durable = &wal->durable;
    durable->term = write->term;
    durable->vote = write->vote;
    durable->commit = write->commit;
    if (write->from == 0)
        return;
    size_t kept = (size_t)write->from - 1, count = kept + write->entry_count;
    wal->entries = make_room(wal->entries, &wal->entry_room, count, sizeof *wal->entries);
    for (size_t i = kept; i < count; i++) {
        wal->entries[i].term = read_be64(&entries);
        wal->entries[i].id = read_be64(&entries);
    }
    durable->entries = wal->entries;
    durable->count = count;
}

/* Decodes one record and applies it to `wal`. `size` is the number of bytes from the record to the
 * end of the file. */
static enum wal_status decode_record(const uint8_t *record, size_t size, struct wal *wal)
{
    const uint8_t *at = record;
    struct raft_write write = {0};
    if (size < FIELDS + CHECKSUM)
        return WAL_TORN;
    /* The fixed fields have their own checksum. Otherwise a damaged entry count could point past
     * the end of the file. That would look like a torn write, and all later records would be cut
     * off. */
    if (!checksum_matches(record, FIELDS))
        return WAL_DAMAGED;
    write.term = read_be64(&at);
    write.vote = read_be32(&at);
    write.commit = read_be64(&at);
    write.from = read_be64(&at);
    write.entry_count = read_be32(&at);
    if (write.from > wal->durable.count + 1 || (write.from == 0 && write.entry_count > 0))
        return WAL_DAMAGED;
    uint64_t length = FIELDS + CHECKSUM + (uint64_t)write.entry_count * ENTRY + CHECKSUM + 1;
    if (size < length)
        return WAL_TORN;
    const uint8_t *entries = at + CHECKSUM;
    if (!checksum_matches(entries, (size_t)write.entry_count * ENTRY) ||
        record[length - 1] != END_MARK)
        return WAL_DAMAGED;
    replay_write(wal, &write, entries);
    wal->valid_size += (size_t)length;
    return WAL_WHOLE;
}

/* Rebuilds the durable Raft state in `wal` by replaying a write-ahead log, up to the first torn or
 * damaged record. `wal->valid_size` gets the size of the valid part. */
enum wal_status wal_decode(const uint8_t *bytes, size_t size, struct wal *wal)
{
    *wal = (struct wal){.durable = {.first = 1}};
    /* Ignore trailing zeros: after a power failure, a file may be longer than what was written. A
     * complete record ends in END_MARK, so none of its bytes are skipped. */
    size_t written = size;
    while (written > 0 && bytes[written - 1] == 0)
        written--;
    if (written > 0 && memcmp(bytes, header, written < HEADER ? written : HEADER) != 0)
        return WAL_DAMAGED;
    if (written < HEADER)
        return WAL_TORN;
    wal->valid_size = HEADER;
    while (wal->valid_size < written) {
        enum wal_status status =
            decode_record(bytes + wal->valid_size, written - wal->valid_size, wal);
        if (status != WAL_WHOLE)
            return status;
    }
    return written < size ? WAL_TORN : WAL_WHOLE;
}
