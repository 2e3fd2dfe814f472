/* Three brokers, 1 ms one way, n1 leads Raft from 1002 ms and nobody else ever campaigns: every
 * figure can be worked out. A commit is a round trip, 2 ms; followers hear of it with the next
 * Raft heartbeat, each 100 ms from 1002 ms on. Partition p of three prefers n(p + 1). */
#include <math.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/text.h"
#include "sim/cluster/brokers/state.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/run/run.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

#define NONE (-1.0)
#define CRASH "{'at': '20s', 'do': 'crash', 'node': 'n2', 'for': '20s'}"
#define NO_REPLICATION                                                                             \
    "{'at': '10s', 'do': 'drop', 'from': 'n2', 'kinds': ['replicate'], 'for': '2s'}, "             \
    "{'at': '12s', 'do': 'crash', 'node': 'n2'}"
#define ALONE                                                                                      \
    "{'at': '20s', 'do': 'crash', 'node': 'n3', 'for': '10s'}, "                                   \
    "{'at': '20s', 'do': 'cut', 'from': 'n2', 'to': 'n3', 'both': true}, "                         \
    "{'at': '45s', 'do': 'crash', 'node': 'n2'}"
#define HUNG "{'at': '20s', 'do': 'disk-stall', 'node': 'n2', 'for': '500ms'}"
#define UNCLEAN "'replication_factor': 2, 'unclean_leader_election': true"
#define CLIENT(acks)                                                                               \
    "'clients': [{'produce': {'topic': 'a', 'every': '100ms', 'acks': " acks "}}], "

