#include "raft/heap.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "raft/minmax.h"
#include "raft/must.h"

enum { SWAPPED_AT_ONCE = 16 }; /* bytes that fit in a register */

struct block {
    void *memory;
    size_t size;
    struct heap *heap;
    struct block *next, **link; /* in its heap */
    struct block *next_in_bucket;
    bool is_saved;   /* an image has it */
    bool is_retired; /* it was deallocated since */
};

struct heap {
    struct block *blocks;
    size_t size, count;        /* without the retired blocks */
    struct heap_image *shared; /* of a branch: the contents that are not in place */
};

struct heap_image {
    struct heap *origin; /* keeps all its blocks */
    size_t size, count;  /* of the whole image, and of its places */
    struct place {
        void *memory;
        size_t size;
    } places[]; /* followed by their contents */
};

/* Like malloc's own state this is global, so that no function needs a parameter for it, and it
 * cannot affect a result. raftsim has one thread. */
static struct {
    struct heap *in_use;
    /* The blocks of all heaps, by address. With tsearch, this took 5 % of a sweep. */
    struct block **buckets;
    size_t bucket_count, block_count;
} heaps;

static void *checked(void *memory)
{
    must(memory != NULL);
    return memory;
}

/* ---- the blocks of heaps ---- */

static struct block **bucket_of(const void *memory)
{
    uint64_t hash = (uint64_t)(uintptr_t)memory * UINT64_C(0x9e3779b97f4a7c15);
    return &heaps.buckets[(hash >> 32) & (heaps.bucket_count - 1)];
}

/* Returns the link to the block at this address, or else the end of its bucket. */
static struct block **link_to(const void *memory)
{
    struct block **link = bucket_of(memory);
    while (*link && (*link)->memory != memory)
        link = &(*link)->next_in_bucket;
    return link;
}

static struct block *find_block(const void *memory)
{
    return memory && heaps.block_count ? *link_to(memory) : NULL;
}

static void double_buckets(void)
{
    enum { FIRST_COUNT = 1024 };
    struct block **old = heaps.buckets;
    size_t old_count = heaps.bucket_count;
    heaps.bucket_count = old_count ? 2 * old_count : FIRST_COUNT;
    heaps.buckets = (struct block **)checked(calloc(heaps.bucket_count, sizeof(struct block *)));
    for (size_t i = 0; i < old_count; i++)
        for (struct block *block = old[i], *next; block; block = next) {
            next = block->next_in_bucket;
            block->next_in_bucket = NULL;
            *link_to(block->memory) = block;
        }
    free((void *)old);
}

static void *add_block(struct heap *heap, void *memory, size_t size)
{
    if (!heap)
        return memory;
    if (heaps.block_count++ == heaps.bucket_count)
        double_buckets();
    struct block **link = link_to(memory);
    must(!*link); /* fails if a heap's block was passed to `free` */
    struct block *block = *link = checked(malloc(sizeof *block));
    *block = (struct block){memory, size, heap, .next = heap->blocks, .link = &heap->blocks};
    if (block->next)
        block->next->link = &block->next;
    heap->blocks = block;
    heap->size += size;
    heap->count++;
    return memory;
}

static void retire_block(struct block *block)
{
    block->heap->size -= block->is_retired ? 0 : block->size;
    block->heap->count -= !block->is_retired;
    block->is_retired = true;
}

static void remove_block(struct block *block)
{
    retire_block(block);
    *block->link = block->next;
    if (block->next)
        block->next->link = block->link;
    *link_to(block->memory) = block->next_in_bucket;
    heaps.block_count--;
    free(block);
}

/* ---- allocation ---- */

static size_t total_size(size_t count, size_t size)
{
    bool fits = !size || count < SIZE_MAX / size;
    if (!fits)
        errno = ENOMEM; /* so that `must` says "out of memory" */
    must(fits);
    return count && size ? count * size : 1;
}

void *allocate(size_t count, size_t size)
{
    size_t total = total_size(count, size);
    return add_block(heaps.in_use, checked(calloc(1, total)), total);
}

void *allocate_unset(size_t count, size_t size)
{
    size_t total = total_size(count, size);
    return add_block(heaps.in_use, checked(malloc(total)), total);
}

static bool is_in_branch(void)
{
    return heaps.in_use && heaps.in_use->shared;
}

struct heap *heap_of(const void *memory)
{
    const struct block *block = find_block(memory);
    if (!block)
        return NULL;
    return is_in_branch() ? heaps.in_use : block->heap;
}

