#include "sim/observe/metrics/items.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"
#include "sim/observe/judge/chain.h"

/* A leadership transfer counts as done only if a leader is elected within this many election
 * timeouts. */
enum { TRANSFER_TIMEOUTS = 3 };

static void reset_action_outcomes(void *state, const struct cluster_state *cluster)
{
    struct action_outcomes *all = state;
    size_t count = cluster->scenario->item_count + 1;
    all->items = make_room(all->items, &all->item_room, count, sizeof *all->items);
    memset(all->items, 0, count * sizeof *all->items);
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

static const struct metadata *newest_metadata(const struct cluster_state *cluster)
{
    const struct broker *brokers = brokers_of(cluster)->items;
    const struct metadata *newest = &brokers[1].metadata;
    for (uint32_t id = 2; id <= cluster->node_count; id++)
        if (!newest->partitions || brokers[id].metadata.applied > newest->applied)
            newest = &brokers[id].metadata;
    return newest;
}

/* Notes which leader an operator's election request expects for each partition: the preferred
 * replica, or any leader if the partition has none. A later request for a partition replaces an
 * earlier one. */
static void remember_requested_leaders(struct action_outcomes *all,
                                       const struct cluster_state *cluster,
                                       const struct deed *operation)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct metadata *newest = newest_metadata(cluster);
    const struct item *entry = &cluster->scenario->items[operation->item];
    bool only_unclean = *(const uint32_t *)item_param(entry, "type", FIELD_CHOICE) != 0;
    if (!newest->partitions)
        return; /* no broker has started */
    if (!all->elects) {
        all->partitions = make_room(all->partitions, &all->partition_room, layout->partition_count,
                                    sizeof *all->partitions);
        memset(all->partitions, 0, layout->partition_count * sizeof *all->partitions);
        all->elects = true;
    }
    for (size_t i = 0; i < operation->partition_count; i++) {
        uint32_t partition = operation->partitions[i];
        const struct metadata_partition *is = &newest->partitions[partition];
        struct requested_leader *request = &all->partitions[partition];
        uint32_t wanted =
            is->leader ? metadata_first(layout, partition, is->reassignment, is->replicas) : 0;
        if (is->leader && (only_unclean || is->leader == wanted))
            continue;
        if (request->action)
            all->items[request->action - 1].unfinished--;
        *request = (struct requested_leader){operation->item + 1, wanted};
        all->items[operation->item].unfinished++;
    }
}

/* Returns a counter that changes whenever the node writes, or fails to write, to its Raft log or to
 * a partition. */
static uint64_t count_write_activity(const struct cluster_state *cluster, uint32_t id)
{
    uint64_t writes = cluster->nodes[id]->disk.writes + cluster->nodes[id]->disk.full_down;
    if (!cluster->brokers)
        return writes;
    const struct broker *broker = &brokers_of(cluster)->items[id];
    for (size_t i = 0; i < broker->held.count; i++)
        writes += broker->held.items[i]->end;
    return writes + broker->disk.writes;
}

/* Returns a value that changes when something happens that the action can affect. For a disk fault
 * it counts writes, and for a state machine stall it counts commits. For a membership change, it
 * sums the current time, the retries, the index of the last committed change and the node starts.
 * That sum stays the same only if the membership change ends at once, with nothing to do. */
static uint64_t activity_counter(const struct cluster_state *cluster, const struct deed *started)
{
    if (action_does(started->action, EFFECT(DAMAGES_PENDING)))
        return 0; /* handled by on_write_lost */
    if (action_does(started->action, EFFECT(STALLS_APPLY)))
        return chains_of(cluster)->committed_last;
    bool members = action_does(started->action, EFFECTS_ON_MEMBERS);
    uint64_t work = members ? cluster->now_ns + started->turns + cluster->members_from : 0;
    for (uint32_t id = 0; (id = raft_set_next(&started->hit, id));)
        work += members ? cluster->nodes[id]->incarnation : count_write_activity(cluster, id);
    return work;
}

