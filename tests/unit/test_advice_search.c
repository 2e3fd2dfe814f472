/* Tests the rows of the table of reruns, and the steps to recover, on small scenarios. */
#include "tests/unit/advised.h"
#include "tests/unit/unit.h"

struct claim {
    const char *claim, *scenario, *says;
};

/* clang-format off */

#define SECONDS(count) "'duration': '" #count "s', "
#define ETCD PRESET("etcd-3.5", "")
#define CHURN SECONDS(15) PRESET("etcd-3.4", "") THEN(FOR("2s", "isolate", "n3", "10s"))
#define FAILOVER SECONDS(10) ETCD THEN(AT("5s", "crash", "n1"))
#define SLOW_DISKS SECONDS(10) ETCD ", 'disk': {'fsync': '3s'}"
#define TWO_CRASHES SECONDS(10) ETCD THEN(AT("1s", "crash", "n1") AND AT("6s", "crash", "leader"))
#define OBJECTIVE(metric, limit)                                                                   \
    ", 'sweep': {'seeds': '1..10'}, 'objectives': {'" metric "': '" limit "'}"
#define ZONES(count, zones)                                                                        \
    "'cluster': {'nodes': " #count ", 'zones': " zones ", 'raft': {'preset': 'etcd-3.5'}}"

#define WRITER(timeout) ", 'clients': [{'propose': {'every': '500ms'}, 'timeout': '" timeout "'}]"

static const struct claim tables[] = {
    {"a calm run has no rows", SECONDS(5) ETCD, "!["},
    {"an ordinary failover can be shorter", FAILOVER,
     "[cause: Without the crash ... election_ticks=5 ... !cluster.nodes ... !Stop the"},
    {"a change may help and still miss the objective", FAILOVER OBJECTIVE("failover_ms", "<= 10ms"),
     "tick=25ms Still misses the limit."},
    {"invented delays make a shorter timeout a risk", FAILOVER ", 'invented_delays': true",
     "election_ticks=5 ... Risks needless elections"},
    {"a setting is a cause, and its cure needs no pair", CHURN,
     "[cause: Without the network isolation ... [cause: Turn pre-vote on ... !, and "},
    {"a check that a change fails is a note", TWO_CRASHES ", 'expect': {'leader_changes': '<= 1'}",
     "cluster.nodes=5 Misses leader_changes <= 1"},
    {"so is another objective",
     TWO_CRASHES OBJECTIVE("outage.total_ms': '<= 5s', 'messages.sent.mean", "<= 10"),
     "cluster.nodes=5 ... Misses messages.sent.mean <= 10"},
    {"the beginning of a long run is enough",
     SECONDS(300) PRESET("etcd-3.4", "") THEN(FOR("2s", "isolate", "n3", "10s")),
     "duration= ... pre_vote=true"},
    {"both crashes are causes, and the pause is not",
     SECONDS(10) ETCD THEN(FOR("1s", "pause", "n3", "10ms") AND AT("3s", "crash", "n1")
                           AND AT("4s", "crash", "n2")),
     "[Without the process pause ... [cause: Without the crash ... [cause: Without the crash ... "
     "cluster.nodes=5 ... !enough ... !campaign"},
    {"no single crash is a cause",
     SECONDS(10) ETCD THEN(AT("3s", "crash", "n1") AND AT("3s", "crash", "n2")
                           AND AT("3s", "crash", "n3")),
     "[cause: Without any fault ... !cause: Without the crash ... !enough"},
    {"independent faults are each enough",
     SECONDS(60) KAFKA(4, REPLICAS(1, 1)) PRODUCER("")
         TIMELINE(FOR("5s", "stop", "n1", "15s") AND FOR("35s", "stop", "n1", "15s")),
     "[enough: Without the shutdown ... [enough: Without the shutdown ... !Without any"},
    {"the disks are the cause, not the fault", SLOW_DISKS THEN(FOR("8s", "pause", "n3", "1ms")),
     "needs no fault ... [Without the process pause ... "
     "[cause: Without slow disk writes ... fsync=10ms]"},
    {"no protection is given up without a harm",
     SECONDS(10) OPTIONS("'check_quorum': true, 'pre_vote': true") THEN(AT("5s", "isolate", "n1")),
     "!check_quorum=false"},
    {"a third site survives each zone",
     SECONDS(10) ZONES(3, "{'a': ['n1', 'n2'], 'b': ['n3']}") THEN(AT("5s", "crash", "zone:a")),
     "cluster.zones.a=['n1'] ... !Would not survive"},
    {"more voters at a third site leave a fatal zone",
     SECONDS(10) ZONES(5, "{'a': ['n1', 'n2', 'n3', 'n4'], 'b': ['n5']}")
         THEN(CRASH("'n1', 'n2', 'n5'")),
     "cluster.nodes=7 ... Would not survive the loss of zone a."},
    {"quorum reads prevent a stale read",
     SECONDS(8) PRESET("etcd-3.5", ", 'read': 'local'")
         ", 'clients': [{'propose': {'every': '200ms'}}, "
         "{'read': {'every': '200ms', 'ask': 'any'}}]"
         THEN(AT("2s", "isolate", "n3")),
     "cluster.raft.read=index ... !election_ticks"},
    {"an unclean election is a cause, although turning it off has a price",
     SECONDS(70) KAFKA(5, REPLICAS(2, 1) ", 'unclean_leader_election': true") PRODUCER("")
         TIMELINE(FOR("4s", "crash", "partition-follower:t/0", "18s")
                  AND FOR("20s", "crash", "partition-leader:t/0", "40s")),
     "[cause: Turn unclean elections off ... Worse: longest wait"},
    {"ending a passing fault sooner is no change",
     ETCD THEN(FOR("2s", "crash", "n2", "20s") AND FOR("12s", "crash", "n3", "15s")),
     "cluster.nodes=5 ... !.for="},
    {"stopping a hung leader has its cost",
     PRESET("nomad", "") WRITER("1s") THEN(FOR("2s", "disk-stall", "n1", "25s")),
     "'do': 'stop' ... Cost: the cluster survives fewer failures"},
};

