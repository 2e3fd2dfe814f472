/* The verdict of `compare` on made-up runs: "The verdict" in docs/sweep.md, and "Comparisons" in
 * reports/methods.md. The tolerance is 5 %, as in a gate, unless a row says otherwise. */
#include <math.h>

#include "sim/observe/measure/service.h"
#include "sim/study/change/faults.h"
#include "tests/unit/made_runs.h"
#include "tests/unit/unit.h"

/* A rating, and the result of a gate. */
#define SAME RATING_SAME, VERDICT_PASS
#define BETTER RATING_BETTER, VERDICT_PASS
#define WORSE RATING_WORSE, VERDICT_EXPECTATION
#define MIXED RATING_MIXED, VERDICT_UNDECIDED
#define UNSURE RATING_UNSURE, VERDICT_UNDECIDED
#define ALL MADE_SEEDS
#define FAST .failover_ms = 500
#define SLOW .failover_ms = 2000
#define NAMED "failover[crash].convergence_ms"

struct row {
    const char *name;
    enum rating rating;
    enum verdict gate;
    struct made_group groups[MADE_GROUPS];
    const char *says;
    enum change_reason reason;
    bool needs_seeds, has_cost, no_tolerance;
    const char *metric; /* given with --metric */
    struct made_sides sides;
};

static void assert_verdict(const struct row *row)
{
    struct made_runs *made = made_runs_new(row->groups, row->sides, row->metric);
    const struct change_request request = {
        made->runs, &made->criteria, 0, 1, row->no_tolerance ? 0 : .05, .depth = JUDGE_RISKS};
    struct change_verdict got = judge_change(&request);
    const char *text =
        got.harms.verdict == RATING_WORSE && got.rating == RATING_WORSE
            ? describe_change_loss(&got, "under A").reason
            : SENTENCES(change_sentence(&got, got.deciding), change_tolerance_text(&got));
    ck_assert_msg(got.rating == row->rating && change_gate(&got) == row->gate &&
                      got.reason == row->reason && change_has_cost(&got) == row->has_cost,
                  "%s: %s, gate %s, reason %d, cost %d: %s", row->name, rating_name(got.rating),
                  verdict_name(change_gate(&got)), got.reason, change_has_cost(&got), text);
    assert_contains(row->name, text, row->says);
    if (row->metric && row->rating == RATING_WORSE)
        ck_assert_msg(got.deciding == got.comparisons, "%s: another metric decides", row->name);
    if (row->rating == RATING_UNSURE || row->needs_seeds)
        ck_assert_msg(change_needs_seeds(&request) == row->needs_seeds, "%s: seeds", row->name);
    change_close(&got);
    made_runs_free(made);
}

/* clang-format off */
static const struct row safety[] = {
    {"no run is unsafe", SAME, {{0}}, .says = "No change: every seed gives the same failover"},
    {"one run of B", WORSE, {{1, .b.harms = UNSAFE}},
     .says = "Worse: B violates a safety rule in 1 of 40 runs (0 under A)."},
    {"one run of a faster B", WORSE, {{1, .b = {FAST, .harms = UNSAFE}}, {39, .b = {FAST}}},
     .says = "B violates a safety rule in 1 of 40"},
    {"one run of a B that loses no more data", WORSE,
     {{1, .b.harms = UNSAFE}, {39, .a.harms = LOST}}, .says = "in 1 of 40"},
    {"all runs of B", WORSE, {{ALL, .b.harms = UNSAFE}},
     .says = "all 40 runs violated a safety rule, compared with none under A"},
    {"one run of A", BETTER, {{1, .a.harms = UNSAFE}}, .says = "in 0 of 40 runs (1 under A)."},
    {"all runs of A", BETTER, {{ALL, .a.harms = UNSAFE}}, .says = "(40 under A)."},
    {"one run of A, and B is slower", MIXED, {{1, .a.harms = UNSAFE}, {39, .b = {SLOW}}},
     .says = "; but no run violated a safety rule"},
    {"all runs of A, and B is slower", BETTER, {{ALL, .a.harms = UNSAFE, .b = {SLOW}}},
     .has_cost = true},
    {"one run of each", RATING_UNSAFE, VERDICT_PASS, {{1, .a.harms = UNSAFE, .b.harms = UNSAFE}},
     .says = "in 1 of 40 runs (1 under A). Timings are not compared."},
    {"one of A and two of B", WORSE,
     {{1, .a.harms = UNSAFE, .b.harms = UNSAFE}, {1, .b.harms = UNSAFE}}, .says = "in 2 of 40"},
    {"all of A and one of B", RATING_UNSAFE, VERDICT_PASS,
     {{1, .a.harms = UNSAFE, .b.harms = UNSAFE}, {39, .a.harms = UNSAFE}}, .says = "Undecided"},
    {"all of each, and B is faster", RATING_UNSAFE, VERDICT_PASS,
     {{ALL, .a.harms = UNSAFE, .b = {FAST, .harms = UNSAFE}}}, .says = "Undecided"},
    {"all of each, and B is slower", RATING_UNSAFE, VERDICT_UNDECIDED,
     {{ALL, .a.harms = UNSAFE, .b = {SLOW, .harms = UNSAFE}}}, .says = "Undecided"},
};

