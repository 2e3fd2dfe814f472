/* Searches the parsed log lines (facts), once they are in time order. A search takes about
 * logarithmic time, so one search per election keeps the total roughly linear in the size of the
 * logs. */
#ifndef SIM_LOGS_SEARCH_H
#define SIM_LOGS_SEARCH_H

#include "sim/logs/logs.h"

/* Builds logs->index, after logs_order and before any search. */
void logs_index(struct logs *logs);

#define KIND(kind) (UINT64_C(1) << FACT_##kind)

/* A query over logs->facts[from..to). A filter field that is 0 matches anything. */
struct search {
    uint64_t kinds;
    uint64_t node, peer;
    uint64_t above_term;
    size_t from, to;
};
/* Returns the first parsed line that matches the query, or NULL. */
const struct fact *search_first(const struct logs *logs, const struct search *search);
/* Returns the next parsed line after `fact` that matches the query, or NULL. If `fact` is NULL,
 * returns the first. */
const struct fact *search_next(const struct logs *logs, const struct search *search,
                               const struct fact *fact);
/* Returns the node's first line of these kinds in logs->facts[from..to), or NULL. */
const struct fact *first_line_of(const struct logs *logs, uint64_t node, uint64_t kinds,
                                 size_t from, size_t to);

/* Returns the first index in logs->facts such that this line and all following lines are certainly
 * later than `until_ns`. */
size_t search_position_after(const struct logs *logs, uint64_t until_ns);

#endif
