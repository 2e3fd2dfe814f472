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

/* Adds "whatIf": the actions that the page offers, and the command that adds one. */
void offers_add(const struct facts *facts, cJSON *tree);

/* The cluster after each event. `states_note` looks at it, and `states_add` lends the page what was
 * seen, once the film is finished. */
struct states;
struct states *states_open(const struct film *film, const struct cluster_state *cluster);
void states_note(struct states *states, const struct cluster_state *cluster);
void states_add(struct states *states, struct picture_page *page);
void states_free(struct states *states);

/* Rounded up, so that `explain --at` of a record's time shows what the record changed. */
static inline uint64_t us_of(uint64_t ns)
{
    return ns / NS_PER_US + (ns % NS_PER_US != 0);
}

/* Microseconds from the start of the run, or null for one that never came. */
cJSON *tree_of_us(uint64_t ns);
/* [words, end]: each part of an outage begins where the one before ends. */
void add_part(cJSON *parts, const char *words, uint64_t end_ns);

/* The film's records; the caller frees them. Adds the sentences and short words that they name to
 * the tree. */
struct picture_record *records_of(const struct facts *facts, cJSON *tree);

#endif
