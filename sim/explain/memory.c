/* Finds nodes that restarted without entries that they had acknowledged, or votes that they had
 * granted. Raft is safe only if both survive a restart. */
#include <inttypes.h>

#include "sim/cluster/sets.h"
#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/observe/judge/chain.h"

/* ---- what nodes acknowledged and granted ---- */

/* Tracks the entries that each node acknowledged and the votes that it granted. Stores a loss if
 * the node restarts without them. */
void track_durable_state(struct watch *watch, const struct cluster_state *cluster,
                         const struct record *record)
{
    for (uint32_t id = 1; record->kind == RECORD_MEMBERS && id <= cluster->scenario->node_count;
         id++)
        watch->nodes[id].promised.released |= !is_voter(cluster, id);
    struct promised *promised = &watch->nodes[record->node].promised;
    bool stores = record->kind == RECORD_SENT && raft_message_acknowledges(record->message) &&
                  !record->reject;
    if ((stores || record->kind == RECORD_DURABLE) && record->index > promised->last) {
        promised->last = record->index;
        promised->released = !is_voter(cluster, record->node);
    } else if (record->kind == RECORD_LOG && record->index <= promised->last) {
        promised->last = record->index - 1; /* a leader may overwrite uncommitted entries */
    } else if (record->kind == RECORD_VOTED) {
        promised->term = record->term;
    } else if (record->kind == RECORD_STARTED) {
        const struct raft_view *view = cluster->nodes[record->node]->view;
        if (view->last < promised->last || view->term < promised->term) {
            watch->losses = make_room(watch->losses, &watch->loss_room, watch->loss_count + 1u,
                                      sizeof *watch->losses);
            watch->losses[watch->loss_count++] = (struct memory_loss){
                .node = record->node,
                .at_ns = record->at_ns,
                .before = *promised,
                .after = {.last = view->last, .term = view->term},
            };
        }
        *promised = (struct promised){.last = view->last, .term = view->term};
    }
}

/* ---- finding the data loss that broke a safety rule ---- */

/* Returns the index of the last committed entry that is missing from the leader's log, or 0. Only
 * entries committed before the leader's term count, because Raft guarantees that a new leader has
 * those. */
static uint64_t last_commit_missing_from_log(const struct cluster_state *cluster, uint32_t leader)
{
    const struct chains *chains = chains_of(cluster);
    uint64_t index = chains->committed_last;
    while (index > 0 && (committed_at(cluster, index).by_term >= cluster->nodes[leader]->term ||
                         chain_at(cluster, leader, index) == committed_at(cluster, index).chain))
        index--;
    return index;
}

/* Returns true, and fills in `forgotten`, if a node involved in the violation lost its vote and
 * voted again in the same term. */
static bool find_double_vote(const struct explain *explain, struct forgotten *forgotten)
{
    const struct cluster_state *cluster = explain->cluster;
    for (uint32_t i = explain->watch->loss_count; i-- > 0;) {
        const struct memory_loss *loss = &explain->watch->losses[i];
        const struct node_state *node = cluster->nodes[loss->node];
        if (!node->running || loss->at_ns > cluster->stream->judge.at_ns ||
            !raft_set_has(&cluster->stream->judge.nodes, loss->node) || !node->view->vote ||
            loss->before.term < node->view->term || loss->after.term >= node->view->term)
            continue;
        *forgotten = (struct forgotten){loss, node->view->vote, 0, node->view->term};
        return true;
    }
    return false;
}

bool find_lost_durable_state(const struct explain *explain, struct forgotten *forgotten)
{
    /* Look for a node that restarted without a vote or an entry that it had stored, and then
     * voted. */
    const struct watch *watch = explain->watch;
    const struct cluster_state *cluster = explain->cluster;
    const struct judge *judge = &cluster->stream->judge;
    for (uint32_t leader = raft_set_next(&judge->nodes, 0); leader;
         leader = raft_set_next(&judge->nodes, leader)) {
        const struct campaign *campaign = last_election_won(explain, leader, judge->at_ns);
        uint64_t entry = campaign ? last_commit_missing_from_log(cluster, leader) : 0;
        for (uint32_t i = watch->loss_count; campaign && i-- > 0;) {
            const struct memory_loss *loss = &watch->losses[i];
            bool voted =
                raft_set_has(&campaign->votes, loss->node) && loss->at_ns <= campaign->ended_ns;
            bool entries = entry && loss->before.last >= entry && loss->after.last < entry;
            bool vote = loss->before.term >= campaign->term && loss->after.term < campaign->term;
            if (!voted || (!entries && !vote))
                continue;
            *forgotten = (struct forgotten){loss, leader, entries ? entry : 0, campaign->term};
            return true;
        }
    }
    return find_double_vote(explain, forgotten);
}

