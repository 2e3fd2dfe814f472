/* Tests which fixes `explain` proposes for a scenario, and what each one changes. No fix is run. */
#include <string.h>

#include "tests/unit/advised.h"
#include "tests/unit/unit.h"

/* A row leaves out the members that it does not need. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

struct proposal {
    const char *claim, *scenario;
    const char *instruction; /* selects the fixes whose text contains this */
    const char *changes;     /* their overrides, with " | " between fixes, or NONE */
    const char *facts;       /* parts of facts_of the first one (see assert_says), or NULL */
};
#define NONE ""

static const char *facts_of(const struct fix *fix)
{
    return JOIN("; ", fix->does, IF(*fix->own, "(%s)", fix->own),
                IF(fix->condition, "cause: %s", fix->condition), IF(fix->is_setting, "a setting"),
                IF(fix->shortens, "shortens"), IF(fix->lengthens, "lengthens"),
                IF(fix->effort == EFFORT_RISKY, "risky"), IF(fix->traits & TIMERS, "a timer"),
                IF(fix->traits & KEEPS_DATA, "keeps data"));
}

static void check_with_harm(const struct proposal *row, enum harm_id harm)
{
    struct advised *it = advised_run(row->scenario);
    struct goal goal = goal_of(it->run);
    goal.harm = harm;
    const struct fixes fixes = list_candidate_fixes(it->run, &goal);
    struct strs changes = {0};
    const char *facts = "";
    for (size_t i = 0; i < fixes.count; i++) {
        assert_quietly(i == 0 || fixes.items[i - 1].effort <= fixes.items[i].effort);
        if (!strstr(fixes.items[i].does, row->instruction))
            continue;
        facts = *facts ? facts : facts_of(&fixes.items[i]);
        strs_add(&changes, advised_changes(&fixes.items[i]));
    }
    const char *all = strs_join(changes, " | ");
    ck_assert_msg(strcmp(all, row->changes) == 0, "%s: got \"%s\"", row->claim, all);
    assert_says(row->claim, facts, row->facts ? row->facts : "");
    advised_free(it);
}

#define TEST_ROWS(name, rows)                                                                      \
    TEST_EACH(name, 0, countof(rows))                                                              \
    {                                                                                              \
        check_with_harm(&(rows)[_i], HARM_COUNT);                                                  \
    }                                                                                              \
    END_TEST

#define R "cluster.raft."
#define READS ", 'clients': [{'read': {'every': '1s'}}]"
#define LINK(more) "'from': 'n1', 'to': 'n2', 'both': true" more
#define OVERRIDES(overrides) RAFT_WITH("'nodes': 3, 'overrides': {" overrides "}", "")
#define SPARE RAFT_WITH("'nodes': 4, 'voters': ['n1', 'n2', 'n3']", "")
#define CANNOT_REGISTER(more)                                                                      \
    "'duration': '70s', 'cluster': {'nodes': 3, 'controllers': ['n3'], 'raft': {'preset': "        \
    "'kraft-3.9'}" more "}, 'topics': [{'name': 't', 'partitions': 1, " REPLICAS(                  \
        1, 1) "}]" TIMELINE(AT("0s", "isolate", "n2"))

