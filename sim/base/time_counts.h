/* Counts times in buckets, so that any number of them can be pooled exactly and in any order. A
 * time is rounded up to whole microseconds and three significant digits. The buckets are decimal so
 * that rounding never carries a time beyond a limit such as 250 ms. */
#ifndef SIM_BASE_TIME_COUNTS_H
#define SIM_BASE_TIME_COUNTS_H

#include "sim/base/base.h"

/* {0} is empty. The owner frees `counts`. */
struct time_counts {
    uint64_t *counts; /* by bucket, shortest first */
    size_t size, room;
    uint64_t total, unended; /* the number of all times, and of times above every bucket */
};

/* Adds a time `count` times. NS_MAX is a time that never ended. */
void time_counts_add(struct time_counts *times, uint64_t ns, uint64_t count);
/* The same in milliseconds. NaN is a time that never ended. */
void time_counts_add_ms(struct time_counts *times, double ms, uint64_t count);
/* Removes the `count` shortest times, or all if there are fewer. */
void time_counts_remove_shortest(struct time_counts *times, uint64_t count);
/* Returns the longest time that the bucket holds. */
double time_counts_bucket_ms(size_t bucket);
/* Returns the time with this rank, from 1 to total - unended. */
double time_counts_at_ms(const struct time_counts *times, uint64_t rank);

#endif
