/* What Nomad and Vault share through hashicorp/raft: its timers and its lines. The library logs
 * campaigns, but a follower logs neither its term, its vote nor a new leader: those are known from
 * the lines of the candidate and the leader.
 *
 * The deployment's state must begin with a `struct logged`. */
#ifndef SIM_LIVE_SERVERS_HASHICORP_H
#define SIM_LIVE_SERVERS_HASHICORP_H

#include "sim/live/servers/system.h"

/* The whole factor on the library's timers that comes nearest to the options. */
uint64_t hashicorp_multiplier(const struct node_options *options);
/* The server's options with that factor on its timeouts, but not on its heartbeat. */
struct node_options hashicorp_nearest(const struct server *server,
                                      const struct node_options *options);
/* The part of a system's `accepts` that is not about options. */
bool hashicorp_accepts(const struct server *server, const struct scenario *scenario,
                       const char **key, struct error *error);

/* The id that a member must be given, so that its lines can be read. */
struct short_text hashicorp_server_id(uint32_t id);
/* A system's `read`. */
void hashicorp_read(struct deployment *deployment, uint32_t id, const char *line);

#endif
