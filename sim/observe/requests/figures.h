/* The figures about a run's clients: counts, latencies and the longest waits. None includes a cold
 * start. A window has the requests that were sent in it, and the part of each wait within it. */
#ifndef SIM_OBSERVE_REQUESTS_FIGURES_H
#define SIM_OBSERVE_REQUESTS_FIGURES_H

#include "sim/base/time_counts.h"
#include "sim/observe/requests/flow.h"
#include "sim/observe/requests/request.h"

enum flow_kind {
    FLOW_COMMANDS = CALL_COMMAND, /* the commands or records of one client */
    FLOW_READS = CALL_READ,       /* the reads of one client */
    FLOW_PARTITION,               /* all records for one partition that await an acknowledgement */
    FLOW_CONSUMER,                /* the records of one partition for one consumer */
    /* The records of one producer for one partition, unless FLOW_PARTITION has just these. */
    FLOW_PRODUCER,
    FLOW_KINDS
};

struct flow_id {
    /* For FLOW_COMMANDS and FLOW_READS, the client (from 1). For FLOW_PARTITION, the partition
     * (from 0). For FLOW_CONSUMER and FLOW_PRODUCER, an index into service->consumers or
     * service->producers. */
    uint32_t number;
    uint32_t kind; /* enum flow_kind */
};

/* The longest wait or silence of some kind so far. {0} if there was none. */
struct longest_wait {
    struct interval time; /* from wait_without_pause */
    struct flow_id flow;
    /* The client, if this is the time that one of its requests took while others succeeded. */
    uint32_t slow_client;
};

/* The first FLOW_KINDS columns have the longest silence of each kind of flow. */
enum { LONGEST_WAIT = FLOW_KINDS, LONGEST_COLD_START, LONGEST_COLUMNS };

struct period_figures {
    struct interval bounds;
    struct longest_wait longest[LONGEST_COLUMNS];
    struct time_counts latencies;  /* a failed request is slower than every limit */
    struct time_counts of_records; /* a failed record has the time until it was given up */
    struct client_request slowest; /* of those that succeeded */
};

struct figures {
    struct period_figures *periods; /* [0]: the whole run; [1 + i]: window i */
    uint32_t period_count;
    uint64_t counts[REQUEST_RESULT_COUNT]; /* by enum request_result */
};

/* `figures` is {0} or has been used for an earlier run. The caller sets the windows' bounds. */
void figures_reset(struct figures *figures, uint32_t window_count);
void figures_close(struct figures *figures);
/* A request that was sent in the extra time is not `counted`, but may be the slowest. */
void figures_add_request(struct figures *figures, const struct client_request *request,
                         bool counted);
/* Offers a wait to one column of each period. `who` has no time yet. */
void figures_add_wait(struct figures *figures, unsigned column, struct wait wait,
                      struct longest_wait who);

/* A quick test that spares most requests the function above. */
static inline bool may_be_longest(const struct figures *figures, unsigned column, struct wait wait)
{
    return interval_length_ns(wait.time) >
               interval_length_ns(figures->periods->longest[column].time) ||
           figures->period_count > 1;
}

#endif
