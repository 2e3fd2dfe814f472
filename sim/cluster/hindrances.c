#include "sim/cluster/hindrances.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/map.h"

enum { BLOCK = 64 };

struct noted {
    uint64_t from_ns, to_ns; /* to_ns is NS_MAX until hindrance_end */
    uint64_t fixed_ns;       /* the length given to hindrance_throughout, or 0 */
    uint32_t fault;          /* 1 + its number, or 0 for hardware */
    uint32_t occurrence;
    uint16_t node, peer;
    uint8_t kind, heartbeats;
    bool awaits_message; /* it ends with the next message that gets through */
};

struct hindrances {
    struct noted *items;
    size_t count, room;
    struct map latest;         /* 1 + the position of the latest item in each place */
    size_t stopped_links;      /* items that still await a message; most messages need no look-up */
    struct packet_load packet; /* valid while `in_packet` */
    bool in_packet;
    bool incomplete;
};

void hindrances_open(struct cluster_state *cluster)
{
    if (!cluster->hindrances)
        cluster->hindrances = allocate(1, sizeof *cluster->hindrances);
    cluster->hindrances->count = cluster->hindrances->stopped_links = 0;
    cluster->hindrances->in_packet = cluster->hindrances->incomplete = false;
    map_clear(&cluster->hindrances->latest);
}

void hindrances_close(struct cluster_state *cluster)
{
    if (!cluster->hindrances)
        return;
    free(cluster->hindrances->items);
    map_close(&cluster->hindrances->latest);
    free(cluster->hindrances);
}

/* ---- noting ---- */

static uint64_t noticeable_by_any_leader_ns(const struct cluster_state *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    return noticeable_hindrance_ns(
        min_u64(cluster->shortest_timeout_ns,
                scenario->elector ? scenario->elector_options.timeout_ns : NS_MAX));
}

static uint32_t fault_key(struct hindrance_place place)
{
    return place.fault ? place.fault->number + 1 : 0;
}

static uint64_t node_key(struct hindrance_place place)
{
    return (uint64_t)place.heartbeats << 40 | (uint64_t)place.kind << 32 | place.node << 16 |
           place.peer;
}

static struct noted *latest_in(const struct cluster_state *cluster, struct hindrance_place place)
{
    const uint64_t *at = map_find(&cluster->hindrances->latest, node_key(place), fault_key(place));
    return at ? &cluster->hindrances->items[*at - 1] : NULL;
}

/* Replaces the latest hindrance of a single node or link if that was too brief to notice. */
static struct noted *note(struct cluster_state *cluster, struct hindrance_place place,
                          uint64_t to_ns)
{
    struct hindrances *hindrances = cluster->hindrances;
    uint64_t *at = map_put(&hindrances->latest, node_key(place), fault_key(place), 0);
    const struct noted *latest = *at ? &hindrances->items[*at - 1] : NULL;
    if (!latest || !place.node ||
        latest->to_ns - latest->from_ns >= noticeable_by_any_leader_ns(cluster)) {
        hindrances->items = make_room(hindrances->items, &hindrances->room, hindrances->count + 1,
                                      sizeof *hindrances->items);
        *at = ++hindrances->count;
    }
    struct noted *noted = &hindrances->items[*at - 1];
    *noted = (struct noted){.from_ns = cluster->now_ns,
                            .to_ns = to_ns,
                            .fault = fault_key(place),
                            .occurrence = place.fault ? (uint32_t)(place.fault->turns / 2) : 0,
                            .node = (uint16_t)place.node,
                            .peer = (uint16_t)place.peer,
                            .kind = (uint8_t)place.kind,
                            .heartbeats = (uint8_t)place.heartbeats};
    return noted;
}

static bool hindrance_lasts(const struct cluster_state *cluster, struct hindrance_place place)
{
    const struct noted *latest = latest_in(cluster, place);
    return latest && latest->to_ns == NS_MAX;
}

void hindrance_begin(struct cluster_state *cluster, struct hindrance_place place)
{
    if (!hindrance_lasts(cluster, place))
        note(cluster, place, NS_MAX);
}

