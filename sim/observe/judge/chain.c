#include "sim/observe/judge/chain.h"

#include <string.h>

enum { FORGOTTEN = 0 }; /* no chain: of an entry that never was, as far as anybody knows */

uint64_t chain_at(const struct cluster_state *cluster, uint32_t node, uint64_t index)
{
    const struct log_chain *log = &chains_of(cluster)->logs[node];
    if (index > log->last)
        return 0;
    return index >= log->base ? log->chains[index - log->base]
                              : ledger_hash_up_to(cluster->ledger, index);
}

struct committed committed_at(const struct cluster_state *cluster, uint64_t index)
{
    const struct chains *chains = chains_of(cluster);
    if (index > chains->forgotten)
        return chains->committed[index - chains->forgotten];
    const struct committer *by = &chains->committers[chains->committer_count - 1];
    while (by->from > index)
        by--;
    return (struct committed){.chain = ledger_hash_up_to(cluster->ledger, index),
                              .term = ledger_entry(cluster->ledger, index).term,
                              .by_term = by->term,
                              .by = by->node};
}

const struct raft_members *members_at(const struct cluster_state *cluster, uint32_t node,
                                      uint64_t index)
{
    const struct log_chain *log = &chains_of(cluster)->logs[node];
    size_t count = log->change_count;
    while (count > 0 && log->changes[count - 1].index > index)
        count--;
    return count > 0 ? &log->changes[count - 1].members : &cluster->scenario->members;
}

/* Does the write replace or cut off the entry at the index? `term` is the term of the entry there,
 * 0 if none, before the write and then after it. */
static bool replaces(const struct cluster_state *cluster, const struct raft_write *write,
                     uint64_t index, uint64_t *term)
{
    uint64_t before = *term, at = index - write->from;
    if (write->from != 0 && write->from <= index)
        *term = at < write->entry_count ? write->entries[at].term : 0;
    else if (write->snapshot)
        *term = ledger_entry(cluster->ledger, index).term;
    return *term != before;
}

uint64_t disk_term(const struct cluster_state *cluster, uint32_t node, uint64_t index)
{
    const struct disk *disk = &cluster->nodes[node]->disk;
    uint64_t term = index > disk->log.last    ? 0
                    : index < disk->log.first ? ledger_entry(cluster->ledger, index).term
                                              : log_term(&disk->log, index);
    for (size_t i = 0; i < disk->lied_count; i++)
        replaces(cluster, &disk->lied[i].write, index, &term);
    return term;
}

/* If one write cuts the entry off and a later one restores it, a crash may come between them: then
 * the disk does not hold it. Every acknowledgement is checked with this, so it makes no calls. */
__attribute__((flatten)) bool disk_holds(const struct cluster_state *cluster, uint32_t node,
                                         uint64_t index, uint64_t term)
{
    const struct disk *disk = &cluster->nodes[node]->disk;
    uint64_t now = disk_term(cluster, node, index);
    if (now != term)
        return false;
    for (size_t i = 0; i < disk->count; i++) {
        const struct pending *pending = &disk->queue[(disk->head + i) & (disk->room - 1)];
        if (!pending->done && replaces(cluster, &pending->write, index, &now))
            return false;
    }
    return true;
}

/* A change that is not valid at its place in the log has no effect, as in the core. */
static void add_change(struct log_chain *log, const struct cluster_state *cluster, uint32_t node,
                       uint64_t index, uint64_t id)
{
    struct raft_set fresh = {{0}};
    struct raft_change change = raft_change_of(id);
    struct raft_members members = *members_at(cluster, node, index);
    members_change(&members, &change, &fresh);
    log->changes =
        make_room(log->changes, &log->change_room, log->change_count + 1, sizeof *log->changes);
    log->changes[log->change_count++] = (struct log_change){index, members};
}

/* The log is the ledger up to the index, and is about to be chained again after it. */
static void rebase(struct log_chain *log, const struct cluster_state *cluster, uint64_t index)
{
    log->chains = make_room(log->chains, &log->room, 1, sizeof *log->chains);
    log->base = index;
    log->chains[0] = ledger_hash_up_to(cluster->ledger, index);
}

/* The log begins after a snapshot, which stands for the ledger up to its index. */
static void restore(struct log_chain *log, const struct cluster_state *cluster, uint32_t node,
                    uint64_t index)
{
    struct raft_ledger *ledger = cluster->ledger;
    rebase(log, cluster, index);
    log->restored = index;
    log->change_count = 0;
    for (size_t i = 0; i < ledger->change_count && ledger->changes[i] <= index; i++)
        add_change(log, cluster, node, ledger->changes[i],
                   ledger_entry(ledger, ledger->changes[i]).id);
}

