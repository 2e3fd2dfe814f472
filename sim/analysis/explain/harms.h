/* Sentences about the harms that no section of an explanation covers. */
#ifndef SIM_ANALYSIS_EXPLAIN_HARMS_H
#define SIM_ANALYSIS_EXPLAIN_HARMS_H

#include "sim/analysis/explain/long_wait.h"
#include "sim/analysis/explain/words.h"

/* Whom the gravest harm hit, and which faults were in effect; the headline has named the harm. Ends
 * with a blank, if it adds anything. */
void gravest_harm_gist(const struct explain *explain, struct text *text);
/* The same for the others, each with its name. Begins with a blank, if it adds anything. */
void lesser_harms_gist(const struct explain *explain, struct text *text);
/* A client's long wait beside a working leader, with its cause if that is known. */
void long_wait_headline(const struct explain *explain, const struct service_wait *wait,
                        struct text *text);
/* The same in sentences, with the faults. Ends with a blank. */
void long_wait_gist(const struct explain *explain, const struct service_wait *wait,
                    struct text *text);

#endif
