/* What led to each record that is kept: one pass over them, oldest first. */
#include <stdlib.h>

#include "sim/base/map.h"
#include "sim/cluster/faults.h"
#include "sim/observe/timeline/film.h"

/* What a node last heard of its leader, and did since. Positions are 1 + those of shots; 0: none.
 */
struct hearing {
    uint32_t leader;
    uint32_t heard;    /* its last word, or the node's own start */
    uint32_t silenced; /* what kept the next one away */
    uint32_t campaign; /* the node's last since then */
    uint32_t vote;     /* the last that it was granted, */
    uint64_t term;     /* in this term */
    uint32_t down;     /* the node crashed or stands still */
    uint32_t written;  /* its last write */
};

struct pass {
    struct film *film;
    const struct cluster_state *cluster;
    struct hearing *nodes; /* [0 .. node_count] */
    struct map writes, refusals;
    uint32_t *deeds; /* those under way */
    size_t deed_count, deed_room;
};

static bool begins_event(const struct record *record)
{
    return record->kind == RECORD_DELIVERED || record->kind == RECORD_DURABLE ||
           record->kind == RECORD_ACTION_BEGIN || record->kind == RECORD_ACTION_END ||
           record->kind == RECORD_PROPOSED;
}

/* ---- faults ---- */

static void note_deed(struct pass *pass, uint32_t at)
{
    const struct record *record = &pass->film->shots[at - 1].record;
    if (record->kind == RECORD_ACTION_BEGIN) {
        pass->deeds =
            make_room(pass->deeds, &pass->deed_room, pass->deed_count + 1, sizeof *pass->deeds);
        pass->deeds[pass->deed_count++] = at;
        return;
    }
    for (size_t i = 0; i < pass->deed_count; i++)
        if (pass->film->shots[pass->deeds[i] - 1].record.value == record->value) {
            pass->deeds[i] = pass->deeds[--pass->deed_count];
            return;
        }
}

static uint32_t fault_of_link(const struct pass *pass, uint32_t from, uint32_t to, uint64_t at_ns)
{
    const struct fault_query link = {.from = from, .to = to};
    for (size_t i = pass->deed_count; i-- > 0;) {
        uint64_t number = pass->film->shots[pass->deeds[i] - 1].record.value;
        const struct deed *deed = &pass->cluster->deeds[number];
        if (deed_aimed_at(deed, from, to) && at_ns <= fault_end_for_ns(pass->cluster, deed, &link))
            return pass->deeds[i];
    }
    return 0;
}

/* A connection needs both directions. */
static uint32_t fault_of_connection(const struct pass *pass, const struct record *record)
{
    uint32_t there = fault_of_link(pass, record->node, record->peer, record->at_ns);
    return there ? there : fault_of_link(pass, record->peer, record->node, record->at_ns);
}

/* The fault that lost a message: of its link, or of its receiver. */
static uint32_t fault_behind(const struct pass *pass, const struct record *lost)
{
    if (lost->detail == LOSS_DOWN)
        return pass->nodes[lost->peer].down;
    if (lost->detail == LOSS_CHANCE || lost->detail == LOSS_BACKOFF || !lost->node || !lost->peer)
        return 0;
    return lost->detail == LOSS_CONNECTION
               ? fault_of_connection(pass, lost)
               : fault_of_link(pass, lost->node, lost->peer, lost->at_ns);
}

/* ---- leaders that fall silent ---- */

static void silence(struct pass *pass, uint32_t leader, uint32_t at)
{
    for (uint32_t id = 1; id <= pass->cluster->node_count; id++)
        if (pass->nodes[id].leader == leader && !pass->nodes[id].silenced)
            pass->nodes[id].silenced = at;
}

static void note_node(struct pass *pass, uint32_t at)
{
    const struct record *record = &pass->film->shots[at - 1].record;
    struct hearing *node = &pass->nodes[record->node];
    if (record->kind == RECORD_STARTED) {
        *node = (struct hearing){.heard = at};
    } else if (record->kind == RECORD_CRASHED || record->kind == RECORD_PAUSED) {
        node->down = at;
        silence(pass, record->node, at);
    } else if (record->kind == RECORD_CAMPAIGN) {
        node->campaign = at;
    } else if (record->kind == RECORD_DELIVERED && record_is_heartbeat(record)) {
        node->leader = record->peer;
        node->heard = at;
        node->silenced = node->campaign = 0;
    } else if (record->kind == RECORD_LOST && record_is_heartbeat(record)) {
        struct hearing *peer = &pass->nodes[record->peer];
        if (peer->leader == record->node && !peer->silenced)
            peer->silenced = at;
    }
}

/* ---- causes ---- */

/* The records of one event: [first .. end). */
struct event_range {
    uint32_t first, end;
    uint32_t begun;     /* the record that it began with; 0: none */
    uint32_t campaigns; /* that began in it */
};

static struct event_range range_from(const struct film *film, uint32_t first)
{
    struct event_range range = {.first = first, .end = first};
    for (; range.end <= film->count; range.end++) {
        const struct shot *shot = &film->shots[range.end - 1];
        if (shot->event != film->shots[first - 1].event)
            break;
        if (!range.begun && begins_event(&shot->record))
            range.begun = range.end;
        range.campaigns += shot->record.kind == RECORD_CAMPAIGN;
    }
    return range;
}

