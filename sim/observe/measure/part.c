#include "sim/observe/measure/part.h"

#include <math.h>

#include "sim/observe/measure/outage.h"

/* The search for the election or failover that gave a statistic its value. */
struct search {
    struct value wanted;
    struct run_part part;
    double sample; /* of `part`; INFINITY if it never ended */
    bool is_exact;
};

static void consider(struct search *search, struct run_part part, struct value value, bool unended)
{
    if (search->is_exact || (!value.known && !unended))
        return;
    double sample = unended ? (double)INFINITY : value.number;
    search->is_exact = search->wanted.known && !islessgreater(sample, search->wanted.number);
    if (search->is_exact || !search->part.kind || sample > search->sample) {
        search->part = part;
        search->sample = sample;
    }
}

static struct interval time_in(const struct period *period, uint64_t begin_ns, uint64_t end_ns)
{
    return (struct interval){max_u64(begin_ns, period->from_ns), max_u64(end_ns, period->from_ns)};
}

static struct run_part part_of_failovers(const struct measures *measures,
                                         const struct metric_ref *ref, const struct period *period,
                                         struct value wanted)
{
    struct search search = {.wanted = wanted};
    uint64_t now_ns = measures_cluster(measures)->now_ns;
    const struct episode *elections;
    const struct partition_episode *failovers;
    bool of_raft = ref->metric->kind == METRIC_EPISODE, unended;
    for (uint32_t i = 0, count = of_raft ? measures_episodes(measures, &elections) : 0; i < count;
         i++) {
        const struct episode *one = &elections[i];
        struct value value = episode_value_in(period, ref, one, &unended);
        const struct interval time = time_in(period, one->begin_ns, min_u64(one->end_ns, now_ns));
        consider(&search, (struct run_part){.kind = PART_LEADER, .time = time}, value, unended);
    }
    for (uint32_t i = 0, count = of_raft ? 0 : measures_partitions(measures, &failovers); i < count;
         i++) {
        const struct partition_episode *one = &failovers[i];
        struct value value = partition_value_in(period, ref, one, &unended);
        const struct interval time = time_in(period, one->begin_ns, min_u64(one->end_ns, now_ns));
        consider(&search, (struct run_part){PART_PARTITION, time, 0, 1 + one->partition}, value,
                 unended);
    }
    return search.part;
}

struct run_part measure_part(const struct measures *measures, const struct metric_ref *ref,
                             uint32_t window, struct value value)
{
    const struct family *family = family_at(ref->family);
    const struct period period = measures_period(measures, window);
    if (!family_takes_part(family, measures) || !measure_is_seen(measures, ref) ||
        (window && !metric_has_windows(ref)))
        return (struct run_part){0};
    if (ref->metric->kind == METRIC_EPISODE || ref->metric->kind == METRIC_PARTITION)
        return part_of_failovers(measures, ref, &period, value);
    return family->part
               ? family->part(measures_state(measures, family), measures, ref->row, &period)
               : (struct run_part){0};
}
