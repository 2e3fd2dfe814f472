/* Records that clients had been told are stored, and that are gone: how each takeover lost them. */
#include <inttypes.h>

#include "sim/analysis/explain/partitions.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_log.h"

enum { TOLD_MAX = 6 };

/* Had the broker that lacks them lost records of the partition from its page cache? */
static const struct cache_lost *cache_of(const struct explain *explain,
                                         const struct records_lost *lost)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    for (size_t i = seen->cache_count; i-- > 0;)
        if (seen->caches[i].partition == lost->partition && seen->caches[i].broker == lost->to &&
            seen->caches[i].at_ns <= lost->at_ns)
            return &seen->caches[i];
    return NULL;
}

/* Had its disk been wiped? */
static const struct deed *wipe_of(const struct explain *explain, const struct records_lost *lost)
{
    const struct fault_query query = {
        .during = timespan_until(lost->at_ns), .node = lost->to, .effects = EFFECT(ERASES_DISK)};
    return lost->to ? fault_find(explain->cluster, query) : NULL;
}

static bool acknowledges_early(const struct scenario *scenario, uint32_t partition)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES &&
            scenario->clients[i].topic == scenario->layout.topic_of[partition] &&
            scenario->clients[i].acks == ACKS_LEADER)
            return true;
    return false;
}

static void reason_text(const struct explain *explain, const struct records_lost *lost,
                        struct text *text)
{
    const struct isr_change *change =
        isr_at(explain->watch->brokers.isr, lost->partition, lost->at_ns);
    const struct cache_lost *cache = cache_of(explain, lost);
    const char *from = name_of(explain, lost->from), *to = name_of(explain, lost->to);
    const struct deed *wipe = wipe_of(explain, lost);
    if (wipe)
        text_add(text, "The disk of %s was wiped at %s, and no other replica in sync was left.", to,
                 short_at(wipe->began_ns).text);
    else if (cache && change && metadata_reason_unclean(change->reason))
        text_add(text,
                 "%s lost them from its page cache when its machine lost power at %s, and was "
                 "elected because no replica was known to be complete.",
                 to, short_at(cache->at_ns).text);
    else if (cache)
        text_add(text,
                 "They were only in the page cache of %s when its machine lost power at %s: Kafka "
                 "acknowledges a record before it is on disk.",
                 name_of(explain, cache->broker), short_at(cache->at_ns).text);
    else if (change && metadata_reason_unclean(change->reason))
        text_add(text, "%s was elected although it was not in sync.", to);
    else if (acknowledges_early(explain->page.scenario, lost->partition))
        text_add(text,
                 "With acks=1 a leader acknowledges a record before any follower has it, and %s "
                 "had not replicated these.",
                 from);
    else
        text_add(text, "%s had not replicated them to %s.", from, to);
}

uint64_t records_lost_gist(const struct explain *explain, struct text *text)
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
    reason_text(explain, worst, text);
    text_add(text, " ");
    return sum;
}

void records_lost_lines(const struct explain *explain, struct lines *lines)
{
    const struct records_lost *losses;
    size_t count = measures_records_lost(explain->run->measures, &losses);
    uint64_t more = 0;
    for (size_t i = 0; i < count; i++) {
        const struct records_lost *lost = &losses[i];
        if (i >= TOLD_MAX) {
            more += lost->count;
            continue;
        }
        struct text *text =
            lines_add(lines, partition_name(explain->page.scenario, lost->partition).text);
        text_add(text, "%s acknowledged record%s missing in the log of %s",
                 short_count(lost->count).text, lost->count == 1 ? " is" : "s are",
                 name_of(explain, lost->to));
        if (lost->from != lost->to)
            text_add(text, ", which leads after %s", name_of(explain, lost->from));
        text_add(text, ". ");
        reason_text(explain, lost, text);
    }
    if (more)
        text_add(lines_add(lines, ".."), "%s more.", short_count(more).text);
}
