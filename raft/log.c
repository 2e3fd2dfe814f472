#include "raft/log.h"

#include <string.h>

#include "raft/heap.h"
#include "raft/minmax.h"

static void add_change(struct raft_log *log, uint64_t index)
{
    if (log->change_count == log->change_room) {
        log->change_room = log->change_room ? log->change_room * 2 : 8;
        log->changes = reallocate(log->changes, log->change_room, sizeof *log->changes);
    }
    log->changes[log->change_count++] = index;
}

static void forget_changes(struct raft_log *log)
{
    while (log->change_count > 0 && log->changes[log->change_count - 1] > log->last)
        log->change_count--;
}

static void reserve(struct raft_log *log, uint64_t count)
{
    if (count <= log->room)
        return;
    size_t room = log->room ? log->room : 16;
    while (room < count)
        room *= 2;
    struct raft_entry *entries = reallocate(log->entries, room, sizeof *entries);
    log->entries = entries;
    log->room = room;
}

void log_load(struct raft_log *log, const struct raft_durable *durable)
{
    must(durable->first >= 1);
    uint64_t last = durable->first - 1 + durable->count, own = durable->first + durable->shared;
    uint64_t same = min_u64(min_u64(durable->unchanged, log->last), last);
    if (durable->first != log->first || same < durable->first)
        log_restore(log, durable->first - 1, durable->previous_term);
    else
        log_cut(log, same + 1);
    while (log->last + 1 < own) {
        struct raft_entry entry = ledger_entry(durable->ledger, log->last + 1);
        log_append(log, &entry, 1);
        log_share(log, durable->ledger, log->last);
    }
    if (last > log->last)
        log_append(log, durable->entries + (log->last + 1 - own), last - log->last);
}

void log_append(struct raft_log *log, const struct raft_entry *entries, uint64_t count)
{
    uint64_t length = log->last + 1 - log->first - log->shared;
    reserve(log, length + count);
    if (count)
        memcpy(log->entries + length, entries, (size_t)count * sizeof *entries);
    for (uint64_t i = 0; i < count; i++)
        if (raft_is_change(entries[i].id))
            add_change(log, log->last + 1 + i);
    log->last += count;
}

void log_copy(const struct raft_log *log, uint64_t from, uint64_t count, struct raft_entry *to)
{
    must(from >= log->first && from + count <= log->last + 1);
    for (; count > 0 && from < log->first + log->shared; count--)
        *to++ = ledger_entry(log->ledger, from++);
    if (count > 0)
        memcpy(to, log_tail(log, from), (size_t)count * sizeof *to);
}

/* Moves the entries after `index` to the front. */
static void drop_copies(struct raft_log *log, uint64_t index)
{
    if (index >= log->first + log->shared)
        memmove(log->entries, log_tail(log, index + 1),
                (size_t)(log->last - index) * sizeof *log->entries);
}

void log_share(struct raft_log *log, struct raft_ledger *ledger, uint64_t index)
{
    uint64_t next = log->first + log->shared;
    for (index = min_u64(index, min_u64(log->last, ledger->last)); next <= index; next++) {
        struct raft_entry own = *log_tail(log, next), other = ledger_entry(ledger, next);
        if (own.term != other.term || own.id != other.id)
            break;
    }
    drop_copies(log, next - 1);
    log->shared = next - log->first;
    log->ledger = ledger;
}

void log_cut(struct raft_log *log, uint64_t from)
{
    must(from >= log->first);
    if (from > log->last)
        return;
    log->last = from - 1;
    log->shared = min_u64(log->shared, from - log->first);
    forget_changes(log);
}

bool log_changes_within(const struct raft_log *log, uint64_t after, uint64_t to)
{
    for (size_t i = log->change_count; i-- > 0 && log->changes[i] > after;)
        if (log->changes[i] <= to)
            return true;
    return false;
}

void log_compact(struct raft_log *log, uint64_t index)
{
    size_t kept = 0;
    must(index >= log->first && index <= log->last);
    log->previous_term = log_term(log, index);
    drop_copies(log, index);
    log->shared -= min_u64(log->shared, index + 1 - log->first);
    log->first = index + 1;
    for (size_t i = 0; i < log->change_count; i++)
        if (log->changes[i] > index)
            log->changes[kept++] = log->changes[i];
    log->change_count = kept;
}

void log_restore(struct raft_log *log, uint64_t index, uint64_t term)
{
    log->first = index + 1;
    log->last = index;
    log->previous_term = term;
    log->shared = 0;
    log->change_count = 0;
}

uint64_t log_seek_term(const struct raft_log *log, uint64_t index, uint64_t term)
{
    while (index > 0 && log_knows(log, index) && log_term(log, index) > term)
        index--;
    return index;
}

void log_close(struct raft_log *log)
{
    deallocate(log->entries);
    deallocate(log->changes);
    *log = (struct raft_log){.first = 1};
}
