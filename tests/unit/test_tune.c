#include <math.h>
#include <string.h>

#include "sim/scenario/preset.h"
#include "sim/study/needless/loss.h"
#include "sim/study/tune/report.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

static const struct demands demands = {.a_day = 1, .stall_ns = 100 * NS_PER_MS};

/* ---- the choice ---- */

struct setting {
    uint64_t timeout_ms;
    double p99;        /* 0: more than 1 % never ended */
    double rate, high; /* of needless elections; a negative rate is unknown */
    bool present;
    enum flaw flaw;
    bool dominated;
};

static struct candidate candidate_of(const struct setting *setting)
{
    uint64_t timeout_ns = setting->timeout_ms * NS_PER_MS;
    return (struct candidate){
        .timers = {.election_base = timeout_ns, .election_min = timeout_ns},
        .present = setting->present,
        .crashes = 1000,
        .p99 = {.at = {setting->p99 > 0, setting->p99}},
        .needless = {setting->rate < 0 ? NEEDLESS_UNKNOWN : NEEDLESS_SAMPLED,
                     setting->rate,
                     {0, fmax(setting->rate, setting->high)}},
        .tolerated_pause_ns = timeout_ns,
    };
}

static const struct {
    const char *why;
    uint32_t chosen, count;
    struct setting settings[4];
} choices[] = {
    {"a quarter is not worth the margin",
     1,
     3,
     {{200, 400, 0, 0, false, FLAW_NONE, false},
      {300, 499, 0, 0, false, FLAW_NONE, false},
      {400, 501, 0, 0, false, FLAW_NONE, false}}},
    {"what is good enough is kept",
     0,
     3,
     {{200, 410, 0, 0, true, FLAW_NONE, false},
      {300, 499, 0, 0, false, FLAW_NONE, false},
      {400, 700, 0, 0, false, FLAW_NONE, false}}},
    {"nothing slower than the present one",
     1,
     3,
     {{50, 300, 0, 0, true, FLAW_STALL, false},
      {200, 400, 0, 0, false, FLAW_NONE, false},
      {300, 499, 0, 0, false, FLAW_NONE, false}}},
    {"elections that were seen count",
     1,
     2,
     {{200, 400, 2, 0, true, FLAW_UNPLANNED, false}, {900, 1800, 1, 0, false, FLAW_NONE, false}}},
    {"the upper bound decides",
     1,
     2,
     {{200, 400, 0, 1.1, false, FLAW_UNPLANNED, false},
      {900, 1800, 0, 0.9, false, FLAW_NONE, false}}},
    {"an unknown rate is not a low one",
     1,
     2,
     {{200, 400, -1, INFINITY, true, FLAW_UNKNOWN, false},
      {900, 1800, 0, 0.9, false, FLAW_NONE, false}}},
    {"where all rates are unknown nothing is to be changed",
     0,
     2,
     {{200, 400, -1, 9, true, FLAW_UNKNOWN, false},
      {900, 1800, -1, 5, false, FLAW_UNKNOWN, false}}},
    {"a timeout that is too short for anyone to win is dominated",
     1,
     3,
     {{150, 0, 0, 0, false, FLAW_UNENDED, true},
      {200, 400, 0, 0, false, FLAW_NONE, false},
      {300, 900, 0, 0, false, FLAW_NONE, false}}},
    {"a longer one that is faster dominates",
     1,
     2,
     {{200, 600, 0, 0, false, FLAW_NONE, true}, {300, 500, 0, 0, false, FLAW_NONE, false}}},
    {"where nobody ever leads nothing is to be changed",
     1,
     2,
     {{200, 0, 0, 0, false, FLAW_UNENDED, false}, {300, 0, 0, 0, true, FLAW_UNENDED, false}}},
    {"where all are too restless the calmest is the nearest",
     1,
     3,
     {{200, 400, 9, 0, false, FLAW_UNPLANNED, false},
      {300, 500, 5, 0, false, FLAW_UNPLANNED, false},
      {400, 600, 7, 0, false, FLAW_UNPLANNED, false}}},
};

