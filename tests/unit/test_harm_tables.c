/* Tests each harm on both sides of its thresholds, with its figures and its description. The right
 * answers come from "The harms" in docs/measures.md and "Measuring a run" in reports/methods.md. */
#include "sim/base/base.h"
#include "tests/unit/decision.h"
#include "tests/unit/unit.h"

/* clang-format off */

#define SLOW_RAFT(duration) \
    CLUSTER(duration, 5, "'election_timeout': ['4s', '5s'], 'heartbeat': '100ms'")
#define REPLACE(action, at, node, when, by) \
    THEN(at, action, ON(node) FOR("1s")) THEN(when, "campaign", ON(by))
/* Four outages of 3.5 s, each of another node. */
#define ROLLING(action) \
    REPLACE(action, "5s", "n1", "8.5s", "n2") REPLACE(action, "9s", "n2", "12.5s", "n3") \
    REPLACE(action, "13s", "n3", "16.5s", "n4") REPLACE(action, "17s", "n4", "20.5s", "n5")
#define THREE_OUTAGES OUTAGE("5s", "8s") OUTAGE("9s", "12s") OUTAGE("13s", "16s")
#define STARTING(n2, n3) \
    "'duration': '30s', 'cluster': {'nodes': 3, 'raft': {" TIMEOUTS ", 'pre_vote': true}, " \
    "'overrides': {'n2': {'start': '" n2 "'}, 'n3': {'start': '" n3 "'}}}"
#define NO_VOTES(length) AT("0s", "drop", "'kinds': ['prevote']" FOR(length))

static const struct decision leader_outages[] = {
    {"just within an ordinary failover",
     RAFT("20s") LED(OUTAGE("5s", "10.9s")),
     "long-outage: none | long-outage/limit: 6 | long-outage/size: 5.9..5.95"},
    {"just beyond it",
     RAFT("20s") LED(OUTAGE("5s", "11.1s")),
     "text: there was no working leader for 6.1* s | long-outage/count: 1 | "
     "long-outage/began: 5 | long-outage/ended: 11.1..11.11 | long-outage/length: 6.1..6.11"},
    {"the longest of three is reported, and all cost time",
     RAFT("50s") LED(OUTAGE("5s", "12s") OUTAGE("15s", "24s") OUTAGE("30s", "38s")),
     "long-outage/count: 3 | long-outage/began: 15 | long-outage/cost: 24..24.1 | "
     "not-survived/began: 15 | not-survived/ended: 24..24.1 | not-survived/size: 24..24.1"},
    {"huge timeouts allow 60 s",
     CLUSTER("80s", 3, "'election_timeout': ['50s', '90s'], 'heartbeat': '1s'")
     LED(OUTAGE("5s", "66s")),
     "long-outage: there was * | long-outage/limit: 60"},
    {"four outages just within the downtime budget",
     RAFT("30s") LED(THREE_OUTAGES OUTAGE("17s", "19.3s")),
     "long-outage: none"},
    {"four just beyond it",
     RAFT("30s") LED(THREE_OUTAGES OUTAGE("17s", "19.6s")),
     "long-outage: there was no working leader for 11.6* s of 30 s | long-outage/count: 1 | "
     "long-outage/length: 11.6..11.7 | long-outage/size: 11.6..11.7"},
    {"three beyond it",
     RAFT("30s") LED(OUTAGE("5s", "10s") OUTAGE("11s", "16s") OUTAGE("17s", "22s")),
     "long-outage: none"},
    {"an outage under 100 ms is no fourth",
     RAFT("30s")
     LED(OUTAGE("5s", "10s") OUTAGE("11s", "16s") OUTAGE("17s", "22s") OUTAGE("23s", "23.08s")),
     "long-outage: none"},
    {"one over 100 ms is",
     RAFT("30s")
     LED(OUTAGE("5s", "10s") OUTAGE("11s", "16s") OUTAGE("17s", "22s") OUTAGE("23s", "23.12s")),
     "long-outage: there was *"},
    {"a calm past adds nothing to the budget",
     RAFT("130s") LED(OUTAGE("2s", "3s") OUTAGE("105s", "108s") OUTAGE("109s", "112s")
     OUTAGE("113s", "116s") OUTAGE("117s", "120s")),
     "long-outage: there was *"},
    {"a rolling restart may exceed the budget",
     SLOW_RAFT("25s") LED(ROLLING("stop")),
     "long-outage: none"},
    {"crashes may not", SLOW_RAFT("25s") LED(ROLLING("crash")), "long-outage: there was *"},
    {"nor may a rolling restart during which a fault begins",
     SLOW_RAFT("25s") LED(ROLLING("stop") THEN("12s", "pause", ON("n5") FOR("200ms"))),
     "long-outage: there was *"},
    {"the cold start is timed from the start of a quorum", STARTING("10s", "25s"), "harms: none"},
    {"a slow cold start is an outage",
     STARTING("3s", "25s") TIMELINE(NO_VOTES("10s")),
     "long-outage/count: 1 | long-outage/began: 3"},
    {"a leader that is missing at the end",
     RAFT("20s") LED(THEN("5s", "crash", ON_TWO)),
     "text: there was no working leader for the last 15 s of 20 s | no-leader/limit: 6 | "
     "outage.open_ms: 15000 | long-outage: * for at least 15 s | "
     "long-outage/size: 0..0.1 | not-survived/size: 0"},
    {"after an earlier outage",
     RAFT("30s") LED(OUTAGE("5s", "12s") THEN("20s", "crash", ON_TWO)),
     "no-leader: there was no working leader for at least 17* s of 30 s, including the last 10 s"},
    {"after an ordinary one",
     RAFT("30s") LED(OUTAGE("5s", "10s") THEN("20s", "crash", ON_TWO)),
     "no-leader: there was no working leader for the last 10 s of 30 s"},
    {"a leader that never came",
     STARTING("never", "never"),
     "text: there was no working leader for the entire 30 s | not-survived: none"},
    {"Kafka's leader is the controller",
     KAFKA("30s") TIMELINE(AT("10s", "crash", ON("n4"))),
     "no-leader: there was no working controller for the last 20 s of 30 s"},
};

DECISIONS(a_missing_leader_is_a_harm_beyond_an_ordinary_failover_or_the_budget, leader_outages)

#define NO_QUORUM \
    "not-survived: the cluster did not survive the *: it had no working quorum for "
#define NO_RECOVERY ", and was still down after * without the repair"
#define STALLED(who, length) "not-survived: " who " was stalled for " length " by the *" NO_RECOVERY
#define KEPT ", and was still down after * in a rerun that kept "
#define STALLED_IN_RERUN(length, faults) \
    "not-survived: the cluster was stalled for " length KEPT faults
#define FOLLOWERS "'node': ['n2', 'n3']"
#define HOLD_APPENDS(length) \
    THEN("5s", "hold", "'from': 'n1', 'kinds': ['append']" FOR(length)) \
    THEN("5.01s", "propose", ON("n1"))

