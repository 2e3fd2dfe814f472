#include "sim/observe/run/checkpoint.h"

#include <string.h>

/* A branch copies its state about six times. For this many bytes, that takes as long as an event.
 */
enum { BYTES_PER_EVENT = 512 };
/* An unlikely checkpoint only limits how much a rerun replays, so it needs this many times the
 * events. */
enum { UNLIKELY_TIMES = 32 };
/* All checkpoints together may take this much, but the latest two are always kept. */
enum { SIZE_MAX_MB = 8 };

/* Drops the checkpoint whose neighbours are closest to each other, which is never the latest. */
static void drop_least_useful(struct checkpoints *all)
{
    size_t least = 0;
    uint64_t least_gap = all->items[1].events;
    for (size_t i = 1; i + 1 < all->count; i++) {
        uint64_t gap = all->items[i + 1].events - all->items[i - 1].events;
        least = gap < least_gap ? i : least;
        least_gap = min_u64(least_gap, gap);
    }
    struct checkpoint *dropped = &all->items[least];
    heap_image_free(dropped->image);
    all->size -= dropped->size;
    memmove(dropped, dropped + 1, (--all->count - least) * sizeof *dropped);
}

enum checkpoint_worth checkpoint_worth(const struct checkpoints *all, const struct checkpoint *next)
{
    uint64_t events = next->events - (all->count ? all->items[all->count - 1].events : 0);
    uint64_t times = events * BYTES_PER_EVENT / next->size;
    return times >= UNLIKELY_TIMES ? WORTH_ALWAYS : times ? WORTH_IF_LIKELY : WORTH_NOTHING;
}

void checkpoints_add(struct checkpoints *all, struct heap *heap, struct checkpoint next)
{
    while (all->count == CHECKPOINTS_MAX ||
           (all->count > 1 && all->size + next.size > (size_t)SIZE_MAX_MB << 20))
        drop_least_useful(all);
    next.image = heap_save(heap);
    all->items[all->count++] = next;
    all->size += next.size;
}

const struct checkpoint *checkpoint_before(const struct checkpoints *all, uint64_t at_ns)
{
    size_t count = all->count;
    while (count && all->items[count - 1].next_ns > at_ns)
        count--;
    return count ? &all->items[count - 1] : NULL;
}

void checkpoints_clear(struct checkpoints *all)
{
    while (all->count)
        heap_image_free(all->items[--all->count].image);
    all->size = 0;
}