static const struct figure {
    const char *name, *rules, *topic, *clients, *timeline, *metric;
    double wanted; /* NONE: null */
} figures[] = {
    /* Checks every 3 s; idle partitions are elected anew at 3, 15, 27, 39 and 51 s. */
    {"idle", "chronik-2.2.3", "", "", "", "partition.spurious", 15},
    {"idle", "chronik-2.2.3", "", "", "", "partition[spurious].elect_ms.max", 2},
    {"idle", "chronik-2.2.3", "", "", "", "partition[spurious].detect_ms.count", 0},
    {"idle", "fixed", "", "", "", "partition.spurious", 0},
    /* The others' electors refuse when they hear of n1 and in each round from 3 s to 60 s:
     * 2 nodes x 3 partitions x 21. */
    {"refused", "chronik-2.2.0", "", "", "", "elector.refused", 126},
    /* Elected anew at 15 s, its leader dies at 20 s; found out at 27 s. */
    {"crash", "chronik-2.2.3", "", "", CRASH, "partition[crash].detect_ms", 7000},
    {"crash", "chronik-2.2.3", "", "", CRASH, "partition[crash].elect_ms", 2},
    /* Committed at 27.002 s, sent on at 27.102 s. */
    {"crash", "chronik-2.2.3", "", "", CRASH, "partition[crash].publish_ms", 101},
    {"start", "kraft", "", "", "", "partition[start].elect_ms.max", 2},
    /* n1 rejects its own first request as it is not active yet, and retries after 50 ms.
     * Agreed on at 1056 ms; the others hear of it with the heartbeat that leaves at 1102 ms. */
    {"start", "kraft", "", "", "", "partition[start].publish_ms.max", 47},
    {"start", "kraft", "", "", "", "partition[start].total_ms.count", 3},
    {"start", "kraft", "", "", "", "partition.total_ms.count", 0},
    {"crash", "kraft", "", "", CRASH, "partition[crash].elect_ms", 2},
    {"crash", "kraft", "", "", CRASH, "partition.total_ms.count", 1},
    {"crash", "kraft", "", "", CRASH, "partition.leader_changes", 1},
    {"crash", "kraft", "", "", CRASH, "partition.spurious", 0},
    {"crash", "kraft", "", "", CRASH, "broker.fenced", 1},
    /* The session outlives the duration, and the run continues until the failover is over. */
    {"late", "kraft", "", "", "{'at': '55s', 'do': 'crash', 'node': 'n2'}",
     "partition.unavailable_ms", 8103},
    {"late", "kraft", "", "", "{'at': '55s', 'do': 'crash', 'node': 'n2'}", "partition.leaderless",
     0},
    {"late", "kraft", "", "", "{'at': '55s', 'do': 'crash', 'node': 'n2'}", "partition.total_ms",
     8103},
    /* Back before its session ends: nobody noticed. */
    {"pause", "kraft", "", "", "{'at': '20s', 'do': 'pause', 'node': 'n2', 'for': '1s'}",
     "partition[pause].total_ms", 1000},
    {"pause", "kraft", "", "", "{'at': '20s', 'do': 'pause', 'node': 'n2', 'for': '1s'}",
     "partition[pause].detect_ms", NONE},
    {"pause", "kraft", "", "", "{'at': '20s', 'do': 'pause', 'node': 'n2', 'for': '1s'}",
     "partition.unavailable_ms", 1000},
    {"pause", "kraft", "", "", "{'at': '20s', 'do': 'pause', 'node': 'n2', 'for': '1s'}",
     "partition.longest_outage_ms", 1000},
    /* With acks=1 a leader needs no follower, but it is lost if the controller is gone too. */
    {"acks 1", "kraft", "'replication_factor': 2", CLIENT("1"),
     "{'at': '20s', 'do': 'cut', 'from': 'n2', 'to': 'n3', 'both': true, 'for': '1s'}",
     "partition.longest_outage_ms", 0},
    {"acks 1", "kraft", "", CLIENT("1"),
     "{'at': '20s', 'do': 'isolate', 'node': 'n2', 'for': '1s'}", "partition.unavailable_ms", 1000},
    /* At 21 s the broker stores the records that waited; then as for the hung disk below. */
    {"pause", "kraft", "", CLIENT("'all'"),
     "{'at': '20s', 'do': 'pause', 'node': 'n2', 'for': '1s'}", "partition[pause].acked_ms", 1003},
    {"isolated", "chronik-2.2.3", "", "",
     "{'at': '20s', 'do': 'isolate', 'node': 'n2', 'for': '2s'}", "partition.longest_outage_ms",
     2000},
    {"isolated", "kraft", "", "", "{'at': '20s', 'do': 'isolate', 'node': 'n2'}",
     "partition[isolate].total_ms.count", 1},
    {"isolated", "kraft", "", "", "{'at': '20s', 'do': 'isolate', 'node': 'n2'}",
     "partition.spurious", 0},
    {"silenced", "kraft", "", "", "{'at': '20s', 'do': 'heartbeat-stop', 'node': 'n2'}",
     "partition[session].total_ms.count", 1},
    {"silenced", "kraft", "", "", "{'at': '20s', 'do': 'heartbeat-stop', 'node': 'n2'}",
     "partition.spurious", 1},
    {"by hand", "chronik-2.2.3", "", "",
     "{'at': '20s', 'do': 'elect', 'topic': 'a', 'partition': 1}",
     "partition[manual].elect_ms.count", 1},
    /* n3 cannot hear n2, and leads when n2 is gone. */
    {"unclean", "kraft", UNCLEAN, "", ALONE, "partition.unclean", 1},
    /* A record each 300 ms to each of three partitions; what n2 stored for 2 s nobody else did. */
    {"acks 1", "kraft", "", CLIENT("1"), NO_REPLICATION, "produce.lost", 7},
    {"acks 1", "kraft", "", CLIENT("1"), NO_REPLICATION, "produce.conflicting", 7},
    {"acks all", "kraft", "", CLIENT("'all'"), NO_REPLICATION, "produce.lost", 0},
    {"acks all", "kraft", "", CLIENT("'all'"), NO_REPLICATION, "produce.unknown", 0},
    {"crash", "kraft", "", "", CRASH, "partition.offline_ms", 0},
    /* The record of 20 s: to the leader, on its disk at 20.5 s, fetched, confirmed by the next
     * fetch, acknowledged. */
    {"hung", "kraft", "", CLIENT("'all'"), HUNG, "produce.stall_ms", 503},
    {"healthy", "kraft", "", CLIENT("'all', 'from': '5s'"), "", "produce.latency_p99_ms", 4},
};

static void read_plan(const struct figure *figure, struct scenario *scenario)
{
    struct text plan = {0};
    struct error error;
    text_add(&plan,
             "{'duration': '60s', 'cluster': {'nodes': 3, 'raft': {'election_timeout': ['1000s', "
             "'2000s'], 'heartbeat': '100ms'}}, 'network': {'latency': '1ms'}, 'topics': [{'name': "
             "'a', 'partitions': 3%s%s}], 'elector': {'rules': '%s'}, %s'timeline': [{'at': '1s', "
             "'do': 'campaign', 'node': 'n1'}%s%s]}",
             *figure->topic ? ", " : "", figure->topic, figure->rules, figure->clients,
             *figure->timeline ? ", " : "", figure->timeline);
    ck_assert_msg(quoted_read(text_of(&plan), scenario, &error), "%s", error.text);
    text_close(&plan);
}

