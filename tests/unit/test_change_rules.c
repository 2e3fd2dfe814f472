/* The steps that revise a verdict: objectives, timeouts, and the exceptions for standard faults. */
#include "sim/study/change/faults.h"
#include "sim/study/change/ranking.h"
#include "tests/unit/made_runs.h"
#include "tests/unit/unit.h"

/* ---- objectives ---- */

/* clang-format off */
static const struct {
    const char *name;
    const char *a, *b; /* a letter per objective: met (y), missed (n), undecided (?), close (~) */
    enum rating so_far, rating;
    struct change_verdict verdict;
    struct comparison deciding;
    bool named, other_limit;
    const char *says;
} objectives[] = {
    {"still met", "y", "y", RATING_WORSE, RATING_WORSE, .says = ""},
    {"still missed", "n", "n", RATING_SAME, RATING_SAME, .says = ""},
    {"newly missed", "y", "n", RATING_BETTER, RATING_WORSE, .says = "first <= 5s is now missed"},
    {"newly missed and already worse", "y", "n", RATING_WORSE, RATING_WORSE, .says = ""},
    {"newly met", "n", "y", RATING_WORSE, RATING_BETTER, .says = "now met (new instead of old)"},
    {"the second is newly met", "yn", "yy", RATING_WORSE, RATING_BETTER, .says = "second"},
    {"another is still missed", "nn", "yn", RATING_WORSE, RATING_WORSE, .says = ""},
    {"another is undecided", "n?", "y?", RATING_WORSE, RATING_WORSE, .says = ""},
    {"one for another", "ny", "yn", RATING_SAME, RATING_MIXED,
     .says = "; but the objective second"},
    {"A was undecided", "?", "n", RATING_SAME, RATING_SAME, .says = ""},
    {"A was too close to call", "~", "n", RATING_SAME, RATING_SAME, .says = ""},
    {"B is too close to call", "n", "~", RATING_SAME, RATING_SAME, .says = ""},
    {"the limit changed", "y", "n", RATING_SAME, RATING_SAME, .other_limit = true},
    {"met, but less safe", "n", "y", RATING_WORSE, RATING_WORSE,
     .verdict.harms.rows[HARM_safety].rating = RATING_WORSE},
    {"met, but data is lost", "n", "y", RATING_WORSE, RATING_WORSE,
     .verdict.harms.rows[HARM_data_lost].rating = RATING_WORSE},
    {"met, but records are dropped", "n", "y", RATING_WORSE, RATING_WORSE,
     .verdict.harms.rows[HARM_records_dropped].rating = RATING_WORSE},
    {"met, but one run is unsafe", "n", "y", RATING_WORSE, RATING_WORSE,
     .deciding.rates[RATE_BROKEN].sides[1].hits = 1},
    {"met by weaker acknowledgements", "n", "y", RATING_MIXED, RATING_MIXED,
     .verdict.harms.acks.rating = RATING_WORSE},
    {"met, but by needless elections", "n", "y", RATING_WORSE, RATING_WORSE,
     .verdict.reason = REASON_NEEDLESS},
    {"missed, but no data is lost", "y", "n", RATING_BETTER, RATING_MIXED,
     .verdict.harms.rows[HARM_data_lost].rating = RATING_BETTER},
    {"met, with another harm", "n", "y", RATING_WORSE, RATING_MIXED,
     .verdict.harms.verdict = RATING_WORSE},
    {"met, with more leaderless runs", "n", "y", RATING_WORSE, RATING_MIXED,
     .deciding.rates[RATE_UNENDED].sure = RATING_WORSE},
    {"met, but slower", "n", "y", RATING_WORSE, RATING_BETTER, .deciding.verdict = RATING_WORSE},
    {"met, with a worse --metric", "n", "y", RATING_WORSE, RATING_MIXED,
     .deciding.verdict = RATING_WORSE, .named = true},
    {"met, with an equal --metric", "n", "y", RATING_SAME, RATING_BETTER, .named = true},
    {"met, with a rare harm", "n", "y", RATING_UNSURE, RATING_UNSURE,
     .verdict.harms.verdict = RATING_UNSURE},
    {"met, with undecided runs", "n", "y", RATING_UNSURE, RATING_UNSURE, .verdict.undecided = true},
    {"met, with an untested setting", "n", "y", RATING_UNSURE, RATING_UNSURE,
     .verdict.unexercised.count = 1},
};
/* clang-format on */

