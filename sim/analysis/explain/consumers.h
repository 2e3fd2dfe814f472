/* Explains why a Kafka consumer had to wait. */
#ifndef SIM_ANALYSIS_EXPLAIN_CONSUMERS_H
#define SIM_ANALYSIS_EXPLAIN_CONSUMERS_H

#include "sim/analysis/explain/words.h"

/* Describes the longest wait of any consumer. Skips that wait if the group coordinator was not to
 * blame and producers waited about as long. The text ends with a space. */
void consumers_summary(const struct explain *explain, struct text *text);

#endif
