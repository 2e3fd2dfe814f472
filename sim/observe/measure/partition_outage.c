#include "sim/observe/measure/partition_outage.h"

#include <stdlib.h>

#include "sim/observe/measure/service.h"

static uint64_t overlap_ns(const struct partition_outage *a, const struct partition_outage *b)
{
    uint64_t from_ns = a->from_ns > b->from_ns ? a->from_ns : b->from_ns;
    uint64_t to_ns = a->to_ns < b->to_ns ? a->to_ns : b->to_ns;
    return to_ns > from_ns ? to_ns - from_ns : 0;
}

/* Partitions that lose the same broker at the same instant have one outage. */
bool partition_outage_has(const struct partition_outage *outage,
                          const struct partition_episode *episode)
{
    const struct partition_episode *own = outage->episode;
    return own && own->begin_ns == episode->begin_ns && own->lost == episode->lost &&
           own->cause == episode->cause &&
           (own->outcome == PARTITION_OPEN) == (episode->outcome == PARTITION_OPEN);
}

bool partition_outage_is_late(const struct partition_outage *outage)
{
    return outage->episode && partition_cause_is_fault(outage->episode->cause) &&
           outage->length_ns < outage->to_ns - outage->from_ns;
}

/* Waits begin with a record each, so those that mostly overlap are one. */
static bool is_same(const struct partition_outage *a, const struct partition_outage *b)
{
    if (!a->episode != !b->episode)
        return false;
    if (a->episode)
        return partition_outage_has(a, b->episode);
    return 2 * overlap_ns(a, b) > a->length_ns && 2 * overlap_ns(a, b) > b->length_ns;
}

/* Merges it with an equal outage, or inserts it by length. */
static uint32_t add(struct partition_outage *outages, uint32_t count, struct partition_outage one)
{
    uint32_t at = 0;
    while (at < count && !is_same(&outages[at], &one))
        at++;
    if (at < count) {
        one.alike = outages[at].alike + 1;
        if (one.length_ns <= outages[at].length_ns) {
            outages[at].alike++;
            return count;
        }
    } else if (count < PARTITION_OUTAGES_MAX) {
        count++;
    } else if (one.length_ns <= outages[--at].length_ns) {
        return count;
    }
    for (; at > 0 && outages[at - 1].length_ns < one.length_ns; at--)
        outages[at] = outages[at - 1];
    outages[at] = one;
    return count;
}

static struct partition_outage of_episode(const struct measures *measures,
                                          const struct partition_episode *episode)
{
    bool open = episode->outcome == PARTITION_OPEN;
    uint64_t stopped_ns = episode->lost ? episode->stopped_ns : episode->begin_ns;
    uint64_t to_ns = open ? measures_end_ns(measures) : episode->end_ns;
    return (struct partition_outage){.from_ns = episode->begin_ns,
                                     .to_ns = to_ns,
                                     .length_ns = stopped_ns < to_ns ? to_ns - stopped_ns : 0,
                                     .partition = episode->partition,
                                     .open = open,
                                     .episode = episode};
}

static struct partition_outage of_stall(const struct measures *measures, uint32_t partition)
{
    const struct stall longest = partition_longest_wait(measures, partition);
    return (struct partition_outage){.from_ns = longest.from_ns,
                                     .to_ns = longest.to_ns,
                                     .length_ns = longest.to_ns - longest.from_ns,
                                     .partition = partition,
                                     .open = longest.open};
}

static bool is_outage(const struct partition_episode *episode)
{
    return episode->outcome != PARTITION_KEPT &&
           (episode->cause != PARTITION_LOST_START || episode->outcome == PARTITION_OPEN);
}

/* A producer that waits for a lost broker sends nothing to other partitions either. So the loss of
 * the leader goes before the waits that it caused. */
static void put_losses_first(struct partition_outage *outages, uint32_t count)
{
    for (uint32_t i = 1; i < count; i++)
        for (uint32_t k = i;
             k > 0 && outages[k].episode && !outages[k - 1].episode &&
             4 * overlap_ns(&outages[k], &outages[k - 1]) > 3 * outages[k - 1].length_ns;
             k--) {
            struct partition_outage wait = outages[k - 1];
            outages[k - 1] = outages[k];
            outages[k] = wait;
        }
}

/* The leader stopped serving long before it was blocked, and it was not replaced: one wait. */
static bool is_part_of(const struct partition_outage *loss, const struct partition_outage *wait)
{
    return loss->episode->outcome == PARTITION_RESUMED &&
           loss->from_ns > wait->from_ns + LONG_WAIT_NS &&
           loss->to_ns <= wait->to_ns + LONG_WAIT_NS;
}

uint32_t measures_partition_outages(const struct measures *measures,
                                    struct partition_outage outages[PARTITION_OUTAGES_MAX])
{
    const struct partition_episode *episodes;
    uint32_t episode_count = measures_partitions(measures, &episodes), count = 0;
    uint32_t partitions = measures_service(measures)->cluster->scenario->layout.partition_count;
    uint64_t *leaderless_ns = allocate(partitions + 1u, sizeof *leaderless_ns);
    for (uint32_t i = 0; i < episode_count; i++) {
        struct partition_outage outage = of_episode(measures, &episodes[i]);
        struct partition_outage wait = of_stall(measures, episodes[i].partition);
        if (is_part_of(&outage, &wait))
            continue;
        leaderless_ns[outage.partition] += overlap_ns(&outage, &wait);
        if (is_outage(&episodes[i]))
            count = add(outages, count, outage);
    }
    for (uint32_t partition = 0; partition < partitions; partition++) {
        struct partition_outage wait = of_stall(measures, partition);
        if (wait.length_ns >= LONG_WAIT_NS && 2 * leaderless_ns[partition] < wait.length_ns)
            count = add(outages, count, wait);
    }
    free(leaderless_ns);
    put_losses_first(outages, count);
    return count;
}
