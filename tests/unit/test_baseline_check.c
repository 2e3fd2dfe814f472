/* The rules of "Baselines" in docs/ci.md, on real runs. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "sim/base/json.h"
#include "sim/scenario/bind.h"
#include "sim/study/baseline/baseline.h"
#include "tests/unit/made_runs.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

/* What happened between the save and the check, apart from edits of the scenario. */
enum history {
    UPGRADED = 1,     /* another version of raftsim saved the baseline */
    OTHER_HASH = 2,   /* the saved trace hash differs */
    OTHER_TIMES = 4,  /* the saved times are half as long */
    OTHER_HARMS = 8,  /* the saved runs lost data */
    NEW_HARMS = 16,   /* both scenarios now lose data */
    OTHER_BUILD = 32, /* the scenario has the same text, but another digest */
    MODEL = OTHER_HASH | OTHER_TIMES
};

struct setup {
    struct made_sides sides;
    uint32_t history;
    uint32_t fresh_seeds; /* how many are given with --seeds */
    bool may_add_seeds;
};

static struct {
    char folder[40], file[64];
    struct scenario saved, now;
    struct settings settings;
    struct baseline_check check;
    struct error error;
} at;

static void set_up(void)
{
    memset(&at, 0, sizeof at);
    snprintf(at.folder, sizeof at.folder, "/tmp/raftsim-check-XXXXXX");
    ck_assert(mkdtemp(at.folder) != NULL);
    snprintf(at.file, sizeof at.file, "%s/made.json", at.folder);
}

static void tear_down(void)
{
    baseline_check_close(&at.check);
    scenario_close(&at.saved);
    scenario_close(&at.now);
    unlink(baseline_path(at.file));
    rmdir(at.folder);
}

FIXTURE(set_up, tear_down)

static void read_in_folder(struct scenario *scenario, bool kafka, const char *changes)
{
    struct scenario made;
    made_scenario(&made, kafka, changes);
    ck_assert(variant_read(scenario, at.file, made.text, NULL, &at.error));
    scenario_close(&made);
}

static void lose_data(struct runs *runs, uint32_t side)
{
    for (uint64_t job = 0; job < runs->done; job++)
        runs->sides[side].facts[job].account.harms |= LOST;
}

static void save(const struct setup *setup, uint64_t seeds)
{
    uint32_t metrics[GATED_MAX];
    struct baseline baseline = {.plan = at.saved.digest + !!(setup->history & OTHER_BUILD)};
    struct runs *runs = runs_new_of(&at.saved, 1, seeds);
    runs_execute(runs, 1, "seeds");
    baseline_gates(runs->sides, &baseline);
    baseline_ask(&baseline, runs, metrics);
    runs->sides[0].sweep.hash += !!(setup->history & OTHER_HASH);
    struct values_by_seed *times = &runs->sides[0].values[metrics[0]];
    for (size_t i = 0; setup->history & OTHER_TIMES && i < times->starts[seeds]; i++)
        times->items[i] /= 2;
    if (setup->history & OTHER_HARMS)
        lose_data(runs, 0);
    ck_assert(baseline_write(&baseline, baseline_path(at.file), runs, &at.error));
    baseline_close(&baseline);
    runs_free(runs);
}

static bool save_and_open(const struct setup *setup, uint64_t seeds)
{
    read_in_folder(&at.saved, setup->sides.kafka, setup->sides.a);
    read_in_folder(&at.now, setup->sides.kafka, setup->sides.b);
    save(setup, seeds);
    at.check = (struct baseline_check){&at.now,
                                       &at.settings,
                                       .is_fresh = setup->fresh_seeds > 0,
                                       .fresh_first = 101,
                                       .fresh_last = 100 + setup->fresh_seeds,
                                       .may_add_seeds = setup->may_add_seeds,
                                       .jobs = 1};
    return baseline_check_open(&at.check, &at.error);
}

/* ---- which edits need a new baseline ---- */

