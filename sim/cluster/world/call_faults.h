/* Measures what faults do to each call of a client: whether one lost it, and how much of its delay
 * they caused. The result is in call->faults. Nothing is measured before a run's first fault.
 *
 * A call's own messages count directly. While the call waits for its node, the node's fault_clock
 * counts. The time in which the leader commits a command never counts. A node's clock runs for the
 * first of these that applies:
 *
 * 1. A fault stops the node: it is down or paused, or its disk or its state machine hangs.
 * 2. Messages between it and the leader wait for TCP to resend a packet. The clock stands still if
 *    the network itself lost such a packet.
 * 3. The node has not recovered from a stop, or from messages that a fault lost.
 * 4. A fault prolongs its writes, its steps, or its messages to or from the leader.
 *
 * Only the labels of messages are read, so this works with any Raft library. */
#ifndef SIM_CLUSTER_WORLD_CALL_FAULTS_H
#define SIM_CLUSTER_WORLD_CALL_FAULTS_H

#include "sim/cluster/calls.h"
#include "sim/cluster/world/world.h"

/* A *cause* is 1 + the number of a fault, or this for the scenario's own network, or 0 for none. */
#define CAUSE_IS_HARDWARE UINT32_MAX

/* Starts a run. Call it if the scenario has calls. */
void call_faults_begin(struct world *world);
void call_faults_free(struct calls *calls);

/* The functions below may be called only if this returns true. */
static inline bool measures_call_faults(const struct world *world)
{
    return world->state.measures_calls;
}

/* ---- the way of a call ---- */

/* An attempt leaves the client, or waits for a dial. Call it before call->to changes. */
void call_faults_on_send(struct world *world, struct call *call, uint32_t to, bool awaits_dial);
/* It has reached its node's machine. */
void call_faults_on_arrival(struct world *world, uint64_t id);
/* The node's Raft is about to take it, and has taken it. */
void call_faults_before_step(struct world *world, const struct node *node, uint64_t id);
void call_faults_after_proposal(struct world *world, const struct node *node, uint64_t id);
/* The first node applies the command. */
void call_faults_on_commit(struct world *world, uint64_t id);
void call_faults_on_answer(struct world *world, struct call *call);
void call_faults_on_end(struct world *world, struct call *call);

/* ---- nodes ---- */

void call_faults_on_apply(struct world *world, uint32_t id);
void call_faults_on_hung_sync(struct world *world, uint32_t id);
/* The node begins a write or a step. */
void call_faults_on_work(struct world *world, uint32_t id, struct node_wait work);
/* Returns the fault that last took the node down, as a cause. */
uint32_t call_faults_down_cause(const struct world *world, uint32_t id);

/* ---- messages ---- */

/* A whole message has met the faults on its link. The end that is a client is RAFT_NONE. */
void call_faults_on_message(struct world *world, const struct raft_message *label,
                            const struct fate *fate);
/* A leader does not send this message, because earlier ones failed. */
void call_faults_on_backoff(struct world *world, const struct raft_message *label);

/* A message is about to travel as TCP packets. Sets message->call. */
void call_faults_on_write(struct world *world, struct packet *message);
/* It waits for a redial, because earlier messages failed. */
void call_faults_on_redial(struct world *world, struct packet *message);
/* It waits for a lost or held packet. */
void call_faults_on_stall(struct world *world, struct packet *message, uint32_t cause);
/* A fault delays a packet of a connection between these ends. `call` is that of a message in it. */
void call_faults_on_late_packet(struct world *world, const struct raft_message *ends,
                                const struct fate *fate, uint32_t call);
void call_faults_on_delivery(struct world *world, struct packet *message);
void call_faults_on_loss(struct world *world, struct packet *message);

#endif
