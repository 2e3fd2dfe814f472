/* The children of a lab. Each is the first process of a PID namespace, so the kernel kills its
 * descendants when it ends; and it ends with the caller, however the caller does. Each leads a
 * session: Ctrl-C does not reach it, and the scheduler gives it a share of its own. */
#ifndef SIM_LIVE_LAB_ISOLATE_H
#define SIM_LIVE_LAB_ISOLATE_H

#include <sys/types.h>

#include "sim/base/base.h"

enum { ISOLATE_DESCRIPTORS_MAX = 8 };

/* Like fork; -1: `error` says why. The child has default signal handling, and no descriptors but
 * these, as 0, 1, 2 and so on. */
pid_t isolate_fork(const int *descriptors, int count, struct error *error);
/* Kills the child and its descendants, and waits until they are gone. No effect on 0 and -1. */
void isolate_end(pid_t child);

/* Zeroed memory that later children share with the caller, who frees it by munmap. */
void *isolate_share(size_t size);

#endif
