/* A new leader that takes commands only some time after its first commit. With `new_leader_waits`
 * it first hears from every member: Nomad's establishLeadership starts autopilot, and
 * getLeaderForRPC holds the commands meanwhile. With `new_leader_drains` it waits for what it has
 * forwarded: Vault's postUnseal needs the lock that each ForwardRequest holds. */
#ifndef SIM_CLUSTER_WORLD_TAKEOVER_H
#define SIM_CLUSTER_WORLD_TAKEOVER_H

#include "sim/cluster/world/world.h"

static inline bool has_takeover(const struct host_options *host)
{
    return host->takeover_ns > 0 || host->awaits_proxied;
}

/* A node that has_takeover has started. */
void takeover_start(struct world *world, struct node *node);

/* EVENT_PROPOSE. True: the node does not propose the command now. The event comes again if the
 * leader is not ready; a command that went to a silent leader is lost. */
bool takeover_holds(struct world *world, struct node *node, const struct event *event,
                    uint64_t command);

#endif
