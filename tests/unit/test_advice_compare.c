/* Tests the one statistical test of the table of reruns, on made-up scores. */
#include <string.h>

#include "sim/explain/trials/trial.h"
#include "tests/unit/unit.h"

/* Returns a run for each letter. A digit is a measure in seconds, which is a problem from 5 on. An
 * "e" never ends, a "?" gave no result, and an "x" broke a safety rule after 1 s. */
static struct trial_variant runs_of(const char *letters)
{
    struct trial_variant variant = {0};
    for (; *letters; letters++) {
        uint64_t seconds = strchr("e?x", *letters) ? 1 : (uint64_t)(*letters - '0');
        variant.scores = str_scope_grow(variant.scores, variant.tried, sizeof *variant.scores);
        variant.scores[variant.tried++] =
            (struct score){.figures[FIGURE_MEASURE] = seconds * NS_PER_S,
                           .figures[FIGURE_PROBLEM] = seconds >= 5 || *letters == 'e',
                           .unended = *letters == 'e' ? 1U << FIGURE_MEASURE : 0,
                           .harms = *letters == 'x' ? HARM_BIT(safety) : 0,
                           .decided = *letters != '?'};
    }
    return variant;
}

static const struct {
    const char *claim, *before, *after;
    bool cuts;
} comparisons[] = {
    {"a quarter less on every seed", "8888888888888", "6666666666666", true},
    {"less than a quarter", "8888888888888", "7777777777777", false},
    {"gains that chance explains", "4444444444444", "0000000555555", false},
    {"a gain on the first seed alone", "8888888888888", "0888888888888", false},
    {"a small gain that ends the problem", "5555555555555", "4444444444444", true},
    {"a rare problem that only moves to other seeds", "9111911191111", "1191119111911", false},
    {"a rare problem that goes away", "9111911191111", "1111111111111", true},
    {"few runs need a gain on the first seed", "999", "900", false},
    {"a small gain that ends a third of the problems", "55555555555555555555",
     "44444445555555555555", false},
    {"few runs that contradict the first", "9999111", "0001555", false},
    {"too few gains for a common problem", "9999999999999", "0000099999999", false},
    {"one run is all there is", "9", "1", true},
    {"an outage that never ends is the longest", "8888888888888", "eeeeeeeeeeeee", false},
    {"ending it is a gain", "eeeeeeeeeeeee", "9999999999999", true},
    {"a run without a result is no gain", "8888888888888", "?????????????", false},
    {"nor is one that a broken rule stopped", "8888888888888", "xxxxxxxxxxxxx", false},
};

TEST_EACH(a_change_cuts_the_problem_by_a_quarter_beyond_chance, 0, countof(comparisons))
{
    const struct str_scope scope = str_scope_begin();
    const struct trial_variant before = runs_of(comparisons[_i].before);
    const struct trial_variant after = runs_of(comparisons[_i].after);
    const struct trials trials = {
        .goal = {HARM_long_outage, .measure.is_time = true, .endless_ns = 100 * NS_PER_S},
        .is_rare = count_other_problems(&before) < PROBLEM_RUNS_WANTED};
    ck_assert_msg(cuts_problem(&trials, &before, &after) == comparisons[_i].cuts, "%s",
                  comparisons[_i].claim);
    str_scope_end(scope);
}
END_TEST

TEST(a_higher_median_is_worse_even_if_chance_may_explain_it)
{
    const struct str_scope scope = str_scope_begin();
    const struct trials trials = {.goal = {HARM_long_outage, .measure.is_time = true}};
    const struct trial_variant before = runs_of("4444444444444"), higher = runs_of("9999999911111");
    const struct trial_variant few = runs_of("9999944444444");
    ck_assert(!clearly_cuts(&trials, &higher, &before, FIGURE_MEASURE));
    ck_assert(worsens_measure(&trials, &before, &higher));
    ck_assert(!worsens_measure(&trials, &before, &few));
    str_scope_end(scope);
}
END_TEST