static struct objective_answers answers_of(const char *states, const struct bound *limit,
                                           const char *value)
{
    static char names[2][8] = {"first", "second"};
    static const struct expectation listed[2] = {{.text = names[0]}, {.text = names[1]}};
    struct objective_answers answers = {0};
    for (; *states; states++, answers.count++) {
        struct objective_answer *answer = &answers.items[answers.count];
        *answer = (struct objective_answer){&listed[answers.count], limit,
                                            *states == 'n'   ? OBJECTIVE_MISSED
                                            : *states == '?' ? OBJECTIVE_UNDECIDED
                                                             : OBJECTIVE_MET,
                                            .too_close = *states == '~'};
        snprintf(answer->value_text, sizeof answer->value_text, "%s", value);
    }
    return answers;
}

TEST_EACH(only_safety_and_data_matter_more_than_objectives, 0, countof(objectives))
{
    static const struct bound limits[] = {{.number = 5000, .text = "<= 5s"},
                                          {.number = 4000, .text = "<= 4s"}};
    const struct objective_answers a = answers_of(objectives[_i].a, limits, "old");
    const struct objective_answers b =
        answers_of(objectives[_i].b, &limits[objectives[_i].other_limit], "new");
    struct change_verdict verdict = objectives[_i].verdict;
    struct comparison deciding = objectives[_i].deciding;
    deciding.tolerance.title = objectives[_i].named ? NULL : "failover";
    verdict.deciding = &deciding;
    enum rating got = weigh_objectives(&verdict, objectives[_i].so_far, &a, &b);
    ck_assert_msg(got == objectives[_i].rating, "%s: %s", objectives[_i].name, rating_name(got));
    ck_assert((verdict.reason == REASON_OBJECTIVE) == (got != objectives[_i].so_far));
    assert_contains(objectives[_i].name, text_of(&verdict.reason_words), objectives[_i].says);
    text_close(&verdict.reason_words);
}

/* ---- timeouts that are too short ---- */

#define RISKY RATING_MIXED, .too_short.count = 1
/* clang-format off */
static const struct {
    const char *name;
    bool passes;
    struct change_verdict verdict;
} gates[] = {
    {"faster by a risky timeout", true, {RISKY, .of_criteria = RATING_BETTER}},
    {"mixed for another reason", false, {RATING_MIXED, .of_criteria = RATING_BETTER}},
    {"slower than needed", false, {RISKY, .of_criteria = RATING_WORSE}},
    {"slower by raising a risky timeout", true,
     {RISKY, .of_criteria = RATING_WORSE, .reason = REASON_NEEDLESS}},
    {"faster, with weaker acknowledgements", false,
     {RISKY, .of_criteria = RATING_BETTER, .reason = REASON_COPIES}},
    {"faster, with undecided runs", false,
     {RISKY, .of_criteria = RATING_BETTER, .undecided = true}},
    {"faster, with an untested setting", false,
     {RISKY, .of_criteria = RATING_BETTER, .unexercised.count = 1}},
};
/* clang-format on */

TEST_EACH(a_gate_only_warns_about_a_risky_timeout, 0, countof(gates))
{
    ck_assert_msg(change_gate(&gates[_i].verdict) ==
                      (gates[_i].passes ? VERDICT_PASS : VERDICT_UNDECIDED),
                  "%s", gates[_i].name);
}

/* etcd recommends a timeout of ten round trips, which is 1 s here. */
#define ETCD(ticks)                                                                                \
    "network.latency=50ms;cluster.raft={'preset': 'etcd-3.5', 'election_ticks': " #ticks "}"
/* clang-format off */
static const struct {
    const char *name, *a, *b;
    struct made_group groups[MADE_GROUPS];
    enum rating rating;
    bool passes, vetoed;
    const char *says, *metric;
} timeouts[] = {
    {"faster by too short a timeout", ETCD(12), ETCD(6), {{40, .b.failover_ms = 600}},
     RATING_MIXED, .passes = true, .vetoed = true, .says = "Mixed: failover p90 falls"},
    {"faster with the same short timeout", ETCD(6), ETCD(6), {{40, .b.failover_ms = 600}},
     RATING_BETTER, .passes = true},
    {"a shorter timeout that ends a harm", ETCD(12), ETCD(6), {{40, .a.harms = LOST}},
     RATING_BETTER, .passes = true, .vetoed = true},
    {"a shorter timeout that ends an unsafe run", ETCD(12), ETCD(6), {{1, .a.harms = UNSAFE}},
     RATING_BETTER, .passes = true, .vetoed = true},
    {"slower by raising too short a timeout", ETCD(6), ETCD(12), {{40, .a.failover_ms = 600}},
     RATING_MIXED, .passes = true, .says = "the old timers leave too little margin"},
    {"to over three times what is needed", ETCD(6), ETCD(40), {{40, .a.failover_ms = 600}},
     RATING_MIXED, .says = "; but the shorter timeout is risky"},
    {"raising it adds a harm", ETCD(6), ETCD(12), {{40, .a.failover_ms = 600, .b.harms = LOST}},
     .rating = RATING_WORSE},
    {"raising it worsens a --metric", ETCD(6), ETCD(12), {{40, .a.failover_ms = 600}},
     RATING_WORSE, .metric = "failover[crash].total_ms"},
    {"raising a timeout that was long enough", ETCD(12), ETCD(20), {{40, .a.failover_ms = 600}},
     .rating = RATING_WORSE},
};
/* clang-format on */

