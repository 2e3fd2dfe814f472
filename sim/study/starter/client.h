/* The client of the standard faults: the system's usual one, with the user's changes. Of the
 * settings under test, it depends only on whether followers refuse writes. */
#ifndef SIM_STUDY_STARTER_CLIENT_H
#define SIM_STUDY_STARTER_CLIENT_H

#include "sim/scenario/scenario.h"
#include "sim/study/starter/starter.h"

/* Returns the JSON members of a Raft client that writes at this interval. A second line is indented
 * to follow `  "clients": [{`. */
const char *raft_client_keys(const struct cluster_spec *given, uint64_t every_ns, uint64_t from_ns);
/* Returns how long that client waits for a request, including its retries. */
uint64_t client_deadline_ns(const struct cluster_spec *given);
/* Returns the client's name and deadline, and the flags that change them. `plan` is that client as
 * a scenario has resolved it, which --set may have changed; or NULL. */
const char *describe_client(const struct cluster_spec *given, const struct client_plan *plan);
enum client_routing client_routing_of(const struct client_plan *plan);
enum client_routing client_routing_of_spec(const struct cluster_spec *given);

#endif
