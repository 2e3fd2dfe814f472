#include "sim/analysis/batch/batch.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/terminal.h"
#include "sim/scenario/settings.h"

static bool changes_until(const struct settings *changes)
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
               (changes_until(changes) || objectives_check_measured(variant, error));
    }
    struct json json;
    *variant = (struct scenario){0};
    bool ok = json_open(&json, file, text, strlen(text), error) &&
              (!changes || settings_apply_and_read(&json, changes, error)) &&
              scenario_build(variant, file, json.root, error) && expectations_check(variant, error);
    json_close(&json);
    return ok;
}

/* Packets step no node but take time, and so do the opening and the judging of a run. */
uint64_t run_cost(const struct run *run)
{
    enum { EVENTS_A_NODE = 50 };
    uint64_t events = run->scenario->tcp ? run->cluster->popped : run->events;
    return events + (uint64_t)EVENTS_A_NODE * run->scenario->node_count;
}

struct running {
    const struct job_batch *batch;
    struct run *worlds[SIDES_MAX]; /* each worker has its own copy */
    struct bytes *waiting; /* [job]: results until it is their turn; NULL: order does not matter */
    uint64_t done;
    bool enough;
    struct progress progress;
};

static void work(void *context, void *state, uint64_t job, struct bytes *result)
{
    struct running *running = context;
    (void)state;
    if (!running->worlds[0])
        running->worlds[0] = run_new();
    running->batch->work(running->batch->context, running->worlds, job, result);
}

static void take(void *context, uint64_t job, const struct bytes *result)
{
    struct running *running = context;
    running->enough =
        running->enough || !running->batch->take(running->batch->context, job, result);
    running->done++;
}

static void take_in_order(void *context, uint64_t job, const struct bytes *result)
{
    struct running *running = context;
    must(result->size > 0);
    bytes_add(&running->waiting[job], result->data, result->size);
    while (running->done < running->batch->count && running->waiting[running->done].size)
        take(running, running->done, &running->waiting[running->done]);
}

static void lose(void *context, uint64_t job, const char *why)
{
    struct running *running = context;
    bool may_lose_a_run = !running->waiting;
    must(may_lose_a_run);
    running->batch->lost(running->batch->context, job, why);
    running->done++;
}

static enum workers_stop tick(void *context)
{
    struct running *running = context;
    const struct job_batch *batch = running->batch;
    progress_show(&running->progress, running->done, batch->count);
    if (running->enough)
        return WORKERS_ENOUGH;
    return batch->tick ? batch->tick(batch->context) : WORKERS_GO_ON;
}

static void run_forked(struct running *running)
{
    progress_show(&running->progress, 0, running->batch->count);
    workers_run(&(struct workers){.count = running->batch->workers,
                                  .jobs = running->batch->count,
                                  .context = running,
                                  .work = work,
                                  .take = running->waiting ? take_in_order : take,
                                  .lost = lose,
                                  .tick = tick});
}

void batch_run(const struct job_batch *batch)
{
    struct running running = {.batch = batch, .progress = progress_begin(batch->what)};
    run_forked(&running);
    progress_end(&running.progress);
}

void batch_run_in_order(const struct job_batch *batch)
{
    struct running running = {.batch = batch,
                              .waiting = allocate(batch->count, sizeof(struct bytes)),
                              .progress = progress_begin(batch->what)};
    if (batch->workers != 1 && batch->count > 1)
        run_forked(&running);
    else
        for (uint64_t job = 0; job < batch->count && tick(&running) == WORKERS_GO_ON; job++) {
            work(&running, NULL, job, &running.waiting[job]);
            take(&running, job, &running.waiting[job]);
        }
    progress_end(&running.progress);
    for (uint32_t i = 0; i < SIDES_MAX; i++)
        if (running.worlds[i])
            run_free(running.worlds[i]);
    for (uint64_t job = 0; job < batch->count; job++)
        free(running.waiting[job].data);
    free(running.waiting);
}
