#include <string.h>

#include "sim/base/statistics.h"
#include "sim/observe/measure/measure.h"

static const char *const others[] = {"min", "max", "mean", "count", "first", "last"};

bool statistic_known(const char *statistic)
{
    uint64_t share, of;
    for (size_t i = 0; i < countof(others); i++)
        if (strcmp(statistic, others[i]) == 0)
            return true;
    return percentile_parse(statistic, &share, &of);
}

struct samples samples_of_requests(const struct time_counts *requests)
{
    return (struct samples){.count =
                                (uint32_t)min_u64(requests->total - requests->unended, UINT32_MAX),
                            .unended = (uint32_t)min_u64(requests->unended, UINT32_MAX),
                            .requests = requests};
}

struct value sample_at_rank(const struct samples *samples, uint64_t rank)
{
    const struct time_counts *requests = samples->requests;
    if (rank == 0 || rank > (requests ? requests->total - requests->unended : samples->count))
        return (struct value){0};
    return (struct value){true,
                          requests ? time_counts_at_ms(requests, rank) : samples->items[rank - 1]};
}

static struct value mean_of(const struct samples *samples)
{
    if (samples->count == 0 || samples->unended > 0)
        return (struct value){0};
    double sum = 0;
    if (samples->requests) {
        for (size_t i = 0; i < samples->requests->size; i++)
            sum += time_counts_bucket_ms(i) * (double)samples->requests->counts[i];
        return (struct value){true, sum / (double)samples->requests->total};
    }
    for (uint32_t i = 0; i < samples->count; i++)
        sum += samples->items[i];
    return (struct value){true, sum / samples->count};
}

struct value sample_statistic(const struct samples *samples, const char *statistic)
{
    uint64_t all =
        samples->requests ? samples->requests->total : (uint64_t)samples->count + samples->unended;
    if (!statistic || strcmp(statistic, "max") == 0)
        return samples->unended > 0 ? (struct value){0} : sample_at_rank(samples, all);
    if (strcmp(statistic, "min") == 0)
        return sample_at_rank(samples, 1);
    if (strcmp(statistic, "mean") == 0)
        return mean_of(samples);
    if (strcmp(statistic, "count") == 0)
        return (struct value){true, (double)all};
    if (strcmp(statistic, "first") == 0)
        return samples->first;
    if (strcmp(statistic, "last") == 0)
        return samples->last;
    uint64_t share, of;
    if (percentile_parse(statistic, &share, &of))
        return sample_at_rank(samples, quantile_rank(all, share, of));
    return (struct value){0};
}