static const struct proposal options[] = {
    {"pre-vote is off", PRESET("etcd-3.4", ""), "Turn pre-vote on", R "pre_vote=true",
     "(pre-vote = true) ... cause: the lack of pre-vote ... a setting"},
    {"pre-vote is on", PRESET("etcd-3.5", ""), "pre-vote", NONE},
    {"the version lacks pre-vote", PRESET("nomad-1.8", ""), "pre-vote", R "preset=nomad",
     "Upgrade ... or later) ... !a setting"},
    {"the upgrade also turns it on", PRESET("nomad-1.8", ", 'pre_vote': false"), "pre-vote",
     R "preset=nomad " R "pre_vote=true"},
    {"one node turns pre-vote off",
     RAFT_WITH("'nodes': 3, 'overrides': {'n3': {'pre_vote': false}}", ", 'pre_vote': true"),
     "pre-vote", R "pre_vote=true cluster.overrides.n3.pre_vote=true"},
    {"check-quorum is off", OPTIONS("'check_quorum': false"), "check-quorum",
     R "check_quorum=true"},
    {"check-quorum is on", OPTIONS("'check_quorum': true"), "check-quorum", R "check_quorum=false",
     "risky ... !a setting"},
    {"etcd cannot turn check-quorum off", PRESET("etcd-3.5", ""), "check-quorum", NONE},
    {"a node restarts", PRESET("etcd-3.5", "") THEN(AT("5s", "restart", "n2")), "full election",
     R "skip_first_ticks=false"},
    {"no node restarts", PRESET("etcd-3.5", ""), "full election", NONE},
    {"a bug in the host", OPTIONS("'shared_send_queue': true"), "Fix the loop",
     R "shared_send_queue=false"},
    {"a bug is not also a setting to undo", OPTIONS("'shared_send_queue': true"), "'s setting",
     NONE},
    {"no bug in the host", NODES(3), "Fix the loop", NONE},
    {"a removed server runs on", NODES(3) THEN(AT("5s", "remove-node", "n3")), "as soon as it is",
     R "exit_on_removal=0s"},
    {"a removed server exits",
     OPTIONS("'exit_on_removal': '1s'") THEN(AT("5s", "remove-node", "n3")), "as soon as it is",
     NONE},
    {"no server is removed", NODES(3), "as soon as it is", NONE},
    {"writes block the node", NODES(3) ", 'disk': {'blocks': 'node'}", "out of the Raft loop",
     "disk.blocks=writes"},
    {"only etcd's authors can change that", PRESET("etcd-3.5", ""), "out of the Raft loop", NONE},
    {"autopilot may go below the size", PRESET("consul", ", 'min_voters': 2"), "minimum number",
     R "min_voters=3"},
    {"autopilot keeps the size", PRESET("consul", ", 'min_voters': 3"), "minimum number", NONE},
    {"there is no autopilot", NODES(3), "minimum number", NONE},
    {"dead servers stay for 61 s", OPTIONS("'remove_dead_after': '61s'"), "remove dead servers",
     R "remove_dead_after=60s", "sooner"},
    {"dead servers stay for 60 s", OPTIONS("'remove_dead_after': '60s'"), "remove dead servers",
     NONE},
    {"etcd cannot remove dead servers", PRESET("etcd-3.5", ""), "remove dead servers", NONE},
    {"a broker exits for good", CANNOT_REGISTER(""), "process that exits",
     "cluster.restart_after=10s"},
    {"it is restarted already", CANNOT_REGISTER(", 'restart_after': '30s'"), "process that exits",
     NONE},
    {"a crash is no exit", NODES(3) THEN(AT("5s", "crash", "n1")), "process that exits", NONE},
    {"local reads", OPTIONS("'read': 'local'") READS, "quorum reads", R "read=index"},
    {"one node reads locally",
     RAFT_WITH("'nodes': 3, 'overrides': {'n3': {'read': 'local'}}", ", 'read': 'index'") READS,
     "quorum reads", R "read=index cluster.overrides.n3.read=index"},
    {"nobody reads", OPTIONS("'read': 'local'"), "quorum reads", NONE},
    {"quorum reads need no lease", OPTIONS("'read': 'index'") READS, "lease", NONE},
    {"a lease needs check-quorum", OPTIONS("'read': 'local', 'check_quorum': false") READS, "lease",
     R "read=lease " R "check_quorum=true " R "read_lease=900ms", "and use lease reads"},
    {"a lease above 90 % of the timeout",
     OPTIONS("'read': 'lease', 'check_quorum': true, 'read_lease': '901ms'") READS, "lease",
     R "read_lease=900ms", "!and use lease reads"},
    {"a lease of 90 %",
     OPTIONS("'read': 'lease', 'check_quorum': true, 'read_lease': '900ms'") READS, "lease", NONE},
    {"a written switch", OPTIONS("'sticky': true"), "'s setting", R "sticky=null",
     "the cluster's setting sticky = true ... keeps data ... !a timer"},
    {"two nodes' switches", OVERRIDES("'n2': {'sticky': true}, 'n3': {'sticky': true}"),
     "own setting", "cluster.overrides.n2.sticky=null cluster.overrides.n3.sticky=null",
     "the servers' own"},
    {"an action's only setting",
     NODES(3) THEN(DO("5s", "restart", "'node': 'n2', 'set': {'sticky': true}")), "own setting",
     "timeline[1].set=null"},
    {"protections and timers are not undone", OPTIONS("'pre_vote': true, 'read': 'index'"),
     "'s setting", NONE},
    {"a client's choice of the leader is not undone",
     NODES(3) ", 'clients': [{'propose': {'every': '1s', 'ask': 'leader'}, 'retry_after': '25ms', "
              "'retries': 3}]",
     "setting", NONE},
    {"a client that uses every server",
     NODES(3) ", 'clients': [{'propose': {'every': '1s', 'ask': 'any'}}]", "on one server",
     "clients[0].propose.ask=same"},
    {"a client that knows one server",
     NODES(3) ", 'clients': [{'propose': {'every': '1s'}, 'endpoints': ['n1']}]",
     "addresses of all", "clients[0].endpoints=['n1','n2','n3']"},
    {"a client that backs off for long",
     NODES(3) ", 'clients': [{'propose': {'every': '1s'}, 'reconnect': '30s'}]", "backoff",
     "clients[0].reconnect=1s"},
    {"no vote was split", PRESET("etcd-3.5", ""), "finer tick", NONE},
    {"the elector's timer", KAFKA(6, REPLICAS(3, 2)) ", 'elector': {'timeout': '30s'}",
     "default of a setting", "elector.timeout=null", "a timer ... !keeps data"},
};

#define TIMEOUT(min, max) R "election_timeout=['" min "', '" max "']"
#define TIMERS_OF(min, max, heartbeat)                                                             \
    "'cluster': {'nodes': 3, 'raft': {'election_timeout': ['" min "', '" max                       \
    "'], 'heartbeat': '" heartbeat "'}}"
#define LATENCY(latency) ", 'network': {'latency': " latency "}"
#define TWICE_AND_FIVE_TIMES TIMEOUT("2s", "4s") " | " TIMEOUT("5s", "10s")
static const struct proposal timers[] = {
    {"half", NODES(3), "Halve", TIMEOUT("500ms", "1s"), "a setting; shortens"},
    {"half leaves two heartbeats", TIMERS_OF("1s", "2s", "250ms"), "Halve", TIMEOUT("500ms", "1s")},
    {"half leaves fewer", TIMERS_OF("1s", "2s", "251ms"), "Halve",
     TIMEOUT("500ms", "1s") " " R "heartbeat=100ms"},
    {"longer", NODES(3), "Lengthen the election", TWICE_AND_FIVE_TIMES,
     "late heartbeats ... lengthens ... !shortens ... !cause"},
    {"longer than a pause", NODES(3) THEN(FOR("5s", "pause", "n1", "7s")), "Lengthen the election",
     TWICE_AND_FIVE_TIMES " | " TIMEOUT("8s", "16s")},
    {"nothing outlasts an endless pause", NODES(3) THEN(AT("5s", "pause", "n1")),
     "Lengthen the election", TWICE_AND_FIVE_TIMES},
    {"longer than a slow write",
     NODES(3) THEN(DO("5s", "disk-slow", "'node': 'n1', 'fsync': '3s'")), "Lengthen the election",
     TIMEOUT("2s", "4s") " | " TIMEOUT("4s", "8s") " | " TIMEOUT("5s", "10s")},
    {"two round trips fit", NODES(3) LATENCY("'240ms'"), "too short for this network", NONE},
    {"two round trips do not fit", NODES(3) LATENCY("'260ms'"), "too short for this network",
     TWICE_AND_FIVE_TIMES, "cause: an overly short"},
    {"wider", NODES(3), "wider range", TIMEOUT("1s", "4s"), "less likely ... !lengthens"},
    {"narrower than a round trip", TIMERS_OF("1s", "1001ms", "100ms"), "wider range",
     TIMEOUT("1s", "1.75s"), "so narrow"},
    {"narrow, but wider than a round trip", TIMERS_OF("1s", "1100ms", "100ms"), "so narrow", NONE},
    {"KRaft has no range", KAFKA(6, REPLICAS(3, 2)), "wider range", NONE},
    {"more heartbeats", NODES(3), "twice as often", R "heartbeat=50ms"},
    {"heartbeats every 2 ms", TIMERS_OF("1s", "2s", "2ms") ", 'duration': '1s'", "twice as often",
     R "heartbeat=1ms"},
    {"none below 1 ms", TIMERS_OF("1s", "2s", "1999us") ", 'duration': '1s'", "twice as often",
     NONE},
    {"timely heartbeats", NODES(3), "before the timeouts expire", NONE},
    {"default timers", PRESET("etcd-3.5", ""), "default timeouts", NONE},
    {"below the default", PRESET("etcd-3.5", ", 'election_ticks': 5"), "default timeouts",
     R "election_ticks=null", "cause: timeouts below ... lengthens"},
    {"under three times the default", PRESET("etcd-3.5", ", 'election_ticks': 29"),
     "default timeouts", R "election_ticks=null", "shortens ... !cause"},
    {"three times the default", PRESET("etcd-3.5", ", 'election_ticks': 30"), "default timeouts",
     R "election_ticks=null", "cause: timeouts far above"},
    {"equal timers", NODES(3), "same timers", NONE},
    {"one node is faster", OVERRIDES("'n1': {'election_timeout': ['500ms', '1s']}"), "same timers",
     "cluster.overrides.n1.election_timeout=null", "!shortens"},
    {"one node is slower", OVERRIDES("'n3': {'election_timeout': ['3s', '6s']}"), "same timers",
     "cluster.overrides.n3.election_timeout=null " TIMEOUT(
         "3s", "6s") " | "
                     "cluster.overrides.n3.election_timeout=null",
     "lengthens"},
};

