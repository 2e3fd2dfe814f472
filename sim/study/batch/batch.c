#include "sim/study/batch/batch.h"

#include <stdlib.h>
#include <string.h>

#include "sim/backends/library.h"
#include "sim/base/quantity.h"
#include "sim/base/stopwatch.h"
#include "sim/base/terminal.h"
#include "sim/scenario/settings.h"

/* Returns true if one of the settings sets the scenario's "until" key. */
static bool overrides_until(const struct settings *changes)
{
    for (uint32_t i = 0; changes && i < changes->count; i++)
        if (setting_has_key(changes->items[i], "until"))
            return true;
    return false;
}

bool variant_read(struct scenario *variant, const char *file, const char *text,
                  const struct settings *changes, struct error *error)
{
    if (!text) {
        bool read = scenario_read(variant, file, changes, error);
        return expectations_check(variant, error) && read &&
               expectations_check_shares(variant, error) &&
               (overrides_until(changes) || objectives_check_measurable(variant, error));
    }
    struct json json;
    *variant = (struct scenario){0};
    bool ok = json_open(&json, file, text, strlen(text), error) &&
              (!changes || settings_apply_and_read(&json, changes, error)) &&
              scenario_build(variant, file, json.root, error) &&
              expectations_check(variant, error) &&
              (!changes || expectations_check_shares(variant, error));
    json_close(&json);
    return ok;
}

struct json scenario_json(const struct scenario *scenario)
{
    struct json json;
    struct error ignored;
    bool ok = json_open(&json, scenario->file, scenario->text, strlen(scenario->text), &ignored);
    must(ok);
    return json;
}

uint64_t run_cost(const struct run *run)
{
    /* To reflect CPU time, the cost includes TCP packets that reach no Raft node, and a fixed
     * amount per node for setting up and judging the run. */
    enum { EVENTS_A_NODE = 50 };
    uint64_t events = run->scenario->tcp ? run->cluster->popped : run->cluster->events;
    return events + (uint64_t)EVENTS_A_NODE * run->scenario->node_count;
}

/* The batches that have ended. This is global because a process has one progress line, to which the
 * many short batches of a command add up, whichever part of it starts them. */
static struct {
    uint64_t done;
    double since_s; /* when the first began */
    double shown_s; /* as in struct progress */
} earlier;

struct batch_state {
    const struct job_batch *batch;
    /* Run objects that successive jobs reuse. Each worker process has its own set. */
    struct run *run_slots[SIDES_MAX];
    struct bytes *waiting; /* results by job, buffered for in-order delivery; NULL if unordered */
    uint64_t done;
    bool enough;
    struct progress progress;
};

/* Calls the batch's `work` callback for one job, creating the first reusable run if needed. */
static void run_job_in_worker(void *context, void *state, uint64_t job, struct bytes *result)
{
    struct batch_state *batch_state = context;
    (void)state;
    if (!batch_state->run_slots[0])
        batch_state->run_slots[0] = run_new();
    batch_state->batch->work(batch_state->batch->context, batch_state->run_slots, job, result);
}

/* Passes a result to the batch's `take` callback, and counts the job as done. Once `take` has
 * returned false, later results are dropped. */
static void deliver_result(void *context, uint64_t job, const struct bytes *result)
{
    struct batch_state *batch_state = context;
    batch_state->enough =
        batch_state->enough || !batch_state->batch->take(batch_state->batch->context, job, result);
    batch_state->done++;
}

/* Buffers this job's result, then delivers the buffered results whose earlier jobs are all done. */
static void deliver_results_in_job_order(void *context, uint64_t job, const struct bytes *result)
{
    struct batch_state *batch_state = context;
    must(result->size > 0);
    bytes_add(&batch_state->waiting[job], result->data, result->size);
    while (batch_state->done < batch_state->batch->count &&
           batch_state->waiting[batch_state->done].size)
        deliver_result(batch_state, batch_state->done, &batch_state->waiting[batch_state->done]);
}

/* Tells the batch's `lost` callback, and counts the job as done. Aborts if results must be
 * delivered in order. */
static void report_crashed_job(void *context, uint64_t job, const char *why)
{
    struct batch_state *batch_state = context;
    bool may_lose_a_run = !batch_state->waiting;
    must(may_lose_a_run);
    if (batch_state->batch->lost)
        batch_state->batch->lost(batch_state->batch->context, job, why);
    batch_state->done++;
}

static struct progress continue_progress(const char *what)
{
    struct progress progress = progress_begin(what);
    if (!earlier.done)
        earlier.since_s = earlier.shown_s = progress.since_s;
    progress.shown_s = progress.rewrites ? 0 : earlier.shown_s;
    return progress;
}

/* A later batch shows the command's totals, until it has run long enough to estimate its end. */
static void show_progress(struct batch_state *state)
{
    if (!earlier.done || !progress_has_just_begun(&state->progress))
        progress_show(&state->progress, state->done, state->batch->count);
    else
        progress_line(&state->progress, "%s of %s %s (%s in all, %.0f s so far)",
                      short_count(state->done).text, short_count(state->batch->count).text,
                      state->batch->what, short_count(earlier.done + state->done).text,
                      wall_s() - earlier.since_s);
}

static void pause_progress(struct batch_state *state)
{
    earlier.done += state->done;
    earlier.shown_s = state->progress.shown_s;
    progress_end(&state->progress);
}

static enum workers_stop show_progress_and_check_stop(void *context)
{
    struct batch_state *batch_state = context;
    const struct job_batch *batch = batch_state->batch;
    show_progress(batch_state);
    if (batch_state->enough)
        return WORKERS_ENOUGH;
    return batch->tick ? batch->tick(batch->context) : WORKERS_GO_ON;
}

static void run_jobs_in_forked_workers(struct batch_state *batch_state)
{
    show_progress(batch_state);
    workers_run(&(struct workers){.count = batch_state->batch->workers,
                                  .jobs = batch_state->batch->count,
                                  .context = batch_state,
                                  .close = library_unload_all,
                                  .work = run_job_in_worker,
                                  .take = batch_state->waiting ? deliver_results_in_job_order
                                                               : deliver_result,
                                  .lost = report_crashed_job,
                                  .tick = show_progress_and_check_stop});
}

void batch_run(const struct job_batch *batch)
{
    struct batch_state batch_state = {.batch = batch, .progress = continue_progress(batch->what)};
    run_jobs_in_forked_workers(&batch_state);
    pause_progress(&batch_state);
}

void batch_run_in_order(const struct job_batch *batch)
{
    struct batch_state batch_state = {.batch = batch,
                                      .waiting = allocate(batch->count, sizeof(struct bytes)),
                                      .progress = continue_progress(batch->what)};
    if (batch->workers != 1 && batch->count > 1)
        run_jobs_in_forked_workers(&batch_state);
    else
        for (uint64_t job = 0;
             job < batch->count && show_progress_and_check_stop(&batch_state) == WORKERS_GO_ON;
             job++) {
            run_job_in_worker(&batch_state, NULL, job, &batch_state.waiting[job]);
            deliver_result(&batch_state, job, &batch_state.waiting[job]);
        }
    pause_progress(&batch_state);
    for (uint32_t i = 0; i < SIDES_MAX; i++)
        if (batch_state.run_slots[i])
            run_free(batch_state.run_slots[i]);
    for (uint64_t job = 0; job < batch->count; job++)
        free(batch_state.waiting[job].data);
    free(batch_state.waiting);
}
