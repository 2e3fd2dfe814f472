/* A log of entries by index: read, extended and cut. It knows nothing of elections or terms' rules.
 */
#ifndef RAFT_LOG_H
#define RAFT_LOG_H

#include "raft/ledger.h"
#include "raft/must.h"
#include "raft/raft.h"

/* last = first - 1 when there are no entries. All 0 but first = 1 is empty. */
struct raft_log {
    uint64_t first, last;
    uint64_t previous_term;     /* term at first - 1 */
    uint64_t shared;            /* so many entries from `first` on are read from the ledger */
    struct raft_entry *entries; /* the others */
    size_t room;
    struct raft_ledger *ledger;
    uint64_t *changes; /* indexes of the entries that change the members, ascending */
    size_t change_count, change_room;
};

/* Whether the term at `index` is known: an entry's, or the one just before the log. */
static inline bool log_knows(const struct raft_log *log, uint64_t index)
{
    return index + 1 >= log->first && index <= log->last;
}

/* The entries from `index` on, none of which is shared: those that a step has just written. */
static inline const struct raft_entry *log_tail(const struct raft_log *log, uint64_t index)
{
    return log->entries + (index - log->first - log->shared);
}

/* How many of `count` entries from `index` on are shared. */
static inline uint64_t log_shared_from(const struct raft_log *log, uint64_t index, uint64_t count)
{
    uint64_t own = log->first + log->shared;
    return index >= own ? 0 : own - index < count ? own - index : count;
}

/* The entry before the log has its term, and id 0. */
static inline struct raft_entry log_entry(const struct raft_log *log, uint64_t index)
{
    must(index <= log->last);
    if (index >= log->first + log->shared)
        return *log_tail(log, index);
    must(index + 1 >= log->first);
    return index < log->first ? (struct raft_entry){.term = log->previous_term}
                              : ledger_entry(log->ledger, index);
}

static inline uint64_t log_term(const struct raft_log *log, uint64_t index)
{
    return log_entry(log, index).term;
}

static inline uint64_t log_last_term(const struct raft_log *log)
{
    return log_term(log, log->last);
}

static inline bool log_matches(const struct raft_log *log, uint64_t index, uint64_t term)
{
    return log_knows(log, index) && log_term(log, index) == term;
}

/* Becomes a copy of what was durable. The room of an earlier life is kept, and so are the entries
 * in it that are unchanged: a restart costs no more as the log grows. */
void log_load(struct raft_log *log, const struct raft_durable *durable);
void log_append(struct raft_log *log, const struct raft_entry *entries, uint64_t count);
/* Copies `count` entries from the index `from` on. */
void log_copy(const struct raft_log *log, uint64_t from, uint64_t count, struct raft_entry *to);
/* Drops its own copies of the entries up to `index`, as far as the ledger has the same. */
void log_share(struct raft_log *log, struct raft_ledger *ledger, uint64_t index);
/* Forgets the entries at `from` and above. */
void log_cut(struct raft_log *log, uint64_t from);
/* Forgets the entries up to `index`, which is in the log, and remembers its term. */
void log_compact(struct raft_log *log, uint64_t index);
/* Becomes empty, beginning after an entry at `index` of that term. */
void log_restore(struct raft_log *log, uint64_t index, uint64_t term);
void log_close(struct raft_log *log);

/* Is there a change of the members in (after .. to]? */
bool log_changes_within(const struct raft_log *log, uint64_t after, uint64_t to);

/* The greatest index <= `index` whose term is <= `term`; an index whose term is not known any more
 * also ends the search. */
uint64_t log_seek_term(const struct raft_log *log, uint64_t index, uint64_t term);

#endif
