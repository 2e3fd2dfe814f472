#include "sim/explain/brokers.h"

#include <stdlib.h>

#include "sim/cluster/brokers/controller_channel.h"

const struct fencing *decision_to_fence(const struct brokers_seen *seen,
                                        const struct record *fenced)
{
    for (size_t i = seen->fencing_count; i-- > 0;)
        if (seen->fencings[i].broker == fenced->peer && seen->fencings[i].at_ns <= fenced->at_ns)
            return &seen->fencings[i];
    return NULL;
}

uint64_t session_renewed_ns(const struct fencing *fencing)
{
    return fencing->heard_ns < NS_MAX ? fencing->heard_ns : fencing->controller_elected_ns;
}

/* Returns the replaced controller that the channel's request is addressed to, or 0. */
static uint16_t awaited_old_controller(const struct brokers_seen *seen,
                                       const struct controller_channel *channel)
{
    return channel->request && channel->controller != seen->controller
               ? (uint16_t)channel->controller
               : 0;
}

static void update_broker_waits(void *state, const struct cluster_state *cluster,
                                const struct record *record)
{
    struct brokers_seen *seen = state;
    const struct broker *broker = &brokers_of(cluster)->items[record->node];
    bool runs = record->kind != RECORD_CRASHED && record->kind != RECORD_STARTED;
    uint16_t old = awaited_old_controller(seen, &broker->channels[API_ALTER_PARTITION]);
    size_t *open = &seen->nodes[record->node].wait;
    if (runs && old && !*open) {
        seen->waits =
            make_room(seen->waits, &seen->wait_room, seen->wait_count + 1, sizeof *seen->waits);
        seen->waits[seen->wait_count++] =
            (struct broker_wait){(uint16_t)record->node, old, record->at_ns, NS_MAX};
        *open = seen->wait_count;
    } else if (!(runs && old) && *open) {
        seen->waits[*open - 1].to_ns = record->at_ns;
        *open = 0;
    }
}

/* If the proposed metadata command fences a broker, stores when and why that happened. */
static void record_fencing(struct brokers_seen *seen, const struct cluster_state *cluster,
                           const struct record *record)
{
    const struct metadata_command *command = &brokers_of(cluster)->commands[record->index - 1];
    if (command->kind != METADATA_FENCE)
        return;
    const struct seen_broker *node = &seen->nodes[command->broker];
    uint64_t elected_ns = seen->nodes[record->node].elected_ns;
    bool heard = node->heard_by == record->node && node->heard_ns >= elected_ns;
    const struct broker *broker = &brokers_of(cluster)->items[command->broker];
    const struct controller_channel *heartbeats = &broker->channels[API_BROKER_HEARTBEAT];
    seen->fencings = make_room(seen->fencings, &seen->fencing_room, seen->fencing_count + 1,
                               sizeof *seen->fencings);
    seen->fencings[seen->fencing_count++] = (struct fencing){
        .at_ns = cluster->now_ns,
        .heard_ns = heard ? node->heard_ns : NS_MAX,
        .controller_elected_ns = elected_ns,
        .broker = (uint16_t)command->broker,
        .controller = (uint16_t)record->node,
        .old_controller =
            node_runs(cluster, command->broker) ? awaited_old_controller(seen, heartbeats) : 0,
        .reason = record->detail};
}

/* Stores when the controller heard from a broker. Ignores a restarted broker that has not
 * registered again. */
static void record_heartbeat(struct brokers_seen *seen, const struct cluster_state *cluster,
                             const struct record *record)
{
    const struct broker *controller = &brokers_of(cluster)->items[record->node];
    if (controller->metadata.brokers[record->peer].incarnation ==
        cluster->nodes[record->peer]->incarnation) {
        seen->nodes[record->peer].heard_ns = cluster->now_ns;
        seen->nodes[record->peer].heard_by = record->node;
    }
}

static void track_sessions(void *state, const struct cluster_state *cluster,
                           const struct record *record)
{
    struct brokers_seen *seen = state;
    if (record->kind == RECORD_DELIVERED) {
        record_heartbeat(seen, cluster, record);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        seen->nodes[record->node].elected_ns = cluster->now_ns;
        seen->controller = record->node;
    } else {
        record_fencing(seen, cluster, record);
    }
}