static const struct row harms[] = {
    {"a rare new harm", UNSURE, {{1, .b.harms = LOST}}, .needs_seeds = true},
    {"more seeds cannot help runs that stop early", UNSURE,
     {{1, .a.stops_early = true, .b.harms = LOST}}, .needs_seeds = false},
    {"speed excuses no harm", WORSE, {{ALL, .b = {FAST, .harms = LOST}}}, .says = "lost"},
    {"a harm is traded for a lesser one", MIXED,
     {{10, .a.harms = LOST}, {10, .b = {.harms = OUTAGE, .amount = 1}}},
     .reason = REASON_TRADED_HARMS,
     .says = "none did after the change; but 10 of 40 runs went a long time "
     "without a working leader"},
    {"for a more serious one", WORSE,
     {{10, .a = {.harms = OUTAGE, .amount = 1}}, {10, .b.harms = LOST}}, .says = "lost"},
    {"slower, with a harm in half as many runs", BETTER,
     {{20, .a.harms = LOST, .b = {SLOW}}, {20, .a.harms = LOST, .b = {SLOW, .harms = LOST}}},
     .has_cost = true},
    {"in one run more", MIXED,
     {{19, .a.harms = LOST, .b = {SLOW}}, {21, .a.harms = LOST, .b = {SLOW, .harms = LOST}}},
     .says = "; but 21 of 40 runs lost acknowledged data"},
    {"slower, without a rare harm", MIXED, {{1, .a.harms = LOST}, {39, .b = {SLOW}}},
     .says = "Mixed: "},
    {"slower, with a rare harm in fewer runs", WORSE,
     {{1, .a.harms = LOST}, {1, .a.harms = LOST, .b.harms = LOST}, {38, .b = {SLOW}}},
     .says = "Worse: "},
    {"slower, without a rare long outage", WORSE,
     {{1, .a = {.harms = OUTAGE, .amount = 1}}, {39, .b = {SLOW}}}, .says = "Worse: "},
    {"slower, and the fault now fires", WORSE,
     {{ALL, .a.harms = HARM_BIT(fault_not_fired), .b = {SLOW}}}, .says = "Worse: "},
    {"a halved harm excuses no --metric", WORSE, .metric = NAMED,
     .groups = {{ALL, {.harms = LOST, .convergence_ms = 100}, {.convergence_ms = 200}}}},
    {"nor runs that end without a leader", WORSE,
     {{ALL, .a.harms = LOST, .b.harms = NO_LEADER}},
     .says = "no leader is elected in 40 of 40 runs (0 under A)"},
    {"all runs now end with a leader", BETTER, {{10, .a.harms = NO_LEADER}},
     .says = "all 40 runs end with a leader (10 did not under A)"},
    {"as many end without one", SAME,
     {{2, {.harms = NO_LEADER, .unended = NO_LEADER}, {.harms = NO_LEADER, .unended = NO_LEADER}}},
     .says = "Under B, 2 of 40 runs end without a leader (2 under A)."},
    {"9 more undecided runs", SAME, {{9, .b.undecided = true}}, .says = NULL},
    {"10 more", UNSURE, {{10, .b.undecided = true}}, .needs_seeds = false},
    {"all runs of both are undecided", UNSURE, {{ALL, .a.undecided = true, .b.undecided = true}},
     .needs_seeds = false},
};

