/* Tests which harms a scenario allows, when a run ends, and its verdict and exit status. The right
 * answers come from docs/measures.md, docs/objectives.md, docs/ci.md and reports/methods.md. */
#include "sim/base/base.h"
#include "tests/unit/decision.h"
#include "tests/unit/unit.h"

/* clang-format off */

#define DOWN_10S RAFT("30s") LED(OUTAGE("5s", "15s"))
#define DOWN_3S RAFT("30s") LED(OUTAGE("5s", "8s"))
#define DOWN_FOR_EVER RAFT("20s") LED(THEN("5s", "crash", ON_TWO))
#define FOUR_OUTAGES \
    OUTAGE("5s", "9s") OUTAGE("10s", "14s") OUTAGE("15s", "19s") OUTAGE("20s", "24s")
#define DOWN_OFTEN RAFT("30s") LED(FOUR_OUTAGES)
#define AT_N3 CLIENTS(BESIDE("n3", "propose", ""))
#define WAITS_10S RAFT("30s") AT_N3 LED(THEN("5s", "crash", ON("n3") FOR("10s")))
#define WAITS_FOR_EVER RAFT("20s") AT_N3 LED(THEN("5s", "crash", ON("n3")))
#define SLOW_DISKS(at) THEN(at, "disk-slow", ON("all") ", 'fsync': '450ms'" FOR("12s"))
#define ALL_DOWN(at, length) THEN(at, "crash", ON("all") FOR(length))
#define LOSSY(at, length) THEN(at, "loss", "'from': 'n3', 'probability': 0.3" FOR(length))
#define READER CLIENTS(BESIDE("n3", "read", ""))
#define CHURNS CLUSTER("30s", 3, TIMEOUTS) LED(THEN("5s", "isolate", ON("n3")))
#define WINDOW(from, to) ", 'windows': {'w': ['" from "', '" to "']}"
/* The client sends no commands before 4 s or after 20 s. */
#define NO_COMMANDS_IN(from, to) \
    CLIENTS(BESIDE("n3", "propose", ", 'from': '4s', 'until': '20s'")) STRICT WINDOW(from, to) \
    EXPECT("'command.acked@w': '== 0'")
#define UNAVAILABLE_IN(from, to) STRICT WINDOW(from, to) EXPECT("'availability@w': '< 1'")
#define ALL_OF_IT "status: 0 | expected: long-outage not-survived"
#define NONE_OF_IT "status: 1 | expected: none"

static const struct decision allowed[] = {
    {"strict without a harm", RAFT("10s") STRICT, "status: 0 | got: met none | failure: none"},
    {"strict names the most serious harm",
     DOWN_10S STRICT,
     NONE_OF_IT " | got: missed long-outage | failure: long-outage"},
    {"an outage allows not-survived", DOWN_10S STRICT EXPECTING("long-outage"), ALL_OF_IT},
    {"not-survived allows long outages", DOWN_10S STRICT EXPECTING("not-survived"), ALL_OF_IT},
    {"also of clients",
     WAITS_10S STRICT EXPECTING("not-survived"),
     "status: 0 | expected: client-outage*"},
    {"a lasting outage allows a long one", DOWN_10S STRICT EXPECTING("no-leader"), ALL_OF_IT},
    {"so do lasting outages of partitions",
     DOWN_10S STRICT EXPECTING("partitions-down"),
     ALL_OF_IT},
    {"and of clients",
     WAITS_10S STRICT EXPECTING("clients-unserved"),
     "status: 0 | expected: client-outage*"},
    {"a long outage allows no lasting one",
     DOWN_FOR_EVER STRICT EXPECTING("long-outage"),
     "status: 1 | failure: no-leader"},
    {"an outage allows not-survived without occurring",
     DOWN_3S STRICT EXPECTING("long-outage"),
     "status: 0 | expected: not-survived"},
    {"another harm allows nothing", DOWN_10S STRICT EXPECTING("term-churn"), NONE_OF_IT},
    {"client-outage does not allow one long outage of the leader",
     DOWN_10S STRICT EXPECTING("client-outage"),
     "status: 1 | expected: not-survived"},
    {"it allows frequent ones", DOWN_OFTEN STRICT EXPECTING("client-outage"), ALL_OF_IT},
    {"and the other way round",
     DOWN_OFTEN AT_N3 STRICT EXPECTING("long-outage"),
     "status: 0 | expected: long-outage client-outage*"},
    {"an outage allows a backlog that began with it",
     ETCD("60s") CLIENTS(LEADER_WRITER) STRICT EXPECTING("long-outage")
     LED(ALL_DOWN("5s", "10s") SLOW_DISKS("17s")),
     "status: 0 | expected: *backlog"},
    {"but no later one",
     ETCD("60s") CLIENTS(LEADER_WRITER) STRICT EXPECTING("long-outage")
     LED(ALL_DOWN("5s", "10s") SLOW_DISKS("30s")),
     "status: 1 | failure: backlog"},
    {"nor an earlier one",
     ETCD("60s") CLIENTS(LEADER_WRITER) STRICT EXPECTING("long-outage")
     LED(SLOW_DISKS("5s") ALL_DOWN("30s", "10s")),
     "status: 1 | failure: backlog"},
    {"nor one after an ordinary failover",
     ETCD("70s") CLIENTS(WRITER) STRICT EXPECTING("long-outage")
     LED(ALL_DOWN("5s", "10s") ALL_DOWN("38s", "500ms") SLOW_DISKS("42s")),
     "status: 1 | failure: backlog"},
    {"failed requests must also end with it",
     RAFT("60s") READER STRICT EXPECTING("long-outage")
     LED(OUTAGE("5s", "15s") LOSSY("15s", "30s")),
     "status: 1 | failure: requests-failed"},
    {"a limit allows the outage that it measured",
     DOWN_10S STRICT EXPECT("'leaderless_ms': '<= 11s'"),
     ALL_OF_IT},
    {"a missed limit does not", DOWN_10S STRICT EXPECT("'leaderless_ms': '<= 9s'"), NONE_OF_IT},
    {"nor does a limit on another window",
     DOWN_10S STRICT ", 'windows': {'late': ['20s', '30s']}"
     EXPECT("'leaderless_ms@late': '<= 11s'"),
     NONE_OF_IT},
    {"nor one on another metric",
     DOWN_10S STRICT EXPECT("'messages.sent': '<= 100000'"),
     NONE_OF_IT},
    {"a limit on waits allows the leader's outage",
     DOWN_10S CLIENTS(WRITER) STRICT EXPECT("'client.wait_ms': '<= 11s'"),
     "status: 0 | expected: long-outage client-outage not-survived"},
    {"a limit on the number of failovers allows no long outage",
     DOWN_10S STRICT EXPECT("'failover.total_ms.count': '<= 1'"),
     "status: 1 | failure: long-outage"},
    {"a limit on each outage does not allow frequent ones",
     DOWN_OFTEN STRICT EXPECT("'outage.longest_ms': '<= 5s'"),
     "status: 1 | failure: long-outage"},
    {"a limit on their total does",
     DOWN_OFTEN STRICT EXPECT("'leaderless_ms': '<= 17s'"),
     ALL_OF_IT},
    {"a check requires more than an ordinary failover",
     DOWN_10S STRICT EXPECT("'outage.longest_ms': '>= 6s'"),
     ALL_OF_IT},
    {"or just less",
     DOWN_10S STRICT EXPECT("'outage.longest_ms': '>= 5.9s'"),
     "status: 1 | failure: long-outage"},
    {"a check requires that no leader is elected",
     RAFT("20s") STRICT EXPECT("'leaders.count': '== 0'") TIMELINE(AT("0s", "crash", ON_TWO)),
     "status: 0 | expected: no-leader*"},
    {"or a failover that never ends",
     DOWN_FOR_EVER STRICT EXPECT("'failover.total_ms': '== null'"),
     "status: 0 | expected: no-leader*"},
    {"a failover that never happened requires nothing",
     DOWN_FOR_EVER STRICT EXPECT("'failover[pause].total_ms': '== null'"),
     NONE_OF_IT},
    {"nor does a window before the harm",
     DOWN_FOR_EVER STRICT ", 'windows': {'early': ['2s', '4s']}"
     EXPECT("'entries.committed@early': '== 0'"),
     NONE_OF_IT},
    {"a window within it does",
     DOWN_FOR_EVER STRICT ", 'windows': {'late': ['10s', '20s']}"
     EXPECT("'availability@late': '< 0.5'"),
     "status: 0 | expected: no-leader*"},
    {"not one that ends as the harm begins",
     DOWN_FOR_EVER STRICT WINDOW("2s", "5s") EXPECT("'entries.committed@w': '== 0'"),
     NONE_OF_IT},
    {"a window before an outage allows none of it",
     DOWN_10S NO_COMMANDS_IN("2s", "3s"), NONE_OF_IT},
    {"nor does one after it", DOWN_10S NO_COMMANDS_IN("25s", "30s"), NONE_OF_IT},
    {"one within it does",
     DOWN_10S NO_COMMANDS_IN("6s", "14s"),
     "failure: long-outage | expected: not-survived"},
    {"a window on an ordinary failover allows no later outage",
     RAFT("30s") LED(OUTAGE("5s", "6s") OUTAGE("10s", "20s")) UNAVAILABLE_IN("4s", "10s"),
     NONE_OF_IT},
    {"one on the shorter of two long outages allows both",
     RAFT("30s") LED(OUTAGE("2s", "9s") OUTAGE("10s", "20s")) UNAVAILABLE_IN("4s", "9s"),
     ALL_OF_IT},
    {"so does one on frequent outages", DOWN_OFTEN UNAVAILABLE_IN("6s", "8s"), ALL_OF_IT},
    {"but not one on the cold start before them",
     DOWN_OFTEN UNAVAILABLE_IN("0s", "4s"), NONE_OF_IT},
    {"a check on a harm's own metric requires it",
     WAITS_FOR_EVER STRICT EXPECT("'clients.unserved': '== 1'"),
     "status: 0 | expected: clients-unserved"},
    {"a limit on terms allows their churn",
     CHURNS STRICT EXPECT("'terms.begun': '<= 30'"),
     "status: 0 | expected: term-churn"},
    {"requiring nine terms does not", CHURNS STRICT EXPECT("'terms.begun': '>= 9'"), NONE_OF_IT},
};

