/* Checks on random scenarios when a Kafka leader may ask for an ISR change. The laws use only the
 * followers' own logs and the fetches on the network, not what the leader has noted about them.
 * ISR_SEEDS=2000 tests more scenarios. */
#include <stdlib.h>

#include "sim/base/text.h"
#include "sim/cluster/brokers/broker.h"
#include "sim/cluster/brokers/parts.h"
#include "sim/observe/run/run.h"
#include "sim/search/schedule/draw.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

enum { BROKERS = 3, PARTITIONS = 4, FETCHES_KEPT = 64, BATCHES = 10 };

/* ---- random scenarios ---- */

#define PICK(...)                                                                                  \
    pick(dice, (const char *const[]){__VA_ARGS__}, countof(((const char *const[]){__VA_ARGS__})))

static const char *pick(struct dice *dice, const char *const *choices, size_t count)
{
    return choices[dice_between(dice, 0, count - 1)];
}

static void add_random_fault(struct text *json, struct dice *dice)
{
    text_add(json, "{'at': '%ums', ", (unsigned)dice_between(dice, 6000, 40000));
    text_add(json, "'optional': true, 'for': '%s', ", PICK("300ms", "2s", "6s", "14s", "30s"));
    text_add(json, "'do': %s: ",
             PICK("'crash', 'node'", "'stop', 'node'", "'pause', 'node'", "'isolate', 'node'",
                  "'disk-stall', 'node'", "'heartbeat-stop', 'node'",
                  "'cut', 'to': 'random', 'from'",
                  "'cut', 'both': true, 'to': ['n2', 'n3'], 'from'",
                  "'drop', 'kinds': ['fetch'], 'from'", "'delay', 'add': '1500ms', 'from'",
                  "'loss', 'probability': 0.3, 'from'"));
    text_add(json, "'%s'}", PICK("n1", "partition-leader:t/0", "random", "random", "leader"));
}

static void write_random_scenario(struct text *json, struct dice *dice)
{
    text_add(json, "{'duration': '130s', 'continue_after': 'until-loss', 'cluster': {%s, ",
             PICK("'nodes': 3", "'nodes': 4, 'controllers': 1", "'nodes': 6, 'controllers': 3"));
    text_add(json, "'raft': {'preset': '%s'}}, ", PICK("kraft-3.9", "kraft-4.0", "kraft-4.3"));
    text_add(json, "'network': {'transport': '%s', 'latency': {'uniform': ['1ms', '4ms']}}, ",
             PICK("tcp", "messages"));
    text_add(json, "'elector': {'replica_lag': '%s'}, ", PICK("4s", "10s"));
    text_add(json, "'topics': [{'name': 't', 'partitions': %s, ", PICK("1", "3"));
    text_add(json, "'replication_factor': 3, 'min_insync_replicas': %s}, ", PICK("1", "2", "3"));
    text_add(json, "{'name': '__consumer_offsets', 'partitions': 1, 'replication_factor': 3}], ");
    text_add(json, "'clients': [%s", PICK("", "{'consume': {'topic': 't', 'group': 'g'}}, "));
    text_add(json, "{'produce': {'topic': 't', 'every': '%s', ", PICK("300ms", "5s", "17s"));
    text_add(json, "'acks': '%s'}}], 'timeline': [", PICK("all", "1"));
    for (uint64_t left = dice_between(dice, 2, 4); left > 0; left--) {
        add_random_fault(json, dice);
        text_add(json, left > 1 ? ", " : "]}");
    }
}

/* ---- the laws ---- */

/* The follower's replicas when it sent a fetch. Kafka counts a fetch for every partition of its
 * session, although the message lists only those that changed. */
struct sent_fetch {
    uint64_t id;
    struct {
        bool is_fetched;
        uint32_t leader_epoch, last_epoch;
        uint64_t end;
    } partitions[PARTITIONS];
};

struct watched_link {
    struct sent_fetch sent[FETCHES_KEPT]; /* a ring */
    size_t sent_count;
    uint64_t newest_id;             /* of the fetches that arrived */
    uint64_t at_end_ns[PARTITIONS]; /* when a fetch last showed the leader's log end, or 0 */
};

/* Wraps the brokers' hooks, to compare the leaders' requests before and after each event. */
struct spy {
    struct broker_hooks hooks;
    struct findings *findings;
};

struct findings {
    struct watched_link links[BROKERS + 1][BROKERS + 1]; /* by follower and leader */
    struct {
        uint32_t partition_epoch;
        uint16_t isr;
    } asked[BROKERS + 1][PARTITIONS];
    uint32_t additions, removals, added_without_fetch, removed_early;
};

static void note_sent_fetch(void *state, const struct cluster_state *cluster,
                            const struct record *record)
{
    struct watched_link *link = &((struct findings *)state)->links[record->node][record->peer];
    struct sent_fetch *fetch = &link->sent[link->sent_count++ % FETCHES_KEPT];
    fetch->id = record->value;
    for (uint32_t i = 0; i < cluster->scenario->layout.partition_count; i++) {
        const struct replica *replica = broker_replica(cluster, record->node, i);
        fetch->partitions[i].is_fetched =
            replica->source == record->peer && replica->retry_ns <= cluster->now_ns;
        fetch->partitions[i].leader_epoch = replica->epoch;
        fetch->partitions[i].last_epoch = replica_epoch_before(replica, replica->end);
        fetch->partitions[i].end = replica->end;
    }
}