/* clang-format on */

#define QUORUM "HOW TO GET A QUORUM AGAIN"
#define LEADERS "HOW TO GET LEADERS AGAIN"
#define ON_N1_AND_N2 KAFKA(5, REPLICAS(2, 1)) PRODUCER("")
static const struct claim recoveries[] = {
    {"a failover needs no step", FAILOVER, "!["},
    {"nor does a short loss of the quorum",
     ETCD THEN(DO("5s", "crash", "'node': ['n1', 'n2'], 'for': '2s'")), "!["},
    {"a long one does, but nothing drastic",
     ETCD THEN(DO("5s", "crash", "'node': ['n1', 'n2'], 'for': '15s'")),
     "NEXT TIME ... Start at least one of n1 and n2 ... ![force] ... ![remove]"},
    {"either of two voters is enough", ETCD THEN(CRASH("'n1', 'n2'")),
     QUORUM " ... Start at least one of n1 and n2 ... [force] ... !need repair"},
    {"two of three are needed", NODES(3) THEN(CRASH("'n1', 'n2', 'n3'")),
     "Start at least 2 of n1, n2 and n3"},
    {"one choice among many is named", NODES(7) THEN(CRASH("'n1', 'n2', 'n3', 'n4', 'n5', 'n6'")),
     "Start n1, n2 and n3 again"},
    {"voters that are cut off still have their data",
     ETCD THEN(AT("5s", "isolate", "n1") AND AT("5s", "isolate", "n2")),
     "Reconnect at least one of n1 and n2 ... ![force]"},
    {"voters that are down and cut off",
     ETCD THEN(AT("4s", "isolate", "n1") AND AT("4s", "isolate", "n2") AND CRASH("'n1', 'n2'")),
     "Start and reconnect at least one of n1 and n2 ... !need repair"},
    {"voters that start too late",
     RAFT_WITH("'nodes': 3, 'overrides': {'n2': {'start': '25s'}, 'n3': {'start': 'never'}}", ""),
     "Start at least one of n2 and n3"},
    {"starting is not enough while their disks hang",
     ETCD THEN(DO("4s", "disk-stall", "'node': ['n1', 'n2']") AND CRASH("'n1', 'n2'")),
     "Start at least one of n1 and n2 ... need repair"},
    {"a voter that cannot start is not named if the other is enough",
     ETCD THEN(AT("4s", "disk-stall", "n1") AND CRASH("'n1', 'n2'")), "Start n2 again"},
    {"an erased voter is not started",
     ETCD THEN(AT("5s", "destroy", "n1") AND AT("5s", "crash", "n2")),
     "[lost] n1 ... Start n2 again"},
    {"hung disks",
     NODES(3) ", 'clients': [{'propose': {'every': '500ms'}}]" THEN(
         DO("5s", "disk-stall", "'node': ['n2', 'n3']")),
     "disks of n2 and n3"},
    {"all replicas are down", ON_N1_AND_N2 TIMELINE(CRASH("'n1', 'n2'")),
     LEADERS " ... [in sync] ... !not simulated ... !need repair"},
    {"only a stale replica runs",
     ON_N1_AND_N2 TIMELINE(FOR("2s", "crash", "n2", "18s") AND AT("15s", "crash", "n1")),
     LEADERS " ... [in sync] ... n1 ... [unclean] ... --topic t --partition 0"},
    {"the last replica in sync is erased",
     ON_N1_AND_N2 TIMELINE(FOR("2s", "crash", "n2", "18s") AND AT("15s", "destroy", "n1")),
     "[lost] ... n1 ... [unclean] ... ![in sync]"},
    {"the only replica is down and cut off",
     KAFKA(4, REPLICAS(1, 1)) PRODUCER("")
         TIMELINE(AT("4s", "isolate", "n1") AND AT("5s", "crash", "n1")),
     LEADERS " ... [in sync] ... n1 ... need repair ... ![unclean]"},
    {"it is only cut off",
     KAFKA(4, REPLICAS(1, 1)) PRODUCER("") TIMELINE(AT("5s", "isolate", "n1")),
     LEADERS " ... [in sync] ... !start n1"},
    {"a partition that failed over",
     ON_N1_AND_N2 TIMELINE(AT("5s", "crash", "partition-leader:t/0")), "![ ... !" LEADERS},
};

