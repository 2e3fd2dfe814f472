/* What the files of the picture share. */
#ifndef SIM_ANALYSIS_EXPLAIN_PAGE_PICTURE_PARTS_H
#define SIM_ANALYSIS_EXPLAIN_PAGE_PICTURE_PARTS_H

#include "sim/analysis/explain/explain.h"
#include "sim/observe/timeline/film.h"
#include "sim/show/browser/picture.h"

/* What the page draws, as JSON; the caller owns it. `texts` are the sentences of records. */
struct facts {
    const struct report *report;
    const struct watch *watch;
    const struct film *film;
};
cJSON *facts_tree(const struct facts *facts);
/* Adds "partitions", and to `outages` the times in which some had no leader. */
void partitions_add(const struct facts *facts, cJSON *tree, cJSON *outages);
/* How many partitions a broker leads: [from, count], each up to the next. */
cJSON *tree_of_leads(const struct film *film, uint32_t node);

/* Microseconds from the start of the run, or null for one that never came. */
cJSON *tree_of_us(uint64_t ns);
/* [words, end]: each part of an outage begins where the one before ends. */
void add_part(cJSON *parts, const char *words, uint64_t end_ns);

/* The film's records; the caller frees them. Adds the sentences and short words that they name to
 * the tree. */
struct picture_record *records_of(const struct facts *facts, cJSON *tree);

#endif