#define FSYNC(fsync) NODES(3) ", 'disk': {'fsync': " fsync "}"
#define SNAPSHOT(keys) OPTIONS("'snapshot': {'every': 100, " keys "}")
/* A snapshot takes 5 s to send, in which the client writes 50 entries. */
#define SNAPSHOT_LOOP(keep)                                                                        \
    PRESET("hashicorp",                                                                            \
           ", 'snapshot': {'every': 20, 'keep': " keep ", 'size': '5MB', 'interval': '1s'}")       \
    ", 'network': {'bandwidth': '8Mbit/s'}, 'clients': [{'propose': {'every': '100ms'}}]" THEN(    \
        FOR("1s", "crash", "n3", "12s"))
#define TWO_LINKS(first, second)                                                                   \
    LATENCY("'1ms', 'links': [{" LINK(                                                             \
        ", " first) "}, {'from': 'n1', 'to': 'n3', 'both': true, " second "}]")
static const struct proposal removals[] = {
    {"writes of a quarter timeout", FSYNC("'250ms'"), "faster", "disk.fsync=10ms",
     "cause: slow disk writes (median 250 ms) ... !spike ... !a setting"},
    {"faster writes", FSYNC("'249ms'"), "faster", NONE},
    {"steps of 1 % of the timeout", RAFT_WITH("'nodes': 3, 'step': '10ms'", ""), "enough CPU",
     "cluster.step=100us"},
    {"faster steps", RAFT_WITH("'nodes': 3, 'step': '9ms'", ""), "enough CPU", NONE},
    {"a clock drifts", NODES(3) ", 'clock': {'n2': {'drift_ppm': 1000}}", "clocks",
     "clock.n2.drift_ppm=0", "cause: clock drift"},
    {"1 % loss", NODES(3) ", 'network': {'loss': 0.01}", "Fix the network", "network.loss=0",
     "cause: 1 % packet loss"},
    {"less loss", NODES(3) ", 'network': {'loss': 0.009}", "Fix the network", NONE},
    {"far servers", NODES(3) LATENCY("'250ms'"), "closer", "network.latency=10ms",
     "cause: slow messages (median 250 ms)"},
    {"far servers are no broken network", NODES(3) LATENCY("'250ms'"), "Fix the network", NONE},
    {"nearer servers", NODES(3) LATENCY("'249ms'"), "closer", NONE},
    {"only the slow link changes", NODES(3) TWO_LINKS("'rtt': '4ms'", "'rtt': '600ms'"), "closer",
     "network.links[1].rtt=20ms", "cause: slow messages (median 300 ms)"},
    {"also if it comes first", NODES(3) TWO_LINKS("'rtt': '600ms'", "'rtt': '4ms'"), "closer",
     "network.links[0].rtt=20ms", "cause: slow messages (median 300 ms)"},
    {"only the lossy link changes", NODES(3) TWO_LINKS("'rtt': '4ms'", "'loss': 0.05"),
     "Fix the network", "network.links[1].loss=0", "cause: 5 % packet loss"},
    {"the worse loss is the cause", NODES(3) TWO_LINKS("'loss': 0.05", "'loss': 0.02"),
     "Fix the network", "network.links[0].loss=0 network.links[1].loss=0",
     "cause: 5 % packet loss"},
    {"latency spikes", NODES(3) LATENCY("{'lognormal': ['2ms', 2]}"), "Fix the network",
     "network.latency=2ms"},
    {"spikes are no distance", NODES(3) LATENCY("{'lognormal': ['2ms', 2]}"), "closer", NONE},
    {"a usual write of a tenth of the timeout", FSYNC("{'lognormal': ['100ms', 2]}"), "dedicated",
     "disk.fsync=100ms"},
    {"a slower usual write is no spike", FSYNC("{'lognormal': ['101ms', 2]}"), "dedicated", NONE},
    {"write spikes", FSYNC("{'lognormal': ['2ms', 2]}"), "faster", "disk.fsync=2ms", "dedicated"},
    {"limited bandwidth", NODES(3) ", 'network': {'bandwidth': '1Mbit/s'}", "bandwidth",
     "network.bandwidth=10Gbit/s"},
    {"unlimited bandwidth", NODES(3), "bandwidth", NONE},
    {"snapshots delay syncs", SNAPSHOT("'delays_syncs': '1s'"), "own disk",
     R "snapshot.delays_syncs=0s"},
    {"a large snapshot", SNAPSHOT("'size': '100kB'"), "less data",
     R "snapshot.size=10kB | " R "snapshot.size=1kB"},
    {"a smaller snapshot", SNAPSHOT("'size': '99kB'"), "less data", R "snapshot.size=9kB"},
    {"slow snapshots", SNAPSHOT("'restore': '1s', 'make': '2s'"),
     "factor of 10:", R "snapshot.restore=100ms " R "snapshot.make=200ms"},
    {"no snapshot was outdated", SNAPSHOT("'keep': 5"), "more log entries", NONE},
    {"twice and ten times those entries", SNAPSHOT_LOOP("5"), "more log entries",
     R "snapshot.keep=100 | " R "snapshot.keep=500"},
    {"rarer compaction", SNAPSHOT_LOOP("5"), "less often", R "snapshot.every=500"},
};