static struct value measure(const struct figure *figure)
{
    struct scenario scenario;
    struct metric_ref ref;
    struct run *run = run_new();
    read_plan(figure, &scenario);
    run_execute(run, &scenario, 1, NULL);
    const char *dot = strrchr(figure->metric, '.');
    const char *statistic = dot && statistic_known(dot + 1) ? dot + 1 : NULL;
    struct text name = {0};
    text_bytes(&name, figure->metric,
               statistic ? (size_t)(dot - figure->metric) : strlen(figure->metric));
    ck_assert_msg(metric_resolve(text_of(&name), &ref, NULL), "%s", figure->metric);
    struct samples samples = measure_samples(run->measures, &ref, 0);
    struct value value = sample_statistic(&samples, statistic);
    text_close(&name);
    run_free(run);
    scenario_close(&scenario);
    return value;
}

TEST_EACH(each_metric_of_partitions_has_the_value_that_can_be_worked_out, 0,
          sizeof figures / sizeof *figures)
{
    const struct figure *figure = &figures[_i];
    struct value got = measure(figure);
    ck_assert_msg(got.known == (figure->wanted >= 0), "%s, %s: %s", figure->name, figure->metric,
                  got.known ? "known" : "null");
    ck_assert_msg(!got.known || fabs(got.number - figure->wanted) < 1e-6,
                  "%s, %s: wanted %g, got %g", figure->name, figure->metric, figure->wanted,
                  got.number);
}

/* ---- a leader that runs, and is lost all the same ---- */

/* b1 leads the one partition; the fault begins at 20 s. */
static void read_apart(const char *rules, const char *transport, const char *fault,
                       struct scenario *scenario)
{
    struct text plan = {0};
    struct error error;
    text_add(&plan,
             "{'duration': '60s', 'cluster': {'nodes': ['b1', 'b2', 'b3', 'c1'], 'controllers': "
             "['c1']}, 'network': {'latency': '1ms'%s}, 'topics': [{'name': 'a', 'partitions': 1, "
             "'min_insync_replicas': 2}], 'elector': {'rules': '%s'}, 'clients': [{'produce': "
             "{'topic': 'a', 'every': '100ms', 'from': '5s'}}], 'timeline': [{'at': '20s', %s}]}",
             transport, rules, fault);
    ck_assert_msg(quoted_read(text_of(&plan), scenario, &error), "%s", error.text);
    text_close(&plan);
}

static const char *const transports[] = {"", ", 'transport': 'tcp'"};

static const struct silent {
    const char *fault;
    bool acknowledges; /* until it is replaced */
} silents[] = {
    {"'do': 'isolate', 'node': 'b1'", false},
    {"'do': 'partition', 'sides': [['b1'], ['b2', 'b3', 'c1']]", false},
    {"'do': 'cut', 'from': 'b1', 'to': ['b2', 'b3', 'c1']", false},
    {"'do': 'flap', 'node': 'b1', 'down': '15s', 'up': '1s'", false},
    {"'do': 'pause', 'node': 'b1'", false},
    {"'do': 'cut', 'from': 'b1', 'to': 'c1'", true},
    {"'do': 'loss', 'from': 'b1', 'to': 'c1', 'probability': 0.999999", true},
    {"'do': 'delay', 'from': 'b1', 'to': 'c1', 'add': '30s'", true},
    {"'do': 'heartbeat-stop', 'node': 'b1'", true},
};

TEST_EACH(a_failover_counts_from_the_fault_and_its_outage_from_the_last_acknowledgement, 0,
          4 * countof(silents))
{
    const struct silent *silent = &silents[_i / 4];
    struct scenario scenario;
    struct run *run = run_new();
    const struct partition_episode *episodes;
    read_apart(_i & 1 ? "fixed" : "kraft", transports[_i >> 1 & 1], silent->fault, &scenario);
    run_execute(run, &scenario, 1, NULL);
    ck_assert_uint_ge(measures_partitions(run->measures, &episodes), 2);
    const struct partition_episode *failover = &episodes[1];
    ck_assert_msg(failover->begin_ns == 20 * NS_PER_S, "%s", silent->fault);
    ck_assert_uint_eq(failover->leader, 2);
    ck_assert_uint_eq(failover->stopped_ns,
                      silent->acknowledges ? failover->elected_ns : failover->begin_ns);
    ck_assert_double_ge(run_metric(run, "partition.unavailable_ms"),
                        value_ms(failover->end_ns - failover->stopped_ns).number);
    ck_assert_double_gt(run_metric(run, "partition.unavailable_ms"), 0);
    run_free(run);
    scenario_close(&scenario);
}