TEST_EACH(a_slower_failover_is_a_fair_price_for_a_safe_timeout, 0, countof(timeouts))
{
    const struct made_sides sides = {.a = timeouts[_i].a, .b = timeouts[_i].b, .seeds = 36};
    struct made_runs *made = made_runs_new(timeouts[_i].groups, sides, timeouts[_i].metric);
    struct change_verdict got = judge_change(
        &(struct change_request){made->runs, &made->criteria, 0, 1, .05, .depth = JUDGE_RISKS});
    const char *text = change_sentence(&got, got.deciding);
    ck_assert_msg(got.rating == timeouts[_i].rating &&
                      (change_gate(&got) == VERDICT_PASS) == timeouts[_i].passes &&
                      (got.veto.count > 0) == timeouts[_i].vetoed,
                  "%s: %s, gate %s, veto \"%s\": %s", timeouts[_i].name, rating_name(got.rating),
                  verdict_name(change_gate(&got)), text_of(&got.veto), text);
    ck_assert(change_has_cost(&got) == timeouts[_i].vetoed);
    assert_contains(timeouts[_i].name, text, timeouts[_i].says);
    change_close(&got);
    made_runs_free(made);
}

/* ---- the standard faults: "A change of the deployed settings" in docs/ci.md ---- */

#define PASSED RATING_SAME, VERDICT_PASS
#define FAILED RATING_WORSE, VERDICT_EXPECTATION
/* clang-format off */
static const struct {
    const char *name;
    enum verdict a, b;
    bool repaired;
    struct fault_rating by_runs, wanted;
} verdicts[] = {
    {"both pass", VERDICT_PASS, VERDICT_PASS, false,
     {PASSED, .has_times = false}, {PASSED, .by_verdict = false}},
    {"both fail", VERDICT_EXPECTATION, VERDICT_EXPECTATION, false,
     {PASSED, .has_times = true}, {PASSED, .by_verdict = false}},
    {"only B fails", VERDICT_PASS, VERDICT_EXPECTATION, false,
     {PASSED, .has_times = true}, {FAILED, .by_verdict = true}},
    {"the times already say so", VERDICT_PASS, VERDICT_EXPECTATION, false,
     {FAILED, .has_times = true}, {FAILED, .by_verdict = false}},
    {"only B lacks a leader", VERDICT_PASS, VERDICT_LIVENESS, false,
     {PASSED, .has_times = true}, {FAILED, .by_verdict = true}},
    {"only B is unsafe", VERDICT_PASS, VERDICT_SAFETY, false,
     {FAILED, .has_times = true}, {RATING_WORSE, VERDICT_SAFETY, .by_verdict = true}},
    {"only B is undecided", VERDICT_PASS, VERDICT_UNDECIDED, false,
     {PASSED, .has_times = true}, {RATING_UNSURE, VERDICT_UNDECIDED, .by_verdict = true}},
    {"repaired", VERDICT_EXPECTATION, VERDICT_PASS, true,
     {PASSED, .has_times = false}, {RATING_BETTER, VERDICT_PASS, .by_verdict = true}},
    {"repaired, with times to compare", VERDICT_EXPECTATION, VERDICT_PASS, true,
     {PASSED, .has_times = true}, {PASSED, .by_verdict = false}},
    {"repaired, with a new harm", VERDICT_EXPECTATION, VERDICT_PASS, true,
     {FAILED, .has_times = false}, {FAILED, .by_verdict = false}},
};
/* clang-format on */

TEST_EACH(a_fault_that_only_b_fails_is_worse_whatever_its_times, 0, countof(verdicts))
{
    struct fault_rating got = verdicts[_i].by_runs, wanted = verdicts[_i].wanted;
    weigh_fault_verdicts(&got, verdicts[_i].a, verdicts[_i].b, verdicts[_i].repaired);
    ck_assert_msg(got.rating == wanted.rating && got.gate == wanted.gate &&
                      got.by_verdict == wanted.by_verdict,
                  "%s: %s, %s", verdicts[_i].name, rating_name(got.rating), verdict_name(got.gate));
}

#define NEW_HARM .harms.rows[HARM_data_lost] = {.runs = {0, 10}, .rating = RATING_WORSE}
static const struct comparison far_more_failures = {.verdict = RATING_WORSE,
                                                    .changes[CHANGE_MEAN].gap = {true, .2}};
