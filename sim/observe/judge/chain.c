#include "sim/observe/judge/chain.h"

#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"

enum { FORGOTTEN = 0 }; /* no chain: of an entry that never was, as far as anybody knows */

static uint64_t link_entry(uint64_t chain, const struct raft_entry *entry)
{
    return chance_mix(chance_mix(chain ^ entry->term) + entry->id + 1);
}

uint64_t chain_at(const struct cluster_state *cluster, uint32_t node, uint64_t index)
{
    const struct log_chain *log = &chains_of(cluster)->logs[node];
    return index <= log->last ? log->chains[index] : 0;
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
static bool replaces(const struct raft_write *write, uint64_t index, uint64_t *term)
{
    uint64_t before = *term;
    if (write->from == 0 || write->from > index)
        return false;
    uint64_t at = index - write->from;
    *term = at < write->entry_count ? write->entries[at].term : 0;
    return *term != before;
}

/* If one write cuts the entry off and a later one restores it, a crash may come between them: then
 * the disk does not hold it. */
bool disk_holds(const struct cluster_state *cluster, uint32_t node, uint64_t index, uint64_t term)
{
    const struct disk *disk = &cluster->nodes[node]->disk;
    const struct raft_durable *durable = &disk->durable;
    bool reaches = index >= durable->first && index < durable->first + durable->count;
    uint64_t now = reaches ? durable->entries[index - durable->first].term : 0;
    for (size_t i = 0; i < disk->lied_count; i++)
        replaces(&disk->lied[i].write, index, &now);
    if (now != term)
        return false;
    for (size_t i = 0; i < disk->count; i++) {
        const struct pending *pending = &disk->queue[(disk->head + i) & (disk->room - 1)];
        if (!pending->done && replaces(&pending->write, index, &now))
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

/* Chains again what a step cut or wrote. An entry of some index and term has one chain in all
 * logs; the first that has another is where logs fail to match. */
static void extend(struct chains *chains, const struct cluster_state *cluster, uint32_t node,
                   uint64_t from)
{
    struct log_chain *log = &chains->logs[node];
    const struct node_state *owner = cluster->nodes[node];
    uint64_t last = owner->view->last;
    must(from >= 1 && from <= log->last + 1);
    log->chains = make_room(log->chains, &log->room, (size_t)last + 1, sizeof *log->chains);
    log->chains[0] = 0;
    log->conflict = 0;
    if (owner->role == RAFT_LEADER)
        log->led_term = owner->term;
    while (log->change_count > 0 && log->changes[log->change_count - 1].index >= from)
        log->change_count--;
    for (uint64_t index = from; index <= last; index++) {
        struct raft_entry entry = node_entry(owner, index);
        uint64_t chain = link_entry(log->chains[index - 1], &entry);
        log->chains[index] = chain;
        uint64_t *first = map_put(&chains->entries, index, entry.term, chain);
        if (*first == FORGOTTEN)
            *first = chain;
        if (*first != chain && !log->conflict)
            log->conflict = index;
        if (raft_is_change(entry.id))
            add_change(log, cluster, node, index, entry.id);
    }
    log->last_before = log->last;
    log->last = last;
}

/* Who commits first says what is committed; the judges compare all others with it. */
static void commit(struct chains *chains, const struct cluster_state *cluster,
                   const struct record *record)
{
    chains->fresh_from = chains->committed_last + 1;
    if (record->index <= chains->committed_last)
        return;
    chains->committed = make_room(chains->committed, &chains->committed_room,
                                  (size_t)record->index + 1, sizeof *chains->committed);
    const struct node_state *node = cluster->nodes[record->node];
    for (uint64_t index = chains->fresh_from; index <= record->index; index++)
        chains->committed[index] = (struct committed){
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

/* The only voter leads before its term is on its disk. A crash may undo that, and it leads the same
 * term again with other entries: what nobody else holds of the first is no log that must match. */
static void forget_leadership(struct chains *chains, const struct cluster_state *cluster,
                              uint32_t node)
{
    struct log_chain *log = &chains->logs[node];
    if (cluster->nodes[node]->view->term >= log->led_term || !log->lost_from)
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
    uint64_t last = cluster->nodes[node]->view->last;
    forget_leadership(chains, cluster, node);
    uint64_t from = log->lost_from ? log->lost_from : log->last + 1;
    if (from > last + 1) /* a wiped disk, or one that lied */
        from = last + 1;
    extend(chains, cluster, node, from);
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
        free(chains->logs);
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
    chains->committed_last = 0;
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
        free(chains->logs[id].chains);
        free(chains->logs[id].changes);
    }
    free(chains->logs);
    free(chains->committed);
    map_close(&chains->entries);
    free(chains);
    observers->chains = NULL;
}