#define TOPIC(name)                                                                                \
    "topics[0].name=" name ";clients[0].produce.topic=" name                                       \
    ";timeline=[{'at': '4s', 'do': 'elect', 'topic': '" name "', 'partition': 1}]"
#define CHAOS(until) "chaos=[{'every': '3s', 'do': 'propose', 'until': '" until "'}]"
#define STALL(what)                                                                                \
    "timeline=[{'at': '4s', 'do': 'disk-stall', 'node': 'n1', 'blocks': '" what "'}]"
#define OBJECTIVE(limit) "objectives={'failover.total_ms.max': '<= " limit "'};"
/* clang-format off */
static const struct {
    struct setup setup;
    const char *refusal;
    bool reruns; /* the saved scenario runs again */
    uint32_t changed_keys;
} edits[] = {
    {{.sides.b = NULL}, .reruns = false},
    {{.sides.b = "name=other;description=Other."}, .reruns = false},
    {{.sides.b = OBJECTIVE("9s")}, .reruns = false},
    {{.sides.b = "sweep.seeds=1..5"}, .reruns = false},
    {{.history = OTHER_BUILD}, .reruns = false},
    {{.sides.b = "cluster.nodes=5"}, .reruns = true},
    {{.sides.b = "clients[0].propose.every=499ms"}, .reruns = true},
    {{.sides = {.kafka = true, .a = TOPIC("a"), .b = TOPIC("orders")}}, .reruns = true},
    {{.fresh_seeds = 2}, .reruns = true},
    {{.fresh_seeds = 3}, .refusal = "as many seeds as the baseline (2)"},
    {{.sides.b = "chaos=[]"}, .reruns = true},
    {{.sides.a = "chaos=[]"}, .reruns = true},
    {{.sides.b = "clients[0].propose.every=501ms"}, NULL, true, CHANGED_LOAD},
    {{.sides.b = "duration=11s"}, NULL, true, CHANGED_DURATION},
    {{.sides.b = "timeline[0].at=5s"}, NULL, true, CHANGED_TIMELINE},
    {{.sides.b = "timeline[0].id=other"}, NULL, true, CHANGED_TIMELINE},
    {{.sides.b = "until=failover"}, NULL, true, CHANGED_UNTIL},
    {{.sides = {.a = CHAOS("9s"), .b = CHAOS("8s")}}, NULL, true, CHANGED_CHAOS},
    {{.sides = {.a = "chaos=[{'every': '3s', 'do': 'propose'}]", .b = CHAOS("8s")}},
     NULL, true, CHANGED_CHAOS},
    {{.sides = {.a = "timeline[0].at={'uniform': ['4s', '5s']}",
                .b = "timeline[0].at={'uniform': ['4s', '6s']}"}}, NULL, true, CHANGED_TIMELINE},
    {{.sides = {.a = STALL("writes"), .b = STALL("node")}}, NULL, true, CHANGED_TIMELINE},
    {{.sides.b = "timeline=[];clients=[]"}, NULL, true, CHANGED_TIMELINE | CHANGED_LOAD},
    {{.sides = {.kafka = true, .a = TOPIC("a"), .b = TOPIC("orders") ";timeline[0].partition=0"}},
     NULL, true, CHANGED_TIMELINE},
    {{.sides.b = "cluster.nodes=5", .history = OTHER_BUILD}, .refusal = "for another version of"},
};
/* clang-format on */

TEST_EACH(other_faults_or_less_load_need_a_new_baseline, 0, countof(edits))
{
    bool opened = save_and_open(&edits[_i].setup, 2);
    assert_contains("edit", opened ? "" : at.error.text,
                    edits[_i].refusal ? edits[_i].refusal : "");
    if (opened)
        ck_assert_int_eq(at.check.runs->side_count > SAVED_AGAIN, edits[_i].reruns);
    ck_assert_uint_eq(at.check.changed_keys, edits[_i].changed_keys);
}

