#include "sim/observe/measure/partition_outage.h"

#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/service.h"

static uint64_t overlap_ns(const struct partition_outage *a, const struct partition_outage *b)
{
    return interval_overlap_ns((struct interval){a->from_ns, a->to_ns}, b->from_ns, b->to_ns);
}

/* Returns true if the partition was without a working leader during the failover: the failover is
 * unfinished, there was no old leader, or the old leader stopped before the failover ended. */
static bool has_downtime(const struct partition_episode *failover)
{
    return failover->outcome == PARTITION_OPEN || !failover->lost ||
           failover->stopped_ns < failover->end_ns;
}

/* Returns true if both failovers ended at the same instant, or through the same election. An
 * election ended a failover if its winner led by the time that all running brokers knew of it. */
static bool ended_together(const struct partition_episode *a, const struct partition_episode *b)
{
    return a->end_ns == b->end_ns || (a->elected_ns == b->elected_ns &&
                                      a->end_ns <= a->published_ns && b->end_ns <= b->published_ns);
}

/* Returns true if this partition failover is one of those that were merged into the outage. */
static bool partition_outage_includes(const struct partition_outage *outage,
                                      const struct partition_episode *failover)
{
    /* The partition must have lost the same broker at the same instant, for the same cause.
     * Failovers with and without downtime are never part of the same outage. */
    const struct partition_episode *own = outage->episode;
    return own && own->begin_ns == failover->begin_ns && own->lost == failover->lost &&
           own->cause == failover->cause && ended_together(own, failover) &&
           has_downtime(own) == has_downtime(failover) &&
           (own->outcome == PARTITION_OPEN) == (failover->outcome == PARTITION_OPEN);
}

bool partition_failover_exceeds_outage(const struct partition_outage *outage)
{
    return outage->episode && partition_cause_is_fault(outage->episode->cause) &&
           outage->length_ns < outage->to_ns - outage->from_ns;
}

uint64_t partition_writes_went_on_ns(const struct measures *measures,
                                     const struct partition_episode *failover)
{
    if (!partition_cause_is_fault(failover->cause) || failover->written_ns <= failover->begin_ns)
        return 0;
    const struct interval led = {failover->begin_ns, failover->stopped_ns};
    for (struct outage wait = {0}; outage_next(measures, OUTAGES_OF(CLIENT), &wait);)
        if (wait.who.kind == FLOW_PARTITION && wait.who.number == failover->partition &&
            interval_overlap_ns(led, wait.from_ns, wait.to_ns) >= LONG_WAIT_NS)
            return 0;
    return failover->written_ns - failover->begin_ns;
}

/* Returns true if `a` and `b` are the same outage, seen on two partitions. Waits for
 * acknowledgements count as the same if they mostly overlap, because each partition's wait begins
 * only when a record is sent to it. */
static bool is_same_outage(const struct partition_outage *a, const struct partition_outage *b)
{
    if (!a->episode != !b->episode || a->open != b->open)
        return false;
    if (a->episode)
        return partition_outage_includes(a, b->episode);
    return 2 * overlap_ns(a, b) > a->length_ns && 2 * overlap_ns(a, b) > b->length_ns;
}

/* Returns true if outage `a` is longer than `b`. With `open_first`, an unfinished outage is worse
 * than a finished one, whatever their lengths. */
static bool is_worse(const struct partition_outage *a, const struct partition_outage *b,
                     bool open_first)
{
    return open_first && a->open != b->open ? a->open : a->length_ns > b->length_ns;
}

/* Adds an outage to `outages`, which is sorted worst first, and returns the new count. If the list
 * has the same outage for another partition, the two are merged and the worse one is kept. If the
 * list is full, the mildest outage is dropped. Worse means longer, except that with `open_first` an
 * unfinished outage is worse than any finished one. */
static uint32_t merge_or_insert_outage(struct partition_outage *outages, uint32_t count,
                                       struct partition_outage added, bool open_first)
{
    uint32_t at = 0;
    while (at < count && !is_same_outage(&outages[at], &added))
        at++;
    if (at < count) {
        added.alike = outages[at].alike + 1;
        if (!is_worse(&added, &outages[at], open_first)) {
            outages[at].alike++;
            return count;
        }
    } else if (count < PARTITION_OUTAGES_MAX) {
        count++;
    } else if (!is_worse(&added, &outages[--at], open_first)) {
        return count;
    }
    for (; at > 0 && is_worse(&added, &outages[at - 1], open_first); at--)
        outages[at] = outages[at - 1];
    outages[at] = added;
    return count;
}

static struct partition_outage outage_from_failover(const struct measures *measures,
                                                    const struct partition_episode *failover)
{
    bool open = failover->outcome == PARTITION_OPEN;
    uint64_t stopped_ns = failover->lost ? failover->stopped_ns : failover->begin_ns;
    uint64_t to_ns = open ? measures_end_ns(measures) : failover->end_ns;
    return (struct partition_outage){.from_ns = failover->begin_ns,
                                     .to_ns = to_ns,
                                     .length_ns = stopped_ns < to_ns ? to_ns - stopped_ns : 0,
                                     .partition = failover->partition,
                                     .open = open,
                                     .episode = failover};
}

