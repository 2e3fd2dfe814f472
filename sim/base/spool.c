#include "sim/base/spool.h"

#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "sim/base/temporary.h"

enum { BLOCK_ITEMS = 2048, BLOCK_SIZE = BLOCK_ITEMS * sizeof(double) };

struct spool_block {
    enum { BLOCK_CONSTANT, BLOCK_IN_FILE, BLOCK_IN_MEMORY } kind;
    union {
        double constant; /* the value of every item; most metrics are nearly always 0 */
        uint64_t offset;
        double *items;
    };
};

/* Checks the file size limit (`ulimit -f`), because a write beyond it would kill the process. */
static bool is_within_file_size_limit(uint64_t size)
{
    struct rlimit limit;
    return getrlimit(RLIMIT_FSIZE, &limit) == 0 && size <= limit.rlim_cur;
}

/* Writes a block at the end of the temporary file, which it creates on first use. Returns false if
 * this or an earlier write failed. The caller advances file->size. */
static bool write_block(struct spool_file *file, const double *items)
{
    if (!file->stream && !file->failed)
        file->stream = open_temporary();
    file->failed = file->failed || !file->stream ||
                   !is_within_file_size_limit(file->size + BLOCK_SIZE) ||
                   pwrite(fileno(file->stream), items, BLOCK_SIZE, (off_t)file->size) != BLOCK_SIZE;
    return !file->failed;
}

static bool are_all_values_equal(const void *block)
{
    return memcmp(block, (const char *)block + sizeof(double), BLOCK_SIZE - sizeof(double)) == 0;
}

void spool_make_room(struct spool *spool, struct spool_file *file)
{
    if (spool->room < BLOCK_ITEMS) { /* a few runs need little room */
        spool->items = make_room(spool->items, &spool->room, spool->room + 1, sizeof(double));
        spool->room = (size_t)min_u64(spool->room, BLOCK_ITEMS);
        return;
    }
    struct spool_block block;
    if (are_all_values_equal(spool->items)) {
        block = (struct spool_block){BLOCK_CONSTANT, .constant = spool->items[0]};
    } else if (write_block(file, spool->items)) {
        block = (struct spool_block){BLOCK_IN_FILE, .offset = file->size};
        file->size += BLOCK_SIZE;
    } else {
        block = (struct spool_block){BLOCK_IN_MEMORY, .items = spool->items};
        spool->items = allocate(BLOCK_ITEMS, sizeof(double));
    }
    spool->blocks =
        make_room(spool->blocks, &spool->block_room, spool->block_count + 1, sizeof block);
    spool->blocks[spool->block_count++] = block;
    spool->count = 0;
}

/* Returns how many numbers the list holds, including those in the temporary file. */
size_t spool_count(const struct spool *spool)
{
    return spool->block_count * BLOCK_ITEMS + spool->count;
}

static void read_block(const struct spool_block *block, const struct spool_file *file, double *into)
{
    if (block->kind == BLOCK_CONSTANT) {
        double constant = block->constant;
        for (size_t i = 0; i < BLOCK_ITEMS; i++)
            into[i] = constant;
    } else if (block->kind == BLOCK_IN_MEMORY) {
        memcpy(into, block->items, BLOCK_SIZE);
    } else {
        ssize_t got = pread(fileno(file->stream), into, BLOCK_SIZE, (off_t)block->offset);
        must(got == BLOCK_SIZE);
    }
}

void spool_read(const struct spool *spool, const struct spool_file *file, double *into)
{
    for (size_t i = 0; i < spool->block_count; i++, into += BLOCK_ITEMS)
        read_block(&spool->blocks[i], file, into);
    if (spool->count > 0)
        memcpy(into, spool->items, spool->count * sizeof *into);
}

void spool_close(struct spool *spool)
{
    for (size_t i = 0; i < spool->block_count; i++)
        if (spool->blocks[i].kind == BLOCK_IN_MEMORY)
            deallocate(spool->blocks[i].items);
    deallocate(spool->blocks);
    deallocate(spool->items);
    *spool = (struct spool){0};
}

void spool_file_close(struct spool_file *file)
{
    if (file->stream)
        fclose(file->stream);
    *file = (struct spool_file){0};
}
