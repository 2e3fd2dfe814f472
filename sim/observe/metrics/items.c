#include "sim/observe/metrics/items.h"

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"

/* A leadership transfer counts as done only if a leader is elected within this many election
 * timeouts. */
enum { TRANSFER_TIMEOUTS = 3 };

static void reset_action_outcomes(void *state, const struct cluster_state *cluster)
{
    struct action_outcomes *all = state;
    size_t count = cluster->scenario->item_count + 1;
    all->items = zeroed_room(all->items, &all->item_room, count, sizeof *all->items);
    all->elects = false;
    all->led_ns = NS_MAX;
    all->campaign_ns = 0;
}

/* Returns true if there is a leader, no temporary or random fault is active, and no random
 * membership change has begun. An action that finds no target node in such a cluster was not merely
 * unlucky or badly timed. */
static bool is_cluster_stable(const struct cluster_state *cluster)
{
    for (uint32_t i = cluster->deed_count; i-- > 0;) {
        const struct deed *fault = &cluster->deeds[i];
        bool random = cluster->scenario->items[fault->item].chaos;
        if ((fault->running && fault->action->cause && (random || fault_end_ns(fault) < NS_MAX)) ||
            (random && action_does(fault->action, EFFECTS_ON_MEMBERS)))
            return false;
    }
    return cluster_leader(cluster) != 0;
}

static bool has_partition_follower(const struct targets *targets)
{
    for (uint32_t i = 0; targets && i < targets->count; i++)
        if (target_draws_replica(targets->items[i].kind) ||
            targets->items[i].kind == TARGET_PARTITION_FOLLOWERS)
            return true;
    return false;
}

/* Returns true if any of the item's targets is a partition's follower. Other faults do not excuse
 * missing one, because a follower outside the ISR exists only under such faults. */
static bool aims_at_partition_follower(const struct item *entry)
{
    const struct sides *sides = item_param(entry, "sides", FIELD_SIDES);
    for (uint32_t i = 0; sides && i < sides->count; i++)
        if (has_partition_follower(&sides->items[i]))
            return true;
    for (const struct field *field = entry->action->fields; field && field->name; field++)
        if (has_partition_follower(item_param(entry, field->name, FIELD_TARGETS)))
            return true;
    return false;
}

/* Notes which leader an operator's election request expects for each partition: the preferred
 * replica, or any leader if the partition has none. A later request for a partition replaces an
 * earlier one. */
static void remember_requested_leaders(struct action_outcomes *all,
                                       const struct cluster_state *cluster,
                                       const struct deed *operation)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct item *entry = &cluster->scenario->items[operation->item];
    bool only_unclean = *(const uint32_t *)item_param(entry, "type", FIELD_CHOICE) != 0;
    if (!all->elects) {
        all->partitions = zeroed_room(all->partitions, &all->partition_room,
                                      layout->partition_count, sizeof *all->partitions);
        all->elects = true;
    }
    for (size_t i = 0; i < operation->partition_count; i++) {
        uint32_t partition = operation->partitions[i];
        struct requested_leader *request = &all->partitions[partition];
        uint32_t wanted;
        if (!partition_needs_election(cluster, partition, only_unclean, &wanted))
            continue;
        if (request->action)
            all->items[request->action - 1].unfinished--;
        *request = (struct requested_leader){operation->item + 1, wanted};
        all->items[operation->item].unfinished++;
    }
}

static void note_exited_broker(struct action_outcome *outcome, const struct cluster_state *cluster,
                               const struct deed *fault)
{
    if (!cluster->brokers || !cluster->scenario->items[fault->item].for_given ||
        !action_does(fault->action, EFFECTS_ENDING_PROCESS))
        return;
    for (uint32_t id = 0; !outcome->exited_broker && (id = raft_set_next(&fault->hit, id));) {
        uint64_t exit_ns = cluster->brokers->items[id].lifecycle.gave_up_ns;
        if (exit_ns && exit_ns <= cluster->deeds[0].began_ns)
            outcome->exited_broker = id;
    }
}