void hindrance_end(struct cluster_state *cluster, struct hindrance_place place)
{
    if (hindrance_lasts(cluster, place))
        latest_in(cluster, place)->to_ns = cluster->now_ns;
}

void hindrance_delay(struct cluster_state *cluster, struct hindrance_place place, uint64_t delay_ns)
{
    if (delay_ns < noticeable_by_any_leader_ns(cluster))
        return;
    const struct noted *latest = latest_in(cluster, place);
    /* A delay within an earlier one that is at least as long tells nothing new. */
    if (!latest || latest->to_ns <= cluster->now_ns || latest->to_ns - latest->from_ns < delay_ns)
        note(cluster, place, min_u64(cluster->now_ns + delay_ns, NS_MAX - 1));
}

/* ---- messages ---- */

uint64_t raft_heartbeat_kinds(const struct node_state *node)
{
    const uint64_t appends = RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(APPEND_REPLY);
    bool uses_appends = node->backend.build ||
                        (node->options.flavor == RAFT_PAPER && !node->options.separate_heartbeats);
    return RAFT_MSG_BIT(HEARTBEAT) | RAFT_MSG_BIT(HEARTBEAT_REPLY) | RAFT_MSG_BIT(METADATA_FETCH) |
           RAFT_MSG_BIT(METADATA_FETCH_REPLY) | (uses_appends ? appends : 0);
}

/* The message kinds that end a silence. */
static const uint64_t signs_of_leader = RAFT_MSGS_OF_LEADER,
                      signs_of_follower = RAFT_MSGS_OF_FOLLOWER;
#define SIGNS_OF_RAFT (signs_of_leader | signs_of_follower)
#define SIGNS_OF_BROKER (RAFT_MSGS_OF_SESSION | RAFT_MSGS_TO_SESSION)

static uint64_t signs_of_life(enum heartbeats heartbeats)
{
    return heartbeats == HEARTBEATS_OF_RAFT ? SIGNS_OF_RAFT : SIGNS_OF_BROKER;
}

void hindrance_packet_begins(struct cluster_state *cluster, struct packet_load load)
{
    cluster->hindrances->packet = load;
    cluster->hindrances->in_packet = true;
}

void hindrance_packet_ends(struct cluster_state *cluster)
{
    cluster->hindrances->in_packet = false;
}

static struct packet_load load_of(const struct cluster_state *cluster,
                                  const struct raft_message *message)
{
    uint64_t kind = UINT64_C(1) << message->kind;
    return cluster->hindrances->in_packet ? cluster->hindrances->packet
                                          : (struct packet_load){kind, kind};
}

static bool is_between_nodes(const struct raft_message *message)
{
    return message->from && message->to &&
           !((RAFT_MSGS_OF_CLIENT | RAFT_MSGS_TO_CLIENT) >> message->kind & 1);
}

static bool share_a_connection(const struct connections *connections, uint64_t kinds,
                               uint64_t others)
{
    uint32_t channels = 0;
    for (; kinds; kinds &= kinds - 1)
        channels |= 1U << connections->channel_of[__builtin_ctzll(kinds)];
    for (; others; others &= others - 1)
        if (channels >> connections->channel_of[__builtin_ctzll(others)] & 1)
            return true;
    return false;
}

/* Returns true if the message is a heartbeat, or if it `blocks` a connection that carries them. */
static bool holds_up_heartbeats(const struct cluster_state *cluster, struct hindrance_place link,
                                const struct raft_message *message, bool blocks)
{
    uint64_t kinds = load_of(cluster, message).awaited_by;
    uint64_t heartbeats = link.heartbeats == HEARTBEATS_OF_RAFT
                              ? raft_heartbeat_kinds(cluster->nodes[link.node])
                              : signs_of_life(link.heartbeats);
    return kinds & heartbeats ||
           (blocks && share_a_connection(&cluster->scenario->connections, kinds, heartbeats));
}

static struct hindrance_place link_of(const struct deed *fault, const struct raft_message *message)
{
    return (struct hindrance_place){fault, HINDRANCE_LINK, message->from, message->to,
                                    HEARTBEATS_OF_RAFT};
}

