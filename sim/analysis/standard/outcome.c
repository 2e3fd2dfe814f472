#include "sim/analysis/standard/outcome.h"

#include <stdlib.h>

#include "sim/base/interrupt.h"

static void count_harms(struct fault_outcome *outcome, const struct run_account *account,
                        uint64_t seed)
{
    uint32_t unexpected = account->harms & ~account->expected;
    outcome->harms |= unexpected & ~harms_implied(unexpected);
    outcome->outweighed |= account->outweighed;
    for (; unexpected; unexpected &= unexpected - 1) {
        struct side_failure *harm = &outcome->harm[harms_first_in_table(unexpected)];
        if (harm->runs++ == 0)
            harm->seed = seed;
    }
}

static struct value mean_of_metric(const struct pool *pool, const char *name)
{
    const struct metric_ref ref = metric_named(name);
    struct pooled pooled = pool_samples(pool, &ref);
    const struct samples samples = {.count = (uint32_t)pooled.ended, .items = pooled.items};
    struct value mean = sample_statistic(&samples, "mean");
    free(pooled.items);
    return mean;
}

struct fault_outcome fault_outcome_of(const struct runs *runs, uint32_t side)
{
    const struct side *own = &runs->sides[side];
    struct fault_outcome outcome = {.first_seed = runs->first,
                                    .runs = runs->done,
                                    .complete = runs->done > runs->last - runs->first,
                                    .crashes = {runs->lost, runs->lost_seed}};
    for (uint64_t job = 0; job <= runs->last - runs->first; job++)
        count_harms(&outcome, &own->facts[job].account, runs->first + job);
    for (enum verdict verdict = 0; verdict < VERDICT_COUNT; verdict++)
        outcome.verdicts[verdict] = side_failure(runs, side, verdict);
    if (!outcome.complete)
        return outcome;
    outcome.results = own->results;
    outcome.failed_shares = summary_of_metric(own->pool, "client.failed_share");
    outcome.recoveries = summary_of_metric(own->pool, "fault.recovery_ms");
    outcome.waits_for_snapshots = mean_of_metric(own->pool, "snapshots.catch_up_ms").number > 0;
    outcome.new_terms = mean_of_metric(own->pool, "fault.new_terms");
    return outcome;
}

struct fault_outcome run_fault_scenario(const struct scenario *scenario, struct seeds_request seeds)
{
    if (interrupt_signal())
        return (struct fault_outcome){.first_seed = seeds.first};
    struct runs *runs = allocate(1, sizeof *runs);
    struct text what = {0};
    text_add(&what, "seeds of %s", scenario->file);
    runs_open(runs, seeds.first, seeds.first + seeds.count - 1);
    runs_add_side(runs, scenario);
    runs->with_results = true;
    runs->yardstick = NULL;
    runs_execute(runs, seeds.jobs, text_of(&what));
    while (!seeds.fixed && runs_objectives_need_seeds(runs, 0) && runs_add_seeds(runs))
        continue;
    struct fault_outcome outcome = fault_outcome_of(runs, 0);
    outcome.objectives = runs_objectives(runs, 0);
    runs_close(runs);
    free(runs);
    text_close(&what);
    return outcome;
}
