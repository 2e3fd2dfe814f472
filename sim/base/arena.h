/* Memory for many small things that end together, such as the state of each partition.
 *
 * Taking it costs a few instructions, neighbours stay side by side, and large blocks lie in huge
 * pages, so the processor need not look up an address for each partition. */
#ifndef SIM_BASE_ARENA_H
#define SIM_BASE_ARENA_H

#include "sim/base/base.h"

/* {0} is empty. */
struct arena {
    unsigned char *next; /* `left` bytes are free from here on */
    size_t left;
    struct arena_block *blocks; /* the latest first */
};

/* The slow path of arena_take: begins a block that has so many bytes. */
void arena_grow(struct arena *arena, size_t bytes);

/* Zeroed memory, as from allocate, which lasts until the arena is closed. */
static inline void *arena_take(struct arena *arena, size_t count, size_t size)
{
    size_t bytes = (count * size + 7) / 8 * 8;
    if (__builtin_expect(bytes >= arena->left, 0))
        arena_grow(arena, bytes);
    arena->next += bytes;
    arena->left -= bytes;
    return arena->next - bytes;
}

/* As make_room. What an array has outgrown is not used again. */
void *arena_room(struct arena *arena, void *array, size_t *room, size_t need, size_t size);

void arena_close(struct arena *arena);

#endif
