/* Tests the detection of harms: bad outcomes of a run, such as no-leader or data-lost. Checks which
 * harms are found, which of them the scenario expects, and the resulting exit status. Also tests
 * runs that continue past `duration`. */
#include <stdio.h>
#include <string.h>

#include "tests/unit/quoted.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

#define ETCD "'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.5'}}, "
#define LAN "'network': {'latency': '1ms'}, "
#define ELECT_N1 "{'at': '10ms', 'do': 'campaign', 'node': 'n1'}"
#define KAFKA                                                                                      \
    "'cluster': {'nodes': 6, 'controllers': 3, 'raft': {'preset': 'kraft-4.3'}}, " LAN             \
    "'topics': [{'name': 't', 'partitions': 3, 'replication_factor': 3, "                          \
    "'min_insync_replicas': 2}], 'elector': {'rules': 'kraft'}, "
#define PRODUCER "'clients': [{'produce': {'topic': 't', 'every': '100ms', 'acks': 'all'}}], "
#define QUORUM_LOST                                                                                \
    "'duration': '20s', " ETCD LAN "'timeline': [{'at': '5s', 'do': 'crash', 'node': ['n1', "      \
    "'n2']}]"
#define LEADER_DIES_LATE                                                                           \
    "'duration': '10s', " ETCD "'timeline': [{'at': '9.9s', 'do': 'crash', 'node': 'leader'}]"
#define BROKER_DIES_LATE                                                                           \
    "'duration': '20s', " KAFKA PRODUCER                                                           \
    "'timeline': [{'at': '18s', 'do': 'crash', 'node': 'partition-leader:t/0'}]"
#define CHURN                                                                                      \
    "'duration': '30s', 'cluster': {'nodes': 3, 'raft': {'preset': 'etcd-3.5', 'pre_vote': "       \
    "false}}, " LAN "'timeline': [" ELECT_N1 ", {'at': '3s', 'do': 'isolate', 'node': 'n3'}]"
#define ALL_DOWN_LATE                                                                              \
    "'duration': '10s', " ETCD LAN                                                                 \
    "'chaos': [{'every': '9900ms', 'do': 'crash', 'node': 'all', 'for': '20s'}]"
#define REMOVED_LEADER                                                                             \
    "'cluster': {'nodes': 3, 'raft': {'preset': 'raft-rs-0.7'}}, 'timeline': [{'at': '6s', 'do': " \
    "'remove-node', 'node': 'leader'}]"

