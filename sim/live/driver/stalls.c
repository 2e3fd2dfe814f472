#include "sim/live/driver/stalls.h"

#include <string.h>

void stalls_add(struct machine_stalls *stalls, struct interval stall)
{
    must(stall.from_ns <= stall.to_ns);
    stalls->items = make_room(stalls->items, &stalls->room, stalls->count + 1, sizeof stall);
    struct interval *items = stalls->items;
    size_t end = stalls->count;
    while (end > 0 && items[end - 1].from_ns > stall.to_ns)
        end--;
    size_t first = end;
    for (; first > 0 && items[first - 1].to_ns >= stall.from_ns; first--) {
        stall.from_ns = min_u64(stall.from_ns, items[first - 1].from_ns);
        stall.to_ns = max_u64(stall.to_ns, items[first - 1].to_ns);
    }
    memmove(items + first + 1, items + end, (stalls->count - end) * sizeof stall);
    items[first] = stall;
    stalls->count = first + 1 + stalls->count - end;
}

uint64_t stalls_during_ns(const struct machine_stalls *stalls, struct interval during)
{
    uint64_t total_ns = 0;
    for (size_t i = 0; i < stalls->count; i++)
        if (stalls->items[i].from_ns <= during.to_ns && stalls->items[i].to_ns >= during.from_ns)
            total_ns += stalls->items[i].to_ns - stalls->items[i].from_ns;
    return total_ns;
}

uint64_t stalls_longest_ns(const struct machine_stalls *stalls)
{
    uint64_t longest_ns = 0;
    for (size_t i = 0; i < stalls->count; i++)
        longest_ns = max_u64(longest_ns, stalls->items[i].to_ns - stalls->items[i].from_ns);
    return longest_ns;
}
