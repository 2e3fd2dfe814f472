/* Some checks expect a symptom, such as a slow failover, and fail once a change fixes it. This file
 * lets such a check pass, provided that it passed before the change. A baseline does not store the
 * result of each check, so the saved scenario is run again. */

#include "sim/observe/run/verdict.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/batch/checks.h"
#include "sim/study/sweep/sweep.h"

/* Returns true if a check failed because the result is better than the check expects, for example a
 * fast failover where the scenario expects a slow one. */
static bool fails_by_improvement(const struct expectation_result *one)
{
    return !one->held && !one->unchecked && one->bound && check_side(one) == CHECK_BETTER;
}

static bool any_fails_by_improvement(const struct expectation_result *findings, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        if (fails_by_improvement(&findings[i]))
            return true;
    return false;
}

/* Returns true if `findings` has at least one result for the check, and all of those held. */
static bool did_expectation_pass(const struct expectation *check,
                                 const struct expectation_result *findings, uint32_t count)
{
    bool found = false;
    for (uint32_t i = 0; i < count; i++) {
        if (!same_expectation(findings[i].expectation, check))
            continue;
        if (!findings[i].held)
            return false;
        found = true;
    }
    return found;
}

/* Marks each check in `findings` as passed if it failed on a better result than expected, and the
 * same check passed for the saved scenario (`saved`). */
static void pass_checks_of_fixed_symptoms(struct expectation_result *findings, uint32_t count,
                                          const struct expectation_result *saved,
                                          uint32_t saved_count)
{
    for (uint32_t i = 0; i < count; i++)
        if (fails_by_improvement(&findings[i]))
            findings[i].held = did_expectation_pass(findings[i].expectation, saved, saved_count);
}

void baseline_excuse_run(const struct baseline_check *check, struct run *run, uint64_t seed)
{
    if (!check->saved.expect.count || run->verdict != VERDICT_EXPECTATION ||
        !any_fails_by_improvement(run->findings, run->finding_count))
        return;
    struct run *saved = run_new();
    run_execute(saved, &check->saved, seed, NULL);
    pass_checks_of_fixed_symptoms(run->findings, run->finding_count, saved->findings,
                                  saved->finding_count);
    run_free(saved);
    verdict_find(run);
}

void baseline_excuse_sweep(const struct baseline_check *check, struct sweep *sweep)
{
    if (!check->saved.sweep_expect.count ||
        !any_fails_by_improvement(sweep->findings, sweep->finding_count))
        return;
    struct runs *runs = runs_new_of(&check->saved, sweep->range.first, sweep->range.last);
    runs->with_results = true;
    runs_execute(runs, check->jobs, "seeds of the saved scenario");

    const struct sweep *saved = &runs->sides[0].sweep;
    pass_checks_of_fixed_symptoms(sweep->findings, sweep->finding_count, saved->findings,
                                  saved->finding_count);
    runs_free(runs);
}