static const struct row times[] = {
    {"5 % slower", SAME, {{ALL, .b.failover_ms = 1049}},
     .says = "goes from 1 s to 1.05 s; typical values rise by at most 5 %. There are too few runs "
             "to judge p99"},
    {"over 5 % slower", WORSE, {{ALL, .b.failover_ms = 1051}},
     .says = "Worse: failover p90 rises from 1 s to 1.05 s, and the median rises from 1 s to "
             "1.05 s. The tolerance is 5 %."},
    {"5 % faster", SAME, {{ALL, .a.failover_ms = 1049}}, .says = "No change"},
    {"over 5 % faster", BETTER, {{ALL, .a.failover_ms = 1051}}, .says = "p90 falls"},
    {"1 % without a tolerance", SAME, {{ALL, {SLOW}, {.failover_ms = 2019}}}, .no_tolerance = true,
     .says = "typical values change by at most 5 %"},
    {"over 1 %", WORSE, {{ALL, {SLOW}, {.failover_ms = 2021}}}, .no_tolerance = true},
    {"10 ms of failover", SAME, {{ALL, .a.failover_ms = 50, .b.failover_ms = 60}},
     .says = "at most 10 ms"},
    {"11 ms", WORSE, {{ALL, .a.failover_ms = 50, .b.failover_ms = 61}}, .says = "to 61 ms"},
    {"100 ms of waiting", SAME, {{ALL, .a.wait_ms = 200, .b.wait_ms = 300}}, .says = "failover"},
    {"101 ms", WORSE, {{ALL, .a.wait_ms = 200, .b.wait_ms = 301}}, .says = "client wait"},
    {"twice the change in `every`", SAME, {{ALL, .a.wait_ms = 200, .b.wait_ms = 1000}},
     .sides.b = "clients[0].propose.every=100ms"},
    {"more than that", WORSE, {{ALL, .a.wait_ms = 200, .b.wait_ms = 1001}},
     .sides.b = "clients[0].propose.every=100ms"},
    {"B sends less often", WORSE, {{ALL, .a.wait_ms = 200, .b.wait_ms = 301}},
     .sides.a = "clients[0].propose.every=100ms"},
    {"a later criterion loses under 25 % of the gain", BETTER,
     {{ALL, {.wait_ms = 1000}, {.wait_ms = 200, .failover_ms = 1199}}}, .has_cost = true,
     .says = "to 200 ms. However, failover p90 rises"},
    {"it loses 25 %", MIXED, {{ALL, {.wait_ms = 1000}, {.wait_ms = 200, .failover_ms = 1200}}},
     .has_cost = true, .says = "to 200 ms; but failover p90 rises"},
    {"it gains under 25 % of the loss", WORSE,
     {{ALL, {.wait_ms = 200, .failover_ms = 1199}, {.wait_ms = 1000}}}, .has_cost = true},
    {"it gains 25 %", MIXED, {{ALL, {.wait_ms = 200, .failover_ms = 1200}, {.wait_ms = 1000}}},
     .has_cost = true},
    {"no gain excuses a --metric", WORSE, .metric = NAMED, .says = NAMED " p90 rises",
     .groups = {{ALL, {.convergence_ms = 100}, {FAST, .convergence_ms = 110}}}},
    {"a --metric that no run has", UNSURE, .metric = NAMED, .says = "no run has a value for"},
    {"only A has the metric", UNSURE, {{ALL, .a.wait_ms = 200}}, .says = "under B"},
    {"7 seeds prove no change at 99 %", UNSURE, {{7, .b = {SLOW}}}, .sides.seeds = 7,
     .needs_seeds = true, .says = "about 40 seeds are needed"},
    {"8 do if all agree", WORSE, {{8, .b = {SLOW}}}, .sides.seeds = 8,
     .says = "and for the typical seed it is 1 s higher"},
    {"20 give the median an interval", WORSE, {{20, .b = {SLOW}}}, .sides.seeds = 20,
     .says = "median failover rises"},
    {"3 seeds are slower, which may be chance", UNSURE, {{3, .b = {SLOW}}}, .needs_seeds = true,
     .says = "mean failover goes from 1 s to 1.07 s; about 90 seeds are needed"},
    {"3 seeds are faster, which rules out a loss", SAME, {{3, .a = {SLOW}}}, .says = "No change"},
    {"but not a change", UNSURE, {{3, .a = {SLOW}}}, .no_tolerance = true, .needs_seeds = true},
    {"slower on other seeds", WORSE, {{ALL, .b = {SLOW}}}, .sides.other_seeds = true},
    {"faster on other seeds", BETTER, {{ALL, .b = {FAST}}}, .sides.other_seeds = true},
    {"other seeds need more evidence", UNSURE, {{15, .b = {SLOW}}}, .sides.other_seeds = true,
     .needs_seeds = true},
    {"than the same seeds", WORSE, {{15, .b = {SLOW}}}, .says = "rises"},

    {"more downtime overrules faster elections", WORSE,
     {{ALL, {.downtime_ms = 1000}, {FAST, .downtime_ms = 3000}}},
     .says = "time without a working leader rises from 1 s to 3 s per run. The tolerance is 5 %."},
    {"less downtime overrules slower ones", BETTER,
     {{ALL, {.downtime_ms = 3000}, {SLOW, .downtime_ms = 2000}}}, .says = "leader falls from 3 s"},
    {"more downtime overrules shorter outages", WORSE, .metric = "failover[crash].outage_ms",
     .groups = {{ALL, {.downtime_ms = 1000}, {FAST, .downtime_ms = 3000}}},
     .says = "leader rises from 1 s to 3 s"},
    {"less downtime excuses no longer outages", WORSE, .metric = "failover[crash].outage_ms",
     .groups = {{ALL, {.downtime_ms = 3000}, {SLOW, .downtime_ms = 2000}}},
     .says = "outage_ms p90 rises"},
    {"a controller's downtime", WORSE, {{ALL, .a.downtime_ms = 1000, .b.downtime_ms = 3000}},
     .sides.kafka = true, .says = "time without a working controller rises"},
    {"the longest outage counts too", WORSE, {{ALL, .a.longest_ms = 1000, .b.longest_ms = 2000}},
     .says = "longest outage p90 rises"},
    {"but need not be proved equal", SAME,
     {{3, .a.longest_ms = 1000, .b.longest_ms = 2000},
      {37, .a.longest_ms = 1000, .b.longest_ms = 1000}}, .says = "No change"},
    {"downtime agrees", WORSE, {{ALL, {.downtime_ms = 1000}, {SLOW, .downtime_ms = 2000}}},
     .says = "failover p90 rises"},
    {"downtime in a longer run", SAME, {{ALL, .a.downtime_ms = 1000, .b.downtime_ms = 2000}},
     .sides.b = "duration=20s"},
    {"downtime that may be chance", UNSURE,
     {{3, .a.downtime_ms = 1000, .b.downtime_ms = 2000},
      {37, .a.downtime_ms = 1000, .b.downtime_ms = 1000}},
     .needs_seeds = true, .says = "mean time without a leader goes from 1 s"},

    {"7 runs depose a leader", SAME, {{7, .b.disrupted = 1}}, .says = "No change"},
    {"8 do, which is significant at 99 %", WORSE, {{8, .b.disrupted = 1}},
     .says = "a healthy leader is deposed in 8 of 40 runs (0 under A)"},
    {"8 no longer do", BETTER, {{8, .a.disrupted = 1}}, .says = "in 0 of 40 runs (8 under A)"},
    {"faster, but leaders are deposed", MIXED, {{ALL, .b = {FAST, .disrupted = 1}}},
     .says = "; but a healthy leader is deposed"},
    {"7 runs depose a partition's leader", SAME, {{7, .b.spurious = 1}}, .sides.kafka = true},
    {"8 do", WORSE, {{8, .b.spurious = 1}}, .sides.kafka = true,
     .says = "a working partition leader is replaced in 8 of 40 runs (0 under A)"},
    {"deposed controllers do not hide them", WORSE,
     {{ALL, {.disrupted = 1}, {.disrupted = 1, .spurious = 1}}}, .sides.kafka = true,
     .says = "a working partition leader is replaced"},
    {"nor do they hide deposed controllers", WORSE,
     {{ALL, {.spurious = 1}, {.disrupted = 1, .spurious = 1}}}, .sides.kafka = true,
     .says = "a healthy leader is deposed"},
    {"they weigh as much as the elector's timeout", MIXED,
     {{ALL, {.wait_ms = 9000}, {.wait_ms = 2000, .spurious = 1}}}, .sides.kafka = true,
     .has_cost = true, .says = "; but a working partition leader is replaced"},
    {"7 runs have an unnecessary election", SAME, {{7, .b.unnecessary = 1}}, .says = "No change"},
    {"8 have", WORSE, {{8, .b.unnecessary = 1}},
     .says = "a leader is replaced without a new fault in 8 of 40 runs (0 under A)"},
    {"two failed terms are a split vote", SAME, {{ALL, .b.failed_terms = 2}}, .says = "No change"},
    {"three are churn", WORSE, {{ALL, .b.failed_terms = 3}}, .says = "terms keep rising in 40"},
    {"a baseline does not record them", SAME, {{ALL, .b.failed_terms = 3}}, .sides.saved = true},
    {"5 points more elections take two terms", SAME, {{8, .b.terms = 2}}, .sides.seeds = 160},
    {"over 5 points", WORSE, {{9, .b.terms = 2}}, .sides.seeds = 160,
     .says = "an election takes more than one term in 9 of 160 elections (0 under A)"},
};

