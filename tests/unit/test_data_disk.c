/* Tests partition logs on a disk with a page cache: the effect of a hung disk, and which Kafka
 * records a power failure loses. */
#include "sim/base/text.h"
#include "sim/observe/run/run.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

/* Runs a 100 s scenario in which a producer writes every 20 ms, and returns the value of
 * `metric`. */
static double metric_after_run(const char *timeline, const char *metric, bool flush_each_record)
{
    struct text plan = {0};
    struct scenario scenario;
    struct error error;
    struct metric_ref ref;
    struct run *run = run_new();
    text_add(&plan,
             "{'duration': '100s', 'cluster': {'nodes': ['b1', 'b2', 'b3', 'c1', 'c2', 'c3'], "
             "'voters': ['c1', 'c2', 'c3'], 'learners': ['b1', 'b2', 'b3'], "
             "'raft': {'preset': 'kraft-4.0'}}, "
             "'disk': {'fsync': '5ms'}, 'network': {'latency': '1ms'}, 'topics': [{'name': 'a', "
             "'partitions': 1, 'min_insync_replicas': 2, 'flush_each_record': %s}], 'elector': "
             "{'rules': 'kraft'}, 'clients': [{'produce': "
             "{'topic': 'a', 'every': '20ms', 'acks': 'all', 'from': '5s'}}], 'timeline': [%s]}",
             flush_each_record ? "true" : "false", timeline);
    ck_assert_msg(quoted_read(text_of(&plan), &scenario, &error), "%s", error.text);
    run_execute(run, &scenario, 1, NULL);
    ck_assert_msg(!run->cluster->stream->judge.broken, "%s", timeline);
    ck_assert_msg(metric_resolve(metric, &ref, NULL), "%s", metric);
    double number = measure_value(run->measures, &ref, 0).number;
    run_free(run);
    scenario_close(&scenario);
    text_close(&plan);
    return number;
}

static const struct {
    const char *timeline, *metric;
    double least, most;
} cases[] = {
    /* A leader with a hung disk keeps its session, so no other broker takes over the partition. */
    {"{'at': '30s', 'do': 'disk-stall', 'node': 'b1', 'for': '20s'}", "partition.leader_changes", 0,
     0},
    {"{'at': '30s', 'do': 'disk-stall', 'node': 'b1', 'for': '20s'}", "client.outage_ms", 19000,
     21000},
    /* A follower whose disk hangs leaves the ISR after replica.lag.time.max.ms, 30 s. */
    {"{'at': '30s', 'do': 'disk-stall', 'node': 'b2', 'for': '20s'}", "partition.isr_shrinks", 0,
     0},
    {"{'at': '30s', 'do': 'disk-stall', 'node': 'b2', 'for': '50s'}", "partition.isr_shrinks", 1,
     1},
    /* The page cache survives a process crash, but not a power failure. */
    {"{'at': '30s', 'do': 'crash', 'node': ['b1', 'b2', 'b3'], 'for': '10s'}", "produce.lost", 0,
     0},
    {"{'at': '30s', 'do': 'crash', 'power': true, 'node': ['b1', 'b2', 'b3'], 'for': '10s'}",
     "produce.lost", 1, 1250},
    {"{'at': '30s', 'do': 'crash', 'power': true, 'node': 'b1', 'for': '10s'}", "produce.lost", 0,
     0},
    /* Brokers flush their logs in a controlled shutdown, so a later power failure loses nothing. */
    {"{'at': '30s', 'do': 'stop', 'node': ['b1', 'b2', 'b3'], 'for': '30s'}, {'at': '40s', 'do': "
     "'crash', 'power': true, 'node': ['b1', 'b2', 'b3'], 'for': '10s'}",
     "produce.lost", 0, 0},
};

TEST_EACH(a_record_waits_for_a_hung_disk_and_is_lost_only_if_all_machines_lose_power, 0,
          countof(cases))
{
    double number = metric_after_run(cases[_i].timeline, cases[_i].metric, false);
    ck_assert_msg(number >= cases[_i].least && number <= cases[_i].most, "%s: %s is %g",
                  cases[_i].timeline, cases[_i].metric, number);
}

/* With flush.messages=1, each Kafka record waits for two 5 ms fsyncs, first the leader's and then
 * the followers'. Its latency therefore exceeds 10 ms. */
TEST(flushing_each_record_adds_latency_but_a_power_failure_loses_nothing)
{
    static const char power[] =
        "{'at': '30s', 'do': 'crash', 'power': true, 'node': ['b1', 'b2', 'b3'], 'for': '10s'}";
    ck_assert(metric_after_run(power, "produce.lost", true) == 0);
    ck_assert(metric_after_run("", "produce.latency_ms", false) < 10);
    ck_assert(metric_after_run("", "produce.latency_ms", true) > 10);
}