#define ZONES(count, zones) RAFT_WITH("'nodes': " #count ", 'zones': " zones, "")
#define NAMES_ALL "'from': ['n1', 'n2'], 'to': 'n3', 'add': '1ms'"
static const struct proposal members[] = {
    {"the quorum survived", NODES(3) THEN(CRASH("'n1'")), "voters instead", NONE},
    {"3 voters become 5", NODES(3) THEN(CRASH("'n1', 'n2'")), "voters instead", "cluster.nodes=5",
     "Run 5 voters instead of 3: the quorum then survives 2 failures ... !cause"},
    {"4 voters become 5", NODES(4) THEN(CRASH("'n1', 'n2'")), "voters instead", "cluster.nodes=5",
     "cause: a cluster of 4 voters, which survives no more"},
    {"2 voters become 3", NODES(2) THEN(CRASH("'n1'")), "voters instead", "cluster.nodes=3",
     "cause: a cluster of 2 voters, which cannot survive"},
    {"a crash of all hits new voters too", NODES(3) THEN(CRASH("'n1', 'n2', 'n3'")),
     "voters instead", "cluster.nodes=5 timeline[1].node=all"},
    {"so might a link fault that names all voters",
     NODES(3) THEN(CRASH("'n1', 'n2'") AND DO("6s", "delay", NAMES_ALL)), "voters instead", NONE},
    {"that does not matter if it is over before the outage",
     NODES(3) THEN(DO("9s", "crash", "'node': ['n1', 'n2']")
                       AND DO("1s", "delay", NAMES_ALL ", 'for': '1s'")),
     "voters instead", "cluster.nodes=5"},
    {"one bad link spares an old voter as it does a new one",
     NODES(3) THEN(CRASH("'n1', 'n2'") AND DO("6s", "cut", LINK(""))), "voters instead",
     "cluster.nodes=5"},
    {"a fault on all links hits new voters in the rerun",
     NODES(3) THEN(CRASH("'n1', 'n2'") AND DO("1s", "loss", "'probability': 0.01")),
     "voters instead", "cluster.nodes=5"},
    {"so does a fault on all nodes",
     NODES(3) THEN(CRASH("'n1', 'n2'") AND DO("1s", "slow", "'node': 'all', 'add': '1ms'")),
     "voters instead", "cluster.nodes=5"},
    {"a roll of instant restarts would reach new voters too",
     NODES(3) THEN(AT("2s", "restart", "n3") AND AT("3s", "restart", "n2") AND AT(
         "5s", "restart", "n1") AND AT("20s", "isolate", "n1") AND AT("20s", "isolate", "n2")),
     "voters instead", NONE},
    {"a partition that lists all voters leaves out the new ones",
     NODES(4) THEN(DO("5s", "partition", "'sides': [['n1', 'n2'], ['n3', 'n4']]")),
     "voters instead", NONE},
    {"an isolated node is cut off from new voters too",
     NODES(3) THEN(CRASH("'n1'") AND DO("5s", "partition", "'sides': [['n2'], ['n1', 'n3']]")),
     "voters instead", "cluster.nodes=5 timeline[2].sides[1]=['others']"},
    {"also by a cut",
     NODES(3)
         THEN(CRASH("'n1'") AND DO("5s", "cut", "'from': 'n2', 'to': ['n1', 'n3'], 'both': true")),
     "voters instead", "cluster.nodes=5 timeline[2].to=null"},
    {"a list of zones places new voters", ZONES(3, "['a', 'b', 'c']") THEN(CRASH("'n1', 'n2'")),
     "voters instead", "cluster.nodes=5", "!third site"},
    {"new voters go to the emptiest zones",
     ZONES(3, "{'a': ['n1'], 'b': ['n2'], 'c': ['n3']}") THEN(CRASH("'n1', 'n2'")),
     "voters instead", "cluster.nodes=5 cluster.zones.a=['n1','n4'] cluster.zones.b=['n2','n5']"},
    {"two zones need a third site",
     ZONES(3, "{'a': ['n1', 'n2'], 'b': ['n3']}") THEN(AT("5s", "crash", "zone:a")),
     "voters instead", "cluster.nodes=5", "at a third site"},
    {"new controllers are no brokers", KAFKA(6, REPLICAS(3, 2)) TIMELINE(CRASH("'n4', 'n5'")),
     "controllers instead",
     "cluster.nodes=8 cluster.controllers=['n4','n5','n6','n7','n8'] "
     "cluster.brokers=['n1','n2','n3']"},
    {"a zone holds the quorum",
     ZONES(3, "{'a': ['n1', 'n2'], 'b': ['n3']}") THEN(AT("5s", "crash", "zone:a")), "Move a voter",
     "cluster.zones.a=['n1']", "to a third site"},
    {"a moved voter escapes its old zone's failure",
     ZONES(3, "{'a': ['n1', 'n2'], 'b': ['n3']}") THEN(CRASH("'n1', 'n2'")), "Move a voter",
     "cluster.zones.a=['n1'] timeline[1].node=['n1']"},
    {"but not its own failure",
     ZONES(3, "{'a': ['n1', 'n2'], 'b': ['n3']}") THEN(CRASH("'n2', 'n3'")), "Move a voter",
     "cluster.zones.a=['n1']"},
    {"three zones, one too full",
     ZONES(5, "{'a': ['n1', 'n2', 'n3'], 'b': ['n4'], 'c': ['n5']}")
         THEN(AT("5s", "crash", "zone:a")),
     "Move a voter", "cluster.zones.a=['n1','n2'] cluster.zones.b=['n3','n4']", "to another zone"},
    {"no zone holds the quorum", ZONES(3, "['a', 'b', 'c']") THEN(CRASH("'n1', 'n2'")),
     "a quorum then survives the loss", NONE},
    {"a server without a vote", SPARE, "Promote", "cluster.voters=['n1','n2','n3','n4']"},
    {"an added learner", SPARE THEN(DO("5s", "add-node", "'node': 'n4', 'as': 'learner'")),
     "Promote", "timeline[1].as=voter"},
    {"an added voter", SPARE THEN(AT("5s", "add-node", "n4")), "Promote", NONE},
    {"brokers are not meant to vote", KAFKA(6, REPLICAS(3, 2)), "Promote", NONE},
    {"two brokers fail together", KAFKA(7, REPLICAS(3, 2)) TIMELINE(CRASH("'n1', 'n2'")),
     "share a rack",
     "cluster.zones.rack1=['n1','n2'] cluster.zones.rack2=['n3'] cluster.zones.rack3=['n4']"},
    {"they are stopped on purpose",
     KAFKA(7, REPLICAS(3, 2)) TIMELINE(DO("5s", "crash", "'node': ['n1', 'n2'], 'planned': true")),
     "share a rack", NONE},
    {"they are chosen by their roles",
     KAFKA(7, REPLICAS(3, 2)) TIMELINE(CRASH("'partition-leader:t/0', 'n4'")), "share a rack",
     NONE},
    {"one broker fails", KAFKA(7, REPLICAS(3, 2)) TIMELINE(CRASH("'n1'")), "share a rack", NONE},
    {"too few are left for two racks", KAFKA(6, REPLICAS(3, 2)) TIMELINE(CRASH("'n1', 'n2'")),
     "share a rack", NONE},
};