static enum heartbeats last_heartbeats(const struct cluster_state *cluster)
{
    return cluster->scenario->elector ? HEARTBEATS_OF_BROKER : HEARTBEATS_OF_RAFT;
}

__attribute__((noinline)) static void delay_link(struct cluster_state *cluster,
                                                 const struct deed *fault,
                                                 const struct raft_message *message,
                                                 uint64_t delay_ns)
{
    if (!is_between_nodes(message))
        return;
    const struct scenario *scenario = cluster->scenario;
    size_t at = (size_t)message->from * cluster->stride + message->to;
    /* A late message holds up all of an ordered link. A late acknowledgement slows its connection
     * later, when it may have heartbeats to carry. */
    bool holds_up_all = cluster->hindrances->in_packet
                            ? !cluster->hindrances->packet.awaited_by
                            : scenario->classes[scenario->link_classes[at]].fifo;
    for (struct hindrance_place link = link_of(fault, message);
         link.heartbeats <= last_heartbeats(cluster); link.heartbeats++)
        if (holds_up_all || holds_up_heartbeats(cluster, link, message, cluster->tcp))
            hindrance_delay(cluster, link, delay_ns);
}

void hindrance_message_delayed(struct cluster_state *cluster, const struct deed *fault,
                               const struct raft_message *message, uint64_t delay_ns)
{
    if (delay_ns >= noticeable_by_any_leader_ns(cluster))
        delay_link(cluster, fault, message, delay_ns);
}

/* Returns true if a fault spares this TCP packet, but not the earlier ones that it waits for. */
static bool is_behind_stopped_packet(const struct cluster_state *cluster, const struct deed *fault,
                                     const struct raft_message *message)
{
    return fault && !fault_hits_message_kinds(fault, UINT64_C(1) << message->kind) &&
           fault_hits_message_kinds(fault, load_of(cluster, message).awaited_by);
}

__attribute__((noinline)) static void stop_or_resume_link(struct cluster_state *cluster,
                                                          const struct deed *fault,
                                                          const struct raft_message *message,
                                                          bool stopped)
{
    struct hindrances *hindrances = cluster->hindrances;
    if (!is_between_nodes(message))
        return;
    bool blocks = cluster->tcp && !(fault && action_does(fault->action, EFFECT(DROPS_MESSAGES)));
    for (struct hindrance_place link = link_of(fault, message);
         link.heartbeats <= last_heartbeats(cluster); link.heartbeats++) {
        if (stopped && holds_up_heartbeats(cluster, link, message, blocks) &&
            !hindrance_lasts(cluster, link)) {
            note(cluster, link, NS_MAX)->awaits_message = true;
            hindrances->stopped_links++;
        } else if (!stopped &&
                   load_of(cluster, message).delivers & signs_of_life(link.heartbeats) &&
                   hindrance_lasts(cluster, link) &&
                   !is_behind_stopped_packet(cluster, fault, message)) {
            hindrance_end(cluster, link);
            hindrances->stopped_links--;
        }
    }
}

/* Most messages get through and end no silence, so that case is kept short. */
void hindrance_message_stopped(struct cluster_state *cluster, const struct deed *fault,
                               const struct raft_message *message, bool stopped)
{
    const struct hindrances *hindrances = cluster->hindrances;
    const uint64_t signs = SIGNS_OF_RAFT | SIGNS_OF_BROKER;
    if (stopped ||
        (hindrances->stopped_links > 0 && (hindrances->in_packet || signs >> message->kind & 1)))
        stop_or_resume_link(cluster, fault, message, stopped);
}

/* ---- work, and what is known only by its size ---- */

void hindrance_work(struct cluster_state *cluster, struct hindrance_place place, uint64_t cost_ns)
{
    struct noted *latest = latest_in(cluster, place);
    if (latest && latest->to_ns > cluster->now_ns)
        latest->to_ns = min_u64(latest->to_ns + cost_ns, NS_MAX);
    else
        note(cluster, place, min_u64(cluster->now_ns + cost_ns, NS_MAX));
}

