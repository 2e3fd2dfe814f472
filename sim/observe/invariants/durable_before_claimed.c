#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/observer.h"

/* What the node may believe to be on its disk: a disk that lies is not the node's mistake. */
struct belief {
    uint64_t term, last;
    uint32_t vote;
};

static struct belief believe(const struct disk *disk)
{
    if (disk->lied_count > 0) {
        const struct raft_write *write = &disk->lied[disk->lied_count - 1].write;
        return (struct belief){write->term, write->last_index, write->vote};
    }
    const struct raft_durable *durable = &disk->durable;
    return (struct belief){durable->term, durable->first + durable->count - 1, durable->vote};
}

/* A follower acknowledges to the leader of its term, whose log only grows, even if it has crashed
 * since: up to the entry theirs are the same. */
static void judge_match(const struct cluster_state *cluster, const struct record *record)
{
    const struct node_state *leader = cluster->nodes[record->peer];
    if (leader->role != RAFT_LEADER || leader->term != record->term ||
        cluster->nodes[record->node]->term != record->term ||
        chain_at(cluster, record->node, record->index) ==
            chain_at(cluster, record->peer, record->index))
        return;
    cluster_break(
        cluster, invariant_durable_before_claimed.name, record->node, record->peer,
        "%s acknowledged entry %llu to %s in term %llu, but their logs differ up to there",
        node_name(cluster, record->node), (unsigned long long)record->index,
        node_name(cluster, record->peer), (unsigned long long)record->term);
}

/* Is the acknowledged entry itself on the disk, and not one of an older term that it replaces? Once
 * the node is in a later term its new leader may have replaced the entry, so nothing is judged. */
static bool holds_entry(const struct cluster_state *cluster, const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    if (record->index == 0 || node->term != record->term || record->index > node->view->last)
        return true;
    uint64_t term = node_entry(node, record->index).term;
    return disk_holds(cluster, record->node, record->index, term);
}

static void judge(const struct cluster_state *cluster, const struct record *record)
{
    struct belief disk = believe(&cluster->nodes[record->node]->disk);
    if (disk.term > record->term) /* an old claim, whose write others have replaced since */
        return;
    bool vote = record->message == RAFT_MSG_VOTE_REPLY;
    if (disk.term == record->term && vote && disk.vote == record->peer)
        return;
    if (vote)
        cluster_break(cluster, invariant_durable_before_claimed.name, record->node, record->peer,
                      "%s sent %s its vote in term %llu before the vote was on disk",
                      node_name(cluster, record->node), node_name(cluster, record->peer),
                      (unsigned long long)record->term);
    else if (disk.term < record->term || disk.last < record->index)
        cluster_break(cluster, invariant_durable_before_claimed.name, record->node, record->peer,
                      "%s acknowledged entry %llu to %s in term %llu; its disk holds entries to "
                      "%llu of term %llu",
                      node_name(cluster, record->node), (unsigned long long)record->index,
                      node_name(cluster, record->peer), (unsigned long long)record->term,
                      (unsigned long long)disk.last, (unsigned long long)disk.term);
    else if (!holds_entry(cluster, record))
        cluster_break(cluster, invariant_durable_before_claimed.name, record->node, record->peer,
                      "%s acknowledged entry %llu to %s in term %llu; its disk still holds an "
                      "entry of an older term at that index",
                      node_name(cluster, record->node), (unsigned long long)record->index,
                      node_name(cluster, record->peer), (unsigned long long)record->term);
    else if (record->message == RAFT_MSG_APPEND_REPLY) /* the leader checks a fetch itself */
        judge_match(cluster, record);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    if (!record->reject)
        judge(cluster, record);
}

const struct invariant invariant_durable_before_claimed = {
    .name = "durable-before-claimed",
    .help =
        "a node writes a vote or an entry to disk before it sends the vote or the acknowledgement",
    .source = "Raft paper, figure 2: updated on stable storage before responding",
    .needs = KNOWS_MESSAGES | KNOWS_LOGS | KNOWS_DISKS,
    .kinds = KINDS(RECORD_SENT),
    .messages =
        RAFT_MSG_BIT(VOTE_REPLY) | RAFT_MSG_BIT(APPEND_REPLY) | RAFT_MSG_BIT(METADATA_FETCH),
    .observe = observe,
};