#define HANDS_OVER R "stop_hands_over=true"
#define ROLLING(second) THEN(FOR("5s", "crash", "n1", "2s") AND FOR("6s", "crash", "n2", second))
static const struct proposal procedures[] = {
    {"a crash is an accident", NODES(3) THEN(FOR("5s", "crash", "n1", "2s")), "before you stop",
     NONE},
    {"unless it is planned", NODES(3) THEN(DO("5s", "crash", "'node': 'n1', 'planned': true")),
     "before you stop", "timeline[1].do=stop " HANDS_OVER, "!If the downtime"},
    {"a stop is planned", NODES(3) THEN(AT("5s", "stop", "n1")), "before you stop", HANDS_OVER},
    {"unless the scenario denies it",
     NODES(3) THEN(DO("5s", "stop", "'node': 'n1', 'planned': false")), "before you stop", NONE},
    {"etcd hands over by itself", PRESET("etcd-3.5", "") THEN(AT("5s", "restart", "n1")), "SIGTERM",
     "timeline[1].do=stop timeline[1].for=500ms", "grace period"},
    {"equal crashes may be a rolling restart", NODES(3) ROLLING("2s"), "before you stop",
     "timeline[1].do=stop timeline[2].do=stop " HANDS_OVER,
     "If the downtime was planned, transfer"},
    {"unequal crashes are not", NODES(3) ROLLING("3s"), "before you stop", NONE},
    {"nor is the crash of the only voter", NODES(1) THEN(FOR("5s", "crash", "n1", "2s")),
     "before you stop", NONE},
    {"nor are power losses",
     NODES(3) THEN(DO("5s", "crash", "'node': 'n1', 'for': '2s', 'power': true")
                       AND DO("9s", "crash", "'node': 'n2', 'for': '2s', 'power': true")),
     "before you stop", NONE},
    {"nor are crashes of half of the voters", NODES(4) ROLLING("2s"), "before you stop", NONE},
    {"a crash after a join may be a retirement",
     SPARE THEN(AT("5s", "add-node", "n4") AND AT("9s", "crash", "n1")), "before you stop",
     "timeline[2].do=stop " HANDS_OVER},
    {"so may a deleted machine",
     SPARE THEN(AT("5s", "add-node", "n4") AND AT("9s", "destroy", "n1")), "etire servers",
     "timeline[3]=" AT("9s", "remove-node",
                       "n1") " timeline[2].at=13s timeline[2].node=n1 duration=34s | "
                             "timeline[3]=" AT(
                                 "29s", "remove-node",
                                 "n1") " timeline[2].at=53s timeline[2].node=n1 duration=74s",
     "If the downtime was planned"},
    {"a machine that is lost without a join is not", NODES(3) THEN(AT("9s", "destroy", "n1")),
     "etire servers", NONE},
    {"a crash before a join is not",
     SPARE THEN(AT("5s", "crash", "n1") AND AT("9s", "add-node", "n4")), "before you stop", NONE},
    {"one node of each zone may be a retirement", ZONES(4, "['a', 'b']") THEN(CRASH("'n1', 'n2'")),
     "before you stop", "timeline[1].do=stop " HANDS_OVER},
    {"a whole zone is not", ZONES(4, "['a', 'b']") THEN(CRASH("'n1', 'n3'")), "before you stop",
     NONE},
    {"overlapping steps wait 2 or 12 timeouts", NODES(3) ROLLING("2s"), "ake one step",
     "timeline[1].healthy_for=0s timeline[2].healthy_for=0s timeline[2].at=11s duration=35s | "
     "timeline[1].healthy_for=0s timeline[2].healthy_for=0s timeline[2].at=31s duration=55s",
     "If the downtime ... !cause"},
    {"steps that are far apart only wait",
     NODES(3) THEN(FOR("1s", "stop", "n1", "1s") AND FOR("26s", "stop", "n2", "1s")),
     "ake one step", "timeline[1].healthy_for=0s timeline[2].healthy_for=0s"},
    {"one entry for two servers is split",
     NODES(3) THEN(DO("5s", "stop", "'node': ['n1', 'n2'], 'for': '2s'")), "ake one step",
     "timeline[1].healthy_for=0s timeline[1].node=n1 timeline[2]={'at': '11s', "
     "'do':'stop','node':'n2','for':'2s','healthy_for':'0s'} duration=36s | "
     "timeline[1].healthy_for=0s timeline[1].node=n1 timeline[2]={'at': '31s', "
     "'do':'stop','node':'n2','for':'2s','healthy_for':'0s'} duration=56s",
     "cause: too little time"},
    {"a rolling entry only waits",
     NODES(3) THEN(DO("5s", "stop", "'node': 'each:node', 'every': '1s', 'for': '2s'")),
     "ake one step", "timeline[1].healthy_for=0s"},
    {"a restart's own fault moves with it",
     NODES(3) THEN(FOR("5s", "stop", "n1", "2s") AND FOR("6s", "stop", "n2", "2s")
                       AND FOR("9s", "isolate", "n2", "1s") AND FOR("20s", "isolate", "n2", "1s")),
     "ake one step",
     "timeline[1].healthy_for=0s timeline[2].healthy_for=0s timeline[2].at=11s timeline[3].at=14s "
     "duration=35s | timeline[1].healthy_for=0s timeline[2].healthy_for=0s timeline[2].at=31s "
     "timeline[3].at=34s duration=55s"},
    {"a server is removed before it retires", NODES(3) THEN(AT("5s", "stop", "n2")),
     "Retire servers",
     "timeline[2]=" AT("5s", "remove-node",
                       "n2") " timeline[1].at=9s timeline[1].node=n2 duration=34s | "
                             "timeline[2]=" AT(
                                 "5s", "remove-node",
                                 "n2") " timeline[1].at=29s timeline[1].node=n2 duration=54s"},
    {"servers that return are not retired", NODES(3) ROLLING("2s"), "etire servers", NONE},
    {"a server joins as a voter", SPARE THEN(AT("5s", "add-node", "n4")), "as a learner",
     "timeline[1].as=learner"},
    {"a server joins as a learner",
     SPARE THEN(DO("5s", "add-node", "'node': 'n4', 'as': 'learner'")), "as a learner", NONE},
    {"two timeouts to remove a dead voter",
     NODES(3) THEN(AT("5s", "crash", "n2") AND AT("7s", "crash", "n3")), "permanently down",
     "timeline[3]=" AT("6s", "remove-node", "n2")},
    {"no time to remove it", NODES(3) THEN(AT("5s", "crash", "n2") AND AT("6.9s", "crash", "n3")),
     "permanently down", NONE},
    {"the voter that stays down is removed",
     NODES(5) THEN(FOR("2s", "crash", "n2", "1s") AND AT("5s", "crash", "n4")
                       AND AT("7s", "crash", "n3")),
     "permanently down", "timeline[4]=" AT("6s", "remove-node", "n4")},
    {"the voter came back",
     NODES(3) THEN(FOR("5s", "crash", "n2", "1s") AND AT("20s", "crash", "n3")), "permanently down",
     NONE},
    {"the wrong voter is removed",
     NODES(3) THEN(AT("5s", "crash", "n2") AND AT("20s", "remove-node", "n3")),
     "dead voter instead", "timeline[2].node=n2"},
    {"a wiped voter rejoins", NODES(3) THEN(AT("20s", "wipe", "n2")), "empty disk",
     "timeline[2]=" AT("16s", "remove-node", "n2") " timeline[3]=" AT("24s", "add-node", "n2")},
    {"a wiped server without a vote", SPARE THEN(AT("20s", "wipe", "n4")), "empty disk", NONE},
    {"a lost machine never starts", NODES(3) THEN(AT("20s", "destroy", "n2")), "empty disk", NONE},
    {"an empty server starts while another is down",
     NODES(3) THEN(FOR("5s", "crash", "n2", "10s") AND FOR("5s", "destroy", "n3", "2s")),
     "before the empty ones", "timeline[2].for=14s duration=42s"},
    {"it starts after the other",
     NODES(3) THEN(FOR("5s", "crash", "n2", "1s") AND FOR("5s", "destroy", "n3", "2s")),
     "before the empty ones", NONE},
    {"the leader is removed", NODES(3) THEN(AT("5s", "remove-node", "leader")), "before you remove",
     "timeline[1].node=['n1'] timeline[2]=" DO("4s", "transfer", "'to': ['n2','n3']")},
    {"a follower is removed", NODES(3) THEN(AT("5s", "remove-node", "n2")), "before you remove",
     NONE},
    {"the leader stalls",
     NODES(3) THEN(AT("2s", "crash", "n2") AND FOR("5s", "apply-stall", "n1", "5s")),
     "before maintenance", "timeline[3]=" DO("4s", "transfer", "'to': ['n3']")},
    {"nobody planned the stall",
     NODES(3) THEN(DO("5s", "apply-stall", "'node': 'n1', 'planned': false")), "before maintenance",
     NONE},
    {"all nodes stall", NODES(3) THEN(FOR("5s", "apply-stall", "all", "5s")), "before maintenance",
     NONE},
    {"a transfer fails",
     NODES(3) THEN(AT("2s", "crash", "n2") AND DO("5s", "transfer", "'to': 'n2'")),
     "Transfer leadership to", "timeline[2].to=n3"},
    {"only the first five voters are tried",
     NODES(7) THEN(AT("2s", "crash", "n2") AND DO("5s", "transfer", "'to': 'n2'")),
     "Transfer leadership to", "timeline[2].to=n3 | timeline[2].to=n4 | timeline[2].to=n5"},
    {"a transfer succeeds", NODES(3) THEN(DO("5s", "transfer", "'to': 'n2'")),
     "Transfer leadership to", NONE},
    {"a second failure follows",
     NODES(3) THEN(AT("5s", "crash", "n2") AND AT("20s", "crash", "n3")), "Restart",
     "timeline[1].for=4s", "Restart n2 before the next fault"},
    {"the server that stays down is restarted",
     NODES(3) THEN(FOR("2s", "crash", "n3", "1s") AND AT("5s", "crash", "n2")
                       AND AT("20s", "crash", "n3")),
     "Restart", "timeline[2].for=4s", "Restart n2 before"},
    {"the first server is back in time",
     NODES(3) THEN(FOR("5s", "crash", "n2", "3s") AND AT("20s", "crash", "n3")), "Restart", NONE},
    {"no other server fails meanwhile",
     NODES(3) THEN(FOR("5s", "stop", "n2", "10s") AND FOR("20s", "stop", "n3", "10s")), "Restart",
     NONE},
    {"a learner that is promoted is not new",
     RAFT_WITH("'nodes': 4, 'voters': 3, 'learners': ['n4']", "") THEN(AT("5s", "add-node", "n4")),
     "as a learner", NONE},
    {"a lost machine cannot be started",
     NODES(3) THEN(AT("5s", "destroy", "n2") AND AT("20s", "crash", "n3")), "Restart", NONE},
    {"it can be replaced", NODES(3) THEN(AT("5s", "destroy", "n2") AND AT("20s", "crash", "n3")),
     "Replace",
     "timeline[1].for=5s timeline[3]=" AT("9s", "remove-node",
                                          "n2") " timeline[4]=" AT("11s", "add-node", "n2")},
    {"no failure follows", NODES(3) THEN(AT("5s", "destroy", "n2")), "Replace", NONE},
    {"a node hangs for four timeouts", NODES(3) THEN(FOR("5s", "disk-stall", "n1", "8s")),
     "Stop the faulty",
     "timeline[2]=" AT("9s", "stop", "n1") " | timeline[2]=" AT("9s", "crash", "n1")},
    {"a slow leader hands over", NODES(3) THEN(FOR("5s", "slow", "n1", "8s', 'add': '10ms")),
     "Move leadership", "timeline[2]=" DO("9s", "transfer", "'to': ['n2','n3']")},
    {"a follower has nothing to hand over", NODES(3) THEN(FOR("5s", "disk-stall", "n2", "8s")),
     "Move leadership", NONE},
    {"the node that hangs is stopped, not the one that recovers",
     NODES(3) THEN(FOR("2s", "disk-stall", "n2", "1s") AND FOR("5s", "disk-stall", "n3", "8s")),
     "with SIGKILL", "timeline[3]=" AT("9s", "crash", "n3"), "the faulty node, n3,"},
    {"it recovers sooner", NODES(3) THEN(FOR("5s", "disk-stall", "n1", "7.9s")), "Stop the faulty",
     NONE},
    {"it is already down", NODES(3) THEN(AT("5s", "crash", "n1")), "Stop the faulty", NONE},
    {"no single node is faulty", NODES(3) THEN(AT("5s", "disk-stall", "all")), "Stop the faulty",
     NONE},
};

