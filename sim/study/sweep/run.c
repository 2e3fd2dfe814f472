/* The runs of a sweep, by forked workers, into its store and its totals. */
#include <stdlib.h>

#include "sim/base/hint.h"
#include "sim/base/stopwatch.h"
#include "sim/study/batch/batch.h"
#include "sim/study/sweep/parts.h"

/* A save forces the disk: often enough that little is lost, seldom enough to cost nothing. */
#define SAVE_S 0.5

struct sweeping {
    struct sweep_plan *plan;
    struct totals *totals;
    uint64_t *seeds; /* that have no result yet, ascending */
    size_t count, room;
    uint64_t next; /* which seed of the range, while they are collected */
    double since_s, saved_s;
    bool failed;
    struct unpacking unpacking;
};

/* ---- which seeds ---- */

/* Lists the shard's seeds before `seed`, and skips `seed` itself. */
static void pass_seed(void *context, uint64_t seed)
{
    struct sweeping *sweeping = context;
    for (; sweeping->next <= seed; sweeping->next += sweeping->plan->range.shards) {
        sweeping->seeds = make_room(sweeping->seeds, &sweeping->room, sweeping->count + 1,
                                    sizeof *sweeping->seeds);
        if (sweeping->next < seed)
            sweeping->seeds[sweeping->count++] = sweeping->next;
    }
}

static bool find_seeds(struct sweeping *sweeping)
{
    const struct seed_range *range = &sweeping->plan->range;
    struct store *store = sweeping->plan->store;
    sweeping->next = range->first + range->shard;
    if (store && !store_each_seed(store, range->first, range->last, pass_seed, sweeping))
        return false;
    pass_seed(sweeping, range->last + 1);
    return true;
}

/* ---- in a worker ---- */

static void work(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    const struct sweeping *sweeping = context;
    sweep_run_seed(sweeping->plan->columns, worlds[0], sweeping->seeds[job], result);
}

/* ---- in the parent ---- */

static bool take(void *context, uint64_t job, const struct bytes *result)
{
    struct sweeping *sweeping = context;
    struct sweep_plan *plan = sweeping->plan;
    (void)job;
    plan->made++;
    totals_add(sweeping->totals, unpack_run(&sweeping->unpacking, plan->columns, result));
    if (plan->store && !store_add(plan->store, result))
        sweeping->failed = true;
    return !sweeping->failed;
}

static void lost(void *context, uint64_t job, const char *why)
{
    const struct sweeping *sweeping = context;
    struct result died = {
        .seed = sweeping->seeds[job], .verdict = VERDICT_DIED, .rule = "", .detail = why};
    struct bytes packed = {0};
    pack_head(sweeping->plan->columns, &died, &packed);
    take(context, job, &packed);
    free(packed.data);
}

static enum workers_stop tick(void *context)
{
    struct sweeping *sweeping = context;
    const struct sweep_plan *plan = sweeping->plan;
    double passed_s = wall_s() - sweeping->since_s;
    if (plan->store && passed_s - sweeping->saved_s > SAVE_S) {
        sweeping->failed = !store_save(plan->store) || sweeping->failed;
        sweeping->saved_s = passed_s;
    }
    bool spent = plan->budget_s > 0 && passed_s >= plan->budget_s;
    return sweeping->failed || spent ? WORKERS_ENOUGH : WORKERS_GO_ON;
}

/* More would not fit into memory as a list of what is left to do; shards are for that. */
bool sweep_can_run(const struct seed_range *range, struct error *error)
{
    return (range->last - range->first) / range->shards < BATCH_SEEDS_MAX ||
           refuse(error,
                  "at most %s seeds can run at a time" TERMINAL_HINT(
                      "; split them with raftsim sweep --shard"),
                  str_count(BATCH_SEEDS_MAX));
}

bool sweep_run(struct sweep_plan *plan, struct sweep *sweep)
{
    struct sweeping sweeping = {plan, totals_new(plan->columns, &plan->range), .since_s = wall_s()};
    if (plan->omits_starts)
        totals_omit_startup_elections(sweeping.totals);
    const struct seed_set asked = {&(struct seed_span){plan->range.first, plan->range.last},
                                   .count = 1};
    bool ok = !plan->store ||
              (store_ask(plan->store, &asked) && totals_read(sweeping.totals, plan->store));
    ok = ok && find_seeds(&sweeping);
    if (ok) {
        batch_run(&(struct job_batch){"runs", sweeping.count, plan->jobs, &sweeping, .work = work,
                                      .take = take, .lost = lost, .tick = tick});
        ok = (!plan->store || store_save(plan->store)) && !sweeping.failed;
    }
    plan->elapsed_s = wall_s() - sweeping.since_s;
    totals_finish(sweeping.totals, sweep);
    free(sweeping.seeds);
    unpack_close(&sweeping.unpacking);
    return ok;
}
