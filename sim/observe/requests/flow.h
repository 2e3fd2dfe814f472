/* A flow is a series of requests whose waits are measured together, such as one client's reads.
 *
 * A wait lasts from sending a request until it or a later one succeeds, less any pause before that
 * one in which no request was under way. If none succeeds, it lasts until the last request or the
 * run ends. A request without replies counts as ended at its sending, until it is seen to succeed.
 * A silence is a part of a wait in which no request succeeded. */
#ifndef SIM_OBSERVE_REQUESTS_FLOW_H
#define SIM_OBSERVE_REQUESTS_FLOW_H

#include "sim/base/interval.h"
#include "sim/observe/requests/slow_rounds.h"

struct wait {
    struct interval time;
    struct interval pause; /* lies within `time`, or is empty */
};

struct open_request {
    uint64_t id, sent_ns;
    uint32_t node;
    bool ended;
};

/* Requests in the order of sending. The first has not ended. {0} is empty. */
struct request_queue {
    struct open_request *items;
    size_t first, end, room;
};

struct flow {
    /* The requests without an outcome that were sent after the newest success, and before it. */
    struct request_queue newer, older;
    uint64_t newest_success_id;
    uint64_t waiting_ns;   /* when the request after that success was sent, or NS_MAX */
    uint64_t succeeded_ns; /* the time of the latest success */
    uint64_t busy_ns;      /* the latest time at which a request was sent or ended */
    /* The end of the cold start, or the latest that it can be. NS_MAX until there is a leader. */
    uint64_t warm_ns;
    struct interval pause; /* the latest one, if the flow has replies */
    uint64_t after_pause_id;
    uint32_t pending; /* the number of requests without an outcome */
    bool has_replies;
    bool served; /* a request has succeeded */
    struct slow_rounds slow;
};

/* What one success ended. */
struct success {
    struct open_request request;
    struct wait wait, silence; /* either may be empty */
};

static inline struct flow flow_new(bool has_replies)
{
    return (struct flow){.waiting_ns = NS_MAX, .warm_ns = NS_MAX, .has_replies = has_replies};
}

void flow_close(struct flow *flow);
/* Ids must rise from one request to the next. */
void flow_send(struct flow *flow, struct open_request request);
/* Returns false if the request has ended already. */
bool flow_succeed(struct flow *flow, uint64_t id, uint64_t now_ns, struct success *success);
/* Notes a success that ends this wait, and returns the silence that it ends. flow_succeed calls it;
 * a caller that keeps its own list of requests may too. */
struct wait flow_end_silence(struct flow *flow, struct wait wait);
struct open_request flow_fail(struct flow *flow, uint64_t id, uint64_t now_ns);
/* Removes the queue's first request, which must exist. */
struct open_request flow_drop_oldest(struct flow *flow, struct request_queue *queue);
/* Returns the wait that no success has ended. The flow must be waiting. */
struct wait flow_open_wait(const struct flow *flow, uint64_t now_ns);

static inline size_t queue_length(const struct request_queue *queue)
{
    return queue->end - queue->first;
}

/* Returns when the present silence began, or NS_MAX if the flow is not waiting. */
static inline uint64_t flow_silent_since_ns(const struct flow *flow)
{
    return max_u64(flow->waiting_ns, flow->succeeded_ns);
}

/* Returns the time from which waits count. A cold start without any leader is a wait. */
static inline uint64_t flow_counted_from_ns(const struct flow *flow)
{
    return flow->warm_ns == NS_MAX ? 0 : flow->warm_ns;
}

static inline struct interval interval_within(struct interval time, struct interval bounds)
{
    uint64_t from_ns = min_u64(max_u64(time.from_ns, bounds.from_ns), time.to_ns);
    return (struct interval){from_ns, max_u64(from_ns, min_u64(time.to_ns, bounds.to_ns))};
}

static inline struct wait wait_within(struct wait wait, struct interval bounds)
{
    const struct interval time = interval_within(wait.time, bounds);
    return (struct wait){time, interval_within(wait.pause, time)};
}

static inline struct wait wait_from(struct wait wait, uint64_t from_ns)
{
    return wait.time.from_ns < from_ns ? wait_within(wait, (struct interval){from_ns, NS_MAX})
                                       : wait;
}

static inline uint64_t wait_ns(struct wait wait)
{
    return interval_length_ns(wait.time) - interval_length_ns(wait.pause);
}

/* Returns an interval of the wait's length. It covers the longer side of the pause. */
struct interval wait_without_pause(struct wait wait);

#endif
