/* Writes the summary sentences for those harms (such as unserved clients or term churn) that no
 * other section of the explanation covers. */
#ifndef SIM_EXPLAIN_HARMS_H
#define SIM_EXPLAIN_HARMS_H

#include "sim/explain/long_wait.h"
#include "sim/explain/words.h"

/* Describes which nodes or clients the most serious harm affected, unless the explanation covers
 * that harm elsewhere. The headline has already named the harm. */
const char *worst_harm_summary(const struct explain *explain);
/* Names and describes each of the less serious harms, except those that the explanation covers
 * elsewhere. */
const char *lesser_harms_summary(const struct explain *explain);

#endif
