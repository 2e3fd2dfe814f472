/* Decides how much one append, or one reply to a KRaft fetch, may carry. The first rule that
 * applies to a node wins:
 *
 * 1. A `max_entries` above 0.
 * 2. Over TCP, the limit of a connection style that has one. It becomes the `max_entries` of every
 *    node, and so also reaches users' libraries.
 * 3. The limit of the node's preset, unless the scenario sets `max_entries` to 0. Only the built-in
 *    backends apply it.
 *
 * Rules 2 and 3 apply only if the scenario gives a command or a record a size. */
#ifndef SIM_SCENARIO_APPEND_LIMIT_H
#define SIM_SCENARIO_APPEND_LIMIT_H

#include "sim/scenario/scenario.h"

/* Rule 2: returns the connection style's limit in entries, or 0 for no limit. A limit in bytes
 * becomes the number of the largest commands that fit, and at least 1. */
uint64_t append_entries_max(const struct scenario *scenario);
/* Applies rule 2 to all nodes. Call it once the connection style is known. */
void append_limit_apply_connections(struct scenario *scenario);
/* Rule 3: returns the limit of a node with these options, or {0} if the rule does not apply. */
struct raft_append_limit append_limit_of_node(const struct scenario *scenario,
                                              const struct raft_options *options,
                                              const struct host_options *host);

#endif
