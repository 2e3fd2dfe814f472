/* Orders the work of a Kafka controller that resumes with an overdue timer, such as the end of a
 * broker's session. The order decides which brokers are fenced, and which of them leads afterwards.
 *
 * Kafka's event queue runs every timer that is due before any request (KafkaEventQueue). The
 * requests come from several network and handler threads, so their order is arbitrary.
 *
 * Up to Kafka 3.9, a heartbeat renews a session only when the event queue handles it. So the
 * controller first fences all brokers whose sessions ended during the pause. Their waiting
 * heartbeats then unfence them, even if they have died since.
 *
 * From Kafka 4.0 on, the handler thread renews the session (BrokerHeartbeatTracker), and so races
 * with the periodic check. That check fences one broker, and runs again 10 ms later. */

#include "sim/cluster/brokers/parts.h"

#define RANK_LAST UINT64_MAX

struct ranked_event {
    uint64_t rank; /* the first member, for compare_numbers */
    struct event event;
};

struct event *controller_waiting_timer(const struct world *world, struct node *node)
{
    if (!world->state.brokers->is_kafka)
        return NULL;
    for (size_t i = node->inbox_first; i < node->inbox_count; i++) {
        struct event *event = &node->inbox[i];
        if (event->kind == EVENT_BROKER && event->input == BROKER_ELECTOR &&
            event->number == broker_of(world, node->state.id)->timer)
            return event;
    }
    return NULL;
}

/* `source` is 0 for the timer. */
static uint64_t draw_rank(const struct world *world, const struct node *node, uint64_t source,
                          uint64_t least)
{
    uint64_t key = rng_key(world->seed, RNG_RESUME, node->state.id, source);
    return chance_between(chance_draw(key, node->releases), least, RANK_LAST - 1);
}

/* The requests of one connection get the same rank, and so keep their order. */
static uint64_t rank_of(const struct world *world, const struct node *node,
                        const struct event *event, uint64_t timer_rank)
{
    if (event->kind != EVENT_DELIVER)
        return RANK_LAST;
    const struct raft_message *label = &event->packet->label;
    uint64_t source = (uint64_t)label->from << 8 | label->kind;
    if (label->kind == RAFT_MSG_BROKER_HEARTBEAT)
        return draw_rank(world, node, source, 1);
    if (label->kind == RAFT_MSG_ALTER_PARTITION)
        return draw_rank(world, node, source, timer_rank + 1);
    return RANK_LAST;
}

void controller_order_inbox(struct world *world, struct node *node)
{
    const struct brokers *brokers = world->state.brokers;
    struct event *timer = controller_waiting_timer(world, node);
    if (!timer)
        return;
    uint64_t timer_rank = 0;
    if (brokers->options.check_ns)
        timer_rank = min_u64(draw_rank(world, node, 0, 0), RANK_LAST - 2);
    else
        timer->input = BROKER_OVERDUE;
    struct event *waiting = node->inbox + node->inbox_first;
    size_t count = node->inbox_count - node->inbox_first;
    struct ranked_event *ranked = allocate(count, sizeof *ranked);
    for (size_t i = 0; i < count; i++) {
        bool is_timer = &waiting[i] == timer;
        ranked[i].rank = is_timer ? timer_rank : rank_of(world, node, &waiting[i], timer_rank);
        ranked[i].event = waiting[i];
    }
    stable_sort(ranked, count, sizeof *ranked, compare_numbers);
    for (size_t i = 0; i < count; i++)
        waiting[i] = ranked[i].event;
    deallocate(ranked);
}
