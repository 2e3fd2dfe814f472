#include "sim/observe/measure/overlap.h"

#include <stdlib.h>

/* A moment at which an outage began or ended. */
struct boundary {
    uint64_t at_ns;      /* first, because compare_numbers sorts by it */
    uint64_t covered_ns; /* once summed: the total length of the outages until then */
    int64_t open;        /* 1 or -1; once summed: how many outages go on after it */
};

struct coverage {
    struct boundary *items;
    size_t count, room;
    bool summed;
};

static void add_outage(struct coverage *group, const struct outage *outage)
{
    group->items = make_room(group->items, &group->room, group->count + 2, sizeof *group->items);
    group->items[group->count++] = (struct boundary){outage->from_ns, .open = 1};
    group->items[group->count++] = (struct boundary){outage->to_ns, .open = -1};
}

static uint64_t covered_after_ns(const struct boundary *boundary, uint64_t at_ns)
{
    return boundary->covered_ns + (uint64_t)boundary->open * (at_ns - boundary->at_ns);
}

static uint64_t covered_until_ns(const struct coverage *group, uint64_t at_ns)
{
    size_t low = 0, high = group->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (group->items[middle].at_ns <= at_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return low ? covered_after_ns(&group->items[low - 1], at_ns) : 0;
}

static uint64_t overlap_ns(struct coverage *group, struct interval during)
{
    if (!group->summed) {
        stable_sort(group->items, group->count, sizeof *group->items, compare_numbers);
        for (size_t i = 1; i < group->count; i++) {
            struct boundary *one = &group->items[i];
            one->covered_ns = covered_after_ns(one - 1, one->at_ns);
            one->open += one[-1].open;
        }
        group->summed = true;
    }
    return covered_until_ns(group, during.to_ns) - covered_until_ns(group, during.from_ns);
}

static const struct scenario *indexed_scenario(const struct outage_index *index)
{
    return measures_cluster(index->measures)->scenario;
}

/* For the number of partitions, returns the number of groups. */
static size_t group_of_partition(const struct outage_index *index, uint32_t partition)
{
    return (size_t)1 + indexed_scenario(index)->layout.topic_count + partition;
}

static void fill_index(struct outage_index *index)
{
    const struct scenario *scenario = indexed_scenario(index);
    index->groups = allocate(group_of_partition(index, scenario->layout.partition_count),
                             sizeof *index->groups);
    for (struct outage one = {0}; outage_next(index->measures, OUTAGES_OF(LEADER), &one);)
        add_outage(index->groups, &one);
    for (struct outage one = {0}; outage_next(index->measures, OUTAGES_OF(WRITES), &one);) {
        add_outage(&index->groups[1 + scenario->layout.topic_of[one.who.number]], &one);
        add_outage(&index->groups[group_of_partition(index, one.who.number)], &one);
    }
}

/* Returns the overlap with the outages of the Raft leader, which is group 0, and of `group`. */
static uint64_t overlap_with_leader_ns(struct outage_index *index, size_t group,
                                       struct interval during)
{
    if (!index->groups)
        fill_index(index);
    return overlap_ns(index->groups, during) +
           (group ? overlap_ns(&index->groups[group], during) : 0);
}

uint64_t topic_outage_overlap_ns(struct outage_index *index, const struct metadata_topic *topic,
                                 struct interval during)
{
    size_t group = topic ? 1 + (size_t)(topic - indexed_scenario(index)->topics) : 0;
    return overlap_with_leader_ns(index, group, during);
}

uint64_t partition_outage_overlap_ns(struct outage_index *index, uint32_t partition,
                                     struct interval during)
{
    return overlap_with_leader_ns(index, group_of_partition(index, partition), during);
}

void outage_index_close(struct outage_index *index)
{
    if (!index->groups)
        return;
    size_t count = group_of_partition(index, indexed_scenario(index)->layout.partition_count);
    for (size_t i = 0; i < count; i++)
        free(index->groups[i].items);
    free(index->groups);
    index->groups = NULL;
}
