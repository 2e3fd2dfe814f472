#include "sim/live/driver/times.h"

/* Adds a sample, unless this kind already has TIME_SAMPLES_MAX samples. */
void times_add(struct process_times *times, enum process_time kind, uint64_t ns)
{
    struct time_samples *samples = &times->of[kind];
    if (samples->count < TIME_SAMPLES_MAX)
        samples->ns[samples->count++] = ns;
}

void times_merge(struct process_times *all, const struct process_times *more)
{
    for (enum process_time kind = 0; kind < PROCESS_TIMES; kind++)
        for (uint32_t i = 0; i < more->of[kind].count; i++)
            times_add(all, kind, more->of[kind].ns[i]);
}
