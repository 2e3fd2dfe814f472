/* Code that Nomad and Vault share because both use hashicorp/raft: its timers and its log lines.
 * The library logs campaigns, but a follower does not log its term, its vote or a new leader. These
 * are inferred from the lines of the candidate and the leader.
 *
 * The deployment's state must begin with a `struct logged`. */
#ifndef SIM_LIVE_SERVERS_HASHICORP_H
#define SIM_LIVE_SERVERS_HASHICORP_H

#include "sim/live/servers/system.h"

/* Returns the whole factor (1 to 10) by which to scale the library's default timeouts so that they
 * approximate the timeouts in `options`. */
uint64_t hashicorp_timeout_multiplier(const struct node_options *options);
/* Returns the server's options with its timeouts, but not its heartbeat, scaled by
 * hashicorp_timeout_multiplier. */
struct node_options hashicorp_nearest_options(const struct server *server,
                                              const struct node_options *options);
/* Checks the scenario against the limits that Nomad and Vault share: all voters must start at time
 * 0, and writes must not be too large. On failure, `*key` names the offending key. */
bool hashicorp_accepts(const struct server *server, const struct scenario *scenario,
                       const char **key, struct error *error);

/* Returns the server id that node `id` must be configured with, so that log lines can be matched to
 * it. */
struct short_text hashicorp_server_id(uint32_t id);
/* Parses one log line of node `id`, and emits the trace events that the line shows. */
void hashicorp_read_log_line(struct deployment *deployment, uint32_t id, const char *line);

#endif