/* Returns true if the fault hangs a write that is already in progress, or fakes its durability. */
static bool affects_pending_write(const struct cluster_state *cluster, const struct deed *fault)
{
    if (!action_does(fault->action, EFFECT(HANGS_WRITES) | EFFECT(FAKES_DURABILITY)))
        return false;
    for (uint32_t id = 0; (id = raft_set_next(&fault->hit, id));)
        if (cluster->nodes[id]->disk.count ||
            (cluster->brokers && brokers_of(cluster)->items[id].disk.count))
            return true;
    return false;
}

/* When an action begins, saves the count of the writes, commits or other activity that it can
 * affect. If the count changes later, the action could take effect. If the action needs no such
 * activity, had_work is set at once. */
static void save_activity_baseline(struct action_outcome *outcome,
                                   const struct cluster_state *cluster, const struct deed *started)
{
    const uint64_t needs_work =
        EFFECTS_ON_NEW_WRITES | EFFECT(DAMAGES_PENDING) | EFFECT(STALLS_APPLY) | EFFECTS_ON_MEMBERS;
    if (!action_does(started->action, needs_work) || !cluster_knows(cluster, KNOWS_ALL) ||
        affects_pending_write(cluster, started))
        outcome->had_work = true;
    if (!outcome->had_work)
        outcome->work_before = activity_counter(cluster, started);
}

/* Returns true if activity that this action can affect, such as a write during a disk fault, has
 * occurred, or if the action needs none. */
static bool has_seen_needed_activity(const struct action_outcome *outcome,
                                     const struct cluster_state *cluster,
                                     const struct deed *started)
{
    return outcome->had_work || activity_counter(cluster, started) != outcome->work_before;
}

bool action_could_take_effect(const struct action_outcomes *all,
                              const struct cluster_state *cluster, uint32_t index)
{
    if (all->items[index].had_work)
        return true;
    const struct deed *started =
        fault_find(cluster, (struct fault_query){.item = index + 1, .running = true});
    return started && has_seen_needed_activity(&all->items[index], cluster, started);
}

/* Called when a node loses a pending write. Marks the faults that lose or tear this node's writes
 * as having taken effect. */
static void on_write_lost(struct action_outcomes *all, const struct cluster_state *cluster,
                          uint32_t node)
{
    const struct fault_query query = {.node = node, .effects = EFFECT(DAMAGES_PENDING)};
    if (!cluster->nodes[node]->disk.lose && !cluster->nodes[node]->disk.tear)
        return;
    for (const struct deed *fault = NULL; (fault = fault_next(cluster, &query, fault));)
        all->items[fault->item].had_work = true;
}

/* Returns true if the reassignment changes any partition's replicas. A new order counts as a
 * change, because the order decides the preferred leader. */
static bool reassignment_changes_replicas(const struct cluster_state *cluster,
                                          const struct deed *operation)
{
    const struct metadata_layout *layout = &cluster->scenario->layout;
    const struct metadata_partition *partitions = newest_metadata(cluster)->partitions;
    uint8_t number = ((const struct reassignment *)operation->params)->number;
    for (size_t i = 0; partitions && i < operation->partition_count; i++) {
        uint32_t partition = operation->partitions[i];
        const struct metadata_partition *is = &partitions[partition];
        if (is->replicas != metadata_target(layout, partition, number))
            return true;
        for (uint16_t rest = is->replicas; rest; rest &= (uint16_t)(rest - 1))
            if (metadata_first(layout, partition, number, rest) !=
                metadata_first(layout, partition, is->reassignment, rest))
                return true;
    }
    return !partitions;
}

/* Returns true if the action would change anything. A transfer to the current leader would not. */
static bool asks_for_change(const struct action_outcomes *all, const struct cluster_state *cluster,
                            const struct deed *started)
{
    if (action_does(started->action, EFFECT(TRANSFERS) | EFFECTS_ON_TIMER))
        return raft_set_count(&started->hit) > 1 ||
               !raft_set_has(&started->hit, cluster_leader(cluster));
    if (action_does(started->action, EFFECT(REASSIGNS)))
        return !cluster_knows(cluster, KNOWS_REPLICAS) ||
               reassignment_changes_replicas(cluster, started);
    /* Blocking new connections matters before the first leader is elected, while the nodes still
     * connect. Later it matters only if a connection fails, which mark_connection_blocks_effective
     * notes. If not everything can be observed, assume that it matters. */
    if (started->action->effects == EFFECT(BLOCKS_DIALS))
        return all->led_ns == NS_MAX || !cluster_knows(cluster, KNOWS_ALL);
    return !started->action->has_zero_size ||
           !started->action->has_zero_size(cluster->scenario, started);
}

