#include "sim/explain/waits.h"

#include <stdlib.h>

#include "sim/base/sorted.h"
#include "sim/cluster/world/transport.h"

static uint64_t link_key(uint32_t from, uint32_t to)
{
    return (uint64_t)from << 32 | to;
}

/* ---- watching ---- */

static bool are_both_endpoints_running(const struct cluster_state *cluster,
                                       const struct record *record)
{
    return record->node && record->peer && cluster->nodes[record->node]->running &&
           cluster->nodes[record->peer]->running;
}

/* Builds a message_wait from a RECORD_STALLED trace event, and looks up why the message's
 * connection was down. A message uses a channel (a group of connections), and falls back to the
 * next channel while a streaming channel is down. If several of these channels failed, the last
 * channel's failure is used. */
static struct message_wait find_cause_of_stalled_message(const struct waits *waits,
                                                         const struct cluster_state *cluster,
                                                         struct record stall)
{
    const struct connections *connections = &cluster->scenario->connections;
    bool reply = connections->replies >> stall.message & 1;
    struct message_wait wait = {.stall = stall};
    for (uint32_t i = connections->channel_of[stall.message];; i++) {
        const struct channel_rule *rule = &connections->channels[i];
        uint32_t dialer = rule->receiver_dials == reply ? stall.node : stall.peer;
        uint32_t dialed = dialer == stall.node ? stall.peer : stall.node;
        const uint64_t *found = map_find(&waits->failures, link_key(dialer, dialed), i);
        enum disconnect failure = found ? (enum disconnect)found[0] : DISCONNECT_NONE;
        if (failure || !wait.failure || stall.detail == STALL_DIAL) {
            wait.failure = failure;
            wait.dialer = dialer;
        }
        if (rule->mode != CHANNEL_STREAM)
            return wait;
    }
}

/* Returns the list of delays for this message's sender, receiver and kind. Creates the list if it
 * does not exist. */
static struct wait_list *get_or_create_delay_list(struct waits *waits, const struct record *record)
{
    uint64_t at = *map_put(&waits->list_of, link_key(record->node, record->peer), record->message,
                           waits->list_count);
    if (at == waits->list_count) {
        waits->lists = make_room(waits->lists, &waits->list_room, at + 1, sizeof *waits->lists);
        waits->lists[waits->list_count++] = (struct wait_list){0};
    }
    return &waits->lists[at];
}

/* Stores a message delay, replacing an earlier observation of the same message. If several delayed
 * messages arrive or are lost at the same instant, only the first is stored. */
static void store_message_delay(struct waits *waits, struct message_wait wait)
{
    struct wait_list *list = get_or_create_delay_list(waits, &wait.stall);
    struct message_wait *last = list->count ? &list->items[list->count - 1] : NULL;
    list->longest_ns = max_u64(list->longest_ns, wait.stall.value);
    if (last && last->end == WAIT_OPEN && wait_sent_ns(last) == wait_sent_ns(&wait)) {
        *last = wait;
    } else if (last && last->end != WAIT_OPEN && last->stall.at_ns == wait.stall.at_ns &&
               last->stall.value >= wait.stall.value) {
        /* this is the same message: its RECORD_LOST follows its RECORD_STALLED */
        if (wait.end == WAIT_LOST)
            last->end = WAIT_LOST;
    } else {
        list->items = make_room(list->items, &list->room, list->count + 1, sizeof *list->items);
        list->items[list->count++] = wait;
    }
}

bool find_current_delay(const struct waits *waits, const struct cluster_state *cluster,
                        const uint32_t link[2], uint64_t kinds, struct message_wait *wait)
{
    const struct packet *oldest =
        transport_oldest_undelivered(world_of(cluster), link[0], link[1], kinds);
    if (!oldest || oldest->stall.reason == STALL_NONE ||
        cluster->now_ns - oldest->sent_ns < cluster->shortest_timeout_ns / 10)
        return false;
    *wait = find_cause_of_stalled_message(waits, cluster, stall_record(world_of(cluster), oldest));
    return are_both_endpoints_running(cluster, &wait->stall);
}

/* Stores the messages that are currently delayed on a link. Polling is needed because a message
 * that outlasts the run, its sender or its receiver produces no trace event. */
static void store_delays_on_link(struct waits *waits, const struct cluster_state *cluster,
                                 uint32_t from, uint32_t to)
{
    const uint32_t link[] = {from, to};
    struct message_wait wait;
    if (from == to || !transport_oldest_undelivered(world_of(cluster), from, to, UINT64_MAX))
        return;
    for (uint32_t kind = 0; kind < RAFT_MSG_KINDS; kind++)
        if (find_current_delay(waits, cluster, link, UINT64_C(1) << kind, &wait))
            store_message_delay(waits, wait);
}

static void store_delays_on_links_of(struct waits *waits, const struct cluster_state *cluster,
                                     uint32_t node)
{
    for (uint32_t other = 1; other <= cluster->node_count; other++) {
        store_delays_on_link(waits, cluster, node, other);
        store_delays_on_link(waits, cluster, other, node);
    }
}

/* Stores whether and why a connection is down. For a disconnect between running nodes, also stores
 * the event and the messages that are delayed between them. */
