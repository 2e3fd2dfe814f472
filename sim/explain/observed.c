#include "sim/explain/observed.h"

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/stream.h"

bool is_setup_entry(const struct item *entry)
{
    return action_does(entry->action, EFFECT(FORCES_CAMPAIGN) | EFFECT(SETS_TIMEOUT) |
                                          EFFECT(PROPOSES) | EFFECT(HEALS));
}

/* Returns true if the fault is aimed at this node. A network fault is aimed at its smaller side. */
static bool is_aimed_at(const struct deed *fault, uint32_t id)
{
    const struct raft_set ends[] = {fault->from, fault->to};
    const struct raft_set *sides = fault->side_count ? fault->sides : ends;
    uint32_t least = UINT32_MAX, own = UINT32_MAX;
    for (uint32_t i = 0; i < (fault->side_count ? fault->side_count : countof(ends)); i++) {
        uint32_t size = raft_set_count(&sides[i]);
        least = size < least ? size : least;
        own = size < own && raft_set_has(&sides[i], id) ? size : own;
    }
    return least ? own == least : raft_set_has(&fault->hit, id);
}

static bool is_aimed_at_replica(const struct cluster_state *cluster, const struct deed *fault)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (!is_aimed_at(fault, id) || !cluster->brokers->items[id].positions)
            continue;
        for (uint32_t i = 0; i < cluster->scenario->layout.partition_count; i++)
            if (broker_replica(cluster, id, i))
                return true;
    }
    return false;
}

static void track_fault(struct observed *seen, const struct cluster_state *cluster,
                        const struct deed *fault, uint64_t bit)
{
    uint32_t leader = cluster_leader(cluster);
    seen->fired++;
    if (leader && is_aimed_at(fault, leader))
        seen->on_leader |= bit;
    if (cluster->brokers)
        *(is_aimed_at_replica(cluster, fault) ? &seen->on_replica : &seen->off_replica) |= bit;
}

/* Counts the timed faults that fired or were skipped, and tracks the lowest number of voters. */
static void track_actions_and_voter_count(void *state, const struct cluster_state *cluster,
                                          const struct record *record)
{
    struct observed *seen = state;
    if (record->kind != RECORD_MEMBERS) {
        const struct item *entry = &cluster->scenario->items[record->index];
        if (entry->skip || !entry->at_given || is_setup_entry(entry))
            return;
        if (record->kind == RECORD_ACTION_BEGIN)
            track_fault(seen, cluster, &cluster->deeds[record->value], entry_bit(record->index));
        else
            seen->skipped |= entry_bit(record->index);
    } else if (record->value > 0 && record->value < seen->fewest_voters) {
        seen->fewest_voters = (uint32_t)record->value;
    }
}

void observed_open(void *context, const struct cluster_state *cluster)
{
    struct observed *seen = context;
    *seen = (struct observed){.fewest_voters = raft_set_count(&cluster->scenario->members.voters)};
    cluster_subscribe(
        cluster, KINDS(RECORD_ACTION_BEGIN, RECORD_ACTION_SKIPPED, RECORD_MEMBERS),
        (struct subscription){.observe = track_actions_and_voter_count, .state = seen});
}