static void pair(struct pass *pass, uint32_t at)
{
    struct shot *shot = &pass->film->shots[at - 1];
    const struct record *record = &shot->record;
    bool writes = record->kind == RECORD_WRITE || record->kind == RECORD_DURABLE;
    bool begins = record->kind == RECORD_WRITE || record->kind == RECORD_SENT;
    struct map *map = writes ? &pass->writes : &pass->film->sent;
    uint32_t kind = writes ? record->node : record->message;
    if (begins) {
        *map_put(map, record->value, kind, 0) = at;
        return;
    }
    const uint64_t *begun = map_find(map, record->value, kind);
    shot->cause = begun ? (uint32_t)*begun : 0;
}

/* A candidate counts its votes: each stands with those before it. */
static void count_vote(struct pass *pass, uint32_t at)
{
    struct shot *shot = &pass->film->shots[at - 1];
    struct hearing *node = &pass->nodes[shot->record.node];
    if (shot->record.message != RAFT_MSG_VOTE_REPLY || shot->record.reject)
        return;
    shot->besides = node->term == shot->record.term ? node->vote : 0;
    node->vote = at;
    node->term = shot->record.term;
}

/* Why a voter refuses is noted in the step; the answer may wait for its disk. */
static void note_refusal(struct pass *pass, uint32_t at)
{
    struct shot *shot = &pass->film->shots[at - 1];
    const struct record *record = &shot->record;
    if (record->kind == RECORD_REFUSED)
        *map_put(&pass->refusals, record->node, record->peer, 0) = at;
    if (record->kind != RECORD_SENT || !record->reject ||
        (record->message != RAFT_MSG_VOTE_REPLY && record->message != RAFT_MSG_PREVOTE_REPLY))
        return;
    const uint64_t *refusal = map_find(&pass->refusals, record->node, record->peer);
    shot->besides = refusal ? (uint32_t)*refusal : 0;
}

static void campaign_cause(struct pass *pass, struct shot *shot)
{
    const struct hearing *node = &pass->nodes[shot->record.node];
    shot->cause = node->campaign ? node->campaign : node->silenced ? node->silenced : node->heard;
    shot->besides = node->campaign ? node->silenced : 0;
}

/* The event's first record, unless the node campaigned in it: then all it does is for that. */
static uint32_t cause_within(const struct film *film, const struct event_range *event, uint32_t at)
{
    const struct record *record = &film->shots[at - 1].record;
    uint32_t campaigns = record->kind == RECORD_CAMPAIGN ? 0 : event->campaigns;
    for (uint32_t i = event->first; campaigns && i < event->end; i++) {
        if (film->shots[i - 1].record.kind != RECORD_CAMPAIGN)
            continue;
        if (film->shots[i - 1].record.node == record->node)
            return i;
        campaigns--;
    }
    return event->begun == at ? 0 : event->begun;
}

static void find_cause(struct pass *pass, const struct event_range *event, uint32_t at)
{
    struct shot *shot = &pass->film->shots[at - 1];
    enum record_kind kind = shot->record.kind;
    shot->cause = shot->besides = 0;
    if (kind == RECORD_DELIVERED || kind == RECORD_LOST || kind == RECORD_DURABLE) {
        pair(pass, at);
        if (kind == RECORD_DELIVERED)
            count_vote(pass, at);
        else if (kind == RECORD_LOST)
            shot->besides = fault_behind(pass, &shot->record);
    } else if (kind == RECORD_STALLED || kind == RECORD_DISCONNECTED) {
        shot->cause = fault_of_connection(pass, &shot->record);
    } else if (kind == RECORD_ACTION_BEGIN || kind == RECORD_ACTION_END) {
        note_deed(pass, at);
    } else {
        if (kind == RECORD_SENT || kind == RECORD_WRITE)
            pair(pass, at);
        shot->cause = cause_within(pass->film, event, at);
        note_refusal(pass, at);
        if (!shot->cause && kind == RECORD_CAMPAIGN)
            campaign_cause(pass, shot);
        if (!shot->cause && kind == RECORD_PAUSED)
            shot->cause = pass->nodes[shot->record.node].written;
        if (kind == RECORD_WRITE)
            pass->nodes[shot->record.node].written = at;
    }
    if (shot->record.node)
        note_node(pass, at);
}

void film_causes(struct film *film)
{
    struct pass pass = {.film = film, .cluster = film->run->cluster};
    pass.nodes = allocate(pass.cluster->node_count + 1, sizeof *pass.nodes);
    map_clear(&film->sent);
    for (uint32_t first = 1; first <= film->count;) {
        struct event_range event = range_from(film, first);
        for (uint32_t at = first; at < event.end; at++)
            find_cause(&pass, &event, at);
        first = event.end;
    }
    map_close(&pass.writes);
    map_close(&pass.refusals);
    free(pass.nodes);
    free(pass.deeds);
}