/* Makes room for the chains up to `last`. Those before `from` that the ledger gives too are dropped
 * first, if that frees half of the room. */
static void make_chains(struct log_chain *log, const struct cluster_state *cluster, uint64_t from,
                        uint64_t last)
{
    uint64_t base = min_u64(cluster->ledger->last, from - 1);
    if (base > log->base + log->room / 2 &&
        log->chains[base - log->base] == ledger_hash_up_to(cluster->ledger, base)) {
        memmove(log->chains, log->chains + (base - log->base),
                (size_t)(from - base) * sizeof *log->chains);
        log->base = base;
    }
    log->chains =
        make_room(log->chains, &log->room, (size_t)(last - log->base) + 1, sizeof *log->chains);
}

/* The chain that an entry of this index and term had first, which becomes `chain` if it is new. */
static uint64_t first_chain(struct chains *chains, const struct cluster_state *cluster,
                            uint64_t index, uint64_t term, uint64_t chain)
{
    if (index <= chains->forgotten && ledger_entry(cluster->ledger, index).term == term)
        return ledger_hash_up_to(cluster->ledger, index);
    uint64_t *first = map_put(&chains->entries, index, term, chain);
    if (*first == FORGOTTEN)
        *first = chain;
    return *first;
}

/* Chains again what a step cut or wrote. An entry of some index and term has one chain in all
 * logs; the first that has another is where logs fail to match. */
static void extend(struct chains *chains, const struct cluster_state *cluster, uint32_t node,
                   uint64_t from)
{
    struct log_chain *log = &chains->logs[node];
    const struct node_state *owner = cluster->nodes[node];
    uint64_t last = owner->view->last;
    if (from == owner->view->first && from > 1)
        restore(log, cluster, node, from - 1);
    else
        must(from >= 1 && from <= log->last + 1);
    if (from - 1 <= log->base)
        rebase(log, cluster, from - 1);
    if (last - log->base >= log->room)
        make_chains(log, cluster, from, last);
    log->conflict = 0;
    if (owner->role == RAFT_LEADER)
        log->led_term = owner->term;
    while (log->change_count > 0 && log->changes[log->change_count - 1].index >= from)
        log->change_count--;
    for (uint64_t index = from; index <= last; index++) {
        struct raft_entry entry = node_entry(owner, index);
        uint64_t chain = raft_chain(log->chains[index - 1 - log->base], entry);
        log->chains[index - log->base] = chain;
        if (first_chain(chains, cluster, index, entry.term, chain) != chain && !log->conflict)
            log->conflict = index;
        if (raft_is_change(entry.id))
            add_change(log, cluster, node, index, entry.id);
    }
    log->last_before = log->last;
    log->last = last;
}

static void note_committer(struct chains *chains, uint64_t index, const struct committed *entry)
{
    size_t count = chains->committer_count;
    if (count > 0 && chains->committers[count - 1].term == entry->by_term &&
        chains->committers[count - 1].node == entry->by)
        return;
    chains->committers = make_room(chains->committers, &chains->committer_room, count + 1,
                                   sizeof *chains->committers);
    chains->committers[chains->committer_count++] =
        (struct committer){index, entry->by_term, entry->by};
}

/* Drops the committed entries that the ledger holds too, if that frees half of their room. */
static void forget_committed(struct chains *chains, const struct cluster_state *cluster)
{
    uint64_t to = min_u64(cluster->ledger->last, chains->committed_last);
    if (to <= chains->forgotten + chains->committed_room / 2 ||
        committed_at(cluster, to).chain != ledger_hash_up_to(cluster->ledger, to))
        return;
    for (uint64_t index = chains->forgotten + 1; index <= to; index++) {
        const struct committed *entry = &chains->committed[index - chains->forgotten];
        note_committer(chains, index, entry);
        map_remove(&chains->entries, index, entry->term);
    }
    memmove(chains->committed + 1, chains->committed + 1 + (to - chains->forgotten),
            (size_t)(chains->committed_last - to) * sizeof *chains->committed);
    chains->forgotten = to;
}

/* Who commits first says what is committed; the judges compare all others with it. */
static void commit(struct chains *chains, const struct cluster_state *cluster,
                   const struct record *record)
{
    chains->logs[record->node].commit = record->index;
    chains->fresh_from = chains->committed_last + 1;
    if (record->index <= chains->committed_last)
        return;
    if (record->index - chains->forgotten >= chains->committed_room)
        forget_committed(chains, cluster);
    chains->committed =
        make_room(chains->committed, &chains->committed_room,
                  (size_t)(record->index - chains->forgotten) + 1, sizeof *chains->committed);
    const struct node_state *node = cluster->nodes[record->node];
    for (uint64_t index = chains->fresh_from; index <= record->index; index++)
        chains->committed[index - chains->forgotten] = (struct committed){
            .chain = chain_at(cluster, record->node, index),
            .term = node_entry(node, index).term,
            .by_term = record->term,
            .by = record->node,
        };
    chains->committed_last = record->index;
}

