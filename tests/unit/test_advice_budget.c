/* Tests how the search for advice spends its budget, and what it concludes when that runs out. */
#include <string.h>

#include "sim/explain/watch.h"
#include "tests/unit/advised.h"
#include "tests/unit/unit.h"

#define ETCD "'duration': '20s', " PRESET("etcd-3.5", "")

/* clang-format off */

/* A wiped broker is still copying when its partner stops. The budget covers about twelve runs. */
#define REBUILD \
    "'duration': '150s', 'cluster': {'nodes': 7, 'controllers': 3, 'raft': {'preset': " \
    "'kraft-3.9'}}, 'network': {'transport': 'tcp', 'interfaces': [{'bandwidth': '16Mbit/s'}]}, " \
    "'topics': [{'name': 't', 'partitions': 4, 'replication_factor': 2}], " \
    "'clients': [{'produce': {'topic': 't', 'every': '100ms', 'size': '80kB'}}]" \
    TIMELINE(AT("90s", "wipe", "n1") AND FOR("105s", "stop", "n2", "30s"))

/* clang-format on */

TEST(a_long_run_gets_its_cause_and_the_fixes_that_concern_its_subject)
{
    struct advised *it = advised_run(REBUILD);
    struct advice advice;
    advice_find(&it->explain, &advice);
    ck_assert_msg(advice.untried, "the budget must be too small for all fixes");
    assert_says("the table", advised_table(&advice),
                "[cause: Without ... [cause: Without ... topics[0].replication_factor=3");
    assert_says("no run is spent on the controllers", strs_join(advice.unhelpful, " "),
                "!election timeout");
    advice_close(&advice);
    advised_free(it);
}
END_TEST

/* The routines start after the reader, and so exceed their limit on events. */
TEST(a_change_whose_cost_is_unknown_says_so)
{
    struct advised *it = advised_run(
        "'duration': '100000s', 'until': {'recovered': '5s'}, 'expect': {'terms.begun': '<= 1'}, "
        "'clients': [{'read': {'every': '1s', 'from': '99000s'}}], " PRESET("etcd-3.4", "")
            TIMELINE(FOR("8s", "isolate", "follower", "8s")));
    struct advice advice;
    advice_find(&it->explain, &advice);
    assert_says("the table", advised_table(&advice), "Turn pre-vote on ... did not finish");
    advice_close(&advice);
    advised_free(it);
}
END_TEST

TEST(more_seeds_allow_more_reruns_of_any_length)
{
    ck_assert_uint_eq(least_reruns(1), 12);
    ck_assert_uint_eq(least_reruns(20), 12);
    ck_assert_uint_eq(least_reruns(100), 60);
    ck_assert_uint_eq(least_reruns(1000), 600);
    ck_assert_uint_ge(least_reruns(UINT64_MAX), 600);
}
END_TEST

static const char *const baselines[] = {
    ETCD THEN(AT("1s", "crash", "leader")),
    KAFKA(5, REPLICAS(2, 1)) PRODUCER("") TIMELINE(FOR("5s", "stop", "n1", "5s")),
    ETCD THEN(CRASH("'n2', 'n3'") AND AT("5s", "remove-node", "n3")),
};

TEST_EACH(the_explained_run_equals_its_rerun, 0, countof(baselines))
{
    struct advised *it = advised_run(baselines[_i]);
    struct trials trials = {&it->scenario, goal_of(it->run), it->run->seed, .jobs = 1};
    struct trial_variant adopted = {0}, rerun = {0};
    trials_adopt_run(&trials, &adopted, it->run, &it->watch->observed);
    trials_run(&trials, &rerun, 1);
    const struct score *a = adopted.scores, *b = rerun.scores;
    ck_assert(a->hash == b->hash && a->harms == b->harms && a->events == b->events);
    ck_assert_mem_eq(a->figures, b->figures, sizeof a->figures);
    ck_assert_mem_eq(&a->seen, &b->seen, sizeof a->seen);
    advised_free(it);
}
END_TEST

#define ZONES(more)                                                                                \
    "'duration': '60s', 'cluster': {'nodes': 3, 'zones': {'a': ['n1', 'n2'], 'b': ['n3']}, "       \
    "'raft': {'preset': 'etcd-3.5'}" more "}"
#define TWO_ZONES ZONES("")

static const struct {
    const char *claim, *scenario;
    uint64_t event_limit;
    bool is_undecided;
} checks[] = {
    {"a limit that stops the checks", TWO_ZONES, 10, true},
    {"a limit that does not", TWO_ZONES, 1000000, false},
    {"the scenario's own limit does not apply", TWO_ZONES ", 'max_events': 100", 1000000, false},
    {"a late node is awaited", ZONES(", 'overrides': {'n3': {'start': '55s'}}"), 1000000, false},
    {"so is a late reader", TWO_ZONES ", 'clients': [{'read': {'every': '1s', 'from': '55s'}}]",
     1000000, false},
    {"the scenario's checks do not apply",
     TWO_ZONES ", 'windows': {'late': ['8s', '10s']}, "
               "'sweep': {'expect': {'availability.mean@late': '>= 50%'}}",
     1000000, false},
};

TEST_EACH(a_check_that_gives_no_result_says_so, 0, countof(checks))
{
    struct advised *it = advised_run(checks[_i].scenario);
    const struct trials trials = {&it->scenario, .goal.harm = HARM_COUNT, .seed = 1, .jobs = 1,
                                  .event_limit = checks[_i].event_limit};
    struct advice advice = {.scenario = it->scenario, .trials = trials};
    struct row setting = {.kind = ROW_CHANGE};
    note_routine_costs(&advice, &setting, &it->scenario);
    ck_assert_uint_eq(setting.note_count, 0);
    ck_assert_msg(advice.trials.check_undecided == checks[_i].is_undecided, "%s", checks[_i].claim);

    struct score score = {0};
    struct fix layout = {.variant.scores = &score};
    fix_set(&layout, "cluster.nodes=5");
    advice.trials = trials;
    find_fatal_zone(&advice.trials, it->run, &layout);
    ck_assert_msg(advice.trials.check_undecided == checks[_i].is_undecided, "%s", checks[_i].claim);
    advised_free(it);
}
END_TEST
