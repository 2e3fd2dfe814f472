/* Jobs done by forked workers. A worker does many, in one memory that it keeps; one that dies costs
 * only the job that it died at. Results come in no particular order, so whoever takes them must not
 * depend on it. Each call of `work`, `take` and `tick` is a scope for the strings of str.h. */
#ifndef SIM_BASE_WORKERS_H
#define SIM_BASE_WORKERS_H

#include "sim/base/base.h"
#include "sim/base/bytes.h"
#include "sim/base/str.h"

/* Why the next job is not begun. */
enum workers_stop { WORKERS_GO_ON, WORKERS_ENOUGH };

struct workers {
    uint32_t count; /* workers; 0: one for each processor that this process may use */
    uint64_t jobs;  /* numbered from 0, begun in that order */
    void *context;
    /* In a worker, once: what it keeps from job to job. May be NULL, as close may. */
    void *(*open)(void *context);
    /* In a worker, after its last job. A worker runs no exit handlers. */
    void (*close)(void);
    /* In a worker: does the job and appends its result. */
    void (*work)(void *context, void *state, uint64_t job, struct bytes *result);
    /* In a worker: this job may take much longer than those before it, so that what is ready is
     * handed over first. May be NULL: all are alike. */
    bool (*apart)(void *context, uint64_t job);
    /* In the parent: this job is no longer needed, and counts as done. May be NULL. */
    bool (*skips)(void *context, uint64_t job);
    /* In the parent, once for each job that was done. */
    void (*take)(void *context, uint64_t job, const struct bytes *result);
    /* In the parent: a worker ended at this job; `why` says how ("signal 11"). */
    void (*lost)(void *context, uint64_t job, const char *why);
    /* In the parent, some ten times a second: shows progress, saves, says whether to go on. May be
     * NULL. */
    enum workers_stop (*tick)(void *context);
};

/* Returns how many jobs were taken or lost. Fewer than all: interrupt_signal() says why, or
 * `tick` had enough; then those done are the first ones, without gaps, unless a second was not
 * enough to end what was under way. */
uint64_t workers_run(const struct workers *workers);

/* The exit status of a worker whose job is not lost: a new worker does it, and will succeed. */
enum { WORKER_AGAIN = 75 };

#endif
