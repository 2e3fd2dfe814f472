/* Tests the Kafka producer: record order, back-offs, timeouts, and which brokers it asks for
 * metadata. */
#include "sim/cluster/brokers/broker.h"
#include "tests/unit/quoted.h"
#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

/* The observed behaviour of a producer from 10 s on, when the faults begin. Times are in ms; 0
 * means never. */
struct seen {
    uint64_t led_ms, given_up_ms;    /* first new leader; first expiry of a Kafka record */
    uint64_t acked_ms;               /* time of the latest acknowledgement */
    uint64_t stall_ms, stall_end_ms; /* the longest gap between acknowledgements, and its end */
    uint64_t last_acked;             /* id of the last Kafka record that was acknowledged */
    uint32_t sent[5], refreshes, given_up;
    uint32_t records, stored; /* Kafka records produced; those in the last leader's log */
    bool disorder;            /* acknowledgements or the leader's log are out of order */
};

/* Notes the acknowledgement of the Kafka record with id `record`: updates the longest gap between
 * acknowledgements, and flags an id that is out of order. */
static void on_acked(struct seen *seen, uint64_t now_ms, uint64_t record)
{
    if (seen->acked_ms && now_ms - seen->acked_ms > seen->stall_ms) {
        seen->stall_ms = now_ms - seen->acked_ms;
        seen->stall_end_ms = now_ms;
    }
    seen->disorder |= record <= seen->last_acked;
    seen->last_acked = record;
    seen->acked_ms = now_ms;
}

/* Updates the `struct seen` in `state`. Before 10 s, it ignores all events but acknowledgements. */
static void observe_producer_event(void *state, const struct cluster_state *cluster,
                                   const struct record *record)
{
    struct seen *seen = state;
    uint64_t now_ms = cluster->now_ns / NS_PER_MS;
    if (record->kind == RECORD_ACKED)
        on_acked(seen, now_ms, record->value);
    if (now_ms < 10000)
        return;
    if (record->kind == RECORD_PARTITION_LED && !seen->led_ms) {
        seen->led_ms = now_ms;
    } else if (record->kind == RECORD_PRODUCE_GIVEN_UP && seen->given_up++ == 0) {
        seen->given_up_ms = now_ms;
    } else if (record->kind == RECORD_SENT) {
        if (record->message == RAFT_MSG_PRODUCE)
            seen->sent[record->peer]++;
        seen->refreshes += record->message == RAFT_MSG_METADATA;
    }
}

/* Runs a 50 s scenario and returns what the producer did. n1 leads a partition with replicas on n1
 * to n3, and n4 is the controller. The producer runs on n4 and writes a Kafka record every 50 ms
 * from 5 s to 45 s. */
static struct seen run_producer_scenario(const char *transport, const char *produce,
                                         const char *timeline, uint64_t seed)
{
    struct rig rig = {.world = world_new(&broker_hooks)};
    struct error error;
    struct text plan = {0};
    struct seen seen = {0};
    text_add(
        &plan,
        "{'duration': '50s', 'cluster': {'nodes': 4, 'controllers': 1, 'raft': {'preset': "
        "'kraft-4.3'}}, 'network': {'transport': '%s', 'latency': {'uniform': ['1ms', '3ms']}},"
        "'topics': [{'name': 't', 'partitions': 1, 'min_insync_replicas': 2}], 'elector': "
        "{'rules': 'kraft'}, 'clients': [{'at': 'n4', 'produce': {'topic': 't', 'every': "
        "'50ms', 'from': '5s', 'until': '45s'%s}}], 'timeline': [%s]}",
        transport, produce, timeline);
    ck_assert_msg(quoted_read(text_of(&plan), &rig.scenario, &error), "%s", error.text);
    rig_begin(&rig, seed, 0);
    struct cluster_state *cluster = &rig.world->state;
    cluster_subscribe(
        cluster, KINDS(RECORD_SENT, RECORD_ACKED, RECORD_PARTITION_LED, RECORD_PRODUCE_GIVEN_UP),
        (struct subscription){.observe = observe_producer_event, .state = &seen});
    rig_run_to(&rig, 49999);
    const struct replica *replica = broker_replica(cluster, partition_leader(cluster, 0), 0);
    for (uint64_t i = 1; i < replica->end; i++)
        seen.disorder |=
            replica_record_at(replica, i)->record <= replica_record_at(replica, i - 1)->record;
    seen.records = (uint32_t)brokers_of(cluster)->records.count;
    seen.stored = (uint32_t)replica->end;
    text_close(&plan);
    rig_close(&rig);
    return seen;
}

static const char *const transports[] = {"messages", "tcp"};

/* Runs seed 1 with the transport that the current TEST_EACH iteration selects. */
#define RUN(produce, timeline) run_producer_scenario(transports[_i], produce, timeline, 1)
#define KILL "{'at': '10s', 'do': 'crash', 'node': 'n1'}"

