/* Reads a sweep from results files, and finds the seeds that they lack. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/map.h"
#include "sim/study/sweep/parts.h"

/* Adds to `missing` the seeds of `asked` that are not skipped. */
struct missing_search {
    const struct seed_set *asked;
    struct seed_set *missing;
    size_t span;   /* the first one of `asked` that is not done */
    uint64_t next; /* all lower seeds are done */
};

/* Skips a seed that has a run. Seeds must ascend, and UINT64_MAX ends the search. */
static void missing_search_skip(void *context, uint64_t seed)
{
    struct missing_search *search = context;
    for (; search->span < search->asked->count; search->span++) {
        struct seed_span span = search->asked->spans[search->span];
        uint64_t first = max_u64(span.first, search->next);
        if (first < seed && first <= span.last)
            seed_set_add(search->missing, first, min_u64(span.last, seed - 1));
        if (seed <= span.last)
            break;
    }
    search->next = seed + 1;
}

bool sweep_read(struct sweep *sweep, const struct columns *columns, struct store *store,
                const struct seed_range *range, const struct seed_set *asked)
{
    struct totals *totals = totals_new(columns, range);
    bool ok = totals_read(totals, store);
    totals_finish(totals, sweep);
    if (!asked || !ok)
        return ok;
    struct missing_search search = {asked, .missing = &sweep->missing};
    ok = store_each_seed(store, range->first, range->last, missing_search_skip, &search);
    missing_search_skip(&search, UINT64_MAX);
    return ok;
}

/* ---- several shards as one sweep, without copying the files ---- */

/* A seed's state is one of these constants, or else a mix of its run's trace hash and verdict. The
 * mix has its lowest bit set, so that it never equals a constant. */
enum { SEED_UNSEEN = 0, SEED_DIED = 2 };
enum { BLOCK_SEEDS = 512 };

struct seed_block {
    uint64_t first; /* the seed of states[0]; the first member, for compare_numbers */
    uint64_t *states;
};

struct joining {
    struct totals *totals;
    const struct columns *columns;
    /* Seeds may lie far apart, so their states are kept in blocks of BLOCK_SEEDS seeds. */
    struct map blocks; /* maps seed / BLOCK_SEEDS to the block's index in `seen` */
    struct seed_block *seen;
    size_t block_room;
    bool has_old_figures; /* of the runs so far */
    bool two_runs;
    uint64_t seed; /* the first seed that gave two different runs */
};

/* Returns the slot that records whether this seed was seen, and with which trace hash. Allocates
 * the slot's block on first use. */
static uint64_t *find_or_add_slot_for_seed(struct joining *joining, uint64_t seed)
{
    size_t count = joining->blocks.count;
    uint64_t block = *map_put(&joining->blocks, seed / BLOCK_SEEDS, 0, count);
    if (block == count) {
        joining->seen =
            make_room(joining->seen, &joining->block_room, count + 1, sizeof *joining->seen);
        joining->seen[block] =
            (struct seed_block){seed - seed % BLOCK_SEEDS, allocate(BLOCK_SEEDS, sizeof(uint64_t))};
    }
    return &joining->seen[block].states[seed % BLOCK_SEEDS];
}

/* Adds a run to the totals. A seed that is in several shards counts once, and its runs must
 * agree. */
static void add_run_once(void *context, const struct result *run)
{
    struct joining *joining = context;
    uint64_t *seen = find_or_add_slot_for_seed(joining, run->seed);
    uint64_t now = run->verdict == VERDICT_DIED
                       ? SEED_DIED
                       : (run->trace_hash ^ (uint64_t)run->verdict << 1) | 1;
    if (*seen == SEED_UNSEEN) {
        *seen = now;
        totals_add(joining->totals, run);
    } else if (*seen != now && *seen != SEED_DIED && now != SEED_DIED && !joining->two_runs) {
        joining->two_runs = true;
        joining->seed = run->seed;
    }
}

/* Adds the runs in one shard's results file to the totals. Returns JOIN_REFUSED if the file cannot
 * be read, or JOIN_TWO_RUNS if a seed's run differs from its run in an earlier shard. */
static enum join_end add_shard(struct joining *joining, const char *path, const char *where,
                               struct error *error)
{
    struct store *store;
    if (store_open_to_read(&store, path, joining->columns, error) != STORE_OPEN)
        return JOIN_REFUSED;
    if (!joining->blocks.count)
        joining->has_old_figures = store_has_old_figures(store);
    bool fits = joining->has_old_figures == store_has_old_figures(store);
    if (fits)
        store_each_run(store, where, add_run_once, joining);
    else
        refuse(error, "%s contains runs from another version of raftsim", path);
    if (!store_close(store, error) || !fits)
        return JOIN_REFUSED;
    if (!joining->two_runs)
        return JOINED;
    refuse(error, "%s: seed %" PRIu64 " gave two different runs", path, joining->seed);
    return JOIN_TWO_RUNS;
}

/* Reorders the blocks, so no run can be added afterwards. */
static void find_missing(struct joining *joining, const struct seed_set *asked, struct sweep *sweep)
{
    struct missing_search search = {asked, .missing = &sweep->missing};
    stable_sort(joining->seen, joining->blocks.count, sizeof *joining->seen, compare_numbers);
    for (size_t i = 0; i < joining->blocks.count; i++)
        for (uint64_t at = 0; at < BLOCK_SEEDS; at++)
            if (joining->seen[i].states[at] != SEED_UNSEEN)
                missing_search_skip(&search, joining->seen[i].first + at);
    missing_search_skip(&search, UINT64_MAX);
}

enum join_end sweep_join(struct sweep *sweep, const struct columns *columns,
                         const struct shards *shards, struct error *error)
{
    struct joining joining = {.totals = totals_new(columns, &shards->range), .columns = columns};
    enum join_end end = JOINED;
    for (int i = 0; i < shards->count && end == JOINED; i++)
        end = add_shard(&joining, shards->paths[i], range_where(&shards->range), error);
    totals_finish(joining.totals, sweep);
    find_missing(&joining, shards->asked, sweep);
    for (size_t i = 0; i < joining.blocks.count; i++)
        free(joining.seen[i].states);
    free(joining.seen);
    map_close(&joining.blocks);
    return end;
}
