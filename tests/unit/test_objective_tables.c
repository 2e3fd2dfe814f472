/* Tests how values are compared with checks and objectives, and which of those are refused. The
 * right answers come from docs/objectives.md, docs/scenario.md and docs/ci.md. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/observe/run/expectation.h"
#include "sim/observe/run/objective.h"
#include "sim/study/sides/runs.h"
#include "tests/unit/decision.h"
#include "tests/unit/rig.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

/* Whether a bound of 5 holds for 4, 5, 6 and null. */
static const struct {
    enum bound_op op;
    const char *holds;
} bounds[] = {{BOUND_LE, "yynn"}, {BOUND_LT, "ynnn"}, {BOUND_GE, "nyyn"},  {BOUND_GT, "nnyn"},
              {BOUND_EQ, "nynn"}, {BOUND_NE, "ynyn"}, {BOUND_NULL, "nnny"}};

TEST_EACH(a_bound_holds_on_its_own_side_and_only_null_equals_null, 0, countof(bounds))
{
    const struct bound bound = {.op = bounds[_i].op, .number = 5};
    const struct value values[] = {value_of(4), value_of(5), value_of(6), {0}};
    for (size_t i = 0; i < countof(values); i++)
        ck_assert_int_eq(bound_holds(&bound, values[i]) ? 'y' : 'n', bounds[_i].holds[i]);
}

/* clang-format off */

#define WAIT(statistic, limit) "'client.wait_ms" statistic "': '" limit "'"

/* `runs` has a word per run: a value, ">VALUE" for a lower bound, "never" for a time that never
 * ended, "cut" for a run that was stopped early, "old" for one that was stored without the
 * objective, "unfired" for a value of 1 without the random fault, and "-" for no value. "71x"
 * before a word repeats it. The first run has seed 1. */
