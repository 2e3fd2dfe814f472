/* Searching ordered facts. A search costs about the logarithm of their number, so that one for each
 * election keeps the time in proportion to the logs. */
#ifndef SIM_LOGS_SEARCH_H
#define SIM_LOGS_SEARCH_H

#include "sim/logs/logs.h"

/* Builds logs->index, after logs_order and before any search. */
void logs_index(struct logs *logs);

#define KIND(kind) (UINT64_C(1) << FACT_##kind)

/* What to look for among the facts from position `from` up to `to`; 0 is anything. */
struct search {
    uint64_t kinds;
    uint64_t node, peer;
    uint64_t above_term;
    size_t from, to;
};
/* The first such fact, or NULL. */
const struct fact *search_first(const struct logs *logs, const struct search *search);
/* The next one after `fact`, or NULL. */
const struct fact *search_next(const struct logs *logs, const struct search *search,
                               const struct fact *fact);

/* The position from which on no fact can be as early as that time. */
size_t search_end(const struct logs *logs, uint64_t until_ns);

#endif
