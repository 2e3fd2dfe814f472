/* Runs the process of one host and reads its output. The process has a parent, the supervisor,
 * which is PID 1 of the host's PID namespace. A server must not be PID 1 itself, because the kernel
 * drops signals for which PID 1 has no handler. */
#ifndef SIM_LIVE_LAB_PROCESS_H
#define SIM_LIVE_LAB_PROCESS_H

#include <sys/types.h>

#include "sim/live/lab/hosts.h"

/* Where a process runs. */
struct process_place {
    uint32_t host;
    int network; /* a descriptor of the network namespace */
    const char *folder;
    bool holds_syncs;
};

/* A host's process. A zeroed struct stands for one that has not been started. */
struct child_process {
    pid_t supervisor; /* the pid of the process's parent; 0 once it is reaped */
    bool open;        /* true from the start until LAB_EXIT is returned */
    int socket;       /* its standard input, output and error */
    /* A socket on which the supervisor sends two messages: first the errno of the start (0 on
     * success) with the `syncs` descriptor, later the exit status. */
    int report;
    int syncs;     /* the seccomp descriptor that reports intercepted fsyncs (syncs.h), or -1 */
    bool has_next; /* `next` holds an event that has not been returned yet */
    struct lab_event next;
    char *buffer;
};

bool process_start(struct child_process *process, const struct lab_process *what,
                   struct process_place place, struct error *error);
void process_signal(struct child_process *process, int signal);
/* Reads the next event into `next` if there is one, without waiting. `offset_ns` is passed to
 * realtime_to_monotonic_ns. */
void process_read(struct child_process *process, uint64_t *offset_ns);
/* Removes and returns the event in `next`. A write larger than LAB_MESSAGE_MAX is returned in
 * pieces. Popping the exit event closes the process's descriptors. */
struct lab_event process_pop_event(struct child_process *process);
/* Kills the process and its descendants, and waits until their files and ports are free. */
void process_close(struct child_process *process);

#endif
