/* Allocates memory, and can record which blocks belong together, so that their contents can be
 * saved and later brought back at the same addresses. That is how a rerun branches from its run.
 * The blocks themselves come from the C library. */
#ifndef RAFT_HEAP_H
#define RAFT_HEAP_H

#include <stddef.h>

/* Zeroed memory, never NULL: without memory the program ends with status 70. */
void *allocate(size_t count, size_t size);
/* The same without zeroing, for large arrays that are filled at once. */
void *allocate_unset(size_t count, size_t size);
/* Like realloc and free. Code that may run while a heap is in use must call these instead. */
void *reallocate(void *memory, size_t count, size_t size);
void deallocate(void *memory);

/* ---- heaps ---- */

/* The set of blocks that were allocated while it was in use. */
struct heap;

struct heap *heap_new(void);
/* A branch's blocks are freed with it. The blocks of any other heap become ordinary memory. */
void heap_free(struct heap *heap);
/* Makes new blocks belong to `heap`, or to none if that is NULL. Returns the previous heap. */
struct heap *heap_use(struct heap *heap);
struct heap *heap_in_use(void);
/* Returns the heap to use for memory that this block will point to, or NULL. A cache needs this if
 * it may be filled from outside its heap. */
struct heap *heap_of(const void *memory);
size_t heap_size(const struct heap *heap);

#define IN_HEAP(chosen, ...)                                                                       \
    do {                                                                                           \
        struct heap *previous_heap = heap_use(chosen);                                             \
        __VA_ARGS__;                                                                               \
        heap_use(previous_heap);                                                                   \
    } while (0)

/* ---- images and branches ---- */

/* The contents of a heap's blocks at one moment. Free it with heap_image_free. */
struct heap_image;

/* A saved block keeps its address, even if it is deallocated, until heap_forget_images. */
struct heap_image *heap_save(struct heap *heap);
void heap_image_free(struct heap_image *image);
/* Frees the blocks that only images kept. Afterwards those images must not be used. */
void heap_forget_images(struct heap *heap);

/* Returns a heap that continues from the image. It shares the saved blocks with the original. */
struct heap *heap_branch(const struct heap_image *image);
/* Exchanges the contents of the shared blocks: the first call brings the branch in, and the next
 * brings the original back. The branch must be in use exactly between the two. */
void heap_swap(struct heap *branch);

#endif
