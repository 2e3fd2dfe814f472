#include "sim/observe/harms/harm.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/measure/produce_waits.h"
#include "sim/observe/metrics/waits.h"

/* A shorter wait is a request in flight, however fast the network is. */
#define IN_FLIGHT_NS (250 * NS_PER_MS)

/* A subject from here on is a partition: its producer may get acknowledgements from others. */
#define OF_PARTITION (UINT32_C(1) << 31)

static void note_longest(struct harm_sign *sign, uint64_t length_ns, uint32_t subject)
{
    if (length_ns < sign->length_ns || (length_ns == sign->length_ns && sign->subject))
        return;
    sign->length_ns = length_ns;
    sign->subject = subject;
}

static bool has_producer(const struct cluster_state *cluster, uint32_t partition)
{
    const struct scenario *scenario = cluster->scenario;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *client = &scenario->clients[i];
        if (client->kind == CLIENT_PRODUCES && client->until_ns >= cluster->now_ns &&
            client->topic == scenario->layout.topic_of[partition])
            return true;
    }
    return false;
}

/* Where no producer shows it, a leader that waits for followers could not acknowledge a record. */
static void find_idle_partitions(const struct harm_view *view, struct harm_sign *sign)
{
    const struct partition_gap *gaps;
    size_t count = measures_partition_gaps(view->measures, &gaps);
    for (size_t i = 0; i < count; i++)
        if (gaps[i].waits && gaps[i].to_ns == NS_MAX &&
            !has_producer(view->cluster, gaps[i].partition))
            note_longest(sign, view->cluster->now_ns - gaps[i].from_ns,
                         OF_PARTITION | gaps[i].partition);
}

static void find_partitions(const struct harm_view *view, struct harm_sign *sign)
{
    const struct stalled *partitions;
    uint32_t count = measures_stalls(view->measures, &partitions);
    for (uint32_t i = 0; i < count; i++)
        if (partitions[i].waiting)
            note_longest(sign, view->cluster->now_ns - partitions[i].since_ns, OF_PARTITION | i);
}

/* One request that fails is no harm, however long the client takes to send the next. */
static uint64_t pause_ns(const struct client_plan *client)
{
    return min_u64(
        max_u64(distribution_high(&client->every), distribution_high(&client->read.every)), NS_MAX);
}

static struct harm_sign find(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    struct harm_sign sign = {0};
    bool any_never_served = false;
    if (!cluster->scenario->client_count && !cluster->brokers)
        return sign;
    sign.ordinary_ns = max_u64(IN_FLIGHT_NS, 2 * health_of(cluster)->stall.usual_ns);
    sign.limit_ns = max_u64(sign.ordinary_ns, harm_failover_ns(view, cluster->brokers));
    for (uint32_t client = 1; client <= cluster->scenario->client_count; client++) {
        uint64_t since_ns = client_waits_since_ns(view->measures, cluster, client,
                                                  harm_failover_ns(view, cluster->brokers));
        if (since_ns == NS_MAX)
            continue;
        sign.count += cluster->now_ns - since_ns >= sign.ordinary_ns;
        note_longest(&sign, cluster->now_ns - since_ns, client);
        any_never_served |= !client_was_served(view->measures, client);
    }
    if (any_never_served) /* nothing shows yet that its requests ever succeed */
        sign.ordinary_ns = 0;
    find_partitions(view, &sign);
    find_idle_partitions(view, &sign);
    if (sign.subject && !(sign.subject & OF_PARTITION))
        sign.limit_ns += pause_ns(&cluster->scenario->clients[sign.subject - 1]);
    sign.count = max_u64(sign.count, sign.subject != 0);
    return sign;
}

static void say(const struct harm_view *view, const struct harm_sign *sign, struct text *text)
{
    const struct scenario *scenario = view->cluster->scenario;
    struct short_text length = harm_time(sign->length_ns);
    if (sign->subject & OF_PARTITION) {
        uint32_t partition = sign->subject & ~OF_PARTITION;
        text_add(text, "%s %s no record for the last %s", partition_name(scenario, partition).text,
                 has_producer(view->cluster, partition) ? "acknowledged" : "could acknowledge",
                 length.text);
        return;
    }
    if (scenario->client_count == 1)
        text_add(text, "the client");
    else
        text_add(text, "client %u", sign->subject);
    uint64_t stops_ns = client_stops_ns(&scenario->clients[sign->subject - 1]);
    bool served = client_was_served(view->measures, sign->subject);
    if (served && stops_ns < view->cluster->now_ns)
        text_add(text, " was not served from %s until it stopped sending at %s",
                 harm_time(view->cluster->now_ns - sign->length_ns).text, harm_time(stops_ns).text);
    else if (served)
        text_add(text, " was not served for the last %s", length.text);
    else if (stops_ns < view->cluster->now_ns)
        text_add(text, " was never served, and stopped sending at %s", harm_time(stops_ns).text);
    else
        text_add(text, " was never served, and has waited %s", length.text);
    if (sign->count > 1)
        text_add(text, " (%s clients wait)", short_count(sign->count).text);
}

const struct harm harm_clients_unserved = {
    .name = "clients-unserved",
    .title = "clients not served",
    .help = "the run ends with a client whose commands or reads all fail, or with a partition that "
            "can acknowledge no record",
    .metric = "clients.unserved",
    .kind = HARM_STATE,
    .counts_in = "client.outage_ms produce.stall_ms commit_gap_ms partition.longest_outage_ms "
                 "partition.acked_ms",
    .admitted_by = {.zero = "command.acked produce.acked read.count entries.applied",
                    .high = "clients.unserved client.outage_ms produce.stall_ms commit_gap_ms "
                            "partition.longest_outage_ms"},
    .find = find,
    .text = say,
};
