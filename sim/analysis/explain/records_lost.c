/* Explains how acknowledged records were lost when a partition's leader changed. */
#include <inttypes.h>

#include "sim/analysis/explain/partitions.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_log.h"

enum { SHOWN_MAX = 6 };

/* Returns true if the broker that lacks the records rejoined the ISR after `since_ns`. It had then
 * caught up, so data that it lost before `since_ns` cannot explain the missing records. */
static bool has_rejoined_isr_since(const struct explain *explain, const struct records_lost *lost,
                                   uint64_t since_ns)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    uint16_t bit = metadata_bit(&explain->page.scenario->layout, lost->partition, lost->to);
    const struct isr_change *change = isr_at(isr, lost->partition, lost->at_ns), *before;
    for (; change && change->at_ns > since_ns && (before = isr_previous_change(isr, change));
         change = before)
        if (change->reason == METADATA_ISR_EXPAND && change->isr & bit && !(before->isr & bit))
            return true;
    return false;
}

/* Returns the page cache loss that explains why the broker lacks the records, or NULL. */
static const struct cache_lost *find_cache_loss(const struct explain *explain,
                                                const struct records_lost *lost)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    for (size_t i = seen->cache_count; i-- > 0;)
        if (seen->caches[i].partition == lost->partition && seen->caches[i].broker == lost->to &&
            seen->caches[i].at_ns <= lost->at_ns)
            return has_rejoined_isr_since(explain, lost, seen->caches[i].at_ns) ? NULL
                                                                                : &seen->caches[i];
    return NULL;
}

/* Returns the last wipe of the broker's disk before the loss, or NULL. */
static const struct deed *last_disk_wipe(const struct explain *explain,
                                         const struct records_lost *lost, uint32_t broker)
{
    const struct fault_query query = {
        .during = timespan_until(lost->at_ns), .node = broker, .effects = EFFECT(ERASES_DISK)};
    return broker ? fault_find(explain->cluster, query) : NULL;
}

/* Returns the brokers that are replicas of the partition that lost the records. */
static struct raft_set all_replicas(const struct explain *explain, const struct records_lost *lost)
{
    return replicas_of(explain, lost->partition,
                       metadata_all(&explain->page.scenario->layout, lost->partition));
}

/* Appends a sentence that blames the lost Kafka records on wiped disks. */
static void append_disk_wipe_cause(const struct explain *explain, const struct records_lost *lost,
                                   const struct deed *wipe, struct text *text)
{
    const struct raft_set replicas = all_replicas(explain, lost);
    bool all = true;
    for (uint32_t id = raft_set_next(&replicas, 0); id; id = raft_set_next(&replicas, id)) {
        const struct deed *its = last_disk_wipe(explain, lost, id);
        struct records_lost own = *lost;
        own.to = (uint16_t)id;
        all &= its && !has_rejoined_isr_since(explain, &own, its->began_ns);
    }
    if (all && raft_set_count(&replicas) > 1) {
        text_add(text, "The disks of all replicas were wiped: ");
        names_text(explain, &replicas, text);
        text_add(text, ".");
        return;
    }
    text_add(text, "The disk of %s was wiped at %s, and %s.", name_of(explain, lost->to),
             short_at(wipe->began_ns).text,
             all ? "it was the only replica" : "no other in-sync replica was left");
}

/* Returns true if the partition's last leader is down for good and no broker took over. Its records
 * then count as lost, even though they may still be on its disk. */
static bool is_last_leader_gone_for_good(const struct explain *explain,
                                         const struct records_lost *lost)
{
    return lost->from == lost->to && lost->at_ns == explain->run->simulated_ns &&
           is_permanently_down(explain, lost->to);
}

/* Appends that the lost Kafka records were stored only on brokers that never come back. */
static void append_replicas_gone_for_good(const struct explain *explain,
                                          const struct records_lost *lost, struct text *text)
{
    const struct raft_set replicas = all_replicas(explain, lost);
    struct raft_set gone = {{0}};
    for (uint32_t id = raft_set_next(&replicas, 0); id; id = raft_set_next(&replicas, id))
        if (is_permanently_down(explain, id))
            raft_set_add(&gone, id);
    bool all = raft_set_count(&gone) == raft_set_count(&replicas);
    text_add(text, "The records were stored only on ");
    names_text(explain, &gone, text);
    text_add(text, ", which never come%s back%s.", raft_set_count(&gone) == 1 ? "s" : "",
             all ? ", so the partition has no replica left" : "");
}