TEST(the_choice_is_the_longest_of_the_fast_ones_that_meet_the_demands)
{
    for (size_t row = 0; row < countof(choices); row++) {
        struct candidate candidates[4];
        for (uint32_t i = 0; i < choices[row].count; i++)
            candidates[i] = candidate_of(&choices[row].settings[i]);
        uint32_t chosen = tune_choose(candidates, choices[row].count, &demands);
        ck_assert_msg(chosen == choices[row].chosen, "%s: got %u", choices[row].why, chosen);
        for (uint32_t i = 0; i < choices[row].count; i++) {
            ck_assert_msg(candidates[i].flaw == choices[row].settings[i].flaw, "%s: flaw of %u",
                          choices[row].why, i);
            ck_assert_msg(candidates[i].dominated == choices[row].settings[i].dominated,
                          "%s: dominated %u", choices[row].why, i);
        }
    }
}

/* ---- the calculation ---- */

/* 150-300 ms, a heartbeat of 75 ms and a loss of 0.1: a follower gives up every 15.1 s. */
TEST(lost_heartbeats_run_timers_out_as_often_as_the_closed_form_says)
{
    const struct raft_options timers = {.election_base = 150 * NS_PER_MS,
                                        .election_min = 150 * NS_PER_MS,
                                        .election_max = 300 * NS_PER_MS,
                                        .heartbeat = 75 * NS_PER_MS};
    const struct heartbeat_path path = {&(struct distribution){0}, .lost = 0.1,
                                        .longest_ns = INFINITY};
    ck_assert_double_eq_tol(86400 / timeouts_per_day(&path, &timers), 15.1, 0.1);
}

/* ---- options ---- */

static void read_plan(struct scenario *plan, const char *preset)
{
    struct text text = {0};
    struct error error;
    text_add(
        &text,
        "{\"cluster\": {\"nodes\": 3, \"raft\": {\"preset\": \"%s\"}}, \"chaos\": [{\"every\": "
        "\"9s\", \"do\": \"crash\", \"node\": \"leader\", \"for\": \"1s\"}]}",
        preset);
    ck_assert_msg(scenario_parse(plan, preset, text_of(&text), text.count, &error), "%s",
                  error.text);
    text_close(&text);
}

static void check_candidate(const struct scenario *plan, const struct candidate *candidate)
{
    struct scenario changed;
    ck_assert_msg(experiment_plan(plan, candidate, CRASH_OF_LEADER, NS_PER_S, &changed), "%s",
                  plan->preset);
    const struct raft_options *is = &changed.nodes[1].options, *was = &candidate->timers;
    ck_assert_uint_eq(is->tick_ns, was->tick_ns);
    ck_assert_uint_eq(is->election_base, was->election_base);
    ck_assert_uint_eq(is->election_min, was->election_min);
    ck_assert_uint_eq(is->election_max, was->election_max);
    ck_assert_uint_eq(is->heartbeat, was->heartbeat);
    ck_assert_uint_eq(is->candidate_min, was->candidate_min);
    ck_assert_uint_eq(is->candidate_max, was->candidate_max);
    ck_assert_uint_eq(is->pre_vote, was->pre_vote);
    ck_assert_uint_eq(changed.item_count, 1);
    scenario_close(&changed);
}

TEST(timers_of_every_preset_are_written_as_options_that_give_them)
{
    for (size_t i = 0; i < preset_count(); i++) {
        struct scenario plan;
        struct candidate candidates[CANDIDATES_MAX];
        uint32_t presents = 0;
        read_plan(&plan, preset_at(i)->name);
        uint32_t count = candidates_list(&plan, &demands, candidates);
        for (uint32_t at = 0; at < count; at++) {
            presents += candidates[at].present;
            check_candidate(&plan, &candidates[at]);
        }
        ck_assert_uint_eq(presents, 1);
        scenario_close(&plan);
    }
}

TEST(a_link_from_a_node_that_is_called_like_a_time_keeps_its_sender)
{
    struct scenario plan, changed;
    struct error error;
    const struct candidate present = {.present = true, .timers = {.heartbeat = 1}};
    ck_assert_msg(quoted_read("{'cluster': {'nodes': ['1d', 'b', 'c']}, 'chaos': [{'every': '9s', "
                              "'do': 'loss', 'probability': 0.1, 'from': '1d', 'until': '8s'}]}",
                              &plan, &error),
                  "%s", error.text);
    ck_assert(experiment_plan(&plan, &present, CRASH_OF_LEADER, NS_PER_S, &changed));
    ck_assert_ptr_nonnull(strstr(changed.text, "\"from\":\"1d\""));
    ck_assert_ptr_null(strstr(changed.text, "until"));
    scenario_close(&plan);
    scenario_close(&changed);
}
