/* Tests the decisions that compare runs: which failures are the same, how harms rank, and which
 * outages a scenario with longer timeouts hides. */
#include <stdio.h>
#include <string.h>

#include "sim/observe/run/failure.h"
#include "tests/unit/decision.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

/* Numbers differ from run to run, but a source location identifies an assertion. */
static const struct {
    const char *message, *key;
} messages[] = {
    {"index 17 is beyond 5", "index N is beyond N"},
    {"bad pointer 0x7f3a", "bad pointer N"},
    {"peer 8e9e05c5 left", "peer N left"},
    {"a dead face", "a dead face"},
    {"sha256 of 12monkeys", "shaN of Nmonkeys"},
    {"panic at log.rs:104 with 3", "panic at log.rs:104 with N"},
    {"at /home/me/src/log.c:7", "at src/log.c:7"},
    {"failed (raft.go:12)", "failed (raft.go:12)"},
    {"in line 7 of 9", "in line 7 of N"},
    {"dial host.net:2380", "dial host.net:N"},
};

static struct run_failure library_failure(const char *message)
{
    struct judge judge = {.broken = true, .rule = LIBRARY_FAILED, .what_from = strlen("n1 ")};
    snprintf(judge.detail, sizeof judge.detail, "n1 %s", message);
    return failure_of_rule(&judge);
}

TEST_EACH(a_librarys_failure_is_identified_by_its_message_without_numbers, 0, countof(messages))
{
    const struct run_failure failure = library_failure(messages[_i].message);
    ck_assert_str_eq(failure.key, messages[_i].key);
    ck_assert(failure.library);
    for (int i = 0; i < (int)countof(messages); i++) {
        const struct run_failure other = library_failure(messages[i].message);
        ck_assert_int_eq(failure_equals(&failure, &other), i == _i);
    }
}

/* long-outage lasted 10 s in each row. */
static const struct {
    const char *harms;
    uint64_t stalled_s, behind_s;
    const char *ranked;
} ranks[] = {
    {"apply-stalled long-outage", 9, 0, "long-outage apply-stalled"},
    {"apply-stalled long-outage", 10, 0, "apply-stalled long-outage"},
    {"apply-stalled followers-behind long-outage", 11, 9,
     "apply-stalled long-outage followers-behind"},
    {"data-lost followers-behind long-outage", 1, 9, "data-lost long-outage followers-behind"},
    {"followers-behind long-outage backlog", 1, 0, "followers-behind long-outage backlog"},
    {"backlog apply-stalled", 9, 0, "apply-stalled backlog"},
};

TEST_EACH(a_long_outage_outranks_only_a_shorter_stall_or_lag, 0, countof(ranks))
{
    const struct harm_sign signs[HARM_COUNT] = {
        [HARM_long_outage].cost_ns = 10 * NS_PER_S,
        [HARM_apply_stalled].cost_ns = ranks[_i].stalled_s * NS_PER_S,
        [HARM_followers_behind].cost_ns = ranks[_i].behind_s * NS_PER_S};
    const char *ranked = ranks[_i].ranked;
    uint32_t harms = harms_read(ranks[_i].harms);
    ck_assert_str_eq(harms_text(harms, harms_ranked_below_long_outage(harms, signs)), ranked);
    ck_assert_str_eq(harms_text(harms, harms_parse_below_long_outage(ranked)), ranked);
}

static const struct {
    const char *scenario;
    uint64_t ms;
} ordinary[] = {{ETCD("1s"), 5700},
                {KAFKA("1s"), 15000},
                {CLUSTER("1s", 3, "'election_timeout': ['9s', '21s'], 'heartbeat': '1s'"), 60000},
                {KAFKA_WITH("1s", "'partitions': 1", "'rules': 'kraft', 'timeout': '55s'"), 60000}};

TEST_EACH(an_ordinary_failover_is_three_timeouts_and_a_session_up_to_a_minute, 0, countof(ordinary))
{
    struct stage stage;
    stage_open(&stage, ordinary[_i].scenario);
    ck_assert_uint_eq(scenario_ordinary_failover_max_ns(&stage.scenario),
                      ordinary[_i].ms * NS_PER_MS);
    stage_close(&stage);
}

/* clang-format off */

#define PATIENT(items) \
    CLUSTER("20s", 3, "'election_timeout': ['10s', '20s'], 'heartbeat': '100ms'") LED(items)
#define STALL(at, length) \
    THEN(at, "disk-stall", ON("all") FOR(length)) THEN(at, "propose", ON("n1"))

/* The yardstick has election timeouts of 300 to 600 ms. The figures are in tenths of a second. */
static const struct {
    const char *scenario;
    uint64_t count, total, longest, within_duration;
} stalls[] = {
    {PATIENT(""), 0, 0, 0, 0},
    {PATIENT(STALL("5s", "250ms")), 0, 0, 0, 0},
    {PATIENT(STALL("5s", "450ms")), 1, 4, 4, 4},
    {PATIENT(STALL("5s", "830ms") STALL("9s", "530ms")), 2, 13, 8, 13},
    {PATIENT(STALL("19.75s", "850ms")), 1, 8, 8, 2},
    /* The run reports this outage itself. */
    {PATIENT(STALL("5s", "3s")), 0, 0, 0, 0},
};

/* clang-format on */

TEST_EACH(a_stall_is_hidden_if_only_the_yardstick_counts_it, 0, countof(stalls))
{
    const uint64_t tenth_ns = 100 * NS_PER_MS;
    struct stage stage, yardstick;
    stage_open(&stage, stalls[_i].scenario);
    stage_open(&yardstick,
               CLUSTER("20s", 3, "'election_timeout': ['300ms', '600ms'], 'heartbeat': '100ms'"));
    run_execute(stage.run, &stage.scenario, 1,
                &(struct run_options){.yardstick = &yardstick.scenario});
    const struct hidden_outages *hidden = &stage.run->yardstick.hidden;
    ck_assert_uint_eq(hidden->count, stalls[_i].count);
    ck_assert_uint_eq(hidden->total_ns / tenth_ns, stalls[_i].total);
    ck_assert_uint_eq(hidden->longest_ns / tenth_ns, stalls[_i].longest);
    ck_assert_uint_eq(hidden->within_duration_ns / tenth_ns, stalls[_i].within_duration);
    stage_close(&stage);
    stage_close(&yardstick);
}

static const struct {
    const char *metric;
    double without, with;
} corrections[] = {
    {"outage.count", 1, 3},           {"outage.total_ms", 100, 3100}, {"leaderless_ms", 100, 3100},
    {"outage.longest_ms", 100, 2000}, {"failover_ms", 100, 2000},     {"failover_ms", 2500, 2500},
    {"leaderless_share", 0.25, 0.5},  {"availability", 0.75, 0.5},    {"leader_changes", 1, 1}};

TEST_EACH(hidden_outages_count_in_the_metrics_of_outages, 0, countof(corrections))
{
    const struct hidden_outages hidden = {.count = 2,
                                          .total_ns = 3 * NS_PER_S,
                                          .longest_ns = 2 * NS_PER_S,
                                          .within_duration_ns = NS_PER_S};
    ck_assert_double_eq(
        with_hidden_outages(&hidden, corrections[_i].metric, corrections[_i].without, 4 * NS_PER_S),
        corrections[_i].with);
}
