/* Simulates systems whose new leader accepts commands only some time after its first commit. That
 * delay is called the takeover.
 *
 * With `new_leader_waits`, the leader first polls every member. Nomad does so: establishLeadership
 * starts autopilot, and getLeaderForRPC holds the commands meanwhile.
 *
 * With `new_leader_drains`, it waits for the requests that it forwarded as a follower. Vault does
 * so: postUnseal needs the lock that each ForwardRequest holds. */
#ifndef SIM_CLUSTER_WORLD_TAKEOVER_H
#define SIM_CLUSTER_WORLD_TAKEOVER_H

#include "sim/cluster/world/world.h"

/* Returns true if a new leader with these options waits before it accepts commands. */
static inline bool has_takeover(const struct host_options *host)
{
    return host->takeover_ns > 0 || host->awaits_proxied;
}

/* Resets the node's takeover state. Call it when a node starts for which has_takeover is true. */
void takeover_start(struct world *world, struct node *node);

/* Call it for EVENT_PROPOSE. Returns true if the node must not propose the command now. If the new
 * leader is not ready, the event is rescheduled. If the command was forwarded to a leader that no
 * longer responds, it is lost. */
bool takeover_try_delay_command(struct world *world, struct node *node, const struct event *event,
                                uint64_t command);

#endif