static const struct decision survivals[] = {
    {"no quorum for just under 2 s", RAFT("15s") LED(OUTAGE("5s", "6.9s")), "harms: none"},
    {"for just over 2 s",
     RAFT("15s") LED(OUTAGE("5s", "7.1s")),
     "harms: not-survived | " NO_QUORUM "2.1* s" KEPT "the crash of all nodes *"
     " | not-survived/limit: 2 | not-survived/count: 1"},
    {"the election that follows does not count",
     RAFT("15s") LED(THEN("5s", "crash", ON("all") FOR("1.9s"))),
     "harms: none"},
    {"a minority is down", RAFT("15s") LED(THEN("5s", "crash", ON("n1") FOR("8s"))), "harms: none"},
    {"the disks of a quorum hang",
     RAFT("20s") CLIENTS(WRITER) LED(THEN("5s", "disk-stall", FOLLOWERS FOR("4s"))),
     NO_QUORUM "*"},
    {"briefly",
     RAFT("20s") CLIENTS(WRITER) LED(THEN("5s", "disk-stall", FOLLOWERS FOR("1.8s"))),
     "not-survived: none"},
    {"the disk of one follower hangs",
     RAFT("20s") CLIENTS(WRITER) LED(THEN("5s", "disk-stall", ON("n3") FOR("4s"))),
     "harms: none"},
    {"all messages are held",
     RAFT("20s") LED(THEN("5s", "hold", "'from': 'all'" FOR("4s"))),
     STALLED("the cluster", "*") "* | not-survived/length: 3.9..4"},
    {"heavy packet loss blocks the election",
     RAFT("20s")
     LED(THEN("5s", "crash", ON("n1")) THEN("5s", "loss", "'probability': 0.95" FOR("7s"))),
     STALLED_IN_RERUN("*", "the crash of n1 and the packet loss *") " | long-outage/count: 1"},
    {"a second fault blocks the election",
     RAFT("20s") LED(THEN("5s", "crash", ON("n1")) THEN("5.5s", "hold", "'from': 'n2'" FOR("7s"))),
     STALLED_IN_RERUN("7.5 s", "the crash of n1 and the stalled traffic *")},
    {"a stuck leader that nobody replaces",
     ETCD("20s") CLIENTS(WRITER) LED(HOLD_APPENDS("4s")),
     STALLED("the cluster", "4* s") ": n1 stayed leader although it was stuck"},
    {"the stuck leader is named, not the first",
     ETCD("20s") CLIENTS(WRITER)
     LED(THEN("2s", "transfer", "'to': 'n2'")
     THEN("5s", "hold", "'from': 'n2', 'kinds': ['append']" FOR("4s"))),
     "not-survived: *n2 stayed leader although it was stuck"},
    {"also if the repair comes within the election timeout",
     CLUSTER("20s", 3, "'preset': 'etcd-3.5', 'tick': '300ms'") CLIENTS(WRITER)
     LED(HOLD_APPENDS("4s")),
     STALLED("the cluster", "4* s") "* | outage.longest_ms: 3900..4400"},
    {"one that stays until it crashes",
     ETCD("20s") CLIENTS(WRITER) LED(HOLD_APPENDS("8s") THEN("9s", "crash", ON("n1"))),
     STALLED_IN_RERUN("5.* s", "the stalled traffic * on, with no later faults")},
    {"a failover that a repair cut short has its length in the rerun",
     SLOW_RAFT("20s") LED(THEN("5s", "pause", ON("n1") FOR("3s") ", 'until_repaired': true")),
     "harms: none | outage.longest_ms: 4000..60000"},
    {"the same pause with a known length",
     SLOW_RAFT("20s") LED(THEN("5s", "pause", ON("n1") FOR("3s"))),
     "harms: none"},
    {"a client waits behind a stalled state machine",
     RAFT("20s") CLIENTS(BESIDE("n1", "propose", ""))
     LED(THEN("5s", "apply-stall", ON("n1") FOR("3.3s"))),
     STALLED("the client", "3.* s") " | not-survived/limit: 2"},
    {"for under 2 s",
     RAFT("20s") CLIENTS(BESIDE("n1", "propose", ""))
     LED(THEN("5s", "apply-stall", ON("n1") FOR("1.9s"))),
     "not-survived: none"},
    {"a partition has too few replicas",
     KAFKA("50s") TIMELINE(AT("10s", "crash", FOLLOWERS FOR("20s"))),
     "not-survived: *t/0 had too few replicas to accept writes for * | not-survived/limit: 2"},
    {"it has just enough",
     KAFKA("50s") TIMELINE(AT("10s", "crash", ON("n3") FOR("20s"))),
     "harms: none"},
    {"a partition's leader hangs beyond its session",
     KAFKA("50s") CLIENTS(PRODUCER("")) TIMELINE(AT("10s", "disk-stall", ON("n1") FOR("13s"))),
     STALLED("t/0", "13 s")},
    {"or within it, since nothing would replace it",
     KAFKA("50s") CLIENTS(PRODUCER("")) TIMELINE(AT("10s", "disk-stall", ON("n1") FOR("8s"))),
     STALLED("t/0", "8 s")},
};

DECISIONS(a_cluster_that_waits_for_its_fault_to_end_has_not_survived_it, survivals)

#define N3_DOWN(at, length) THEN(at, "crash", ON("n3") FOR(length))
#define N3_CUT_OFF(at, length) THEN(at, "isolate", ON("n3") FOR(length))
#define AT_N3 CLIENTS(BESIDE("n3", "propose", ""))
#define ANY_NODE(does) CLIENTS("{'" does "': {'every': '100ms', 'ask': 'any'}, 'timeout': '1s'}")
#define SLOW_DISKS(fsync, length) \
    THEN("5s", "disk-slow", ON("all") ", 'fsync': '" fsync "'" FOR(length))
#define DISKS(fsync) ", 'disk': {'fsync': '" fsync "'}"
#define STALL(at, length) THEN(at, "apply-stall", ON("n1") FOR(length))

