/* Explains why a Kafka consumer had to wait. */
#ifndef SIM_EXPLAIN_CONSUMERS_H
#define SIM_EXPLAIN_CONSUMERS_H

#include "sim/explain/words.h"

/* Returns sentences on the longest wait of any consumer, and on unavailable group coordinators.
 * Says nothing about consumer waits if the longest was just a partition outage: producers waited
 * about as long, and the coordinator was not to blame. */
const char *consumers_summary(const struct explain *explain);

#endif