bool partition_episode_is_write_stall(const struct measures *measures,
                                      const struct partition_episode *episode)
{
    if (episode->cause != PARTITION_LOST_STUCK || episode->outcome == PARTITION_ELECTED)
        return false;
    const struct partition_episodes *all = measures_state(measures, &family_partitions);
    const struct partition_state *state = &all->states[episode->partition];
    const struct partition_outage stuck = outage_from_failover(measures, episode);
    if (stuck.open && (state->stopped || state->agreed != episode->lost))
        return false;
    const struct service *service = measures_service(measures);
    for (size_t i = 0; i < service->wait_count; i++) {
        const struct service_wait *wait = &service->waits[i];
        const struct partition_outage stall = {.from_ns = wait->from_ns, .to_ns = wait->to_ns};
        if (wait->flow.kind == FLOW_PARTITION && wait->flow.number == episode->partition &&
            !wait->first && 2 * overlap_ns(&stuck, &stall) > stuck.length_ns)
            return true;
    }
    return false;
}

/* Moves each leader loss ahead of the producer waits that it mostly overlaps, because the loss
 * caused those waits. The waits may be on other partitions: a producer that waits for a lost broker
 * may send nothing to those partitions either. */
static void move_leader_losses_first(struct partition_outage *outages, uint32_t count)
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

/* Returns true if the leader loss is only part of a longer wait: the leader stopped serving long
 * before the loss was noted, and later resumed without being replaced. */
static bool is_loss_part_of_longer_wait(const struct partition_outage *loss,
                                        const struct interval *wait)
{
    return loss->episode->outcome == PARTITION_RESUMED &&
           loss->from_ns > wait->from_ns + LONG_WAIT_NS &&
           loss->to_ns <= wait->to_ns + LONG_WAIT_NS;
}

/* The leader losses of each partition, as linked lists. A link is 1 + an index into `failovers`, or
 * 0 at the end of a list. */
struct losses {
    const struct measures *measures;
    const struct partition_episode *failovers;
    uint32_t *latest;  /* per partition: the link to its latest loss */
    uint32_t *earlier; /* per loss: the link to the partition's previous loss */
};

/* Returns true if the wait is long although the partition had a leader for most of it. */
static bool is_long_wait_despite_leader(const struct losses *losses,
                                        const struct partition_outage *wait)
{
    uint64_t leaderless_ns = 0;
    for (uint32_t link = losses->latest[wait->partition]; link; link = losses->earlier[link - 1]) {
        struct partition_outage loss =
            outage_from_failover(losses->measures, &losses->failovers[link - 1]);
        leaderless_ns += overlap_ns(&loss, wait);
    }
    return wait->length_ns >= LONG_WAIT_NS && 2 * leaderless_ns < wait->length_ns;
}

static int compare_longest_first(const void *a, const void *b)
{
    const struct partition_outage *one = a, *other = b;
    if (one->length_ns != other->length_ns)
        return one->length_ns < other->length_ns ? 1 : -1;
    return (one->partition > other->partition) - (one->partition < other->partition);
}

/* Adds to `outages` the long producer waits during which the partition mostly had a leader, and
 * returns the new count. Waits that mostly overlap are merged into the longest of them. */
static uint32_t add_waits_despite_leader(const struct losses *losses,
                                         struct partition_outage *outages, uint32_t count,
                                         bool open_first)
{
    struct partition_outage *stalls = NULL;
    size_t stall_count = 0, room = 0;
    for (struct outage row = {0};
         outage_next(losses->measures, OUTAGES_OF(WRITES) | OUTAGES_OF(CLIENT), &row);) {
        if (row.who.kind != FLOW_PARTITION || row.cold_start)
            continue;
        /* Where a producer wrote, its wait is listed instead. */
        if (row.subject == OUTAGE_OF_WRITES &&
            partition_longest_wait(losses->measures, row.who.number).to_ns)
            continue;
        struct partition_outage one = {row.from_ns, row.to_ns, outage_length_ns(&row),
                                       row.who.number, .open = row.ending == ENDED_NEVER};
        stalls = make_room(stalls, &room, stall_count + 1, sizeof *stalls);
        if (is_long_wait_despite_leader(losses, &one))
            stalls[stall_count++] = one;
    }
    /* Add the longest waits first. Otherwise each longer wait would replace the one that it merges
     * with and could then overlap the next, until a chain of waits became one outage. */
    stable_sort(stalls, stall_count, sizeof *stalls, compare_longest_first);
    for (size_t i = 0; i < stall_count; i++)
        count = merge_or_insert_outage(outages, count, stalls[i], open_first);
    deallocate(stalls);
    return count;
}

uint32_t measures_partition_outages(const struct measures *measures, bool open_first,
                                    struct partition_outage outages[PARTITION_OUTAGES_MAX])
{
    const struct service *service = measures_service(measures);
    struct losses losses = {.measures = measures};
    uint32_t failover_count = measures_partitions(measures, &losses.failovers), count = 0;
    losses.latest =
        allocate(service->cluster->scenario->layout.partition_count + 1U, sizeof *losses.latest);
    losses.earlier = allocate(failover_count + 1U, sizeof *losses.earlier);
    for (uint32_t i = 0; i < failover_count; i++) {
        struct partition_outage loss = outage_from_failover(measures, &losses.failovers[i]);
        const struct interval wait = partition_longest_wait(measures, loss.partition);
        if (is_loss_part_of_longer_wait(&loss, &wait) ||
            partition_episode_is_write_stall(measures, loss.episode))
            continue;
        losses.earlier[i] = losses.latest[loss.partition];
        losses.latest[loss.partition] = i + 1;
        if (partition_episode_is_outage(loss.episode))
            count = merge_or_insert_outage(outages, count, loss, open_first);
    }
    count = add_waits_despite_leader(&losses, outages, count, open_first);
    deallocate(losses.latest);
    deallocate(losses.earlier);
    move_leader_losses_first(outages, count);
    return count;
}
