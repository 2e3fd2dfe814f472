/* What can be compared between two scenarios: their load, the criteria, and changed settings. */
#include <stdlib.h>

#include "sim/study/sides/clients.h"
#include "tests/unit/made_runs.h"
#include "tests/unit/unit.h"

/* ---- clients ---- */

#define CLIENTS(list) "clients=[" list "]"
#define WRITES(keys) "{'propose': {'every': " keys "}}"
#define READS(keys) "{'read': {'every': " keys "}}"
#define PRODUCES(topic, keys) "{'produce': {'topic': '" topic "', 'every': " keys "}}"
#define TOPICS(one, other)                                                                         \
    "topics=[{'name': '" one "', 'partitions': 2}, {'name': '" other "', 'partitions': 2}];"

enum less { NEITHER, B_ONLY, BOTH };

/* clang-format off */
static const struct {
    const char *a, *b;
    enum less less; /* the sides that lack some of the other's load */
    bool kafka;
} loads[] = {
    {CLIENTS(WRITES("'1s'")), CLIENTS(WRITES("'1s'")), .less = NEITHER},
    {CLIENTS(WRITES("'1s'")), CLIENTS(""), .less = B_ONLY},
    {CLIENTS(WRITES("'1s'")), CLIENTS(WRITES("'1001ms'")), .less = B_ONLY},
    {CLIENTS(WRITES("'1s'")), CLIENTS(WRITES("{'uniform': ['100ms', '1500ms']}")), .less = BOTH},
    {CLIENTS(WRITES("'1s'")), CLIENTS(WRITES("'1s', 'from': '1s'")), .less = B_ONLY},
    {CLIENTS(WRITES("'1s'")), CLIENTS(WRITES("'1s', 'until': '9s'")), .less = B_ONLY},
    {CLIENTS(WRITES("'1s', 'size': '1kB'")), CLIENTS(WRITES("'1s'")), .less = B_ONLY},
    {CLIENTS(WRITES("'1s'")), CLIENTS(WRITES("'1s', 'one_at_a_time': true")), .less = B_ONLY},
    {CLIENTS(WRITES("'1s'")), CLIENTS(READS("'1s'")), .less = BOTH},
    {CLIENTS(READS("'1s'")), CLIENTS(READS("'1s'")), .less = NEITHER},
    {CLIENTS(READS("'1s'")), CLIENTS(READS("'2s'")), .less = B_ONLY},
    {CLIENTS(READS("'1s'")), CLIENTS(READS("'1s', 'from': '1s'")), .less = B_ONLY},
    {CLIENTS(READS("'1s'")), CLIENTS(READS("'1s', 'until': '9s'")), .less = B_ONLY},
    {CLIENTS(READS("'1s', 'consistency': 'linearizable'")),
     CLIENTS(READS("'1s', 'consistency': 'eventual'")), .less = B_ONLY},
    {CLIENTS(WRITES("'1s'") "," WRITES("'1s'")), CLIENTS(WRITES("'1s'")), .less = B_ONLY},
    {CLIENTS(WRITES("'2s'") "," WRITES("'1s'")), CLIENTS(WRITES("'1s'") "," WRITES("'2s'")),
     .less = NEITHER},
    {TOPICS("a", "b") CLIENTS(PRODUCES("a", "'1s'")),
     TOPICS("a", "b") CLIENTS(PRODUCES("b", "'1s'")), BOTH, .kafka = true},
    {TOPICS("a", "b") CLIENTS(PRODUCES("a", "'1s'")),
     TOPICS("b", "a") CLIENTS(PRODUCES("a", "'1s'")), NEITHER, .kafka = true},
    {TOPICS("a", "b") CLIENTS(PRODUCES("a", "'1s'")),
     TOPICS("c", "b") CLIENTS(PRODUCES("c", "'1s'")), NEITHER, .kafka = true},
    {TOPICS("a", "b") CLIENTS(PRODUCES("a", "'1s'")),
     TOPICS("b", "c") CLIENTS(PRODUCES("b", "'1s'")), BOTH, .kafka = true},
};
/* clang-format on */

