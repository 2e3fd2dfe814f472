/* Tests stable_sort(). */
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/base/base.h"
#include "tests/unit/unit.h"

static int compare_first_byte(const void *a, const void *b)
{
    return memcmp(a, b, 1);
}

/* The first byte of an item is its sort key. The random bytes after it distinguish items with equal
 * keys. */
TEST(random_items_of_any_size_are_sorted_and_equal_ones_keep_their_order)
{
    static const size_t sizes[] = {1, 3, 4, 8, 24, 33, 1100};
    for (uint64_t seed = 0; seed < 400; seed++) {
        size_t count = seed % 200, size = sizes[seed % countof(sizes)], next = 0;
        uint64_t keys = 1 + chance_mix(seed) % 40;
        unsigned char *before = allocate(count, size), *sorted = allocate(count, size);
        for (size_t i = 0; i < count * size; i++)
            before[i] = (unsigned char)(chance_draw(seed, i) % (i % size ? 256 : keys));
        memcpy(sorted, before, count * size);
        stable_sort(sorted, count, size, compare_first_byte);
        for (uint64_t key = 0; key < keys; key++)
            for (size_t i = 0; i < count; i++)
                if (before[i * size] == key &&
                    memcmp(before + i * size, sorted + next++ * size, size) != 0)
                    ck_abort_msg("seed %d: item %zu is not at %zu", (int)seed, i, next - 1);
        free(before);
        free(sorted);
    }
}

TEST(an_empty_array_may_be_null)
{
    stable_sort(NULL, 0, 8, compare_first_byte);
}
