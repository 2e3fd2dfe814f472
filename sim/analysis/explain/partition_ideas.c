/* Settings that may help partitions, under the names that Kafka's operators know. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/explain/ideas.h"
#include "sim/base/quantity.h"
#include "sim/observe/measure/partition_outage.h"

static bool of_kafka(const struct scenario *scenario)
{
    return scenario->elector && strcmp(scenario->elector->name, "kraft") == 0;
}

/* ---- the controller and the ISR ---- */

bool idea_session_shorter(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    if (!scenario->elector || scenario->elector_options.timeout_ns < 2 * NS_PER_MS)
        return false;
    idea_set(advice, "elector.timeout=%s",
             duration_write(scenario->elector_options.timeout_ns / 2).text);
    return true;
}

bool idea_lag_shorter(const struct usual *usual, struct advice *advice)
{
    const uint64_t lag_ns = usual->scenario->elector ? usual->scenario->elector_options.lag_ns : 0;
    idea_set(advice, "elector.replica_lag=%s", duration_write(round_up(lag_ns / 3, 1)).text);
    return of_kafka(usual->scenario) && lag_ns >= NS_PER_S;
}

/* ---- topics ---- */

bool idea_fewer_in_sync(const struct usual *usual, struct advice *advice)
{
    const struct metadata_layout *layout = &usual->scenario->layout;
    for (uint32_t i = 0; i < layout->topic_count; i++)
        if (layout->topics[i].min_insync > 1)
            idea_set(advice, "topics[%u].min_insync_replicas=%u", i,
                     layout->topics[i].min_insync - 1);
    return advice->set_count > 0;
}

bool idea_more_in_sync(const struct usual *usual, struct advice *advice)
{
    const struct metadata_layout *layout = &usual->scenario->layout;
    for (uint32_t i = 0; i < layout->topic_count; i++)
        if (layout->topics[i].min_insync + 1 < layout->topics[i].replication_factor)
            idea_set(advice, "topics[%u].min_insync_replicas=%u", i,
                     layout->topics[i].min_insync + 1);
    return advice->set_count > 0;
}

bool idea_more_replicas(const struct usual *usual, struct advice *advice)
{
    const struct metadata_layout *layout = &usual->scenario->layout;
    uint32_t brokers = raft_set_count(&usual->scenario->brokers);
    for (uint32_t i = 0; i < layout->topic_count; i++)
        if (layout->topics[i].replication_factor < brokers &&
            layout->topics[i].replication_factor < 3)
            idea_set(advice, "topics[%u].replication_factor=%u", i,
                     layout->topics[i].replication_factor + 1);
    return advice->set_count > 0;
}

static bool set_unclean(const struct usual *usual, bool unclean, struct advice *advice)
{
    const struct metadata_layout *layout = &usual->scenario->layout;
    for (uint32_t i = 0; i < layout->topic_count; i++)
        if (layout->topics[i].unclean != unclean)
            idea_set(advice, "topics[%u].unclean_leader_election=%s", i,
                     unclean ? "true" : "false");
    return advice->set_count > 0;
}

bool idea_clean(const struct usual *usual, struct advice *advice)
{
    return set_unclean(usual, false, advice);
}

bool idea_unclean(const struct usual *usual, struct advice *advice)
{
    return of_kafka(usual->scenario) && set_unclean(usual, true, advice);
}

/* Of use only where machines lost what was in their page cache. */
bool idea_flush(const struct usual *usual, struct advice *advice)
{
    const struct metadata_layout *layout = &usual->scenario->layout;
    if (!usual->explain->watch->brokers.cache_count)
        return false;
    for (uint32_t i = 0; i < layout->topic_count; i++)
        if (!layout->topics[i].flushes)
            idea_set(advice, "topics[%u].flush_each_record=true", i);
    return advice->set_count > 0;
}

/* ---- clients ---- */

bool idea_acks_all(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES && scenario->clients[i].acks != ACKS_ALL)
            idea_set(advice, "clients[%u].produce.acks=all", i);
    return advice->set_count > 0;
}

/* A leader that cannot commit any more, such as one that only the controllers cannot reach, answers
 * nothing, and its clients ask nobody else until their request times out. */
bool idea_timeout_shorter(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES &&
            scenario->clients[i].timeout_ns >= 6 * NS_PER_S)
            idea_set(advice, "clients[%u].produce.timeout=%s", i,
                     duration_write(round_up(scenario->clients[i].timeout_ns / 3, 1)).text);
    return advice->set_count > 0;
}