#define USUAL KAFKA(6, REPLICAS(3, 2))
#define ELECTOR(keys) USUAL ", 'elector': {" keys "}"
#define OFFSETS(replicas)                                                                          \
    KAFKA(6, REPLICAS(3, 2) "}, {'name': '__consumer_offsets', 'partitions': 1, " replicas)        \
    ", 'clients': [{'produce': {'topic': 't', 'every': '1s'}}, {'consume': {'topic': 't', "        \
    "'group': 'g'}}]"
#define WRITER(more)                                                                               \
    NODES(3) ", 'clients': [{'propose': {'every': '1s'}" more "}]" THEN(AT("5s", "crash", "n1"))
#define T "topics[0]."
static const struct proposal topics[] = {
    {"unclean elections are on", KAFKA(6, REPLICAS(3, 2) ", 'unclean_leader_election': true"),
     "unclean", T "unclean_leader_election=false",
     "(unclean.leader.election.enable = false) ... a setting ... keeps data"},
    {"an operator requests one too",
     KAFKA(6, REPLICAS(3, 2) ", 'unclean_leader_election': true")
         TIMELINE(DO("5s", "elect", "'topic': 't', 'type': 'unclean'")),
     "do not request one", T "unclean_leader_election=false timeline[0].skip=true"},
    {"1 of 2 must allow a failure", KAFKA(6, REPLICAS(2, 1)), "more in-sync replica:", NONE},
    {"a second replica comes before a third broker", KAFKA(5, REPLICAS(1, 1)),
     "each partition more",
     T "replication_factor=2 | " T "replication_factor=3 cluster.nodes=6 "
       "cluster.controllers=['n3','n4','n5'] cluster.brokers=['n1','n2','n6']"},
    {"a topic that would need a new broker stays as it is at first",
     KAFKA(5, REPLICAS(2, 1) "}, {'name': 'u', 'partitions': 1, " REPLICAS(1, 1)),
     "each partition more replicas:", "topics[1].replication_factor=2"},
    {"unclean elections are off", USUAL, "unclean", T "unclean_leader_election=true",
     "risky ... !a setting"},
    {"1 of 3 in sync", KAFKA(6, REPLICAS(3, 1)), "in-sync replica:", T "min_insync_replicas=2",
     "(min.insync.replicas = 2)"},
    {"2 of 3 must allow a failure", USUAL, "in-sync replica:", T "min_insync_replicas=1", "risky"},
    {"3 of 3 allows none", KAFKA(6, REPLICAS(3, 3)), "in-sync replica:", T "min_insync_replicas=2",
     "cause: a minimum ISR size of 3; a setting ... !risky"},
    {"2 replicas", KAFKA(6, REPLICAS(2, 1)), "each partition more", T "replication_factor=3",
     "cause: a replication factor of 2 ... !on 3 brokers"},
    {"a fourth replica needs a broker", USUAL, "each partition more",
     T "replication_factor=4 cluster.nodes=7 cluster.controllers=['n4','n5','n6'] "
       "cluster.brokers=['n1','n2','n3','n7']",
     "on 4 brokers ... !cause"},
    {"a new broker would fail too", USUAL TIMELINE(CRASH("'n1', 'n2', 'n3'")),
     "each partition more", NONE},
    {"no flush", USUAL, "Flush", T "flush_each_record=true", "(flush.messages = 1)"},
    {"a flush", KAFKA(6, REPLICAS(3, 2) ", 'flush_each_record': true"), "Flush", NONE},
    {"offsets on 2 replicas", OFFSETS(REPLICAS(2, 1)), "offsets topic",
     "topics[1].replication_factor=3"},
    {"offsets on 3 replicas", OFFSETS(REPLICAS(3, 1)), "offsets topic", NONE},
    {"offsets get no third replica from that fix", OFFSETS(REPLICAS(2, 1)), "no more brokers fail",
     T "replication_factor=4 cluster.nodes=7 cluster.controllers=['n4','n5','n6'] "
       "cluster.brokers=['n1','n2','n3','n7']"},
    {"offsets need no flush", OFFSETS(REPLICAS(3, 1)), "Flush", T "flush_each_record=true",
     "= 1 for t)"},
    {"no ELR", ELECTOR("'elr': false"), "eligible", "elector.elr=true", "a setting"},
    {"ELR", ELECTOR("'elr': true"), "eligible", NONE},
    {"preferred leaders", USUAL, "preferred", "elector.rebalance=0s"},
    {"Kafka's rules", USUAL, "the way Kafka does", NONE},
    {"other rules", ELECTOR("'rules': 'chronik-2.2.3'"), "the way Kafka does",
     "elector.rules=kraft"},
    {"flawed rules", ELECTOR("'rules': 'chronik-2.2.3'"), "Detect failed", "elector.rules=fixed"},
    {"sessions of 9 s", USUAL, "the session timeout", "elector.timeout=27s | elector.timeout=4.5s",
     "broker.session.timeout.ms"},
    {"a lag of 30 s", USUAL, "lagging follower",
     "elector.replica_lag=90s | elector.replica_lag=10s"},
    {"acks=1", USUAL PRODUCER(", 'acks': 1"), "producers wait", "clients[0].produce.acks=all",
     "(acks = all"},
    {"only the producer with acks=1 changes",
     USUAL ", 'clients': [{'produce': {'topic': 't', 'every': '1s', 'acks': 'all'}}, {'produce': "
           "{'topic': 't', 'every': '1s', 'acks': 1}}]",
     "producers wait", "clients[1].produce.acks=all"},
    {"acks=all", USUAL PRODUCER(", 'acks': 'all'"), "producers wait", NONE},
    {"a full buffer",
     USUAL PRODUCER(", 'size': '100kB', 'buffer': '200kB'") TIMELINE(CRASH("'n1', 'n2', 'n3'")),
     "buffer", "clients[0].produce.buffer=32MiB", "(buffer.memory = 33554432)"},
    {"a buffer with room", USUAL PRODUCER(", 'buffer': '1MiB'"), "buffer", NONE},
    {"a patient client", WRITER(", 'timeout': '10s'"), "request timeout", "clients[0].timeout=1s",
     "Shorten"},
    {"a hasty client", WRITER(", 'timeout': '1s'"), "request timeout", "clients[0].timeout=3s",
     "Lengthen"},
    {"a client without a timeout", WRITER(""), "request timeout", "clients[0].timeout=1s",
     "Give the clients"},
};

