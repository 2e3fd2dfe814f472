/* A node as a process: its inputs, what its steps do to the world, and its timer. */
#ifndef SIM_CLUSTER_WORLD_NODE_H
#define SIM_CLUSTER_WORLD_NODE_H

#include "sim/cluster/world/world.h"

/* Steps the backend and carries out what it wants, and all that follows at this instant. The input
 * is used up. */
void node_step(struct world *world, struct node *node, struct raft_input *input);

/* It waits until the node runs, and is not held. */
void node_keep(struct node *node, const struct event *event);
/* Must this event wait? True: it was kept (the node is held) or rescheduled (it is slow). */
bool node_put_off(struct world *world, struct node *node, struct event *event);
/* Always inline: every event that reaches a node asks. */
__attribute__((always_inline)) static inline bool
node_defers(struct world *world, struct node *node, struct event *event)
{
    bool may = (node->state.holds | world->state.stepper_count) > 0 || world->costly_steps;
    return may && node_put_off(world, node, event);
}

/* EVENT_INBOX: puts what is next in its place. False: nothing is, or the node is held again. */
bool node_take_up(struct world *world, struct event *event, struct moment moment);

/* EVENT_TIMER: not every one is due any more. */
void node_timer(struct world *world, struct event *event, struct moment moment);

/* A tick that fell while its host's loop was blocked happens now. */
void node_catch_up(struct world *world, struct node *node);

/* The node's state machines take the entries after `before` that it has applied. */
void node_apply(struct world *world, struct node *node, uint64_t before, bool discards);

/* A wait of the state machine has ended: applies up to `index`, and answers waiting reads. */
void node_continue_apply(struct world *world, struct node *node, uint64_t index);

/* Writes have become durable, or a snapshot ready: the node, unless it is held, goes on. */
void node_persisted(struct world *world, struct node *node);
/* Like node_persisted, but for when a fault begins or ends. That does not complete a sync, so a
 * loop that still waits for one applies nothing. */
void node_continue(struct world *world, struct node *node);

/* ---- sim/cluster/world/process.c ---- */

/* EVENT_START. */
void node_started(struct world *world, const struct event *event);
/* Of its next start, on its own clock. */
uint64_t node_tick_phase(const struct world *world, const struct node *node);
/* A node's connection to `peer` has failed. Only a backend that fetches gets this call. */
void node_disconnected(struct world *world, uint32_t id, uint32_t peer);
/* Without TCP: the machine of a node that is down resets the connection of `dialer`, if it can. */
void node_refuses(struct world *world, uint32_t id, uint32_t dialer);
/* EVENT_INPUT. */
void node_late_input(struct world *world, struct event *event);

/* Whose raft the node runs from its next start on; NULL: nobody's. A backend's memory is reused by
 * itself only. */
void node_choose_backend(struct node *node, const struct raft_backend *backend);
/* Prepares a node that has never started, with the plan's durable state. */
void node_open(struct world *world, uint32_t id);

/* Says so if the node is held now and was not before, or the other way round. */
void node_review_held(struct world *world, struct node *node);
/* Of the options that the nodes have now. */
void world_find_shortest_timeout(struct world *world);

#endif
