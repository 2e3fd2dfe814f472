#include "sim/cluster/world/world.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world/broker_hooks.h"
#include "sim/cluster/world/call.h"
#include "sim/cluster/world/client.h"
#include "sim/cluster/world/disk.h"
#include "sim/cluster/world/host.h"
#include "sim/cluster/world/net.h"
#include "sim/cluster/world/node.h"
#include "sim/cluster/world/plan.h"
#include "sim/cluster/world/transport.h"

#define EVENT_LIMIT UINT64_C(50000000)
#define TIME_LIMIT_NS (3600 * NS_PER_S)

struct world *world_new(const struct broker_hooks *hooks)
{
    struct world *world = allocate(1, sizeof *world);
    world->broker_hooks = hooks;
    /* Never NULL: messages without a body add their offset of 0 to it too. */
    world->output.body_room = 64;
    world->output.bodies = allocate(world->output.body_room, 1);
    return world;
}

static void drop_event(void *context, struct event *event)
{
    if (event->kind == EVENT_DELIVER)
        packet_free(context, event->packet);
}

static void drop_chain(struct world *world, struct packet *packet)
{
    for (struct packet *next; packet; packet = next) {
        next = packet->next;
        packet_free(world, packet);
    }
}

/* Gives back every packet that the last run left in flight, held, waiting or undelivered. */
static void drop_packets(struct world *world)
{
    queue_clear(&world->queue, drop_event, world);
    for (uint32_t i = 0; i < world->deed_count; i++) {
        drop_chain(world, world->deeds[i].held);
        world->deeds[i].held = NULL;
    }
    for (uint32_t id = 1; id <= world->node_count; id++) {
        struct node *node = &world->nodes[id];
        host_stop(world, node);
        for (size_t i = node->inbox_first; i < node->inbox_count; i++)
            drop_event(world, &node->inbox[i]);
        node->inbox_first = node->inbox_count = 0;
        for (; node->disk.count > 0; disk_told(&node->disk)) {
            drop_chain(world, node->disk.queue[node->disk.head].waiting);
            node->disk.queue[node->disk.head].waiting = NULL;
        }
    }
}

static void make_nodes(struct world *world, uint32_t count)
{
    if (count > world->node_room) {
        struct node *nodes = allocate(count + 1, sizeof *nodes);
        if (world->nodes)
            memcpy(nodes, world->nodes, (world->node_room + 1) * sizeof *nodes);
        free(world->nodes);
        world->nodes = nodes;
        world->node_room = count;
    }
    world->node_count = count;
}

static bool costs_time(const struct distribution *step_time)
{
    return step_time->kind != DISTRIBUTION_CONSTANT || step_time->a > 0;
}

void world_open(struct world *world, const struct scenario *scenario, uint64_t seed)
{
    drop_packets(world);
    make_nodes(world, scenario->node_count);
    world->scenario = scenario;
    world->seed = seed;
    world->now_ns = world->events = world->popped = world->commands = 0;
    world->event_limit = EVENT_LIMIT;
    world->time_limit_ns = TIME_LIMIT_NS;
    world->costly_steps = costs_time(&scenario->step_time);
    world->judge.broken = world->until_met = world->stopped = world->ended = false;
    world->missed_item = world->damage_count = 0;
    world->members = scenario->members;
    world->members_from = 0;
    world->subscription_count = 0;
    memset(world->audience, 0, sizeof world->audience);
    trace_hash_open(&world->hash);
    net_open(world);
    plan_open(world);
    clients_open(world);
    world->broker_hooks->open(world);
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        node_choose_backend(&world->nodes[id], world->forced_backend
                                                   ? world->forced_backend
                                                   : &scenario->nodes[id].backend);
        node_open(world, id);
    }
    world_find_shortest_timeout(world);
}

static void see_record(void *state, struct world *world, const struct record *record)
{
    (void)state;
    plan_observe(world, record);
}

void world_begin(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    world_subscribe(world, world->when_kinds, (struct subscription){.observe = see_record});
    world->end_ns = scenario->duration_given ? scenario->duration_ns : world->time_limit_ns;
    plan_begin(world);
    for (uint32_t id = 1; id <= world->node_count; id++)
        if (scenario->nodes[id].start == NODE_STARTS)
            queue_push(&world->queue, scenario->nodes[id].start_ns,
                       (struct event){.kind = EVENT_START, .node = id});
    clients_begin(world);
}

/* Most events are messages that arrive. */
static inline void happen(struct world *world, struct event *event, struct moment moment)
{
    if (event->kind == EVENT_DELIVER) {
        net_deliver(world, event);
        return;
    }
    switch ((enum event_kind)event->kind) {
    case EVENT_TIMER:
        node_timer(world, event, moment);
        break;
    case EVENT_DURABLE:
        disk_event(world, event);
        break;
    case EVENT_START:
        node_started(world, event);
        break;
    case EVENT_BEGIN:
    case EVENT_END:
    case EVENT_DEED:
        plan_event(world, event);
        break;
    case EVENT_CLIENT:
    case EVENT_PROPOSE:
        client_event(world, event);
        break;
    case EVENT_INPUT:
        node_late_input(world, event);
        break;
    case EVENT_BROKER:
    case EVENT_PRODUCE:
    case EVENT_ANSWER:
        world->broker_hooks->event(world, event);
        break;
    case EVENT_CALL:
        call_event(world, event);
        break;
    case EVENT_SEND:
        host_event(world, event);
        break;
    case EVENT_ROUTE:
        transport_event(world, event);
        break;
    case EVENT_PEERS:
        host_look(world, event);
        break;
    case EVENT_STOP:
        host_stopping(world, event);
        break;
    case EVENT_EXIT:
        host_exit(world, event);
        break;
    case EVENT_HANGS:
        if (event->number)
            disk_hangs(world, event);
        else
            node_review_held(world, &world->nodes[event->node]);
        break;
    case EVENT_DELIVER:
    case EVENT_INBOX:
    case EVENT_ALARM:
        break;
    }
}

