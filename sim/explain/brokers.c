#include "sim/explain/brokers.h"

#include <stdlib.h>

#include "sim/cluster/brokers/controller_channel.h"

const struct broker_wait *find_broker_wait(const struct brokers_seen *seen,
                                           enum broker_wait_kind kind, uint32_t broker,
                                           uint64_t from_ns, uint64_t to_ns)
{
    for (size_t i = seen->wait_count; i-- > 0;) {
        const struct broker_wait *wait = &seen->waits[i];
        if (wait->kind == kind && wait->broker == broker && wait->from_ns <= to_ns &&
            wait->to_ns >= from_ns)
            return wait;
    }
    return NULL;
}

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

bool node_was_down(const struct brokers_seen *seen, uint32_t node, uint64_t at_ns)
{
    bool down = false;
    for (size_t i = 0; i < seen->event_count && seen->events[i].at_ns <= at_ns; i++)
        if (seen->events[i].node == node &&
            (seen->events[i].kind == RECORD_STARTED || seen->events[i].kind == RECORD_CRASHED))
            down = seen->events[i].kind == RECORD_CRASHED;
    return down;
}

bool broker_was_unfenced(const struct brokers_seen *seen, uint32_t broker, uint64_t at_ns)
{
    bool unfenced = false;
    for (size_t i = 0; i < seen->event_count && seen->events[i].at_ns <= at_ns; i++) {
        const struct record *event = &seen->events[i];
        if (event->kind == RECORD_BROKER_UNFENCED && event->peer == broker)
            unfenced = true;
        else if ((event->kind == RECORD_BROKER_FENCED && event->peer == broker) ||
                 (event->kind == RECORD_CRASHED && event->node == broker))
            unfenced = false;
    }
    return unfenced && !node_was_down(seen, broker, at_ns);
}