static void observe_connection(struct waits *waits, const struct cluster_state *cluster,
                               const struct record *record)
{
    *map_put(&waits->failures, link_key(record->node, record->peer), record->index, 0) =
        record->detail;
    if (record->kind == RECORD_CONNECTED || !are_both_endpoints_running(cluster, record))
        return;
    record_list_add(&waits->disconnects, record);
    store_delays_on_link(waits, cluster, record->node, record->peer);
    store_delays_on_link(waits, cluster, record->peer, record->node);
}

/* Stores a message between running nodes that arrived late, or was lost to a broken connection or a
 * cut link. Ignores other losses. */
static void store_stalled_or_lost_message(struct waits *waits, const struct cluster_state *cluster,
                                          const struct record *record)
{
    bool lost = record->kind == RECORD_LOST;
    struct record stall = *record;
    if (!are_both_endpoints_running(cluster, record) ||
        (lost && record->detail != LOSS_CONNECTION && record->detail != LOSS_CUT))
        return;
    if (lost) {
        stall.kind = RECORD_STALLED;
        stall.detail = STALL_NONE;
        stall.index = stall.value = 0;
    }
    struct message_wait wait = find_cause_of_stalled_message(waits, cluster, stall);
    wait.end = lost ? WAIT_LOST : WAIT_ARRIVED;
    store_message_delay(waits, wait);
}

/* Stores the stalled message, lost message or connection change that the event reports. For other
 * events, stores the current delays on the links of the event's node, or on all links at the
 * end. */
static void dispatch_transport_event(void *state, const struct cluster_state *cluster,
                                     const struct record *record)
{
    struct waits *waits = state;
    if (record->kind == RECORD_STALLED || record->kind == RECORD_LOST)
        store_stalled_or_lost_message(waits, cluster, record);
    else if (record->kind == RECORD_DISCONNECTED || record->kind == RECORD_CONNECTED)
        observe_connection(waits, cluster, record);
    else if (record->kind == RECORD_END)
        for (uint32_t node = 1; node <= cluster->node_count; node++)
            store_delays_on_links_of(waits, cluster, node);
    else
        store_delays_on_links_of(waits, cluster, record->node);
}

void waits_open(struct waits *waits, const struct cluster_state *cluster)
{
    if (cluster->scenario->tcp)
        cluster_subscribe(
            cluster,
            KINDS(RECORD_STALLED, RECORD_LOST, RECORD_DISCONNECTED, RECORD_CONNECTED,
                  RECORD_CAMPAIGN, RECORD_STEPPED_DOWN, RECORD_BROKER_FENCED, RECORD_END),
            (struct subscription){.observe = dispatch_transport_event, .state = waits});
}

void waits_close(struct waits *waits)
{
    for (size_t i = 0; i < waits->list_count; i++)
        free(waits->lists[i].items);
    free(waits->lists);
    free(waits->disconnects.items);
    map_close(&waits->list_of);
    map_close(&waits->failures);
}

/* ---- queries ---- */

/* Returns how much of the message's delay lies between messages->from_ns and messages->to_ns. */
static uint64_t overlap_ns(const struct message_wait *wait, const struct message_filter *messages)
{
    return min_u64(wait->stall.at_ns, messages->to_ns) -
           max_u64(wait_sent_ns(wait), messages->from_ns);
}

/* Returns true if the delay `wait` covers more of the period from messages->from_ns to
 * messages->to_ns than `best` does. In a tie, the longer delay wins, and then a delay with a known
 * connection failure. A message that arrived never wins if its delay covers less than a fifth of
 * the period. */
static bool is_better_explanation(const struct message_wait *wait, const struct message_wait *best,
                                  const struct message_filter *messages)
{
    enum { PART = 5 };
    uint64_t ns = overlap_ns(wait, messages);
    if (wait->end == WAIT_ARRIVED && ns < (messages->to_ns - messages->from_ns) / PART)
        return false;
    if (!best || ns != overlap_ns(best, messages))
        return !best || ns > overlap_ns(best, messages);
    if (wait->stall.value == best->stall.value)
        return wait->failure && !best->failure;
    return wait->stall.value > best->stall.value;
}

/* Returns the delay in `list` that covers the largest share of the period from messages->from_ns to
 * messages->to_ns. Returns `best`, the best delay found so far, if no delay in `list` beats it. */
static const struct message_wait *
delay_overlapping_period_longest(const struct wait_list *list,
                                 const struct message_filter *messages,
                                 const struct message_wait *best)
{
    size_t first = COUNT_UP_TO(list->items, list->count, stall.at_ns, messages->from_ns);
    for (size_t i = first; i < list->count; i++) {
        const struct message_wait *wait = &list->items[i];
        if (wait->stall.at_ns > messages->to_ns + list->longest_ns)
            break;
        if (wait_sent_ns(wait) < messages->to_ns && is_better_explanation(wait, best, messages))
            best = wait;
    }
    return best;
}

const struct message_wait *find_worst_message_delay(const struct waits *waits,
                                                    struct message_filter messages)
{
    const struct message_wait *best = NULL;
    if (!waits->list_count || messages.from_ns >= messages.to_ns)
        return NULL;
    for (uint32_t kind = 0; kind < RAFT_MSG_KINDS; kind++) {
        bool there = messages.there >> kind & 1;
        if (!there && !(messages.back >> kind & 1))
            continue;
        uint64_t link =
            there ? link_key(messages.node, messages.peer) : link_key(messages.peer, messages.node);
        const uint64_t *at = map_find(&waits->list_of, link, kind);
        if (at)
            best = delay_overlapping_period_longest(&waits->lists[*at], &messages, best);
    }
    return best;
}
