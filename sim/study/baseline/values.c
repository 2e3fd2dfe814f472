/* Turns finished runs into a baseline, and a baseline into the given side of a comparison. */
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/scenario/defaults.h"
#include "sim/study/baseline/baseline.h"

_Static_assert((int)OUTCOME_MISSED == ROW_MISSED, "a set of outcomes is a set of rows");
_Static_assert(2 * KEPT_MAX <= METRICS_MAX, "a check asks for more metrics than a baseline keeps");

static void *copy_array(const void *items, size_t count, size_t size)
{
    void *copy = allocate(count + 1, size);
    return count ? memcpy(copy, items, count * size) : copy;
}

static struct values_by_seed copy_values(const double *items, const size_t *starts, size_t seeds)
{
    return (struct values_by_seed){copy_array(items, starts[seeds], sizeof *items),
                                   copy_array(starts, seeds + 1, sizeof *starts)};
}

static void round_values(struct values_by_seed *values, const struct runs *runs, uint32_t metric)
{
    for (size_t row = 0; row < values->starts[runs_seeds(runs)]; row++)
        values->items[row] = baseline_rounded(values->items[row], runs->metrics[metric].ref.metric);
}

void baseline_round(struct runs *runs, uint32_t side)
{
    for (uint32_t i = 0; i < runs->metric_count; i++)
        round_values(&runs->sides[side].values[i], runs, i);
}

/* ---- saving ---- */

static struct baseline_run run_to_save(const struct run_facts *facts)
{
    const struct run_account *account = &facts->account;
    struct baseline_run run = {.done = facts->done,
                               .broken = facts->broken,
                               .absent = facts->absent,
                               .outcomes =
                                   account->harms | (account->missed ? 1U << ROW_MISSED : 0),
                               .unplanned = facts->unplanned,
                               .partition_churn = account->partition_churn};
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        run.amounts[id] =
            (struct baseline_amount){account->amounts[id].metric, account->amounts[id].size};
    return run;
}

struct stability baseline_measure_stability(const struct runs *runs)
{
    const struct scenario *plan = runs->sides[0].plan;
    const uint64_t seeds = runs_seeds(runs);
    /* Built-in code can be measured later, so a small baseline spares that cost. */
    if (!scenario_runs_user_raft(plan) && seeds < SWEEP_DEFAULT_SEEDS)
        return (struct stability){0};
    return stability_measure(plan,
                             &(struct stability_request){baseline_stability_runs(seeds), runs->jobs,
                                                         .figures = STABILITY_ALL});
}

bool baseline_write(const struct baseline *gates, const char *path, const struct runs *runs,
                    struct error *error)
{
    const struct side *side = &runs->sides[0];
    const size_t seeds = (size_t)runs_seeds(runs);
    struct baseline saved = {.program = copy_text(RAFTSIM_VERSION),
                             .plan = gates->plan,
                             .text = copy_text(side->plan->text),
                             .defaults = scenario_defaults(side->plan),
                             .guards = guards_to_record(side->plan),
                             .trace_hash = side->sweep.hash,
                             .first = runs->first,
                             .last = runs->last,
                             .gated_count = gates->gated_count,
                             .kept_count = runs->metric_count,
                             .runs = allocate(seeds, sizeof *saved.runs)};
    must(saved.kept_count <= KEPT_MAX);
    for (uint32_t i = 0; i < saved.gated_count; i++)
        saved.gated[i] = copy_text(gates->gated[i]);
    for (uint32_t i = 0; i < saved.kept_count; i++) {
        saved.kept[i] = copy_text(runs->metrics[i].name);
        saved.values[i] =
            copy_values(side->values[i].items, side->values[runs->metrics[i].group].starts, seeds);
        round_values(&saved.values[i], runs, i);
    }
    for (size_t i = 0; i < seeds; i++) {
        saved.runs[i] = run_to_save(&side->facts[i]);
        saved.simulated_ns += side->facts[i].simulated_ns;
    }
    saved.stability = cJSON_Duplicate(gates->stability, true);
    bool written = interrupt_signal() ? refuse(error, "%s: not saved: interrupted", path)
                                      : baseline_file_write(&saved, path, error);
    baseline_close(&saved);
    return written;
}

/* ---- loading ---- */

static struct run_facts facts_of_saved_run(const struct baseline_run *run)
{
    struct run_facts facts = {.done = run->done,
                              .broken = run->broken,
                              .absent = run->absent,
                              .verdict = VERDICT_PASS,
                              .unplanned = run->unplanned,
                              .account = {.harms = run->outcomes & ~(1U << ROW_MISSED),
                                          .missed = run->outcomes >> ROW_MISSED,
                                          .partition_churn = run->partition_churn,
                                          .raft_elections = run->unplanned}};
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        facts.account.amounts[id] =
            (struct harm_amount){.metric = run->amounts[id].metric, .size = run->amounts[id].size};
    return facts;
}

void baseline_load(const struct baseline *baseline, struct runs *runs)
{
    struct side *side = &runs->sides[0];
    const size_t seeds = (size_t)runs_seeds(runs);
    must(!side->plan);
    runs_prepare(runs);
    for (size_t i = 0; i < seeds; i++)
        side->facts[i] = facts_of_saved_run(&baseline->runs[i]);
    side->facts[0].simulated_ns = baseline->simulated_ns;
    for (uint32_t i = 0; i < baseline->kept_count; i++)
        side->values[i] = copy_values(baseline->values[i].items, baseline->values[i].starts, seeds);
    side->lacks = baseline->unknown_outcomes;
    side->compares_amounts = true;
    side->sweep.hash = baseline->trace_hash;
}
