#include "sim/base/arena.h"

#include <string.h>

#include "sim/base/system.h"

enum { BLOCK_MIN = 4096, HUGE_PAGE = 2 << 20, CACHE_LINE = 64 };

struct arena_block {
    struct arena_block *next;
    size_t bytes;
};

static unsigned char *align_up(void *address, size_t alignment)
{
    return (unsigned char *)address + -(uintptr_t)address % alignment;
}

void arena_grow(struct arena *arena, size_t bytes)
{
    /* Each block is at least twice as large as the previous one; pages that stay untouched cost
     * nothing. Under AddressSanitizer each object gets its own block, so that overruns are
     * detected. */
#ifdef __SANITIZE_ADDRESS__
    const size_t alignment = 1;
#else
    bytes = max_u64(bytes * 2, arena->blocks ? arena->blocks->bytes * 2 : BLOCK_MIN);
    const size_t alignment = bytes >= HUGE_PAGE ? HUGE_PAGE : CACHE_LINE;
#endif
    struct arena_block *block = allocate(1, sizeof *block + alignment - 1 + bytes);
    *block = (struct arena_block){arena->blocks, bytes};
    *arena = (struct arena){align_up(block + 1, alignment), bytes, block};
    if (alignment == HUGE_PAGE)
        system_prefer_huge_pages(arena->next, bytes / HUGE_PAGE * HUGE_PAGE);
}

void *arena_make_room(struct arena *arena, void *array, size_t *room, size_t need, size_t size)
{
    if (__builtin_expect(need <= *room, 1))
        return array;
    void *grown = arena_alloc(arena, need * 2, size);
    if (*room > 0)
        memcpy(grown, array, *room * size);
    *room = need * 2;
    return grown;
}

void arena_close(struct arena *arena)
{
    for (struct arena_block *block = arena->blocks, *next; block; block = next) {
        next = block->next;
        deallocate(block);
    }
    *arena = (struct arena){0};
}
