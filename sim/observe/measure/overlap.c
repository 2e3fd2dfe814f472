#include "sim/observe/measure/overlap.h"

#include <stdlib.h>

#include "sim/base/sorted.h"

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
    size_t passed = COUNT_UP_TO(group->items, group->count, at_ns, at_ns);
    return passed ? covered_after_ns(&group->items[passed - 1], at_ns) : 0;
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

static void fill_index(struct outage_index *index)
{
    const struct scenario *scenario = indexed_scenario(index);
    index->groups = allocate(scenario->layout.topic_count + 1U, sizeof *index->groups);
    for (struct outage one = {0}; outage_next(index->measures, OUTAGES_OF(LEADER), &one);)
        add_outage(index->groups, &one);
    for (struct outage one = {0}; outage_next(index->measures, OUTAGES_OF(WRITES), &one);)
        add_outage(&index->groups[1 + scenario->layout.topic_of[one.who.number]], &one);
}

uint64_t topic_outage_overlap_ns(struct outage_index *index, const struct metadata_topic *topic,
                                 struct interval during)
{
    if (!index->groups)
        fill_index(index);
    uint64_t leaderless_ns = overlap_ns(index->groups, during);
    if (!topic)
        return leaderless_ns;
    return leaderless_ns +
           overlap_ns(&index->groups[1 + (topic - indexed_scenario(index)->topics)], during);
}

void outage_index_close(struct outage_index *index)
{
    if (!index->groups)
        return;
    for (size_t i = 0; i <= indexed_scenario(index)->layout.topic_count; i++)
        free(index->groups[i].items);
    free(index->groups);
    index->groups = NULL;
}