/* 100 ms are 1 % of the run. */
static const struct row failures[] = {
    {"under 100 ms of requests", SAME, {{ALL, .b.failed_share = .009}}, .says = "No change"},
    {"over 100 ms", WORSE, {{ALL, .b.failed_share = .011}},
     .says = "the share of failed requests rises from 0 % to 1.1 %"},
    {"fewer fail", BETTER, {{ALL, .a.failed_share = .2}}, .says = "falls from 20 % to 0 %"},
    {"within the tolerance", SAME, {{ALL, .a.failed_share = .5, .b.failed_share = .52}},
     .says = "No change"},
    {"a run of half the length has twice the share", SAME,
     {{ALL, .a.failed_share = .2, .b.failed_share = .41}}, .sides.a = "duration=20s"},
    {"but not more", WORSE, {{ALL, .a.failed_share = .2, .b.failed_share = .43}},
     .sides.a = "duration=20s"},
    {"a rise that may be chance", UNSURE, {{3, .b.failed_share = .2}}, .needs_seeds = true,
     .says = "seeds are needed to rule out chance"},
    {"a faster failover", MIXED, {{ALL, .b = {FAST, .failed_share = .2}}}, .has_cost = true},
    {"shorter waits and 4 points more", MIXED,
     {{ALL, {.wait_ms = 900}, {.wait_ms = 200, .failed_share = .04}}}, .has_cost = true},
    {"6 points more overrule the waits", WORSE,
     {{ALL, {.wait_ms = 900}, {.wait_ms = 200, .failed_share = .06}}}, .says = "to 6 %"},
    {"longer waits end the failures", BETTER,
     {{ALL, {.wait_ms = 200, .failed_share = .2}, {.wait_ms = 900}}}, .has_cost = true,
     .says = "However, client wait"},
    {"they only halve them", MIXED,
     {{ALL, {.wait_ms = 200, .failed_share = .2}, {.wait_ms = 900, .failed_share = .1}}},
     .has_cost = true},
    {"a fixed harm does not excuse them", MIXED, {{ALL, .a.harms = LOST, .b.failed_share = .02}},
     .reason = REASON_FAILED_REQUESTS, .says = "despite other gains, the share of failed"},
    {"4 points come with an accepted slowdown", BETTER,
     {{ALL, .a.harms = LOST, .b = {SLOW, .failed_share = .04}}}, .has_cost = true},
    {"6 points never pass", MIXED, {{ALL, .a.harms = LOST, .b = {SLOW, .failed_share = .06}}},
     .reason = REASON_FAILED_REQUESTS},
    {"nor do 6 that may be chance", UNSURE,
     {{3, .a.harms = LOST, .b.failed_share = .8}, {37, .a.harms = LOST}},
     .reason = REASON_FAILED_REQUESTS, .needs_seeds = true},
};

