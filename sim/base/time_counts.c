#include "sim/base/time_counts.h"

#include <math.h>
#include <string.h>

enum { DIGITS_MAX = 1000, PER_DECADE = 900 };

inline void time_counts_add(struct time_counts *times, uint64_t ns, uint64_t count)
{
    times->total += count;
    if (ns == NS_MAX) {
        times->unended += count;
        return;
    }
    size_t bucket = 0;
    uint64_t digits = (ns + 999) / 1000;
    for (; digits > DIGITS_MAX; digits = (digits + 9) / 10)
        bucket += PER_DECADE;
    bucket += (size_t)digits;
    if (bucket >= times->size) {
        times->counts = make_room(times->counts, &times->room, bucket + 1, sizeof count);
        memset(times->counts + times->size, 0, (bucket + 1 - times->size) * sizeof count);
        times->size = bucket + 1;
    }
    times->counts[bucket] += count;
}

void time_counts_add_ms(struct time_counts *times, double ms, uint64_t count)
{
    double ns = round(ms * NS_PER_MS);
    time_counts_add(times, ns >= 0 && ns < (double)NS_MAX ? (uint64_t)ns : NS_MAX, count);
}

void time_counts_remove_shortest(struct time_counts *times, uint64_t count)
{
    count = min_u64(count, times->total);
    times->total -= count;
    for (size_t bucket = 0; bucket < times->size; bucket++) {
        uint64_t removed = min_u64(count, times->counts[bucket]);
        times->counts[bucket] -= removed;
        count -= removed;
    }
    times->unended -= count;
}

double time_counts_bucket_ms(size_t bucket)
{
    double unit_us = 1;
    for (; bucket > DIGITS_MAX; bucket -= PER_DECADE)
        unit_us *= 10;
    return (double)bucket * unit_us / 1000;
}

double time_counts_at_ms(const struct time_counts *times, uint64_t rank)
{
    size_t bucket = 0;
    while (bucket < times->size && rank > times->counts[bucket])
        rank -= times->counts[bucket++];
    return time_counts_bucket_ms(bucket);
}