/* A parameter that cannot be compared would make every new spelling a change. */
TEST(every_parameter_of_an_action_can_be_compared)
{
    for (size_t i = 0; i < action_count(); i++)
        for (const struct field *field = action_at(i)->fields; field && field->name; field++) {
            bool is_known = field->read == bind_topic || field->read == bind_brokers ||
                            field->read == bind_command_size;
            ck_assert_msg(field->kind != FIELD_TEXT && field->kind != FIELD_RTT &&
                              field->kind != FIELD_NODES && field->kind != FIELD_RANGE &&
                              (field->kind != FIELD_SPECIAL || is_known),
                          "add \"%s\" to sim/study/baseline/faults.c", field->name);
        }
}

/* ---- the verdict ---- */

#define SLOW "cluster.raft.election_timeout=['2s', '3s']"
/* clang-format off */
static const struct {
    const char *name;
    enum judgement_word word;
    struct setup setup;
    const char *reason, *findings, *json;
} checks[] = {
    {"unchanged", JUDGED_PASS, .reason = "made: identical to the baseline, 10 seeds",
     .json = "\"pairs\":10,\"added_seeds\":0,\"same_runs\":true,\"held\":true,\"undecided\":null"},
    {"unchanged, on other seeds", JUDGED_PASS, {.fresh_seeds = 10},
     .reason = "no significant regression above 5 %", .json = "\"same_runs\":false"},
    {"slower", JUDGED_FAIL, {.sides = {.b = SLOW, .seeds = 20}},
     .reason = "worse than the baseline: ",
     .findings = "The largest change is in the detect phase",
     .json = "\"metric\":\"failover[crash].detect_ms\",\"statistic\":\"mean\",\"worse\":true"},
    {"faster, by a timeout that is not advised", JUDGED_WARN, {.sides.a = SLOW},
     .reason = "but the shorter timeout may depose healthy leaders", .findings = "shorter on"},
    {"too few seeds", JUDGED_UNDECIDED, {.sides = {.b = SLOW, .seeds = 5}},
     .reason = "too few runs", .findings = "unsure", .json = "\"held\":false"},
    {"the check adds seeds", JUDGED_FAIL, {{.b = SLOW, .seeds = 5}, .may_add_seeds = true},
     .reason = "worse than the baseline"},
    {"an untested setting", JUDGED_UNDECIDED, {.sides.b = "cluster.raft.quorum_timeout=60s"},
     .reason = "no run exercised a changed setting", .findings = "cluster.raft.quorum_timeout",
     .json = "\"not_judged\":[{\"setting\":\"cluster.raft.quorum_timeout\""},
    {"a new objective is met", JUDGED_PASS, {.sides.b = OBJECTIVE("9s")}, .reason = "identical"},
    {"an objective is still missed", JUDGED_FAIL,
     {.sides = {.a = OBJECTIVE("100ms"), .b = OBJECTIVE("100ms")}}, .reason = "runs missed",
     .json = "\"held\":false"},
    {"slower, within its objective", JUDGED_FAIL, {.sides.b = OBJECTIVE("9s") SLOW},
     .reason = "worse than the baseline"},

    {"only the hash differs", JUDGED_PASS, {.history = OTHER_HASH},
     .reason = "no significant regression", .json = "\"same_runs\":false"},
    {"only the times differ", JUDGED_PASS, {.history = OTHER_TIMES}, .reason = "identical"},
    {"the model changed", JUDGED_UNDECIDED, {.history = MODEL}, .reason = "the model changed",
     .findings = "Changes since the version of raftsim that saved"},
    {"the model lost a harm", JUDGED_UNDECIDED, {.history = OTHER_HARMS},
     .reason = "the model changed", .findings = "better"},
    {"the model has a new harm", JUDGED_FAIL, {.history = NEW_HARMS},
     .reason = "all 10 runs lost acknowledged data", .findings = "The model changed too.",
     .json = "\"metric\":\"data-lost\",\"worse\":true,\"saved\":0,\"now\":1"},
    {"it has, and the scenario was edited", JUDGED_FAIL,
     {.sides.b = "seed=2", .history = NEW_HARMS}, .reason = "lost acknowledged data"},
    {"the model changed, and the edit is slower", JUDGED_FAIL, {.sides.b = SLOW, .history = MODEL},
     .findings = "Changes from the saved scenario, with both run by this version"},
    {"a new build of your code is slower", JUDGED_FAIL, {.history = MODEL | OTHER_BUILD},
     .reason = "worse than the baseline"},
    {"an upgrade changes nothing", JUDGED_PASS, {.history = UPGRADED}, .reason = "identical",
     .json = "\"upgrade\":null"},
    {"an upgrade changes the times", JUDGED_WARN, {.history = UPGRADED | MODEL},
     .reason = "the scenario is unchanged, but this version of raftsim gives other results",
     .json = "results: median failover"},
    {"an upgrade removes a harm", JUDGED_WARN, {.history = UPGRADED | OTHER_HARMS},
     .json = "results: all 10 runs in the baseline lost acknowledged data"},
    {"an upgrade adds a harm", JUDGED_WARN, {.history = UPGRADED | NEW_HARMS},
     .reason = "as did all 10 in a rerun of the saved scenario",
     .json = "compared with none in the baseline"},
    {"a longer run", JUDGED_UNDECIDED, {.sides.b = "duration=11s"},
     .reason = "save the baseline again", .json = "\"same_runs\":false"},
    {"a longer run hides no slower edit", JUDGED_FAIL, {.sides.b = "duration=11s;" SLOW},
     .reason = "worse than the baseline", .findings = "ran with the current faults"},
    {"a longer run hides no new harm of the model", JUDGED_FAIL,
     {.sides.b = "duration=11s", .history = NEW_HARMS},
     .reason = "compared with none in the baseline", .findings = "without your edits"},
    {"an upgrade hides no slower edit", JUDGED_FAIL, {.sides.b = SLOW, .history = UPGRADED | MODEL},
     .reason = "worse than the baseline"},
};
/* clang-format on */

