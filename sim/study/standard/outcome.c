#include "sim/study/standard/outcome.h"

#include <stdlib.h>

#include "sim/base/interrupt.h"
#include "sim/show/tally.h"

static struct value mean_of_metric(const struct pool *pool, const char *name)
{
    const struct metric_ref ref = metric_named(name);
    struct pooled pooled = pool_samples(pool, &ref);
    const struct samples samples = {.count = (uint32_t)pooled.ended, .items = pooled.items};
    struct value mean = sample_statistic(&samples, "mean");
    free(pooled.items);
    return mean;
}

static struct worst_run find_worst_run(const struct runs *runs, const struct side *side,
                                       const char *metric, struct result_time longest)
{
    const struct metric_ref ref = metric_named(metric), share = metric_named("client.failed_share");
    uint64_t seed = pool_worst_seed(side->pool, &ref, longest.until_repaired, runs->first);
    size_t position = (size_t)(seed - runs->first);
    const struct run_account *account = &side->facts[position].account;
    struct worst_run worst = {seed, account->harms, account->expected, 0};
    if (columns_find(&side->columns, &share) == NO_COLUMN)
        return worst;
    struct values_by_seed shares =
        pool_by_seed(side->pool, &share, runs->first, (size_t)runs_seeds(runs));
    if (shares.starts[position] < shares.starts[position + 1])
        worst.failed_share = shares.items[shares.starts[position]];
    free(shares.items);
    free(shares.starts);
    return worst;
}

struct fault_outcome fault_outcome_of(const struct runs *runs, uint32_t side)
{
    const struct side *own = &runs->sides[side];
    struct fault_outcome outcome = {.sweep = sweep_without_lists(&own->sweep),
                                    .complete = runs->done > runs->last - runs->first,
                                    .crashes = {runs->lost, runs->lost_seed}};
    if (!outcome.complete) {
        outcome.sweep.results = (struct results){0};
        return outcome;
    }
    outcome.failed_shares = summary_of_metric(own->pool, "client.failed_share");
    outcome.recoveries = summary_of_metric(own->pool, "fault.recovery_ms");
    outcome.waits_for_snapshots = mean_of_metric(own->pool, "snapshots.catch_up_ms").number > 0;
    outcome.new_terms = mean_of_metric(own->pool, "fault.new_terms");
    outcome.of_wait = find_worst_run(runs, own, RESULTS_WAIT, outcome.sweep.results.waits.longest);
    outcome.of_recovery =
        find_worst_run(runs, own, "fault.recovery_ms", outcome.recoveries.longest);
    outcome.of_failed_share =
        find_worst_run(runs, own, "client.failed_share", outcome.failed_shares.longest);
    return outcome;
}

struct fault_outcome run_fault_scenario(const struct scenario *scenario, struct seeds_request seeds)
{
    if (interrupt_signal())
        return (struct fault_outcome){.sweep.range.first = seeds.first};
    struct runs *runs = runs_new_of(scenario, seeds.first, seeds.first + seeds.count - 1);
    runs->with_results = true;
    runs->yardstick = NULL;
    runs->shared = seeds.shared;
    runs_execute(runs, seeds.jobs, str("seeds of %s", scenario->file));
    while (!seeds.fixed && runs_objectives_need_seeds(runs, 0) && runs_add_seeds(runs))
        continue;
    runs_objectives(runs, 0);
    struct fault_outcome outcome = fault_outcome_of(runs, 0);
    runs_free(runs);
    return outcome;
}
