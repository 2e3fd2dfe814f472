/* Calls of foreign code that must not end the program. A crash, an exit or an endless loop in there
 * becomes a sentence. What the process would not survive happens in a copy of it first. */
#ifndef SIM_BACKENDS_GUARD_H
#define SIM_BACKENDS_GUARD_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* One for the process. It survives a fork, but its clock does not: ask for it again in the child.
 */
struct guard;
struct guard *guard_of_process(void);

/* Calls `call(context)`. Returns NULL if it returned, else what happened: "crashed (Segmentation
 * fault)". The code was left where it stood, so its memory must not be used again. Calls do not
 * nest. `id` is the same when the same run comes to the same call again; never 0. */
const char *guard_call(struct guard *guard, uint64_t id, void (*call)(void *context),
                       void *context);

/* Runs `run(context)`, a whole run with its guarded calls, in a copy of this process. If a call
 * ends the copy (_exit, SIGKILL) or closes, say, its stderr, guard_call will not make that call but
 * say so. A worker does this only before its first few runs: when it dies in a later one, a new
 * worker does that job again. Once a call has ended any process, all runs are rehearsed. */
void guard_rehearse(void (*run)(void *context), void *context);
/* If that call ended the rehearsal: the last line that the run wrote to stderr. Else "". */
const char *guard_last_output(const struct guard *guard, uint64_t id);
/* Calls `act(context)` in a copy alone. Returns what ended that, or NULL. */
const char *guard_try(struct guard *guard, void (*act)(void *context), void *context);
/* After a run: ends a worker in which it changed more than its own memory, so that this job is done
 * again with a rehearsal. */
void guard_review(void);

/* What lasts as long as the process: the files that the command line named (library.h). It is the
 * first member of its struct, and `close` frees that at the end. */
struct process_resource {
    struct process_resource *next;
    void (*close)(struct process_resource *kept);
};
void guard_keep(struct process_resource *kept);
/* The one kept last, or NULL. */
struct process_resource *guard_kept(void);
/* fork() for raftsim itself: within a call, a plain one counts as the library's fault. */
pid_t guard_fork(void);

#endif
