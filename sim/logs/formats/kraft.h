/* KRaft's timeouts, by which its lines are read and its outages are dated. */
#ifndef SIM_LOGS_FORMATS_KRAFT_H
#define SIM_LOGS_FORMATS_KRAFT_H

#include "sim/logs/log.h"

/* The leader answers a fetch after this time at the latest. */
#define FETCH_WAIT_NS (500 * NS_PER_MS)

/* By the line with which a node began to follow, which may be NULL. */
static inline uint64_t fetch_timeout_ns(const struct fact *follows)
{
    enum { DEFAULT_MS = 2000, MOST_MS = 3600000 };
    bool said = follows && follows->count && follows->count <= MOST_MS;
    return (said ? follows->count : DEFAULT_MS) * NS_PER_MS;
}

#endif
