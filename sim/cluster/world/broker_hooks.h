/* What the world needs of Kafka's brokers. sim/cluster/brokers/ fills the table, so that the world
 * does not depend on it. All hooks but `open` and `close` are called only in scenarios with topics.
 */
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
    void (*wipe)(struct world *world, uint32_t id);
    /* Raft applied the entries after `from` up to `to`; discarded: the host loop threw them away.
     */
    void (*apply)(struct world *world, struct node *node, uint64_t from, uint64_t to,
                  bool discarded);
    /* Raft's role, leader or term of the node changed. */
    void (*role)(struct world *world, struct node *node);
    /* Raft did not take a command. */
    void (*dropped)(struct world *world, struct node *node, uint64_t command);
    /* Controlled shutdown: the broker asks the controller to move its leaderships. Returns true
     * while it has to run on for that; to be called again. */
    bool (*leaves)(struct world *world, struct node *node);
    /* The node is to start again before it has stopped. */
    void (*stays)(struct world *world, struct node *node);
    /* The node's disk began to hang, or works again. */
    void (*disk_changed)(struct world *world, struct node *node);
    /* The machine lost power: all or some of the records that are not synced are lost. */
    void (*lose_cache)(struct world *world, uint32_t id, enum cache_loss loss);
    /* A message of a broker's kind has reached its node. */
    void (*receive)(struct world *world, struct node *node, const struct packet *packet);
    /* EVENT_BROKER: a broker's timer; EVENT_PRODUCE, EVENT_METADATA, EVENT_CONSUME: of a client. */
    void (*event)(struct world *world, struct event *event);
    uint32_t (*partition_leader)(const struct cluster_state *cluster, uint32_t partition);
};

#endif
