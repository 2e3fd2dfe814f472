#include "sim/live/member/io/storage.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/stopwatch.h"

/* This function and the next two return false with errno set on failure. */

static bool read_all(int file, struct bytes *into)
{
    uint8_t block[65536];
    ssize_t count;
    while ((count = read(file, block, sizeof block)) > 0)
        bytes_add(into, block, (size_t)count);
    return count == 0;
}

static bool append_durably(int file, const struct bytes *bytes)
{
    return write_all(file, bytes->data, bytes->size) && fdatasync(file) == 0;
}

/* Syncs the folder that contains `path`: a new file's name is durable only after that. */
static bool sync_folder_of(const char *path)
{
    char *copy = copy_text(path);
    int folder = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    free(copy);
    if (folder < 0)
        return false;
    bool synced = fsync(folder) == 0;
    close(folder);
    return synced;
}

static bool set_file_error(struct error *error, const char *verb, const char *path, int reason)
{
    return refuse(error, "cannot %s %s: %s", verb, path, strerror(reason));
}

/* Decodes the file, cuts off a torn tail, and initialises a new file. Syncs the file even if
 * nothing changed. The writes of a killed process may be only in the page cache, and the node is
 * about to treat them as durable. */
static bool recover_log_file(struct storage *storage, struct bytes *contents,
                             const struct raft_write *first, struct wal *wal, struct error *error)
{
    const struct bytes nothing = {0};
    if (wal_decode(contents->data, contents->size, wal) == WAL_DAMAGED)
        return refuse(error, "%s is damaged at byte %zu: restore it, or replace this node",
                      storage->path, wal->valid_size);
    bool is_new = wal->valid_size == 0;
    if (ftruncate(storage->file, (off_t)wal->valid_size) < 0)
        return set_file_error(error, "cut", storage->path, errno);
    if (is_new) {
        contents->size = 0;
        wal_encode_header(contents);
        wal_encode(contents, first);
        must(wal_decode(contents->data, contents->size, wal) == WAL_WHOLE);
    }
    return (append_durably(storage->file, is_new ? contents : &nothing) &&
            sync_folder_of(storage->path)) ||
           set_file_error(error, "write", storage->path, errno);
}

bool storage_open(struct storage *storage, const struct raft_write *first, struct wal *wal,
                  struct error *error)
{
    struct bytes contents = {0};
    storage->file = open(storage->path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    bool opened = storage->file >= 0 && read_all(storage->file, &contents)
                      ? recover_log_file(storage, &contents, first, wal, error)
                      : set_file_error(error, "read", storage->path, errno);
    free(contents.data);
    return opened;
}

/* Buffers the write in memory. It reaches the file at the next storage_sync. */
void storage_append(struct storage *storage, const struct raft_write *write)
{
    wal_encode(&storage->collected, write);
    storage->collected_ticket = write->ticket;
}

bool storage_can_sync(const struct storage *storage)
{
    return storage->collected.size > 0 && !storage->syncing;
}

/* Appends the batch to the file and syncs it, then sleeps until `storage->until_ns`. Stores any
 * errno value in `storage->failure`. */
static void sync_batch(uv_work_t *work)
{
    struct storage *storage = work->data;
    const struct timespec until = {.tv_sec = (time_t)(storage->until_ns / NS_PER_S),
                                   .tv_nsec = (long)(storage->until_ns % NS_PER_S)};
    storage->failure = append_durably(storage->file, &storage->batch) ? 0 : errno;
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL) == EINTR)
        ;
}

static void on_batch_synced(uv_work_t *work, int status)
{
    struct storage *storage = work->data;
    struct error error;
    must(status == 0);
    storage->syncing = false;
    if (storage->failure)
        set_file_error(&error, "write", storage->path, storage->failure);
    storage->synced(storage->context, storage->batch_ticket, storage->failure ? &error : NULL);
}

void storage_sync(struct storage *storage, uv_loop_t *loop, uint64_t least_ns)
{
    struct bytes spare = {.data = storage->batch.data, .room = storage->batch.room};
    must(storage_can_sync(storage));
    storage->batch = storage->collected;
    storage->batch_ticket = storage->collected_ticket;
    storage->collected = spare;
    storage->syncing = true;
    storage->until_ns = wall_ns() + least_ns;
    storage->work.data = storage;
    if (loop) {
        must(uv_queue_work(loop, &storage->work, sync_batch, on_batch_synced) == 0);
        return;
    }
    sync_batch(&storage->work);
    on_batch_synced(&storage->work, 0);
}
