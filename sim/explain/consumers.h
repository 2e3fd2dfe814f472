/* Explains why a Kafka consumer had to wait. */
#ifndef SIM_EXPLAIN_CONSUMERS_H
#define SIM_EXPLAIN_CONSUMERS_H

#include "sim/explain/words.h"

/* Names a group that could not reach its coordinator. Without a timeline, also describes the
 * longest wait of any consumer, unless producers waited about as long. */
const char *consumers_summary(const struct explain *explain, bool has_timeline);

#endif
