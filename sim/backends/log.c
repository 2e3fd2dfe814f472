#include "sim/backends/log.h"

#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/base/base.h"

_Static_assert(RAFTSIM_ADD_VOTER == (int)RAFT_ADD_VOTER &&
                   RAFTSIM_ADD_LEARNER == (int)RAFT_ADD_LEARNER &&
                   RAFTSIM_REMOVE == (int)RAFT_REMOVE,
               "raftsim_node.h follows raft/membership.h");

/* ---- payloads, by entry id ---- */

/* Keeps a copy of an entry's data under the entry's id, unless that id already has data. */
static void store_payload(struct library_log *log, uint64_t id, const void *data, uint32_t size)
{
    if (map_find(&log->payload_at, id, 0))
        return;
    log->payloads =
        make_room(log->payloads, &log->payload_room, log->payload_count + 1, sizeof *log->payloads);
    map_put(&log->payload_at, id, 0, log->payload_count);
    struct payload *payload = &log->payloads[log->payload_count++];
    *payload = (struct payload){size, allocate((size_t)size + 1, 1)};
    log->payload_bytes += size;
    if (size > 0)
        memcpy(payload->data, data, size);
}

static const struct payload *payload_of(const struct library_log *log, uint64_t id)
{
    const uint64_t *at = map_find(&log->payload_at, id, 0);
    must(at != NULL);
    return &log->payloads[*at];
}

static void clear_payloads(struct library_log *log)
{
    for (size_t i = 0; i < log->payload_count; i++)
        free(log->payloads[i].data);
    log->payload_count = log->payload_bytes = 0;
    map_clear(&log->payload_at);
}

/* Hashes an entry's data into an id, in the range that marks a library's own entries (RAFT_OWN). */
static uint64_t entry_id_from_hash(const void *data, uint32_t size)
{
    const unsigned char *bytes = data;
    uint64_t id = size;
    for (uint32_t i = 0; i < size; i++)
        id = chance_mix(id ^ bytes[i]) + i;
    return id % RAFT_OWN | RAFT_OWN;
}

/* Encodes the entry's membership changes as an id. Returns false if the data is not a list of
 * changes that raftsim supports. */
static bool encode_changes_as_id(const struct raftsim_entry *entry, uint64_t *id)
{
    const struct raftsim_change *changes = entry->data;
    struct raft_change change = {.transition = RAFT_TRANSITION_AUTO};
    if (entry->size % sizeof *changes || entry->size / sizeof *changes > RAFT_STEPS_MAX)
        return false;
    for (; change.count < entry->size / sizeof *changes; change.count++) {
        struct raftsim_change one;
        memcpy(&one, &changes[change.count], sizeof one);
        if (one.kind > RAFTSIM_REMOVE || one.node < 1 || one.node > RAFT_NODES_MAX)
            return false;
        change.steps[change.count] = (struct raft_step){(uint8_t)one.kind, one.node};
    }
    *id = raft_change_id(&change);
    return true;
}

/* ---- entries ---- */

/* Appends an entry to the log. If it is a membership change, also lists its index in
 * log->changes. */
static void push_entry(struct library_log *log, struct raft_entry entry)
{
    log->entries = make_room(log->entries, &log->room, (size_t)log->last + 2, sizeof *log->entries);
    log->entries[++log->last] = entry;
    if (!raft_is_change(entry.id))
        return;
    log->changes =
        make_room(log->changes, &log->change_room, log->change_count + 1, sizeof *log->changes);
    log->changes[log->change_count++] = log->last;
}

void library_log_load(struct library_log *log, const struct raft_durable *durable)
{
    /* The entries' data is kept from before the restart, unless the disk has no entries. */
    must(durable->first == 1);
    log->entries = make_room(log->entries, &log->room, 1, sizeof *log->entries);
    log->entries[0] = (struct raft_entry){0};
    log->last = log->change_count = 0;
    for (uint64_t i = 0; i < durable->count; i++)
        push_entry(log, durable->entries[i]);
    if (durable->count == 0)
        clear_payloads(log);
}

void library_log_close(struct library_log *log)
{
    clear_payloads(log);
    map_close(&log->payload_at);
    free(log->payloads);
    free(log->changes);
    free(log->entries);
}

void library_log_truncate(struct library_log *log, uint64_t from)
{
    must(from >= 1 && from <= log->last + 1);
    log->last = from - 1;
    while (log->change_count > 0 && log->changes[log->change_count - 1] >= from)
        log->change_count--;
}