void hindrance_throughout(struct cluster_state *cluster, struct hindrance_place place,
                          uint64_t length_ns)
{
    note(cluster, place, NS_MAX)->fixed_ns = max_u64(length_ns, 1);
}

static bool has_unseen_hardware(const struct cluster_state *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    for (uint32_t from = 1; from <= cluster->node_count; from++)
        for (uint32_t to = 1; to <= cluster->node_count; to++) {
            const struct link_class *class =
                &scenario->classes[scenario->link_classes[(size_t)from * cluster->stride + to]];
            if (from != to &&
                (class->loss || bandwidth_is_limited(cluster, from, to) ||
                 distribution_high(&class->latency) >= noticeable_by_any_leader_ns(cluster)))
                return true;
        }
    return false;
}

void hindrance_on_real_links(struct cluster_state *cluster, const struct deed *fault)
{
    const struct link_effect effect = fault->action->link_effect
                                          ? fault->action->link_effect(fault->params)
                                          : (struct link_effect){0};
    uint64_t least_ns = effect.delay ? distribution_min(effect.delay) : 0;
    uint64_t most_ns = effect.delay ? distribution_high(effect.delay) : 0;
    if (least_ns)
        hindrance_throughout(
            cluster, (struct hindrance_place){.fault = fault, .kind = HINDRANCE_LINK}, least_ns);
    /* A loss of all packets is a cut, which is noted like any other. */
    cluster->hindrances->incomplete |=
        (effect.loss && effect.loss != UINT64_MAX) || effect.blocks_dials ||
        most_ns - least_ns >= noticeable_by_any_leader_ns(cluster) || has_unseen_hardware(cluster);
}

bool hindrances_are_incomplete(const struct cluster_state *cluster)
{
    return cluster->hindrances && cluster->hindrances->incomplete;
}

/* ---- finding ---- */

static uint64_t end_ns(const struct cluster_state *cluster, const struct noted *noted)
{
    return noted->to_ns == NS_MAX && noted->fault ? fault_end_ns(&cluster->deeds[noted->fault - 1])
                                                  : noted->to_ns;
}

static void longest_hindrances_open(const struct cluster_state *cluster,
                                    struct longest_hindrances *longest)
{
    const struct hindrances *hindrances = cluster->hindrances;
    longest->of_node = allocate(cluster->node_count + 1U, sizeof *longest->of_node);
    longest->of_disk = allocate(cluster->node_count + 1U, sizeof *longest->of_disk);
    longest->of_wait = allocate(cluster->node_count + 1U, sizeof *longest->of_wait);
    longest->of_link = allocate(cluster->node_count + 1U, sizeof *longest->of_link);
    longest->flap_ns = allocate(cluster->scenario->item_count + 1U, sizeof *longest->flap_ns);
    longest->spans = allocate(hindrances->count / BLOCK + 1, sizeof *longest->spans);
    for (size_t i = 0; i < hindrances->count; i++) {
        const struct noted *noted = &hindrances->items[i];
        struct timespan *span = &longest->spans[i / BLOCK];
        *span = timespan(min_u64(span->bounded ? span->from_ns : NS_MAX, noted->from_ns),
                         max_u64(span->to_ns, end_ns(cluster, noted)));
    }
}

void longest_hindrances_close(struct longest_hindrances *longest)
{
    free(longest->of_node);
    free(longest->of_disk);
    free(longest->of_wait);
    free(longest->of_link);
    free(longest->flap_ns);
    free(longest->spans);
}

/* `id` is the node that was held up, or the far end of the leader's link. */
static void keep_if_longest(struct longest_hindrances *longest, uint32_t id,
                            const struct hindrance *hindrance)
{
    struct hindrance *const kept[] = {[HINDRANCE_NODE] = &longest->of_node[id],
                                      [HINDRANCE_DISK] = &longest->of_disk[id],
                                      [HINDRANCE_WAIT] = &longest->of_wait[id],
                                      [HINDRANCE_LINK] = &longest->of_link[id],
                                      [HINDRANCE_CLOCK] = &longest->of_clock};
    if (hindrance_is_longer(hindrance, kept[hindrance->kind]))
        *kept[hindrance->kind] = *hindrance;
}