/* ---- operators ---- */

/* A broker whose data disk hangs keeps its leaderships until somebody stops it: here after as long
 * as an alert needs. */
bool idea_stop_hung(const struct usual *usual, struct advice *advice)
{
    enum { ALERT_S = 10 };
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    const struct cluster_state *cluster = usual->explain->cluster;
    uint32_t count = measures_partition_outages(usual->explain->run->measures, outages);
    if (!count || outages[0].episode)
        return false;
    const struct isr_change *is =
        isr_at(usual->explain->watch->brokers.isr, outages[0].partition, outages[0].from_ns);
    if (!is || !is->leader)
        return false;
    const struct fault_query hangs = {.node = is->leader, .effects = EFFECT(HANGS_WRITES)};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &hangs, deed));) {
        if (fault_end_for_ns(cluster, deed, &hangs) < deed->began_ns + ALERT_S * NS_PER_S)
            continue;
        idea_set(advice, "timeline[%u]={\"at\": \"%s\", \"do\": \"crash\", \"node\": \"%s\"}",
                 timeline_count(usual->scenario),
                 duration_write(round_up(deed->began_ns + ALERT_S * NS_PER_S, 3)).text,
                 usual->scenario->nodes[is->leader].name);
        return true;
    }
    return false;
}

/* Brokers that crash one after the other and come back are restarted by somebody. */
bool idea_stop_cleanly(const struct usual *usual, struct advice *advice)
{
    const struct cluster_state *cluster = usual->explain->cluster;
    struct raft_set crashed = {0};
    uint64_t free_ns = 0;
    const struct fault_query kills = {.effects = EFFECT(KILLS)};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &kills, deed));) {
        const struct item *item = &usual->scenario->items[deed->item];
        uint32_t broker = raft_set_next(&deed->hit, 0);
        if (!action_crashes(deed->action) || !raft_set_has(&usual->scenario->brokers, broker))
            continue;
        if (item->chaos || deed->began_ns < free_ns || raft_set_count(&deed->hit) != 1)
            return false;
        free_ns = fault_end_ns(deed);
        raft_set_add(&crashed, broker);
        idea_set(advice, "%s.do=stop", item_path(usual, item).text);
    }
    return raft_set_count(&crashed) > 1 && free_ns < NS_MAX;
}

/* ---- names ---- */

static void add_ms(struct text *text, const char *name, uint64_t was_ns, uint64_t is_ns)
{
    if (was_ns != is_ns)
        text_add(text, "%s%s = %" PRIu64, text->count ? ", " : "", name, is_ns / NS_PER_MS);
}

void kafka_settings_text(const struct scenario *from, const struct scenario *to, struct text *text)
{
    const struct elector_options *was = &from->elector_options, *is = &to->elector_options;
    if (!of_kafka(to) || !of_kafka(from))
        return;
    add_ms(text, "broker.session.timeout.ms", was->timeout_ns, is->timeout_ns);
    add_ms(text, "broker.heartbeat.interval.ms", was->heartbeat_ns, is->heartbeat_ns);
    add_ms(text, "replica.lag.time.max.ms", was->lag_ns, is->lag_ns);
    for (uint32_t i = 0; i < from->layout.topic_count && i < to->layout.topic_count; i++) {
        const struct metadata_topic *a = &from->layout.topics[i], *b = &to->layout.topics[i];
        const char *comma = text->count ? ", " : "";
        if (a->min_insync != b->min_insync)
            text_add(text, "%smin.insync.replicas = %u", comma, b->min_insync);
        else if (a->unclean != b->unclean)
            text_add(text, "%sunclean.leader.election.enable = %s", comma,
                     b->unclean ? "true" : "false");
        else if (a->flushes != b->flushes)
            text_add(text, "%sflush.messages = 1", comma);
        else
            continue;
        if (from->layout.topic_count > 1)
            text_add(text, " for %s", from->topic_names[i]);
    }
    for (uint32_t i = 0; i < from->client_count && i < to->client_count; i++)
        if (from->clients[i].timeout_ns != to->clients[i].timeout_ns) {
            add_ms(text, "request.timeout.ms", from->clients[i].timeout_ns,
                   to->clients[i].timeout_ns);
            return;
        } else if (from->clients[i].acks != to->clients[i].acks) {
            text_add(text, "%sacks = all for the producer", text->count ? ", " : "");
            return;
        }
}