TEST_EACH(the_load_is_less_unless_each_client_is_matched_by_one_as_busy, 0, countof(loads))
{
    struct scenario a, b;
    made_scenario(&a, loads[_i].kafka, loads[_i].a);
    made_scenario(&b, loads[_i].kafka, loads[_i].b);
    ck_assert_int_eq(has_less_load(&a, &b), loads[_i].less != NEITHER);
    ck_assert_int_eq(has_less_load(&b, &a), loads[_i].less == BOTH);
    scenario_close(&a);
    scenario_close(&b);
}

#define PLAIN PRODUCES("a", "'1s', 'acks': 'all'")
/* A has the client PLAIN. B has one of these, and then PLAIN. */
static const char *const decoys[] = {
    PRODUCES("b", "'1s', 'acks': 'all'"),
    PRODUCES("a", "'2s', 'acks': 'all'"),
    PRODUCES("a", "'1s', 'acks': 1"),
    PRODUCES("a", "'1s', 'acks': 'all', 'from': '1s'"),
    PRODUCES("a", "'1s', 'acks': 'all', 'until': '9s'"),
    PRODUCES("a", "'1s', 'acks': 'all', 'size': '1kB'"),
    "{'at': 'n1', 'produce': {'topic': 'a', 'every': '1s', 'acks': 'all'}}",
    "{'consume': {'topic': 'a', 'group': 'g'}}",
};

TEST_EACH(a_client_is_matched_with_the_most_similar_one, 0, countof(decoys))
{
    struct scenario a, b;
    made_scenario(&a, true, TOPICS("a", "b") CLIENTS(PLAIN));
    made_scenario(&b, true, str(TOPICS("a", "b") CLIENTS("%s," PLAIN), decoys[_i]));
    uint32_t *in_b = match_clients_across_scenarios(&a, &b);
    uint32_t *in_a = match_clients_across_scenarios(&b, &a);
    ck_assert(in_b[0] == 1 && in_a[0] == NO_PARTNER && in_a[1] == 0);
    free(in_a);
    free(in_b);
    scenario_close(&a);
    scenario_close(&b);
}

/* ---- criteria: the table under "The criteria" in reports/methods.md ---- */

#define TIMEOUT(ms) "cluster.raft={'election_timeout': ['" #ms "ms', '9s'], 'heartbeat': '10ms'}"
#define NO_ACKS "clients[0].produce.acks=0"
#define CONSUMER CLIENTS(PLAIN ", {'consume': {'topic': 'a', 'group': 'g'}}")
#define NOT_COMPARED (-1)
/* clang-format off */
static const struct {
    const char *metric;
    double least_ms; /* the smallest change that counts */
    struct made_sides sides;
} criteria[] = {
    {"failover[crash].total_ms", 10, {.a = TIMEOUT(5000), .b = TIMEOUT(5000)}},
    {"failover[crash].total_ms", 5, {.a = TIMEOUT(500)}},
    {"failover[crash].total_ms", 5, {.b = TIMEOUT(500)}},
    {"failover[crash].total_ms", 1, {.b = TIMEOUT(50)}},
    {"failover[crash].convergence_ms", 100, {0}},
    {"snapshots.catch_up_ms", 100, {0}},
    {"outage.longest_ms", 100, {0}},
    {"startup.total_ms", NOT_COMPARED, {0}},
    {"partition.unavailable_ms", NOT_COMPARED, {0}},
    {"partition.unavailable_ms", 20, {.kafka = true}},
    {"partition.unavailable_ms", 20, {.kafka = true, .a = "cluster.nodes=5"}},
    {"partition.unavailable_ms", NOT_COMPARED, {.kafka = true, .b = "cluster.nodes=5"}},
    {"partition.unavailable_ms", NOT_COMPARED, {.kafka = true, .b = "topics[0].partitions=3"}},
    {"partition.longest_outage_ms", 100, {.kafka = true, .b = "topics[0].partitions=3"}},
    {"produce.stall_ms", 100, {.kafka = true}},
    {"produce.stall_ms", NOT_COMPARED, {.kafka = true, .b = "topics[0].partitions=3"}},
    {"produce.stall_ms", 100, {.kafka = true, .b = CONSUMER}},
    {"client.wait_ms", NOT_COMPARED, {.kafka = true, .b = CONSUMER}},
    {"client.wait_ms", 100, {.kafka = true, .a = CONSUMER, .b = CONSUMER}},
    {"client.wait_ms", 100, {.kafka = true, .b = "topics[0].partitions=3"}},
    {"client.wait_ms", NOT_COMPARED, {.kafka = true, .b = NO_ACKS}},
    {"client.wait_ms", NOT_COMPARED, {.kafka = true, .a = NO_ACKS}},
    {"client.wait_ms", 100, {.kafka = true, .a = NO_ACKS, .b = NO_ACKS}},
    {"client.wait_ms", 100,
     {.kafka = true, .a = CLIENTS(PLAIN "," PLAIN), .b = CLIENTS(PLAIN "," PLAIN) ";" NO_ACKS}},
    {"client.failed_share", NOT_COMPARED, {.kafka = true, .b = NO_ACKS}},
};
/* clang-format on */

