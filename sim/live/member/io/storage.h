/* The file of a node's write-ahead log. Writes collect in memory; one sync then makes them all
 * durable (group commit). */
#ifndef SIM_LIVE_MEMBER_IO_STORAGE_H
#define SIM_LIVE_MEMBER_IO_STORAGE_H

#include <uv.h>

#include "sim/live/member/wal.h"

struct storage {
    const char *path;
    int file;
    struct bytes collected, batch;           /* not synced yet; of the sync in progress */
    uint64_t collected_ticket, batch_ticket; /* of the last write in each */
    bool syncing; /* the thread that syncs owns `batch` and the next two fields */
    uint64_t until_ns;
    int failure; /* errno, or 0 */
    uv_work_t work;
    void *context;
    /* All writes up to `ticket` are durable; or else `error` is not NULL, and the node must exit:
     * after a failed sync the kernel may drop the data and let the next one succeed. */
    void (*synced)(void *context, uint64_t ticket, const struct error *error);
};

/* Reads the file at `storage->path` into `wal` and cuts a torn tail. A new file gets `first` as its
 * first record. The caller sets `path`, `context` and `synced`, and zeroes the rest. */
bool storage_open(struct storage *storage, const struct raft_write *first, struct wal *wal,
                  struct error *error);
void storage_append(struct storage *storage, const struct raft_write *write);
/* Writes have collected, and no sync is in progress. */
bool storage_can_sync(const struct storage *storage);
/* Syncs them on a thread of `loop`; NULL: on this thread. It takes at least `least_ns`, so that a
 * fast disk can stand in for a slow one. */
void storage_sync(struct storage *storage, uv_loop_t *loop, uint64_t least_ns);

#endif
