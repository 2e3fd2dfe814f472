/* A compressed array for data that grows with simulated time, such as one row per command, client
 * call or Kafka record.
 *
 * Old rows cannot simply be dropped: a wiped replica fetches its log from the beginning, and a
 * paused node may handle a call hours later. So the latest rows are a plain array, and older rows
 * are compressed in pages. Fields that no reader needs any more are erased first. The other fields
 * mostly repeat or count up, so a page of 1,024 rows takes some tens of bytes. A page is unpacked
 * on access, so compression never changes a result. */
#ifndef SIM_BASE_PACKED_H
#define SIM_BASE_PACKED_H

#include <string.h>

#include "sim/base/arena.h"

enum {
    /* The initial capacity in rows is small, because each of thousands of partitions has several
     * arrays. */
    PACKED_FIRST = 4,
    PACKED_PAGE = 1024,             /* rows per page; each page is compressed on its own */
    PACKED_RECENT = 4 * PACKED_PAGE /* no row is compressed until the array has this many */
};

/* Describes the rows of an array. All calls on one array must pass the same type. */
struct row_type {
    size_t size; /* bytes per row; a multiple of 4 */
    /* Optional: clears the fields that are no longer needed, before a page is packed. */
    void (*erase)(void *rows);
    /* Optional: recomputes the erased fields after a page is unpacked. */
    void (*restore)(void *rows);
};

/* A zeroed struct is an empty array. */
struct packed {
    uint64_t count;
    uint64_t first;        /* rows from this one on are in `recent`; a multiple of PACKED_PAGE */
    unsigned char *recent; /* the unpacked latest rows, with capacity `room` */
    size_t room;
    struct packed_pages *pages; /* the rows before `first` */
    uint32_t min_unpacked;      /* minimum number of latest rows that stay unpacked */
    bool keeps_all;             /* no row is ever erased or packed */
    bool is_in_arena;           /* `recent` is an arena's memory, so it must not be freed */
};

/* Slow paths: packed_at calls packed_access_compressed_row to read a compressed row, and packed_add
 * calls packed_make_room when `recent` is full. */
void *packed_access_compressed_row(const struct packed *array, const struct row_type *type,
                                   uint64_t index);
void packed_make_room(struct packed *array, const struct row_type *type);

/* Returns an empty array whose first rows are allocated in the arena, which must outlive it. */
static inline struct packed packed_in_arena(struct arena *arena, const struct row_type *type)
{
    return (struct packed){.recent = arena_alloc(arena, PACKED_FIRST, type->size),
                           .room = PACKED_FIRST,
                           .is_in_arena = true};
}

/* Returns the row at `index`, which must be below `count`. The pointer is valid until the array
 * grows or is cut, or until three other rows have been accessed. */
static inline void *packed_at(const struct packed *array, const struct row_type *type,
                              uint64_t index)
{
    if (__builtin_expect(index < array->first, 0))
        return packed_access_compressed_row(array, type, index);
    return array->recent + (size_t)(index - array->first) * type->size;
}

/* Appends a row of zeros, and returns it. */
static inline void *packed_add(struct packed *array, const struct row_type *type)
{
    if (__builtin_expect(array->count - array->first == array->room, 0))
        packed_make_room(array, type);
    return memset(packed_at(array, type, array->count++), 0, type->size);
}

/* Returns the row at `index` like packed_at, but first appends zeroed rows until that row
 * exists. */
static inline void *packed_at_or_grow(struct packed *array, const struct row_type *type,
                                      uint64_t index)
{
    while (array->count <= index)
        packed_add(array, type);
    return packed_at(array, type, index);
}

/* Returns the address where the next row will be written, or NULL if no memory is reserved yet. */
static inline const void *packed_next_row_address(const struct packed *array,
                                                  const struct row_type *type)
{
    return array->recent ? array->recent + (size_t)(array->count - array->first) * type->size
                         : NULL;
}

/* Truncates the array to its first `count` rows. */
void packed_truncate(struct packed *array, const struct row_type *type, uint64_t count);
/* Removes all rows. Frees the compressed pages, but keeps the buffer for uncompressed rows. */
void packed_clear(struct packed *array);
void packed_close(struct packed *array);

#endif