/* Returns the printed findings as one line. */
static const char *findings_text(const struct baseline_check *check)
{
    struct doc doc = doc_terminal();
    baseline_write_changes(check, &(struct judgement){0}, &doc);
    char *text = doc_take(&doc);
    const char *copy = "";
    for (char *rest, *word = text ? strtok_r(text, " \n", &rest) : NULL; word;
         word = strtok_r(NULL, " \n", &rest))
        copy = JOIN(" ", copy, word);
    free(text);
    doc_close(&doc);
    return copy;
}

static const char *json_of(const struct baseline_check *check)
{
    cJSON *tree = baseline_check_to_json(check);
    char *text = cJSON_PrintUnformatted(tree);
    const char *copy = str("%s", text);
    cJSON_free(text);
    cJSON_Delete(tree);
    return copy;
}

TEST_EACH(a_check_fails_only_for_what_the_user_changed, 0, countof(checks))
{
    const char *name = checks[_i].name;
    const struct setup *setup = &checks[_i].setup;
    struct baseline_check *check = &at.check;
    ck_assert(save_and_open(setup, setup->sides.seeds ? setup->sides.seeds : 10));
    if (setup->history & UPGRADED) {
        free(check->baseline.program);
        check->baseline.program = copy_text("0.0.1");
    }
    runs_execute(check->runs, 1, "seeds");
    for (uint32_t side = NOW; setup->history & NEW_HARMS && side < check->runs->side_count; side++)
        lose_data(check->runs, side);
    baseline_check_judge(check, BASELINE_TOLERANCE);
    baseline_check_objectives(check);

    const struct judgement got = baseline_judgement(check);
    ck_assert_msg(got.word == checks[_i].word, "%s: %s", name, judgement_line(&got));
    assert_contains(name, got.reason, checks[_i].reason);
    assert_contains(name, findings_text(check), checks[_i].findings);
    if (checks[_i].json)
        assert_contains(name, json_of(check), checks[_i].json);
}

