/* Holds the syncs of an unchanged program. A seccomp filter stops each fsync and fdatasync before
 * it begins and notifies a listener, which lets it go on later. Only SIGKILL ends that wait, as it
 * is on a disk that hangs. */
#ifndef SIM_LIVE_LAB_SYNCS_H
#define SIM_LIVE_LAB_SYNCS_H

#include "sim/base/base.h"

/* Puts the filter on the caller and its later children. Returns the listener, or -1 with errno. */
int syncs_intercept(void);
/* If not, `error` says why. */
bool syncs_can_be_intercepted(struct error *error);
/* The next sync that waits. False: there is none. Never blocks. */
bool syncs_receive(int listener, uint64_t *sync);
/* No effect if its process is gone. */
void syncs_release(int listener, uint64_t sync);

#endif
