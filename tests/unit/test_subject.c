/* Tests what a run's judgement says it is about: the measure, and the part of the run behind it. */
#include "sim/explain/subject.h"
#include "sim/show/run_judgement.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

/* The leader crashes at 5 s. From 20 s to 30 s there is no quorum. */
#define RAFT                                                                                       \
    "'duration': '40s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.5'}}, "                 \
    "'network': {'latency': '1ms'}, 'windows': {'early': ['3s', '15s']}, "                         \
    "'clients': [{'propose': {'every': '100ms', 'from': '35s'}, 'timeout': '1s'}, "                \
    "{'propose': {'every': '100ms', 'from': '3s'}, 'timeout': '1s'}], "                            \
    "'timeline': [{'at': '5s', 'do': 'crash', 'node': 'leader', 'for': '5s'}, "                    \
    "{'at': '20s', 'do': 'crash', 'node': 'all', 'for': '10s'}]"
/* Only the second topic has a producer. Its leader crashes at 10 s. */
#define KAFKA                                                                                      \
    "'duration': '40s', 'cluster': {'nodes': 7, 'controllers': 3, 'raft': {'preset': "             \
    "'kraft-4.3'}}, 'network': {'latency': '1ms'}, 'topics': [{'name': 'idle', 'partitions': 1, "  \
    "'replication_factor': 1}, {'name': 't', 'partitions': 1, 'replication_factor': 1}], "         \
    "'clients': [{'produce': {'topic': 't', 'every': '100ms', 'acks': 'all', 'from': '6s'}}], "    \
    "'timeline': [{'at': '10s', 'do': 'crash', 'node': 'partition-leader:t/0', 'for': '12s'}]"

static const struct {
    const char *scenario, *measure, *limit;
    enum part_kind kind;
    uint32_t from_s; /* the second in which the part begins */
    uint32_t client, partition;
    bool is_whole; /* the part is as long as the value */
} cases[] = {
    {RAFT, "client.wait_ms", "<= 100ms", PART_WAIT, 20, 2, 0, true},
    {RAFT, "client.wait_ms@early", "<= 100ms", PART_WAIT, 5, 2, 0, true},
    {RAFT, "client.outage_ms", "<= 100ms", PART_WAIT, 20, 2, 0, true},
    {RAFT, "client.unserved_ms", "<= 100ms", PART_WAIT, 20, 2, 0, false},
    {RAFT, "client.failed_share", "<= 1%", PART_FAILURES, 20, 2, 0, false},
    {RAFT, "failover_ms", "<= 100ms", PART_LEADER, 20, 0, 0, true},
    {RAFT, "failover_ms@early", "<= 100ms", PART_LEADER, 5, 0, 0, true},
    {RAFT, "failover.outage_ms", "<= 100ms", PART_LEADER, 20, 0, 0, true},
    {RAFT, "failover.outage_ms.first", "<= 100ms", PART_LEADER, 5, 0, 0, true},
    {RAFT, "availability", ">= 99%", PART_LEADER, 20, 0, 0, false},
    {RAFT, "cold_start_ms", "<= 100ms", PART_LEADER, 0, 0, 0, false},
    {RAFT, "outage.count", "<= 1", PART_LEADER, 20, 0, 0, false},
    {RAFT, "outage.count", ">= 3", PART_NONE, 0, 0, 0, false},
    {RAFT, "messages.sent", "<= 1", PART_NONE, 0, 0, 0, false},
    {KAFKA, "produce.stall_ms", "<= 1s", PART_WAIT, 10, 0, 2, true},
    {KAFKA, "client.slowest_ms", "<= 1s", PART_REQUEST, 10, 1, 2, true},
    {KAFKA, "partition.longest_outage_ms", "<= 1s", PART_WRITES, 10, 0, 2, true},
    {KAFKA, "partition.total_ms", "<= 1s", PART_PARTITION, 10, 0, 2, true},
};

static void run_with(struct stage *stage, const char *scenario, const char *more)
{
    stage_open(stage, str("%s, %s", scenario, more));
    stage_run(stage);
}

TEST_EACH(a_missed_check_carries_the_part_of_the_run_that_gave_its_value, 0, countof(cases))
{
    struct stage stage;
    run_with(&stage, cases[_i].scenario,
             str("'expect': {'%s': '%s'}", cases[_i].measure, cases[_i].limit));
    const struct subject subject = run_judgement(stage.run).subject;
    ck_assert_int_eq(subject.kind, SUBJECT_CHECK);
    ck_assert_str_eq(subject.measure, cases[_i].measure);
    ck_assert_int_eq(subject.part.kind, cases[_i].kind);
    ck_assert_uint_eq(subject.part.time.from_ns / NS_PER_S, cases[_i].from_s);
    ck_assert_uint_eq(subject.part.client, cases[_i].client);
    ck_assert_uint_eq(subject.part.partition, cases[_i].partition);
    if (cases[_i].is_whole)
        ck_assert_double_eq((double)interval_length_ns(subject.part.time) / NS_PER_MS,
                            subject.value.number);
    stage_close(&stage);
}
END_TEST

TEST(without_a_limit_the_subject_is_the_most_serious_harm)
{
    struct stage stage;
    run_with(&stage, RAFT, "'strict': true");
    const struct subject subject = run_judgement(stage.run).subject;
    ck_assert_int_eq(subject.kind, SUBJECT_HARM);
    ck_assert_uint_eq(subject.harms, HARM_BIT(long_outage));
    ck_assert_int_eq(subject.part.kind, PART_LEADER);
    ck_assert_uint_eq(subject.part.time.from_ns, 20 * NS_PER_S);
    stage_close(&stage);
}
END_TEST

TEST(explain_is_about_a_limit_that_the_run_exceeds_even_if_only_a_sweep_can_judge_it)
{
    struct stage stage;
    run_with(&stage, RAFT, "'objectives': {'client.wait_ms.p90': '<= 1s'}");
    ck_assert_int_eq(run_judgement(stage.run).subject.kind, SUBJECT_HARM);
    const struct subject subject = subject_to_explain(stage.run);
    ck_assert_int_eq(subject.kind, SUBJECT_OBJECTIVE);
    ck_assert_int_eq(subject.part.kind, PART_WAIT);
    stage_close(&stage);
}
END_TEST
