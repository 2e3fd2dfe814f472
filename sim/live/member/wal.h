/* The write-ahead log: term, vote, commit index and entries as records that are only ever appended.
 * This does no I/O. The file begins with "raftwal1", and each write that Raft requests adds one
 * record:
 *
 *   bytes    field
 *   8, 4, 8  term, vote, commit index
 *   8        log index of this record's first entry. The record's entries replace the log from
 *            that index on. 0 means that the record does not change the log's entries.
 *   4        number of entries
 *   4        checksum of the fields above
 *   16 each  entries
 *   4        checksum of the entries
 *   1        a newline, so that no record ends in a zero
 *
 * A file that ends inside a record, or in zeros, is torn. Any other wrong byte counts as damage,
 * even in the last record, because the node may have acknowledged that record.
 *
 * A disk that loses the end of a synced file looks like a crash; no format can tell the two apart.
 * A power failure that keeps a later block of one sync and loses an earlier one looks like damage,
 * and stops the node. */
#ifndef SIM_LIVE_MEMBER_WAL_H
#define SIM_LIVE_MEMBER_WAL_H

#include "raft/raft.h"
#include "sim/base/workers.h"

/* The state that results from replaying the records. The owner frees `entries`. */
struct wal {
    struct raft_durable durable; /* its `entries` points to the array below */
    struct raft_entry *entries;
    size_t entry_room;
    size_t valid_size; /* bytes up to the end of the last valid record; 0 without a valid header */
};

enum wal_status {
    WAL_WHOLE,
    WAL_TORN,    /* a crash interrupted the last write: truncate the file to `valid_size` */
    WAL_DAMAGED, /* the record at `valid_size` was written completely, but has changed since */
};

/* Appends the header with which every log file begins. */
void wal_encode_header(struct bytes *out);
void wal_encode(struct bytes *out, const struct raft_write *write);
enum wal_status wal_decode(const uint8_t *bytes, size_t size, struct wal *wal);

#endif
