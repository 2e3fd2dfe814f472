/* Manages the file of a node's write-ahead log. Writes collect in memory; one sync then makes them
 * all durable (group commit). */
#ifndef SIM_LIVE_MEMBER_IO_STORAGE_H
#define SIM_LIVE_MEMBER_IO_STORAGE_H

#include <uv.h>

#include "sim/live/member/wal.h"

struct storage {
    const char *path;
    int file;
    struct bytes collected, batch; /* writes that wait for a sync, and those being synced */
    /* A ticket is the sequence number of a write. These are the tickets of the last write in
     * `collected` and in `batch`. */
    uint64_t collected_ticket, batch_ticket;
    bool syncing;      /* while true, the sync thread owns `batch` and the next two fields */
    uint64_t until_ns; /* the earliest time at which the current sync may end */
    int failure;       /* errno, or 0 */
    uv_work_t work;
    void *context;
    /* Called when a sync ends. If `error` is NULL, all writes up to sequence number `ticket` are
     * durable. If `error` is set, the node must exit: after a failed sync, the kernel may drop the
     * data and let the next sync succeed. */
    void (*synced)(void *context, uint64_t ticket, const struct error *error);
};

/* Reads the file at `storage->path` into `wal` and cuts a torn tail. A new file gets `first` as its
 * first record. The caller sets `path`, `context` and `synced`, and zeroes the rest. */
bool storage_open(struct storage *storage, const struct raft_write *first, struct wal *wal,
                  struct error *error);
void storage_append(struct storage *storage, const struct raft_write *write);
/* Returns true if writes are waiting and no sync is in progress. */
bool storage_can_sync(const struct storage *storage);
/* Syncs the waiting writes on a worker thread of `loop`, or on this thread if `loop` is NULL, then
 * calls `storage->synced`. The sync takes at least `least_ns`, so that a fast disk can stand in for
 * a slow one. */
void storage_sync(struct storage *storage, uv_loop_t *loop, uint64_t least_ns);

#endif