static const struct {
    const char *name, *scenario;
    /* `harms` names the bad outcomes that raftsim must find in the run. `expected` names those of
     * them that raftsim must treat as expected by the scenario. */
    const char *harms, *expected;
    int status; /* the exit status that the run must get */
} cases[] = {
    {"an ordinary failover is no harm",
     "'duration': '10s', " ETCD LAN "'timeline': [{'at': '5s', 'do': 'crash', 'node': 'leader'}]",
     "", "", 0},
    {"nor is one that the run's end cuts short", LAN LEADER_DIES_LATE, "", "", 0},
    {"its bound is judged by its true length",
     LAN LEADER_DIES_LATE ", 'expect': {'outage.longest_ms': '<= 500ms'}", "", "", 1},
    {"which may meet the bound", LAN LEADER_DIES_LATE ", 'expect': {'failover.total_ms': '<= 5s'}",
     "", "", 0},
    {"a lost quorum fails", QUORUM_LOST, "no-leader long-outage", "", 1},
    {"a strict scenario fails on it", QUORUM_LOST ", 'strict': true", "no-leader long-outage", "",
     1},
    {"liveness does not hold of it", QUORUM_LOST ", 'expect': {'liveness': 'holds'}",
     "no-leader long-outage", "", 1},
    {"unless the scenario names that end",
     QUORUM_LOST ", 'strict': true, 'expected_harms': 'no-leader', 'expect': {'liveness': 'holds'}",
     "no-leader long-outage", "no-leader long-outage", 0},
    {"or an expectation admits it",
     QUORUM_LOST ", 'strict': true, 'expect': {'liveness': 'holds', 'availability': '< 0.5'}",
     "no-leader long-outage", "no-leader long-outage", 0},
    {"a bound that holds without the harm admits nothing",
     QUORUM_LOST ", 'strict': true, 'expect': {'leaderless_ms': '>= 1ms', 'availability': '> 0.1'}",
     "no-leader long-outage", "", 1},
    {"expecting an outage is not expecting to end in it",
     QUORUM_LOST ", 'expect': {'liveness': 'holds', 'outage.count': '>= 1'}",
     "no-leader long-outage", "", 1},
    {"nor is a lower bound that an ordinary failover meets",
     QUORUM_LOST ", 'strict': true, 'expect': {'outage.longest_ms': '>= 1s'}",
     "no-leader long-outage", "", 1},
    {"one beyond that is",
     QUORUM_LOST ", 'strict': true, 'expect': {'outage.longest_ms': '>= 10s'}",
     "no-leader long-outage", "no-leader long-outage", 0},
    {"so is any on the outage at the end",
     QUORUM_LOST ", 'strict': true, 'expect': {'outage.open_ms': '> 0ms'}", "no-leader long-outage",
     "no-leader long-outage", 0},
    {"a range says that the outage ends",
     QUORUM_LOST ", 'expect': {'outage.longest_ms': ['>= 10s', '<= 20s']}", "no-leader long-outage",
     "long-outage", 1},
    {"a bound on another outage does not allow one that went on after the end",
     ALL_DOWN_LATE ", 'strict': true, 'expect': {'startup.total_ms': '<= 5s'}",
     "long-outage not-survived", "", 1},
    {"a bound that has measured all of it does",
     ALL_DOWN_LATE ", 'strict': true, 'expect': {'outage.longest_ms': '<= 30s'}",
     "long-outage not-survived", "long-outage not-survived", 0},
    {"a time that never ends misses its bound",
     QUORUM_LOST ", 'expect': {'outage.longest_ms': '<= 10min'}", "no-leader long-outage", "", 1},
    {"a bound beyond the limit does not excuse it",
     QUORUM_LOST ", 'expect': {'outage.longest_ms': '<= 2h'}", "no-leader long-outage", "", 1},
    {"a run too short to require a leader goes on", "'duration': '7s', " LAN REMOVED_LEADER,
     "no-leader long-outage", "", 4},
    {"small loss only lengthens the wait",
     "'duration': '7s', 'network': {'latency': '1ms', 'loss': 0.01, 'transport': "
     "'tcp'}, " REMOVED_LEADER,
     "no-leader long-outage", "", 4},
    {"so does ample bandwidth",
     "'duration': '7s', 'network': {'latency': '1ms', 'bandwidth': '1Gbit/s'}, " REMOVED_LEADER,
     "no-leader long-outage", "", 4},
    {"heavy loss leaves no leader, but violates no liveness",
     "'duration': '7s', 'network': {'latency': '1ms', 'loss': 0.05}, " REMOVED_LEADER,
     "no-leader long-outage", "", 1},
    {"nor do clocks that stand still",
     "'duration': '15s', 'cluster': {'nodes': 3}, " LAN
     "'timeline': [{'at': '2s', 'do': 'clock-jump', 'node': 'all', 'by': '-1h'}, {'at': '3s', "
     "'do': 'crash', 'node': 'leader'}]",
     "no-leader long-outage", "", 1},
    {"a restarted process does not wait for its clock",
     "'duration': '15s', 'cluster': {'nodes': 3}, " LAN
     "'timeline': [{'at': '2s', 'do': 'clock-jump', 'node': 'all', 'by': '-1h'}, {'at': '3s', "
     "'do': 'restart', 'node': 'all'}]",
     "", "", 0},
    {"entries that only dead nodes hold are lost",
     "'duration': '10s', " ETCD LAN
     "'clients': [{'propose': {'every': '100ms'}}], 'timeline': [" ELECT_N1
     ", {'at': '2s', 'do': 'isolate', 'node': 'n3', 'for': '3s'}, {'at': '4s', 'do': 'crash', "
     "'node': ['n1', 'n2']}]",
     "data-lost no-leader clients-unserved long-outage", "", 1},
    {"also if a limit stops the run while it goes on",
     "'duration': '10s', 'max_events': 3000, " ETCD LAN
     "'clients': [{'propose': {'every': '100ms'}}], 'timeline': [" ELECT_N1
     ", {'at': '2s', 'do': 'isolate', 'node': 'n3', 'for': '3s'}, {'at': '4s', 'do': 'crash', "
     "'node': ['n1', 'n2']}]",
     "data-lost no-leader clients-unserved long-outage", "", 1},
    {"so are records that a power failure takes",
     "'duration': '50s', " KAFKA PRODUCER "'timeline': [{'at': '20s', 'do': 'crash', 'node': "
     "['n1', 'n2', 'n3'], 'power': true, 'for': '1s'}]",
     "data-lost not-survived", "", 1},
    {"partitions without brokers have no leader",
     "'duration': '60s', " KAFKA
     "'timeline': [{'at': '10s', 'do': 'crash', 'node': ['n1', 'n2', 'n3']}]",
     "partitions-down long-outage", "", 1},
    {"a broker's failover that the end cuts short is no harm", BROKER_DIES_LATE, "", "", 0},
    {"its stall is judged by its true length",
     BROKER_DIES_LATE ", 'expect': {'produce.stall_ms': '<= 5s'}", "", "", 1},
    {"one partition that stalls leaves its producer unserved",
     "'duration': '40s', " KAFKA PRODUCER
     "'timeline': [{'at': '15s', 'do': 'cut', 'from': 'partition-leader:t/0', 'to': ['n1', 'n2', "
     "'n3'], 'both': true}]",
     "partitions-down clients-unserved long-outage records-dropped "
     "replica-out-of-sync",
     "", 1},
    {"a partition below its minimum in sync is broken without a producer too",
     "'duration': '40s', " KAFKA "'timeline': [{'at': '5s', 'do': 'crash', 'node': ['n1', 'n2']}]",
     "clients-unserved", "", 1},
    {"but not while it only waits for one dead follower",
     "'duration': '20s', " KAFKA "'timeline': [{'at': '18s', 'do': 'crash', 'node': 'n1'}]", "", "",
     0},
    {"a client beside a dead node is not served",
     "'duration': '15s', " ETCD LAN "'clients': [{'propose': {'every': '200ms', 'ask': 'any'}, "
     "'at': 'n2'}], 'timeline': [" ELECT_N1 ", {'at': '3s', 'do': 'crash', 'node': 'n2'}]",
     "clients-unserved", "", 1},
    {"nor is one that stops sending just before the end",
     "'duration': '20s', " ETCD LAN "'clients': [{'propose': {'every': '200ms', 'ask': 'any', "
     "'until': '19s'}, 'at': 'n2'}], 'timeline': [" ELECT_N1
     ", {'at': '3s', 'do': 'crash', 'node': 'n2'}]",
     "clients-unserved", "", 1},
    {"unless the node has come back since",
     "'duration': '15s', " ETCD LAN "'clients': [{'propose': {'every': '200ms', 'ask': 'any', "
     "'until': '12s'}, 'at': 'n2'}], 'timeline': [" ELECT_N1
     ", {'at': '3s', 'do': 'crash', 'node': 'n2', 'for': '10s'}]",
     "", "", 0},
    {"a client that only reads is not served there either",
     "'duration': '15s', " ETCD LAN
     "'clients': [{'read': {'every': '200ms', 'ask': 'any'}, 'at': 'n2'}], 'timeline': [" ELECT_N1
     ", {'at': '3s', 'do': 'crash', 'node': 'n2'}]",
     "clients-unserved", "", 1},
    {"a slow client's waits do not add up to an outage",
     "'duration': '15s', " ETCD LAN
     "'clients': [{'propose': {'every': '200ms'}}], 'timeline': [" ELECT_N1
     ", {'at': '3s', 'do': 'disk-slow', 'node': 'all', 'fsync': '400ms'}]",
     "backlog", "", 0},
    {"a follower that gets no entries is behind",
     "'duration': '15s', " ETCD LAN
     "'clients': [{'propose': {'every': '200ms'}}], 'timeline': [" ELECT_N1
     ", {'at': '3s', 'do': 'drop', 'to': 'n3', 'kinds': ['append']}]",
     "followers-behind", "", 0},
    {"also where other faults come and go up to the end",
     "'duration': '15s', " ETCD LAN
     "'clients': [{'propose': {'every': '200ms'}}], 'timeline': [" ELECT_N1
     ", {'at': '3s', 'do': 'drop', 'to': 'n3', 'kinds': ['append']}], "
     "'chaos': [{'every': '1s', 'do': 'delay', 'add': '1ms', 'for': '100ms'}]",
     "followers-behind", "", 0},
    {"but not if its own fault ends just before the end",
     "'duration': '15s', " ETCD LAN
     "'clients': [{'propose': {'every': '200ms'}}], 'timeline': [" ELECT_N1
     ", {'at': '3s', 'do': 'drop', 'to': 'n3', 'kinds': ['append'], 'for': '11999ms'}]",
     "", "", 0},
    {"an outage of many timeouts is long",
     "'duration': '30s', " ETCD LAN
     "'timeline': [{'at': '5s', 'do': 'crash', 'node': 'all', 'for': '10s'}]",
     "long-outage not-survived", "", 0},
    {"a bound that has measured it allows it",
     "'duration': '30s', " ETCD LAN
     "'strict': true, 'expect': {'outage.longest_ms': '<= 20s'}, 'timeline': [{'at': '5s', 'do': "
     "'crash', 'node': 'all', 'for': '10s'}]",
     "long-outage not-survived", "long-outage not-survived", 0},
    {"a node that campaigns in vain churns terms", CHURN, "term-churn", "", 0},
    {"expecting a leader does not allow that",
     CHURN ", 'strict': true, 'expect': {'leaders.count': '>= 1'}", "term-churn", "", 1},
    {"expecting many terms does", CHURN ", 'strict': true, 'expect': {'terms.begun': '>= 10'}",
     "term-churn", "term-churn", 0},
    {"one term for each crash is no churn, but the outages add up",
     "'duration': '60s', " ETCD LAN
     "'chaos': [{'every': '4s', 'until': '55s', 'do': 'crash', 'node': 'leader', 'for': '500ms'}]",
     "long-outage", "", 0},
    {"an expected violation does not excuse a missing leader",
     "'duration': '1s', 'cluster': {'nodes': 3, 'raft': {'persist_after_send': true}}, " LAN
     "'disk': {'fsync': '20ms'}, 'timeline': [{'at': '0s', 'do': 'drop', 'kinds': "
     "['vote_reply']}], "
     "'continue_after': ['durable-before-claimed'], 'expect': {'safety': "
     "'broken:durable-before-claimed'}",
     "safety no-leader long-outage term-churn", "safety", 1},
    {"a fault that never fires is undecided",
     "'duration': '10s', " ETCD LAN "'timeline': [" ELECT_N1
     ", {'when': {'record': 'became_leader', 'count': 5}, 'do': 'crash', 'node': 'leader'}]",
     "fault-not-fired", "", 6},
    {"a timeline of which nothing fires is undecided",
     "'duration': '10s', " ETCD LAN "'timeline': [{'when': {'record': 'became_leader', 'count': "
     "5}, 'do': 'crash', 'node': 'leader'}]",
     "fault-not-fired", "", 6},
    {"a run that its until ends in an election does not go on",
     "'duration': '10s', " ETCD LAN
     "'until': {'record': 'crashed'}, 'timeline': [{'at': '5s', 'do': 'crash', 'node': 'leader'}], "
     "'expect': {'liveness': 'holds'}",
     "", "", 0},
    {"one that it ends without a quorum fails",
     "'duration': '10s', " ETCD LAN
     "'until': {'record': 'crashed'}, 'timeline': [{'at': '5s', 'do': 'crash', 'node': 'all'}], "
     "'expect': {'liveness': 'holds'}",
     "no-leader long-outage", "", 1},
    {"many short outages are a long time without a working leader",
     "'duration': '60s', " ETCD LAN "'chaos': [{'every': '2200ms', 'until': '57s', 'do': 'crash', "
     "'node': 'leader', 'for': '200ms'}]",
     "long-outage", "", 0},
    {"entries that a node skips are never applied",
     "'duration': '10s', 'cluster': {'nodes': 3, 'raft': {'preset': 'raft-rs-0.7', "
     "'discard_light_ready': true}}, " LAN "'disk': {'fsync': {'uniform': ['1ms', '40ms']}}, "
     "'clients': [{'propose': {'every': '100ms'}}]",
     "followers-behind", "", 0},
    {"one failed request of a client that seldom writes is no harm",
     "'duration': '41s', " ETCD LAN
     "'clients': [{'propose': {'every': '14s', 'ask': 'any'}, 'at': 'n2'}], 'timeline': [" ELECT_N1
     ", {'at': '27s', 'do': 'crash', 'node': 'n2', 'for': '2s'}]",
     "", "", 0},
};

