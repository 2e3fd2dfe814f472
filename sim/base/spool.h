/* Lists of numbers that grow without taking memory: full blocks go to a temporary file. */
#ifndef SIM_BASE_SPOOL_H
#define SIM_BASE_SPOOL_H

#include <stdio.h>

#include "sim/base/base.h"

/* The file that many spools share; {0} has none yet. If it cannot be made or written, blocks stay
 * in memory. */
struct spool_file {
    FILE *stream;
    uint64_t size;
    bool failed;
};

/* {0} is an empty list. */
struct spool {
    double *items; /* the newest numbers, which are in no block yet */
    size_t count, room;
    struct spool_block *blocks;
    size_t block_count, block_room;
};

/* For spool_add: makes room for one more number. */
void spool_make_room(struct spool *spool, struct spool_file *file);

static inline void spool_add(struct spool *spool, struct spool_file *file, double number)
{
    if (spool->count == spool->room)
        spool_make_room(spool, file);
    spool->items[spool->count++] = number;
}

size_t spool_count(const struct spool *spool);
/* Copies all numbers, in the order in which they were added; `into` has room for spool_count. */
void spool_read(const struct spool *spool, const struct spool_file *file, double *into);
void spool_close(struct spool *spool);
void spool_file_close(struct spool_file *file);

#endif