DECISIONS(a_scenario_allows_the_harms_that_it_names_requires_or_limits, allowed)

#define T1_DOWN_20S UNREPLICATED("40s") N2_CRASHES(FOR("20s"))
#define T1_DOWN_FOR_EVER UNREPLICATED("40s") N2_CRASHES("")
#define T1_DOWN_OFTEN UNREPLICATED("45s") N2_PAUSES_OFTEN("5s")
/* t/0 keeps its leader, but has too few replicas to accept writes. */
#define T0_BLOCKED(more) KAFKA("40s") TIMELINE(AT("10s", "crash", "'node': ['n2', 'n3']" more))
#define PRODUCES CLIENTS(PRODUCER(""))
/* The producer sends no records before 5 s or after 30 s. */
#define NO_RECORDS_IN(from, to) \
    CLIENTS(PRODUCER(", 'until': '30s'")) STRICT WINDOW(from, to) \
    EXPECT("'produce.acked@w': '== 0'")
/* The producer writes to t, which n1 flushes. Topic u is only on n2. */
#define TWO_TOPICS(duration) \
    KAFKA_WITH(duration, "'partitions': 1, 'replication_factor': 1, 'flush_each_record': true}, " \
    "{'name': 'u', 'partitions': 1, 'replication_factor': 1", SESSIONS) PRODUCES
#define SLOW_FLUSHES(at) AT(at, "disk-slow", ON("n1") ", 'fsync': '900ms'" FOR("25s"))
#define LEADER_DOWN(topic, at, length) \
    THEN(at, "crash", ON("partition-leader:" topic "/0") FOR(length))
/* The producer gives up on each record that meets a slow flush. */
#define IMPATIENT(duration) \
    KAFKA_WITH(duration, "'partitions': 1, 'replication_factor': 1, 'flush_each_record': true", \
    SESSIONS) CLIENTS("{'produce': {'topic': 't', 'every': '200ms', 'from': '5s', " \
    "'give_up': '100ms'}}")