static const struct decision clients[] = {
    {"the limit includes the client's timeout",
     RAFT("30s") AT_N3 LED(N3_DOWN("5s", "6.7s")),
     "client-outage: none | client-outage/size: 6.6..7"},
    {"a wait just beyond that",
     RAFT("30s") AT_N3 LED(N3_DOWN("5s", "7.4s")),
     "text: the client was not served for 7.* s | client-outage/limit: 7.1 | "
     "client-outage/began: 4.9..5.1 | client-outage/ended: 12.4..12.7 | client-outage/count: 1"},
    {"a fault of the network has the same limit",
     RAFT("30s") AT_N3 LED(N3_CUT_OFF("10s", "7.5s")),
     "client-outage: the client was not served for 7.* s | client-outage/limit: 7.1"},
    {"a wait just within that",
     RAFT("30s") AT_N3 LED(N3_CUT_OFF("10s", "6.7s")),
     "client-outage: none"},
    {"the timeout adds at most 10 s",
     RAFT("40s")
     CLIENTS("{'propose': {'every': '100ms'}, 'at': 'n3', 'endpoints': ['n3'], 'timeout': '15s'}")
     LED(N3_DOWN("5s", "20s")),
     "client-outage/limit: 16.1"},
    {"the longest wait is reported",
     RAFT("50s") AT_N3 LED(N3_DOWN("5s", "8s") N3_DOWN("15s", "10s") N3_DOWN("30s", "9s")),
     "client-outage/length: 10..10.3 | client-outage/size: 10..10.3"},
    {"a reader among two clients",
     RAFT("30s") CLIENTS(WRITER ", " BESIDE("n3", "read", "")) LED(N3_DOWN("5s", "9s")),
     "client-outage: client 2 could not read for 9* s"},
    {"a long outage of the leader is one of its clients too",
     RAFT("30s") AT_N3 LED(OUTAGE("5s", "15s")),
     "harms: long-outage client-outage not-survived"},
    {"an objective that allows the first allows the second",
     RAFT("30s") AT_N3 LED(OUTAGE("5s", "15s")) OBJECTIVES("'failover_ms': '<= 20s'"),
     "harms: not-survived"},
    {"but not a wait that goes on for much longer",
     RAFT("50s") AT_N3 LED(N3_DOWN("5s", "25s") THEN("6s", "crash", ON("n2") FOR("8s")))
     OBJECTIVES("'failover_ms': '<= 20s'"),
     "harms: client-outage not-survived"},
    {"nor a shorter one at another time",
     RAFT("50s") AT_N3 LED(OUTAGE("5s", "15s") N3_DOWN("30s", "9s"))
     OBJECTIVES("'failover_ms': '<= 20s'"),
     "harms: client-outage not-survived"},
    {"the whole wait is reported",
     RAFT("40s") AT_N3 LED(N3_DOWN("5s", "18s") THEN("6s", "crash", ON("n2") FOR("8s"))),
     "harms: long-outage client-outage not-survived | client-outage/length: 18..18.3"},
    {"four short waits exceed the budget",
     RAFT("30s") AT_N3
     LED(N3_DOWN("5s", "3s") N3_DOWN("9s", "3s") N3_DOWN("13s", "3s") N3_DOWN("17s", "3s")),
     "client-outage: the client was not served for 11.* s across 4 outages between * | "
     "client-outage/began: 4.9..5.1"},
    {"four shorter ones do not",
     RAFT("30s") AT_N3
     LED(N3_DOWN("5s", "2s") N3_DOWN("9s", "2s") N3_DOWN("13s", "2s") N3_DOWN("17s", "2s")),
     "client-outage: none"},
    {"a wait that never ends",
     RAFT("20s") AT_N3 LED(THEN("5s", "crash", ON("n3"))),
     "harms: clients-unserved | text: the client was not served for the last * s | "
     "clients-unserved/limit: 7.1 | clients.unserved: 1"},
    {"two of three clients wait, and the longer wait is reported",
     RAFT("20s")
     CLIENTS(WRITER ", " BESIDE("n3", "propose", "") ", " BESIDE("n3", "propose", ", 'from': '8s'"))
     LED(THEN("5s", "crash", ON("n3"))),
     "text: client 2 was not served for the last * s (2 clients were waiting) | "
     "clients.unserved: 2"},
    {"a client that was never served",
     RAFT("20s") CLIENTS(BESIDE("n3", "propose", ", 'from': '8s'"))
     LED(THEN("5s", "crash", ON("n3"))),
     "text: the client waited * s and was never served"},
    {"also if it stopped at once",
     RAFT("20s") CLIENTS(BESIDE("n3", "propose", ", 'from': '8s', 'until': '9s'"))
     LED(THEN("5s", "crash", ON("n3"))),
     "text: the client was never served, and stopped sending at 9*s"},
    {"a client stops within the limit of a wait",
     RAFT("20s") CLIENTS(BESIDE("n3", "propose", ", 'until': '10.7s'"))
     LED(THEN("5s", "crash", ON("n3"))),
     "clients-unserved: none"},
    {"or after it",
     RAFT("20s") CLIENTS(BESIDE("n3", "propose", ", 'until': '12.5s'"))
     LED(THEN("5s", "crash", ON("n3"))),
     "clients-unserved: the client was not served from 5*s until it stopped sending at 12.5*s"},
    {"requests may fail at one faulty node of three",
     RAFT("30s") STRICT ANY_NODE("propose") LED(THEN("5s", "isolate", ON("n3"))),
     "harms: none | status: 0 | verdict: *PASS*"},
    {"failures within a wait's limit are no harm",
     RAFT("30s") ANY_NODE("propose") LED(N3_CUT_OFF("5s", "6s")),
     "harms: none"},
    {"a lossy link fails many reads",
     RAFT("30s") CLIENTS(BESIDE("n3", "read", ""))
     LED(THEN("5s", "loss", "'from': 'n3', 'probability': 0.3" FOR("20s"))),
     "requests-failed: * of * reads from the client failed | requests-failed/count: 30..90 | "
     "requests-failed/began: 5..7 | requests-failed/ended: 24..27"},
    {"or under 5 % of them",
     RAFT("30s") CLIENTS(BESIDE("n3", "read", ""))
     LED(THEN("5s", "loss", "'from': 'n3', 'probability': 0.02" FOR("20s"))),
     "harms: none"},
    {"requests take over 1 s for longer than an ordinary failover",
     ETCD("30s") CLIENTS(LEADER_WRITER) LED(SLOW_DISKS("450ms", "12s")),
     "backlog: there was a backlog of requests from the client for * (they took up to "
     "1.* s) | backlog/limit: 1 | backlog/began: 5..7 | backlog/ended: 16..19"},
    {"for less",
     ETCD("30s") CLIENTS(LEADER_WRITER) LED(SLOW_DISKS("450ms", "5s")),
     "harms: none"},
    {"they take under 1 s",
     ETCD("30s") CLIENTS(LEADER_WRITER) LED(SLOW_DISKS("200ms", "12s")),
     "harms: none"},
    {"disks that are always so slow cause a backlog too",
     ETCD("30s") CLIENTS(LEADER_WRITER) DISKS("450ms"),
     "backlog: there was a backlog of requests from the client for * | backlog/limit: 1"},
    {"faster ones do not", ETCD("30s") CLIENTS(LEADER_WRITER) DISKS("200ms"), "harms: none"},
    {"slow disks do not excuse frequent waits",
     CLUSTER("90s", 3, "'preset': 'k3s'") ", 'disk': {'fsync': {'lognormal': ['600ms', 0.6]}}"
     CLIENTS("{'propose': {'every': '200ms', 'ask': 'leader'}, 'timeout': '5s'}"),
     "client-outage: the client was not served for * across * outages between *"},
    {"a leader applies nothing for just under 1 s",
     RAFT("15s") CLIENTS(WRITER) LED(STALL("5s", "0.9s")),
     "harms: none"},
    {"for just over 1 s",
     RAFT("15s") CLIENTS(WRITER) LED(STALL("5s", "1.2s")),
     "text: the state machine of n1 stalled for 1.* s | apply-stalled/began: 5..5.1 | "
     "apply-stalled/ended: 6.2 | apply-stalled/limit: 1"},
    {"a follower stalls with a client's request",
     RAFT("15s") AT_N3
     LED(THEN("2s", "apply-stall", ON("n2") FOR("2s"))
     THEN("5s", "apply-stall", ON("n3") FOR("1.5s"))),
     "apply-stalled: the state machine of n3 stalled for 1.* s"},
    {"a leader stalls twice",
     RAFT("15s") CLIENTS(WRITER) LED(STALL("5s", "1.2s") STALL("8s", "1.7s")),
     "apply-stalled: * (the longest of 2 stalls) | apply-stalled/length: 1.6..1.7"},
    {"a longer outage is more serious than a stall",
     RAFT("30s") CLIENTS(WRITER) LED(STALL("2s", "1.5s") OUTAGE("12s", "19s")),
     "harms: long-outage apply-stalled client-outage not-survived | "
     "text: there was no working leader *; the state machine *"},
    {"a shorter one is not",
     RAFT("30s") CLIENTS(WRITER) LED(STALL("2s", "8s") OUTAGE("12s", "19s")),
     "harms: apply-stalled long-outage *"},
    {"a client that stays with a faulty node is not served, and meets no limit",
     RAFT("20s") CLIENTS("{'propose': {'every': '100ms'}, 'endpoints': ['n3'], 'timeout': '1s'}")
     LED(THEN("5s", "isolate", ON("n3"))) EXPECT("'client.wait_ms': '<= 1h'"),
     "harms: clients-unserved* | status: 1"},
};

DECISIONS(a_client_is_harmed_by_waits_beyond_their_limit, clients)

#define NO_APPENDS(to) THEN("5s", "drop", "'to': " to ", 'kinds': ['append']")
#define FIVE(duration) CLUSTER(duration, 5, "'preset': 'etcd-3.5'")
#define SNAPSHOTS(duration) \
    CLUSTER(duration, 3, "'preset': 'etcd-3.5', 'snapshot': {'every': 10, 'keep': 1}")
#define NO_SNAPSHOTS N3_DOWN("2s", "5s") THEN("6s", "drop", "'kinds': ['snapshot']")
/* Only n1 and n2 get the five entries. */
#define FIVE_WITHOUT_N3 \
    THEN("2s", "isolate", ON("n3")) THEN("3s", "propose", ON("n1") ", 'count': 5")

static const struct decision logs[] = {
    {"one follower gets no entries",
     FIVE("15s") CLIENTS(WRITER) LED(NO_APPENDS("'n3'")),
     "text: n3 has been lagging for * s | followers.behind: 1 | followers-behind/limit: 5.7"},
    {"two get none",
     FIVE("15s") CLIENTS(WRITER) LED(NO_APPENDS("['n3', 'n4']")),
     "text: n3 and 1 more have been lagging for * s | followers.behind: 2"},
    {"a follower that is cut off is not behind",
     FIVE("15s") CLIENTS(WRITER) LED(THEN("5s", "isolate", ON("n3"))),
     "harms: none | followers.behind: 0"},
    {"a snapshot never arrives",
     SNAPSHOTS("15s") CLIENTS(WRITER) LED(NO_SNAPSHOTS),
     "followers-behind: *n3*snapshot* | followers.behind: 1"},
    {"its follower is then cut off",
     SNAPSHOTS("15s") CLIENTS(WRITER) LED(NO_SNAPSHOTS THEN("10s", "isolate", ON("n3"))),
     "followers-behind: none"},
    {"the only copies are on nodes that never return",
     RAFT("10s") LED(FIVE_WITHOUT_N3 THEN("4s", "crash", ON_TWO)),
     "data-lost: 5 committed entries are only on nodes that never return | data.lost: 5"},
    {"one of them returns",
     RAFT("10s")
     LED(FIVE_WITHOUT_N3 THEN("4s", "crash", ON("n1")) THEN("4s", "crash", ON("n2") FOR("20s"))),
     "data-lost: none | data.lost: 0"},
    {"a survivor has a copy",
     RAFT("10s") LED(THEN("3s", "propose", ON("n1")) THEN("4s", "crash", ON_TWO)),
     "data-lost: none"},
    {"the log holds no command",
     RAFT("10s") LED(THEN("4s", "crash", ON("all"))),
     "data-lost: none"},
    {"the only copies were on lost disks",
     RAFT("10s") LED(FIVE_WITHOUT_N3 THEN("4s", "destroy", ON_TWO)),
     "data-lost: 5 acknowledged writes were stored only on disks that were lost"},
    {"a later leader lacks them",
     RAFT("15s") ", 'continue_after': 'until-loss'" LED(FIVE_WITHOUT_N3
     THEN("4s", "crash", ON("n1")) THEN("4s", "wipe", ON("n2")) THEN("5s", "reconnect", ON("n3"))),
     "status: 3 | data-lost: 5 committed entries were lost | "
     "safety: the safety rule * was violated* | rules.broken: 1..9"},
};

