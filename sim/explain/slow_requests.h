/* An observer that stores the requests of Raft's clients and of Kafka's consumers that failed or
 * were slow. deliveries.h follows the records of producers. */
#ifndef SIM_EXPLAIN_SLOW_REQUESTS_H
#define SIM_EXPLAIN_SLOW_REQUESTS_H

#include "sim/base/interval.h"
#include "sim/cluster/stream.h"

enum request_end {
    REQUEST_SUCCEEDED,
    REQUEST_TIMED_OUT,
    REQUEST_FAILED, /* it was rejected, or its connection closed */
    REQUEST_OPEN    /* the run ended first; only for a consumer */
};

struct slow_request {
    struct interval time;
    uint32_t client;
    uint32_t node; /* that the last attempt was sent to */
    enum request_end end;
};

/* A zeroed struct is empty. */
struct slow_requests {
    struct slow_request *items; /* of each client and node, in the order in which they ended */
    size_t count, room;
    uint64_t *fetching_ns; /* [client - 1][broker]: since when a fetch awaits a reply, or 0 */
};

void slow_requests_open(struct slow_requests *all, const struct cluster_state *cluster);
void slow_requests_close(struct slow_requests *all);

#endif
