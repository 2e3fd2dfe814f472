/* Decides which requests count in request.latency_ms, and with what latency. */
#ifndef SIM_OBSERVE_MEASURE_REQUESTS_H
#define SIM_OBSERVE_MEASURE_REQUESTS_H

#include "sim/observe/measure/service.h"

/* {0} is closed. */
struct requests {
    const struct measures *measures;
    const struct service *service;
    struct time_counts *latencies; /* [0]: the whole run; [1 + i]: those sent in window i */
    struct run_part *slowest;      /* of each period, the slowest request that did not fail */
    uint32_t periods;              /* the length of `latencies` */
    uint64_t started_ns;           /* the end of the cold start, or 0 if not yet known */
    uint64_t *cold_failures;       /* of each period, the failed requests of the cold start */
    uint64_t added; /* the requests of latencies[0] that were sent after the written duration */
    uint64_t slowest_ns; /* the slowest success */
    /* Failures before a client's first success, whose time decides if they count as cold. */
    struct early_failure {
        struct flow_id id;
        uint32_t partition;
        uint64_t sent_ns;
    } * early;
    size_t early_count, early_room;
    bool is_finishing;
    struct request_watcher watcher;
    uint64_t counts[REQUEST_RESULT_COUNT];
};

/* Returns true if any client gets replies to its commands, reads or records. */
bool any_client_gets_replies(const struct scenario *scenario);
/* Subscribes a closed `requests`. Call it after the run's `service` has subscribed. */
void requests_open(struct requests *requests, const struct measures *measures);
/* Adds the requests that have no outcome at the end of the run. */
void requests_finish(struct requests *requests);
/* `window` is 0 for the whole run. The result is PART_NONE if no request counts. */
struct run_part measures_slowest_request(const struct measures *measures, uint32_t window);
void requests_close(struct requests *requests);

#endif