static bool is_elsewhere(const struct cluster_state *cluster, uint32_t node, uint64_t index,
                         uint64_t chain)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (id != node && chain_at(cluster, id, index) == chain)
            return true;
    return false;
}

/* Forgets a leader's entries that a crash lost and that no other log holds. The node may lead the
 * same term again and write other entries there: openraft resumes its leadership, and a sole voter
 * may lose its term. If a forgotten entry is still in flight, it conflicts when it is appended. */
static void forget_lost_entries(struct chains *chains, const struct cluster_state *cluster,
                                uint32_t node)
{
    struct log_chain *log = &chains->logs[node];
    if (!log->lost_from)
        return;
    for (uint64_t index = log->lost_from; index <= log->last; index++) {
        uint64_t *first = map_find(&chains->entries, index, log->led_term);
        if (first && !is_elsewhere(cluster, node, index, *first))
            *first = FORGOTTEN;
    }
}

/* What the disk gave back begins as the log ended, but for what the crash lost: only from there on
 * it must be chained again, so that a restart costs no more as the log grows. */
static void restart(struct chains *chains, const struct cluster_state *cluster, uint32_t node)
{
    struct log_chain *log = &chains->logs[node];
    const struct raft_view *view = cluster->nodes[node]->view;
    forget_lost_entries(chains, cluster, node);
    log->crashed_with = max_u64(log->crashed_with, log->last);
    uint64_t from = log->lost_from ? log->lost_from : log->last + 1;
    if (from > view->last + 1) /* a wiped disk, or one that lied */
        from = view->last + 1;
    if (from < view->first || (log->lost_from && log->restored >= view->first))
        from = view->first; /* the crash may have undone a snapshot, and the old log is back */
    extend(chains, cluster, node, from);
    log->commit = view->commit;
    log->lost_from = 0;
}

static void lose(struct chains *chains, const struct record *record)
{
    struct log_chain *log = &chains->logs[record->node];
    if (record->index && (!log->lost_from || record->index < log->lost_from))
        log->lost_from = record->index;
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct chains *chains = state;
    if (record->kind == RECORD_LOG)
        extend(chains, cluster, record->node, record->index);
    else if (record->kind == RECORD_COMMITTED)
        commit(chains, cluster, record);
    else if (record->kind == RECORD_STARTED)
        restart(chains, cluster, record->node);
    else
        lose(chains, record);
}

static void make_logs(struct chains *chains, uint32_t nodes)
{
    if (nodes >= chains->log_room) {
        struct log_chain *logs = allocate(nodes + 1, sizeof *logs);
        if (chains->logs)
            memcpy(logs, chains->logs, chains->log_room * sizeof *logs);
        deallocate(chains->logs);
        chains->logs = logs;
        chains->log_room = nodes + 1;
    }
    for (uint32_t id = 1; id <= nodes; id++)
        chains->logs[id] = (struct log_chain){.chains = chains->logs[id].chains,
                                              .room = chains->logs[id].room,
                                              .changes = chains->logs[id].changes,
                                              .change_room = chains->logs[id].change_room};
}

void chains_open(const struct cluster_state *cluster)
{
    if (!cluster_knows(cluster, KNOWS_LOGS))
        return;
    if (!cluster->observers->chains)
        cluster->observers->chains = allocate(1, sizeof(struct chains));
    struct chains *chains = cluster->observers->chains;
    make_logs(chains, cluster->node_count);
    map_clear(&chains->entries);
    map_clear(&chains->stored_at_crash);
    chains->committed_last = chains->forgotten = 0;
    chains->committer_count = 0;
    chains->fresh_from = 1;
    cluster_subscribe(cluster,
                      KINDS(RECORD_LOG, RECORD_COMMITTED, RECORD_STARTED, RECORD_WRITE_LOST),
                      (struct subscription){.observe = observe, .state = chains});
}

void chains_close(struct observers *observers)
{
    struct chains *chains = observers->chains;
    if (!chains)
        return;
    for (uint32_t id = 1; id < chains->log_room; id++) {
        deallocate(chains->logs[id].chains);
        deallocate(chains->logs[id].changes);
    }
    deallocate(chains->logs);
    deallocate(chains->committed);
    deallocate(chains->committers);
    map_close(&chains->entries);
    map_close(&chains->stored_at_crash);
    deallocate(chains);
    observers->chains = NULL;
}
