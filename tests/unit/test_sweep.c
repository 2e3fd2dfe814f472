/* Tables of what a sweep concludes from made-up runs. The answers are those of docs/sweep.md,
 * docs/ci.md and docs/objectives.md. Nothing is simulated. */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/paths.h"
#include "sim/show/json/tree.h"
#include "sim/study/sweep/page.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

/* ---- made-up runs ---- */

struct made_run {
    struct result result;
    double failover_ms; /* after a crash, with a vote of 100 ms; 0 for none */
    double terms;       /* of that failover */
    bool unfinished;    /* the run ended during it */
    struct {
        const char *metric;
        double value;
    } values[3];    /* other metrics of the run are 0 */
    uint32_t times; /* how many seeds have this run; 0 counts as 1 */
};

#define JUDGED(name) .verdict = VERDICT_##name, .judged = true
#define RUN(...) (&(const struct made_run){.result = __VA_ARGS__})
#define PASSED(...) RUN({JUDGED(PASS)}, __VA_ARGS__)
#define TOOK(ms) PASSED(.failover_ms = (ms), .terms = 1)
#define HARMED(set, ...) RUN({JUDGED(PASS), .harms = (set), __VA_ARGS__})
#define CHURN HARM_BIT(term_churn)
#define OUTAGE HARM_BIT(long_outage)
#define BROKE(name, ...)                                                                           \
    RUN({.verdict = VERDICT_SAFETY,                                                                \
         .broken = true,                                                                           \
         .harms = HARM_BIT(safety),                                                                \
         .rule = (name),                                                                           \
         __VA_ARGS__})

static const struct made_run good = {.result = {JUDGED(PASS)}};
static const struct made_run churned = {.result = {JUDGED(PASS), .harms = CHURN}};
static const struct made_run meant_churn = {
    .result = {JUDGED(PASS), .harms = CHURN, .expected = CHURN}};
static const struct made_run unsafe = {.result = {.verdict = VERDICT_SAFETY,
                                                  .broken = true,
                                                  .harms = HARM_BIT(safety),
                                                  .rule = "one-leader"}};
static const struct made_run leaderless = {
    .result = {JUDGED(LIVENESS), .absent = true, .harms = HARM_BIT(no_leader) | OUTAGE}};
static const struct made_run missed = {.result = {JUDGED(EXPECTATION), .detail = "leaders.count"}};
static const struct made_run strict_churn = {
    .result = {JUDGED(EXPECTATION), .detail = STRICT_KEY, .harms = CHURN}};
static const struct made_run undecided = {.result = {JUDGED(UNDECIDED), .detail = "no item fired"}};
static const struct made_run varied = {.result = {JUDGED(NONDETERMINISTIC)}};
static const struct made_run crashed = {.result = {.verdict = VERDICT_DIED, .detail = "signal 11"}};
/* No leader was required at the end of these two. */
static const struct made_run not_required = {.result = {.verdict = VERDICT_PASS}};
static const struct made_run never_healthy = {.result = {.verdict = VERDICT_PASS,
                                                         .unjudged = true,
                                                         .harms = HARM_BIT(no_leader),
                                                         .detail = "never healthy"}};
static const struct made_run endless = {
    .result = {JUDGED(PASS)}, .failover_ms = 5000, .unfinished = true};
static const struct unknown_values unknown_harms = {.harms = true};
static const struct made_run stored_long_ago = {
    .result = {JUDGED(PASS), .unknown = &unknown_harms}};

enum { KINDS_MAX = 7, RUN_S = 10, COLUMNS_MAX = 400 };
typedef const struct made_run *made_runs[KINDS_MAX]; /* their seeds count from 1 */

struct made_sweep {
    struct scenario scenario;
    struct columns columns;
    struct sweep sweep;
};

static void set_metric(double *values, const struct columns *columns, const char *name, double to)
{
    const struct metric_ref ref = metric_named(name);
    uint32_t column = columns_find(columns, &ref);
    assert_quietly(column < COLUMNS_MAX);
    values[column] = to;
}

/* Adds the run to the store, or if that is NULL to the totals. */
static void add_run(struct totals *totals, struct store *store, const struct columns *columns,
                    const struct made_run *made, uint64_t seed)
{
    double values[COLUMNS_MAX] = {0}, phases[COLUMNS_MAX] = {0}, ms = made->failover_ms;
    for (size_t i = 0; i < countof(made->values) && made->values[i].metric; i++)
        set_metric(values, columns, made->values[i].metric, made->values[i].value);
    set_metric(values, columns, "outage.count", ms > 0);
    set_metric(values, columns, "outage.longest_ms", ms);
    set_metric(values, columns, "outage.total_ms", ms);
    set_metric(phases, columns, "failover.total_ms", ms);
    set_metric(phases, columns, "failover.outage_ms", ms);
    set_metric(phases, columns, "failover.detect_ms", ms - 100);
    set_metric(phases, columns, "failover.vote_ms", 100);
    set_metric(phases, columns, "failover.terms", made->terms);
    for (size_t i = 0; made->unfinished && i < columns->episode_count; i++)
        phases[i] = INFINITY;
    const struct episode_result outage = {.cause = CAUSE_CRASH,
                                          .outcome =
                                              made->unfinished ? OUTCOME_OPEN : OUTCOME_ELECTED,
                                          .values = phases,
                                          .kind = METRIC_EPISODE,
                                          .open = made->unfinished,
                                          .unended = made->unfinished,
                                          .at_least_ms = made->unfinished ? ms : 0};
    const struct expectation_sample of_objective = {columns->scenario->sweep_expect.count,
                                                    SAMPLE_MEASURED, .value = ms};
    struct result run = made->result;
    run.seed = seed;
    run.end_ns = run.simulated_ns = run.simulated_ns ? run.simulated_ns : RUN_S * NS_PER_S;
    run.rule = run.rule ? run.rule : "";
    run.later = run.later ? run.later : "";
    run.detail = run.detail ? run.detail : "";
    run.values = values;
    run.episode_count = ms > 0;
    run.outages = &outage;
    run.outages_end = &outage + run.episode_count;
    if (columns->scenario->objectives.count) {
        run.asked = &of_objective;
        run.asked_count = 1;
    }
    if (!store) {
        totals_add(totals, &run);
        return;
    }
    struct bytes packed = {0};
    pack_head(columns, &run, &packed);
    if (run.episode_count)
        pack_episode(&outage, columns->episode_count, &packed);
    ck_assert(store_add(store, &packed));
    free(packed.data);
}