/* ---- in words ---- */

/* Returns the node's last fault with one of these effects between `from_ns` and its restart, or
 * NULL. */
static const struct deed *fault_before_restart(const struct explain *explain,
                                               const struct memory_loss *loss, uint64_t from_ns,
                                               uint64_t effects)
{
    const struct fault_query query = {
        .during = timespan(from_ns, loss->at_ns), .node = loss->node, .effects = effects};
    return fault_find(explain->cluster, query);
}

/* Returns the fault that made the node's disk lose data, or NULL. Looks first for a disk fault that
 * was in effect between the end of the old process and the restart. Failing that, takes the node's
 * last fault that damages unsynced writes, however old: such a fault does nothing until the node
 * next crashes. */
static const struct deed *fault_causing_disk_data_loss(const struct explain *explain,
                                                       const struct memory_loss *loss)
{
    const struct deed *ended = fault_before_restart(explain, loss, 0, EFFECTS_ENDING_PROCESS);
    uint64_t ended_ns = ended ? ended->began_ns : 0;
    const struct deed *fault =
        fault_before_restart(explain, loss, ended_ns, EFFECT(FAKES_DURABILITY));
    fault = fault ? fault : fault_before_restart(explain, loss, ended_ns, EFFECTS_ON_WRITES);
    return fault ? fault : fault_before_restart(explain, loss, 0, EFFECT(DAMAGES_PENDING));
}

/* Returns a sentence on how to recover from the lost votes or entries, or on why Raft needs
 * them. */
static const char *durability_advice_text(const struct explain *explain,
                                          const struct memory_loss *loss)
{
    const struct deed *fault = fault_causing_disk_data_loss(explain, loss);
    const struct deed *wipe = fault_before_restart(explain, loss, loss->at_ns, EFFECT(ERASES_DISK));
    struct raft_set spared = explain->cluster->members.voters;
    if (wipe)
        set_remove_all(&spared, &wipe->hit);
    if (set_empty(&spared))
        return "The disks of all voters were wiped, so only a backup has the log.";
    if (loss->after.last == 0)
        return "A member that lost its disk must come back as a new member: remove it from the "
               "cluster, then add it.";
    return str("Raft requires that votes and stored entries survive a restart%s.",
               IF(fault, ", but they were lost because of %s", fault_phrase_text(explain, fault)));
}

bool warn_of_lost_entries(const struct explain *explain, struct lines *lines)
{
    const struct watch *watch = explain->watch;
    for (uint32_t i = 0; i < watch->loss_count && !explain->cluster->stream->judge.broken; i++) {
        const struct memory_loss *loss = &watch->losses[i];
        if (loss->before.released || loss->after.last >= loss->before.last ||
            !fault_before_restart(explain, loss, 0, EFFECT(ERASES_DISK) | EFFECT(FAKES_DURABILITY)))
            continue;
        lines_add(lines, "risk",
                  SENTENCES(str("At %s %s came back as a voter without entries that it had stored. "
                                "Its vote could elect a leader that lacks committed writes.",
                                str_at(loss->at_ns), name_of(explain, loss->node)),
                            durability_advice_text(explain, loss)));
        return true;
    }
    return false;
}

/* Returns a sentence on what the node did because it had lost the vote or entry. */
static const char *consequence_text(const struct explain *explain,
                                    const struct forgotten *forgotten)
{
    bool itself = forgotten->leader == forgotten->loss->node;
    const char *leader = itself ? "itself" : name_of(explain, forgotten->leader);
    if (!forgotten->entry)
        return translated(explain, "So it voted for %s in the same term.", leader);
    return itself ? translated(explain, "It then became the leader of term %" PRIu64 ".",
                               forgotten->term)
                  : str("So it voted for %s, which also lacked that entry.", leader);
}

const char *lost_durable_state_text(const struct explain *explain,
                                    const struct forgotten *forgotten)
{
    const struct memory_loss *loss = forgotten->loss;
    const struct deed *fault = fault_before_restart(explain, loss, 0, EFFECTS_ENDING_PROCESS);
    const char *promise = forgotten->entry
                              ? str("stored entry %" PRIu64, forgotten->entry)
                              : translated(explain, "voted in term %" PRIu64, loss->before.term);
    const char *restart =
        str("%s had %s, but restarted without that %s at %s%s.", name_of(explain, loss->node),
            promise, forgotten->entry ? "entry" : "vote", str_at(loss->at_ns),
            IF(fault, ", after %s", fault_phrase_text(explain, fault)));
    return SENTENCES(restart, consequence_text(explain, forgotten),
                     durability_advice_text(explain, loss));
}
