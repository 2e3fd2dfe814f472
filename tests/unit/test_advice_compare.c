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
        .goal = {HARM_long_outage, GAUGE_LEADERLESS, .endless_ns = 100 * NS_PER_S},
        .is_rare = count_other_problems(&before) < PROBLEM_RUNS_WANTED};
    ck_assert_msg(cuts_problem(&trials, &before, &after) == comparisons[_i].cuts, "%s",
                  comparisons[_i].claim);
    str_scope_end(scope);
}
END_TEST

TEST(a_median_includes_the_seeds_to_which_a_change_moves_the_problem)
{
    const struct str_scope scope = str_scope_begin();
    const struct trials trials = {.goal.harm = HARM_long_outage};
    const struct trial_variant before = runs_of("9911111"), moved = runs_of("1111881");
    ck_assert_ptr_eq(median_run(&trials, &before, &before, FIGURE_MEASURE), &before.scores[1]);
    ck_assert(has_problem(median_run(&trials, &before, &moved, FIGURE_MEASURE)));
    str_scope_end(scope);
}
END_TEST
