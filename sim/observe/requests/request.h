/* A client's request: a command, a read or a produced record. Every figure about clients comes from
 * the times and outcomes of requests, so nothing in this folder can see faults. */
#ifndef SIM_OBSERVE_REQUESTS_REQUEST_H
#define SIM_OBSERVE_REQUESTS_REQUEST_H

#include "sim/base/base.h"
#include "sim/record.h"

/* A request that takes longer is slow, and a wait of this length is listed as an outage. Healthy
 * requests take less, because Kafka's followers fetch at least every half second. */
#define LONG_WAIT_NS NS_PER_S

/* A request that has ended, or was still under way when the run did. */
struct client_request {
    uint64_t sent_ns, ended_ns;
    uint32_t client;    /* from 1 */
    uint32_t partition; /* for a record, 1 + its partition; otherwise 0 */
    uint32_t node;      /* the node that was asked first; 0 for a record */
    uint8_t kind;       /* enum call_kind; a record counts as a command */
    uint8_t outcome;    /* enum request_result */
    bool is_cold;       /* it was sent in its client's cold start */
};

/* Is told of each request once, when its outcome is known or the run ends. */
struct request_watcher {
    void (*see)(void *state, const struct client_request *request);
    void *state;
};

static inline uint64_t request_latency_ns(const struct client_request *request)
{
    return request->ended_ns - request->sent_ns;
}

static inline bool request_failed(const struct client_request *request)
{
    return request->outcome != REQUEST_OK && request->outcome != REQUEST_UNDER_WAY;
}

#endif