#define STALL                                                                                      \
    NODES(3)                                                                                       \
    ", 'clients': [{'propose': {'every': '100ms'}, 'timeout': '1s'}]" THEN(                        \
        AT("5s", "apply-stall", "n1"))
#define HUNG_DISK NODES(3) THEN(AT("5s", "disk-stall", "n2"))
static const struct {
    enum harm_id harm;
    struct proposal row;
} harms[] = {
    {HARM_data_lost, {"no timeout against data loss", USUAL, "timeout", NONE}},
    {HARM_data_lost, {"a flush may save data", USUAL, "Flush", T "flush_each_record=true"}},
    {HARM_safety, {"no timeout against a violation", NODES(3), "Lengthen", NONE}},
    {HARM_safety,
     {"pre-vote may prevent one", PRESET("etcd-3.4", ""), "pre-vote", R "pre_vote=true"}},
    {HARM_data_lost, {"pre-vote saves no data", PRESET("etcd-3.4", ""), "pre-vote", NONE}},
    {HARM_no_leader, {"a timeout may end an outage", NODES(3), "Halve", TIMEOUT("500ms", "1s")}},
    {HARM_client_outage,
     {"stopping a hung node may serve clients", HUNG_DISK, "with SIGTERM (",
      "timeline[2]=" AT("9s", "stop", "n2")}},
    {HARM_followers_behind,
     {"it only hides a lagging follower", HUNG_DISK, "Stop the faulty", NONE}},
    {HARM_replica_out_of_sync,
     {"or a replica that is out of sync", USUAL TIMELINE(AT("5s", "disk-stall", "n2")),
      "Stop the faulty", NONE}},
    {HARM_apply_stalled, {"no timeout ends a stall", STALL, "Halve", NONE}},
};