TEST(a_median_is_of_all_other_seeds_whether_or_not_they_have_the_problem)
{
    const struct str_scope scope = str_scope_begin();
    const struct goal goal = {.harm = HARM_long_outage};
    const struct trial_variant runs = runs_of("9912348"), cut_short = runs_of("99?2");
    ck_assert_ptr_eq(median_run(&goal, &runs, FIGURE_MEASURE), &runs.scores[4]);
    ck_assert_ptr_null(median_run(&goal, &cut_short, FIGURE_MEASURE));
    str_scope_end(scope);
}
END_TEST

/* Ways in which a change can gain on every seed. Only entry 0 is a fault that matters. */
static const struct {
    const char *claim;
    struct score before, after;
    bool sets_only, cuts;
} gains[] = {
    {"a setting that makes the first fault miss the leader", .before.seen.on_leader = 1,
     .sets_only = true},
    {"an operator who moves the leader away first", .before.seen.on_leader = 1, .cuts = true},
    {"a setting that spares the leader a later fault", .before.seen.on_leader = 5,
     .after.seen.on_leader = 1, .sets_only = true, .cuts = true},
    {"a longer timeout, so that the fault comes before any leader",
     .after = {.server_timeouts_ns = 1, .early_faults = 1}},
    {"or so that it finds no target", .after = {.server_timeouts_ns = 1, .targetless = 1}},
    {"a longer timeout that only moves a bystander",
     .after = {.server_timeouts_ns = 1, .early_faults = 2, .targetless = 2}, .cuts = true},
    {"added nodes that take the fault off a replica", .before.seen.on_replica = 1,
     .after = {.node_count = 5, .seen.off_replica = 1}},
    {"requests that still wait instead of failing", .before.figures[FIGURE_FAILED] = 9,
     .after.pending = 9},
    {"one more request on its way", .before.figures[FIGURE_FAILED] = 9, .after.pending = 1,
     .cuts = true},
};

/* Returns 13 runs like `score`, with that measure. */
static struct trial_variant runs_like(struct score score, uint64_t measure)
{
    struct trial_variant variant = runs_of("0000000000000");
    score.decided = true;
    score.figures[FIGURE_MEASURE] = measure;
    score.figures[FIGURE_PROBLEM] = measure > 0;
    for (uint32_t i = 0; i < variant.tried; i++)
        variant.scores[i] = score;
    return variant;
}

TEST_EACH(a_change_gains_nothing_by_dodging_a_fault_or_postponing_a_failure, 0, countof(gains))
{
    const struct str_scope scope = str_scope_begin();
    const struct trials trials = {
        .goal = {HARM_requests_failed, .size = 9}, .bystanders = 2, .first_faults = 1};
    const struct trial_variant before = runs_like(gains[_i].before, 9);
    struct trial_variant after = runs_like(gains[_i].after, 0);
    after.sets_only = gains[_i].sets_only;
    ck_assert_msg(clearly_helps(&trials, &before, &after) == gains[_i].cuts, "%s", gains[_i].claim);
    ck_assert(helps_first_seed(&trials, &before, &after) == gains[_i].cuts);
    str_scope_end(scope);
}
END_TEST

TEST(a_gain_on_the_first_seed_alone_must_halve_its_measure)
{
    const struct str_scope scope = str_scope_begin();
    const struct trials trials = {
        .goal = {HARM_long_outage, .measure.is_time = true, .size = 8 * NS_PER_S}};
    const struct trial_variant before = runs_of("888"), half = runs_of("488"),
                               less = runs_of("588");
    ck_assert(helps_first_seed(&trials, &before, &half));
    ck_assert(!helps_first_seed(&trials, &before, &less));
    str_scope_end(scope);
}
END_TEST

TEST(fewer_failures_are_no_gain_while_clients_wait_for_ever)
{
    const struct str_scope scope = str_scope_begin();
    const struct trials trials = {.goal = {HARM_long_outage, .measure.is_time = true}};
    const struct trial_variant before = runs_like((struct score){.figures[FIGURE_FAILED] = 9}, 1);
    const struct trial_variant after = runs_like((struct score){.unended = 1U << FIGURE_WAIT}, 1);
    ck_assert(!clearly_cuts(&trials, &before, &after, FIGURE_FAILED));
    str_scope_end(scope);
}
END_TEST