/* ---- the reason and the findings, on made-up runs ---- */

#define ALL MADE_SEEDS
#define WORSE VERDICT_EXPECTATION, JUDGED_FAIL
/* clang-format off */
static const struct {
    enum verdict verdict;
    enum judgement_word word;
    struct made_group groups[MADE_GROUPS];
    const char *reason, *findings, *omitted, *json;
} reports[] = {
    {VERDICT_PASS, JUDGED_PASS, {{0}}, .reason = "above 5 %, 40 seeds", .omitted = "harm",
     .json = "\"lacks\":[],\"changes\":[]"},
    {VERDICT_PASS, JUDGED_PASS, {{ALL, .b.failover_ms = 500}}, .reason = "better than the baseline",
     .findings = "detect phase, which is 500 ms shorter",
     .json = "\"worse\":false,\"saved\":1000,\"now\":500,\"share\":-0.5,"
             "\"low\":-0.5,\"high\":-0.5"},
    {VERDICT_PASS, JUDGED_WARN, {{2, .a.harms = LOST, .b.harms = LOST}},
     .reason = ", but 2 of 40 runs lost acknowledged data, as did 2 in the baseline",
     .findings = "Seed 1 is an example", .json = "\"light\":\"amber\""},
    {VERDICT_PASS, JUDGED_WARN, {{1, .a.harms = UNSAFE, .b.harms = UNSAFE}},
     .reason = "safety violations did not increase"},
    {VERDICT_PASS, JUDGED_WARN, {{ALL, {.wait_ms = 1000}, {.wait_ms = 200, .failover_ms = 1100}}},
     .reason = "40 seeds, but failover p90 rises", .findings = "100 ms longer"},
    {VERDICT_PASS, JUDGED_WARN, {{ALL, .a.harms = LOST, .b.failover_ms = 2000}},
     .reason = "40 seeds, but failover p90 rises", .findings = "none did after the change",
     .omitted = "is an example"},
    {WORSE, {{ALL, .b.failover_ms = 2000}}, .reason = "The tolerance is 5 %.",
     .json = "\"failover[crash].total_ms\",\"statistic\":\"p50\",\"worse\":true",
     .omitted = "note"},
    {WORSE, {{ALL, {.wait_ms = 200}, {.wait_ms = 900, .failover_ms = 1700}}},
     .reason = "baseline: client wait", .findings = "detect phase, which is 700 ms longer"},
    {WORSE, {{ALL, {.downtime_ms = 1000}, {.downtime_ms = 2000, .failover_ms = 500}}},
     .reason = "baseline: time without", .omitted = "phase",
     .json = "\"metric\":\"outage.total_ms\",\"statistic\":\"mean\",\"worse\":true"},
    {WORSE, {{10, .b.disrupted = 1}},
     .json = "\"deposed a working leader\",\"worse\":true,\"saved\":0,\"now\":0.25"},
    {WORSE, {{ALL, .b = {.harms = NO_LEADER | OUTAGE, .amount = 1}}},
     .reason = "ended without a working leader",
     .findings = "ended without a working leader", .omitted = "a long time"},
    {WORSE, {{ALL, .b = {.harms = DROPPED, .amount = 1, .failover_ms = 500}}},
     .reason = "records", .omitted = "better"},
    {WORSE, {{ALL, .b.ack_risk = 1}}, .reason = "acknowledgements",
     .findings = "acknowledgements are weaker"},
};
/* clang-format on */