/* The time of an empty queue or of an event after the end is the end itself, if there is one. */
static enum run_end run_out(struct world *world, bool empty)
{
    bool limited = !world->scenario->duration_given;
    if (empty && limited)
        return RUN_NOTHING_LEFT;
    world->now_ns = world->end_ns;
    return limited ? RUN_LIMIT : RUN_DURATION;
}

static enum run_end over(const struct world *world)
{
    if (world->judge.broken)
        return RUN_BROKEN;
    if (world->missed_item > 0)
        return RUN_MISSED_TARGET;
    return world->until_met ? RUN_UNTIL : RUN_LIMIT;
}

static enum run_end finish(struct world *world, enum run_end end)
{
    if (!world->ended)
        world_emit(world, (struct record){.kind = RECORD_END});
    world->ended = true;
    return end;
}

enum run_end world_step(struct world *world)
{
    struct moment moment;
    struct event event;
    if (world->stopped || world->popped >= world->event_limit)
        return finish(world, over(world));
    if (!queue_pop(&world->queue, &moment, &event))
        return finish(world, run_out(world, true));
    if (moment.at_ns > world->end_ns) {
        drop_event(world, &event);
        return finish(world, run_out(world, false));
    }
    must(moment.at_ns >= world->now_ns);
    world->now_ns = moment.at_ns;
    world->popped++;
    if (event.kind != EVENT_INBOX || node_take_up(world, &event, moment))
        happen(world, &event, moment);
    return RUN_GOES_ON;
}

void world_free(struct world *world)
{
    drop_packets(world);
    for (uint32_t id = 1; world->nodes && id <= world->node_room; id++) {
        node_choose_backend(&world->nodes[id], NULL);
        disk_free(&world->nodes[id].disk);
        free(world->nodes[id].inbox);
    }
    world->broker_hooks->close(world);
    calls_free(world);
    plan_free(world);
    net_free(world);
    raft_output_close(&world->output);
    queue_close(&world->queue);
    free(world->clients);
    free(world->nodes);
    free(world);
}

void world_subscribe(struct world *world, const uint8_t *kinds, struct subscription subscription)
{
    must(world->subscription_count < SUBSCRIPTIONS_MAX);
    uint64_t bit = UINT64_C(1) << world->subscription_count;
    world->subscriptions[world->subscription_count++] = subscription;
    for (; kinds && *kinds != RECORD_KINDS; kinds++) {
        uint8_t kind = *kinds;
        uint8_t count = kind < MESSAGE_RECORDS ? RAFT_MSG_KINDS : 1;
        for (uint8_t message = 0; message < count; message++)
            if (count == 1 || !subscription.messages || subscription.messages >> message & 1)
                world->audience[audience_of(kind, message)] |= bit;
    }
}

void world_notify(struct world *world, const struct record *record)
{
    uint64_t left = world->audience[audience_of(record->kind, record->message)];
    for (; left; left &= left - 1) {
        const struct subscription *next = &world->subscriptions[__builtin_ctzll(left)];
        next->observe(next->state, world, record);
    }
}

static bool continues_after(const struct scenario *scenario, const char *rule)
{
    for (uint32_t i = 0; i < scenario->continue_count; i++)
        if (strcmp(scenario->continue_after[i].name, rule) == 0)
            return true;
    return false;
}

/* A rule is recorded once, however often it breaks. */
static bool is_broken(const struct world *world, const char *rule)
{
    for (uint32_t i = 0; i < world->damage_count; i++)
        if (strcmp(world->damage[i].rule, rule) == 0)
            return true;
    return strcmp(world->judge.rule, rule) == 0;
}

void world_break(struct world *world, const char *rule, uint32_t a, uint32_t b, const char *format,
                 ...)
{
    struct judge *judge = &world->judge;
    if (judge->broken && (world->stopped || is_broken(world, rule)))
        return;
    if (judge->broken)
        judge = &world->damage[world->damage_count++];
    *judge = (struct judge){.broken = true, .rule = rule, .at_ns = world->now_ns};
    if (!continues_after(world->scenario, rule) || world->damage_count == DAMAGE_MAX)
        world->stopped = true;
    if (a)
        raft_set_add(&judge->nodes, a);
    if (b)
        raft_set_add(&judge->nodes, b);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(judge->detail, sizeof judge->detail, format, arguments);
    va_end(arguments);
}

const char *world_name(const struct world *world, uint32_t id)
{
    return id ? world->scenario->nodes[id].name : "nobody";
}

void world_alarm(struct world *world, uint64_t at_ns)
{
    queue_push(&world->queue, at_ns, (struct event){.kind = EVENT_ALARM});
}