/* Sets up `stage` with a new run and a scenario, given as single-quoted JSON without the outer
 * braces. Fails the test if the scenario or its expectations are invalid. */
static void read_scenario(struct stage *stage, const char *scenario)
{
    struct text text = {0};
    struct error error = {0};
    text_add(&text, "{%s}", scenario);
    *stage = (struct stage){.run = run_new()};
    ck_assert_msg(quoted_read(text_of(&text), &stage->scenario, &error) &&
                      expectations_check(&stage->scenario, &error),
                  "%s", error.text);
    text_close(&text);
}

TEST_EACH(each_scenario_has_the_listed_harms_and_exit_status, 0, countof(cases))
{
    struct stage stage;
    struct text harms = {0}, expected = {0}, words = {0};
    read_scenario(&stage, cases[_i].scenario);
    stage_run(&stage);
    text_add(&harms, "%s", harms_text(stage.run->account.harms, stage.run->account.outweighed));
    text_add(&expected, "%s",
             harms_text(stage.run->account.expected, stage.run->account.outweighed));
    text_add(&words, "%s", harm_sentences(stage.run));
    int status = verdict_status(stage.run->verdict);
    ck_assert_msg(strcmp(text_of(&harms), cases[_i].harms) == 0 &&
                      strcmp(text_of(&expected), cases[_i].expected) == 0 &&
                      status == cases[_i].status,
                  "%s: got [%s], of which [%s] expected, exit status %d", cases[_i].name,
                  text_of(&harms), text_of(&expected), status);
    ck_assert_int_eq(words.count > 0, harms.count > 0);
    text_close(&harms);
    text_close(&expected);
    text_close(&words);
    stage_close(&stage);
}