bool library_log_append(struct library_log *log, const struct raftsim_entry *from)
{
    struct raft_entry entry = {.term = from->term};
    if (from->kind != RAFTSIM_EMPTY && from->size > 0 && !from->data)
        return false;
    switch (from->kind) {
    case RAFTSIM_COMMAND:
        if (from->size != sizeof entry.id)
            return false;
        memcpy(&entry.id, from->data, sizeof entry.id);
        if (entry.id == 0 || entry.id >= RAFT_OWN)
            return false;
        break;
    case RAFTSIM_EMPTY:
        break;
    case RAFTSIM_OWN:
        entry.id = entry_id_from_hash(from->data, from->size);
        store_payload(log, entry.id, from->data, from->size);
        break;
    case RAFTSIM_MEMBERS:
        if (!encode_changes_as_id(from, &entry.id))
            return false;
        store_payload(log, entry.id, from->data, from->size);
        break;
    default:
        return false;
    }
    push_entry(log, entry);
    return true;
}

struct raftsim_entry library_log_entry(const struct library_log *log, uint64_t index)
{
    const struct raft_entry *entry = &log->entries[index];
    if (entry->id == 0)
        return (struct raftsim_entry){.term = entry->term, .kind = RAFTSIM_EMPTY};
    if (entry->id < RAFT_OWN)
        return (struct raftsim_entry){entry->term, RAFTSIM_COMMAND, sizeof entry->id, &entry->id};
    const struct payload *payload = payload_of(log, entry->id);
    uint32_t kind = raft_is_change(entry->id) ? RAFTSIM_MEMBERS : RAFTSIM_OWN;
    return (struct raftsim_entry){entry->term, kind, payload->size, payload->data};
}

struct raft_members library_log_members(const struct library_log *log,
                                        const struct raft_members *first, uint64_t index,
                                        uint64_t *from)
{
    struct raft_members members = *first;
    struct raft_set fresh = {{0}};
    *from = 0;
    for (size_t i = 0; i < log->change_count && log->changes[i] <= index; i++) {
        struct raft_change change = raft_change_of(log->entries[log->changes[i]].id);
        members_change(&members, &change, &fresh);
        *from = log->changes[i];
    }
    return members;
}

/* ---- the log in a snapshot: all entries, then size and bytes of each payload ---- */

size_t library_log_packed_size(const struct library_log *log, uint64_t index)
{
    size_t size = (size_t)index * sizeof *log->entries;
    for (uint64_t i = 1; i <= index; i++)
        if (log->entries[i].id >= RAFT_OWN)
            size += sizeof(uint32_t) + payload_of(log, log->entries[i].id)->size;
    return size;
}

/* Serialises the log entries from 1 to `index` into `to`, to be sent along with a snapshot. */
void library_log_pack(const struct library_log *log, uint64_t index, unsigned char *to)
{
    memcpy(to, log->entries + 1, (size_t)index * sizeof *log->entries);
    to += (size_t)index * sizeof *log->entries;
    for (uint64_t i = 1; i <= index; i++) {
        if (log->entries[i].id < RAFT_OWN)
            continue;
        const struct payload *payload = payload_of(log, log->entries[i].id);
        memcpy(to, &payload->size, sizeof payload->size);
        memcpy(to + sizeof payload->size, payload->data, payload->size);
        to += sizeof payload->size + payload->size;
    }
}

uint64_t library_log_unpack(struct library_log *log, uint64_t index, const unsigned char *from)
{
    const unsigned char *payload = from + (size_t)index * sizeof *log->entries;
    uint64_t differs = 0;
    for (uint64_t i = 1; i <= index; i++, from += sizeof *log->entries) {
        struct raft_entry entry;
        uint32_t size;
        memcpy(&entry, from, sizeof entry);
        if (entry.id >= RAFT_OWN) {
            memcpy(&size, payload, sizeof size);
            store_payload(log, entry.id, payload + sizeof size, size);
            payload += sizeof size + size;
        }
        if (!differs && i <= log->last && log->entries[i].term == entry.term &&
            log->entries[i].id == entry.id)
            continue;
        if (!differs)
            library_log_truncate(log, differs = i);
        push_entry(log, entry);
    }
    if (!differs)
        library_log_truncate(log, differs = index + 1);
    return differs;
}
