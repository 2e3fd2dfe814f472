/* Protects raftsim from a user's code. A crash, an exit or an endless loop in a guarded call
 * becomes an error message. To catch failures that the process would not survive, raftsim first
 * does a trial run in a forked child process. */
#ifndef SIM_BACKENDS_GUARD_H
#define SIM_BACKENDS_GUARD_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* The state for catching crashes and hangs in user code. Each process has one guard. The guard
 * survives a fork, but its watchdog timer does not, so a child must call guard_of_process again. */
struct guard;
struct guard *guard_of_process(void);

/* Calls `call(context)`. Returns NULL if the call returned normally, or else a message such as
 * "crashed (Segmentation fault)". After such a failure, do not use the interrupted code's memory
 * again. Calls do not nest. `id` must be nonzero, and must be the same whenever the same run
 * reaches the same call. */
const char *guard_call(struct guard *guard, uint64_t id, void (*call)(void *context),
                       void *context);

/* Does a trial run, `run(context)`, in a forked child process. A guarded call may kill that child
 * (_exit, SIGKILL) or change its process-wide state, such as by closing stderr. When the real run
 * reaches that call, guard_call reports the failure instead of making the call.
 *
 * Worker processes run many seeds in parallel. To save time, each worker does a trial only for its
 * first few runs. If a worker dies in a later run, a new worker repeats its job with trials. Once
 * user code has crashed or changed any process, all workers do a trial for every run. */
void guard_try_run_in_fork(void (*run)(void *context), void *context);
/* If the guarded call with this `id` killed the trial run's process, returns the last line that the
 * process wrote to stderr. Otherwise returns "". */
const char *guard_last_output(const struct guard *guard, uint64_t id);
/* Returns that line if the call wrote it and then aborted or exited, and no earlier call wrote the
 * same words. Otherwise returns "". */
const char *guard_failure_message(const struct guard *guard, uint64_t id);
/* Calls `act(context)` only in a forked child process. Returns NULL if the call returned, or else a
 * message that says how it failed. */
const char *guard_call_in_fork(struct guard *guard, void (*act)(void *context), void *context);
/* Call this after each run. In a worker process (one of those that run seeds in parallel), checks
 * whether the run changed the process's descriptors, directory, locale or signal handlers. If so,
 * the worker exits, and a new worker repeats its job with trial runs. */
void guard_exit_if_state_changed(void);

/* A resource that lasts as long as the process, such as a loaded library (library.h). Embed it as
 * the first member of a struct; `close` frees that struct at exit. */
struct process_resource {
    struct process_resource *next;
    void (*close)(struct process_resource *kept);
};
void guard_add_resource(struct process_resource *kept);
/* Returns the most recently registered resource, or NULL. */
struct process_resource *guard_resources(void);
/* Returns the numbers that name the nodes of all clusters in this process (numbers.h). */
struct node_numbers *guard_machines(struct guard *guard);
/* Returns the counts of stack traces that all processes share. */
struct stack_traces *guard_stack_traces(struct guard *guard);
/* Use this instead of fork() in raftsim's own code. During a guarded call, a plain fork() would be
 * reported as a bug in the user's library. */
pid_t guard_fork(void);

#endif