TEST_ROWS(an_option_is_proposed_only_where_it_differs_and_matters, options)
TEST_ROWS(proposed_timers_follow_from_the_delays_and_the_defaults, timers)
TEST_ROWS(each_standing_condition_has_one_removal, removals)
TEST_ROWS(more_or_other_voters_are_proposed_only_if_a_rerun_would_be_fair, members)
TEST_ROWS(a_procedure_is_proposed_only_where_an_operator_could_act, procedures)
TEST_ROWS(settings_of_topics_and_clients_stay_within_their_range, topics)

TEST_EACH(a_fix_must_suit_the_harm, 0, countof(harms))
{
    check_with_harm(&harms[_i].row, harms[_i].harm);
}
END_TEST

static const struct {
    const char *entry, *remedy;
} remedies[] = {
    {FOR("5s", "disk-stall", "n1", "5s"), "healthy disks"},
    {FOR("5s", "disk-full", "n2", "5s"), "filling up"},
    {FOR("5s", "disk-lie", "n2", "5s"), "durable"},
    {FOR("5s", "pause", "n2", "1s"), "enough CPU"},
    {FOR("5s", "apply-stall", "n2", "1s"), "from stalling ... defragment"},
    {DO("5s", "clock-jump", "'node': 'n2', 'by': '2s'"), "clocks"},
    {DO("5s", "cut", LINK(", 'for': '5s'")), "Fix the network ... !firewalls"},
    {DO("5s", "delay", LINK(", 'add': '1s', 'for': '5s'")), "Fix the network"},
    {DO("5s", "delay", LINK(", 'add': '1s'")), "closer"},
    {AT("5s", "crash", "n1"), "none"},
};

TEST_EACH(each_kind_of_fault_has_its_remedy, 0, countof(remedies))
{
    struct advised *it = advised_run(
        str("'duration': '12s', " PRESET("etcd-3.5", "") TIMELINE("%s"), remedies[_i].entry));
    const char *remedy =
        fault_remedy(&(struct fixes){&it->scenario, .run = it->run}, it->scenario.items);
    assert_says(remedies[_i].entry, remedy ? remedy : "none", remedies[_i].remedy);
    advised_free(it);
}
END_TEST