/* clang-format off */
static const struct {
    const char *name;
    bool passes, accepts_harms;
    struct change_verdict change;
    const char *b;
} slowdowns[] = {
    {"only slower", .passes = true},
    {"a few more failed requests", true, .change.reason = REASON_FAILED_REQUESTS},
    {"far more", false, .change.failures = &far_more_failures},
    {"stronger acknowledgements", true,
     .change = {.reason = REASON_COPIES, .harms.acks.rating = RATING_BETTER}},
    {"weaker ones", false, .change = {.reason = REASON_COPIES, .harms.acks.rating = RATING_WORSE}},
    {"a missed objective", false,
     .change = {.reason = REASON_OBJECTIVE, .harms.acks.rating = RATING_BETTER}},
    {"undecided runs", false, .change.undecided = true},
    {"a new harm", false, .change = {NEW_HARM}},
    {"an accepted harm", true, .change = {NEW_HARM}, .accepts_harms = true},
    {"a longer minimum timeout", false, .b = "cluster.raft.election_timeout=['1500ms', '2s']"},
    {"a longer maximum timeout", false, .b = "cluster.raft.election_timeout=['1s', '5s']"},
    {"a longer session", false, .b = "elector.timeout=4s"},
    {"a shorter session", true, .b = "elector.timeout=2s"},
    {"a longer replica lag", false, .b = "elector.replica_lag=60s"},
};
/* clang-format on */

TEST_EACH(a_repair_excuses_a_fault_that_is_only_slower, 0, countof(slowdowns))
{
    const struct made_sides sides = {.kafka = true, .b = slowdowns[_i].b, .seeds = 1};
    struct made_runs *made = made_runs_new((struct made_group[MADE_GROUPS]){{0}}, sides, NULL);
    struct fault_rating fault = {FAILED, .has_times = true};
    bool passes = slowdowns[_i].passes;
    outweigh_slower_fault(&fault, &slowdowns[_i].change, made->runs, slowdowns[_i].accepts_harms);
    ck_assert_msg(fault.gate == (passes ? VERDICT_PASS : VERDICT_EXPECTATION) &&
                      counted_rating(&fault) == (passes ? RATING_SAME : RATING_WORSE),
                  "%s", slowdowns[_i].name);
    made_runs_free(made);
}

static const struct {
    const char *path;
    struct data_protection protection;
    bool accepted;
} protections[] = {
    {"topics[0].min_insync_replicas", {.raises_min_isr = true}, true},
    {"topics[0].min_insync_replicas", {.elects_cleanly = true}, false},
    {"topics[0].unclean_leader_election", {.elects_cleanly = true}, true},
    {"topics[0].unclean_leader_election", {.raises_min_isr = true}, false},
    {"elector.timeout", {true, true, false}, false},
};

TEST_EACH(a_setting_that_only_protects_data_needs_no_fault, 0, countof(protections))
{
    struct differences untested = {allocate(1, sizeof *untested.items), 1, 1};
    untested.items[0].path = copy_text(protections[_i].path);
    accept_protection_of_data(&untested, protections[_i].protection);
    ck_assert_uint_eq(untested.count, !protections[_i].accepted);
    differences_close(&untested);
}

/* ---- criteria given with --metric ---- */

/* clang-format off */
static const struct {
    struct criterion_change changes[2];
    enum rating rating;
    int deciding;
} named[] = {
    {{{RATING_BETTER, .named = true}, {.rating = RATING_SAME}}, RATING_BETTER, 0},
    {{{RATING_BETTER, .named = true}, {RATING_WORSE, .named = true}}, RATING_WORSE, 1},
    {{{RATING_BETTER, .named = true}, {RATING_BETTER, .gain_ms = 1}}, RATING_BETTER, 1},
    {{{RATING_UNSURE, .named = true}, {RATING_BETTER, .gain_ms = 900}}, RATING_UNSURE, 0},
    {{{RATING_UNSURE, .named = true}, {RATING_WORSE, .loss_ms = 900}}, RATING_WORSE, 1},
    {{{RATING_BETTER, .gain_ms = 900}, {RATING_MIXED, .named = true}}, RATING_MIXED, 0},
    {{{RATING_BETTER, .gain_ms = 900, .named = true}, {RATING_UNSURE, .loss_ms = 1}},
     RATING_UNSURE, 1},
    {{{RATING_DIFFERS, .named = true}, {RATING_DIFFERS, .named = true}}, RATING_DIFFERS, 0},
};
/* clang-format on */

TEST_EACH(a_named_metric_is_never_weighed_against_milliseconds, 0, countof(named))
{
    struct ranked got = combine_metric_ratings(named[_i].changes, 2);
    ck_assert_str_eq(rating_name(got.rating), rating_name(named[_i].rating));
    ck_assert_int_eq(got.deciding, named[_i].deciding);
}
