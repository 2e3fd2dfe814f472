#include "sim/observe/measure/stuck_leader.h"

#include <stdlib.h>

/* A list of failovers for each partition, oldest first. A link is 1 + a position; 0 ends a list. */
struct failovers {
    const struct partition_episode *items;
    uint32_t *first; /* per partition: the link to its first failover */
    uint32_t *next;  /* per failover: the link to the next one */
};

/* Links each partition's failovers into a list, oldest first, skipping those in which the partition
 * kept its leader. The caller frees `first` and `next`. */
static struct failovers list_failovers(const struct partition_episodes *all)
{
    struct failovers lists = {all->items, allocate(all->partition_count, sizeof(uint32_t)),
                              allocate(all->count, sizeof(uint32_t))};
    for (uint32_t i = all->count; i-- > 0;)
        if (all->items[i].outcome != PARTITION_KEPT) {
            lists.next[i] = lists.first[all->items[i].partition];
            lists.first[all->items[i].partition] = 1 + i;
        }
    return lists;
}

/* Returns how much of the interval the partition spent in failovers. Failovers that ended before
 * the interval are removed from the list, so call this in time order for each partition. */
static uint64_t time_in_failovers_ns(struct failovers *lists, uint32_t partition,
                                     struct interval time)
{
    uint32_t *first = &lists->first[partition];
    while (*first && lists->items[*first - 1].end_ns <= time.from_ns)
        *first = lists->next[*first - 1];
    uint64_t sum_ns = 0;
    for (uint32_t link = *first; link; link = lists->next[link - 1]) {
        const struct partition_episode *one = &lists->items[link - 1];
        if (one->begin_ns >= time.to_ns)
            break;
        sum_ns += min_u64(one->end_ns, time.to_ns) - max_u64(one->begin_ns, time.from_ns);
    }
    return sum_ns;
}

size_t measures_stuck_leaders(const struct measures *measures, struct interval **stuck)
{
    *stuck = NULL;
    if (!measures_of_topics(measures))
        return 0;
    const struct partition_episodes *all = measures_state(measures, &family_partitions);
    struct failovers lists = list_failovers(all);
    size_t count = 0, room = 0;
    for (size_t i = 0; i < all->gap_count; i++) {
        const struct partition_gap *gap = &all->gaps[i];
        struct interval time = {gap->from_ns, min_u64(gap->to_ns, measures_end_ns(measures))};
        if (gap->waits || time.to_ns - time.from_ns <=
                              STALL_MAX_NS + time_in_failovers_ns(&lists, gap->partition, time))
            continue;
        *stuck = make_room(*stuck, &room, count + 1, sizeof **stuck);
        (*stuck)[count++] = (struct interval){gap->from_ns, gap->to_ns};
    }
    free(lists.first);
    free(lists.next);
    return count;
}