#define BY_LEADER .ack_risk = ACK_BY_LEADER
#define COPIES .reason = REASON_COPIES
static const struct row acks[] = {
    {"equally weak", SAME, {{ALL, {BY_LEADER}, {BY_LEADER}}}, .says = "No change"},
    {"weaker", WORSE, {{ALL, .b = {BY_LEADER}}}, COPIES,
     .says = "weaker in all 40 runs: records are now acknowledged without waiting for a follower."},
    {"weaker in one run", UNSURE, {{1, .b = {BY_LEADER}}}, COPIES, .needs_seeds = true},
    {"weaker and faster", MIXED, {{ALL, .b = {FAST, BY_LEADER}}}, COPIES,
     .says = "follower; but failover p90 falls"},
    {"none, and faster", WORSE, {{ALL, .b = {FAST, .ack_risk = ACK_NEVER}}}, COPIES,
     .says = "now sent without any acknowledgement."},
    {"weaker, and data is lost", WORSE, {{ALL, .b = {BY_LEADER, .harms = LOST}}}, .says = "lost"},
    {"weaker, with a long outage", WORSE, {{ALL, .b = {BY_LEADER, .harms = OUTAGE, .amount = 1}}},
     .says = "a long time"},
    {"stronger", BETTER, {{ALL, .a = {BY_LEADER}}}, COPIES,
     .says = "stronger in all 40 runs: records are no longer acknowledged"},
    {"stronger and faster", BETTER, {{ALL, {BY_LEADER}, {FAST}}}, .says = "failover p90 falls"},
    {"stronger and slower", MIXED, {{ALL, {BY_LEADER}, {SLOW}}}, COPIES, .says = "; but failover"},
    {"stronger, but data is lost", WORSE, {{ALL, {BY_LEADER}, {.harms = LOST}}}, .says = "lost"},
    {"stronger, but one run is unsafe", WORSE,
     {{1, {BY_LEADER}, {.harms = UNSAFE}}, {39, .a = {BY_LEADER}}}, .says = "safety rule"},
};
/* clang-format on */