TEST_EACH(a_check_names_what_decided_it, 0, countof(reports))
{
    struct made_runs *made = made_runs_new(reports[_i].groups, (struct made_sides){0}, NULL);
    struct baseline_check check = {
        .given = &made->scenarios[1],
        .runs = made->runs,
        .tolerance = BASELINE_TOLERANCE,
        .verdict = reports[_i].verdict,
        .change = judge_change(&(struct change_request){made->runs, &made->criteria, 0, 1,
                                                        BASELINE_TOLERANCE, .depth = JUDGE_RUNS})};
    const struct judgement got = baseline_judgement(&check);
    const char *findings = findings_text(&check);
    ck_assert_int_eq(change_gate(&check.change), check.verdict);
    ck_assert_msg(got.word == reports[_i].word, "%s", judgement_line(&got));
    assert_contains("reason", got.reason, reports[_i].reason);
    assert_contains("findings", findings, reports[_i].findings);
    ck_assert_msg(!reports[_i].omitted || !strstr(findings, reports[_i].omitted), "%s", findings);
    if (reports[_i].json)
        assert_contains("JSON", json_of(&check), reports[_i].json);
    change_close(&check.change);
    made_runs_free(made);
}

/* ---- checks that describe a symptom ---- */

/* The failover takes 1 to 2 s, or 3 to 4 s with SLOWER. */
#define SLOWER "cluster.raft.election_timeout=['3s', '4s'];"
#define EXPECT(limit)                                                                              \
    "expect={'failover[crash].total_ms.max': '" limit "'};"                                        \
    "sweep={'seeds': '1..2', 'expect': {'failover[crash].total_ms.max': '" limit "'}};"
/* clang-format off */
static const struct {
    const char *name, *saved, *now;
    bool passes;
} symptoms[] = {
    {"the symptom is gone", SLOWER EXPECT(">= 2400ms"), EXPECT(">= 2400ms"), true},
    {"the baseline failed the check too", SLOWER EXPECT(">= 9s"), EXPECT(">= 9s"), false},
    {"the baseline had another check", SLOWER EXPECT(">= 1ms"), EXPECT(">= 9s"), false},
    {"the result is worse", EXPECT("<= 2400ms"), SLOWER EXPECT("<= 2400ms"), false},
};
/* clang-format on */

TEST_EACH(a_removed_symptom_passes_if_the_baseline_passed_its_check, 0, countof(symptoms))
{
    const struct setup setup = {.sides = {.a = symptoms[_i].saved, .b = symptoms[_i].now}};
    ck_assert(save_and_open(&setup, 2));
    struct run *run = run_new();
    run_execute(run, &at.now, 1, NULL);
    ck_assert_int_eq(run->verdict, VERDICT_EXPECTATION);
    baseline_excuse_run(&(struct baseline_check){0}, run, 1);
    ck_assert_int_eq(run->verdict, VERDICT_EXPECTATION);
    baseline_excuse_run(&at.check, run, 1);
    ck_assert_msg((run->verdict == VERDICT_PASS) == symptoms[_i].passes, "%s", symptoms[_i].name);
    run_free(run);

    struct runs *runs = runs_new_of(&at.now, 1, 2);
    struct sweep *sweep = &runs->sides[0].sweep;
    runs->with_results = true;
    runs_execute(runs, 1, "seeds");
    baseline_excuse_sweep(&(struct baseline_check){0}, sweep);
    ck_assert(sweep->finding_count == 1 && !sweep->findings[0].held);
    baseline_excuse_sweep(&at.check, sweep);
    ck_assert_msg(sweep->findings[0].held == symptoms[_i].passes, "%s", symptoms[_i].name);
    runs_free(runs);
}

/* ---- the file ---- */

static const char head[] =
    "raftsim-baseline/1\n{'plan': '00000000000000aa', 'raftsim': '0.8.0', 'seeds': '1..9', "
    "'trace_hash': '00000000000000bb', 'gated': ['term.last'], 'kept': ['leaders.count'], "
    "'harms': ['safety'], 'size': 37, 'packed': 48}\n";

