/* Protects raftsim from a user's code. A crash, an exit or an endless loop in a guarded call
 * becomes an error message. To catch failures that the process would not survive, a run is first
 * rehearsed in a forked copy of the process. */
#ifndef SIM_BACKENDS_GUARD_H
#define SIM_BACKENDS_GUARD_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Each process has one guard. The guard survives a fork, but its watchdog timer does not, so a
 * child must call guard_of_process again. */
struct guard;
struct guard *guard_of_process(void);

/* Calls `call(context)`. Returns NULL if the call returned normally, or else a message such as
 * "crashed (Segmentation fault)". After such a failure, do not use the interrupted code's memory
 * again. Calls do not nest. `id` must be nonzero, and must be the same whenever the same run
 * reaches the same call. */
const char *guard_call(struct guard *guard, uint64_t id, void (*call)(void *context),
                       void *context);

/* Rehearses a whole run, `run(context)`, in a forked copy of this process. If a guarded call kills
 * the copy (_exit, SIGKILL) or damages it, such as by closing stderr, guard_call later reports that
 * failure instead of making the call.
 *
 * To save time, a worker process rehearses only its first few runs. If it dies in a later run, a
 * new worker repeats the job. After any such failure, all workers rehearse every run. */
void guard_rehearse(void (*run)(void *context), void *context);
/* If call `id` killed the rehearsal, returns the last line that it wrote to stderr. Otherwise
 * returns "". */
const char *guard_last_output(const struct guard *guard, uint64_t id);
/* Calls `act(context)` only in a copy of this process. Returns NULL if the call returned, or else a
 * message that says how it failed. */
const char *guard_call_in_fork(struct guard *guard, void (*act)(void *context), void *context);
/* Call this after a run. In a worker, it exits if the run changed the process's descriptors,
 * directory, locale or signal handlers, so that the job is repeated with a rehearsal. */
void guard_check_after_run(void);

/* A resource that lasts as long as the process, such as a loaded library (library.h). Embed it as
 * the first member of a struct; `close` frees that struct at exit. */
struct process_resource {
    struct process_resource *next;
    void (*close)(struct process_resource *kept);
};
void guard_add_resource(struct process_resource *kept);
/* Returns the most recently registered resource, or NULL. */
struct process_resource *guard_resources(void);
/* Use this instead of fork() in raftsim's own code. During a guarded call, a plain fork() would be
 * reported as a bug in the user's library. */
pid_t guard_fork(void);

#endif
