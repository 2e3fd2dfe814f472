/* Finds what a change to a deployment newly exposes to a fault. Topics are followed by name. */
#include <string.h>

#include "sim/study/standard/compare.h"

/* A topic that has too few replicas for a fault to be tested does not survive it either. */
static bool is_exposed(const struct standard_row *row)
{
    return row->verdict == STANDARD_FAILED || row->fault.why_not;
}

static bool fails_ordinary_fault(const struct standard *standard,
                                 const struct cluster_fault *variant)
{
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (strcmp(row->fault.name, variant->variant_of) == 0)
            return is_exposed(row);
    return false;
}

/* Returns a bit for each of the shape's kinds of topics that includes this name. */
static uint32_t kinds_with_name(const struct cluster_shape *shape, uint32_t hash)
{
    uint32_t kinds = 0;
    for (uint32_t i = 0; i < shape->topic_name_count; i++)
        if (shape->topic_names[i].hash == hash)
            kinds |= 1U << shape->topic_names[i].kind;
    return kinds;
}

static bool was_topic_better_off(const struct fault_comparison *all,
                                 const struct cluster_fault *fault, uint32_t hash)
{
    uint32_t kinds = kinds_with_name(all->shapes[0], hash);
    bool was_tested = false;
    for (const struct standard_row *row = all->a->rows; row < all->a->end; row++) {
        if (row->fault.fault != fault->fault ||
            !(all->clusters[0]->topics[row->fault.instance].kinds & kinds))
            continue;
        if (is_exposed(row) && row->fault.topic->replicas <= fault->topic->replicas)
            return false;
        was_tested = true;
    }
    return was_tested || !fails_ordinary_fault(all->a, fault);
}

bool is_newly_exposed(const struct fault_comparison *all, const struct compared_fault *compared)
{
    const struct cluster_fault *fault = &compared->b->fault;
    const struct cluster_shape *shape = all->shapes[1];
    if (!fault->topic)
        return !compared->a && !fails_ordinary_fault(all->a, fault);
    for (uint32_t i = 0; i < shape->topic_name_count; i++)
        if (fault->topic->kinds & 1U << shape->topic_names[i].kind &&
            was_topic_better_off(all, fault, shape->topic_names[i].hash))
            return true;
    return false;
}

static uint32_t unreadable_kinds(const struct cluster_shape *shape)
{
    uint32_t kinds = 0;
    for (uint32_t i = 0; i < shape->topic_count; i++)
        if (shape->topics[i].replicas.state == SHAPE_UNREADABLE)
            kinds |= 1U << i;
    return kinds;
}

bool loses_sight_of_topic(const struct fault_comparison *all)
{
    const struct cluster_shape *a = all->shapes[0], *b = all->shapes[1];
    for (uint32_t i = 0; all->clusters[1]->unread_topic && i < b->topic_name_count; i++) {
        uint32_t before = kinds_with_name(a, b->topic_names[i].hash);
        if (unreadable_kinds(b) & 1U << b->topic_names[i].kind && before &&
            !(before & unreadable_kinds(a)))
            return true;
    }
    return false;
}