TEST_EACH(each_record_is_stored_once_and_in_order_whatever_is_lost, 0, countof(transports))
{
    struct seen seen = RUN("", "{'at': '10s', 'for': '15s', 'do': 'loss', 'probability': '10 %'},"
                               "{'at': '15s', 'for': '5s', 'do': 'stop', 'node': 'n1'}");
    ck_assert_uint_gt(seen.sent[1] + seen.sent[2] + seen.sent[3], 700);
    ck_assert(!seen.disorder);
    ck_assert_uint_eq(seen.stored, seen.records);
    ck_assert_uint_eq(seen.last_acked, seen.records);
}

/* By the time a new leader is elected, the producer refreshes its metadata once per second. It
 * therefore finds that leader 0 to 1 s late, and 0.5 s late on average. */
TEST_EACH(after_a_crash_the_producer_finds_the_new_leader_about_half_a_second_late, 0,
          countof(transports))
{
    enum { SEEDS = 20 };
    uint64_t late_ms = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct seen seen = run_producer_scenario(
            transports[_i], "", "{'at': {'uniform': ['10s', '12s']}, 'do': 'crash', 'node': 'n1'}",
            seed);
        ck_assert_uint_gt(seen.stall_end_ms, seen.led_ms);
        ck_assert_uint_lt(seen.stall_end_ms, seen.led_ms + 2100);
        ck_assert_uint_eq(seen.stored, seen.records);
        late_ms += seen.stall_end_ms - seen.led_ms;
    }
    ck_assert_uint_gt(late_ms / SEEDS, 300);
    ck_assert_uint_lt(late_ms / SEEDS, 800);
}

TEST_EACH(the_producer_backs_off_regardless_of_how_many_records_are_waiting, 0, countof(transports))
{
    struct seen seen = RUN("", KILL);
    ck_assert_uint_gt(seen.stall_ms, 7000);
    ck_assert_uint_lt(seen.sent[1], 20);
    ck_assert_uint_gt(seen.refreshes, 7);
    ck_assert_uint_lt(seen.refreshes, 20);
}

TEST_EACH(a_paused_leader_gets_five_requests_and_blocks_the_producer_until_they_time_out, 0,
          countof(transports))
{
    struct seen seen = RUN(", 'timeout': '20s'", "{'at': '10s', 'do': 'pause', 'node': 'n1'}");
    ck_assert_uint_eq(seen.sent[1], 5);
    ck_assert_uint_lt(seen.led_ms, 21000);
    /* The sender falls asleep when it opens a sixth batch, 250 ms after the first. */
    ck_assert_uint_ge(seen.stall_ms, 20250);
    ck_assert_uint_lt(seen.stall_ms, 20350);
    ck_assert_uint_eq(seen.stored, seen.records);
}

TEST_EACH(a_silent_leader_that_is_killed_resets_the_connection, 0, countof(transports))
{
    struct seen seen = RUN("", "{'at': '10s', 'do': 'pause', 'node': 'n1'},"
                               "{'at': '22s', 'do': 'crash', 'node': 'n1'}");
    ck_assert_uint_gt(seen.stall_ms, 12000);
    ck_assert_uint_lt(seen.stall_ms, 12300);
}

TEST_EACH(a_short_cut_costs_a_retransmission_and_no_timeout, 0, countof(transports))
{
    struct seen seen = RUN("", "{'at': '10s', 'for': '1s', 'do': 'isolate', 'node': 'n1'}");
    ck_assert_uint_gt(seen.stall_ms, 1000);
    ck_assert_uint_lt(seen.stall_ms, 5000);
    ck_assert_uint_eq(seen.refreshes, 0);
}

TEST_EACH(records_are_given_up_one_by_one_and_later_ones_are_stored, 0, countof(transports))
{
    struct seen seen = RUN(", 'give_up': '3s'", KILL);
    ck_assert_uint_ge(seen.given_up_ms, 13000);
    ck_assert_uint_le(seen.given_up_ms, 13050);
    ck_assert_uint_gt(seen.given_up, 80); /* 20 records per second, for at least 4 s */
    ck_assert_uint_eq(seen.stored + seen.given_up, seen.records);
    ck_assert(!seen.disorder);
}

#define ASKS_ONLY_N3 KILL ", {'at': '9s', 'do': 'drop', 'to': 'n2', 'kinds': ['metadata']}"

TEST_EACH(stale_metadata_from_a_broker_keeps_the_producer_from_finding_the_new_leader, 0,
          countof(transports))
{
    struct seen fresh = RUN("", ASKS_ONLY_N3);
    struct seen stale = RUN("", ASKS_ONLY_N3 ", {'at': '15s', 'do': 'drop', 'to': 'n3', 'kinds': "
                                             "['metadata_fetch_reply']}");
    ck_assert_uint_gt(fresh.sent[2], 0);
    ck_assert_uint_gt(stale.led_ms, 0);
    ck_assert_uint_eq(stale.sent[2], 0);
}

TEST_EACH(a_producer_with_acks_0_still_finds_the_new_leader, 0, countof(transports))
{
    struct seen seen = RUN(", 'acks': 0", KILL);
    ck_assert_uint_eq(seen.last_acked, 0);
    ck_assert_uint_gt(seen.sent[2], 400);
    ck_assert_uint_gt(seen.stored, seen.records - 240); /* at most 12 s of records are lost */
}
