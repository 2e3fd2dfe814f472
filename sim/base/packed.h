/* An array that grows with simulated time: a row for each command, call or record of a run.
 *
 * Old rows cannot simply be dropped, because a wiped replica fetches its log from the beginning and
 * a paused node may take up a call hours later. So the latest rows are a plain array, and older
 * ones are packed in pages. What no reader needs any more is erased first; the rest mostly repeats
 * or counts up, and then a page of 1,024 rows takes some tens of bytes. A page is unpacked when one
 * of its rows is asked for, so no result depends on what is packed. */
#ifndef SIM_BASE_PACKED_H
#define SIM_BASE_PACKED_H

#include <string.h>

#include "sim/base/arena.h"

enum {
    PACKED_FIRST = 4, /* rows; few, because each of thousands of partitions has several arrays */
    PACKED_PAGE = 1024,
    PACKED_RECENT = 4 * PACKED_PAGE
};

/* All calls on one array take the same type. */
struct row_type {
    size_t size; /* a multiple of 4 */
    /* Erases what is not needed again from the rows of a page, before it is packed; or NULL. */
    void (*erase)(void *rows);
    /* Calculates erased members again, after a page is unpacked; or NULL. */
    void (*restore)(void *rows);
};

/* {0} is empty. */
struct packed {
    uint64_t count;
    uint64_t first;        /* rows from this one on are in `recent`; a multiple of PACKED_PAGE */
    unsigned char *recent; /* room for `room` rows */
    size_t room;
    struct packed_pages *pages; /* the rows before `first` */
    uint32_t at_hand;           /* at least so many of the latest rows are not packed */
    bool keeps_all;             /* no row is ever erased or packed */
    bool lent;                  /* `recent` belongs to an arena */
};

/* The slow paths of the functions below. */
void *packed_old_row(const struct packed *array, const struct row_type *type, uint64_t index);
void packed_make_room(struct packed *array, const struct row_type *type);

/* An empty array whose first rows lie in the arena, which must outlast it. */
static inline struct packed packed_in(struct arena *arena, const struct row_type *type)
{
    return (struct packed){
        .recent = arena_take(arena, PACKED_FIRST, type->size), .room = PACKED_FIRST, .lent = true};
}

/* A row below `count`. The pointer is good until the array grows or is cut, or until three other
 * rows of it have been asked for. */
static inline void *packed_at(const struct packed *array, const struct row_type *type,
                              uint64_t index)
{
    if (__builtin_expect(index < array->first, 0))
        return packed_old_row(array, type, index);
    return array->recent + (size_t)(index - array->first) * type->size;
}

/* Appends a row of zeros. */
static inline void *packed_add(struct packed *array, const struct row_type *type)
{
    if (__builtin_expect(array->count - array->first == array->room, 0))
        packed_make_room(array, type);
    return memset(packed_at(array, type, array->count++), 0, type->size);
}

/* As packed_at, but the array first grows by rows of zeros until it has this one. */
static inline void *packed_reach(struct packed *array, const struct row_type *type, uint64_t index)
{
    while (array->count <= index)
        packed_add(array, type);
    return packed_at(array, type, index);
}

/* Where the next row will be written, or NULL if no memory is reserved yet. */
static inline const void *packed_next(const struct packed *array, const struct row_type *type)
{
    return array->recent ? array->recent + (size_t)(array->count - array->first) * type->size
                         : NULL;
}

/* Keeps the first `count` rows. */
void packed_cut(struct packed *array, const struct row_type *type, uint64_t count);
/* Drops all rows, and keeps the memory of the recent ones. */
void packed_clear(struct packed *array);
void packed_close(struct packed *array);

#endif