/* Begins or ends a wait of the record's node, unless that has already happened. */
static void set_waiting(struct brokers_seen *seen, const struct record *record,
                        enum broker_wait_kind kind, bool waits, uint16_t controller)
{
    if (waits == raft_set_has(&seen->waiting[kind], record->node))
        return;
    if (waits) {
        raft_set_add(&seen->waiting[kind], record->node);
        seen->waits =
            make_room(seen->waits, &seen->wait_room, seen->wait_count + 1, sizeof *seen->waits);
        seen->waits[seen->wait_count++] =
            (struct broker_wait){kind, (uint16_t)record->node, controller, record->at_ns, NS_MAX};
    } else {
        raft_set_remove(&seen->waiting[kind], record->node);
        const struct broker_wait *open = find_broker_wait(seen, kind, record->node, 0, NS_MAX);
        seen->waits[open - seen->waits].to_ns = record->at_ns;
    }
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
    set_waiting(seen, record, AWAITS_OLD_CONTROLLER, runs && old, old);
    if (!runs)
        set_waiting(seen, record, AWAITS_RESTART,
                    record->kind == RECORD_CRASHED && record->detail == CRASH_UNREGISTERED, 0);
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

/* Returns the index of this pair of brokers in the table brokers_seen.answered_ns. */
static size_t leader_follower_index(const struct cluster_state *cluster, uint32_t leader,
                                    uint32_t follower)
{
    return (size_t)leader * (cluster->node_count + 1) + follower;
}

/* Stores the fetch that has just reached a leader, with the time since the leader's last reply to
 * that follower. */
static void observe_fetch(struct brokers_seen *seen, const struct cluster_state *cluster,
                          const struct record *record)
{
    uint64_t answered_ns =
        seen->answered_ns[leader_follower_index(cluster, record->node, record->peer)];
    seen->fetch.at_ns = cluster->now_ns;
    seen->fetch.took_ns = answered_ns ? cluster->now_ns - answered_ns : 0;
    seen->fetch.leader = record->node;
    seen->fetch.follower = record->peer;
}

/* Adds `took_ns` to the time that writes have waited for this broker. Ignores normal waits (below
 * SLOW_NS) and outages (a second or more). */
static void record_slow_wait(struct brokers_seen *seen, const struct cluster_state *cluster,
                             uint32_t broker, uint32_t leader, uint64_t took_ns)
{
    struct slowness *slow = &seen->nodes[broker].slow;
    if (took_ns < SLOW_NS || took_ns >= NS_PER_S || slow->to_ns == cluster->now_ns)
        return;
    if (!slow->count++)
        slow->from_ns = cluster->now_ns - took_ns;
    slow->to_ns = cluster->now_ns;
    slow->sum_ns += took_ns;
    slow->leader = leader;
}

/* Returns where the arrival time of the Kafka record with this number is stored. Grows the table if
 * needed. */
static uint64_t *arrival_time_slot(struct brokers_seen *seen, uint64_t record)
{
    static const struct row_type type = {.size = sizeof(uint64_t)};
    return packed_at_or_grow(&seen->arrivals, &type, record - 1);
}

static void record_produce_arrival_time(struct brokers_seen *seen,
                                        const struct cluster_state *cluster,
                                        const struct record *record)
{
    *arrival_time_slot(seen, record->value) = cluster->now_ns;
}

/* Counts the time from a Kafka record's arrival until the leader stored it, if that was slow. */
static void record_slow_append(struct brokers_seen *seen, const struct cluster_state *cluster,
                               const struct record *record)
{
    const struct replica *replica = broker_replica(cluster, record->node, (uint32_t)record->index);
    uint64_t since_ns = *arrival_time_slot(seen, replica_record_at(replica, record->value)->record);
    record_slow_wait(seen, cluster, record->node, record->node, cluster->now_ns - since_ns);
}

/* The high watermark rises when the ISR's slowest replica fetches. So charge the wait to the
 * follower whose fetch has just arrived. */
static void charge_wait_to_slowest_follower(struct brokers_seen *seen,
                                            const struct cluster_state *cluster,
                                            const struct record *record)
{
    if (seen->fetch.leader == record->node && seen->fetch.at_ns == cluster->now_ns)
        record_slow_wait(seen, cluster, seen->fetch.follower, record->node, seen->fetch.took_ns);
}

/* Updates `state`, a struct brokers_seen, from one trace event. It tracks slow writes and fetches,
 * heartbeats, controller elections, lost caches and fencings. */
static void update_brokers_seen(void *state, const struct cluster_state *cluster,
                                const struct record *record)
{
    struct brokers_seen *seen = state;
    if (record->kind == RECORD_SENT) {
        if (record->message == RAFT_MSG_FETCH_REPLY)
            seen->answered_ns[leader_follower_index(cluster, record->node, record->peer)] =
                cluster->now_ns;
    } else if (record->kind == RECORD_DELIVERED && record->message == RAFT_MSG_FETCH) {
        observe_fetch(seen, cluster, record);
    } else if (record->kind == RECORD_DELIVERED && record->message == RAFT_MSG_PRODUCE) {
        record_produce_arrival_time(seen, cluster, record);
    } else if (record->kind == RECORD_APPENDED) {
        record_slow_append(seen, cluster, record);
    } else if (record->kind == RECORD_HIGH_WATERMARK) {
        charge_wait_to_slowest_follower(seen, cluster, record);
    } else if (record->kind == RECORD_DELIVERED) {
        if (record->message == RAFT_MSG_BROKER_HEARTBEAT)
            record_heartbeat(seen, cluster, record);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        seen->nodes[record->node].elected_ns = cluster->now_ns;
        seen->controller = record->node;
    } else if (record->kind == RECORD_CACHE_LOST) {
        seen->caches =
            make_room(seen->caches, &seen->cache_room, seen->cache_count + 1, sizeof *seen->caches);
        seen->caches[seen->cache_count++] =
            (struct cache_lost){cluster->now_ns, record->node, (uint32_t)record->index};
    } else {
        record_fencing(seen, cluster, record);
    }
}

static void store_event(void *state, const struct cluster_state *cluster,
                        const struct record *record)
{
    struct brokers_seen *seen = state;
    (void)cluster;
    if (record->kind == RECORD_STARTED)
        seen->nodes[record->node].refused = false;
    if (record->kind == RECORD_REGISTRATION_REFUSED) {
        if (seen->nodes[record->peer].refused)
            return;
        seen->nodes[record->peer].refused = true;
    }
    seen->events =
        make_room(seen->events, &seen->event_room, seen->event_count + 1, sizeof *record);
    seen->events[seen->event_count++] = *record;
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

static void store_injected_message_drop(void *state, const struct cluster_state *cluster,
                                        const struct record *record)
{
    struct brokers_seen *seen = state;
    (void)cluster;
    if (record->detail != LOSS_PLAN)
        return;
    seen->drops = make_room(seen->drops, &seen->drop_room, seen->drop_count + 1, sizeof *record);
    seen->drops[seen->drop_count++] = *record;
}

void brokers_seen_open(struct brokers_seen *seen, const struct cluster_state *cluster)
{
    size_t count = (size_t)cluster->node_count + 1;
    seen->isr = isr_history_new();
    isr_history_open(seen->isr, cluster);
    if (!cluster->brokers)
        return;
    deliveries_open(&seen->deliveries, cluster);
    seen->nodes = allocate(count, sizeof *seen->nodes);
    seen->answered_ns = allocate(count * count, sizeof *seen->answered_ns);
    if (cluster->brokers->is_kafka)
        cluster_subscribe(
            cluster, KINDS(RECORD_SENT, RECORD_METADATA_PROPOSED, RECORD_CRASHED, RECORD_STARTED),
            (struct subscription){.observe = update_broker_waits,
                                  .state = seen,
                                  .messages = RAFT_MSG_BIT(BROKER_HEARTBEAT) |
                                              RAFT_MSG_BIT(BROKER_HEARTBEAT_REPLY) |
                                              RAFT_MSG_BIT(ALTER_PARTITION)});
    cluster_subscribe(cluster,
                      KINDS(RECORD_STARTED, RECORD_CRASHED, RECORD_BROKER_FENCED,
                            RECORD_BROKER_UNFENCED, RECORD_TRUNCATED, RECORD_REGISTRATION_REFUSED,
                            RECORD_CACHE_LOST),
                      (struct subscription){.observe = store_event, .state = seen});
    cluster_subscribe(cluster, KINDS(RECORD_ACKED),
                      (struct subscription){.observe = count_late_write, .state = seen});
    cluster_subscribe(cluster, KINDS(RECORD_LOST),
                      (struct subscription){.observe = store_injected_message_drop, .state = seen});
    cluster_subscribe(
        cluster,
        KINDS(RECORD_DELIVERED, RECORD_BECAME_LEADER, RECORD_METADATA_PROPOSED, RECORD_CACHE_LOST,
              RECORD_SENT, RECORD_HIGH_WATERMARK, RECORD_APPENDED),
        (struct subscription){.observe = update_brokers_seen,
                              .state = seen,
                              .messages = RAFT_MSG_BIT(BROKER_HEARTBEAT) | RAFT_MSG_BIT(FETCH) |
                                          RAFT_MSG_BIT(FETCH_REPLY) | RAFT_MSG_BIT(PRODUCE)});
}

/* Frees the data collected on brokers. */
void brokers_seen_close(struct brokers_seen *seen)
{
    isr_history_free(seen->isr);
    free(seen->nodes);
    free(seen->answered_ns);
    packed_close(&seen->arrivals);
    deliveries_close(&seen->deliveries);
    free(seen->drops);
    free(seen->waits);
    free(seen->late);
    free(seen->events);
    free(seen->fencings);
    free(seen->caches);
}
