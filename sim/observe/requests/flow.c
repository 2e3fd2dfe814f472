#include "sim/observe/requests/flow.h"

#include <string.h>

static void make_room_for_request(struct request_queue *queue)
{
    size_t count = queue_length(queue);
    if (queue->first <= count) {
        queue->items = make_room(queue->items, &queue->room, queue->end + 1, sizeof *queue->items);
        return;
    }
    memcpy(queue->items, queue->items + queue->first, count * sizeof *queue->items);
    queue->first = 0;
    queue->end = count;
}

static inline void push(struct request_queue *queue, struct open_request request)
{
    if (queue->end == queue->room)
        make_room_for_request(queue);
    queue->items[queue->end++] = request;
}

static inline void pop_ended(struct request_queue *queue)
{
    while (queue->first < queue->end && queue->items[queue->first].ended)
        queue->first++;
    if (queue->first == queue->end)
        queue->first = queue->end = 0;
}

/* Returns NULL if the request has ended. */
static inline struct open_request *find(const struct request_queue *queue, uint64_t id)
{
    size_t low = queue->first, high = queue->end;
    if (low < high && queue->items[low].id == id) /* most requests end in order */
        return &queue->items[low];
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (queue->items[middle].id < id)
            low = middle + 1;
        else
            high = middle;
    }
    bool found = low < queue->end && queue->items[low].id == id && !queue->items[low].ended;
    return found ? &queue->items[low] : NULL;
}

static inline struct open_request end_request(struct flow *flow, struct request_queue *queue,
                                              struct open_request *request)
{
    request->ended = true;
    flow->pending--;
    pop_ended(queue);
    return *request;
}

static inline struct request_queue *queue_of(struct flow *flow, uint64_t id)
{
    return id > flow->newest_success_id ? &flow->newer : &flow->older;
}

void flow_close(struct flow *flow)
{
    deallocate(flow->newer.items);
    deallocate(flow->older.items);
}

void flow_send(struct flow *flow, struct open_request request)
{
    if (flow->waiting_ns == NS_MAX) {
        flow->waiting_ns = request.sent_ns;
    } else if (!flow->pending && flow->busy_ns < request.sent_ns) {
        flow->pause = (struct interval){flow->busy_ns, request.sent_ns};
        flow->after_pause_id = request.id;
    }
    flow->busy_ns = max_u64(flow->busy_ns, request.sent_ns);
    flow->pending++;
    push(&flow->newer, request);
}

/* `request` is in flow->newer. */
static inline struct interval pause_before(const struct flow *flow,
                                           const struct open_request *request)
{
    if (flow->has_replies || request == &flow->newer.items[flow->newer.first])
        return request->id == flow->after_pause_id ? flow->pause : (struct interval){0};
    uint64_t from_ns = max_u64(request[-1].sent_ns, flow->succeeded_ns);
    return (struct interval){min_u64(from_ns, request->sent_ns), request->sent_ns};
}

/* Makes `request`, which is in flow->newer, the newest success. */
static inline void end_waits_up_to(struct flow *flow, const struct open_request *request)
{
    struct request_queue *newer = &flow->newer;
    for (; &newer->items[newer->first] < request; newer->first++)
        if (!newer->items[newer->first].ended)
            push(&flow->older, newer->items[newer->first]);
    flow->newest_success_id = request->id;
    flow->waiting_ns = newer->first + 1 < newer->end ? request[1].sent_ns : NS_MAX;
}

struct wait flow_end_silence(struct flow *flow, struct wait wait)
{
    const struct wait silence = wait_from(wait, flow->succeeded_ns);
    flow->succeeded_ns = flow->busy_ns = wait.time.to_ns;
    flow->warm_ns = min_u64(flow->warm_ns, wait.time.to_ns);
    flow->served = true;
    return silence;
}

bool flow_succeed(struct flow *flow, uint64_t id, uint64_t now_ns, struct success *success)
{
    struct request_queue *queue = queue_of(flow, id);
    struct open_request *request = find(queue, id);
    if (!request)
        return false;
    struct wait wait = {.time = {min_u64(flow->waiting_ns, now_ns), now_ns}};
    success->wait = (struct wait){.time = {now_ns, now_ns}};
    if (queue == &flow->newer) {
        wait.pause = pause_before(flow, request);
        success->wait = wait;
        end_waits_up_to(flow, request);
    }
    success->silence = flow_end_silence(flow, wait);
    success->request = end_request(flow, queue, request);
    return true;
}

struct open_request flow_fail(struct flow *flow, uint64_t id, uint64_t now_ns)
{
    struct request_queue *queue = queue_of(flow, id);
    struct open_request *request = find(queue, id);
    must(request);
    flow->busy_ns = now_ns;
    return end_request(flow, queue, request);
}

struct open_request flow_drop_oldest(struct flow *flow, struct request_queue *queue)
{
    must(queue_length(queue) > 0);
    return end_request(flow, queue, &queue->items[queue->first]);
}

struct wait flow_open_wait(const struct flow *flow, uint64_t now_ns)
{
    must(flow->waiting_ns != NS_MAX);
    bool is_under_way = flow->has_replies && flow->pending;
    return (struct wait){.time = {flow->waiting_ns, is_under_way ? now_ns : flow->busy_ns}};
}

struct interval wait_without_pause(struct wait wait)
{
    const struct interval time = wait.time;
    uint64_t paused_ns = interval_length_ns(wait.pause);
    if (paused_ns && wait.pause.from_ns - time.from_ns < time.to_ns - wait.pause.to_ns)
        return (struct interval){time.from_ns + paused_ns, time.to_ns};
    return (struct interval){time.from_ns, time.to_ns - paused_ns};
}