static double least_ms_of(const struct criteria *chosen, struct runs *runs, const char *metric)
{
    for (const struct chosen_criterion *one = chosen->items; one < chosen->items + chosen->count;
         one++)
        if (one->metric == runs_ask(runs, metric))
            return criteria_tolerance(chosen, one, runs, 0).least_ms;
    return NOT_COMPARED;
}

TEST_EACH(a_criterion_applies_if_both_scenarios_measure_it_alike, 0, countof(criteria))
{
    struct made_runs *made =
        made_runs_new((struct made_group[MADE_GROUPS]){{0}}, criteria[_i].sides, NULL);
    struct criteria chosen = {0};
    criteria_add_defaults(&chosen, made->runs, (struct leading_causes){.raft = CAUSE_CRASH});
    ck_assert_double_eq_tol(least_ms_of(&chosen, made->runs, criteria[_i].metric),
                            criteria[_i].least_ms, 1e-9);
    made_runs_free(made);
}

static const struct {
    const char *metric;
    double usual_ms, tolerance, least_ms;
} relevant[] = {{"client.wait_ms", 1000, .05, 100},
                {"client.wait_ms", 4000, .05, 200},
                {"failover.total_ms", 4000, 0, 40}};

TEST_EACH(a_change_must_exceed_the_minimum_one_percent_and_the_tolerance, 0, countof(relevant))
{
    ck_assert_double_eq_tol(smallest_relevant_change_ms(relevant[_i].metric, relevant[_i].usual_ms,
                                                        relevant[_i].tolerance),
                            relevant[_i].least_ms, 1e-9);
}

/* ---- real runs ---- */

#define CALM "timeline=[];"
#define TWO_FAULTS(first, second)                                                                  \
    "duration=20s;timeline=[{'at': '4s', " first "}, {'at': '12s', " second "}]"
#define CRASH "'do': 'crash', 'node': 'leader', 'for': '5s'"
#define PAUSE "'do': 'pause', 'node': 'leader', 'for': '5s'"
#define TRANSFER "'do': 'transfer', 'to': 'follower'"

static struct runs *run_both(struct scenario scenarios[2], struct made_sides sides)
{
    made_scenario(&scenarios[0], sides.kafka, sides.a);
    made_scenario(&scenarios[1], sides.kafka, sides.b);
    struct runs *runs = runs_new_of(&scenarios[0], 1, 4);
    runs_add_side(runs, &scenarios[1]);
    runs_execute(runs, 1, "seeds");
    return runs;
}

