/* An arena allocator for many small objects that are freed together, such as the state of each
 * partition.
 *
 * An allocation costs a few instructions, consecutive objects are adjacent, and large blocks use
 * huge pages, which avoids a TLB miss for each partition. */
#ifndef SIM_BASE_ARENA_H
#define SIM_BASE_ARENA_H

#include "sim/base/base.h"

/* A zeroed struct is an empty arena. */
struct arena {
    unsigned char *next; /* first free byte; `left` bytes are free from here */
    size_t left;
    struct arena_block *blocks; /* linked list, newest block first */
};

/* Slow path of arena_alloc: starts a new block of at least `bytes` bytes. */
void arena_grow(struct arena *arena, size_t bytes);

/* Returns zeroed memory that stays valid until the arena is closed. */
static inline void *arena_alloc(struct arena *arena, size_t count, size_t size)
{
    size_t bytes = (count * size + 7) / 8 * 8;
    if (__builtin_expect(bytes >= arena->left, 0))
        arena_grow(arena, bytes);
    arena->next += bytes;
    arena->left -= bytes;
    return arena->next - bytes;
}

/* Returns an array with room for `need` elements of `size` bytes: `array` itself, or a larger copy
 * in the arena. The old array's memory is not reused. */
void *arena_make_room(struct arena *arena, void *array, size_t *room, size_t need, size_t size);

void arena_close(struct arena *arena);

#endif
