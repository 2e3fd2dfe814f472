/* Handles brokers' heartbeats and AlterPartition requests at the controller, and answers them. */
#include "sim/cluster/brokers/controller_channel.h"
#include "sim/cluster/world/net.h"

/* ---- heartbeats ---- */

static bool leads_any_partition(const struct world *world, const struct node *node, uint32_t id)
{
    const struct replica_list *held = &broker_of(world, id)->held;
    for (size_t i = 0; i < held->count; i++)
        if (partition_known(world, node->state.id, held->items[i]->partition)->leader == id)
            return true;
    return false;
}

static void handle_heartbeat(struct world *world, struct node *node, uint32_t from,
                             const struct controller_message *request)
{
    struct controller_peer *peer = &broker_of(world, node->state.id)->peers[from];
    peer->applied = request->applied;
    peer->hands_over = request->stops && leads_any_partition(world, node, from);
    broker_tell(world, node,
                (struct elector_input){.kind = ELECTOR_HEARTBEAT,
                                       .broker = from,
                                       .incarnation = request->incarnation,
                                       .applied = request->applied,
                                       .stops = request->stops,
                                       .clean = request->clean});
}

static bool have_active_brokers_applied(const struct world *world, const struct node *node,
                                        uint64_t index)
{
    for (uint32_t id = 1; id <= world->state.node_count; id++)
        if (broker_active(world, node->state.id, id) &&
            broker_of(world, node->state.id)->peers[id].applied < index)
            return false;
    return true;
}

/* A stopping broker that led partitions may exit once the heartbeats of all unfenced brokers show
 * that they know the new leaders (BrokerHeartbeatManager.calculateNextBrokerState). */
static void answer_heartbeat(struct world *world, const struct node *node, uint32_t to,
                             struct controller_message *reply)
{
    const struct broker *controller = broker_of(world, node->state.id);
    const struct metadata_broker *known = &controller->metadata.brokers[to];
    struct controller_peer *peer = &controller->peers[to];
    if (peer->hands_over)
        peer->handover_index = controller->metadata.applied;
    reply->registered = known->epoch > 0 && known->incarnation == reply->incarnation;
    reply->unfenced = reply->registered && !known->fenced;
    reply->may_exit = reply->stops && known->fenced && !peer->hands_over &&
                      have_active_brokers_applied(world, node, peer->handover_index);
}

/* ---- ISR changes ---- */

static void handle_isr_change(struct world *world, struct node *node, uint32_t from,
                              struct isr_proposal *change)
{
    const struct elector_output *output = &world->state.brokers->output;
    uint32_t incarnations[METADATA_REPLICAS_MAX] = {0};
    incarnations[change->joiner] = change->joiner_incarnation;
    broker_tell(world, node,
                (struct elector_input){.kind = ELECTOR_ALTER_ISR,
                                       .broker = from,
                                       .partition = change->partition,
                                       .leader_epoch = change->leader_epoch,
                                       .partition_epoch = change->partition_epoch,
                                       .isr = change->isr,
                                       .isr_incarnations = incarnations});
    for (uint32_t i = 0; i < output->note_count; i++)
        if (output->notes[i].kind == ELECTOR_NOTE_ISR_REFUSED)
            change->result = ISR_INELIGIBLE;
}

static void answer_isr_change(const struct metadata_partition *now, struct isr_proposal *change)
{
    if (now->partition_epoch <= change->partition_epoch)
        return;
    bool granted = change->result == ISR_UNDECIDED && now->leader_epoch == change->leader_epoch;
    change->result = granted ? ISR_GRANTED : ISR_STALE;
    change->granted_epoch = now->partition_epoch;
    change->isr = now->isr;
}

/* ---- replies ---- */

static struct packet *take_reply(struct broker *controller, struct deferred_reply *deferred)
{
    struct packet *packet = deferred->packet;
    deferred->packet = NULL;
    controller->deferred_count--;
    return packet;
}

static void send_reply_if_due(struct world *world, struct node *node,
                              struct deferred_reply *deferred, bool rejects)
{
    struct broker *controller = broker_of(world, node->state.id);
    if (!deferred->packet || (!rejects && controller->last_applied < deferred->command))
        return;
    struct packet *packet = take_reply(controller, deferred);
    struct controller_message *reply = (void *)packet->body;
    packet->label.reject = rejects;
    if (reply->change_count == 0)
        answer_heartbeat(world, node, packet->label.to, reply);
    for (uint32_t i = 0; i < reply->change_count; i++)
        answer_isr_change(&controller->metadata.partitions[reply->changes[i].partition],
                          &reply->changes[i]);
    controller_message_send(world, node, packet);
    packet_free(world, packet);
}

static void send_due_replies(struct world *world, struct node *node, bool rejects)
{
    const struct broker *controller = broker_of(world, node->state.id);
    for (uint32_t id = 1; controller->deferred_count > 0 && id <= world->state.node_count; id++)
        for (enum controller_api api = 0; api < CONTROLLER_APIS; api++)
            send_reply_if_due(world, node, &controller->peers[id].replies[api], rejects);
}

void controller_send_replies(struct world *world, struct node *node)
{
    send_due_replies(world, node, false);
}

void controller_reject_requests(struct world *world, struct node *node)
{
    broker_of(world, node->state.id)->last_decided = 0;
    send_due_replies(world, node, true);
}

void controller_serve_versions(struct world *world, struct node *node, const struct packet *packet)
{
    struct raft_message label = broker_label(
        node, packet->label.from, RAFT_MSG_BROKER_VERSIONS_REPLY, packet->label.body_size);
    struct packet *reply = packet_new(world, &label, packet->body);
    controller_message_send(world, node, reply);
    packet_free(world, reply);
}

void controller_serve(struct world *world, struct node *node, const struct packet *packet)
{
    struct broker *controller = broker_of(world, node->state.id);
    uint32_t from = packet->label.from;
    bool is_heartbeat = packet->label.kind == RAFT_MSG_BROKER_HEARTBEAT;
    struct raft_message label = broker_label(
        node, from, is_heartbeat ? RAFT_MSG_BROKER_HEARTBEAT_REPLY : RAFT_MSG_ALTER_PARTITION_REPLY,
        packet->label.body_size);
    struct packet *reply = packet_new(world, &label, packet->body);
    struct controller_message *message = (void *)reply->body;
    if (is_heartbeat)
        handle_heartbeat(world, node, from, message);
    for (uint32_t i = 0; i < message->change_count; i++)
        handle_isr_change(world, node, from, &message->changes[i]);

    /* The broker waits only for its newest request. A copy of that needs its own reply only if the
     * first was already sent, and may be lost. */
    struct deferred_reply *deferred =
        &controller->peers[from].replies[is_heartbeat ? API_BROKER_HEARTBEAT : API_ALTER_PARTITION];
    if (message->number == 0 || message->number < deferred->number ||
        (message->number == deferred->number && deferred->packet)) {
        packet_free(world, reply);
        return;
    }
    if (deferred->packet)
        packet_free(world, take_reply(controller, deferred));
    *deferred = (struct deferred_reply){reply, message->number, controller->last_decided};
    controller->deferred_count++;
    bool is_active =
        controller->role_leads && controller->metadata.applied >= controller->role_index;
    send_reply_if_due(world, node, deferred, !is_active);
}