/* Called when a connection between two nodes fails. Every action that blocks new connections and
 * has begun then counts as having had an effect. */
static void mark_connection_blocks_effective(struct action_outcomes *all,
                                             const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (action_does(scenario->items[i].action, EFFECT(BLOCKS_DIALS)))
            all->items[i].changed |= all->items[i].began;
}

/* Notes that a scenario's action began, whether it asks for any change, and its activity baseline.
 * Unless the action is random, also marks the leader changes that it requests as unfinished. */
static void on_action_begin(struct action_outcomes *all, const struct cluster_state *cluster,
                            const struct deed *started)
{
    struct action_outcome *outcome = &all->items[started->item];
    outcome->began = true;
    outcome->changed = outcome->changed || asks_for_change(all, cluster, started);
    save_activity_baseline(outcome, cluster, started);
    outcome->deadline_ns = fault_end_ns(started);
    if (cluster->scenario->items[started->item].chaos)
        return;
    if (action_does(started->action, EFFECT(TRANSFERS)))
        outcome->unfinished = asks_for_change(all, cluster, started);
    if (action_does(started->action, EFFECT(ELECTS)) && cluster_knows(cluster, KNOWS_REPLICAS) &&
        cluster->scenario->elector->epochs) {
        remember_requested_leaders(all, cluster, started);
        outcome->changed = outcome->unfinished > 0;
    }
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

/* Called when a node exits. If its grace period after SIGTERM ran out before it handed over
 * leadership, marks the scenario's shutdown action as unfinished. A shutdown of several nodes at
 * once is exempt, because no successor is expected then. */
static void mark_shutdown_if_timed_out(struct action_outcomes *all,
                                       const struct cluster_state *cluster, uint32_t node)
{
    const struct broker *broker = cluster->brokers ? &brokers_of(cluster)->items[node] : NULL;
    bool failed = (broker && broker->stops && !broker->closes) ||
                  (cluster->nodes[node]->hands_over && !cluster_leader(cluster));
    const struct fault_query ending = {.node = node, .effects = EFFECTS_ENDING_PROCESS};
    const struct deed *shutdown = failed ? fault_find(cluster, ending) : NULL;
    if (shutdown && action_does(shutdown->action, EFFECT(SHUTS_DOWN)) &&
        raft_set_count(&shutdown->hit) == 1 && !cluster->scenario->items[shutdown->item].chaos)
        all->items[shutdown->item].unfinished = 1;
}

/* Tracks for each of the scenario's actions whether it began, could take effect and finished. Also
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
    } else if (record->kind == RECORD_ACTION_END) {
        struct action_outcome *outcome = &all->items[record->index];
        outcome->had_work =
            has_seen_needed_activity(outcome, cluster, &cluster->deeds[record->value]);
    } else if (record->kind == RECORD_DISCONNECTED) {
        mark_connection_blocks_effective(all, cluster->scenario);
    } else if (record->kind == RECORD_WRITE_LOST) {
        on_write_lost(all, cluster, record->node);
    } else if (record->kind == RECORD_ACTION_SKIPPED) {
        struct action_outcome *outcome = &all->items[record->index];
        if (!outcome->began && !outcome->missed_when_calm)
            outcome->missed_when_calm = is_cluster_stable(cluster);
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
    free(all->items);
    free(all->partitions);
}

const struct family family_items = {
    .kinds = KINDS(RECORD_CAMPAIGN, RECORD_BECAME_LEADER, RECORD_ACTION_BEGIN, RECORD_ACTION_END,
                   RECORD_ACTION_SKIPPED, RECORD_WRITE_LOST, RECORD_CRASHED,
                   RECORD_PARTITION_CHANGED, RECORD_DISCONNECTED),
    .state_size = sizeof(struct action_outcomes),
    .open = reset_action_outcomes,
    .observe = track_action_outcomes,
    .close = free_action_outcomes,
};