TEST_EACH(continuing_past_the_duration_changes_neither_the_hash_nor_traffic_and_shares, 0,
          countof(cases))
{
    struct stage stage;
    read_scenario(&stage, cases[_i].scenario);
    run_execute(stage.run, &stage.scenario, 1, &(struct run_options){.stops_at_duration = true});
    uint64_t hash = stage.run->trace_hash, end_ns = stage.run->simulated_ns;
    double share = run_metric(stage.run, "availability"),
           sent = run_metric(stage.run, "messages.sent");
    ck_assert_uint_eq(run_extra_time_ns(stage.run), 0);
    stage_run(&stage);
    ck_assert_uint_eq(stage.run->trace_hash, hash);
    ck_assert_uint_eq(stage.run->duration_ns, end_ns);
    ck_assert_double_eq(run_metric(stage.run, "availability"), share);
    ck_assert_double_eq(run_metric(stage.run, "messages.sent"), sent);
    stage_close(&stage);
}

/* Checks that each name in the space-separated `list` is a known metric, unless it ends in "*".
 * `harm` is used only in the failure message. */
static void assert_metrics_exist(const char *list, const char *harm)
{
    char name[64];
    struct metric_ref ref;
    while (list && *list) {
        size_t size = strcspn(list, " ");
        snprintf(name, sizeof name, "%.*s", (int)size, list);
        ck_assert_msg(name[size - 1] == '*' || metric_resolve(name, &ref, NULL),
                      "%s lists the unknown metric %s", harm, name);
        list += size + strspn(list + size, " ");
    }
}

TEST_EACH(a_harm_refers_to_known_metrics_and_implies_only_less_serious_harms, 0, HARM_COUNT)
{
    const struct harm *harm = harm_at((enum harm_id)_i);
    const struct implicit_expectations *by = &harm->expected_through;
    const char *const lists[] = {harm->counts_in, by->zero, by->null, by->low, by->high};
    struct metric_ref ref;
    ck_assert(metric_resolve(harm->metric, &ref, NULL) && ref.metric->worse != WORSE_NEITHER);
    for (size_t i = 0; i < countof(lists); i++)
        assert_metrics_exist(lists[i], harm->name);
    ck_assert_int_gt(harms_first_in_table(harm->implies), _i);
    ck_assert_uint_eq(harms_read(harm->name), 1U << _i);
}

TEST(every_metric_declares_which_direction_is_worse)
{
    for (size_t i = 0; i < metric_count(); i++)
        ck_assert_msg(metric_at(i)->worse, "%s does not", metric_at(i)->name);
}
