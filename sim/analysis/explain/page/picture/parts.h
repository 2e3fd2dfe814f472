/* Declares the functions that the files in this folder share to build the HTML picture of a run.
 * Times in its JSON are in microseconds. */
#ifndef SIM_ANALYSIS_EXPLAIN_PAGE_PICTURE_PARTS_H
#define SIM_ANALYSIS_EXPLAIN_PAGE_PICTURE_PARTS_H

#include "sim/analysis/explain/explain.h"
#include "sim/observe/timeline/recording.h"
#include "sim/show/browser/picture.h"

/* The inputs of a picture. facts_tree converts them to the JSON that the page draws; the caller
 * owns the result. */
struct facts {
    const struct report *report;
    const struct watch *watch;
    const struct recording *recording;
};
cJSON *facts_tree(const struct facts *facts);
/* Adds "partitions" to the tree, and the partitions' outages to `outages`. */
void partitions_add(const struct facts *facts, cJSON *tree, cJSON *outages);
/* Returns how many partitions the broker led over time, as a list of [from, count]. Each entry
 * holds until the next. */
cJSON *tree_of_leads(const struct recording *recording, uint32_t node);

/* Adds "whatIf": the actions that the page offers, and the command that adds one. */
void offers_add(const struct facts *facts, cJSON *tree);

/* Tracks the cluster's state. Call states_update after each event. Once the recording is finished,
 * states_add gives the page references to the collected states. */
struct states;
struct states *states_open(const struct recording *recording, const struct cluster_state *cluster);
void states_update(struct states *states, const struct cluster_state *cluster);
void states_add(struct states *states, struct picture_page *page);
void states_free(struct states *states);

/* Converts to microseconds. It rounds up, so that `explain --at` with a record's time shows the
 * record's effect. */
static inline uint64_t us_of(uint64_t ns)
{
    return ns / NS_PER_US + (ns % NS_PER_US != 0);
}

/* Returns a time as JSON, in microseconds since the start of the run, or null for NS_MAX and
 * above. */
cJSON *tree_of_us(uint64_t ns);
/* Appends a phase of an outage as [words, end]. Each phase begins where the previous one ends. */
void add_part(cJSON *parts, const char *words, uint64_t end_ns);

/* Returns the recorded events as an array that the caller frees. Adds the sentences and labels that
 * they refer to to the tree. */
struct picture_record *records_of(const struct facts *facts, cJSON *tree);

#endif