static const struct {
    const char *objective, *runs, *answer;
    int status;
    uint32_t worst_seed; /* 0 if not checked */
    bool needs_seeds;
} batches[] = {
    /* Without a statistic, every value must be within the limit. */
    {WAIT("", "<= 100ms"), "10 100 20", "met 100 ms", 0, 2, false},
    {WAIT("", "<= 100ms"), "10 101 101", "missed 101 ms", 1, 2, false},
    {WAIT("", "< 100ms"), "10 100 20", "missed 100 ms", 1, 2, false},
    {WAIT("", ">= 10ms"), "20 10 10 30", "met 10 ms", 0, 2, false},
    {WAIT("", "> 10ms"), "20 30 10", "missed 10 ms", 1, 3, false},
    {WAIT("", "== 10ms"), "10 10", "met 10 ms", 0, 0, false},
    {WAIT("", "== 10ms"), "10 9 10", "missed 9 ms", 1, 2, false},
    {WAIT("", "== 10ms"), "10 10 11", "missed 11 ms", 1, 3, false},
    {WAIT("", "!= 10ms"), "9 10 11", "missed 10 ms", 1, 0, false},
    {"'client.wait_ms': ['>= 10ms', '<= 20ms']", "10 21", "met 10 ms; missed 21 ms", 1, 0, false},
    {WAIT(".mean", "<= 20ms"), "10 30", "met 20 ms", 0, 0, false},
    {WAIT(".mean", "<= 20ms"), "10 32", "missed 21 ms", 1, 0, false},
    /* Rounding must not make a miss look like the limit. */
    {WAIT("", "<= 5s"), "5004", "missed 5004 ms", 1, 0, false},
    {WAIT("", "<= 5s"), "5100", "missed 5.1 s", 1, 0, false},
    {WAIT("", "<= 5s"), "999", "met 999 ms", 0, 0, false},
    {"'availability': '>= 99%'", "0.995 0.985", "missed 98.5 %", 1, 2, false},
    /* Times that have not ended. */
    {WAIT("", "<= 100ms"), "10 >100", "undecided at least 100 ms (it had not ended)", 6, 0, false},
    {WAIT("", "<= 100ms"), "10 >101", "missed at least 101 ms", 1, 2, false},
    {WAIT("", ">= 10ms"), ">10", "met at least 10 ms", 0, 0, false},
    {"'failover_ms': '<= 1h'", "10 never 10", "missed never ended", 1, 2, false},
    {"'partition.total_ms': '<= 1h'", "10 10 never", "missed never ended", 1, 3, false},
    /* A p95 needs 72 runs: 0.95^72 is just below 2.5 %. */
    {WAIT(".p95", "<= 100ms"), "71x10", "undecided 10 ms (needs 72 runs)", 6, 0, false},
    {WAIT(".p95", "<= 100ms"), "72x10", "met 10 ms", 0, 0, false},
    {"'failover_ms.p95': '<= 100ms'",
     "50x10 50x-",
     "undecided 10 ms (needs 144 runs)",
     6, 0, false},
    {WAIT(".p95", "<= 100ms"), "399x10 200", "met 10 ms", 0, 0, false},
    {WAIT(".p95", "<= 100ms"), "96x10 4x200", "met 10 ms (too close to call)", 0, 0, true},
    {WAIT(".p95", "<= 100ms"), "93x10 7x200", "missed 200 ms (too close to call)", 1, 0, true},
    {WAIT(".p95", "<= 100ms"), "80x10 20x200", "missed 200 ms", 1, 0, false},
    {WAIT(".p5", ">= 100ms"), "4x10 96x200", "met 200 ms (too close to call)", 0, 0, true},
    {"'client.wait_ms.p95': ['<= 100ms', '<= 1ms']",
     "96x10 4x200",
     "met 10 ms (too close to call); missed 10 ms",
     1, 0, false},
    /* Runs that cannot decide. */
    {WAIT("", "<= 100ms"), "10 cut", "undecided 10 ms (a run was stopped early)", 6, 0, false},
    {WAIT("", "<= 100ms"), "101 cut", "missed 101 ms", 1, 0, false},
    {WAIT("", ">= 100ms"), "10 cut", "undecided 10 ms (a run was stopped early)", 6, 0, false},
    {"'leaderless_share': '<= 1%'",
     "0.5 cut",
     "undecided 50 % (a run was stopped early)",
     6, 0, false},
    {WAIT("", "<= 100ms"),
     "10 old",
     "undecided not measured (the results file cannot tell; run the scenario again)",
     6, 0, false},
    {WAIT("", "<= 100ms"),
     "- -",
     "undecided not measured (no run has a value for it)",
     6, 0, false},
    {WAIT("", "<= 100ms"),
     "unfired unfired",
     "undecided 1 ms (the random crash fired in no run)",
     6, 0, false},
    {WAIT("", "<= 100ms"), "unfired 10", "met 10 ms", 0, 0, false},
    {WAIT("", "< 1ms"), "unfired unfired", "missed 1 ms", 1, 0, false},
    {"'failover_ms.p99': '<= 1s'", "- -", "met no failover", 0, 0, false},
    {"'failover_ms': '>= 1s'", "- -", "undecided not measured (no failover happened)", 6, 0, false},
    {"'failover.total_ms.count': '>= 1'", "- -", "missed 0", 1, 0, false},
    {"'partition.total_ms.p99': '<= 1s'", "- -", "met no failover", 0, 0, false},
    {"'partition.total_ms': '>= 1s'",
     "- -",
     "undecided not measured (no failover happened)",
     6, 0, false},
    {"'partition.total_ms.count': '>= 1'", "- -", "missed 0", 1, 0, false},
    {"'partition.total_ms.p95': '<= 100ms'",
     "50x10 50x-",
     "undecided 10 ms (needs 144 runs)",
     6, 0, false},
};

/* clang-format on */

static void add_run(struct objective_tally *tally, const char *word)
{
    struct expectation_sample sample = {.kind = *word == '>' ? SAMPLE_AT_LEAST : SAMPLE_MEASURED,
                                        .value = strtod(word + (*word == '>'), NULL)};
    uint64_t seed = ++tally->runs;
    if (starts_with(word, "unfired")) {
        objectives_add_sample(tally, seed, (struct expectation_sample){.kind = SAMPLE_NOT_FIRED});
        sample.value = 1;
    } else if (starts_with(word, "never")) {
        sample.value = NAN;
    } else if (starts_with(word, "cut")) {
        sample.kind = SAMPLE_CUT_OFF;
    } else if (starts_with(word, "old")) {
        sample.kind = SAMPLE_NOT_STORED;
    }
    if (*word != '-')
        objectives_add_sample(tally, seed, sample);
}

