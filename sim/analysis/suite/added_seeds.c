/* A baseline check may run extra seeds to reach a verdict. This file reports missed objectives,
 * failed checks and harms on those seeds. The baseline check itself reports only regressions and
 * violations of safety or liveness. */
#include <inttypes.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/analysis/suite/parts.h"
#include "sim/show/light.h"

/* Records a failure found on the seeds that the baseline check added, with a command that repeats
 * the sweep. Does nothing if the test case already has a failure of this kind. */
static void add_failure_once_per_kind(const struct suite *suite, struct suite_case *one,
                                      enum suite_kind kind, const char *key, uint64_t seed)
{
    const struct runs *runs = one->baseline->runs;
    for (uint32_t i = 0; i < one->failure_count; i++)
        if (one->failures[i].kind == kind)
            return;
    struct doc doc = {.columns = COLUMNS_USUAL};
    struct text *words = doc_paragraph(&doc, "", 4);
    text_add(words, "Found after seeds were added to the baseline check: ");
    text_escape(words, key);
    struct text *again = suite_command_line("again", &doc);
    suite_command(suite, one, "sweep", again);
    text_add(again, " --seeds %" PRIu64 "..%" PRIu64, runs->first, runs->last);
    struct suite_failure *failure = suite_add_failure(one, kind, SUITE_OF_BASELINE, key);
    failure->runs = runs->done;
    failure->seed = seed;
    failure->detail = doc_take(&doc);
}

/* If the baseline check's runs miss an objective and the test case's own runs miss none, replaces
 * the test case's objective results with the check's and records a failure. */
static void report_missed_objective(const struct suite *suite, struct suite_case *one)
{
    const struct objective_answers *answers = &one->baseline->objectives;
    const struct objective_answer *missed = objectives_find(answers, OBJECTIVE_MISSED);
    if (!missed || missed->too_close || objectives_find(&one->objectives, OBJECTIVE_MISSED))
        return;
    one->objectives = *answers;
    add_failure_once_per_kind(suite, one, SUITE_OBJECTIVE, missed->objective->text,
                              missed->has_seed ? missed->seed : UINT64_MAX);
}

/* Records a harm that the scenario does not expect, found on `seed`. The harm fails the test case
 * only if the scenario is strict and has a sweep. */
static void report_unexpected_harm(const struct suite *suite, struct suite_case *one,
                                   enum harm_id id, uint64_t seed)
{
    struct text words = {0};
    harm_change_text(&one->baseline->change.harms, id, "in the baseline", &words);
    suite_set_harm(one, id, text_of(&words), seed);
    text_close(&words);
    one->unexpected |= 1U << id;
    if (one->scenario.strict && one->seeds)
        add_failure_once_per_kind(suite, one, SUITE_HARM, harm_at(id)->name, seed);
}

/* Reports the failed checks and new harms of one seed that the baseline check added to its saved
 * seeds. A scenario without a sweep promises its checks only for its own "seed", so its failed
 * checks are ignored here. */
static void report_added_seed(const struct suite *suite, struct suite_case *one, uint64_t seed)
{
    const struct runs *runs = one->baseline->runs;
    const struct run_account *now = &runs->sides[NOW].facts[seed - runs->first].account;
    uint64_t failed = now->missed & ~(now->gone & one->baseline->change.harms.gone);
    if (failed && one->seeds)
        add_failure_once_per_kind(suite, one, SUITE_EXPECTATION,
                                  runs->sides[NOW].plan->expect.items[__builtin_ctzll(failed)].text,
                                  seed);
    uint32_t harms = now->harms & ~(now->expected | harms_implied(now->harms) | one->unexpected);
    while (harms)
        report_unexpected_harm(suite, one, harms_pop_most_serious(&harms, now->outweighed), seed);
}

void suite_added_seeds_finish(const struct suite *suite, struct suite_case *one)
{
    const struct runs *runs = one->baseline->runs;
    one->added_seeds += runs->added;
    if (!runs->added)
        return;
    report_missed_objective(suite, one);
    for (uint64_t job = runs->last - runs->first + 1 - runs->added; job < runs->done; job++)
        report_added_seed(suite, one, runs->first + job);
}