#define SOME_SLOW_FLUSHES(at, length, slow, fast) \
    AT(at, "disk-slow", ON("n1") FOR(length) \
    ", 'fsync': {'mixture': [[" #slow ", '150ms'], [" #fast ", '1ms']]}")
#define BACKLOG_AND(slow, down) \
    TWO_TOPICS("130s") STRICT EXPECTING("long-outage") TIMELINE(SLOW_FLUSHES(slow) down)

static const struct decision allowed_of_partitions[] = {
    {"strict without a harm", KAFKA("20s") PRODUCES STRICT, "verdict: PASS | got: met none"},
    {"without strict a harm warns", T1_DOWN_20S, "verdict: WARN | status: 0"},
    {"strict names the most serious harm",
     T1_DOWN_20S STRICT,
     NONE_OF_IT " | got: missed long-outage | failure: long-outage"},
    {"an outage allows not-survived", T1_DOWN_20S STRICT EXPECTING("long-outage"), ALL_OF_IT},
    {"not-survived allows long outages", T1_DOWN_20S STRICT EXPECTING("not-survived"), ALL_OF_IT},
    {"also of writes",
     T0_BLOCKED(FOR("20s")) STRICT EXPECTING("not-survived"),
     "status: 0 | expected: client-outage not-survived"},
    {"a lasting outage allows a long one",
     T1_DOWN_20S STRICT EXPECTING("partitions-down"),
     ALL_OF_IT},
    {"also of writes",
     T0_BLOCKED(FOR("20s")) STRICT EXPECTING("clients-unserved"),
     "status: 0 | expected: client-outage not-survived"},
    {"a long outage allows no lasting one",
     T1_DOWN_FOR_EVER STRICT EXPECTING("long-outage"),
     "status: 1 | failure: partitions-down"},
    {"nor does the controller's lasting outage",
     T1_DOWN_FOR_EVER STRICT EXPECTING("no-leader"),
     "status: 1 | failure: partitions-down"},
    {"an outage allows not-survived without occurring",
     UNREPLICATED("40s") N2_CRASHES(FOR("10s")) STRICT EXPECTING("long-outage"),
     "status: 0 | expected: not-survived"},
    {"another harm allows nothing", T1_DOWN_20S STRICT EXPECTING("term-churn"), NONE_OF_IT},
    {"client-outage does not allow a long outage of the leader",
     T1_DOWN_20S STRICT EXPECTING("client-outage"),
     "status: 1 | expected: not-survived"},
    {"it allows frequent ones",
     T1_DOWN_OFTEN STRICT EXPECTING("client-outage"),
     "status: 0 | expected: client-outage*"},
    {"an outage allows dropped records",
     T1_DOWN_20S CLIENTS(PRODUCER(", 'give_up': '3s'")) STRICT EXPECTING("long-outage"),
     "status: 0 | expected: *records-dropped*"},
    {"and a backlog that began with it",
     BACKLOG_AND("35s", LEADER_DOWN("t", "10s", "20s")),
     "status: 0 | expected: *backlog"},
    {"but no later one",
     BACKLOG_AND("95s", LEADER_DOWN("t", "10s", "20s")),
     "status: 1 | failure: backlog"},
    {"nor an earlier one",
     BACKLOG_AND("10s", LEADER_DOWN("t", "90s", "20s")),
     "status: 1 | failure: backlog"},
    {"nor one of another topic",
     BACKLOG_AND("35s", LEADER_DOWN("u", "10s", "20s")),
     "status: 1 | failure: backlog"},
    {"nor one after an ordinary failover",
     BACKLOG_AND("100s", LEADER_DOWN("t", "10s", "20s") LEADER_DOWN("t", "85s", "10s")),
     "status: 1 | failure: backlog"},
    {"slow flushes fail many records",
     IMPATIENT("50s") STRICT TIMELINE(SOME_SLOW_FLUSHES("10s", "30s", 0.3, 0.7)),
     "failure: requests-failed | requests-failed: * of * records from the client failed | "
     "requests-failed/count: 30..60 | requests-failed/began: 10..12 | "
     "requests-failed/ended: 35..40"},
    {"but not in three rounds",
     IMPATIENT("50s") TIMELINE(SOME_SLOW_FLUSHES("10s", "7s", 0.5, 0.5)),
     "harms: records-dropped"},
    {"or under 5 % of them",
     IMPATIENT("220s") TIMELINE(SOME_SLOW_FLUSHES("10s", "200s", 0.02, 0.98)),
     "harms: records-dropped | records-dropped/count: 15..35"},
    {"an outage allows failed records around it",
     KAFKA_WITH("70s", "'partitions': 2, 'replication_factor': 1", SESSIONS)
     CLIENTS("{'produce': {'topic': 't', 'every': '200ms', 'from': '5s', 'give_up': '100ms'}}")
     STRICT ", 'expected_harms': ['long-outage', 'client-outage']"
     TIMELINE(AT("20s", "crash", ON("partition-leader:t/0") FOR("30s"))),
     "status: 0 | expected: *requests-failed*"},
    {"but they must also end with it",
     IMPATIENT("110s") STRICT ", 'expected_harms': ['long-outage', 'client-outage']"
     TIMELINE(SOME_SLOW_FLUSHES("10s", "90s", 0.5, 0.5) LEADER_DOWN("t", "20s", "20s")),
     "status: 1 | failure: requests-failed"},
    {"a limit allows the outage that it measured",
     T1_DOWN_20S STRICT EXPECT("'partition.unavailable_ms': '<= 25s'"),
     ALL_OF_IT},
    {"a missed limit does not",
     T1_DOWN_20S STRICT EXPECT("'partition.unavailable_ms': '<= 19s'"),
     NONE_OF_IT},
    {"nor does a limit on another window",
     T1_DOWN_20S STRICT ", 'windows': {'late': ['35s', '40s']}"
     EXPECT("'partition.unavailable_ms@late': '<= 25s'"),
     NONE_OF_IT},
    {"nor one on the controller",
     T1_DOWN_20S STRICT EXPECT("'leaderless_ms': '<= 25s'"),
     NONE_OF_IT},
    {"a limit on waits allows the leader's outage",
     T1_DOWN_20S PRODUCES STRICT EXPECT("'client.wait_ms': '<= 25s'"),
     ALL_OF_IT},
    {"a limit on the number of failovers allows no long outage",
     T1_DOWN_20S STRICT EXPECT("'partition.total_ms.count': '<= 1'"),
     "status: 1 | failure: long-outage"},
    {"a limit on each outage does not allow frequent ones",
     T1_DOWN_OFTEN STRICT EXPECT("'partition.longest_outage_ms': '<= 6s'"),
     "status: 1 | failure: client-outage"},
    {"a limit on their total does",
     T1_DOWN_OFTEN STRICT EXPECT("'client.unserved_ms': '<= 25s'"),
     "status: 0 | expected: client-outage*"},
    {"a check requires more than an ordinary failover",
     T1_DOWN_20S STRICT EXPECT("'partition.longest_outage_ms': '>= 15s'"),
     ALL_OF_IT},
    {"or just less",
     T1_DOWN_20S STRICT EXPECT("'partition.longest_outage_ms': '>= 14.9s'"),
     "status: 1 | failure: long-outage"},
    {"a check requires that no record is acknowledged",
     KAFKA("30s") PRODUCES STRICT EXPECT("'produce.acked': '== 0'")
     TIMELINE(AT("0s", "crash", ON_BROKERS)),
     "status: 0 | expected: partitions-down*"},
    {"or a failover that never ends",
     T1_DOWN_FOR_EVER STRICT EXPECT("'partition.total_ms': '== null'"),
     "status: 0 | expected: partitions-down*"},
    {"a failover that never happened requires nothing",
     T1_DOWN_FOR_EVER STRICT EXPECT("'partition[pause].total_ms': '== null'"),
     NONE_OF_IT},
    {"nor does a window before the harm",
     T1_DOWN_FOR_EVER STRICT ", 'windows': {'early': ['2s', '4s']}"
     EXPECT("'produce.acked@early': '== 0'"),
     NONE_OF_IT " | failure: partitions-down"},
    {"a window within it does",
     T1_DOWN_FOR_EVER STRICT ", 'windows': {'late': ['20s', '40s']}"
     EXPECT("'produce.acked@late': '== 0'"),
     "status: 0 | expected: partitions-down*"},
    {"a window before an outage allows none of it",
     T0_BLOCKED(FOR("10s")) NO_RECORDS_IN("2s", "4s"),
     NONE_OF_IT " | failure: not-survived"},
    {"nor does one after it",
     T0_BLOCKED(FOR("10s")) NO_RECORDS_IN("35s", "40s"),
     NONE_OF_IT " | failure: not-survived"},
    {"one within it does",
     T0_BLOCKED(FOR("10s")) NO_RECORDS_IN("12s", "18s"),
     "status: 0 | expected: not-survived"},
    {"a check on a harm's own metric requires it",
     T1_DOWN_FOR_EVER STRICT EXPECT("'partition.leaderless': '== 1'"),
     "status: 0 | expected: partitions-down*"},
};

DECISIONS(a_scenario_allows_the_harms_of_partitions_by_the_same_rules, allowed_of_partitions)

#define FAILOVER RAFT("15s") LED(THEN("5s", "crash", ON("n1")))
#define UNTIL_REPAIRED \
    RAFT("30s") AT_N3 LED(THEN("5s", "crash", ON_TWO FOR("10s") ", 'until_repaired': true"))
#define BROKER_DIES KAFKA("40s") TIMELINE(AT("10s", "crash", ON("n1")))
#define UNMEASURED(why) "objectives: undecided not measured (" why ")"

static const struct decision objectives[] = {
    {"an objective on failover replaces the threshold of long-outage, never not-survived",
     DOWN_10S OBJECTIVES("'failover_ms': '<= 11s'"),
     "harms: not-survived | status: 0 | objectives: met 10* s"},
    {"only within its limit",
     DOWN_10S OBJECTIVES("'failover_ms': '<= 9s'"),
     "harms: long-outage not-survived | status: 1 | objectives: missed 10* s"},
    {"also as a percentile, which one run cannot miss",
     DOWN_10S OBJECTIVES("'failover_ms.p99': '<= 9s'"),
     "harms: long-outage not-survived | status: 0 | objectives: undecided 10* s (a sweep decides)"},
    {"a lower bound replaces nothing",
     DOWN_10S OBJECTIVES("'failover_ms': '>= 9s'"),
     "harms: long-outage not-survived"},
    {"nor does a limit on the cold start",
     DOWN_10S OBJECTIVES("'startup.total_ms': '<= 11s'"),
     "harms: long-outage not-survived"},
    {"nor one on a window",
     DOWN_10S ", 'windows': {'w': ['1s', '30s']}" OBJECTIVES("'leaderless_ms@w': '<= 11s'"),
     "harms: long-outage not-survived"},
    {"frequent outages count as one",
     DOWN_OFTEN OBJECTIVES("'failover_ms': '<= 5s'"),
     "harms: long-outage not-survived"},
    {"an objective on failover leaves client-outage",
     WAITS_10S OBJECTIVES("'failover_ms': '<= 20s'"),
     "harms: client-outage*"},
    {"one on waits replaces it",
     WAITS_10S OBJECTIVES("'client.wait_ms': '<= 11s'"),
     "client-outage: none"},
    {"and long-outage",
     DOWN_10S CLIENTS(WRITER) OBJECTIVES("'client.wait_ms': '<= 11s'"),
     "harms: not-survived"},
    {"and backlog",
     ETCD("30s") CLIENTS(WRITER) LED(SLOW_DISKS("5s")) OBJECTIVES("'client.wait_ms': '<= 5s'"),
     "harms: none | backlog/count: 1..200"},
    {"no objective excuses an outage that never ends",
     DOWN_FOR_EVER OBJECTIVES("'leaderless_ms': '<= 2h'"),
     "harms: no-leader long-outage | status: 1 | "
     "objectives: undecided at least * (it had not ended)"},
    {"such a failover misses any limit",
     DOWN_FOR_EVER OBJECTIVES("'failover_ms': '<= 30s'"),
     "status: 1 | objectives: missed never ended"},
    {"a limit on another cause is met, as if that cause did not occur",
     DOWN_FOR_EVER OBJECTIVES("'failover[pause].total_ms': '<= 30s'"),
     "status: 1 | harms: no-leader* | objectives: met no failover, but see failover_ms"},
    {"a first leader that never comes misses it",
     RAFT("20s") TIMELINE(AT("0s", "crash", ON_TWO)) OBJECTIVES("'failover.total_ms': '<= 30s'"),
     "objectives: missed never ended"},
    {"and an outage until a repair",
     UNTIL_REPAIRED OBJECTIVES("'leaderless_ms': '<= 20s', 'availability': '>= 10%', "
     "'client.failed_share': '<= 99%'"),
     "status: 1 | objectives: missed until repaired; missed until repaired; missed until repaired"},
    {"one run proves a miss of a maximum",
     FAILOVER OBJECTIVES("'failover_ms.max': '<= 500ms'"),
     "status: 1"},
    {"of a minimum", FAILOVER OBJECTIVES("'availability.min': '>= 99%'"), "status: 1"},
    {"of a count", FAILOVER OBJECTIVES("'failover.total_ms.count': '<= 0'"), "status: 1"},
    {"and of a mean of 0", FAILOVER OBJECTIVES("'leader_changes.mean': '<= 0'"), "status: 1"},
    {"but not of another mean",
     FAILOVER OBJECTIVES("'failover_ms.mean': '<= 500ms'"),
     "status: 0 | objectives: undecided * (a sweep decides)"},
    {"nor does it meet a percentile or a rate",
     FAILOVER OBJECTIVES("'failover_ms.p99': '<= 5s', 'needless_per_month': '<= 1'"),
     "status: 0 | objectives: undecided * (a sweep decides); undecided * (a sweep decides)"},
    {"a count that an endless outage raises",
     CLUSTER("20s", 3, TIMEOUTS) LED(THEN("5s", "crash", ON_TWO))
     OBJECTIVES("'terms.begun': '<= 1000'"),
     "status: 1 | objectives: undecided at least * (the outage never ended)"},
    {"pre-vote stops the terms, but not the campaigns",
     DOWN_FOR_EVER OBJECTIVES("'terms.begun': '<= 1000', 'campaigns': '<= 1000'"),
     "objectives: met 1; undecided at least *"},
    {"an endless wait keeps failing requests",
     WAITS_FOR_EVER OBJECTIVES("'client.failed_share': '<= 99%'"),
     "objectives: undecided at least *"},
    {"convergence is the cold start without a fault",
     RAFT("10s") OBJECTIVES("'convergence_ms': '<= 1ms'"),
     "status: 1"},
    {"but not after one",
     RAFT("10s") TIMELINE(AT("5s", "crash", ON("follower")))
     OBJECTIVES("'convergence_ms': '<= 1ms'"),
     "status: 0 | objectives: met no failover"},
    {"without faults a failover limit is untested",
     RAFT("10s") OBJECTIVES("'failover_ms': '<= 5s'"),
     "status: 6 | objectives: undecided no failover, but see cold_start_ms"},
    {"so does a cause that did not occur",
     FAILOVER OBJECTIVES("'failover[pause].total_ms': '<= 5s'"),
     "verdict: WARN | objectives: met no failover, but see failover_ms"},
    {"a maximum of means",
     RAFT("10s") AT_N3 OBJECTIVES("'command.latency_ms.max': '<= 5s'"),
     "objectives: met *, but see request.latency_ms"},
    {"only successful requests, after a failover",
     FAILOVER CLIENTS(WRITER) OBJECTIVES("'client.slowest_ms': '<= 5s'"),
     "objectives: met *, but see request.latency_ms"},
    {"but not without one",
     RAFT("10s") AT_N3 OBJECTIVES("'client.slowest_ms': '<= 5s', 'command.latency_ms': '<= 5s'"),
     "objectives: met * ms; met * ms"},
    {"only the controller, while partitions failed",
     BROKER_DIES OBJECTIVES("'failover.total_ms': '<= 5s', 'leader_changes': '<= 1', "
     "'availability': '>= 50%', 'outage.longest_ms': '<= 5s', 'failover_ms': '<= 15s'"),
     "status: 6 | objectives: undecided*, but see failover_ms; "
     "met 0, but see partition.leader_changes; met * %, but see client.unserved_ms; "
     "met *, but see failover_ms; met * s"},
    {"a limit on the terms of the controller's failovers tests nothing either",
     BROKER_DIES OBJECTIVES("'failover.terms': '<= 2'"),
     "status: 6 | objectives: undecided*"},
    {"but one on their number does",
     BROKER_DIES OBJECTIVES("'failover.total_ms.count': '== 0'"),
     "status: 0 | objectives: met*"},
    {"a failed request exceeds every limit",
     WAITS_10S OBJECTIVES("'request.latency_ms': '<= 1min'"),
     "status: 1 | objectives: missed requests failed"},
    {"no client",
     RAFT("10s") OBJECTIVES("'client.wait_ms': '<= 5s'"),
     "status: 6 | " UNMEASURED("the scenario has no client")},
    {"no reader",
     RAFT("10s") CLIENTS(WRITER) OBJECTIVES("'read.slowest_ms': '<= 5s'"),
     UNMEASURED("no client reads")},
    {"no topics",
     RAFT("10s") OBJECTIVES("'partition.unavailable_ms': '<= 5s'"),
     UNMEASURED("the scenario has no topics")},
    {"no producer",
     KAFKA("10s") OBJECTIVES("'produce.stall_ms': '<= 5s'"),
     UNMEASURED("the scenario has no producer")},
    {"no consumer",
     KAFKA("10s") CLIENTS(PRODUCER(""))
     OBJECTIVES("'consume.stall_ms': '<= 5s', 'produce.stall_ms': '<= 5s'"),
     UNMEASURED("the scenario has no consumer") "; met *"},
    {"a record without an acknowledgement is timed until it is stored",
     KAFKA("10s") CLIENTS(PRODUCER(", 'acks': '0'")) OBJECTIVES("'request.latency_ms': '<= 5s'"),
     "objectives: met 3 ms"},
    {"no whole run",
     FAILOVER ", 'until': {'recovered': '1s'}" OBJECTIVES("'availability': '>= 1%'"),
     UNMEASURED("a rate needs whole runs*")},
    {"no waits in a run that stops at its failover",
     FAILOVER CLIENTS(WRITER) ", 'until': 'failover'" OBJECTIVES("'client.wait_ms': '<= 5s'"),
     "status: 6 | " UNMEASURED("runs stop at their failover")},
    {"a run that is stopped early",
     FAILOVER ", 'max_events': 100" OBJECTIVES("'leader_changes': '<= 5'"),
     "objectives: undecided 0 (a run was stopped early)"},
    {"a percentile pools the requests",
     WAITS_10S OBJECTIVES("'request.latency_ms.p50': '<= 1s', 'request.latency_ms.p99': '<= 1s'"),
     "objectives: * ms*; * requests failed*"},
    {"a window that until cuts off",
     FAILOVER ", 'until': {'record': 'crashed'}, 'windows': {'a': ['1s', '9s'], 'b': ['6s', '9s']}"
     OBJECTIVES("'leader_changes@a': '<= 5', 'leader_changes@b': '<= 5'"),
     "objectives: met *; undecided * (a run was stopped early)"},
};

DECISIONS(an_objective_is_judged_on_one_run_and_may_replace_a_threshold, objectives)

#define T1_UNTIL_REPAIRED \
    UNREPLICATED("40s") PRODUCES N2_CRASHES(FOR("20s") ", 'until_repaired': true")
#define WARNS "verdict: WARN | harms: none | "

static const struct decision objectives_of_partitions[] = {
    {"an objective on failover replaces the threshold of long-outage, never not-survived",
     T1_DOWN_20S OBJECTIVES("'failover_ms': '<= 25s'"),
     "harms: not-survived | verdict: WARN | objectives: met 2* s"},
    {"only within its limit",
     T1_DOWN_20S OBJECTIVES("'failover_ms': '<= 19s'"),
     "harms: long-outage not-survived | status: 1 | objectives: missed 2* s"},
    {"also as a percentile, which one run cannot miss",
     T1_DOWN_20S OBJECTIVES("'failover_ms.p99': '<= 19s'"),
     "harms: long-outage not-survived | status: 0 | objectives: undecided 2* s (a sweep decides)"},
    {"a lower bound replaces nothing",
     T1_DOWN_20S OBJECTIVES("'failover_ms': '>= 19s'"),
     "harms: long-outage not-survived"},
    {"nor does a limit on the controller",
     T1_DOWN_20S OBJECTIVES("'leaderless_ms': '<= 25s'"),
     "harms: long-outage not-survived"},
    {"nor one on a window",
     T1_DOWN_20S ", 'windows': {'w': ['1s', '40s']}"
     OBJECTIVES("'partition.unavailable_ms@w': '<= 25s'"),
     "harms: long-outage not-survived"},
    {"frequent outages count as one",
     T1_DOWN_OFTEN OBJECTIVES("'partition.longest_outage_ms': '<= 6s'"),
     "harms: client-outage*"},
    {"an objective on failover leaves client-outage",
     T0_BLOCKED(FOR("20s")) OBJECTIVES("'failover_ms': '<= 30s'"),
     "harms: client-outage not-survived"},
    {"one on waits replaces it",
     T0_BLOCKED(FOR("20s")) PRODUCES OBJECTIVES("'client.wait_ms': '<= 30s'"),
     "harms: not-survived"},
    {"and long-outage",
     T1_DOWN_20S PRODUCES OBJECTIVES("'client.wait_ms': '<= 25s'"),
     "harms: not-survived"},
    {"and backlog",
     TWO_TOPICS("45s") TIMELINE(SLOW_FLUSHES("10s")) OBJECTIVES("'client.wait_ms': '<= 15s'"),
     "harms: none | backlog/count: 1..60"},
    {"no objective excuses an outage that never ends",
     T1_DOWN_FOR_EVER OBJECTIVES("'partition.unavailable_ms': '<= 2h'"),
     "harms: partitions-down long-outage | status: 1 | "
     "objectives: undecided at least * (it had not ended)"},
    {"such a failover misses any limit",
     T1_DOWN_FOR_EVER OBJECTIVES("'failover_ms': '<= 60s', 'partition.total_ms': '<= 60s'"),
     "status: 1 | objectives: missed never ended; missed never ended"},
    {"also one on convergence",
     T1_DOWN_FOR_EVER OBJECTIVES("'convergence_ms': '<= 60s'"),
     "objectives: missed never ended"},
    {"or on another cause",
     T1_DOWN_FOR_EVER OBJECTIVES("'partition[pause].total_ms': '<= 60s'"),
     "status: 1 | objectives: missed never ended"},
    {"but none on the controller's",
     T1_DOWN_FOR_EVER OBJECTIVES("'failover.total_ms': '<= 60s'"),
     "status: 1 | objectives: undecided*, but see failover_ms"},
    {"a first leader that never comes misses it too",
     KAFKA("20s") TIMELINE(AT("0s", "crash", ON_BROKERS))
     OBJECTIVES("'failover_ms': '<= 60s', 'partition.total_ms': '<= 60s'"),
     "objectives: missed never ended; missed never ended"},
    {"so does an outage until a repair",
     T1_UNTIL_REPAIRED OBJECTIVES("'partition.unavailable_ms': '<= 60s', "
     "'client.wait_ms': '<= 60s', 'produce.latency_ms': '<= 60s'"),
     "status: 1 | objectives: missed until repaired; missed until repaired; missed until repaired"},
    {"one run proves a miss of a maximum",
     BROKER_DIES OBJECTIVES("'partition.total_ms.max': '<= 5s'"),
     "status: 1"},
    {"of a count", BROKER_DIES OBJECTIVES("'partition.total_ms.count': '<= 0'"), "status: 1"},
    {"and of a mean of 0",
     BROKER_DIES OBJECTIVES("'partition.leader_changes.mean': '<= 0'"),
     "status: 1"},
    {"but not of another mean",
     BROKER_DIES OBJECTIVES("'failover_ms.mean': '<= 5s'"),
     "verdict: WARN | objectives: undecided * (a sweep decides)"},
    {"an endless wait keeps dropping records",
     T0_BLOCKED("") PRODUCES OBJECTIVES("'produce.unknown': '<= 1000'"),
     "status: 1 | objectives: undecided at least *"},
    {"a partition's endless outage begins no terms",
     T1_DOWN_FOR_EVER OBJECTIVES("'terms.begun': '<= 1000'"),
     "status: 1 | objectives: met 1"},
    {"convergence covers a partition's failover",
     BROKER_DIES OBJECTIVES("'convergence_ms': '<= 5s'"),
     "status: 1"},
    {"without faults a failover limit is untested",
     KAFKA("20s") OBJECTIVES("'partition.total_ms': '<= 15s'"),
     "status: 6 | objectives: undecided no failover, but see cold_start_ms"},
    {"so does a cause that did not occur",
     BROKER_DIES OBJECTIVES("'partition[pause].total_ms': '<= 5s'"),
     WARNS "objectives: met no failover, but see failover_ms"},
    {"but not the cause that did",
     BROKER_DIES OBJECTIVES("'partition[crash].total_ms': '<= 15s'"),
     "verdict: PASS"},
    {"nor any cause, if no leader failed",
     KAFKA("40s") TIMELINE(AT("10s", "crash", ON("n3")))
     OBJECTIVES("'partition[pause].total_ms': '<= 5s'"),
     "verdict: PASS | objectives: met no failover"},
    {"a limit on the controller warns if partitions failed",
     BROKER_DIES OBJECTIVES("'leader_changes': '<= 1'"),
     WARNS "objectives: met 0, but see partition.leader_changes"},
    {"but not if only the controller did",
     KAFKA("30s") TIMELINE(AT("10s", "restart", ON("n4"))) OBJECTIVES("'leader_changes': '<= 1'"),
     "verdict: PASS"},
    {"a maximum of means",
     KAFKA("10s") PRODUCES OBJECTIVES("'produce.latency_ms.max': '<= 5s'"),
     WARNS "objectives: met *, but see request.latency_ms"},
    {"a dropped record exceeds every limit",
     BROKER_DIES CLIENTS(PRODUCER(", 'give_up': '3s'"))
     OBJECTIVES("'request.latency_ms': '<= 1min'"),
     "status: 1 | objectives: missed requests failed"},
    {"an objective on waits needs a client, although writes were blocked",
     T0_BLOCKED(FOR("20s")) OBJECTIVES("'client.wait_ms': '<= 30s'"),
     "status: 6 | " UNMEASURED("the scenario has no client")},
    {"a run that is stopped early",
     BROKER_DIES ", 'max_events': 100" OBJECTIVES("'partition.leader_changes': '<= 5'"),
     "objectives: undecided 0 (a run was stopped early)"},
};

DECISIONS(an_objective_on_partitions_is_judged_by_the_same_rules, objectives_of_partitions)

#define LEAVES(duration) \
    CLUSTER(duration, 3, "'preset': 'raft-rs-0.7'") \
    TIMELINE(AT("6s", "remove-node", ON("leader")))
#define UNSAFE \
    CLUSTER("5s", 3, TIMEOUTS ", 'persist_after_send': true") ", 'disk': {'fsync': '20ms'}"
#define CUT_OFF FAILOVER ", 'max_events': 100"

static const struct decision verdicts[] = {
    {"a pass",
     FAILOVER EXPECT("'safety': 'holds', 'liveness': 'holds', 'leaders.count': ['> 1', '< 3']"),
     "status: 0 | got: met holds; met holds; met 2; met 2 | liveness: holds | why: none"},
    {"the first missed check identifies a failure",
     FAILOVER EXPECT("'term.last': '>= 1', 'leaders.count': '!= 2', 'leader_changes': '== 0'"),
     "status: 1 | failure: leaders.count"},
    {"a broken rule outranks a missed check",
     UNSAFE EXPECT("'safety': 'holds', 'term.last': '== 9'"),
     "status: 3 | got: missed broken:durable-before-claimed; * | "
     "failure: durable-before-claimed | "
     "text: the safety rule durable-before-claimed was violated | rules.broken: 1"},
    {"an expected one passes",
     UNSAFE STRICT EXPECT("'safety': 'broken:durable-before-claimed'"),
     "status: 0 | expected: safety"},
    {"another rule than the expected one",
     UNSAFE EXPECT("'safety': 'broken:election-safety'"),
     "status: 3"},
    {"accepted ones pass",
     UNSAFE ", 'accept': ['durable-before-claimed', 'committed-on-quorum']",
     "status: 0"},
    {"a broken rule explains why a fault never fired",
     UNSAFE TIMELINE(AT("4s", "crash", ON("n1"))),
     "harms: safety"},
    {"a missing leader outranks a missed check",
     LEAVES("90s") EXPECT("'liveness': 'holds', 'term.last': '== 9'"),
     "status: 4 | got: missed absent; * | liveness: absent: *"},
    {"an expected one passes",
     LEAVES("90s") STRICT EXPECT("'liveness': 'absent'"),
     "status: 0 | got: *met absent*"},
    {"expecting no-leader allows a deadline in the extra time",
     LEAVES("7s") EXPECTING("no-leader"),
     "status: 0 | liveness: absent: *"},
    {"but none within the duration", LEAVES("90s") EXPECTING("no-leader"), "status: 4"},
    {"liveness cannot be judged without a quorum",
     DOWN_FOR_EVER EXPECT("'liveness': 'holds'"),
     "status: 1 | got: undecided could not be judged | liveness: not required: * | "
     "why: \"liveness\": \"holds\" could not be judged* | failure: no-leader"},
    {"nor is it absent",
     DOWN_FOR_EVER EXPECT("'liveness': 'absent'"),
     "status: 1 | got: missed not required"},
    {"an endless outage within its limit",
     DOWN_FOR_EVER EXPECT("'leaderless_ms': '<= 2h'"),
     "status: 1 | why: leaderless_ms is at least * and has not ended, "
     "so its bound could not be judged | end: 3620..3700"},
    {"it meets a lower bound",
     DOWN_FOR_EVER EXPECT("'leaderless_ms': '>= 1s'"),
     "status: 1 | got: met at least *"},
    {"and a limit on an earlier window",
     DOWN_FOR_EVER ", 'windows': {'w': ['2s', '4s']}" EXPECT("'leaderless_ms@w': '<= 1s'"),
     "status: 1 | got: met 0 ms"},
    {"its failover has no time",
     DOWN_FOR_EVER EXPECT("'failover.total_ms': '<= 20s'"),
     "status: 1 | got: missed it did not end"},
    {"no leader was elected or required",
     RAFT("20s") TIMELINE(AT("0s", "crash", ON_TWO)),
     "status: 1 | why: no leader was elected in 20*s: no healthy quorum is connected; if * | "
     "failure: no-leader"},
    {"unless that is expected",
     RAFT("20s") TIMELINE(AT("0s", "crash", ON_TWO)) EXPECTING("no-leader"),
     "status: 0"},
    {"the nodes are still starting",
     "'duration': '20s', 'cluster': {'nodes': 3, 'startup': '1h'}",
     "status: 1 | why: no leader was elected in *, and a node takes up to * to start; *"},
    {"a target is missing for want of a leader",
     RAFT("10s") TIMELINE(AT("1ms", "crash", ON("leader"))),
     "status: 6 | why: timeline?0? (crash at *) matched no target; "
     "there was no leader, so try * | failure: $.timeline?0? | harms: none"},
    {"or beside a leader",
     RAFT("10s") LED(THEN("5s", "crash", ON("candidate")) THEN("6s", "pause", ON("n2"))),
     "status: 6 | why: timeline?1? (crash at 5*s) matched no target"},
    {"or in the ISR",
     KAFKA("20s") TIMELINE(AT("10s", "crash", ON("non-isr-follower:t/0"))),
     "why: *; it needs a running follower outside the ISR"},
    {"no timeline item fired",
     RAFT("10s") TIMELINE("{'when': {'record': 'crashed'}, 'do': 'pause', 'node': 'n2'}"),
     "status: 6 | why: the pause in * never fired* | failure: fault-not-fired | "
     "text: * event number 1)"},
    {"the limit of events",
     CUT_OFF,
     "status: 6 | why: the limit of 100 events was reached at * | failure: a limit | harms: none"},
    {"it leaves open what could still pass",
     CUT_OFF
     EXPECT("'leaders.count': '>= 2', 'safety': 'broken:election-safety', 'availability': '< 0.1'"),
     "status: 6 | got: undecided the run was cut off; undecided the run was cut off; "
     "undecided the run was cut off"},
    {"a count that is too high already fails",
     CUT_OFF EXPECT("'leaders.count': '< 1'"),
     "status: 1 | got: missed 1"},
    {"so does a time that is", CUT_OFF EXPECT("'startup.total_ms': '< 1ms'"), "status: 1"},
    {"a mean could still fall", CUT_OFF EXPECT("'startup.total_ms.mean': '< 1ms'"), "status: 6"},
    {"a window that is over fails",
     CUT_OFF ", 'windows': {'w': ['0s', '100ms']}" EXPECT("'leaders.count@w': '>= 2'"),
     "status: 1"},
    {"one that is not stays open",
     CUT_OFF ", 'windows': {'w': ['0s', '10s']}" EXPECT("'leaders.count@w': '>= 2'"),
     "status: 6"},
    {"a run without a duration stops after an hour",
     "'cluster': {'nodes': 1, 'raft': {'election_timeout': ['10s', '20s'], 'heartbeat': '5s'}}",
     "status: 6 | why: the scenario has no duration* | end: 3595..3600"},
    {"a harm's own count could fall again",
     CUT_OFF EXPECT("'rules.broken': '< 0', 'leaders.count': '!= 1'"), "status: 6"},
    {"a node is still starting",
     ETCD("10s") LED(THEN("5s", "restart", ON("n1")) THEN("5001ms", "campaign", ON("n1"))),
     "status: 6 | why: *; the node was still starting, so try a later time"},
    {"reads are linearizable",
     RAFT("5s") READER EXPECT("'linearizable': 'holds'"), "status: 0 | got: met holds"},
    {"a check on requests needs replies",
     RAFT("5s") EXPECT("'request.latency_ms.max': '<= 1s'"), "got: missed no client got a reply"},
};

DECISIONS(a_run_gets_the_most_serious_verdict_and_its_reason, verdicts)

#define BROKER_CUT_OFF BROKER_DIES ", 'max_events': 100"

static const struct decision verdicts_of_partitions[] = {
    {"a pass",
     BROKER_DIES
     EXPECT("'safety': 'holds', 'liveness': 'holds', 'partition.leader_changes': '== 1'"),
     "verdict: PASS | got: met holds; met holds; met 1 | why: none"},
    {"the first missed check identifies a failure",
     BROKER_DIES EXPECT("'partition.leaderless': '== 0', 'partition.leader_changes': '== 0', "
     "'partition.unclean': '== 1'"),
     "status: 1 | failure: partition.leader_changes"},
    {"a built-in elector that misses its deadline violates no liveness",
     KAFKA_WITH("120s", "'partitions': 1", "'rules': 'chronik-2.2.7', 'check': '0s'")
     TIMELINE(AT("10s", "crash", ON("n1"))),
     "status: 1 | liveness: holds | stuck: t/0 *"},
    {"an endless outage within its limit",
     T1_DOWN_FOR_EVER EXPECT("'partition.unavailable_ms': '<= 2h'"),
     "status: 1 | why: partition.unavailable_ms is at least * and has not ended, *"},
    {"it meets a lower bound",
     T1_DOWN_FOR_EVER EXPECT("'partition.unavailable_ms': '>= 1s'"),
     "status: 1 | got: met at least *"},
    {"and a limit on an earlier window",
     T1_DOWN_FOR_EVER ", 'windows': {'w': ['6s', '9s']}"
     EXPECT("'partition.unavailable_ms@w': '<= 1s'"),
     "status: 1 | got: met 0 ms"},
    {"and one on the controller",
     T1_DOWN_FOR_EVER EXPECT("'leaderless_ms': '<= 5s'"),
     "status: 1 | failure: partitions-down"},
    {"its failover has no time",
     T1_DOWN_FOR_EVER EXPECT("'partition.total_ms': '<= 60s'"),
     "status: 1 | got: missed it did not end"},
    {"the second target is missing for want of a leader",
     UNREPLICATED("40s")
     TIMELINE(AT("10s", "crash", ON("partition-leader:t/1"))
     THEN("30s", "pause", ON("partition-leader:t/1"))),
     "status: 6 | why: timeline?1? (pause at *) matched no target* | failure: $.timeline?1?"},
    {"the limit of events leaves open what could still pass",
     BROKER_CUT_OFF EXPECT("'partition.leader_changes': '>= 1'"),
     "status: 6 | got: undecided the run was cut off | harms: none"},
    {"a check on requests needs a client",
     KAFKA("10s") EXPECT("'request.latency_ms.max': '<= 1s'"),
     "status: 1"},
};

DECISIONS(a_run_with_partitions_gets_its_verdict_by_the_same_rules, verdicts_of_partitions)

#define NO_VOTES THEN("5s", "crash", ON("n1")) THEN("5s", "drop", "'kinds': ['prevote']")

static const struct decision ends[] = {
    {"a calm run ends on time", RAFT("10s") CLIENTS(WRITER), "end: 10"},
    {"so does one whose fault had an ordinary failover to show",
     RAFT("10s") LED(THEN("3.9s", "crash", ON("n3"))),
     "end: 10"},
    {"a later fault gets that time",
     RAFT("10s") LED(THEN("9s", "crash", ON("n3"))),
     "end: 15..15.2"},
    {"a broker's fault gets the session too",
     KAFKA("20s") TIMELINE(AT("19s", "crash", ON("n3"))),
     "end: 34..34.4"},
    {"a command does not", RAFT("10s") LED(THEN("9s", "propose", ON("n1"))), "end: 10"},
    {"a planned repair is awaited, and gets an ordinary failover too",
     RAFT("10s") LED(THEN("2s", "pause", ON("n3") FOR("18s"))),
     "end: 26..26.4"},
    {"a restart gets only an election timeout",
     RAFT("10s") LED(THEN("2s", "crash", ON("n3") FOR("18s"))),
     "end: 22..22.4"},
    {"but not after a power loss",
     RAFT("10s") LED(THEN("2s", "crash", ON("n3") FOR("18s") ", 'power': true")),
     "end: 26..26.4"},
    {"nor for a destroyed machine, which closes no connection either",
     RAFT("10s") LED(THEN("2s", "destroy", ON("n3") FOR("18s"))),
     "end: 26..26.4"},
    {"nor if it brings a new leader",
     RAFT("10s") LED(THEN("2s", "crash", ON("all") FOR("18s"))),
     "end: 26..26.4"},
    {"up to ten minutes after the duration",
     RAFT("10s") LED(THEN("2s", "crash", ON("all") FOR("607s"))),
     "end: 615..630 | no-leader: none"},
    {"a later one is permanent",
     RAFT("10s") LED(THEN("2s", "crash", ON("all") FOR("609s"))),
     "end: 10 | harms: no-leader *"},
    {"without a quorum an outage is awaited for its limit",
     RAFT("10s") LED(THEN("9s", "crash", ON_TWO)),
     "end: 15..15.3"},
    {"as it is if the nodes are apart",
     RAFT("10s") LED(THEN("9s", "partition", "'sides': [['n1'], ['n2'], ['n3']]")),
     "end: 15..15.3"},
    {"with one for four ordinary failovers", RAFT("10s") LED(NO_VOTES), "end: 29..29.5"},
    {"plus the longest client timeout",
     RAFT("10s") CLIENTS("{'propose': {'every': '1s'}, 'timeout': '5s'}") LED(NO_VOTES),
     "end: 34..36.5"},
    {"or for the limit of a check",
     RAFT("10s") LED(THEN("9s", "crash", ON_TWO)) EXPECT("'leaderless_ms': '<= 50s'"),
     "end: 59..60.1 | status: 1"},
    {"or of an objective",
     RAFT("10s") LED(THEN("9s", "crash", ON_TWO)) OBJECTIVES("'failover_ms': '<= 50s'"),
     "end: 59..60.1"},
    {"a lower bound adds no time",
     RAFT("10s") LED(THEN("9s", "crash", ON_TWO)) EXPECT("'leaderless_ms': '>= 50s'"),
     "end: 15..15.3"},
    {"a wait is awaited for a limit on waits",
     WAITS_FOR_EVER EXPECT("'client.wait_ms': '<= 100s'"),
     "end: 105..107.5"},
    {"but not for another limit",
     WAITS_FOR_EVER EXPECT("'leaderless_ms': '<= 100s'"),
     "end: 30..30.5"},
    {"counts stop when only a check prolongs the run",
     CLUSTER("10s", 3, TIMEOUTS) LED(THEN("9s", "crash", ON_TWO))
     EXPECT("'leaderless_ms': '<= 50s'"),
     "terms.begun: 3..7 | term-churn: none"},
    {"until ends a run with its failover",
     RAFT("30s") ", 'until': 'failover'" LED(THEN("5s", "crash", ON("n1"))),
     "end: 5.9..7.2 | harms: none"},
};

DECISIONS(a_run_goes_on_until_it_has_settled, ends)

static const struct decision ends_of_partitions[] = {
    {"a calm run ends on time", KAFKA("20s") PRODUCES, "end: 20"},
    {"so does one whose fault had an ordinary failover to show",
     KAFKA("20s") TIMELINE(AT("4.9s", "crash", ON("n3"))),
     "end: 20"},
    {"a planned repair is awaited",
     UNREPLICATED("20s") N2_CRASHES(FOR("30s")),
     "end: 42..43 | partitions-down: none"},
    {"one after more than ten minutes is permanent",
     UNREPLICATED("20s") N2_CRASHES(FOR("611s")),
     "end: 20..100 | harms: partitions-down *"},
    {"beside a quorum an outage is awaited for four ordinary failovers",
     T1_DOWN_FOR_EVER,
     "end: 70..71"},
    {"plus the producer's timeout", T1_DOWN_FOR_EVER PRODUCES, "end: 100..102"},
    {"or for the limit of a check",
     T1_DOWN_FOR_EVER EXPECT("'partition.unavailable_ms': '<= 100s'"),
     "end: 110..112 | status: 1"},
    {"or of an objective",
     T1_DOWN_FOR_EVER OBJECTIVES("'failover_ms': '<= 100s'"),
     "end: 110..112"},
    {"a lower bound adds no time",
     T1_DOWN_FOR_EVER EXPECT("'partition.unavailable_ms': '>= 100s'"),
     "end: 70..71"},
    {"blocked writes are awaited for a limit on waits",
     T0_BLOCKED("") EXPECT("'partition.longest_outage_ms': '<= 100s'"),
     "end: 110..112"},
    {"but not for another limit",
     T0_BLOCKED("") EXPECT("'leaderless_ms': '<= 100s'"),
     "end: 70..71"},
};

DECISIONS(a_run_goes_on_until_its_partitions_have_settled, ends_of_partitions)

/* This elector never looks for failed leaders. */
#define IDLE_ELECTOR(topic) \
    KAFKA_WITH("120s", "'partitions': 1" topic, "'rules': 'chronik-2.2.7', 'check': '0s'")
#define N1_FAILS(action) AT("10s", action, ON("partition-leader:t/0"))

static const struct decision stuck[] = {
    {"Kafka replaces a dead leader",
     KAFKA("120s") TIMELINE(N1_FAILS("crash")),
     "stuck: none | harms: none"},
    {"an idle elector does not",
     IDLE_ELECTOR("") TIMELINE(N1_FAILS("crash")),
     "stuck: t/0 should have had a leader by *, because n2 was in sync and healthy. However, "
     "the controller did not * n1, which was down"},
    {"the stuck partition is named",
     KAFKA_WITH("120s", "'partitions': 2", "'rules': 'chronik-2.2.7', 'check': '0s'")
     TIMELINE(AT("10s", "crash", ON("n2"))),
     "stuck: t/1 should have had a leader * n2, which was down"},
    {"it does not replace a leader that is cut off either",
     IDLE_ELECTOR("") TIMELINE(N1_FAILS("isolate")),
     "stuck: * n1, which was cut off"},
    {"a dead replica cannot lead",
     IDLE_ELECTOR("") TIMELINE(N1_FAILS("crash") THEN("10s", "crash", ON("n2"))),
     "stuck: * because n3 was in sync and healthy*"},
    {"nor can one whose state machine stalls",
     IDLE_ELECTOR("") TIMELINE(N1_FAILS("crash") THEN("10s", "apply-stall", ON("n2"))),
     "stuck: * because n3 was in sync and healthy*"},
    {"nor one that sends no heartbeats",
     IDLE_ELECTOR("") TIMELINE(N1_FAILS("crash") THEN("10s", "heartbeat-stop", ON("n2"))),
     "stuck: * because n3 was in sync and healthy*"},
    {"no leader is required without another replica",
     IDLE_ELECTOR(", 'replication_factor': 1") TIMELINE(N1_FAILS("crash")),
     "stuck: none | harms: partitions-down *"},
    {"nor without a controller",
     IDLE_ELECTOR("") TIMELINE(N1_FAILS("crash") THEN("10s", "crash", ON("n4"))),
     "stuck: none"},
    {"nor if the healthy replica is out of sync",
     KAFKA_WITH("120s", "'partitions': 1, 'replication_factor': 2", SESSIONS)
     TIMELINE(AT("10s", "crash", ON("n2") FOR("25s")) THEN("30s", "crash", ON("n1"))),
     "stuck: none | harms: partitions-down *"},
};

DECISIONS(a_partition_needs_a_leader_beside_a_controller_and_a_healthy_replica, stuck)
