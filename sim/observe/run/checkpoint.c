#include "sim/observe/run/checkpoint.h"

#include <string.h>

/* A branch copies its state about six times. For this many bytes, that takes as long as an event.
 */
enum { BYTES_PER_EVENT = 512 };
/* An unlikely checkpoint only limits how much a rerun replays, so it needs this many times the
 * events. */
enum { UNLIKELY_TIMES = 32 };
/* All checkpoints together may take this much, but the first and the one just added always stay. */
enum { SIZE_MAX_MB = 5 };

/* Returns how many checkpoints have no event of this time or later. */
static size_t count_before(const struct checkpoints *all, uint64_t at_ns)
{
    size_t count = all->count;
    while (count && all->items[count - 1].next_ns > at_ns)
        count--;
    return count;
}

const struct checkpoint *checkpoint_before(const struct checkpoints *all, uint64_t at_ns)
{
    size_t count = count_before(all, at_ns);
    return count ? &all->items[count - 1] : NULL;
}

enum checkpoint_worth checkpoint_worth(const struct checkpoints *all, const struct checkpoint *next)
{
    const struct checkpoint *previous = checkpoint_before(all, next->next_ns);
    if (previous && previous->next_ns == next->next_ns)
        return WORTH_NOTHING;
    uint64_t events = next->events - min_u64(previous ? previous->events : 0, next->events);
    uint64_t times = events * BYTES_PER_EVENT / next->size;
    if (times >= UNLIKELY_TIMES)
        return WORTH_ALWAYS;
    return times ? WORTH_IF_LIKELY : WORTH_NOTHING;
}

/* Drops the checkpoint that follows most closely on the one before it. */
static void drop_least_useful(struct checkpoints *all)
{
    struct checkpoint *end = all->items + all->count, *least = all->items + 1;
    for (struct checkpoint *one = least; one < end; one++)
        if (one->next_ns - one[-1].next_ns < least->next_ns - least[-1].next_ns)
            least = one;
    heap_image_free(least->image);
    all->size -= least->size;
    all->count--;
    memmove(least, least + 1, (size_t)(end - least - 1) * sizeof *least);
}

void checkpoints_add(struct checkpoints *all, struct heap *heap, struct checkpoint next)
{
    while (all->count == CHECKPOINTS_MAX ||
           (all->count > 1 && all->size + next.size > (size_t)SIZE_MAX_MB << 20))
        drop_least_useful(all);
    size_t at = count_before(all, next.next_ns);
    memmove(&all->items[at + 1], &all->items[at], (all->count++ - at) * sizeof next);
    next.image = heap_save(heap);
    all->items[at] = next;
    all->size += next.size;
}

void checkpoints_clear(struct checkpoints *all)
{
    while (all->count)
        heap_image_free(all->items[--all->count].image);
    all->size = 0;
}
