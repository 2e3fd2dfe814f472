/* Reads a scenario with changed settings, and runs batches of jobs on all processors while showing
 * a progress line. */
#ifndef SIM_STUDY_BATCH_BATCH_H
#define SIM_STUDY_BATCH_BATCH_H

#include "sim/base/json.h"
#include "sim/base/workers.h"
#include "sim/observe/run/run.h"

enum { SIDES_MAX = 64, BATCH_SEEDS_MAX = 100000000 };

/* Reads a scenario from `text`, or from the file if `text` is NULL, applies `changes` (which may be
 * NULL) and validates its expectations. The caller closes `variant` even on failure. */
bool variant_read(struct scenario *variant, const char *file, const char *text,
                  const struct settings *changes, struct error *error);
/* Parses the text of a scenario that was read. The caller closes the result. */
struct json scenario_json(const struct scenario *scenario);

/* Returns the cost of simulating a finished run, measured in events. */
uint64_t run_cost(const struct run *run);

struct job_batch {
    const char *what; /* what the progress line calls the jobs, such as "seeds" */
    uint64_t count;   /* number of jobs; they are numbered from 0 */
    uint32_t workers; /* 0 means one per processor */
    void *context;
    /* Runs one job in a worker and appends the job's output to `result`. `run_slots` has SIDES_MAX
     * slots for `struct run` objects, which later jobs reuse. The first slot is already allocated;
     * the others are NULL until a job allocates them. */
    void (*work)(void *context, struct run **run_slots, uint64_t job, struct bytes *result);
    /* Receives a job's result, whose bytes may be unaligned. Returns false to stop the batch. */
    bool (*take)(void *context, uint64_t job, const struct bytes *result);
    /* Called when a job kills a fresh worker process; if a used worker dies, its job is retried.
     * `why` says how it died, such as "signal 11". May be NULL. batch_run_in_order never calls
     * this. */
    void (*lost)(void *context, uint64_t job, const char *why);
    /* Called periodically, and returns whether the batch should stop. May be NULL. */
    enum workers_stop (*tick)(void *context);
};

/* Runs the jobs in forked workers, shows progress, and delivers results as they arrive. A job that
 * kills its worker is reported to `lost`, and the other jobs continue. */
void batch_run(const struct job_batch *batch);
/* Runs the jobs and delivers results in job order, so the job at which the batch stops does not
 * depend on the number of workers. No job may crash. With one worker or one job, nothing is
 * forked. */
void batch_run_in_order(const struct job_batch *batch);

#endif
