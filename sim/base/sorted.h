/* Binary search in an array that is sorted by a uint64_t key, such as a time. */
#ifndef SIM_BASE_SORTED_H
#define SIM_BASE_SORTED_H

#include "sim/base/base.h"

/* Returns how many keys are at most `limit`. The keys ascend, and lie `stride` bytes apart. */
static inline size_t count_up_to(const uint64_t *keys, size_t count, size_t stride, uint64_t limit)
{
    size_t low = 0, high = count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        const void *key = (const char *)keys + middle * stride;
        if (*(const uint64_t *)key <= limit)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* The same for structs that are sorted by the member `key`. An empty array may be NULL. */
#define COUNT_UP_TO(items, count, key, limit)                                                      \
    ((count) ? count_up_to(&(items)->key, count, sizeof *(items), limit) : 0)

#endif
