/* Variants of a scenario, run over many seeds on all processors, with a line of progress. */
#ifndef SIM_ANALYSIS_BATCH_BATCH_H
#define SIM_ANALYSIS_BATCH_BATCH_H

#include "sim/base/workers.h"
#include "sim/observe/run/run.h"

enum { SIDES_MAX = 64, BATCH_SEEDS_MAX = 100000000 };

/* Reads a scenario from `text`, or from the file if that is NULL, applies the changes (NULL: none)
 * and checks its expectations. The caller closes it, also after a refusal. */
bool variant_read(struct scenario *variant, const char *file, const char *text,
                  const struct settings *changes, struct error *error);

/* What a finished run took to simulate, in events. */
uint64_t run_cost(const struct run *run);

struct job_batch {
    const char *what; /* the jobs, in the line of progress: "seeds" */
    uint64_t count;   /* jobs, numbered from 0 */
    uint32_t workers; /* 0: one for each processor */
    void *context;
    /* In a worker: does the job and appends its result. `worlds` has SIDES_MAX places that last
     * from job to job; the first is ready, the others are NULL until a job fills them. */
    void (*work)(void *context, struct run **worlds, uint64_t job, struct bytes *result);
    /* Takes a result, whose bytes need not be aligned. False: no further result is wanted. */
    bool (*take)(void *context, uint64_t job, const struct bytes *result);
    /* As in struct workers; for batch_run only. `tick` may be NULL. */
    void (*lost)(void *context, uint64_t job, const char *why);
    enum workers_stop (*tick)(void *context);
};

/* Takes results as they come. A job that kills its worker is lost, and the others go on. */
void batch_run(const struct job_batch *batch);
/* Takes results in the order of jobs, so where `take` stops does not depend on the number of
 * workers. No job may be lost. A single worker is this process itself. */
void batch_run_in_order(const struct job_batch *batch);

#endif