TEST_EACH(one_more_unsafe_run_is_worse_whatever_else_changes, 0, countof(safety))
{
    assert_verdict(&safety[_i]);
}

TEST_EACH(harms_matter_more_than_times, 0, countof(harms))
{
    assert_verdict(&harms[_i]);
}

TEST_EACH(a_time_counts_if_its_change_is_significant_and_large_enough, 0, countof(times))
{
    assert_verdict(&times[_i]);
}

TEST_EACH(shorter_waits_never_excuse_more_failed_requests, 0, countof(failures))
{
    assert_verdict(&failures[_i]);
}

TEST_EACH(weaker_acknowledgements_never_pass, 0, countof(acks))
{
    assert_verdict(&acks[_i]);
}

/* ---- the figures behind a verdict ---- */

TEST(a_comparison_reports_what_moved_and_by_how_much)
{
    const struct made_group groups[MADE_GROUPS] = {
        {10, .a.unplanned = 1, .b = {.failover_ms = 1400, .terms = 3, .unplanned = 2}},
        {1, .b.failover_ms = 900},
        {9, .b.failover_ms = 1500, .b.disrupted = 1}};
    struct made_runs *made = made_runs_new(groups, (struct made_sides){0}, NULL);
    struct comparison c;
    compare_sides(&c, made->runs, runs_ask(made->runs, "failover[crash].total_ms"),
                  (const uint32_t[]){0, 1}, (struct tolerance){0});
    const struct change *mean = &c.changes[CHANGE_MEAN];
    /* The changes have a standard deviation of 231.83, and t is 2.0227 for 39 degrees of freedom.
     */
    const double figures[][2] = {{mean->gap.number, 210},
                                 {mean->paired.low, 210 - 74.14},
                                 {mean->paired.high, 210 + 74.14},
                                 {c.changes[CHANGE_P90].gap.number, 500},
                                 {c.loss, 1000}, /* a deposed leader costs an election timeout */
                                 {c.gain, 0},
                                 {c.lost.sum, 8500},
                                 {c.gained.sum, -100},
                                 {c.all.terms, 20},
                                 {c.all.phases[PHASE_DETECT], 8400},
                                 {(double)c.lost.pairs, 19},
                                 {(double)c.rose.seed, 12},
                                 {(double)c.fell.seed, 11},
                                 {(double)c.unplanned[0].hits, 10},
                                 {(double)c.unplanned[1].hits, 20},
                                 {c.simulated_days[1] * 86400, 400}};
    for (size_t i = 0; i < countof(figures); i++)
        ck_assert_msg(fabs(figures[i][0] - figures[i][1]) < .1, "%zu: %f", i, figures[i][0]);
    compare_close(&c);
    made_runs_free(made);
}