static void close_both(struct runs *runs, struct scenario scenarios[2])
{
    runs_free(runs);
    scenario_close(&scenarios[0]);
    scenario_close(&scenarios[1]);
}

/* clang-format off */
static const struct {
    const char *metric;
    double least_ms;
    struct made_sides sides;
} causes[] = {
    {"startup.total_ms", 100, {.a = CALM, .b = CALM}},
    {"failover[crash].total_ms", NOT_COMPARED, {.a = CALM}},
    {"failover[crash].total_ms", 10, {0}},
    {"failover[crash].outage_ms", NOT_COMPARED, {0}},
    {"failover[pause].total_ms", NOT_COMPARED, {.b = TWO_FAULTS(CRASH, PAUSE)}},
    {"failover[pause].total_ms", 10,
     {.a = TWO_FAULTS(TRANSFER, PAUSE), .b = TWO_FAULTS(TRANSFER, PAUSE)}},
    {"failover[transfer].total_ms", 100,
     {.a = TWO_FAULTS(TRANSFER, PAUSE), .b = TWO_FAULTS(TRANSFER, PAUSE)}},
};
/* clang-format on */

TEST_EACH(the_slowest_cause_of_a_leads_and_others_count_if_both_have_them, 0, countof(causes))
{
    struct scenario scenarios[2];
    struct criteria chosen = {0};
    struct runs *runs = run_both(scenarios, causes[_i].sides);
    criteria_add_defaults(&chosen, runs, leading_causes_of(runs->sides));
    ck_assert_double_eq_tol(least_ms_of(&chosen, runs, causes[_i].metric), causes[_i].least_ms,
                            1e-9);
    close_both(runs, scenarios);
}

#define LONGER "cluster.raft.election_timeout=['2s', '4s']"
#define GIVE_UP(time) "clients[0].produce.give_up=" time
/* clang-format off */
static const struct {
    const char *name;
    struct made_sides sides;
    const char *says;
} settings[] = {
    {"nothing changes", {0}, ""},
    {"only the spelling does", {.b = "cluster.raft.heartbeat=0.1s"}, ""},
    {"a timeout, with a failover", {.b = LONGER}, ""},
    {"a timeout, without one", {.a = CALM, .b = CALM LONGER},
     "no run exercised cluster.raft.election_timeout. To test that, the scenario needs a crash of "
     "the leader"},
    {"an idle setting beside one that matters", {.b = LONGER ";cluster.raft.quorum_timeout=60s"},
     "no run exercised cluster.raft.quorum_timeout."},
    {"give_up at twice the elector's timeout",
     {.kafka = true, .a = CALM, .b = CALM GIVE_UP("6s")}, ""},
    {"below it", {.kafka = true, .a = CALM, .b = CALM GIVE_UP("5999ms")},
     "no run exercised clients[0].produce.give_up. To test that, the scenario needs a crash of a "
     "broker"},
    {"below it, but as before",
     {.kafka = true, .a = CALM GIVE_UP("5s"), .b = CALM GIVE_UP("5s")}, ""},
    {"below it, with acks=0",
     {.kafka = true, .a = CALM NO_ACKS, .b = CALM NO_ACKS ";" GIVE_UP("5s")}, ""},
    {"below it, and a broker crashes", {.kafka = true, .b = GIVE_UP("5s")}, ""},
};
/* clang-format on */

TEST_EACH(a_changed_setting_is_untested_if_no_run_depends_on_it, 0, countof(settings))
{
    struct scenario scenarios[2];
    struct runs *runs = run_both(scenarios, settings[_i].sides);
    struct differences untested = find_untested_settings(runs, 0, 1);
    assert_contains(settings[_i].name, describe_untested_settings(&untested), settings[_i].says);
    assert_contains(settings[_i].name, describe_settings_no_fault_tests(&untested),
                    untested.count ? "no standard fault exercises " : "");
    differences_close(&untested);
    close_both(runs, scenarios);
}
