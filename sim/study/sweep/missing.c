/* Finds the seeds that were asked for, but have no stored run. */
#include "sim/study/sweep/parts.h"

void missing_search_skip(void *context, uint64_t seed)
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

void missing_search_finish(struct missing_search *search)
{
    missing_search_skip(search, UINT64_MAX);
}

bool sweep_find_missing(struct sweep *sweep, struct store *store, const struct seed_set *asked)
{
    struct missing_search search = {asked, .missing = &sweep->missing};
    bool ok =
        store_each_seed(store, sweep->range.first, sweep->range.last, missing_search_skip, &search);
    missing_search_finish(&search);
    return ok;
}
