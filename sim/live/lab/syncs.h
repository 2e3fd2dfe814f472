/* Delays the syncs of an unmodified program. A seccomp filter stops each fsync and fdatasync before
 * it begins and notifies a listener, which releases it later. Only SIGKILL interrupts the wait, as
 * on a disk that hangs. */
#ifndef SIM_LIVE_LAB_SYNCS_H
#define SIM_LIVE_LAB_SYNCS_H

#include "sim/base/base.h"

/* Installs the filter for the caller and its future children. Returns the listener, or -1 with
 * errno set. */
int syncs_intercept(void);
/* Returns true if syncs_intercept works on this machine. Otherwise `error` gives the reason. */
bool syncs_can_be_intercepted(struct error *error);
/* Gets the id of the next waiting sync, without blocking. Returns false if there is none. */
bool syncs_receive(int listener, uint64_t *sync);
/* Lets a waiting sync proceed. Does nothing if its process is gone. */
void syncs_release(int listener, uint64_t sync);

#endif
