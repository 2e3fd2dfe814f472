/* Tests KRaft snapshots in complete runs: n3 is down while the other nodes compact their logs. */
#include "sim/cluster/brokers/state.h"
#include "sim/cluster/calls.h"
#include "tests/unit/quoted.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

/* Runs the scenario with snapshots of the given size, and checks that it is safe. `more` holds
 * extra top-level keys, each preceded by a comma. */
static void run_snapshot_scenario(struct stage *stage, const char *preset, const char *size,
                                  const char *more)
{
    struct text plan = {0};
    struct error error;
    text_add(&plan,
             "{'duration': '55s', 'cluster': {'nodes': 3, 'raft': {'preset': '%s', 'snapshot': "
             "{'every': 60, 'keep': 0, 'interval': '0s', 'size': '%s'}}}, "
             "'timeline': [{'at': '8s', 'do': 'crash', 'node': 'n3', 'for': '30s'}]%s}",
             preset, size, more);
    ck_assert_msg(quoted_read(text_of(&plan), &stage->scenario, &error), "%s}", error.text);
    stage->run = run_new();
    stage_run(stage);
    ck_assert_str_eq(stage_rule(stage), "holds");
    text_close(&plan);
}

/* Returns true if n3's applied index is at most two entries behind that of n1. */
static bool n3_has_caught_up(const struct stage *stage)
{
    const struct cluster_state *cluster = stage->run->cluster;
    return cluster->nodes[3]->applied + 2 >= cluster->nodes[1]->applied;
}

static const struct {
    const char *preset;
    uint32_t chunk_mib;
} releases[] = {{"kraft-3.9", 8}, {"kraft-4.0", 8}, {"kraft-4.1", 8}, {"kraft-4.3", 1}};

TEST_EACH(a_snapshot_is_sent_in_chunks_of_8_mib_before_4_3_and_of_1_mib_since, 0, countof(releases))
{
    struct stage stage;
    run_snapshot_scenario(&stage, releases[_i].preset, "24MiB", "");
    ck_assert(n3_has_caught_up(&stage) && stage.run->cluster->nodes[3]->view->first > 60);
    ck_assert_double_eq(run_metric(stage.run, "messages.snapshot.sent") * releases[_i].chunk_mib,
                        24);
    stage_close(&stage);
}

/* n3 starts after the others have compacted their logs, and fetches 40 MB over a slow link. */
static void join_over(struct stage *stage, const char *preset, const char *bandwidth)
{
    struct error error;
    const char *plan =
        str("{'duration': '100s', 'cluster': {'nodes': 3, 'raft': {'preset': '%s', 'snapshot': "
            "{'keep': 0, 'interval': '60s', 'size': '40MB'}}, 'overrides': {'n3': {'start': "
            "'70s'}}}, 'network': {'latency': '1ms', 'links': [{'from': ['n1', 'n2'], 'to': "
            "'n3', 'both': false, 'bandwidth': '%s'}]}}",
            preset, bandwidth);
    ck_assert_msg(quoted_read(plan, &stage->scenario, &error), "%s", error.text);
    stage->run = run_new();
    stage_run(stage);
    ck_assert_double_ge(run_metric(stage->run, "messages.snapshot.sent"), 1);
}

/* The whole snapshot takes 3.2 s, which is more than the request timeout of 2 s. */
TEST_EACH(a_snapshot_crosses_100_mbit_in_chunks_and_deposes_no_leader, 0, countof(releases))
{
    struct stage stage;
    join_over(&stage, releases[_i].preset, "100Mbit/s");
    ck_assert(n3_has_caught_up(&stage));
    ck_assert_double_eq(run_metric(stage.run, "outage.count"), 0);
    stage_close(&stage);
}

/* A chunk of 8 MiB takes 3.4 s. */
TEST_EACH(a_snapshot_crosses_20_mbit_only_in_chunks_of_1_mib, 0, countof(releases))
{
    struct stage stage;
    join_over(&stage, releases[_i].preset, "20Mbit/s");
    ck_assert(n3_has_caught_up(&stage) == (releases[_i].chunk_mib == 1));
    stage_close(&stage);
}

TEST(a_snapshot_restores_the_metadata_of_a_broker)
{
    struct stage stage;
    run_snapshot_scenario(
        &stage, "kraft-4.0", "1MB",
        ", 'elector': {'rules': 'kraft'}, 'topics': [{'name': 'a', 'partitions': 6}]");
    const struct broker *brokers = stage.run->cluster->brokers->items;
    ck_assert(run_metric(stage.run, "messages.snapshot.sent") >= 1);
    ck_assert_uint_eq(brokers[3].metadata.digest, brokers[1].metadata.digest);
    ck_assert_uint_eq(brokers[3].metadata.commands, brokers[1].metadata.commands);
    ck_assert_uint_eq(metadata_count(brokers[3].metadata.partitions[0].isr), 3);
    stage_close(&stage);
}

TEST_EACH(a_snapshot_restores_the_commands_that_a_node_has_applied, 0, 2)
{
    struct stage stage;
    run_snapshot_scenario(
        &stage, _i ? "kraft-4.3" : "etcd-3.5", "1MB",
        ", 'clients': [{'propose': {'every': '100ms', 'until': '50s'}, 'timeout': '2s'}]");
    const struct calls *calls = stage.run->cluster->calls;
    ck_assert(run_metric(stage.run, "messages.snapshot.sent") >= 1);
    ck_assert_uint_gt(prefix_length(&calls->prefixes, calls->machines[3].prefix), 300);
    ck_assert_uint_eq(calls->machines[3].prefix, calls->machines[1].prefix);
    stage_close(&stage);
}
