/* Declares the functions that the files in this folder share to build the HTML picture of a run.
 * Times in its JSON are in microseconds. */
#ifndef SIM_EXPLAIN_PAGE_PICTURE_PARTS_H
#define SIM_EXPLAIN_PAGE_PICTURE_PARTS_H

#include "sim/base/object.h"
#include "sim/explain/words.h"
#include "sim/observe/timeline/recording.h"
#include "sim/show/browser/picture.h"
#include "sim/show/focus.h"
#include "sim/show/plot/client_view.h"

/* The data from which a run's HTML page is built. */
struct page_source {
    const struct report *report;
    const struct explain *explain;
    const struct recording *recording;
    const struct request_columns *requests;
    struct focus focus;
};
/* Returns the JSON that describes the run for its HTML page. The caller frees the JSON. */
cJSON *page_data_json(const struct page_source *source);
/* Adds a "partitions" object to the page's JSON, and appends the partitions' outages to
 * `outages`. */
void add_partitions_json(const struct page_source *source, cJSON *tree, cJSON *outages);

/* Adds "simulated", a sentence on what was simulated, and the list "checks". */
void add_system_and_checks_json(const struct run *run, cJSON *tree);
/* Returns the label of a fault's bar, without the symbols that the terminal uses for links. */
const char *fault_label(const struct page *page, const struct deed *fault);

/* Adds "whatIf" to the page's JSON: the faults that the user can add from the page, and the command
 * that reruns with one. */
void add_what_if_menu(const struct page_source *source, cJSON *tree);

/* Collects the cluster's state over time for the HTML page. Call states_update after each event,
 * and attach_states_to_page when the recording is finished. The page then points into `states`, so
 * free `states` last. */
struct states;
struct states *states_open(const struct recording *recording, const struct cluster_state *cluster);
void states_update(struct states *states, const struct cluster_state *cluster);
void attach_states_to_page(struct states *states, struct picture_page *page);
void states_free(struct states *states);

/* Converts nanoseconds to microseconds. Rounds up, so that passing an event's time to `explain
 * --at` shows the state after that event. */
static inline uint64_t ns_to_us_rounded_up(uint64_t ns)
{
    return ns / NS_PER_US + (ns % NS_PER_US != 0);
}

/* Returns a time as JSON, in microseconds since the start of the run, or null for NS_MAX and
 * above. */
cJSON *microseconds_json(uint64_t ns);
/* Appends a phase of an outage as [words, end]. Each phase begins where the previous one ends. */
void add_outage_phase(cJSON *phases, const char *words, uint64_t end_ns);

/* Returns the recorded trace events as an array that the caller frees. The events refer to
 * sentences and labels by index; those lists are added to the JSON object `tree`. */
struct picture_record *build_page_events(const struct page_source *source, cJSON *tree);

#endif