DECISIONS(lagging_followers_and_lost_entries_are_counted, logs)

#define TWO_REPLICAS(duration, more) \
    KAFKA_WITH(duration, "'partitions': 1, 'replication_factor': 2" more, SESSIONS)
/* n1 alone acknowledges the ten records from 25 s to 30 s, and then dies. */
#define LAST_REPLICA_DIES(n2) \
    CLIENTS("{'produce': {'topic': 't', 'every': '500ms', 'from': '25s', 'until': '30.1s'}}") \
    TIMELINE(AT("10s", "crash", ON("n2") n2) THEN("31s", "crash", ON("n1")))
#define N3_CANNOT_FETCH(length) \
    TIMELINE(AT("10s", "cut", "'from': 'n1', 'to': 'n3', 'both': true" length))
#define CONSUMER(group) "{'consume': {'topic': 't', 'group': '" group "'}}"
#define WITH_OFFSETS(duration, offsets) \
    KAFKA_WITH(duration, \
    "'partitions': 1}, {'name': '__consumer_offsets', 'replication_factor': 1, 'partitions': " \
    #offsets, SESSIONS)
#define READS_AT_N3(group, from) \
    ", {'consume': {'topic': 't', 'group': '" group "', 'from': '" from "'}, 'at': 'n3'}"
/* The consumers cannot reach n1, the only replica, from 20 s. */
#define CUT_OFF_CONSUMERS(duration, consumers, length) \
    KAFKA_WITH(duration, "'partitions': 1, 'replication_factor': 1}, {'name': " \
               "'__consumer_offsets', 'replication_factor': 1, 'partitions': 1", SESSIONS) \
    CLIENTS(PRODUCER("") consumers) \
    TIMELINE(AT("20s", "cut", "'from': 'n1', 'to': 'n3', 'both': true" length))
#define LATE_BROKERS(at) \
    "'duration': '30s', 'topics': [{'name': 't', 'partitions': 1, 'min_insync_replicas': 2}], " \
    "'elector': {" SESSIONS "}, 'cluster': {'nodes': 4, 'controllers': 1, 'raft': {" TIMEOUTS \
    "}, 'overrides': {'n2': {'start': '" at "'}, 'n3': {'start': '" at "'}}}"

static const struct decision partitions[] = {
    {"a broker's failover is ordinary",
     KAFKA("60s") CLIENTS(PRODUCER("")) TIMELINE(AT("10s", "crash", ON("n1"))),
     "harms: none | long-outage/size: 7..11"},
    {"a partition is down for longer",
     TWO_REPLICAS("60s", "") TIMELINE(AT("10s", "crash", ON_TWO FOR("17s"))),
     "long-outage: t/0 had no working leader for * | long-outage/limit: 15 | "
     "long-outage/began: 10"},
    {"it stays down",
     TWO_REPLICAS("60s", "") TIMELINE(AT("10s", "crash", ON_TWO)),
     "partitions-down: t/0 had no working leader for the last * | partitions-down/limit: 15 | "
     "partitions-down/count: 1 | stuck: none"},
    {"two of three stay down, and the older is named",
     KAFKA_WITH("60s", "'partitions': 3, 'replication_factor': 1", SESSIONS)
     TIMELINE(AT("10s", "crash", ON("n2")) THEN("20s", "crash", ON("n1"))),
     "partitions-down: 2 of 3 partitions had no working leader, including t/1 for the last *"},
    {"it never had a leader",
     KAFKA("60s") TIMELINE(AT("0s", "crash", ON_BROKERS)),
     "partitions-down: t/0 had no working leader for the entire *"},
    {"it cannot acknowledge for longer than an ordinary failover",
     KAFKA("60s") TIMELINE(AT("10s", "crash", FOLLOWERS FOR("20s"))),
     "client-outage: t/0 was unavailable for writes for * | client-outage/limit: 15 | "
     "clients-unserved: none"},
    {"or for ever",
     KAFKA("60s") TIMELINE(AT("10s", "crash", FOLLOWERS)),
     "text: t/0 could not acknowledge writes for the last * | clients-unserved/limit: 15 | "
     "client-outage: none"},
    {"while a producer's other partitions work",
     KAFKA_WITH("60s", "'partitions': 3, 'replication_factor': 2, 'min_insync_replicas': 2",
     SESSIONS) CLIENTS(PRODUCER("")) TIMELINE(AT("10s", "crash", ON("n2"))),
     "clients-unserved: t/? acknowledged no writes for the last *"},
    {"a producer gives up",
     KAFKA("40s") CLIENTS(PRODUCER(", 'give_up': '3s'"))
     TIMELINE(AT("10s", "pause", ON("n1") FOR("5s"))),
     "text: the producer gave up on * records | records-dropped/count: 3..5"},
    {"two give up",
     KAFKA("40s") CLIENTS(PRODUCER(", 'give_up': '3s'") ", " PRODUCER(", 'give_up': '3s'"))
     TIMELINE(AT("10s", "pause", ON("n1") FOR("5s"))),
     "text: producers gave up on * records | records-dropped/count: 6..10"},
    {"it is patient enough",
     KAFKA("40s") CLIENTS(PRODUCER(", 'give_up': '7s'"))
     TIMELINE(AT("10s", "pause", ON("n1") FOR("5s"))),
     "harms: none"},
    {"records are stranded on a dead broker",
     TWO_REPLICAS("60s", "") LAST_REPLICA_DIES(FOR("25s")),
     "data-lost: 1? acknowledged records are only on brokers that never return | "
     "data.lost: 10..11"},
    {"an unclean election loses them",
     TWO_REPLICAS("400s", ", 'unclean_leader_election': true") LAST_REPLICA_DIES(FOR("25s")),
     "data-lost: 1? acknowledged records were lost | data.lost: 10..11"},
    {"a running broker stays out of the ISR",
     KAFKA("120s") CLIENTS(PRODUCER("")) N3_CANNOT_FETCH(""),
     "replica-out-of-sync: n3 was running but out of the ISR of t/0 for the last * | "
     "replica-out-of-sync/limit: 60 | replica-out-of-sync/count: 1 | "
     "replica-out-of-sync/length: 60..110"},
    {"it rejoins",
     KAFKA("120s") CLIENTS(PRODUCER("")) N3_CANNOT_FETCH(FOR("120s")),
     "replica-out-of-sync: none"},
    {"an isolated broker is not expected to",
     KAFKA("120s") TIMELINE(AT("10s", "isolate", ON("n3"))),
     "harms: none | end: 120"},
    {"nor is a dead one",
     KAFKA("120s") TIMELINE(AT("10s", "crash", ON("n3"))),
     "harms: none | end: 120"},
    {"a broker gives up registering",
     KAFKA("120s") TIMELINE(AT("10s", "isolate", ON("n3")) THEN("11s", "restart", ON("n3"))),
     "replica-out-of-sync: n3 exited at * because it could not register with a controller | "
     "replica-out-of-sync/length: 108..110"},
    {"topics do not model a system with a Raft group per partition",
     CLUSTER("10s", 3, "'preset': 'redpanda'")
     ", 'topics': [{'name': 't', 'partitions': 3}], 'elector': {'rules': 'kraft'}",
     "wrong-model: the run did not test the partitions of redpanda* | topics.wrong_model: 1"},
    {"that system without topics", CLUSTER("10s", 3, "'preset': 'redpanda'"), "harms: none"},
    {"a consumer is served",
     WITH_OFFSETS("30s", 1) CLIENTS(PRODUCER("") ", " CONSUMER("g")),
     "harms: none | end: 30"},
    {"its coordinator is lost",
     WITH_OFFSETS("60s", 1) CLIENTS(PRODUCER("") ", " CONSUMER("g"))
     TIMELINE(AT("20s", "crash", ON("partition-leader:__consumer_offsets/0"))),
     "clients-unserved: group g * for the last * | not-survived: none | partitions-down: none"},
    {"for a long time",
     WITH_OFFSETS("120s", 1) CLIENTS(PRODUCER("") ", " CONSUMER("g"))
     TIMELINE(AT("20s", "crash", ON("partition-leader:__consumer_offsets/0") FOR("60s"))),
     "client-outage: group g * for * | client-outage/limit: 45 | clients-unserved: none"},
    {"the coordinator of other groups is lost",
     WITH_OFFSETS("60s", 3) CLIENTS(PRODUCER("") ", " CONSUMER("g"))
     TIMELINE(AT("20s", "crash", ON("partition-leader:__consumer_offsets/0"))),
     "clients-unserved: groups outside this scenario would have no coordinator: "
     "__consumer_offsets/0 was unavailable for the last *"},
    {"consumers that never reach their partition",
     CUT_OFF_CONSUMERS("60s", READS_AT_N3("g", "25s") READS_AT_N3("h", "25s"), ""),
     "clients-unserved: group ? never received a record (2 of 2 groups were waiting)"},
    {"a consumer stops receiving",
     CUT_OFF_CONSUMERS("60s", READS_AT_N3("g", "0s"), ""),
     "clients-unserved: group g received nothing from t/0 for the last *s"},
    {"for a long time",
     CUT_OFF_CONSUMERS("120s", READS_AT_N3("g", "0s"), FOR("60s")),
     "client-outage: group g received nothing from t/0 for * | clients-unserved: none"},
    {"replicas that have yet to start are not too few", LATE_BROKERS("13s"), "not-survived: none"},
};

DECISIONS(partitions_and_their_clients_have_their_own_harms, partitions)

#define N2_DOWN(at, length) THEN(at, "crash", ON("n2") FOR(length))
#define THREE_PAUSES \
    N2_PAUSES("10s", "7s") ", " N2_PAUSES("20s", "7s") ", " N2_PAUSES("30s", "7s")
/* The producer writes to t/0 on n1 and to t/1 on n2, which flush each record. */
#define FLUSHING(duration) \
    KAFKA_WITH(duration, "'partitions': 2, 'replication_factor': 1, 'flush_each_record': true", \
    SESSIONS) CLIENTS(PRODUCER(""))
#define N2_FLUSHES(fsync, length) \
    TIMELINE(AT("10s", "disk-slow", ON("n2") ", 'fsync': '" fsync "'" FOR(length)))
/* t/0 is on n1 and n2, and t/1 on n2 and n3. Both need both replicas. */
#define PAIRS(duration) \
    KAFKA_WITH(duration, "'partitions': 2, 'replication_factor': 2, 'min_insync_replicas': 2", \
    SESSIONS)
#define N3_CRASHES(more) TIMELINE(AT("10s", "crash", ON("n3") more))

/* Only t/1 is harmed, unless a row says otherwise. */
static const struct decision thresholds_of_partitions[] = {
    {"just within an ordinary failover",
     UNREPLICATED("40s") N2_CRASHES(FOR("14.5s")),
     "long-outage: none | partition.unavailable_ms: 14500..15000"},
    {"just beyond it",
     UNREPLICATED("40s") N2_CRASHES(FOR("15.1s")),
     "long-outage: t/1 had no working leader for 15* s | long-outage/count: 1 | "
     "long-outage/began: 10 | long-outage/ended: 25.1..25.6"},
    {"the longest of three is reported",
     UNREPLICATED("100s")
     TIMELINE(AT("10s", "crash", ON("n1") FOR("17s")) N2_DOWN("35s", "22s")
     THEN("65s", "crash", ON("n1") FOR("18s"))),
     "long-outage: t/1 * for 22* s | long-outage/count: 3 | long-outage/began: 35 | "
     "not-survived: *t/1 *"},
    {"huge sessions allow 60 s",
     KAFKA_WITH("100s", "'partitions': 2", "'rules': 'kraft', 'timeout': '70s'") N2_CRASHES(""),
     "long-outage: t/1 * | long-outage/limit: 60"},
    {"the controller's limit has no session",
     KAFKA("30s") TIMELINE(AT("10s", "crash", ON("n4") FOR("7s"))),
     "long-outage: there was no working controller for * | long-outage/limit: 6"},
    {"four outages just within the downtime budget",
     UNREPLICATED("45s") N2_PAUSES_OFTEN("3.1s"),
     "client-outage: none"},
    {"four just beyond it are no long-outage",
     UNREPLICATED("45s") N2_PAUSES_OFTEN("3.3s"),
     "client-outage: t/1 was unavailable for writes for 13.2* s across 4 outages between * | "
     "client-outage/began: 10 | long-outage: none"},
    {"three beyond it", UNREPLICATED("45s") TIMELINE(THREE_PAUSES), "client-outage: none"},
    {"an outage under 100 ms is no fourth",
     UNREPLICATED("45s") TIMELINE(THREE_PAUSES ", " N2_PAUSES("40s", "80ms")),
     "client-outage: none"},
    {"one over 100 ms is",
     UNREPLICATED("45s") TIMELINE(THREE_PAUSES ", " N2_PAUSES("40s", "120ms")),
     "client-outage: t/1 * across 4 outages between *"},
    {"an outage of another partition is not",
     UNREPLICATED("45s") TIMELINE(THREE_PAUSES THEN("40s", "pause", ON("n1") FOR("1s"))),
     "client-outage: none"},
    {"a leader that is missing at the end",
     UNREPLICATED("40s") N2_CRASHES(""),
     "text: t/1 had no working leader for the last * | no-leader: none | long-outage/size: 0..2"},
    {"too few replicas for just under 2 s",
     PAIRS("40s") TIMELINE(AT("10s", "pause", ON("n3") FOR("1.9s"))),
     "harms: none"},
    {"for just over 2 s",
     PAIRS("40s") TIMELINE(AT("10s", "pause", ON("n3") FOR("2.1s"))),
     "harms: not-survived | not-survived: *t/1 had too few replicas to accept writes for 2.1* s*"},
    {"a leader's disk hangs beyond its session",
     KAFKA_WITH("40s", "'partitions': 2", SESSIONS) CLIENTS(PRODUCER(""))
     TIMELINE(AT("10s", "disk-stall", ON("n2") FOR("13s"))),
     STALLED("t/1", "13 s")},
    {"a failover that a repair cut short has its length in the rerun",
     KAFKA_WITH("40s", "'partitions': 2", SESSIONS)
     TIMELINE(AT("10s", "pause", ON("n2") FOR("4s") ", 'until_repaired': true")),
     "harms: none | partition.longest_outage_ms: 7000..12000"},
    {"the same pause with a known length",
     KAFKA_WITH("40s", "'partitions': 2", SESSIONS) TIMELINE(N2_PAUSES("10s", "4s")),
     "harms: none"},
    {"no writes for just under an ordinary failover",
     PAIRS("40s") N3_CRASHES(FOR("14s")),
     "client-outage: none"},
    {"for just over it",
     PAIRS("40s") N3_CRASHES(FOR("15.1s")),
     "client-outage: t/1 was unavailable for writes for 15* s | long-outage: none"},
    {"or for ever",
     PAIRS("40s") N3_CRASHES(""),
     "text: t/1 could not acknowledge writes for the last *"},
    {"with a producer",
     PAIRS("40s") CLIENTS(PRODUCER("")) N3_CRASHES(""),
     "clients-unserved: t/1 acknowledged no writes for the last *"},
    {"a producer's wait is judged beside the long outage",
     UNREPLICATED("70s") CLIENTS(PRODUCER("")) N2_CRASHES(FOR("50s")),
     "harms: long-outage client-outage not-survived"},
    {"without a producer, time reported as long-outage is not reported again",
     UNREPLICATED("70s") N2_CRASHES(FOR("50s")),
     "harms: long-outage not-survived"},
    {"unless it is another topic's",
     KAFKA_WITH("40s", "'partitions': 1, 'replication_factor': 1}, "
     "{'name': 'u', 'partitions': 1, 'min_insync_replicas': 3", SESSIONS)
     TIMELINE(AT("10s", "crash", ON("n1") FOR("20s"))),
     "long-outage: t/0 * | client-outage: u/0 was unavailable for writes for 2* s"},
    {"records take over 1 s for longer than an ordinary failover",
     FLUSHING("45s") N2_FLUSHES("1200ms", "20s"),
     "backlog: there was a backlog of requests to t/1 for * | backlog/limit: 1"},
    {"for longer than only Raft's", FLUSHING("45s") N2_FLUSHES("1200ms", "10s"), "backlog: none"},
    {"they take under 1 s", FLUSHING("45s") N2_FLUSHES("400ms", "20s"), "harms: none"},
    {"a follower stays out of one ISR",
     KAFKA_WITH("120s", "'partitions': 2, 'replication_factor': 2", SESSIONS)
     CLIENTS(PRODUCER("")) TIMELINE(AT("10s", "cut", "'from': 'n2', 'to': 'n3', 'both': true")),
     "replica-out-of-sync: n3 was running but out of the ISR of t/1 for the last *"},
    {"the only copies are on a broker that never returns",
     UNREPLICATED("20s") CLIENTS(PRODUCER("")) N2_CRASHES(""),
     "data-lost: * acknowledged records are only on brokers that never return | data.lost: 4..6"},
    {"it returns",
     UNREPLICATED("20s") CLIENTS(PRODUCER("")) N2_CRASHES(FOR("30s")),
     "data-lost: none | data.lost: 0"},
    {"a survivor has a copy",
     PAIRS("20s") CLIENTS(PRODUCER("")) N2_CRASHES(""),
     "data-lost: none"},
    {"the partition holds no record", UNREPLICATED("20s") N2_CRASHES(""), "data-lost: none"},
    {"the only copies were on a lost disk",
     UNREPLICATED("20s") CLIENTS(PRODUCER("")) TIMELINE(AT("10s", "destroy", ON("n2"))),
     "data-lost: * acknowledged *lost | data.lost: 4..6"},
};

DECISIONS(the_thresholds_of_harms_hold_for_each_partition, thresholds_of_partitions)

#define PLAIN(duration) CLUSTER(duration, 3, TIMEOUTS)
/* Heartbeats are too rare, so a healthy leader is replaced after each election timeout. */
#define RESTLESS(duration, least, most) \
    CLUSTER(duration, 3, "'election_timeout': ['" least "', '" most "'], 'heartbeat': '2000s'") \
    LED("")
#define SHORT_SESSIONS(duration, partitions) \
    KAFKA_WITH(duration, "'partitions': " #partitions, \
    "'rules': 'kraft', 'timeout': '9s', 'heartbeat': '10s'")
/* n3 is cut off, and begins a term every 1 to 1.001 s. */
#define LONELY(length) \
    CLUSTER("30s", 3, "'election_timeout': ['1s', '1001ms'], 'heartbeat': '100ms'") \
    LED(THEN("5s", "isolate", ON("n3")) THEN(length, "crash", ON("n3")))

static const struct decision churn[] = {
    {"three unplanned elections",
     RESTLESS("38s", "10s", "11s"),
     "elections.unplanned: 3 | harms: none"},
    {"four",
     RESTLESS("48s", "10s", "11s"),
     "text: there was term churn (4 unplanned elections in 48 s) | term-churn/count: 4"},
    {"four in just under an hour", RESTLESS("5000s", "1190s", "1195s"), "harms: term-churn"},
    {"four in just over an hour",
     RESTLESS("5000s", "1205s", "1210s"),
     "elections.unplanned: 4 | harms: none"},
    {"transfers are planned",
     PLAIN("60s") LED("") CHAOS("'every': '4s', 'do': 'transfer', 'to': 'follower'"),
     "terms.begun: 15..16 | harms: none"},
    {"a partition's healthy leaders lose their sessions",
     SHORT_SESSIONS("100s", 1),
     "term-churn: t/0 had term churn (* unplanned elections in *s)"},
    {"so do those of three",
     SHORT_SESSIONS("100s", 3),
     "term-churn: t/? had term churn (*), as did 2 other partitions"},
    {"checks on Raft's terms do not allow that",
     SHORT_SESSIONS("100s", 1) EXPECT("'terms.begun': '<= 1000'"),
     "term-churn: t/0 * | expected: none"},
    {"each crash of a partition's leader forces its election",
     KAFKA("200s")
     CHAOS("'every': '30s', 'do': 'crash', 'node': 'partition-leader:t/0', 'for': '15s'"),
     "partition.leader_changes: 6..12 | term-churn: none"},
    {"so does each pause",
     KAFKA("200s")
     CHAOS("'every': '30s', 'do': 'pause', 'node': 'partition-leader:t/0', 'for': '15s'"),
     "partition.leader_changes: 6..12 | term-churn: none"},
    {"nine unnecessary terms", LONELY("14.5s"), "terms.begun: 10 | harms: none"},
    {"ten",
     LONELY("15.5s"),
     "text: there was term churn (11 terms in 30 s, 10 with no winner) | term-churn/count: 10"},
    {"an elector takes an idle leader for dead",
     KAFKA_WITH("100s", "'partitions': 1", "'rules': 'chronik-2.2.0'"),
     "partition.spurious: 4..100 | term-churn: t/0 had term churn *"},
};

DECISIONS(term_churn_begins_at_four_elections_or_ten_terms, churn)

/* A share of the steps takes `length`. */
#define HICCUP(length, share) ", 'add': {'mixture': [[1, '0s'], [" share ", '" length "']]}"
#define ALL_HICCUP THEN("5s", "slow", ON("all") HICCUP("3s", "0.002"))
#define EVERY_15S(action, rest) CHAOS("'every': '15s', 'do': '" action "', " rest FOR("4s"))
#define OFTEN(action, rest) CHAOS("'every': '5s', 'do': '" action "', " rest)
#define NETWORK(keys) ", 'network': {" keys "}"
#define BRIEF_PAUSES CHAOS("'every': '2s', 'do': 'pause', " ON("leader") FOR("200ms"))
#define HARMLESS_DISKS THEN("6s", "disk-slow", ON("all") ", 'fsync': '2ms'")
#define FLAP(node, down, up) AT("5s", "flap", ON(node) ", 'down': '" down "', 'up': '" up "'")
#define N1_LEADS_AGAIN CHAOS("'every': '15s', 'do': 'transfer', 'to': 'n1'")
#define REBALANCING(duration) \
    KAFKA_WITH(duration, "'partitions': 3", SESSIONS ", 'rebalance': '11s'")
#define KRAFT(duration) KRAFT_WITH(duration, "")
#define KRAFT_WITH(duration, elector) \
    "'duration': '" duration "', 'cluster': {'nodes': 4, 'controllers': 1, 'raft': {'preset': " \
    "'kraft-4.1'}}, 'topics': [{'name': 't', 'partitions': 1}], " \
    "'elector': {'rules': 'kraft', 'rebalance': '11s'" elector "}" \
    CLIENTS("{'produce': {'topic': 't', 'every': '2s'}}")
#define EVERY_8S(action, rest) CHAOS("'every': '8s', 'do': '" action "', " rest FOR("7s"))
#define CONSUL_HICCUPS \
    CLUSTER("900s", 3, "'preset': 'consul'") NETWORK("'transport': 'tcp', 'latency': '1ms'") \
    CLIENTS("{'propose': {'every': '500ms'}, 'timeout': '5s'}") \
    TIMELINE(AT("5s", "slow", ON("all") HICCUP("3s", "0.002")))
#define LOSSY_BROKER NETWORK("'links': [{'from': 'n1', 'to': 'n4', 'loss': 0.7}]")
#define EVERY_35S(action) CHAOS("'every': '35s', 'do': '" action "', " ON("n1") FOR("14s"))

static const struct decision excuses[] = {
    {"a lasting slowdown excuses one election",
     ETCD("200s") LED(ALL_HICCUP),
     "term-churn: * elections in * that no new fault explains) | elections.unplanned: 0..3"},
    {"so does lasting packet loss",
     CLUSTER("100s", 3, "'preset': 'etcd-3.5', 'tick': '20ms'")
     NETWORK("'transport': 'messages', 'latency': '1ms'")
     LED(THEN("5s", "loss", "'probability': 0.6")),
     "term-churn: * that no new fault explains)"},
    {"each crash excuses one",
     ETCD("100s") LED("") EVERY_15S("crash", ON("leader")),
     "leaders.count: 7 | harms: none"},
    {"each pause does",
     ETCD("100s") LED("") EVERY_15S("pause", ON("leader")),
     "leaders.count: 7 | harms: none"},
    {"each cut does, also beside a lasting fault",
     ETCD("100s") LED(HARMLESS_DISKS)
     EVERY_15S("cut", "'from': 'leader', 'to': 'others', 'both': true"),
     "leaders.count: 7 | harms: none"},
    {"each down phase of a flap does",
     ETCD("200s") LED(", " FLAP("n1", "4s", "26s")) N1_LEADS_AGAIN,
     "leaders.count: 14..15 | term-churn: none"},
    {"also if a later fault gets the blame",
     ETCD("200s") LED(", " FLAP("n1", "4s", "26s") THEN("6s", "delay", "'add': '1ms'"))
     N1_LEADS_AGAIN,
     "leaders.count: 14..15 | term-churn: none"},
    {"a flap that has not gone down yet excuses nothing",
     ETCD("200s") LED(", " FLAP("n1", "4s", "190s") ALL_HICCUP),
     "term-churn: * that no new fault explains)"},
    {"nor does one that is too brief to depose a leader",
     ETCD("200s") LED(ALL_HICCUP ", " FLAP("n1", "20ms", "1s")),
     "term-churn: * that no new fault explains)"},
    {"nor do repeated delays of 1 ms",
     ETCD("200s") LED(ALL_HICCUP) CHAOS("'every': '5s', 'do': 'delay', 'add': '1ms'" FOR("5s")),
     "term-churn: * that no new fault explains)"},
    {"nor does a repeated loss of 0.1 %",
     ETCD("200s") LED(ALL_HICCUP)
     CHAOS("'every': '5s', 'do': 'loss', 'probability': 0.001" FOR("4s")),
     "term-churn: * that no new fault explains)"},
    {"nor does a repeated, slight drift of the clocks",
     ETCD("200s") LED(ALL_HICCUP)
     CHAOS("'every': '5s', 'do': 'clock-drift', 'ppm': 10, " ON("all") FOR("4s")),
     "term-churn: * that no new fault explains)"},
    {"nor do steps that take twice their 0.1 ms",
     ETCD("200s") LED(ALL_HICCUP) OFTEN("slow", ON("all") ", 'factor': 2" FOR("4s")),
     "term-churn: * that no new fault explains)"},
    {"nor does a long cut to a follower that the leader can do without",
     CLUSTER("200s", 5, "'preset': 'etcd-3.5'") LED(ALL_HICCUP)
     OFTEN("cut", "'from': 'leader', 'to': 'follower', 'both': true" FOR("4s")),
     "term-churn: *"},
    {"a harmless fault does not excuse the hardware either",
     ETCD("200s") CLIENTS(WRITER) ", 'disk': {'fsync': {'mixture': [[1, '1ms'], [0.01, '3s']]}}"
     LED("") OFTEN("disk-lie", ON("all") FOR("4s")),
     "term-churn: * | elections.unplanned: 0..3"},
    {"nor does a brief pause excuse a lossy network",
     ETCD("200s") NETWORK("'transport': 'tcp', 'loss': 0.3") LED("") BRIEF_PAUSES,
     "term-churn: * | elections.unnecessary: 10..100"},
    {"or its spikes of latency",
     ETCD("200s") NETWORK("'transport': 'tcp', 'latency': {'mixture': [[1, '1ms'], [0.02, '3s']]}")
     LED("") BRIEF_PAUSES,
     "term-churn: * | elections.unnecessary: 20..100"},
    {"or its lack of bandwidth",
     ETCD("200s") NETWORK("'bandwidth': '2Mbit/s'")
     CLIENTS("{'propose': {'every': '15s', 'size': '1MB'}}") LED("") BRIEF_PAUSES,
     "term-churn: * | elections.unnecessary: 5..100"},
    {"each pause excuses one on a slow and lossy network too",
     ETCD("100s") NETWORK("'latency': '110ms', 'loss': 0.1") LED("")
     EVERY_15S("pause", ON("leader")),
     "leaders.count: 7 | elections.unnecessary: 0"},
    {"slow writes excuse nothing if heartbeats do not wait for them",
     CONSUL_HICCUPS EVERY_8S("disk-slow", ON("all") ", 'fsync': '5s'"),
     "term-churn: * | elections.unnecessary: 8..100"},
    {"nor do dropped appends",
     CONSUL_HICCUPS EVERY_8S("drop", "'kinds': ['append'], 'from': 'leader'"),
     "term-churn: * | elections.unnecessary: 8..100"},
    {"nor does the stall of a disk that has nothing to write",
     ETCD("200s") LED(ALL_HICCUP) EVERY_8S("disk-stall", ON("leader")),
     "term-churn: * | elections.unnecessary: 8..100"},
    {"each stall that heartbeats wait for excuses one",
     ETCD("100s") CLIENTS(WRITER) LED(HARMLESS_DISKS) EVERY_15S("disk-stall", ON("leader")),
     "leaders.count: 7 | elections.unnecessary: 0"},
    {"so does each drop of appends that serve as heartbeats",
     RAFT("100s") LED(HARMLESS_DISKS) EVERY_15S("drop", "'kinds': ['append'], 'from': 'leader'"),
     "leaders.count: 7 | elections.unnecessary: 0"},
    {"each restart of both followers excuses one",
     ETCD("100s") LED(HARMLESS_DISKS) EVERY_15S("crash", ON("followers")),
     "leaders.count: 7 | term-churn: none"},
    {"so does each pause of the last follower",
     ETCD("100s") LED(THEN("2s", "crash", ON("n3"))) EVERY_15S("pause", ON("follower")),
     "leaders.count: 7 | term-churn: none"},
    {"brief down phases depose a leader together",
     ETCD("100s") LED(HARMLESS_DISKS)
     EVERY_15S("flap", ON("leader") ", 'down': '50ms', 'up': '1us'"),
     "leaders.count: 7 | term-churn: none"},
    {"each large jump of a clock excuses one",
     RAFT("100s") LED(HARMLESS_DISKS)
     CHAOS("'every': '15s', 'do': 'clock-jump', 'by': '-4s', " ON("leader")),
     "leaders.count: 7 | term-churn: none"},
    {"each heavy loss excuses one, also beside a lasting fault",
     ETCD("100s") LED(HARMLESS_DISKS) EVERY_15S("loss", "'from': 'leader', 'probability': 0.95"),
     "leaders.count: 6..7 | term-churn: none"},
    {"each long delay excuses one, also beside a lasting fault",
     ETCD("100s") LED(HARMLESS_DISKS) EVERY_15S("delay", "'from': 'leader', 'add': '3s'"),
     "leaders.count: 7 | term-churn: none"},
    {"so does the briefest crash",
     ETCD("100s") LED(THEN("6s", "loss", "'probability': 0.001"))
     CHAOS("'every': '15s', 'do': 'crash', " ON("leader") FOR("10ms")),
     "leaders.count: 7 | term-churn: none"},
    {"the crashes of another node excuse nothing",
     CLUSTER("200s", 5, "'preset': 'etcd-3.5'") LED(ALL_HICCUP)
     EVERY_15S("crash", ON("follower")),
     "term-churn: there was term churn (* terms in *) | elections.unplanned: 0..3"},
    {"a slow broker loses its partition again and again",
     REBALANCING("600s") TIMELINE(AT("5s", "slow", ON("n1") HICCUP("12s", "0.003"))),
     "term-churn: t/0 had term churn *"},
    {"the partition of that broker is named",
     REBALANCING("600s") TIMELINE(AT("5s", "slow", ON("n2") HICCUP("12s", "0.003"))),
     "term-churn: t/1 had term churn *"},
    {"a slow broker is not excused if its links flap briefly",
     REBALANCING("600s")
     TIMELINE(AT("5s", "slow", ON("n1") HICCUP("12s", "0.003")) ", " FLAP("n1", "20ms", "10s")),
     "term-churn: t/0 had term churn *"},
    {"or if its disk stalls, which its heartbeats do not wait for",
     KRAFT("900s") TIMELINE(AT("5s", "slow", ON("n1") HICCUP("12s", "0.003")))
     CHAOS("'every': '16s', 'do': 'disk-stall', " ON("n1") FOR("15s")),
     "term-churn: t/0 had term churn *"},
    {"also if it is stuck before its slowness pauses it",
     REBALANCING("600s") TIMELINE(AT("5s", "slow", ON("n1") HICCUP("12s", "0.003")))
     CHAOS("'every': '16s', 'do': 'disk-stall', 'blocks': 'writes', " ON("n1") FOR("15s")),
     "term-churn: t/0 had term churn * | elections.unnecessary: 8..100"},
    {"each stall that blocks the broker excuses one",
     KRAFT("300s")
     CHAOS("'every': '35s', 'do': 'disk-stall', 'blocks': 'node', " ON("n1") FOR("14s")),
     "partition.leader_changes: 14..16 | elections.unnecessary: 0"},
    {"a broker on a lossy link is not excused by brief cuts",
     REBALANCING("900s") LOSSY_BROKER OFTEN("isolate", ON("n1") FOR("1s")),
     "term-churn: t/0 had term churn *"},
    {"nor by brief pauses",
     REBALANCING("900s") LOSSY_BROKER
     CHAOS("'every': '3s', 'do': 'pause', " ON("n1") FOR("1500ms")),
     "term-churn: t/0 had term churn *"},
    {"a lost heartbeat counts until it arrives, whatever other connections deliver",
     KRAFT_WITH("500s", ", 'timeout': '3s'")
     NETWORK("'transport': 'tcp', 'links': [{'from': 'n1', 'to': 'n4', 'loss': 0.4}]")
     CHAOS("'every': '2s', 'do': 'pause', " ON("n1") FOR("500ms")),
     "term-churn: t/0 had term churn *"},
    {"brief pauses of a broker do not excuse a slow controller",
     REBALANCING("900s") TIMELINE(AT("5s", "slow", ON("n4") HICCUP("12s", "0.003")))
     CHAOS("'every': '3s', 'do': 'pause', " ON("n1") FOR("1500ms")),
     "term-churn: t/0 had term churn *"},
    {"a message that is lost just before a long pause is not its cause",
     REBALANCING("900s") NETWORK("'links': [{'from': 'n4', 'to': 'n1', 'loss': 0.1}]")
     EVERY_35S("pause"),
     "partition.leader_changes: 40..52 | elections.unnecessary: 0"},
    {"a flapping broker is excused, and so are the returns to the preferred leader",
     REBALANCING("300s") TIMELINE(FLAP("n1", "14s", "25s")),
     "partition.leader_changes: 14..16 | term-churn: none"},
    {"so is one that is cut off repeatedly",
     REBALANCING("300s") EVERY_35S("isolate"),
     "partition.leader_changes: 14..16 | term-churn: none"},
    {"and one that hands over",
     REBALANCING("300s") EVERY_35S("stop"),
     "partition.leader_changes: 14..16 | term-churn: none"},
};

DECISIONS(each_occurrence_of_a_fault_excuses_one_election, excuses)

#define NEVER(more) \
    ", {'when': {'record': 'became_leader', 'count': 5}, 'do': 'crash', 'node': 'n2'" more "}"
#define IDLE_DROP(more) THEN("3s", "drop", "'kinds': ['snapshot']" more)
#define SPARE(duration) \
    "'duration': '" duration \
    "', 'cluster': {'nodes': 4, 'voters': 3, 'raft': {'preset': 'etcd-3.5'}}"
#define REFUSED_ADD(more) \
    THEN("2s", "drop", "'kinds': ['append']") THEN("3s", "add-node", ON("n4") more)
#define LOST_TRANSFER(more) \
    THEN("2s", "drop", "'kinds': ['timeout_now']") THEN("3s", "transfer", "'to': 'n2'" more)
#define REASSIGN(more) \
    AT("10s", "crash", ON("n3")) THEN("11s", "reassign", "'topic': 't', 'to': ['n1', 'n3']" more)

static const struct decision actions[] = {
    {"a trigger never fires",
     RAFT("10s") LED(NEVER("")),
     "text: the crash in timeline?1? never fired (its trigger is became_leader event number 5) "
     "| timeline.not_fired: 1 | status: 6"},
    {"two never fire",
     RAFT("10s") LED(NEVER("") NEVER("")),
     "text: the crash in timeline?1? *; 1 more also had no effect | timeline.not_fired: 2"},
    {"an optional one need not", RAFT("10s") LED(NEVER(", 'optional': true")), "harms: none"},
    {"a fault meets no message",
     RAFT("10s") LED(IDLE_DROP("")),
     "text: the drop in timeline?1? had no effect because *; "
     "mark it \"optional\" if that may happen"},
    {"the fault without effect is named, not the others",
     RAFT("10s")
     LED(N3_DOWN("2s", "1s") IDLE_DROP("") THEN("4s", "pause", ON("n2") FOR("500ms"))),
     "text: the drop in timeline?2? had no effect * | timeline.not_fired: 1"},
    {"a fault of no length need not", RAFT("10s") LED(IDLE_DROP(FOR("0s"))), "harms: none"},
    {"nor need a repair", RAFT("10s") LED(THEN("2s", "heal", ON("all"))), "harms: none"},
    {"chaos is too rare for the run",
     RAFT("10s") CHAOS("'every': '11s', 'do': 'crash', 'node': 'n3'"),
     "text: * had no effect because its \"every\" is longer than its time window | status: 6"},
    {"or for its window",
     RAFT("10s") CHAOS("'every': '3s', 'from': '2s', 'until': '5s', 'do': 'crash', 'node': 'n3'"),
     "harms: fault-not-fired"},
    {"it just fits",
     RAFT("10s") CHAOS("'every': '3s', 'from': '2s', 'until': '5.1s', 'do': 'crash', 'node': 'n3'"),
     "harms: none"},
    {"it misses by chance",
     RAFT("10s") CHAOS("'every': {'uniform': ['9s', '1h']}, 'do': 'crash', 'node': 'n3'"),
     "harms: none"},
    {"it finds no target in a calm cluster",
     RAFT("10s") LED("") CHAOS("'every': '1s', 'from': '3s', 'do': 'crash', 'node': 'candidate'"),
     "text: * had no effect because it never found a target"},
    {"or none within max_down",
     RAFT("10s") LED("") CHAOS("'every': '3s', 'do': 'crash', 'node': 'all', 'max_down': 1"),
     "text: * it never found a target within its max_down"},
    {"a transfer completes",
     ETCD("10s") LED(THEN("3s", "transfer", "'to': 'n2'")),
     "harms: none | steps.unfinished: 0"},
    {"it does not",
     ETCD("10s") LED(LOST_TRANSFER("")),
     "step-unfinished: the transfer at 3*s remained unfinished for 7 s | "
     "step-unfinished/limit: 5.7 | steps.unfinished: 1"},
    {"two do not",
     ETCD("15s") LED(LOST_TRANSFER("") THEN("6s", "transfer", "'to': 'n3'")),
     "step-unfinished: the transfer at 3*s *, and 1 other step did not finish either | "
     "steps.unfinished: 2"},
    {"an optional one need not",
     ETCD("10s") LED(LOST_TRANSFER(", 'optional': true")),
     "step-unfinished: none"},
    {"nor one that is expected to fail",
     ETCD("10s") EXPECT("'transfers.done': '== 0'") LED(LOST_TRANSFER("")),
     "step-unfinished: none"},
    {"an upper bound does not expect that",
     ETCD("10s") EXPECT("'transfers.done': '<= 1'") LED(LOST_TRANSFER("")),
     "step-unfinished: the transfer *"},
    {"a membership change completes",
     SPARE("10s") LED(THEN("8s", "add-node", ON("n4"))),
     "harms: none"},
    {"it is abandoned",
     SPARE("10s") LED(REFUSED_ADD(FOR("4s"))),
     "step-unfinished: the add-node at 3*s was abandoned after 4 s"},
    {"it gets at least another minute",
     SPARE("10s") LED(REFUSED_ADD("")),
     "step-unfinished/limit: 67 | end: 70..72"},
    {"a reassignment gets the run's length again",
     TWO_REPLICAS("100s", "") TIMELINE(REASSIGN("")),
     "step-unfinished: the reassign at 11*s remained unfinished for * | end: 200..203"},
    {"a reassignment completes",
     TWO_REPLICAS("30s", "") TIMELINE(AT("11s", "reassign", "'topic': 't', 'to': ['n1', 'n3']")),
     "harms: none | steps.unfinished: 0"},
    {"an optional one need not",
     TWO_REPLICAS("30s", "") TIMELINE(REASSIGN(", 'optional': true")),
     "step-unfinished: none"},
    {"a broker shuts down", KAFKA("30s") TIMELINE(AT("10s", "stop", ON("n1"))), "harms: none"},
    {"it cannot reach the controller",
     KAFKA("30s") TIMELINE(AT("10s", "isolate", ON("n3")) THEN("11s", "stop", ON("n3"))),
     "step-unfinished: the stop at 11*s remained unfinished for * | step-unfinished/limit: 60"},
    {"the stop that hangs is named, not the one that finished",
     KAFKA("50s") TIMELINE(AT("5s", "stop", ON("n2") FOR("3s")) THEN("25s", "isolate", ON("n3"))
     THEN("26s", "stop", ON("n3"))),
     "step-unfinished: the stop at 26*s remained unfinished for * | steps.unfinished: 1"},
    {"a stopped leader exits before its handover",
     ETCD("20s") LED(THEN("2s", "drop", "'kinds': ['timeout_now']") THEN("3s", "stop", ON("n1"))),
     "step-unfinished: the stop at 3*s timed out before n1 had handed over leadership"},
    {"every node gets its turn",
     RAFT("20s") LED(THEN("5s", "restart", ON("each:node") ", 'every': '3s'")), "harms: none"},
    {"the run ends before that",
     RAFT("20s") ", 'until': {'record': 'crashed', 'count': 2}"
     LED(THEN("5s", "restart", ON("each:node") ", 'every': '3s'")),
     "fault-not-fired: * no effect on some nodes because the run ended before their turn"},
    {"chaos misses a candidate by chance",
     RAFT("20s") LED(THEN("8s", "crash", ON("n1")))
     CHAOS("'every': '5s', 'do': 'pause', 'node': 'candidate'"),
     "harms: none"},
};

DECISIONS(an_action_must_have_an_effect_and_a_step_must_finish, actions)