static const struct kept {
    const char *fault;
    double least_ms, most_ms;
    bool of_follower;
} kepts[] = {
    {"'do': 'isolate', 'node': 'b1', 'for': '3s'", 3000, 3000, false},
    {"'do': 'disk-stall', 'node': 'b1', 'for': '12s'", 12000, 12000, false},
    {"'do': 'disk-stall', 'node': ['b1', 'c1']}, {'at': '25s', 'do': 'heal', 'node': 'b1'", 5000,
     5000, false},
    {"'do': 'cut', 'from': 'b1', 'to': ['b2', 'b3'], 'both': true, 'for': '25s'", 25000, 25000,
     false},
    {"'do': 'cut', 'from': 'b2', 'to': 'b3', 'both': true", 0, 0, false},
    {"'do': 'cut', 'from': 'b1', 'to': 'c1', 'for': '3s'", 0, 0, false},
    /* Until the follower's session has ended. */
    {"'do': 'crash', 'node': 'b2'", 7000, 10200, true},
    {"'do': 'cut', 'from': 'b1', 'to': 'b2', 'for': '3s'", 3000, 3000, true},
};

TEST_EACH(a_leader_that_stays_is_stuck_while_it_cannot_acknowledge, 0, 2 * countof(kepts))
{
    const struct kept *kept = &kepts[_i / 2];
    struct scenario scenario;
    struct run *run = run_new();
    const struct partition_episode *episodes;
    read_apart("kraft", transports[_i & 1], kept->fault, &scenario);
    run_execute(run, &scenario, 1, NULL);
    double ms = run_metric(run, "partition.longest_outage_ms");
    bool stuck = ms > 0 && !kept->of_follower;
    ck_assert_uint_eq(measures_partitions(run->measures, &episodes), stuck ? 2 : 1);
    ck_assert_double_eq(run_metric(run, "partition.longest_stuck_ms"), stuck ? ms : 0);
    ck_assert_msg(ms >= kept->least_ms && ms <= kept->most_ms, "%s: %g", kept->fault, ms);
    ck_assert_double_eq(run_metric(run, "partition.unavailable_ms"), kept->of_follower ? 0 : ms);
    run_free(run);
    scenario_close(&scenario);
}

/* ---- gaps, which are judged by state, against what producers were told ---- */

/* Fails if a record was both sent and acknowledged within a gap. A replaced leader may go on for a
 * moment, and a record from before the latest fault may have reached the replica that it hit. */
static void check_ack(void *state, const struct cluster_state *cluster, const struct record *record)
{
    const struct partition_gap *gaps;
    size_t count = measures_partition_gaps(((struct run *)state)->measures, &gaps);
    const struct produced *produced = produced_at(brokers_of(cluster), record->value);
    if (count > 0 && produced->first_ns <= cluster->deeds[cluster->deed_count - 1].began_ns)
        return;
    for (size_t i = 0; i < count; i++)
        if (gaps[i].partition == record->index && gaps[i].to_ns == NS_MAX &&
            produced->first_ns > gaps[i].since_ns + NS_PER_S)
            ck_abort_msg("partition %u acknowledged at %s in a gap since %s", gaps[i].partition,
                         short_at(record->at_ns).text, short_at(gaps[i].from_ns).text);
}

static void watch_acks(void *context, const struct cluster_state *cluster)
{
    cluster_subscribe(cluster, KINDS(RECORD_ACKED),
                      (struct subscription){.observe = check_ack, .state = context});
}

TEST_EACH(no_record_is_acknowledged_in_a_gap_under_random_faults, 1, 21)
{
    struct scenario scenario;
    struct error error;
    struct run *run = run_new();
    ck_assert_msg(
        quoted_read("{'duration': '120s', 'cluster': {'nodes': 7, 'controllers': 3}, 'network': "
                    "{'latency': '1ms'}, 'topics': [{'name': 'a', 'partitions': 4, "
                    "'min_insync_replicas': 2}], 'elector': {'rules': 'kraft'}, 'clients': "
                    "[{'produce': {'topic': 'a', 'every': '100ms'}}], 'chaos': ["
                    "{'every': {'exponential': '25s'}, 'do': 'crash', 'node': 'random', 'for': "
                    "{'uniform': ['1s', '15s']}}, "
                    "{'every': {'exponential': '25s'}, 'do': 'isolate', 'node': 'random', 'for': "
                    "{'uniform': ['1s', '15s']}}, "
                    "{'every': {'exponential': '25s'}, 'do': 'pause', 'node': 'random', 'for': "
                    "{'uniform': ['1s', '15s']}}, "
                    "{'every': {'exponential': '25s'}, 'do': 'disk-stall', 'node': 'random', "
                    "'for': '5s'}]}",
                    &scenario, &error),
        "%s", error.text);
    run_execute(run, &scenario, (uint64_t)_i,
                &(struct run_options){.subscribe = watch_acks, .context = run});
    ck_assert_double_gt(run_metric(run, "partition.longest_outage_ms"), 0);
    ck_assert_double_gt(run_metric(run, "produce.acked"), 0);
    run_free(run);
    scenario_close(&scenario);
}
