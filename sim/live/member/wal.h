/* The write-ahead log: term, vote, commit index and entries as records that are only ever appended
 * (docs/internals.md has the format). No I/O here. */
#ifndef SIM_LIVE_MEMBER_WAL_H
#define SIM_LIVE_MEMBER_WAL_H

#include "raft/raft.h"
#include "sim/base/workers.h"

/* What the records add up to. The owner frees `entries`. */
struct wal {
    struct raft_durable durable; /* its entries are those below */
    struct raft_entry *entries;
    size_t entry_room;
    size_t sound; /* bytes up to the end of the last good record; 0: not even the file's header */
};

enum wal_status {
    WAL_WHOLE,
    WAL_TORN,    /* a crash interrupted the last write: cut the file to `sound` bytes */
    WAL_DAMAGED, /* what begins at `sound` was written whole, and has changed since */
};

/* A file begins with this. */
void wal_encode_header(struct bytes *out);
void wal_encode(struct bytes *out, const struct raft_write *write);
enum wal_status wal_decode(const uint8_t *bytes, size_t size, struct wal *wal);

#endif
