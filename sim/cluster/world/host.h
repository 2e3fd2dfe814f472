/* The program around the core: what becomes of what a step wants, and of the node's ticks (see
 * host_options in sim/scenario/options.h). */
#ifndef SIM_CLUSTER_WORLD_HOST_H
#define SIM_CLUSTER_WORLD_HOST_H

#include "sim/cluster/world/world.h"

/* The messages of the step that the node has just taken, in world->output, at its host's mercy. */
void host_send(struct world *world, struct node *node, enum raft_input_kind input);
/* The step's messages are thrown away. */
void host_discard(struct world *world);
/* Queues a message that waits for no write any more. Takes the packet. */
void host_release(struct world *world, struct node *node, struct packet *packet);

/* The loop that takes the node's ticks and sends for it waits for the disk, or goes on. */
void host_block(struct world *world, struct node *node, bool blocked);
/* What was held back leaves now, if the loop runs. */
void host_go_on(struct world *world, struct node *node);

/* The node has started: its host may skip ticks once peers are connected. EVENT_PEERS: it looks. */
void host_started(struct world *world, struct node *node);
void host_look(struct world *world, struct event *event);

/* EVENT_STOP: a node that got SIGTERM checks whether it has handed over and left. */
void host_stopping(struct world *world, const struct event *event);

/* The node has applied its own removal. */
void host_removed(struct world *world, struct node *node);
/* EVENT_EXIT: its process exits, unless it was added again meanwhile. */
void host_exit(struct world *world, struct event *event);

/* EVENT_SEND: the host's sender may go on. */
void host_event(struct world *world, struct event *event);
/* The process is gone, and what its sender held with it. */
void host_stop(struct world *world, struct node *node);

#endif
