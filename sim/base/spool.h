/* Stores long lists of numbers in little memory, by writing full blocks to a temporary file. */
#ifndef SIM_BASE_SPOOL_H
#define SIM_BASE_SPOOL_H

#include <stdio.h>

#include "sim/base/base.h"

/* The temporary file that several spools share. Start with a zeroed struct; the file is created on
 * first use. If it cannot be created or written, blocks stay in memory. */
struct spool_file {
    FILE *stream;
    uint64_t size;
    bool failed;
};

/* A zeroed struct is an empty list. */
struct spool {
    double *items; /* the newest numbers, which are in no block yet */
    size_t count, room;
    struct spool_block *blocks;
    size_t block_count, block_room;
};

/* Slow path of spool_add: makes room for one more number. */
void spool_make_room(struct spool *spool, struct spool_file *file);

static inline void spool_add(struct spool *spool, struct spool_file *file, double number)
{
    if (spool->count == spool->room)
        spool_make_room(spool, file);
    spool->items[spool->count++] = number;
}

size_t spool_count(const struct spool *spool);
/* Copies all numbers in the order in which they were added. `into` must have room for spool_count
 * numbers. */
void spool_read(const struct spool *spool, const struct spool_file *file, double *into);
void spool_close(struct spool *spool);
void spool_file_close(struct spool_file *file);

#endif