static void add_runs(struct objective_tally *tally, const char *words)
{
    while (*words) {
        char *end;
        unsigned long times = strtoul(words, &end, 10);
        for (unsigned long i = 0; i < (*end == 'x' ? times : 1); i++)
            add_run(tally, *end == 'x' ? end + 1 : words);
        words += strcspn(words, " ");
        words += strspn(words, " ");
    }
}

/* The scenario has a topic if the objective needs one. */
static void open_with_objective(struct stage *stage, const char *objective)
{
    const char *cluster = starts_with(objective, "'partition") ? KAFKA("10s") CLIENTS(PRODUCER(""))
                                                               : RAFT("10s") CLIENTS(WRITER);
    stage_open(stage,
               str("%s" OBJECTIVES("%s") CHAOS("'every': '5s', 'do': 'crash', 'node': 'leader'"),
                   cluster, objective));
}

TEST_EACH(an_objective_is_met_missed_or_undecided_over_all_runs, 0, countof(batches))
{
    struct stage stage;
    open_with_objective(&stage, batches[_i].objective);
    struct objective_tally tally = {.scenario = &stage.scenario};
    add_runs(&tally, batches[_i].runs);
    const struct objective_answers answers = objectives_judge(&tally);
    ck_assert_str_eq(decision_objectives_text(&answers), batches[_i].answer);
    ck_assert_int_eq(verdict_status(objectives_verdict(&answers, VERDICT_PASS)),
                     batches[_i].status);
    ck_assert_int_eq(objectives_need_seeds(&answers), batches[_i].needs_seeds);
    ck_assert_int_eq(objectives_are_too_close(&answers), !!strstr(batches[_i].answer, "too close"));
    ck_assert_ptr_null(objectives_find_caution(&answers));
    if (batches[_i].worst_seed) {
        ck_assert(answers.items[0].has_seed);
        ck_assert_uint_eq(answers.items[0].seed, batches[_i].worst_seed);
    }
    objectives_close(&tally);
    stage_close(&stage);
}

/* clang-format off */

#define CRASH(node) TIMELINE(AT("10s", "crash", ON(node)))
#define BROKER_DIES KAFKA("30s") CRASH("n1")
/* t/0 never gets its first leader, but t/1 does. */
#define ONLY_T1_STARTS UNREPLICATED("30s") TIMELINE(AT("0s", "crash", ON("n1")))

#define LEADER_ALONE \
    "'duration': '40s', 'cluster': {'nodes': ['b1', 'b2', 'b3', 'c1'], 'controllers': ['c1'], " \
    "'raft': {'preset': 'kraft-4.3'}}, 'clients': [{'produce': {'topic': 't', 'every': '1s'}}], " \
    "'topics': [{'name': 't', 'partitions': 1, 'replication_factor': 3, " \
    "'min_insync_replicas': 2}], " \
    "'timeline': [{'at': '10s', 'do': 'isolate', 'node': ['b2', 'b3'], 'for': '20s'}]"

static const struct {
    const char *scenario, *objective;
    const char *instead; /* the metric that the warning suggests, or "" without a warning */
} cautions[] = {
    {RAFT("15s") CRASH("leader"), "'failover[pause].total_ms': '<= 5s'", "failover_ms"},
    {BROKER_DIES, "'partition[pause].total_ms': '<= 15s'", "failover_ms"},
    {RAFT("15s") CRASH("leader"), "'failover[crash].total_ms': '<= 5s'", ""},
    {BROKER_DIES, "'partition[crash].total_ms': '<= 15s'", ""},
    {LEADER_ALONE, "'partition.unavailable_ms': '<= 5s'", "partition.longest_outage_ms"},
    {LEADER_ALONE, "'partition.unavailable_ms': '<= 60s'", ""},
    {BROKER_DIES, "'partition.unavailable_ms': '<= 60s'", ""},
    {RAFT("15s") CRASH("follower"), "'failover[pause].total_ms': '<= 5s'", ""},
    {KAFKA("30s") CRASH("n3"), "'partition[pause].total_ms': '<= 15s'", ""},
    {RAFT("15s") CRASH("leader"), "'leader_changes': '<= 1'", ""},
    {BROKER_DIES, "'leader_changes': '<= 1'", "partition.leader_changes"},
    {ONLY_T1_STARTS, "'leader_changes': '<= 1'", "partition.leader_changes"},
    {KAFKA("30s") CRASH("n3"), "'leader_changes': '<= 1'", ""},
};

