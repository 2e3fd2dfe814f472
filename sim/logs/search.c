#include "sim/logs/search.h"

#include "sim/base/sorted.h"

/* The index holds three sorted lists of all parsed lines, one per lookup key. Each list is sorted
 * by kind of line, then by its key, then by position. */
enum index_key { BY_KIND, BY_NODE, BY_PEER, INDEX_KEYS };

struct index_entry {
    const struct fact *fact;
};

/* Orders two lines by kind, and then by node or peer if `index_key` selects one. */
static int compare_keys(enum index_key index_key, const struct index_entry *a,
                        const struct index_entry *b)
{
    const struct fact *one = a->fact, *other = b->fact;
    if (one->kind != other->kind)
        return one->kind < other->kind ? -1 : 1;
    return index_key == BY_NODE   ? compare_numbers(&one->node, &other->node)
           : index_key == BY_PEER ? compare_numbers(&one->peer, &other->peer)
                                  : 0;
}

static int by_kind(const void *a, const void *b)
{
    return compare_keys(BY_KIND, a, b);
}

static int by_node(const void *a, const void *b)
{
    return compare_keys(BY_NODE, a, b);
}

static int by_peer(const void *a, const void *b)
{
    return compare_keys(BY_PEER, a, b);
}

void logs_index(struct logs *logs)
{
    /* Index the lines by kind, node and peer. Also record which kinds occur, the longest slow disk
     * sync or late heartbeat, and the earliest time from each position on. */
    static int (*const orders[INDEX_KEYS])(const void *, const void *) = {by_kind, by_node,
                                                                          by_peer};
    struct log_index *index = &logs->index;
    uint64_t earliest_ns = UINT64_MAX;
    must(!index->entries);
    index->entries = allocate(logs->count * INDEX_KEYS, sizeof *index->entries);
    index->earliest_ns = allocate(logs->count, sizeof *index->earliest_ns);
    for (size_t i = logs->count; i-- > 0;) {
        const struct fact *fact = &logs->facts[i];
        for (enum index_key index_key = 0; index_key < INDEX_KEYS; index_key++)
            index->entries[index_key * logs->count + i].fact = fact;
        index->earliest_ns[i] = earliest_ns = min_u64(earliest_ns, fact->low_ns);
        index->kinds |= UINT64_C(1) << fact->kind;
        if (fact->kind == FACT_SYNC_SLOW || fact->kind == FACT_HEARTBEAT_LATE)
            index->longest_stall_ns = max_u64(index->longest_stall_ns, fact->took_ns);
    }
    for (enum index_key index_key = 0; index_key < INDEX_KEYS; index_key++)
        stable_sort(index->entries + index_key * logs->count, logs->count, sizeof *index->entries,
                    orders[index_key]);
}

static bool matches_filters(const struct search *search, const struct fact *fact)
{
    return (!search->node || search->node == fact->node) &&
           (!search->peer || search->peer == fact->peer) &&
           (!search->above_term || fact->term > search->above_term);
}

/* Returns the first position in [from, to) of a line of this kind, or `to` if there is none. The
 * line must match the search's node, or its peer if the search has no node. */
static size_t next_of_kind(const struct logs *logs, const struct search *search, uint32_t kind,
                           size_t from, size_t to)
{
    enum index_key index_key = search->node ? BY_NODE : search->peer ? BY_PEER : BY_KIND;
    const struct index_entry *entries = logs->index.entries + index_key * logs->count;
    const struct fact line = {.kind = (uint8_t)kind, .node = search->node, .peer = search->peer};
    const struct index_entry key = {&line};
    size_t low = 0;
    for (size_t high = logs->count; low < high;) {
        size_t middle = low + (high - low) / 2;
        int order = compare_keys(index_key, &entries[middle], &key);
        if (order ? order < 0 : entries[middle].fact < logs->facts + from)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == logs->count || compare_keys(index_key, &entries[low], &key) != 0)
        return to;
    return min_u64((size_t)(entries[low].fact - logs->facts), to);
}

/* Returns the first matching line at position `from` or later and before search->to, or NULL. */
static const struct fact *search_from(const struct logs *logs, const struct search *search,
                                      size_t from)
{
    enum { NEAR = 16 }; /* scanning this many lines is faster than an index lookup */
    uint64_t kinds = logs->index.kinds & (search->kinds ? search->kinds : UINT64_MAX);
    size_t to = search->to < logs->count ? search->to : logs->count;
    while (kinds && from < to) {
        for (size_t near = from + NEAR; from < near && from < to; from++)
            if (kinds >> logs->facts[from].kind & 1 && matches_filters(search, &logs->facts[from]))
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
    return search_from(logs, search, fact ? (size_t)(fact - logs->facts) + 1 : search->from);
}

const struct fact *first_line_of(const struct logs *logs, uint64_t node, uint64_t kinds,
                                 size_t from, size_t to)
{
    return search_from(logs, &(struct search){.kinds = kinds, .node = node, .to = to}, from);
}

size_t search_position_after(const struct logs *logs, uint64_t until_ns)
{
    return count_up_to(logs->index.earliest_ns, logs->count, sizeof(uint64_t), until_ns);
}