/* `keys`, which may be NULL, are added to the scenario. */
static void open_scenario(struct made_sweep *made, const char *keys)
{
    struct error error;
    bool has_cluster = keys && strstr(keys, "'cluster'");
    const char *members =
        JOIN(",", str("'duration':'%ds'", RUN_S), IF(!has_cluster, "'cluster':{'nodes':3}"), keys);
    ck_assert_msg(quoted_read(str("{%s}", members), &made->scenario, &error), "%s", error.text);
    columns_open(&made->columns, &made->scenario);
}

static void open_sweep(struct made_sweep *made, const char *keys, const made_runs kinds,
                       bool backwards)
{
    open_scenario(made, keys);
    const struct made_run *runs[4000];
    uint64_t count = 0;
    for (size_t kind = 0; kind < KINDS_MAX && kinds[kind]; kind++)
        for (uint32_t i = 0; i < max_u64(kinds[kind]->times, 1); i++)
            runs[count++] = kinds[kind];
    struct totals *totals = totals_new(&made->columns, &(struct seed_range){1, count, 0, 1});
    for (uint64_t i = 0; i < count; i++) {
        uint64_t seed = backwards ? count - i : i + 1;
        add_run(totals, NULL, &made->columns, runs[seed - 1], seed);
    }
    totals_finish(totals, &made->sweep);
}

static void close_sweep(struct made_sweep *made)
{
    sweep_close(&made->sweep);
    columns_close(&made->columns);
    scenario_close(&made->scenario);
}

static struct sweep_report report_of(const struct sweep *sweep)
{
    static const struct settings none;
    return (struct sweep_report){sweep, "raftsim", "x.json", .settings = &none};
}

/* Returns the output, with one space for each run of white space. */
static const char *output_of(const struct sweep *sweep, enum sweep_format format, bool verbose)
{
    char *text = NULL;
    size_t size = 0, kept = 0;
    struct sweep_report report = report_of(sweep);
    struct doc doc = {.columns = COLUMNS_USUAL};
    report.verbose = verbose;
    FILE *out = open_memstream(&text, &size);
    if (format == SWEEP_JSON)
        tree_write(sweep_to_json(&report), out);
    else
        sweep_print_text(&report, &doc);
    doc_write(&doc, out);
    fclose(out);
    for (size_t i = 0; i < size; i++)
        if (!strchr(" \t\n", text[i]))
            text[kept++] = text[i];
        else if (kept && text[kept - 1] != ' ')
            text[kept++] = ' ';
    const char *output = str("%.*s", (int)kept, text);
    free(text);
    return output;
}

/* ---- the verdict ---- */

#define OBJECTIVE(name) "'objectives':{'" name "':'<= 2s'}"
#define CHECK(name, limit) "'sweep':{'expect':{'" name "':'" limit "'}}"
#define TOTAL "failover[crash].total_ms"
#define CUT_OFF RUN({JUDGED(UNDECIDED), .simulated_ns = NS_PER_S, .detail = "max_events"})

/* clang-format off */
static const struct {
    const char *keys;
    made_runs runs;
    int status;
    const char *line;
} verdicts[] = {
    /* None, one and all runs fail. */
    {NULL, {&good, &good}, 0, "PASS no harm was found in 2 runs"},
    {NULL, {&good, &unsafe}, 3, "FAIL the safety rule one-leader was violated in 1 of 2 runs"},
    {NULL, {&unsafe, &unsafe}, 3, "FAIL the safety rule one-leader was violated in all 2 runs"},
    {NULL, {&unsafe}, 3, "FAIL the safety rule one-leader was violated in the only run"},
    {NULL, {&good, BROKE(LIBRARY_FAILED, .detail = "it aborted")}, 3,
     "FAIL the library failed in 1 of 2 runs: it aborted"},
    /* The first of 70, 5, 3, 4, 1 and 6 wins. */
    {NULL, {&varied, &crashed}, 70, "FAIL raftsim crashed in 1 of 2 runs"},
    {NULL, {&unsafe, &varied}, 5, "FAIL one seed gave two results in 1 of 2 runs"},
    {NULL, {&leaderless, &unsafe}, 3,
     "FAIL the safety rule one-leader was violated in 1 of 2 runs"},
    {NULL, {&missed, &leaderless}, 4, "FAIL liveness was violated in 1 of 2 runs"},
    {"'expect':{'term.last':'<= 9','leaders.count':'>= 2'}", {&undecided, &missed}, 1,
     "FAIL the check leaders.count >= 2 failed in 1 of 2 runs"},
    {NULL, {&good, &undecided}, 6, "UNDECIDED raftsim cannot tell in 1 of 2 runs: no item fired"},
    /* A sweep is undecided only if no run could have elected a leader. */
    {NULL, {&never_healthy, &never_healthy}, 6,
     "UNDECIDED raftsim cannot tell in all 2 runs: never healthy"},
    {NULL, {&never_healthy, &good}, 0, "WARN 1 of 2 runs ended without a working leader"},
    /* A harm warns, unless the run is strict. Text omits the harms that another one causes. */
    {NULL, {&good, &churned}, 0, "WARN 1 of 2 runs had term churn"},
    {NULL, {&good, &meant_churn}, 0, "WARN as expected, 1 of 2 runs had term churn"},
    {NULL, {&churned, &meant_churn}, 0, "WARN all 2 runs had term churn (expected in 1 of them)"},
    {NULL, {&meant_churn, HARMED(OUTAGE | HARM_BIT(backlog), .expected = 0)}, 0,
     "WARN 1 of 2 runs went a long time "
     "without a working leader; 1 of 2 runs had term churn, as expected"},
    {NULL, {&good, &strict_churn}, 1,
     "FAIL 1 of 2 runs had term churn; strict mode fails on any unexpected harm"},
    {NULL, {&good, &stored_long_ago}, 0,
     "WARN harms are unknown in 1 of 2 runs (the results file does not record them all; repeat "
     "the sweep with a new --store file)"},
    /* What a pass claims. */
    {"'expect':{'leaders.count':'>= 1'}", {&good}, 0,
     "PASS every check passed, and no harm was found in 1 run"},
    {"'accept':['one-vote-per-term']", {&good}, 0,
     "PASS no check failed in 1 run; accepted rules may have been violated"},
    /* Objectives. */
    {OBJECTIVE("failover_ms"), {TOOK(900), TOOK(2000)}, 0,
     "PASS failover_ms was 2000 ms in the worst run; the objective is <= 2s"},
    {OBJECTIVE("failover_ms"), {TOOK(900), TOOK(2010)}, 1,
     "FAIL 1 of 2 runs missed failover_ms <= 2s; the worst took 2010 ms"},
    {OBJECTIVE("failover_ms"), {&missed, TOOK(2010)}, 1,
     "FAIL 1 of 2 runs missed failover_ms <= 2s; the worst took 2010 ms"},
    {OBJECTIVE("failover_ms"), {&leaderless, TOOK(2010)}, 4,
     "FAIL liveness was violated in 1 of 2 runs"},
    {OBJECTIVE("failover_ms.p99"), {TOOK(900), TOOK(900)}, 6,
     "UNDECIDED failover_ms.p99 was 900 ms (p99 of 2 runs); the objective is <= 2s (needs 368 "
     "runs)"},
    /* Of two undecided questions, the reason names the one that needs more runs. */
    {OBJECTIVE("failover_ms.p99") "," CHECK(TOTAL ".p90", "<= 2s"), {TOOK(900), TOOK(900)}, 6,
     "UNDECIDED failover_ms.p99 was 900 ms (p99 of 2 runs); the objective is <= 2s (needs 368 "
     "runs)"},
    {OBJECTIVE("failover_ms.p99") "," CHECK(TOTAL ".p999", "<= 2s"), {TOOK(900), TOOK(900)}, 6,
     "UNDECIDED the check " TOTAL ".p999 <= 2s needs 3,688 runs"},
    {"'sweep':{'expect':{'" TOTAL ".p90':'<= 2s','" TOTAL ".p99':'<= 2s'}}", {TOOK(900)}, 6,
     "UNDECIDED the check " TOTAL ".p99 <= 2s needs 368 runs"},
    /* Checks of the whole sweep. */
    {CHECK(TOTAL ".max", "<= 2s"), {TOOK(900), TOOK(2000)}, 0,
     "PASS every check passed, and no harm was found in 2 runs"},
    {CHECK(TOTAL ".max", "<= 2s"), {&undecided, TOOK(2001)}, 1,
     "FAIL " TOTAL ".max was 2001 ms; the check expects <= 2s"},
    {CHECK(TOTAL ".max", "<= 2s"), {&good}, 1,
     "FAIL " TOTAL ".max: no failover happened; the check expects <= 2s"},
    {"'sweep':{'expect':{'" TOTAL ".max':'<= 2s','" TOTAL ".min':'<= 1s'}}", {TOOK(2001)}, 1,
     "FAIL " TOTAL ".max was 2001 ms; the check expects <= 2s"},
};
/* clang-format on */

