/* The client of the standard faults: the system's usual one, with the user's changes. It never
 * depends on the settings under test. */
#ifndef SIM_STUDY_STARTER_CLIENT_H
#define SIM_STUDY_STARTER_CLIENT_H

#include "sim/study/starter/starter.h"

/* Adds the JSON object of a Raft client that writes at this interval. A second line is indented to
 * follow `  "clients": [`. */
void append_client_json(struct text *text, const struct cluster_spec *given, uint64_t every_ns,
                        uint64_t from_ns);
/* Returns how long that client waits for a request, including its retries. */
uint64_t client_deadline_ns(const struct cluster_spec *given);
/* Returns the client's name and deadline, and the flags that change them. */
const char *describe_client(const struct cluster_spec *given);
enum client_routing client_routing_of(const struct cluster_spec *given);

#endif
