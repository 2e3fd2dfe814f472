#include "sim/observe/run/run.h"

#include "sim/base/stopwatch.h"
#include "sim/observe/run/objective_samples.h"
#include "sim/observe/run/sequel.h"

static bool checks_results(const struct run *run)
{
    for (uint32_t i = 0; i < run->scenario->expect.count; i++)
        if (!run->scenario->expect.items[i].word && metric_is_completed(&run->asked[i].ref))
            return true;
    return false;
}

/* The expectations are judged twice in a run that goes on: first to see which harms they admit. */
void run_judge(struct run *run)
{
    run_finish(run);
    run->account.ran_on_ns = 0;
    run->account.open = run->account.open_at_end = 0;
    run_check_linearizable(run);
    verdict_judge_expectations(run);
    account_detect_harms(run);
    bool ran_on = rerun_with_extra_time(run);
    bool completed = (checks_results(run) || run->sequel_options.driver) && run_complete(run);
    if (ran_on || completed)
        verdict_judge_expectations(run);
    account_finalize_harms(run);
    verdict_find(run);
    run_sample_objectives(run);
}

void run_execute(struct run *run, const struct scenario *scenario, uint64_t seed,
                 const struct run_options *options)
{
    double began_ms = wall_s() * 1e3;
    run_to_end(run, scenario, seed, options);
    run_judge(run);
    run->wall_ms = wall_s() * 1e3 - began_ms;
}

double run_metric(const struct run *run, const char *name)
{
    struct metric_ref ref;
    bool known = metric_resolve(name, &ref, NULL);
    must(known);
    return measure_value(run->measures, &ref, 0).number;
}
