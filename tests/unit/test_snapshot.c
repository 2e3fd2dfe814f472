/* Tests Raft snapshots: sending them to a lagging follower, crashes while one is made, and memory
 * use without them. */
#include <string.h>

#include "sim/cluster/brokers/broker.h"
#include "sim/observe/judge/chain.h"
#include "tests/unit/quoted.h"
#include "tests/unit/rig.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

#define TRANSFERS (KINDS(RECORD_SNAPSHOT_SENT, RECORD_SNAPSHOT_FAILED, RECORD_SNAPSHOT_RESTORED))

/* Opens a scenario in which n1 leads from 1 s on, and commits entries 2 to 5 while n3 is down from
 * 2 to 4 s. Each string argument is extra JSON for the scenario section of the same name, and must
 * be empty or begin with a comma. */
static void open_with_lagging_follower(struct rig *rig, const char *snapshot, const char *network,
                                       const char *timeline)
{
    struct text plan = {0};
    struct error error;
    text_add(&plan,
             "{'duration': '30s', 'network': {'latency': '1ms' %s}, "
             "'cluster': {'nodes': 3, 'raft': {'flavor': 'etcd', 'heartbeat': '100ms', "
             "'election_timeout': ['50s', '90s'], 'snapshot': {'every': 5 %s}}}, "
             "'timeline': [{'at': '1s', 'do': 'campaign', 'node': 'n1'},"
             "{'at': '2s', 'do': 'crash', 'node': 'n3', 'for': '2s'},"
             "{'at': '3s', 'do': 'propose', 'node': 'n1', 'count': 4} %s]}",
             network, snapshot, timeline);
    *rig = (struct rig){.world = world_new(&broker_hooks)};
    ck_assert_msg(quoted_read(text_of(&plan), &rig->scenario, &error), "%s", error.text);
    text_close(&plan);
}

static const struct {
    const char *snapshot, *network, *timeline, *expected_events;
} transfers[] = {
    {"", "", "", "4006 snapshot_sent n1\n4007 snapshot_restored n3\n"},
    {", 'keep': 4", "", "", ""},
    {", 'make': '2s'", "", "", ""},
    {", 'restore': '3s'", "", "", "4006 snapshot_sent n1\n7007 snapshot_restored n3\n"},
    {", 'size': '1MB'", ", 'bandwidth': '1MB/s'", "",
     "4006 snapshot_sent n1\n5007 snapshot_restored n3\n"},
    {"", "", ", {'at': '4s', 'do': 'drop', 'kinds': ['snapshot'], 'for': '50ms'}",
     "4006 snapshot_sent n1\n4006 snapshot_failed n1\n4104 snapshot_sent n1\n4105 "
     "snapshot_restored n3\n"},
};

TEST_EACH(a_follower_that_needs_compacted_entries_gets_a_snapshot_at_the_expected_time, 0,
          countof(transfers))
{
    struct rig rig;
    open_with_lagging_follower(&rig, transfers[_i].snapshot, transfers[_i].network,
                               transfers[_i].timeline);
    ck_assert_str_eq(rig_run(&rig, 1, TRANSFERS), transfers[_i].expected_events);
    ck_assert_uint_eq(rig.world->nodes[3].state.applied, 5);
    rig_close(&rig);
}

/* An ordinary RPC times out after 5 or 10 s, but a snapshot that takes 12 s to send must still
 * arrive. */
TEST_EACH(over_tcp_a_snapshot_may_take_longer_than_the_rpc_timeout, 0, 2)
{
    static const char *const networks[] = {
        ", 'bandwidth': '250kB/s', 'transport': 'tcp', 'connections': {'like': 'etcd'}",
        ", 'bandwidth': '250kB/s', 'transport': 'tcp', 'connections': {'like': 'hashicorp'}"};
    struct rig rig;
    open_with_lagging_follower(&rig, ", 'size': '3MB'", networks[_i], "");
    rig_begin(&rig, 1, TRANSFERS);
    rig_run_to(&rig, 16000);
    ck_assert_uint_eq(rig.world->nodes[3].state.applied, 1);
    rig_run_to(&rig, 20000);
    ck_assert_uint_eq(rig.world->nodes[3].state.applied, 5);
    ck_assert_ptr_null(strstr(text_of(&rig.story), "failed"));
    rig_close(&rig);
}

TEST(a_crash_loses_a_snapshot_that_is_being_made_and_keeps_one_that_is_stored)
{
    struct rig rig;
    open_with_lagging_follower(&rig, ", 'make': '500ms'", "",
                               ", {'at': '3200ms', 'do': 'crash', 'node': 'n2', 'for': '100ms'}"
                               ", {'at': '5s', 'do': 'crash', 'node': 'n2', 'for': '100ms'}");
    rig_begin(&rig, 1, NULL);
    const struct node_state *node = &rig.world->nodes[2].state;
    rig_run_to(&rig, 3700);
    ck_assert_uint_eq(node->view->first, 1);
    rig_run_to(&rig, 5101);
    ck_assert_uint_eq(node->incarnation, 3);
    ck_assert_uint_eq(node->view->first, 6);
    ck_assert_uint_eq(node->applied, 5);
    ck_assert_uint_eq(node->view->vote, 1);
    rig_close(&rig);
}

/* n3 misses the first 30,000 entries. In the first iteration it stays down; in the second it
 * returns and catches up. */
TEST_EACH(without_snapshots_old_entries_use_little_memory_and_can_still_be_sent, 0, 2)
{
    enum { ROOM_MAX = 16384 };
    struct stage stage;
    struct text plan = {0};
    text_add(&plan,
             "'duration': '32s', 'clients': [{'propose': {'every': '1ms'}}], "
             "'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.5', 'max_entries': 500, "
             "'snapshot': {'every': 0}}}, "
             "'timeline': [{'at': '10ms', 'do': 'crash', 'node': 'n3' %s}]",
             _i ? ", 'for': '31s'" : "");
    stage_open(&stage, text_of(&plan));
    stage_run(&stage);
    const struct cluster_state *cluster = stage.run->cluster;
    ck_assert(!cluster->stream->judge.broken);
    ck_assert_uint_gt(cluster->nodes[_i ? 3 : 1]->applied, 29000);
    ck_assert_uint_le(cluster->nodes[1]->disk.log.room, ROOM_MAX);
    ck_assert_uint_le(chains_of(cluster)->logs[1].room, ROOM_MAX);
    ck_assert_uint_le(chains_of(cluster)->entries.count, ROOM_MAX);
    text_close(&plan);
    stage_close(&stage);
}
