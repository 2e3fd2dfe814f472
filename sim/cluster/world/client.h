/* Clients: they propose commands to the node that they believe leads. */
#ifndef SIM_CLUSTER_WORLD_CLIENT_H
#define SIM_CLUSTER_WORLD_CLIENT_H

#include "sim/cluster/world/world.h"

/* Forgets the last run; client i of the plan is number i + 1, number 0 is the `propose` action. */
void clients_open(struct world *world);
/* Schedules each client's first command. */
void clients_begin(struct world *world);
/* EVENT_CLIENT: a client proposes. EVENT_PROPOSE: a command reaches its node. */
void client_event(struct world *world, struct event *event);

/* Sends a command to node `to`. `bits` draw the latency. */
void client_send_command(struct world *world, uint32_t number, uint32_t to, uint64_t command,
                         uint64_t bits);
/* A command (client 0: of the plan) is proposed to the node's raft. */
void client_propose(struct world *world, struct node *node, uint32_t number, uint64_t command);
/* Returns true if the node proxies requests, and a firewall rejects its packets to the leader. */
bool client_forward_is_rejected(const struct world *world, const struct node *node);
/* Its next command is due. */
void client_goes_on(struct world *world, uint32_t number);

/* A call (message.index) on its way from a client to a node, or the answer on its way back: the
 * event happens when it arrives, if it does. `bits` draw the latency. */
void client_carry(struct world *world, uint32_t number, struct raft_message message, uint64_t bits,
                  struct event event);
/* It has arrived. */
void client_carried(struct world *world, uint32_t number, const struct raft_message *message);

#endif