static const struct {
    const char *metric;
    double value;
    const char *text;
} numbers[] = {{"client.wait_ms", 99999.9, "99999.9"}, {"client.wait_ms", 100000, "100000"},
               {"client.wait_ms", INFINITY, "never"},  {"client.wait_ms", -INFINITY, "-never"},
               {"client.wait_ms", -0.0, "0.0"},        {"term.last", 9999, "9999.00"},
               {"term.last", 10000, "10000"},          {"client.failed_share", .5, "0.50000"}};

TEST_EACH(large_figures_have_no_decimals, 0, countof(numbers))
{
    ck_assert_str_eq(metric_number(metric_named(numbers[_i].metric).metric, numbers[_i].value),
                     numbers[_i].text);
}

/* ---- one of the standard faults ---- */

/* clang-format off */
static const struct {
    const char *name;
    enum rating rating;
    enum verdict gate;
    struct made_group groups[MADE_GROUPS];
    bool a_stays_down, few_seeds, needs_seeds;
} faults[] = {
    {"slower", WORSE, .groups = {{ALL, .b = {SLOW}}}},
    {"slower where A stays down", SAME, {{ALL, .b = {SLOW}}}, .a_stays_down = true},
    {"a new harm there", WORSE, {{ALL, .b.harms = LOST}}, .a_stays_down = true},
    {"more failed requests there", WORSE, {{ALL, .b.failed_share = .2}}, .a_stays_down = true},
    {"noise", SAME, .groups = {{5, .b = {SLOW}}, {5, .a = {SLOW}}}},
    {"noise on too few seeds", UNSURE, {{5, .b = {SLOW}}, {5, .a = {SLOW}}}, .few_seeds = true},
    {"noise in which B looks slower", UNSURE, {{3, .b = {SLOW}}}, .needs_seeds = true},
    {"a rare harm", UNSURE, {{1, .b.harms = LOST}}, .needs_seeds = true},
    {"rarely weaker acknowledgements", UNSURE, {{1, .b = {BY_LEADER}}}, .needs_seeds = true},
    {"undecided runs", UNSURE, .groups = {{ALL, .b.undecided = true}}},
};
/* clang-format on */

TEST_EACH(a_fault_is_in_doubt_only_if_b_looks_worse, 0, countof(faults))
{
    struct made_runs *made = made_runs_new(faults[_i].groups, (struct made_sides){0}, NULL);
    const struct change_request request = {made->runs, &made->criteria,     0, 1,
                                           .05,        .depth = JUDGE_RISKS};
    struct change_verdict change = judge_change(&request);
    struct fault_rating got =
        rate_fault_runs(&change, faults[_i].a_stays_down, !faults[_i].few_seeds);
    ck_assert_msg(got.rating == faults[_i].rating && got.gate == faults[_i].gate, "%s: %s, %s",
                  faults[_i].name, rating_name(got.rating), verdict_name(got.gate));
    ck_assert(got.has_times == !faults[_i].a_stays_down);
    ck_assert_msg(fault_needs_seeds(&request) == faults[_i].needs_seeds, "%s", faults[_i].name);
    change_close(&change);
    made_runs_free(made);
}