/* clang-format on */

TEST_EACH(an_objective_that_overlooks_the_failovers_of_a_sweep_warns, 0, countof(cautions))
{
    struct stage stage;
    stage_open(&stage, str("%s" OBJECTIVES("%s"), cautions[_i].scenario, cautions[_i].objective));
    struct runs *runs = runs_new_of(&stage.scenario, 1, 2);
    runs_execute(runs, 1, "seeds");
    const struct objective_answers answers = runs_objectives(runs, 0);
    const struct objective_answer *warning = objectives_find_caution(&answers);
    ck_assert_int_eq(answers.items[0].state, OBJECTIVE_MET);
    ck_assert_str_eq(warning ? warning->suggested_metric : "", cautions[_i].instead);
    runs_free(runs);
    stage_close(&stage);
}

/* Bit 0 is the lower limit, and bit 1 the upper. */
static const struct {
    const char *runs;
    uint32_t violated;
} latest_runs[] = {{"15", 0}, {"9", 1}, {"21", 2}, {"21 15", 0}, {"21 -", 0}, {"21 9", 1}};

TEST_EACH(only_the_latest_run_says_which_limits_it_violated, 0, countof(latest_runs))
{
    struct stage stage;
    open_with_objective(&stage, "'client.wait_ms': ['>= 10ms', '<= 20ms']");
    struct objective_tally tally = {.scenario = &stage.scenario};
    add_runs(&tally, latest_runs[_i].runs);
    ck_assert_uint_eq(objectives_violated_by_latest_run(&tally), latest_runs[_i].violated);
    objectives_close(&tally);
    stage_close(&stage);
}

/* The exit status of each verdict beside an objective that is met, undecided and missed. */
static const int statuses[VERDICT_COUNT][3] = {
    [VERDICT_NONDETERMINISTIC] = {5, 5, 5}, [VERDICT_SAFETY] = {3, 3, 3},
    [VERDICT_LIVENESS] = {4, 4, 4},         [VERDICT_EXPECTATION] = {1, 1, 1},
    [VERDICT_UNDECIDED] = {6, 6, 1},        [VERDICT_PASS] = {0, 6, 1}};

TEST_EACH(the_most_serious_of_verdict_and_objectives_gives_the_exit_status, 0, VERDICT_COUNT)
{
    for (enum objective_state state = OBJECTIVE_MET; state <= OBJECTIVE_MISSED; state++) {
        const struct objective_answers answers = {.count = 2, .items[1].state = state};
        ck_assert_int_eq(verdict_status(objectives_verdict(&answers, (enum verdict)_i)),
                         statuses[_i][state]);
    }
}

/* Estimates for a limit of 1 per month. A negative rate is unknown. */
static const struct {
    double rate, low, high;
    enum objective_state state;
} rates[] = {{0.5, 0.1, 1, OBJECTIVE_MET},      {1, 0.1, 1.1, OBJECTIVE_UNDECIDED},
             {1.1, 0.1, 2, OBJECTIVE_MISSED},   {-1, 0, 1, OBJECTIVE_MET},
             {-1, 1, 1.1, OBJECTIVE_UNDECIDED}, {-1, 1.1, 2, OBJECTIVE_MISSED}};