static const struct {
    const char *replaced, *by;
    bool is_read;
} heads[] = {
    {"0.8.0", "0.3.0", true},
    {"baseline/1", "baseline/2", true},
    {"baseline/1", "baseline/3", false},
    {"'raftsim'", "'other'", false},
    {"'seeds'", "'other'", false},
    {"1..9", "9..1", false},
    {"1..9", "1..10", false},
    {"0aa", "aa", false},
    {"0bb", "0bx", false},
    {"'size': 37", "'size': 1073741824", false},
    {"'packed': 48", "'packed': 1073741824", false},
    {"'packed'", "'other'", false},
    {"'safety'", "'a-later-harm'", true},
    {"'safety'", "1", false},
    {"'term.last'", "", false},
    {"'term.last'", "'no.such'", false},
    {"'term.last'", "'term.last', 'term.last'", true}, /* the last is the user's --metric */
    {"'term.last'", "'term.last', 'term.last', 'leaders.count'", false},
    {"'leaders.count'", "'leaders.count', 'leaders.count'", false},
};

/* Writes nine runs without harms that each had one leader, in a zlib stream of 48 bytes. */
static void write_packed_runs(FILE *out)
{
    unsigned char runs[37] = {0}, packed[64];
    uLongf size = sizeof packed;
    memset(runs + 19, 1, 9);
    memset(runs + 28, 3, 9);
    ck_assert(compress2(packed, &size, runs, sizeof runs, Z_NO_COMPRESSION) == Z_OK);
    ck_assert_uint_eq(fwrite(packed, 1, size, out), 48);
}

TEST_EACH(a_head_is_read_only_if_every_field_is_valid, 0, countof(heads))
{
    const char *cut = strstr(head, heads[_i].replaced);
    char *text = quoted(
        str("%.*s%s%s", (int)(cut - head), head, heads[_i].by, cut + strlen(heads[_i].replaced)));
    FILE *out = fopen(baseline_path(at.file), "w");
    ck_assert(out && fputs(text, out) >= 0);
    write_packed_runs(out);
    ck_assert(fclose(out) == 0);
    free(text);
    ck_assert_int_eq(baseline_open(&at.check.baseline, baseline_path(at.file), &at.error),
                     heads[_i].is_read);
}

TEST(a_missing_baseline_names_the_command_that_creates_it)
{
    ck_assert(!baseline_exists(at.file));
    ck_assert(!baseline_open(&at.check.baseline, baseline_path(at.file), &at.error));
    assert_contains("missing", at.error.text, "create it with raftsim baseline save");
}

TEST(a_baseline_keeps_each_runs_harms_with_their_amounts)
{
    const struct made_group groups[MADE_GROUPS] = {
        {1, .a = {.harms = UNSAFE | CHURN, .amount = 3, .size = 7, .partition_churn = 5}},
        {1, .a = {.missed = 4, .unplanned = 128}}};
    struct made_runs *made = made_runs_new(groups, (struct made_sides){.seeds = 3}, NULL);
    struct baseline *baseline = &at.check.baseline;
    const char *path = baseline_path(at.file);
    baseline->gated[baseline->gated_count++] = copy_text("failover[crash].total_ms");
    ck_assert(baseline_write(baseline, path, made->runs, &at.error));
    baseline_close(baseline);

    struct runs *read = at.check.runs = runs_new_of(NULL, 1, 3);
    ck_assert(baseline_open(baseline, path, &at.error));
    baseline_ask(baseline, read, at.check.metrics);
    baseline_load(baseline, read);
    ck_assert(!read->sides[0].lacks);
    for (uint64_t job = 0; job < 3; job++) {
        const struct run_facts *own = &made->runs->sides[0].facts[job];
        const struct run_facts *got = &read->sides[0].facts[job];
        ck_assert(matches_given_run(&read->sides[0], job, &own->account));
        ck_assert(got->done && !got->absent && got->broken == own->broken &&
                  got->unplanned == own->unplanned);
    }
    made_runs_free(made);
}

/* ---- why a check is undecided, or a run failed ---- */

