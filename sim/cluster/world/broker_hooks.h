/* The callbacks through which the simulator's core (struct world) drives Kafka's brokers.
 * sim/cluster/brokers/ fills in struct broker_hooks, so that the core does not depend on that
 * folder. All hooks except `open` and `close` are called only in scenarios with topics. */
#ifndef SIM_CLUSTER_WORLD_BROKER_HOOKS_H
#define SIM_CLUSTER_WORLD_BROKER_HOOKS_H

#include "sim/cluster/world/world.h"

enum cache_loss { CACHE_LOST, CACHE_LOSES_PART };

struct broker_hooks {
    /* Sets world->state.brokers for the next run. */
    void (*open)(struct world *world);
    void (*close)(struct world *world);
    void (*start)(struct world *world, struct node *node);
    void (*stop)(struct world *world, struct node *node);
    /* Called when a held node resumes, before it handles its inbox. May reorder the inbox. */
    void (*resume)(struct world *world, struct node *node);
    void (*wipe)(struct world *world, uint32_t id);
    /* Called when the node's applied index has moved from `from` to `to`. If `discarded` is set, a
     * simulated bug (discard_light_ready) has marked those entries as applied without executing
     * them. */
    void (*apply)(struct world *world, struct node *node, uint64_t from, uint64_t to,
                  bool discarded);
    /* Called when the node's Raft role, leader or term has changed. */
    void (*role)(struct world *world, struct node *node);
    /* Called when Raft has dropped a proposed command. */
    void (*dropped)(struct world *world, struct node *node, uint64_t command);
    /* Performs a controlled shutdown: the broker asks the controller to move its leaderships.
     * Returns true if the broker must keep running for now. In that case, call this hook again
     * later. */
    bool (*leaves)(struct world *world, struct node *node);
    /* Cancels a controlled shutdown, because the node is restarted before it has stopped. */
    void (*stays)(struct world *world, struct node *node);
    /* Called when a running node's TCP connection for these kinds of request has failed. */
    void (*disconnected)(struct world *world, struct node *node, uint32_t peer, uint64_t kinds);
    /* Called when the node's disk stalls or recovers. */
    void (*disk_changed)(struct world *world, struct node *node);
    /* Called when the machine loses power, to drop all or some of the unsynced records. */
    void (*lose_cache)(struct world *world, uint32_t id, enum cache_loss loss);
    /* Called when a message for the broker has reached its node. */
    void (*receive)(struct world *world, struct node *node, const struct packet *packet);
    /* Handles a broker's timer (EVENT_BROKER) or a client's event (EVENT_PRODUCE, EVENT_METADATA,
     * EVENT_CONSUME). */
    void (*event)(struct world *world, struct event *event);
    /* Returns HEALTH_GOOD if the running broker is unfenced and in all its ISRs. */
    enum health_status (*obstacle)(const struct cluster_state *cluster, uint32_t id);
    uint32_t (*partition_leader)(const struct cluster_state *cluster, uint32_t partition);
    struct raft_set (*partition_followers)(const struct cluster_state *cluster,
                                           const struct target *target);
};

#endif