TEST_EACH(a_rate_of_elections_is_met_only_if_its_whole_interval_is, 0, countof(rates))
{
    struct stage stage;
    open_with_objective(&stage, "'failover_ms': '<= 7s', 'needless_per_month': '<= 1'");
    struct objective_tally tally = {.scenario = &stage.scenario, .runs = 1};
    struct objective_answers answers = objectives_judge(&tally);
    objectives_judge_election_rate(
        &answers, rates[_i].rate < 0 ? (struct value){0} : value_of(rates[_i].rate),
        (struct confidence){.low = rates[_i].low, .high = rates[_i].high}, "");
    ck_assert_double_eq(objectives_election_rate_limit(&stage.scenario), 1);
    ck_assert_int_eq(answers.items[0].state, OBJECTIVE_MET);
    ck_assert_int_eq(answers.items[1].state, rates[_i].state);
    ck_assert_int_eq(objectives_find_beyond_limit(&answers) != NULL,
                     rates[_i].state == OBJECTIVE_MISSED);
    stage_close(&stage);
}

static const struct {
    const char *objective;
    uint64_t usual, runs;
} default_runs[] = {{WAIT("", "<= 1s"), 20, 20},
                    {WAIT(".p95", "<= 1s"), 72, 72},
                    {WAIT(".p95", "<= 1s"), 71, 80},
                    {WAIT(".p99", "<= 1s"), 100, 400},
                    {WAIT(".p999", "<= 1s"), 100, 4000}};

TEST_EACH(the_default_seeds_suffice_for_the_percentile, 0, countof(default_runs))
{
    struct stage stage;
    open_with_objective(&stage, default_runs[_i].objective);
    ck_assert_uint_eq(objectives_default_runs(&stage.scenario, default_runs[_i].usual),
                      default_runs[_i].runs);
    stage_close(&stage);
}

/* clang-format off */

#define SWEEP(checks) ", 'sweep': {'expect': {" checks "}}"
#define UNTIL_FAILOVER ", 'until': 'failover'" TIMELINE(AT("5s", "crash", ON("leader")))

static const struct {
    const char *keys, *error; /* part of the error, or NULL if the keys are valid */
} refusals[] = {
    {EXPECT("'failover_ms': '<= 5'"), "is a time"},
    {EXPECT("'failover_ms': '> 0'"), NULL},
    {EXPECT("'leaders.count': '<= 5s'"), "has no unit"},
    {EXPECT("'failover.total_ms.count': '<= 5'"), NULL},
    {EXPECT("'leaders.count': '<= 5%'"), "not a fraction"},
    {EXPECT("'availability': ['>= 0', '<= 1']"), NULL},
    {EXPECT("'availability': '>= 99'"), "from 0 to 1"},
    {OBJECTIVES("'availability': ['>= 0', '<= 1.01']"), "from 0 to 1"},
    {SWEEP("'availability.min': '>= 99'"), "from 0 to 1"},
    {OBJECTIVES("'availability.p99': '>= 99%'"), "only the best runs"},
    {OBJECTIVES("'availability.p99': '> 99%'"), "only the best runs"},
    {OBJECTIVES("'availability.p50': '>= 99%'"), NULL},
    {OBJECTIVES("'availability.p99': '<= 99%'"), NULL},
    {OBJECTIVES("'availability.p99': ['>= 9%', '<= 99%']"), NULL},
    {OBJECTIVES("'failover_ms.p99': '>= 1s'"), NULL},
    {SWEEP("'availability.p99': '>= 99%'"), NULL},
    {EXPECT("'failover[crahs].total_ms': '<= 1s'"), "unknown cause \"crahs\""},
    {EXPECT("'partition[crahs].total_ms': '<= 1s'"), "partition[crash].total_ms"},
    {EXPECT("'partition.total_ms': '<= 5'"), "is a time"},
    {EXPECT("'partition.total_ms.count': '<= 5'"), NULL},
    {EXPECT("'partition.leader_changes': '<= 5s'"), "has no unit"},
    {OBJECTIVES("'partition.total_ms.first': '<= 1s'"), "statistic of all runs"},
    {EXPECT("'failover[crash].totl_ms': '<= 1s'"), "unknown metric"},
    {EXPECT("'tail_latency.p99': '<= 1s'"), "request.latency_ms"},
    {EXPECT("'zzzzzz': '<= 1s'"), "common ones are"},
    {EXPECT("'needless_per_month': '<= 1'"), "unknown metric"},
    {OBJECTIVES("'needless_per_mnth': '<= 1'"), "needless_per_month"},
    {EXPECT("'request.latency_ms.first': '<= 1s'"), "requests have no"},
    {EXPECT("'failover.total_ms.first': '<= 1s'"), NULL},
    {OBJECTIVES("'failover.total_ms.first': '<= 1s'"), "statistic of all runs"},
    {SWEEP("'failover.total_ms.last': '<= 1s'"), "statistic of all runs"},
    {SWEEP("'term.last': '<= 1', 'safety': 'holds'"), NULL},
    {SWEEP("'liveness': 'absent'"), "can only expect"},
    {CLIENTS(BESIDE("n1", "read", "")) SWEEP("'linearizable': 'holds'"), "per run"},
    {", 'continue_after': 'until-los'", "\"until-loss\""},
    {UNTIL_FAILOVER OBJECTIVES("'client.wait_ms': '<= 5s'"), "cannot measure"},
    {UNTIL_FAILOVER OBJECTIVES("'failover_ms': '<= 5s'"), NULL},
    {EXPECT("'safety': 'broken:nothing'"), "unknown rule"},
    {EXPECT("'safety': 'broken:library-failed'"), NULL},
    {", 'accept': 'library-failed'", "cannot accept"},
    {", 'accept': 'until-loss'", "unknown rule"},
    {", 'continue_after': 'until-loss'", NULL},
    {EXPECTING("no-leadr"), "\"no-leader\""},
    {UNTIL_FAILOVER EXPECT("'failover.total_ms': '<= 5s'"), NULL},
    {UNTIL_FAILOVER EXPECT("'client.wait_ms': '<= 5s'"), "'expect={}'"},
    {UNTIL_FAILOVER SWEEP("'client.wait_ms.max': '<= 5s'"), "'sweep.expect={}'"},
    {UNTIL_FAILOVER ", 'windows': {'w': ['1s', '2s']}" EXPECT("'failover.total_ms@w': '<= 5s'"),
     "stops at its failover"},
};

