/* The process of one host, and its output. It runs below a keeper, the first process of its PID
 * namespace: that one ignores signals without a handler, so a server must not be the first. */
#ifndef SIM_LIVE_LAB_PROCESS_H
#define SIM_LIVE_LAB_PROCESS_H

#include <sys/types.h>

#include "sim/live/lab/hosts.h"

/* Where a process runs. */
struct process_place {
    uint32_t host;
    int network; /* descriptor of the namespace */
    const char *folder;
    bool holds_syncs;
};

/* {0} has not been started. */
struct child_process {
    pid_t keeper;  /* not 0 until it is reaped */
    bool open;     /* from the start until the exit is taken */
    int socket;    /* its standard input, output and error */
    int report;    /* socket: the errno of its start with `syncs`, then its exit status */
    int syncs;     /* the listener of syncs.h, or -1 */
    bool has_next; /* `next` is read and not yet taken */
    struct lab_event next;
    char *buffer;
};

bool process_start(struct child_process *process, const struct lab_process *what,
                   struct process_place place, struct error *error);
void process_signal(struct child_process *process, int signal);
/* Reads the next event if there is one, without waiting. `offset_ns`: of stamp_to_wall. */
void process_read(struct child_process *process, uint64_t *offset_ns);
/* Returns `next`; of a write that is larger than LAB_MESSAGE_MAX, the next piece. */
struct lab_event process_take(struct child_process *process);
/* Kills what still runs, and waits until its files and ports are free. */
void process_close(struct child_process *process);

#endif