TEST(the_most_serious_finding_gives_the_status_and_the_reason_in_any_order_of_runs)
{
    for (size_t i = 0; i < 2 * countof(verdicts); i++) {
        struct made_sweep made;
        size_t row = i / 2;
        open_sweep(&made, verdicts[row].keys, verdicts[row].runs, i % 2);
        const struct sweep_report report = report_of(&made.sweep);
        const struct judgement judgement = sweep_judgement(&report);
        const char *line = JOIN(" ", judgement_word_name(judgement.word), judgement.reason);
        int status = sweep_status(&made.sweep);
        ck_assert_msg(status == verdicts[row].status && strcmp(line, verdicts[row].line) == 0,
                      "row %zu: %d, %s", row, status, line);
        close_sweep(&made);
    }
}

TEST(the_finished_runs_decide_a_sweep_that_stopped_early_but_it_is_no_plain_pass)
{
    static const struct {
        const struct made_run *run;
        uint64_t seeds;
        int signal_status;
        enum judgement_word word;
        const char *reason;
    } rows[] = {
        {&good, 1, 0, JUDGED_PASS, "no harm"},
        {&good, 2, 0, JUDGED_WARN, "the sweep has only 1 of 2 runs (stopped); so far, no harm"},
        {&unsafe, 2, 0, JUDGED_FAIL, "the sweep has only 1 of 2 runs (stopped); so far, the safe"},
        {&unsafe, 2, 130, JUDGED_UNDECIDED, "the sweep has only 1 of 2 runs"},
        {&good, 1, 143, JUDGED_UNDECIDED, "the sweep has only"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct made_sweep made;
        open_sweep(&made, NULL, (made_runs){rows[i].run}, false);
        made.sweep.range.last = rows[i].seeds;
        struct sweep_report report = report_of(&made.sweep);
        report.signal_status = rows[i].signal_status;
        report.ended = "stopped";
        const struct judgement got = sweep_judgement(&report);
        ck_assert_msg(got.word == rows[i].word && starts_with(got.reason, rows[i].reason),
                      "row %zu: %s", i, judgement_line(&got));
        close_sweep(&made);
    }
}

TEST(a_report_opens_with_the_objective_check_failure_or_harm_behind_its_verdict)
{
    const struct {
        const char *keys;
        made_runs runs;
        const char *grounds;
    } rows[] = {
        {NULL, {&good}, ""},
        {OBJECTIVE("failover_ms"), {TOOK(900)}, "objective"},
        {OBJECTIVE("failover_ms"), {TOOK(900), &churned}, "term-churn"},
        {OBJECTIVE("failover_ms"), {TOOK(3000), &churned}, "objective"},
        {CHECK(TOTAL ".max", "<= 2s"), {TOOK(3000), &churned}, "check"},
        {CHECK(TOTAL ".max", "<= 2s"), {TOOK(3000), &missed}, "runs"},
        {NULL, {&strict_churn}, "runs term-churn"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct made_sweep made;
        open_sweep(&made, rows[i].keys, rows[i].runs, false);
        const struct sweep_grounds got = sweep_grounds(&made.sweep);
        ck_assert_str_eq(JOIN(" ", IF(got.objective, "objective"), IF(got.check, "check"),
                              IF(got.group, "runs"),
                              got.harm < HARM_COUNT ? harm_at(got.harm)->name : ""),
                         rows[i].grounds);
        close_sweep(&made);
    }
}

/* ---- sweep.expect ---- */

#define FAST(count) PASSED(.failover_ms = 900, .terms = 1, .times = (count))
#define SPLITS(count) PASSED(.values = {{"split_votes", count}})
/* A run that reports values for the first check, as it does for windows and requests. */
#define REPORTS(...)                                                                               \
    {                                                                                              \
        JUDGED(PASS), .asked = (const struct expectation_sample[]){__VA_ARGS__},                   \
                      .asked_count = countof(((const struct expectation_sample[]){__VA_ARGS__}))   \
    }
#define IN_WINDOW(name, limit) "'windows':{'late':['5s','9s']}," CHECK(name "@late", limit)
#define LEADERLESS(ms) .values = {{"leaderless_ms", ms}}
#define STILL_LEADERLESS(ms)                                                                       \
    RUN(REPORTS({0, SAMPLE_REPLACED, ms, 0}, {0, SAMPLE_AT_LEAST, ms, 0}), LEADERLESS(ms))
#define REQUESTS(ms, count)                                                                        \
    {                                                                                              \
        0, SAMPLE_MEASURED, ms, count                                                              \
    }
#define WITH_CLIENT(name, limit) "'clients':[{'propose':{'every':'100ms'}}]," CHECK(name, limit)

/* clang-format off */
static const struct {
    const char *keys;
    made_runs runs;
    enum { HELD, MISSED, OPEN } answer;
    const char *got;
    uint64_t blamed_runs, worst_seed; /* the runs that miss the limit by themselves */
} checks[] = {
    {CHECK("safety", "holds"), {&good, &leaderless}, HELD, "holds", 0, 0},
    {CHECK("safety", "holds"), {&good, &unsafe}, MISSED, "broken", 0, 0},
    {CHECK("safety", "holds"), {&never_healthy}, HELD, "holds", 0, 0},
    {CHECK("liveness", "holds"), {&good, &unsafe}, HELD, "holds", 0, 0},
    {CHECK("liveness", "holds"), {&good, &leaderless}, MISSED, "absent", 0, 0},
    {CHECK("liveness", "holds"), {&not_required}, HELD, "not required", 0, 0},
    {CHECK("liveness", "holds"), {&never_healthy, &good}, HELD, "holds", 0, 0},
    {CHECK("liveness", "holds"), {&never_healthy}, OPEN, "could not be judged", 0, 0},
    /* A p99 needs 368 samples to pass, but not to fail. */
    {CHECK(TOTAL ".p99", "<= 2s"), {FAST(368)}, HELD, "900 ms", 0, 0},
    {CHECK(TOTAL ".p99", "<= 2s"), {FAST(367)}, OPEN, "- (needs 368 runs)", 0, 0},
    {CHECK(TOTAL ".p99", "<= 2s"), {FAST(1), &good}, OPEN, "- (needs 736 runs)", 0, 0},
    {CHECK(TOTAL ".p99", "<= 2s"), {FAST(1), TOOK(2001)}, MISSED, "2001 ms", 1, 2},
    /* An unfinished failover is slower than all others. */
    {CHECK(TOTAL ".p50", "<= 2s"), {FAST(9), &endless}, HELD, "900 ms", 1, 10},
    {CHECK(TOTAL ".max", "<= 9s"), {FAST(9), &endless}, MISSED, "it did not end", 1, 10},
    /* The worst run is the farthest from the limit, and then the one with the lowest seed. */
    {CHECK(TOTAL ".max", "<= 2s"), {TOOK(2000), TOOK(2500), TOOK(3000), TOOK(3000)}, MISSED,
     "3000 ms", 3, 3},
    {CHECK(TOTAL ".min", ">= 2s"), {TOOK(1500), TOOK(500), TOOK(9000)}, MISSED, "500 ms", 2, 2},
    {CHECK("failover[pause].total_ms.max", "<= 2s"), {TOOK(3000)}, MISSED, "no failover happened",
     0, 0},
    {CHECK(TOTAL ".count", "<= 1"), {FAST(2)}, MISSED, "2", 0, 0},
    {CHECK(TOTAL ".count", "== 0"), {&good}, HELD, "0", 0, 0},
    {CHECK("split_votes.mean", "<= 2"), {SPLITS(1), SPLITS(3)}, HELD, "2", 1, 2},
    {CHECK("split_votes.mean", "< 2"), {SPLITS(1), SPLITS(3)}, MISSED, "2", 1, 2},
    /* A run that was cut off might have met the limit later, unless it is already beyond it. */
    {"'max_events':1000," CHECK("split_votes.max", ">= 1"), {CUT_OFF}, OPEN, "runs were cut off",
     1, 1},
    {"'max_events':1000," CHECK("split_votes.max", ">= 1"), {&undecided}, MISSED, "0", 1, 1},
    {"'max_events':1000," CHECK("split_votes.max", "<= 1"), {CUT_OFF, SPLITS(2)}, MISSED, "2", 1,
     2},
    {CHECK("split_votes.max", ">= 1"), {CUT_OFF}, MISSED, "0", 1, 1},
    /* A time that has not ended is a lower bound: it can prove a miss of an upper limit only. */
    {CHECK("leaderless_ms.max", "<= 2s"), {&good, STILL_LEADERLESS(900)}, OPEN, "at least 900 ms",
     0, 0},
    {CHECK("leaderless_ms.max", "< 2s"), {&good, STILL_LEADERLESS(900)}, OPEN, "at least 900 ms",
     0, 0},
    {CHECK("leaderless_ms.max", "<= 2s"), {&good, STILL_LEADERLESS(2001)}, MISSED,
     "at least 2001 ms", 1, 2},
    {CHECK("leaderless_ms.max", ">= 1ms"), {STILL_LEADERLESS(900)}, HELD, "at least 900 ms", 0, 0},
    {CHECK("leaderless_ms.mean", ">= 1ms"),
     {STILL_LEADERLESS(900), PASSED(LEADERLESS(900)), PASSED(LEADERLESS(100)),
     STILL_LEADERLESS(500)},
     HELD, "at least 600 ms", 0, 0},
    /* A window counts only what the runs report for it. */
    {IN_WINDOW("split_votes.max", "<= 1"),
     {RUN(REPORTS({0, SAMPLE_MEASURED, 1, 0}), .values = {{"split_votes", 7}})}, HELD, "1", 0, 0},
    {IN_WINDOW("split_votes.max", "<= 1"),
     {RUN(REPORTS({0, SAMPLE_MEASURED, 1, 0})), RUN(REPORTS({0, SAMPLE_MEASURED, 2, 0}))}, MISSED,
     "2", 1, 2},
    {IN_WINDOW(TOTAL ".max", "<= 2s"),
     {RUN(REPORTS({0, SAMPLE_MEASURED, 900, 0})), RUN(REPORTS({0, SAMPLE_MEASURED, NAN, 0}))},
     MISSED, "it did not end", 1, 2},
    /* Requests are pooled, but only runs are independent. */
    {WITH_CLIENT("request.latency_ms.p99", "<= 10ms"),
     {RUN(REPORTS(REQUESTS(5, 990), REQUESTS(50, 10)))}, OPEN, "- (needs 368 runs)", 1, 1},
    {WITH_CLIENT("request.latency_ms.p99", "<= 10ms"),
     {RUN(REPORTS(REQUESTS(5, 989), REQUESTS(50, 11)))}, MISSED, "50 ms", 1, 1},
};
/* clang-format on */

TEST(a_check_of_all_runs_holds_is_missed_or_stays_open_and_names_the_runs_to_blame)
{
    for (size_t i = 0; i < 2 * countof(checks); i++) {
        struct made_sweep made;
        size_t row = i / 2;
        open_sweep(&made, checks[row].keys, checks[row].runs, i % 2);
        const struct expectation_result *got = made.sweep.findings;
        const struct blame *found = blames_find(&made.sweep.blames, got->bound);
        const struct blame blame = found ? *found : (struct blame){0};
        ck_assert_msg(got->held == (checks[row].answer == HELD) &&
                          got->in_doubt == (checks[row].answer == OPEN) &&
                          strcmp(got->got_text, checks[row].got) == 0 &&
                          blame.runs == checks[row].blamed_runs &&
                          blame.seed == checks[row].worst_seed,
                      "row %zu: held %d, open %d, %s; %s to blame, seed %s", row, got->held,
                      got->in_doubt, got->got_text, str_count(blame.runs), str_count(blame.seed));
        close_sweep(&made);
    }
}

/* ---- the figures ---- */

#define KAFKA                                                                                      \
    "'cluster':{'nodes':3,'raft':{'preset':'kraft-4.0'}},'elector':{'rules':'kraft'},"             \
    "'topics':[{'name':'t','partitions':1}],'clients':[{'produce':{'topic':'t','every':'100ms'}}]"
#define PARTITION_DOWN(ms, stall_ms)                                                               \
    .values = {{"partition.longest_outage_ms", ms}, {"produce.stall_ms", stall_ms}}
#define TERMS(count) PASSED(.failover_ms = 900, .terms = (count))
#define LOST(count) PASSED(.values = {{"produce.lost", count}})
#define SNAPSHOTS(sent, behind, ms)                                                                \
    PASSED(.values = {{"snapshots.sent", sent},                                                    \
                      {"snapshots.behind", behind},                                                \
                      {"snapshots.catch_up_ms", ms}})
#define WITH_SNAPSHOTS "'cluster':{'nodes':3,'raft':{'snapshot':{'every':100}}}"

enum view { BRIEF, VERBOSE, JSON };

/* clang-format off */
static const struct {
    const char *keys;
    made_runs runs;
    enum view view;
    const char *has, *lacks;
} figures[] = {
    /* The counts. A run is live if it ends with a working leader, and has no ongoing harm. */
    {NULL, {&good, &churned}, BRIEF, "2 runs 2 safe 2 live 0 undecided 0 failed a check",
     "skipped"},
    {NULL, {&good, &unsafe, &crashed}, BRIEF, "3 runs 1 safe 1 live 0 undecided", NULL},
    {NULL, {&good, &unsafe, &crashed}, BRIEF, "skipped the liveness check in 1 of 3 runs", NULL},
    {NULL, {&leaderless, &undecided, &missed}, BRIEF, "3 safe 1 live 1 undecided 1 failed a check",
     NULL},
    {NULL, {RUN({JUDGED(LIVENESS), .absent = true}), &not_required}, BRIEF, "2 safe 0 live", NULL},
    {NULL, {HARMED(HARM_BIT(followers_behind), .expected = 0)}, BRIEF, "1 safe 0 live", NULL},
    {NULL, {HARMED(HARM_BIT(data_lost), .expected = 0)}, BRIEF, "1 live 1 lost data", NULL},
    {NULL, {&never_healthy, &never_healthy}, BRIEF, "0 live 2 undecided", NULL},
    {NULL, {&never_healthy, &missed}, BRIEF, "1 live 0 undecided 1 failed", "never healthy"},
    {NULL, {&missed, &strict_churn, &strict_churn}, BRIEF,
     "1 failed a check 2 had an unexpected harm", NULL},
    {"'accept':['one-vote-per-term']", {&good}, BRIEF, "1 safe except for accepted rules", NULL},
    /* Runs beyond a missed objective's limit count as failed, each once. */
    {OBJECTIVE("failover_ms"), {TOOK(2000), TOOK(2010), TOOK(3000)}, BRIEF,
     "2 failed a check or objective", NULL},
    {OBJECTIVE("failover_ms"), {RUN({JUDGED(EXPECTATION), .detail = "x"}, .failover_ms = 3000)},
     BRIEF,
     "1 failed a check or objective", NULL},
    {OBJECTIVE("failover_ms"),
     {RUN({JUDGED(EXPECTATION), .detail = STRICT_KEY, .harms = CHURN}, .failover_ms = 3000)},
     BRIEF, "1 failed a check or objective", NULL},
    {OBJECTIVE("failover_ms.mean"), {FAST(9), TOOK(3000)}, BRIEF, "0 failed a check",
     "or objective"},
    {CHECK(TOTAL ".max", "<= 2s"), {FAST(1)}, BRIEF, "1 of 1 sweep checks passed.", "SWEEP CHECKS"},
    {CHECK(TOTAL ".max", "<= 2s"), {FAST(1)}, VERBOSE, "SWEEP CHECKS", "sweep checks passed"},
    /* Runs that failed alike are listed once, by their lowest seed. */
    {NULL, {&good, &unsafe, BROKE("log", .detail = "first"), BROKE("log", .detail = "second")},
     BRIEF,
     "violated in 2 runs (log): first raftsim run x.json --seed 3 raftsim explain x.json --seed 3",
     "second"},
    {NULL, {&missed, RUN({JUDGED(EXPECTATION), .detail = "term.last"}), &missed}, BRIEF,
     "A check failed in 2 runs: leaders.count raftsim run x.json --seed 1 A check failed in 1 "
     "run: term.last", "explain x.json --seed 2"},
    {NULL,
     {&strict_churn,
     RUN({JUDGED(EXPECTATION), .detail = STRICT_KEY, .harms = OUTAGE | CHURN, .expected = CHURN})},
     BRIEF, "in 1 run: long time without a leader (an unexpected harm fails a strict run)", NULL},
    {NULL, {&leaderless}, VERBOSE, "why raftsim explain x.json --seed 1", NULL},
    {NULL, {&leaderless}, VERBOSE, "raftsim plot x.json --seed 1", NULL},
    {NULL, {&good, &crashed}, VERBOSE, "raftsim crashed in 1 run: signal 11", "plot"},
    {NULL, {BROKE(LIBRARY_FAILED, .detail = "abort")}, BRIEF, "Your code failed in 1 run", NULL},
    {NULL, {BROKE("a", .later = "b c"), BROKE("a", .later = "c")}, BRIEF,
     "2 runs also broke c after the first violation. raftsim shrink x.json --seed 1 --rule c "
     "--out min.json 1 run also broke b", NULL},
    /* Harms that the verdict does not name. */
    {NULL, {&unsafe, &churned}, BRIEF, "also 1 of 2 runs had term churn",
     "runs violated a safety rule"},
    {NULL, {&unsafe, BROKE("log", .later = "")}, BRIEF, "also all 2 runs violated a safety rule",
     NULL},
    {NULL, {&varied, BROKE(LIBRARY_FAILED, .later = "")}, BRIEF,
     "1 of 2 runs stopped because the library failed", NULL},
    {NULL, {&unsafe, BROKE(LIBRARY_FAILED, .later = "")}, BRIEF,
     "all 2 runs violated a safety rule", NULL},
    {NULL, {&missed, &meant_churn}, BRIEF, "also as expected, 1 of 2 runs had term churn", NULL},
    {NULL, {&good, &strict_churn}, BRIEF, "strict mode fails", "also"},
    {NULL, {&good, &churned}, BRIEF, "WARN 1 of 2 runs had term churn", "also"},
    /* A harm's example is the lowest seed, among the unexpected ones if there are any. */
    {NULL, {&good, &meant_churn, &meant_churn}, BRIEF, "term-churn raftsim run x.json --seed 2",
     NULL},
    {NULL, {&meant_churn, &churned, &churned, &meant_churn}, BRIEF,
     "term-churn raftsim run x.json --seed 2", NULL},
    {NULL, {&meant_churn, &churned, &churned}, JSON,
     "\"runs\": 3, \"unexpected_runs\": 2, \"seed\": 2", NULL},
    {NULL, {&leaderless}, JSON, "\"long-outage\"", NULL},
    /* The worst runs. */
    {NULL, {TOOK(900), TOOK(3000), TOOK(1000), TOOK(2000)}, VERBOSE,
     "WORST seed 2 3 s, 1 term seed 4 2 s, 1 term", NULL},
    {NULL, {TOOK(900), TOOK(2000), TOOK(2000), TOOK(2000)}, VERBOSE,
     "WORST seed 2 2 s, 1 term seed 3 2 s, 1 term", NULL},
    {NULL, {TOOK(900), &endless}, BRIEF, "WORST seed 2 at least 5 s raftsim run x.json --seed 2",
     NULL},
    {NULL, {TOOK(900), &missed}, BRIEF, "A check failed", "WORST"},
    {NULL, {&good}, VERBOSE, "FAILED TERMS none", "WORST"},
    {OBJECTIVE("failover_ms"), {TOOK(2010), TOOK(3000)}, BRIEF, "WORST seed 2 for failover_ms",
     NULL},
    /* Partitions come first from 1 s on, or if their outage is the longer one. */
    {KAFKA, {TOOK(3000), PASSED(PARTITION_DOWN(1000, 0))}, BRIEF,
     "WORST seed 2 1 s of partition outage or producer wait", NULL},
    {KAFKA, {TOOK(3000), PASSED(PARTITION_DOWN(999, 0))}, BRIEF, "WORST seed 1 3 s", NULL},
    {KAFKA, {TOOK(500), PASSED(PARTITION_DOWN(100, 500))}, BRIEF,
     "WORST seed 2 500 ms of partition", NULL},
    {KAFKA, {&good, PASSED(PARTITION_DOWN(200, 0)), PASSED(PARTITION_DOWN(800, 0))}, BRIEF,
     "could not commit writes in 2 of 3 runs. Longest outage per run: p50 200 ms, p99 800 ms, "
     "longest 800 ms", NULL},
    {KAFKA, {&good, PASSED(PARTITION_DOWN(200, 0)), PASSED(PARTITION_DOWN(800, 0))}, JSON,
     "\"partition_outages\": { \"runs\": 2, \"median_ms\": 200, \"p99_ms\": 800, \"longest_ms\": "
     "800", NULL},
    {KAFKA, {PASSED(PARTITION_DOWN(200, 0))}, VERBOSE, "partition health per run, n = 1",
     "producer stall"},
    {KAFKA, {RUN({JUDGED(PASS), .open = HARM_BIT(partitions_down)}, PARTITION_DOWN(200, 0))},
     VERBOSE,
     "Values marked >= are lower bounds", NULL},
    {KAFKA, {LOST(0), LOST(1), LOST(4)}, BRIEF, "LOST 5 acknowledged records, up to 4 per run",
     "OUTAGES"},
    {KAFKA, {LOST(0)}, VERBOSE, "1 live", "LOST"},
    {WITH_SNAPSHOTS, {SNAPSHOTS(1, 0, 200), SNAPSHOTS(2, 1, 800)}, BRIEF,
     "1 follower had NOT CAUGHT UP when its run ended. Leaders sent 1.5 per run on average. "
     "Longest catch-up per run: p50 200 ms, p99 800 ms", NULL},
    {WITH_SNAPSHOTS, {SNAPSHOTS(1, 0, 200)}, BRIEF, "SNAPSHOTS Leaders sent 1 per run", NULL},
    {WITH_SNAPSHOTS, {SNAPSHOTS(0, 0, 0)}, BRIEF, "1 live", "SNAPSHOTS"},
    /* Outages, terms and elections. */
    {NULL, {TOOK(1000), TOOK(2000), TOOK(3000), &good}, JSON,
     "\"count\": 3, \"not_ended\": 0, \"median_ms\": 2000, \"p99_ms\": 3000, \"longest_ms\": "
     "3000, \"share\": 0.15", NULL},
    {NULL, {TOOK(1000), &endless}, JSON,
     "\"count\": 2, \"not_ended\": 1, \"median_ms\": 1000, \"p99_ms\": null, \"longest_ms\": "
     "5000, \"share\": 0.3", NULL},
    {NULL, {TERMS(2), TERMS(1), TERMS(2), &endless}, VERBOSE,
     "1 took 1 term, 2 took 2 terms FAILED", NULL},
    {NULL, {TERMS(1), TERMS(2), TERMS(3), TERMS(4), TERMS(5), TERMS(6), TERMS(9)}, VERBOSE,
     "1 took 5 terms, 2 took more (up to 9)", NULL},
    {NULL, {SPLITS(1), SPLITS(2), PASSED(.values = {{"terms.failed.log", 1}})}, VERBOSE,
     "FAILED TERMS split vote (3), ", NULL},
    {NULL, {FAST(864)}, VERBOSE, "(below 30 per day, with 95 % confidence)", NULL},
    {NULL, {FAST(1), PASSED(.values = {{"elections.unplanned", 2}})}, BRIEF,
     "UNPLANNED ELECTIONS 2 in 20 s of simulated time, or 8,640 per day [", NULL},
    {NULL, {FAST(1)}, BRIEF, "TOTAL 900 900 900 900 - 900", "UNPLANNED"},
    {NULL, {FAST(1), PASSED(.values = {{"elections.unplanned", 2}})}, JSON, "\"per_day\": 8640",
     NULL},
    {NULL, {&good, &unsafe}, JSON, "\"seeds\": \"1..2\", \"runs\": 2, \"complete\": true",
     "\"died\""},
    {NULL, {&good, &crashed}, JSON, "\"pass\": 1, \"died\": 1", NULL},
    {NULL, {&good, &strict_churn}, JSON, "\"detail\": \"strict\", \"harm\": \"term-churn\"", NULL},
    {NULL, {FAST(1), &endless}, JSON, "\"count\": 1, \"unended\": 1, \"min\": 900, \"max\": null",
     "independent"},
    /* The table of phases. A p99.9 needs 3,688 samples. */
    {NULL, {FAST(3687)}, BRIEF, "TOTAL 900 900 900 900 - 900", "prevote"},
    {NULL, {FAST(3688)}, BRIEF, "TOTAL 900 900 900 900 900 900", NULL},
    {NULL, {FAST(1), TOOK(1100)}, VERBOSE,
     "Mean: 900 detect + 0 prevote + 100 vote + 0 commit = 1000", "no quorum"},
    {NULL, {FAST(1), &endless}, VERBOSE, "n = 2 (1 unfinished, ranked slowest)", "Mean:"},
    {NULL, {FAST(498), TOOK(3000)}, VERBOSE, "Mean:", "slowest 1 %"},
    {NULL,
     {FAST(494), PASSED(.failover_ms = 2000, .times = 3), PASSED(.failover_ms = 3000, .times = 3)},
     VERBOSE,
     "Mean of the slowest 1 %: detect 2400, prevote 0, vote 100, commit 0", NULL},
    {NULL, {FAST(18), TOOK(1800)}, VERBOSE, "Mean:", "#"},
    {NULL, {FAST(19), TOOK(1800)}, VERBOSE, "## 95.0 % 1000-1100 0.0 %", "1900-"},
    {NULL, {FAST(190), PASSED(.failover_ms = 1800, .times = 9), TOOK(9000)}, VERBOSE,
     "1800-1900 # 4.5 % 1900-2000 0.0 % 2000- 1 run", NULL},
};
/* clang-format on */

TEST(the_output_has_the_counts_seeds_and_times_of_its_runs_in_any_order)
{
    for (size_t i = 0; i < 2 * countof(figures); i++) {
        struct made_sweep made;
        size_t row = i / 2;
        open_sweep(&made, figures[row].keys, figures[row].runs, i % 2);
        const char *output =
            output_of(&made.sweep, figures[row].view == JSON ? SWEEP_JSON : SWEEP_TEXT,
                      figures[row].view == VERBOSE);
        ck_assert_msg(strstr(output, figures[row].has) &&
                          !(figures[row].lacks && strstr(output, figures[row].lacks)),
                      "row %zu: %.2000s", row, output);
        close_sweep(&made);
    }
}

TEST(the_runs_that_passed_exclude_those_beyond_a_missed_objective)
{
    const struct {
        const char *keys;
        made_runs runs;
        const char *sentence;
    } rows[] = {
        {NULL, {&good, &missed}, "1 of 2 runs passed their checks."},
        {OBJECTIVE("failover_ms"),
         {TOOK(2000), TOOK(2010)},
         "1 of 2 runs passed their checks and objectives."},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct made_sweep made;
        open_sweep(&made, rows[i].keys, rows[i].runs, false);
        ck_assert_str_eq(sweep_describe_passed_runs(&made.sweep), rows[i].sentence);
        close_sweep(&made);
    }
}

TEST(the_curves_list_a_failed_run_a_missed_objective_and_the_longest_outage_each_seed_once)
{
    const struct {
        const char *keys;
        made_runs runs;
        const char *worst;
    } rows[] = {
        {NULL, {&good}, ""},
        {NULL,
         {TOOK(900), &unsafe},
         "2 did not pass (safety): one-leader; 1 longest outage: 900 ms, 1 term"},
        {OBJECTIVE("failover_ms"), {TOOK(900), TOOK(3000)}, "2 worst failover_ms"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct made_sweep made;
        open_sweep(&made, rows[i].keys, rows[i].runs, false);
        cJSON *curves = sweep_curves_json(&made.sweep);
        struct strs worst = {0};
        for (const cJSON *one = cJSON_GetObjectItem(curves, "worst")->child; one; one = one->next)
            strs_add(&worst, JOIN(" ", cJSON_GetObjectItem(one, "seed")->valuestring,
                                  cJSON_GetObjectItem(one, "why")->valuestring));
        ck_assert_str_eq(strs_join(worst, "; "), rows[i].worst);
        cJSON_Delete(curves);
        close_sweep(&made);
    }
}

/* ---- seeds and results files ---- */

/* A NULL `path` gives a temporary store. A NULL run leaves its seed out. */
static struct store *store_runs(const struct made_sweep *made, const char *path,
                                const made_runs runs)
{
    struct store *store;
    struct error error;
    ck_assert_msg(store_open(&store, path, &made->columns, &(struct settings){0}, &error) ==
                      STORE_OPEN,
                  "%s", error.text);
    for (size_t i = 0; i < KINDS_MAX; i++)
        if (runs[i])
            add_run(NULL, store, &made->columns, runs[i], i + 1);
    return store;
}

/* Only the stored runs are unsafe. */
TEST(a_resumed_sweep_runs_only_the_seeds_of_its_shard_that_the_store_lacks)
{
    static const struct {
        struct seed_range range;
        made_runs stored;
        uint64_t made, reused;
    } rows[] = {
        {{1, 3, 0, 1}, {NULL}, 3, 0},
        {{1, 4, 0, 1}, {NULL, &unsafe, &unsafe}, 2, 2},
        {{2, 3, 0, 1}, {&unsafe, &unsafe, &unsafe, &unsafe}, 0, 2},
        {{1, 6, 1, 2}, {&unsafe, NULL, &unsafe, &unsafe, &unsafe}, 2, 1},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct made_sweep made;
        open_scenario(&made, NULL);
        struct sweep_plan plan = {&made.columns, store_runs(&made, NULL, rows[i].stored),
                                  rows[i].range, .jobs = 1};
        ck_assert(sweep_run(&plan, &made.sweep));
        ck_assert_msg(plan.made == rows[i].made && made.sweep.unsafe == rows[i].reused &&
                          made.sweep.runs == rows[i].made + rows[i].reused,
                      "row %zu", i);
        ck_assert(store_close(plan.store, &(struct error){0}));
        close_sweep(&made);
    }
}

TEST(a_seed_in_two_shards_counts_once_and_must_have_the_same_run)
{
    static const struct made_run other = {.result = {JUDGED(PASS), .trace_hash = 0x40}};
    static const struct {
        made_runs shards[2];
        enum join_end end;
        uint64_t runs;
    } rows[] = {
        {{{&good}, {NULL, &other}}, JOINED, 2},
        {{{&good, &other}, {NULL, &other}}, JOINED, 2},
        {{{&good, &other}, {NULL, &good}}, JOIN_TWO_RUNS, 2},
        /* A run at which raftsim crashed has no hash to compare. */
        {{{&crashed, &good}, {&good, &crashed}}, JOINED, 2},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct made_sweep made;
        struct error error;
        char folder[] = "/tmp/raftsim-shards-XXXXXX", *paths[2];
        ck_assert_ptr_nonnull(mkdtemp(folder));
        open_scenario(&made, NULL);
        for (int shard = 0; shard < 2; shard++) {
            paths[shard] = copy_text(str("%s/%d.db", folder, shard));
            ck_assert(store_close(store_runs(&made, paths[shard], rows[i].shards[shard]), &error));
        }
        enum join_end end =
            sweep_join(&made.sweep, &made.columns,
                       &(struct shards){paths, 2, {1, 2, 0, 1}, &(struct seed_set){0}}, &error);
        for (int shard = 0; shard < 2; shard++) {
            unlink(paths[shard]);
            free(paths[shard]);
        }
        rmdir(folder);
        ck_assert_msg(end == rows[i].end && made.sweep.runs == rows[i].runs, "row %zu", i);
        close_sweep(&made);
    }
}

/* Returns the cell of a CSV table with a head and one row, neither of which has quotes. */
static const char *cell_of(const char *table, const char *column)
{
    const char *cell = strchr(table, '\n') + 1;
    for (; !starts_with(table, str("%s,", column)); table += strcspn(table, ",") + 1) {
        assert_quietly(strchr(cell, ','));
        cell = strchr(cell, ',') + 1;
    }
    return str("%.*s", (int)strcspn(cell, ",\r\n"), cell);
}

TEST(a_row_of_csv_names_the_harms_and_leaves_missing_values_empty)
{
    const struct {
        const struct made_run *run;
        const char *column, *cell;
    } rows[] = {
        {&meant_churn, "harms", "term-churn"},
        {&meant_churn, "unexpected_harms", ""},
        {&churned, "unexpected_harms", "term-churn"},
        {&crashed, "harms", "unknown"},
        {&crashed, "unexpected_harms", "unknown"},
        {&crashed, "simulated_ms", ""},
        {&good, "simulated_ms", "10000"},
        {SPLITS(3), "split_votes", "3"},
        {TOOK(900), "failover.total_ms.max", "900"},
        {TOOK(900), "startup.total_ms", ""},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct made_sweep made = {0};
        open_scenario(&made, NULL);
        struct store *store = store_runs(&made, NULL, (made_runs){rows[i].run});
        char *table = NULL;
        size_t size = 0;
        FILE *out = open_memstream(&table, &size);
        sweep_write_csv(&made.columns, store, &(struct seed_range){1, 1, 0, 1}, out);
        fclose(out);
        ck_assert_str_eq(cell_of(table, rows[i].column), rows[i].cell);
        free(table);
        ck_assert(store_close(store, &(struct error){0}));
        close_sweep(&made);
    }
}

TEST(a_shard_has_every_nth_seed_and_at_most_100_million)
{
    static const struct {
        struct seed_range range;
        uint64_t count;
        bool can_run;
    } rows[] = {
        {{7, 7, 0, 1}, 1, true},
        {{1, 10, 0, 3}, 4, true},
        {{1, 10, 1, 3}, 3, true},
        {{1, 2, 1, 3}, 1, true},
        {{1, 2, 2, 3}, 0, true},
        {{1, 100000000, 0, 1}, 100000000, true},
        {{1, 100000001, 0, 1}, 100000001, false},
        {{1, 200000000, 0, 2}, 100000000, true},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct error error;
        ck_assert_uint_eq(range_count(&rows[i].range), rows[i].count);
        ck_assert_msg(sweep_can_run(&rows[i].range, &error) == rows[i].can_run, "row %zu", i);
    }
}