/* Returns the first change that deposed the broker since it last took over, or NULL. */
static const struct isr_change *find_deposition(const struct isr_history *isr,
                                                const struct isr_change *change, uint32_t broker,
                                                uint16_t bit)
{
    const struct isr_change *first = NULL;
    for (; change; change = change->took_over & bit ? NULL : isr_previous_change(isr, change))
        if (change->agreed != broker)
            first = change;
    return first;
}

/* Returns the change since which the ISR has been below its minimum, or NULL. */
static const struct isr_change *find_shrink_below_minimum(const struct isr_history *isr,
                                                          const struct isr_change *change,
                                                          const struct metadata_layout *layout)
{
    const struct isr_change *first = NULL;
    for (; change && metadata_count(change->isr) <
                         metadata_min_insync(layout, change->partition, change->factor);
         change = isr_previous_change(isr, change))
        first = change;
    return first;
}

static void count_late_write(void *state, const struct cluster_state *cluster,
                             const struct record *ack)
{
    struct brokers_seen *seen = state;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    uint32_t partition = (uint32_t)ack->index;
    uint16_t bit = metadata_bit(layout, partition, ack->node);
    const struct isr_change *now = isr_at(seen->isr, partition, ack->at_ns);
    if (!now || !(now->leading & bit))
        return;
    const struct isr_change *change = find_deposition(seen->isr, now, ack->node, bit);
    bool deposed = change != NULL;
    if (!deposed && produced_at(cluster->brokers, ack->value)->acks != ACKS_LEADER)
        change = find_shrink_below_minimum(seen->isr, now, layout);
    if (!change)
        return;
    for (size_t i = seen->late_count; i-- > 0 && seen->late[i].first_ns >= change->at_ns;) {
        struct late_writes *one = &seen->late[i];
        if (one->partition == partition && one->broker == ack->node && one->deposed == deposed) {
            one->count++;
            one->last_ns = ack->at_ns;
            return;
        }
    }
    seen->late = make_room(seen->late, &seen->late_room, seen->late_count + 1, sizeof *seen->late);
    seen->late[seen->late_count++] = (struct late_writes){.changed_ns = change->at_ns,
                                                          .first_ns = ack->at_ns,
                                                          .last_ns = ack->at_ns,
                                                          .count = 1,
                                                          .broker = ack->node,
                                                          .partition = partition,
                                                          .deposed = deposed};
}

void brokers_seen_open(struct brokers_seen *seen, const struct cluster_state *cluster)
{
    seen->isr = isr_history_new();
    isr_history_open(seen->isr, cluster);
    if (!cluster->brokers)
        return;
    deliveries_open(&seen->deliveries, cluster);
    seen->nodes = allocate((size_t)cluster->node_count + 1, sizeof *seen->nodes);
    if (cluster->brokers->is_kafka)
        cluster_subscribe(
            cluster, KINDS(RECORD_SENT, RECORD_METADATA_PROPOSED, RECORD_CRASHED, RECORD_STARTED),
            (struct subscription){.observe = update_broker_waits,
                                  .state = seen,
                                  .messages = RAFT_MSG_BIT(BROKER_HEARTBEAT) |
                                              RAFT_MSG_BIT(BROKER_HEARTBEAT_REPLY) |
                                              RAFT_MSG_BIT(ALTER_PARTITION)});
    cluster_subscribe(cluster, KINDS(RECORD_ACKED),
                      (struct subscription){.observe = count_late_write, .state = seen});
    cluster_subscribe(
        cluster, KINDS(RECORD_DELIVERED, RECORD_BECAME_LEADER, RECORD_METADATA_PROPOSED),
        (struct subscription){
            .observe = track_sessions, .state = seen, .messages = RAFT_MSG_BIT(BROKER_HEARTBEAT)});
}

void brokers_seen_close(struct brokers_seen *seen)
{
    isr_history_free(seen->isr);
    free(seen->nodes);
    deliveries_close(&seen->deliveries);
    free(seen->waits);
    free(seen->late);
    free(seen->fencings);
}