/* Notes that a scenario's action began. Unless the action is random, also marks the leader changes
 * that it requests as unfinished. */
static void on_action_begin(struct action_outcomes *all, const struct cluster_state *cluster,
                            const struct deed *started)
{
    struct action_outcome *outcome = &all->items[started->item];
    if (!outcome->first)
        outcome->first = started->number + 1;
    outcome->deadline_ns = fault_end_ns(started);
    if (cluster->scenario->items[started->item].chaos)
        return;
    note_exited_broker(outcome, cluster, started);
    if (action_does(started->action, EFFECT(TRANSFERS)))
        outcome->unfinished = started->no_effect == TOOK_EFFECT;
    if (action_does(started->action, EFFECT(ELECTS)) && cluster_knows(cluster, KNOWS_REPLICAS) &&
        cluster->scenario->elector->epochs)
        remember_requested_leaders(all, cluster, started);
}

/* Returns true if an action other than a repair, a proposal or the choice of the first leader
 * changed something. */
static bool has_tested_something(const struct action_outcomes *all,
                                 const struct cluster_state *cluster)
{
    for (uint32_t i = 0; i < cluster->deed_count; i++) {
        const struct deed *deed = &cluster->deeds[i];
        uint64_t prepares = EFFECT(HEALS) | EFFECT(PROPOSES) |
                            (deed->began_ns <= all->led_ns ? EFFECTS_CHOOSING_LEADER : 0);
        if (!action_does(deed->action, prepares) &&
            action_changed(cluster, deed) != CHANGED_NOTHING)
            return true;
    }
    return false;
}

/* Returns true if the fault waited for kinds of message that no node sent in the whole run. Other
 * timing would not have helped it. */
static bool awaited_unused_messages(const struct cluster_state *cluster, const struct deed *fault)
{
    uint64_t sent = 0;
    for (size_t kind = 0; kind < RAFT_MSG_KINDS; kind++)
        if (cluster->stream->fates[kind * MESSAGE_RECORDS + RECORD_SENT])
            sent |= UINT64_C(1) << kind;
    return fault->no_effect == NO_EFFECT_NO_MESSAGE && !fault_hits_message_kinds(fault, sent);
}

enum item_effect judge_item_effect(const struct action_outcomes *all,
                                   const struct cluster_state *cluster, uint32_t index)
{
    must(all->items[index].first);
    const struct item *entry = &cluster->scenario->items[index];
    const struct deed *first = &cluster->deeds[all->items[index].first - 1];
    const struct fault_query query = {.item = index + 1};
    const struct deed *one = first;
    do {
        if (action_changed(cluster, one) != CHANGED_NOTHING)
            return ITEM_FINE;
    } while ((one = fault_next(cluster, &query, one)));
    if (entry->optional || (entry->for_given && distribution_high(&entry->length) == 0))
        return ITEM_FINE;
    enum no_effect_kind kind = no_effect_info(first->no_effect)->kind;
    bool excused =
        kind == BECAUSE_DONE ||
        (entry->chaos && kind != BECAUSE_ALWAYS &&
         (!awaited_unused_messages(cluster, first) || has_tested_something(all, cluster))) ||
        (action_does(entry->action, EFFECTS_CHOOSING_LEADER) && has_tested_something(all, cluster));
    return excused ? ITEM_NEEDS_NOTE : ITEM_NOT_TESTED;
}

/* Marks the leadership transfers that this election completes. If a transfer names a role such as
 * "follower" instead of a node, any winner completes it. */
static void mark_transfers_complete(struct action_outcomes *all,
                                    const struct cluster_state *cluster, uint32_t leader)
{
    for (uint32_t i = 0; i < cluster->scenario->item_count; i++) {
        const struct item *entry = &cluster->scenario->items[i];
        if (!all->items[i].unfinished || !action_does(entry->action, EFFECT(TRANSFERS)))
            continue;
        const struct deed *transfer = fault_find(cluster, (struct fault_query){.item = i + 1});
        bool in_time = cluster->now_ns - transfer->began_ns <=
                       TRANSFER_TIMEOUTS * health_of(cluster)->stall.timeout_ns;
        if (in_time && (raft_set_has(&transfer->hit, leader) || !targets_are_named(entry->subject)))
            all->items[i].unfinished = 0;
    }
}