/* Offers a hindrance to each node or link on which its fault was in effect `during`. */
static void keep_where_fault_hit(const struct cluster_state *cluster, uint32_t leader,
                                 struct timespan during, struct hindrance hindrance,
                                 struct longest_hindrances *longest)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        const struct fault_query node = {.during = during, .node = id};
        const struct fault_query link = {.during = during, .from = leader, .to = id, .both = true};
        if (fault_matches(cluster, hindrance.fault,
                          hindrance.kind == HINDRANCE_LINK ? &link : &node))
            keep_if_longest(longest, id, &hindrance);
    }
}

static void consider(const struct cluster_state *cluster, const struct noted *noted,
                     uint32_t leader, struct timespan during, struct longest_hindrances *longest)
{
    const struct deed *fault = noted->fault ? &cluster->deeds[noted->fault - 1] : NULL;
    uint64_t to_ns = end_ns(cluster, noted);
    if (noted->from_ns > during.to_ns || to_ns < during.from_ns ||
        (fault && action_changed(cluster, fault) == CHANGED_NOTHING))
        return;
    /* Otherwise a message that is lost just before a pause or a cut would outlast that fault. */
    if (noted->awaits_message)
        to_ns = min_u64(to_ns, during.to_ns);
    struct hindrance hindrance = {
        .fault = fault,
        .kind = noted->kind,
        .occurrence = noted->occurrence,
        .from_ns = noted->from_ns,
        .repaired_ns =
            fault && fault_end_ns(fault) > fault->began_ns ? fault_end_ns(fault) : NS_MAX,
        .length_ns =
            noted->fixed_ns ? noted->fixed_ns : to_ns - max_u64(noted->from_ns, during.from_ns)};
    if (fault && action_does(fault->action, EFFECT(FLAPS_LINKS))) {
        hindrance.repaired_ns = to_ns;
        hindrance.length_ns = longest->flap_ns[fault->item] += hindrance.length_ns;
    }
    if (fault && !noted->node && action_does(fault->action, EFFECTS_ENDING_PROCESS))
        hindrance.length_ns = NS_MAX;
    if (fault && !noted->node && noted->kind != HINDRANCE_CLOCK)
        keep_where_fault_hit(cluster, leader, during, hindrance, longest);
    else if (noted->kind != HINDRANCE_LINK || noted->peer == leader)
        keep_if_longest(longest, noted->node, &hindrance);
    else if (noted->node == leader)
        keep_if_longest(longest, noted->peer, &hindrance);
}

void find_longest_hindrances(const struct cluster_state *cluster, uint32_t leader,
                             enum heartbeats heartbeats, struct timespan during,
                             struct longest_hindrances *longest)
{
    const struct hindrances *hindrances = cluster->hindrances;
    if (!longest->spans)
        longest_hindrances_open(cluster, longest);
    memset(longest->of_node, 0, (cluster->node_count + 1U) * sizeof *longest->of_node);
    memset(longest->of_disk, 0, (cluster->node_count + 1U) * sizeof *longest->of_disk);
    memset(longest->of_wait, 0, (cluster->node_count + 1U) * sizeof *longest->of_wait);
    memset(longest->of_link, 0, (cluster->node_count + 1U) * sizeof *longest->of_link);
    memset(longest->flap_ns, 0, cluster->scenario->item_count * sizeof *longest->flap_ns);
    longest->of_clock = (struct hindrance){0};
    for (size_t first = 0; first < hindrances->count; first += BLOCK) {
        const struct timespan *span = &longest->spans[first / BLOCK];
        if (span->from_ns > during.to_ns || span->to_ns < during.from_ns)
            continue;
        for (size_t i = first; i < min_u64(first + BLOCK, hindrances->count); i++)
            if (hindrances->items[i].heartbeats == HEARTBEATS_ALL ||
                hindrances->items[i].heartbeats == heartbeats)
                consider(cluster, &hindrances->items[i], leader, during, longest);
    }
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        longest->of_disk[id].length_ns =
            min_u64(longest->of_disk[id].length_ns, longest->of_wait[id].length_ns);
}