TEST_EACH(the_table_has_the_causes_and_the_changes_that_help, 0, countof(tables))
{
    struct advised *it = advised_run(tables[_i].scenario);
    struct advice advice;
    advice_find(&it->explain, &advice);
    assert_says(tables[_i].claim, advised_table(&advice), tables[_i].says);
    advice_close(&advice);
    advised_free(it);
}
END_TEST

static const struct {
    const char *scenario, *change, *says;
} routines[] = {
    {ON_N1_AND_N2, "topics[0].min_insync_replicas=2", "In a rolling restart ... In a single crash"},
    {KAFKA(6, REPLICAS(3, 1)) PRODUCER(""), "topics[0].min_insync_replicas=2", "!In a"},
    {ETCD, "cluster.raft.election_ticks=50", "In a single crash, clients wait ... !rolling"},
};

TEST_EACH(a_setting_is_run_through_a_rolling_restart_and_a_crash, 0, countof(routines))
{
    struct advised *it = advised_run(routines[_i].scenario);
    struct advice advice = {.scenario = it->scenario, .trials = {.seed = 1, .jobs = 1}};
    struct row row = {.kind = ROW_CHANGE};
    struct scenario changed;
    struct strs notes = {0};
    fix_set(&row.fix, "%s", routines[_i].change);
    ck_assert(apply_variant(&row.fix.variant, &it->scenario, &changed));
    note_routine_costs(&advice, &row, &changed);
    for (size_t i = 0; i < row.note_count; i++)
        strs_add(&notes, row.notes[i].text);
    assert_says(routines[_i].change, strs_join(notes, " "), routines[_i].says);
    scenario_close(&changed);
    advised_free(it);
}
END_TEST

TEST(a_longer_timeout_that_keeps_a_slow_leader_only_hides_the_outage)
{
    static const struct fix_kind kind = {.does = "Lengthen the election timeout"};
    struct advised *it = advised_run(SECONDS(8) PRESET("paper", "") WRITER("9s")
                                         THEN(FOR("4s", "disk-stall", "all", "800ms")));
    struct trial_variant before = {0};
    struct advice advice = {.trials = {&it->scenario, goal_of(it->run), 1, .jobs = 1},
                            .before = &before};
    struct row row = {ROW_CHANGE, .fix.kind = &kind};
    fix_set(&row.fix, "cluster.raft.election_timeout=[\"1s\", \"2s\"]");
    trials_run(&advice.trials, &before, 2);
    trials_run(&advice.trials, &row.fix.variant, 2);
    note_results(&advice, it->run, &row);
    ck_assert(has_note(&row, NOTE_HIDES));
    advised_free(it);
}
END_TEST

TEST(a_fix_is_not_paired_with_one_that_overrides_it)
{
    struct advised *it = advised_run(FAILOVER);
    struct fix shorter = {0}, longer = {0}, other = {0};
    fix_set(&shorter, "timeline[0]=null");
    fix_set(&shorter, "clients[0].timeout=4s");
    fix_set(&longer, "clients[0].timeout=20s");
    fix_set(&other, "timeline[0]=null");
    fix_set(&other, "clients[1].timeout=4s");
    ck_assert(fixes_set_same_key(&shorter, &longer));
    ck_assert(!fixes_set_same_key(&shorter, &other));
    advised_free(it);
}
END_TEST

TEST(a_score_counts_the_faults_during_the_cold_start)
{
    struct advised *it = advised_run(SECONDS(8) ETCD THEN(
        FOR("1ms", "pause", "n3", "5ms") AND DO("3s", "pause", "'node': 'all', 'for': '500ms'")));
    const struct score score = score_of(it->run, &(struct goal){.harm = HARM_COUNT});
    ck_assert_uint_eq(score.early_faults, entry_bit(1));
    advised_free(it);
}
END_TEST

TEST(the_budget_counts_the_packets_of_large_commands)
{
    struct advised *it = advised_run(
        SECONDS(5) ETCD ", 'network': {'transport': 'tcp', 'latency': '1ms', 'bandwidth': "
                        "'100Mbit/s'}" THEN(DO("2s", "propose", "'count': 9, 'size': '900kB'")));
    const struct goal goal = goal_of(it->run);
    ck_assert_uint_gt(score_of(it->run, &goal).events, 5 * it->run->cluster->events);
    advised_free(it);
}
END_TEST

TEST_EACH(recovery_steps_name_the_servers_that_must_return, 0, countof(recoveries))
{
    struct advised *it = advised_run(recoveries[_i].scenario);
    const struct recovery_steps steps = list_recovery_steps(&it->explain);
    struct strs parts = STRS(steps.title);
    for (uint32_t i = 0; i < steps.count; i++)
        strs_add(&parts, str("[%s] %s", steps.steps[i].what, steps.steps[i].text));
    assert_says(recoveries[_i].claim, strs_join(parts, " "), recoveries[_i].says);
    advised_free(it);
}
END_TEST