static bool has_acks_1_producer(const struct scenario *scenario, uint32_t partition)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES &&
            scenario->clients[i].topic == scenario->layout.topic_of[partition] &&
            scenario->clients[i].acks == ACKS_LEADER)
            return true;
    return false;
}

/* Appends why acknowledged Kafka records were lost: a wiped disk, replicas that never return, a
 * lost page cache, an unclean election, or unfinished replication. */
static void append_loss_reason(const struct explain *explain, const struct records_lost *lost,
                               struct text *text)
{
    const struct isr_change *change =
        isr_at(explain->watch->brokers.isr, lost->partition, lost->at_ns);
    const struct cache_lost *cache = find_cache_loss(explain, lost);
    const char *from = name_of(explain, lost->from), *to = name_of(explain, lost->to);
    const struct deed *wipe = last_disk_wipe(explain, lost, lost->to);
    if (wipe && !has_rejoined_isr_since(explain, lost, wipe->began_ns))
        append_disk_wipe_cause(explain, lost, wipe, text);
    else if (is_last_leader_gone_for_good(explain, lost))
        append_replicas_gone_for_good(explain, lost, text);
    else if (cache && change && metadata_reason_unclean(change->reason))
        text_add(text,
                 "%s lost the records from its page cache when it lost power at %s. It was "
                 "elected anyway, because no replica was known to be complete.",
                 to, short_at(cache->at_ns).text);
    else if (cache)
        text_add(text,
                 "%s lost the records from its page cache when it lost power at %s. Kafka "
                 "acknowledges a record before it is on disk.",
                 name_of(explain, cache->broker), short_at(cache->at_ns).text);
    else if (change && metadata_reason_unclean(change->reason))
        text_add(text, "%s was elected although it was not in sync.", to);
    else
        text_add(text, "%sThe old leader, %s, had not yet replicated these records to %s.",
                 has_acks_1_producer(explain->page.scenario, lost->partition)
                     ? "With acks=1, a leader acknowledges a record before any follower has it. "
                     : "",
                 from, lost->from == lost->to ? "its followers" : to);
}

uint64_t records_lost_summary(const struct explain *explain, struct text *text)
{
    const struct records_lost *losses, *worst = NULL;
    size_t count = measures_records_lost(explain->run->measures, &losses);
    uint64_t sum = 0;
    for (size_t i = 0; i < count; i++) {
        sum += losses[i].count;
        worst = !worst || losses[i].count > worst->count ? &losses[i] : worst;
    }
    if (!worst || !text)
        return sum;
    text_add(text, "%s acknowledged record%s lost. ", short_count(sum).text,
             sum == 1 ? " was" : "s were");
    if (worst->count < sum)
        text_add(text, "%s of them were in %s. ", short_count(worst->count).text,
                 partition_name(explain->page.scenario, worst->partition).text);
    append_loss_reason(explain, worst, text);
    text_add(text, " ");
    return sum;
}

void add_lost_records_lines(const struct explain *explain, struct lines *lines)
{
    const struct records_lost *losses;
    size_t count = measures_records_lost(explain->run->measures, &losses);
    uint64_t more = 0;
    for (size_t i = 0; i < count; i++) {
        const struct records_lost *lost = &losses[i];
        if (i >= SHOWN_MAX) {
            more += lost->count;
            continue;
        }
        struct text *text =
            lines_add(lines, partition_name(explain->page.scenario, lost->partition).text);
        text_add(text, "%s acknowledged record%s missing", short_count(lost->count).text,
                 lost->count == 1 ? " is" : "s are");
        if (!is_last_leader_gone_for_good(explain, lost))
            text_add(text, " from the log of %s", name_of(explain, lost->to));
        if (lost->from != lost->to)
            text_add(text, ", which took over from %s", name_of(explain, lost->from));
        text_add(text, ". ");
        append_loss_reason(explain, lost, text);
    }
    if (more)
        text_add(lines_add(lines, ".."), "The list omits %s.",
                 format_count_of_others(more, "lost record").text);
}
