#include "sim/base/latencies.h"

#include <stdlib.h>

#include "sim/base/statistics.h"

/* Latencies share a bucket if their 11 most significant bits are equal. */
enum { FRACTION_BITS = 10, BUCKETS = (64 - FRACTION_BITS + 1) << FRACTION_BITS };

struct latency_bucket {
    uint64_t count, longest_ns;
};

static void count_in_bucket(struct latency_bucket *buckets, uint64_t ns)
{
    int shift = 63 - FRACTION_BITS - __builtin_clzll(ns | UINT64_C(1) << FRACTION_BITS);
    struct latency_bucket *bucket = &buckets[((uint64_t)shift << FRACTION_BITS) + (ns >> shift)];
    bucket->count++;
    bucket->longest_ns = max_u64(bucket->longest_ns, ns);
}

/* Adds one latency. The first LATENCIES_EXACT are stored exactly; after that, all of them move into
 * a histogram. */
void latencies_add(struct latencies *latencies, uint64_t ns)
{
    if (latencies->count < LATENCIES_EXACT) {
        latencies->items = make_room(latencies->items, &latencies->room,
                                     (size_t)latencies->count + 1, sizeof *latencies->items);
        latencies->items[latencies->count++] = (double)ns;
        return;
    }
    if (!latencies->buckets) {
        latencies->buckets = allocate(BUCKETS, sizeof *latencies->buckets);
        for (size_t i = 0; i < LATENCIES_EXACT; i++)
            count_in_bucket(latencies->buckets, (uint64_t)latencies->items[i]);
        free(latencies->items);
        latencies->items = NULL;
        latencies->room = 0;
    }
    count_in_bucket(latencies->buckets, ns);
    latencies->count++;
}

uint64_t latencies_at(const struct latencies *latencies, uint64_t rank)
{
    must(rank >= 1 && rank <= latencies->count);
    if (!latencies->buckets)
        return (uint64_t)statistics_select(latencies->items, (size_t)latencies->count,
                                           (size_t)rank);
    const struct latency_bucket *bucket = latencies->buckets;
    for (; rank > bucket->count; bucket++)
        rank -= bucket->count;
    return bucket->longest_ns;
}

void latencies_clear(struct latencies *latencies)
{
    free(latencies->buckets);
    latencies->buckets = NULL;
    latencies->count = 0;
}

void latencies_close(struct latencies *latencies)
{
    free(latencies->items);
    free(latencies->buckets);
    *latencies = (struct latencies){0};
}
