#include "sim/cluster/logs/search.h"

#include <stdlib.h>

/* A fact stands in the index once for each way to look for it. */
enum way { BY_KIND, BY_NODE, BY_PEER, WAYS };

struct index_entry {
    uint64_t member; /* its node or its peer; 0 for BY_KIND */
    uint32_t list;   /* kind * WAYS + way */
    uint32_t position;
};

static int by_key(const void *a, const void *b)
{
    const struct index_entry *one = a, *other = b;
    if (one->list != other->list)
        return one->list < other->list ? -1 : 1;
    if (one->member != other->member)
        return one->member < other->member ? -1 : 1;
    return (one->position > other->position) - (one->position < other->position);
}

static struct index_entry key_of(uint32_t kind, enum way way, uint64_t node, uint64_t peer,
                                 size_t position)
{
    const uint64_t members[WAYS] = {[BY_NODE] = node, [BY_PEER] = peer};
    return (struct index_entry){members[way], kind * WAYS + way, (uint32_t)position};
}

void logs_index(struct logs *logs)
{
    struct log_index *index = &logs->index;
    uint64_t earliest_ns = UINT64_MAX;
    must(!index->entries && logs->count < UINT32_MAX);
    index->entries = allocate(logs->count * WAYS, sizeof *index->entries);
    index->earliest_ns = allocate(logs->count, sizeof *index->earliest_ns);
    for (size_t i = logs->count; i-- > 0;) {
        const struct fact *fact = &logs->facts[i];
        for (enum way way = 0; way < WAYS; way++)
            index->entries[i * WAYS + way] = key_of(fact->kind, way, fact->node, fact->peer, i);
        index->earliest_ns[i] = earliest_ns = min_u64(earliest_ns, fact->low_ns);
        index->kinds |= UINT64_C(1) << fact->kind;
        if (fact->kind == FACT_SYNC_SLOW || fact->kind == FACT_HEARTBEAT_LATE)
            index->longest_stall_ns = max_u64(index->longest_stall_ns, fact->took_ns);
    }
    qsort(index->entries, logs->count * WAYS, sizeof *index->entries, by_key);
}

static bool is_wanted(const struct search *search, const struct fact *fact)
{
    return (!search->node || search->node == fact->node) &&
           (!search->peer || search->peer == fact->peer) &&
           (!search->above_term || fact->term > search->above_term);
}

/* The position of the first fact of that kind in from .. to - 1 that is of the node, or else of the
 * peer, that is searched for; `to` if there is none. */
static size_t next_of_kind(const struct logs *logs, const struct search *search, uint32_t kind,
                           size_t from, size_t to)
{
    const struct index_entry *entries = logs->index.entries;
    enum way way = search->node ? BY_NODE : search->peer ? BY_PEER : BY_KIND;
    struct index_entry key = key_of(kind, way, search->node, search->peer, from);
    size_t low = 0, count = logs->count * WAYS;
    for (size_t high = count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (by_key(&entries[middle], &key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    bool found = low < count && entries[low].list == key.list && entries[low].member == key.member;
    return found && entries[low].position < to ? entries[low].position : to;
}

static const struct fact *search_from(const struct logs *logs, const struct search *search,
                                      size_t from)
{
    enum { NEAR = 16 }; /* facts that are looked through faster than the index */
    uint64_t kinds = logs->index.kinds & (search->kinds ? search->kinds : UINT64_MAX);
    size_t to = search->to < logs->count ? search->to : logs->count;
    while (kinds && from < to) {
        for (size_t near = from + NEAR; from < near && from < to; from++)
            if (kinds >> logs->facts[from].kind & 1 && is_wanted(search, &logs->facts[from]))
                return &logs->facts[from];
        size_t next = to;
        for (uint32_t kind = 0; kind < 64 && from < next; kind++)
            if (kinds >> kind & 1)
                next = next_of_kind(logs, search, kind, from, next);
        from = next;
    }
    return NULL;
}

const struct fact *search_first(const struct logs *logs, const struct search *search)
{
    return search_from(logs, search, search->from);
}

const struct fact *search_next(const struct logs *logs, const struct search *search,
                               const struct fact *fact)
{
    return search_from(logs, search, (size_t)(fact - logs->facts) + 1);
}

size_t search_end(const struct logs *logs, uint64_t until_ns)
{
    size_t low = 0;
    for (size_t high = logs->count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (logs->index.earliest_ns[middle] <= until_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}
