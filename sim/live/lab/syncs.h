/* Delays the fsync and fdatasync calls (syncs) of an unmodified program. A seccomp filter stops
 * each call before it begins, and reports it on a descriptor, the listener. raftsim lets the call
 * continue later. Only SIGKILL interrupts the wait, as on a disk that hangs. */
#ifndef SIM_LIVE_LAB_SYNCS_H
#define SIM_LIVE_LAB_SYNCS_H

#include "sim/base/base.h"

/* Installs a seccomp filter that blocks each fsync and fdatasync of the caller and its future
 * children. Returns the listener, a descriptor that reports the blocked calls, or -1 with errno
 * set. */
int fsync_filter_install(void);
/* Returns true if fsync_filter_install works on this machine. Otherwise `error` says why. */
bool fsync_filter_is_supported(struct error *error);
/* Gets the id of the next waiting sync, without blocking. Returns false if there is none. */
bool fsync_filter_next_blocked_call(int listener, uint64_t *sync);
/* Lets a waiting sync proceed. Does nothing if its process is gone. */
void fsync_filter_resume_call(int listener, uint64_t sync);

#endif
