/* Searches the ordered facts. A search takes about logarithmic time, so one search per election
 * keeps the total roughly linear in the size of the logs. */
#ifndef SIM_LOGS_SEARCH_H
#define SIM_LOGS_SEARCH_H

#include "sim/logs/logs.h"

/* Builds logs->index, after logs_order and before any search. */
void logs_index(struct logs *logs);

#define KIND(kind) (UINT64_C(1) << FACT_##kind)

/* A query over the facts at positions [from, to). A filter that is 0 matches anything. */
struct search {
    uint64_t kinds;
    uint64_t node, peer;
    uint64_t above_term;
    size_t from, to;
};
/* Returns the first matching fact, or NULL. */
const struct fact *search_first(const struct logs *logs, const struct search *search);
/* Returns the next matching fact after `fact`, or NULL. */
const struct fact *search_next(const struct logs *logs, const struct search *search,
                               const struct fact *fact);

/* Returns the first position from which all facts are certainly later than `until_ns`. */
size_t search_end(const struct logs *logs, uint64_t until_ns);

#endif
