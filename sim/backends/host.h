/* Implements raft/raft.h for every library of raftsim_node.h. */
#ifndef SIM_BACKENDS_HOST_H
#define SIM_BACKENDS_HOST_H

#include "raft/raft.h"
#include "sim/backends/raftsim_node.h"

/* The library must outlive the backend. */
struct raft_backend host_backend(const struct raftsim_library *library);

/* For libraries that are part of raftsim; `sim` is what a node was opened with. Which of them it
 * is:
 */
const struct raftsim_library *host_library(const void *sim);
/* The node cannot go on, because of what it did: "answered with two lines". */
void host_failed(void *sim, const char *what);
/* Calls `failed(node)` when the node fails for any reason, including a hang. */
void host_on_failure(void *sim, void (*failed)(void *node), void *node);

#endif