/* clang-format off */
static const struct {
    enum verdict verdict; /* of the first run */
    uint32_t side;
    enum verdict wanted;
    const char *reason;
} failures[] = {
    {VERDICT_SAFETY, NOW, VERDICT_SAFETY, "a safety rule was violated"},
    {VERDICT_LIVENESS, NOW, VERDICT_LIVENESS, "no leader was elected"},
    {VERDICT_NONDETERMINISTIC, NOW, VERDICT_NONDETERMINISTIC, "seed 1 gave two results"},
    {VERDICT_SAFETY, SAVED_AGAIN, VERDICT_PASS, "identical"},
    {VERDICT_LIVENESS, SAVED_AGAIN, VERDICT_PASS, "identical"},
    {VERDICT_NONDETERMINISTIC, SAVED_AGAIN, VERDICT_NONDETERMINISTIC, "seed 1 gave two results"},
};
/* clang-format on */

TEST_EACH(one_failed_run_of_the_current_scenario_fails_a_check, 0, countof(failures))
{
    ck_assert(save_and_open(&(struct setup){.sides.b = "seed=2"}, 2));
    runs_execute(at.check.runs, 1, "seeds");
    struct sweep *sweep = &at.check.runs->sides[failures[_i].side].sweep;
    sweep->verdicts[failures[_i].verdict] = sweep->first_seeds[failures[_i].verdict] = 1;
    baseline_check_judge(&at.check, BASELINE_TOLERANCE);
    ck_assert_int_eq(at.check.verdict, failures[_i].wanted);
    assert_contains("failure", judge_change_from_baseline(&at.check).reason, failures[_i].reason);
}

/* clang-format off */
static const struct {
    const char *why;
    struct run_facts saved, now; /* of the first seed */
} doubts[] = {
    {"too few runs have the new harm", {.verdict = VERDICT_PASS},
     {.verdict = VERDICT_PASS, .account.harms = LOST}},
    {"the saved runs stopped too early", {.verdict = VERDICT_UNDECIDED},
     {.verdict = VERDICT_PASS, .account.harms = LOST}},
    {"more runs are undecided", {.verdict = VERDICT_PASS}, {.verdict = VERDICT_UNDECIDED}},
    {"acknowledgements may be weaker", {.verdict = VERDICT_PASS},
     {.verdict = VERDICT_PASS, .account.ack_risk = 1}},
};
/* clang-format on */

TEST_EACH(an_undecided_check_says_what_is_in_doubt, 0, countof(doubts))
{
    ck_assert(save_and_open(&(struct setup){.sides.b = "seed=2"}, 1));
    struct side *sides = at.check.runs->sides;
    runs_execute(at.check.runs, 1, "seeds");
    sides[SAVED_AGAIN].facts[0] = doubts[_i].saved;
    sides[NOW].facts[0] = doubts[_i].now;
    sides[SAVED_AGAIN].facts[0].done = sides[NOW].facts[0].done = true;
    baseline_check_judge(&at.check, BASELINE_TOLERANCE);
    ck_assert_int_eq(at.check.verdict, VERDICT_UNDECIDED);
    assert_contains("doubt", judge_change_from_baseline(&at.check).reason, doubts[_i].why);
}

/* ---- saving again ---- */

static const struct {
    const char *scenario, *metric;
    uint64_t seeds;
    const char *flags;
} saves[] = {
    {NULL, NULL, 1000, ""},
    {NULL, NULL, 1001, " --seeds 1..1001"},
    {"sweep.seeds=11..20", NULL, 10, ""},
    {"sweep.seeds=11..20", NULL, 11, " --seeds 1..11"},
    {NULL, "term.last", 1000, " --metric term.last"},
};

TEST_EACH(saving_again_keeps_the_seeds_and_the_extra_metric, 0, countof(saves))
{
    ck_assert(save_and_open(&(struct setup){.sides.b = saves[_i].scenario}, 2));
    struct baseline *baseline = &at.check.baseline;
    baseline->last = saves[_i].seeds;
    if (saves[_i].metric)
        baseline->gated[baseline->gated_count++] = copy_text(saves[_i].metric);
    ck_assert_str_eq(baseline_save_flags(&at.check), saves[_i].flags);
}