/* clang-format on */

TEST_EACH(a_check_that_cannot_mean_what_it_says_is_refused, 0, countof(refusals))
{
    struct scenario scenario;
    struct error error = {0};
    rig_read(&scenario, str(RAFT("10s") "%s", refusals[_i].keys));
    bool ok = expectations_check(&scenario, &error) &&
              expectations_check_shares(&scenario, &error) &&
              objectives_check_measurable(&scenario, &error);
    ck_assert_msg(refusals[_i].error ? !ok && strstr(error.text, refusals[_i].error) : ok, "%s: %s",
                  refusals[_i].keys, error.text);
    scenario_close(&scenario);
}

/* A report quotes the one limit that allowed a long outage without naming that harm. */
static const struct {
    const char *keys;
    bool quoted;
} limits[] = {
    {EXPECT("'leaderless_ms': '<= 9s', 'messages.sent': '<= 9'"), true},
    {EXPECT("'leaderless_ms': '<= 9s'") EXPECTING("long-outage"), false},
    {EXPECT("'leaderless_ms': '<= 9s', 'outage.longest_ms': '<= 9s'"), false},
    {EXPECT("'leaderless_ms': ['<= 9s', '>= 1s']"), false},
    {EXPECT("'leaderless_ms': '>= 9s'"), false},
    {EXPECT("'failover.total_ms': '<= 9s'"), false},
    {EXPECT("'partition.total_ms': '<= 9s'"), false},
    {EXPECT("'leaderless_ms': '<= 9s', 'partition.unavailable_ms': '<= 9s'"), false},
    {EXPECT("'leaderless_ms': '<= 9s'") EXPECTING("partitions-down"), false},
    {EXPECT("'followers.lag_ms': '<= 9s'"), false},
    {EXPECT("'leaderless_ms@w': '<= 9s'") ", 'windows': {'w': ['1s', '2s']}", false},
};

TEST_EACH(only_a_single_limit_on_the_whole_run_is_quoted_as_allowing_a_harm, 0, countof(limits))
{
    struct stage stage;
    stage_open(&stage, str(RAFT("10s") "%s", limits[_i].keys));
    ck_assert_str_eq(account_limit_text(&stage.scenario, HARM_long_outage),
                     limits[_i].quoted ? " The scenario's limit is leaderless_ms <= 9s." : "");
    stage_close(&stage);
}
