/* Forks the isolated child processes that run in the private network (lab.h). A child is the first
 * process of a PID namespace, so the kernel kills the child's descendants when the child ends. A
 * child dies with the caller, however the caller ends. A child also leads its own session, which
 * shields it from Ctrl-C and gives it a separate share of the CPU. */
#ifndef SIM_LIVE_LAB_ISOLATE_H
#define SIM_LIVE_LAB_ISOLATE_H

#include <sys/types.h>

#include "sim/base/base.h"

enum { ISOLATE_DESCRIPTORS_MAX = 8 };

/* Works like fork, but sets `error` when it returns -1. The child is in a new PID namespace and
 * session. It has default signal handling and only the given descriptors, renumbered as 0, 1, 2 and
 * so on. */
pid_t isolate_fork(const int *descriptors, int count, struct error *error);
/* Kills the child and its descendants, and waits until they are gone. Does nothing if `child` is 0
 * or -1. */
void isolate_kill(pid_t child);

/* Returns zeroed memory that is shared with children forked later. The caller frees it with
 * munmap. */
void *allocate_shared_memory(size_t size);

#endif