/* Returns true if a Kafka broker's controlled shutdown timed out, or if the broker was killed
 * before it had learned of its handover. */
static bool has_kafka_shutdown_failed(const struct cluster_state *cluster, uint32_t node)
{
    if (!cluster->brokers || !cluster->brokers->is_kafka)
        return false;
    const struct broker *broker = &cluster->brokers->items[node];
    return broker->stop_timed_out ||
           (broker->stops && !broker->closes && !broker->metadata.brokers[node].fenced);
}

/* Called when a node exits. If its grace period after SIGTERM ran out before it handed over
 * leadership, marks the scenario's shutdown action as unfinished. A shutdown of several nodes at
 * once is exempt, because no successor is expected then; Kafka's brokers need none to exit. */
static void mark_shutdown_if_timed_out(struct action_outcomes *all,
                                       const struct cluster_state *cluster, uint32_t node)
{
    bool kafka_failed = has_kafka_shutdown_failed(cluster, node);
    bool failed = kafka_failed ||
                  (cluster->brokers && cluster->brokers->items[node].stop_timed_out) ||
                  (cluster->nodes[node]->hands_over && !cluster_leader(cluster));
    const struct fault_query ending = {
        .node = node, .effects = kafka_failed ? EFFECT(SHUTS_DOWN) : EFFECTS_ENDING_PROCESS};
    const struct deed *shutdown = failed ? fault_find(cluster, ending) : NULL;
    if (shutdown && action_does(shutdown->action, EFFECT(SHUTS_DOWN)) &&
        (kafka_failed || raft_set_count(&shutdown->hit) == 1) &&
        !cluster->scenario->items[shutdown->item].chaos)
        all->items[shutdown->item].unfinished = 1;
}

/* Tracks for each of the scenario's actions whether it began and finished. Also
 * notes the times of the first leader's election and of the latest campaign after it. */
static void track_action_outcomes(void *state, const struct cluster_state *cluster,
                                  const struct record *record)
{
    struct action_outcomes *all = state;
    if (record->kind == RECORD_CAMPAIGN) {
        all->campaign_ns = all->led_ns < NS_MAX ? record->at_ns : 0;
    } else if (record->kind == RECORD_BECAME_LEADER) {
        all->led_ns = min_u64(all->led_ns, record->at_ns);
        mark_transfers_complete(all, cluster, record->node);
    } else if (record->kind == RECORD_ACTION_BEGIN) {
        on_action_begin(all, cluster, &cluster->deeds[record->value]);
    } else if (record->kind == RECORD_ACTION_SKIPPED) {
        struct action_outcome *outcome = &all->items[record->index];
        if (!outcome->first && !outcome->missed_when_calm)
            outcome->missed_when_calm =
                is_cluster_stable(cluster) ||
                aims_at_partition_follower(&cluster->scenario->items[record->index]);
    } else if (record->kind == RECORD_CRASHED) {
        if (record->detail == CRASH_PLAN && cluster_knows(cluster, KNOWS_EVENTS))
            mark_shutdown_if_timed_out(all, cluster, record->node);
    } else if (all->elects && record->peer) {
        struct requested_leader *request = &all->partitions[record->index];
        if (!request->action || (request->broker && request->broker != record->peer))
            return;
        all->items[request->action - 1].unfinished--;
        request->action = 0;
    }
}

static void free_action_outcomes(void *state)
{
    struct action_outcomes *all = state;
    deallocate(all->items);
    deallocate(all->partitions);
}

const struct family family_items = {
    .kinds = KINDS(RECORD_CAMPAIGN, RECORD_BECAME_LEADER, RECORD_ACTION_BEGIN,
                   RECORD_ACTION_SKIPPED, RECORD_CRASHED, RECORD_PARTITION_CHANGED),
    .state_size = sizeof(struct action_outcomes),
    .open = reset_action_outcomes,
    .observe = track_action_outcomes,
    .close = free_action_outcomes,
};
