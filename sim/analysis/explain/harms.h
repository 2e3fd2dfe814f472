/* Writes the summary sentences for those harms (such as unserved clients or term churn) that no
 * other section of the explanation covers. */
#ifndef SIM_ANALYSIS_EXPLAIN_HARMS_H
#define SIM_ANALYSIS_EXPLAIN_HARMS_H

#include "sim/analysis/explain/long_wait.h"
#include "sim/analysis/explain/words.h"

/* Describes which nodes or clients the most serious harm affected, and which faults were in effect,
 * unless the explanation covers that harm elsewhere. The headline has already named the harm. Any
 * added text ends with a space. */
void worst_harm_summary(const struct explain *explain, struct text *text);
/* Names and describes each of the less serious harms, except those that the explanation covers
 * elsewhere. Any added text begins with a space. */
void lesser_harms_summary(const struct explain *explain, struct text *text);
/* Adds a headline for a client that waited long despite a working leader, with the cause if
 * known. */
void long_wait_headline(const struct explain *explain, const struct service_wait *wait,
                        struct text *text);
/* Describes a client's long wait in full sentences, and names the faults in effect. The text ends
 * with a space. */
void long_wait_summary(const struct explain *explain, const struct service_wait *wait,
                       struct text *text);

#endif
