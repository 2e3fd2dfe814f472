/* Adapts a library that implements raftsim_node.h to the backend interface in raft/raft.h. */
#ifndef SIM_BACKENDS_HOST_H
#define SIM_BACKENDS_HOST_H

#include "raft/raft.h"
#include "sim/backends/raftsim_node.h"

/* Returns a backend that runs the library. The library must outlive the backend. */
struct raft_backend backend_from_library(const struct raftsim_library *library);

/* Returns the library that a node runs. `sim` is the pointer that the library's `open` received.
 * Only libraries built into raftsim can call this and the following functions. */
const struct raftsim_library *host_library(const void *sim);
/* Marks the node as failed because raftsim found a mistake. `what` describes the mistake, such as
 * "answered with more than one line". */
void host_mark_failed(void *sim, const char *what);
/* Fails the node as the callback `fail` does. `otherwise` is what host_mark_failed would have been
 * told if the library had given no message. */
void host_fail_with_message(void *sim, const char *message, const char *otherwise);
/* Calls `failed(context)` when the node fails for any reason, including a hang. */
void host_set_failure_callback(void *sim, void (*failed)(void *context), void *context);
/* Returns the message with which the node's library gave up: the argument of `fail`, or its last
 * output before it aborted or exited. That is "" if it has none, and NULL if it has not failed. */
const char *host_failure_message(const void *sim);
/* After host_fail_with_message, returns the description that the failure would have had without its
 * message, such as "ended without an answer when its timer fired". Otherwise returns NULL. */
const char *host_failure_without_message(const void *sim);

#endif