void *reallocate(void *memory, size_t count, size_t size)
{
    size_t total = total_size(count, size);
    struct block *block = find_block(memory);
    if (!block)
        return add_block(memory ? NULL : heaps.in_use, checked(realloc(memory, total)), total);
    struct heap *heap = heap_of(memory);
    if (!block->is_saved) {
        remove_block(block);
        return add_block(heap, checked(realloc(memory, total)), total);
    }
    void *moved = memcpy(checked(malloc(total)), memory, (size_t)min_u64(block->size, total));
    deallocate(memory);
    return add_block(heap, moved, total);
}

void deallocate(void *memory)
{
    struct block *block = find_block(memory);
    if (block && block->is_saved) {
        if (!is_in_branch())
            retire_block(block);
        return;
    }
    if (block)
        remove_block(block);
    free(memory);
}

/* ---- heaps ---- */

struct heap *heap_new(void)
{
    return checked(calloc(1, sizeof(struct heap)));
}

void heap_free(struct heap *heap)
{
    if (!heap)
        return;
    for (struct block *block = heap->blocks, *next; block; block = next) {
        void *unused = heap->shared || block->is_retired ? block->memory : NULL;
        next = block->next;
        remove_block(block);
        free(unused);
    }
    free(heap->shared);
    free(heap);
}

struct heap *heap_use(struct heap *heap)
{
    struct heap *previous = heaps.in_use;
    heaps.in_use = heap;
    return previous;
}

struct heap *heap_in_use(void)
{
    return heaps.in_use;
}

size_t heap_size(const struct heap *heap)
{
    return heap->size + (heap->shared ? heap->shared->size : 0);
}

/* ---- images and branches ---- */

/* Moves a branch's block to the original heap, because the image may outlive the branch. So a
 * branch can be saved only once. */
static void hand_over(struct block *block, struct heap *origin)
{
    const struct block moved = *block;
    remove_block(block);
    add_block(origin, moved.memory, moved.size);
    origin->blocks->is_saved = true;
    retire_block(origin->blocks);
}

struct heap_image *heap_save(struct heap *heap)
{
    const struct heap_image *shared = heap->shared;
    size_t size =
        (shared ? shared->size : sizeof *shared) + heap->count * sizeof(struct place) + heap->size;
    struct heap_image *image = checked(malloc(size));
    *image = (struct heap_image){shared ? shared->origin : heap, size, .count = 0};
    for (; shared && image->count < shared->count; image->count++)
        image->places[image->count] = shared->places[image->count];
    for (struct block *block = heap->blocks, *next; block; block = next) {
        next = block->next;
        if (!block->is_retired)
            image->places[image->count++] = (struct place){block->memory, block->size};
        block->is_saved = true;
        if (shared)
            hand_over(block, image->origin);
    }
    unsigned char *contents = (unsigned char *)&image->places[image->count];
    for (const struct place *place = image->places; place < image->places + image->count; place++) {
        memcpy(contents, place->memory, place->size);
        contents += place->size;
    }
    return image;
}

void heap_image_free(struct heap_image *image)
{
    free(image);
}

void heap_forget_images(struct heap *heap)
{
    for (struct block *block = heap->blocks, *next; block; block = next) {
        next = block->next;
        block->is_saved = false;
        if (block->is_retired)
            deallocate(block->memory);
    }
}

struct heap *heap_branch(const struct heap_image *image)
{
    struct heap *branch = heap_new();
    branch->shared = memcpy(checked(malloc(image->size)), image, image->size);
    return branch;
}

static inline void swap_bytes(unsigned char *a, unsigned char *b, size_t size)
{
    unsigned char of_a[SWAPPED_AT_ONCE], of_b[SWAPPED_AT_ONCE];
    memcpy(of_a, a, size);
    memcpy(of_b, b, size);
    memcpy(a, of_b, size);
    memcpy(b, of_a, size);
}

void heap_swap(struct heap *branch)
{
    struct heap_image *image = branch->shared;
    unsigned char *contents = (unsigned char *)&image->places[image->count];
    for (const struct place *place = image->places; place < image->places + image->count; place++) {
        unsigned char *memory = place->memory;
        size_t done = 0;
        for (; done + SWAPPED_AT_ONCE <= place->size; done += SWAPPED_AT_ONCE)
            swap_bytes(memory + done, contents + done, SWAPPED_AT_ONCE);
        for (; done < place->size; done++)
            swap_bytes(memory + done, contents + done, 1);
        contents += place->size;
    }
}