static void note_arrived_fetch(struct findings *findings, const struct cluster_state *cluster,
                               const struct packet *packet)
{
    struct watched_link *link = &findings->links[packet->label.from][packet->label.to];
    const struct sent_fetch *fetch = link->sent;
    while (fetch < link->sent + FETCHES_KEPT && fetch->id != packet->id)
        fetch++;
    if (fetch == link->sent + FETCHES_KEPT || packet->id <= link->newest_id)
        return;
    link->newest_id = packet->id;
    for (uint32_t i = 0; i < cluster->scenario->layout.partition_count; i++) {
        const struct replica *led = broker_replica(cluster, packet->label.to, i);
        if (led->leads && fetch->partitions[i].is_fetched &&
            fetch->partitions[i].leader_epoch == led->epoch &&
            fetch->partitions[i].end == led->end &&
            fetch->partitions[i].last_epoch == replica_epoch_before(led, led->end))
            link->at_end_ns[i] = cluster->now_ns;
    }
}

/* `fetcher` is the broker whose fetch the leader has just handled, or 0. */
static void judge_new_request(struct findings *findings, const struct cluster_state *cluster,
                              const struct replica *led, uint32_t fetcher)
{
    const struct leadership *now = led->leadership;
    uint16_t wanted = now->wanted_isr;
    bool is_new =
        findings->asked[led->leader][led->partition].isr != wanted ||
        findings->asked[led->leader][led->partition].partition_epoch != now->partition_epoch;
    findings->asked[led->leader][led->partition].isr = wanted;
    findings->asked[led->leader][led->partition].partition_epoch = now->partition_epoch;
    for (uint32_t id = 1; wanted && is_new && id <= BROKERS; id++) {
        uint16_t bit = metadata_bit(&cluster->scenario->layout, led->partition, id);
        uint64_t at_end_ns = findings->links[id][led->leader].at_end_ns[led->partition];
        bool adds = wanted & ~now->isr & bit, removes = now->isr & ~wanted & bit;
        findings->additions += adds;
        findings->added_without_fetch += adds && id != fetcher;
        findings->removals += removes;
        findings->removed_early +=
            removes && at_end_ns && cluster->now_ns - at_end_ns <= cluster->brokers->options.lag_ns;
    }
}

static struct findings *findings_of(const struct world *world)
{
    return ((const struct spy *)world->broker_hooks)->findings;
}

static void judge_leaders(const struct world *world, const struct raft_message *fetch)
{
    for (uint32_t id = 1; id <= BROKERS; id++)
        for (uint32_t i = 0; i < world->state.scenario->layout.partition_count; i++) {
            const struct replica *replica = broker_replica(&world->state, id, i);
            if (replica->leads)
                judge_new_request(findings_of(world), &world->state, replica,
                                  fetch && fetch->to == id ? fetch->from : 0);
        }
}

static void spy_on_receive(struct world *world, struct node *node, const struct packet *packet)
{
    bool is_fetch = packet->label.kind == RAFT_MSG_FETCH;
    judge_leaders(world, NULL);
    if (is_fetch)
        note_arrived_fetch(findings_of(world), &world->state, packet);
    broker_hooks.receive(world, node, packet);
    judge_leaders(world, is_fetch ? &packet->label : NULL);
}

static void spy_on_event(struct world *world, struct event *event)
{
    broker_hooks.event(world, event);
    judge_leaders(world, NULL);
}

static void run_with_spy(const char *json, uint64_t seed, struct findings *findings)
{
    struct scenario scenario;
    struct error error;
    struct spy spy = {broker_hooks, findings};
    struct run *run = run_new();
    spy.hooks.receive = spy_on_receive;
    spy.hooks.event = spy_on_event;
    ck_assert_msg(quoted_read(json, &scenario, &error), "%s", error.text);
    run_prepare(run, &scenario, seed, NULL);
    run->world->broker_hooks = &spy.hooks;
    cluster_subscribe(run->cluster, KINDS(RECORD_SENT),
                      (struct subscription){.observe = note_sent_fetch,
                                            .state = findings,
                                            .messages = RAFT_MSG_BIT(FETCH)});
    run_until(run, scenario.duration_ns);
    ck_assert_msg(!run->cluster->stream->judge.broken, "unsafe: seed %u of %s", (unsigned)seed,
                  json);
    /* All faults ended a minute ago, so the laws must not hold just because nobody rejoins. */
    for (uint32_t i = 0; i < scenario.layout.partition_count; i++)
        ck_assert_msg(metadata_count(newest_partitions(run->cluster)[i].isr) == BROKERS,
                      "an ISR is incomplete at the end: seed %u of %s", (unsigned)seed, json);
    run_free(run);
    scenario_close(&scenario);
}

TEST_EACH(a_follower_joins_only_at_its_fetch_and_stays_while_it_fetches_the_log_end, 0, BATCHES)
{
    const char *given = getenv("ISR_SEEDS");
    uint32_t seeds = given ? (uint32_t)strtoul(given, NULL, 10) : 200, additions = 0, removals = 0;
    for (uint32_t seed = (uint32_t)_i; seed < seeds; seed += BATCHES) {
        struct text json = {0};
        struct findings *findings = allocate(1, sizeof *findings);
        write_random_scenario(&json, &(struct dice){.key = seed});
        run_with_spy(text_of(&json), seed, findings);
        ck_assert_msg(!findings->added_without_fetch && !findings->removed_early,
                      "%u added without a fetch, and %u removed early: seed %u of %s",
                      findings->added_without_fetch, findings->removed_early, seed, text_of(&json));
        additions += findings->additions;
        removals += findings->removals;
        free(findings);
        text_close(&json);
    }
    ck_assert_uint_gt(additions, 0);
    ck_assert_uint_gt(removals, 0);
}
