/* KRaft's timeouts, which are needed to interpret its lines and to date its outages. */
#ifndef SIM_LOGS_FORMATS_KRAFT_H
#define SIM_LOGS_FORMATS_KRAFT_H

#include "sim/logs/log.h"

/* The leader answers a fetch after this time at the latest. */
#define FETCH_WAIT_NS (500 * NS_PER_MS)

/* Returns the fetch timeout that a FACT_FOLLOWS line logged. Returns Kafka's default if the line
 * has none, or if `follows` is NULL. */
static inline uint64_t fetch_timeout_ns(const struct fact *follows)
{
    enum { DEFAULT_MS = 2000, MOST_MS = 3600000 };
    bool is_logged = follows && follows->count && follows->count <= MOST_MS;
    return (is_logged ? follows->count : DEFAULT_MS) * NS_PER_MS;
}

#endif
