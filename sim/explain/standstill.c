#include "sim/explain/standstill.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world/world.h"

static struct node_facts facts_of(const struct standstill *standstill, uint32_t id)
{
    const struct cluster_state *cluster = standstill->run->cluster;
    const struct node_state *node = cluster->nodes[id];
    const struct standstill_node *seen = &standstill->nodes[id];
    if (!node->running)
        return (struct node_facts){.up = false};
    const struct raft_view *view = node->view;
    /* A library need not report its vote. */
    uint32_t cast = seen->vote.term == view->term ? seen->vote.peer : 0;
    return (struct node_facts){.up = true,
                               .runs = node_runs(cluster, id),
                               .has_timer = world_of(cluster)->nodes[id].timed,
                               .timer_ns = world_of(cluster)->nodes[id].wanted.at_ns,
                               .role = view->role,
                               .term = view->term,
                               .last = view->last,
                               .last_term = node_entry(node, view->last).term,
                               .commit = view->commit,
                               .vote = view->vote ? view->vote : cast,
                               .vote_term = seen->vote.term,
                               .leader = view->lead,
                               .heard = seen->heartbeat.peer,
                               .heard_ns = seen->heartbeat.at_ns};
}

static void end_recording(struct standstill *standstill)
{
    const struct cluster_state *cluster = standstill->run->cluster;
    standstill->ended = true;
    standstill->at_ns = cluster->now_ns;
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        standstill->nodes[id].facts = facts_of(standstill, id);
        if (standstill->nodes[id].facts.up)
            standstill->nodes[id].members = *health_members(cluster, id);
    }
}

/* ---- rounds ---- */

static void begin_round(struct standstill *standstill, const struct record *record)
{
    struct standstill_node *node = &standstill->nodes[record->node];
    const struct node_facts facts = facts_of(standstill, record->node);
    size_t count = (size_t)standstill->node_count + 1;
    if (!record->prevote)
        node->vote = (struct record){.peer = record->node, .term = record->term};
    if (record->detail != RAFT_NOTE_CAMPAIGN_PREVOTE_WON) {
        const struct vote_round oldest = node->previous;
        node->previous = node->round;
        node->round = oldest;
        node->timeout_ns[node->timeouts++ % STANDSTILL_CAMPAIGNS] = record->at_ns;
    }
    if (record->node > STANDSTILL_NODES)
        return;
    struct vote_request *requests = node->round.requests;
    node->round =
        (struct vote_round){.begun = true,
                            .prevote = record->prevote,
                            .at_ns = record->at_ns,
                            .term = record->term,
                            .last = facts.last,
                            .last_term = facts.last_term,
                            .requests = requests ? memset(requests, 0, count * sizeof *requests)
                                                 : allocate(count, sizeof *requests)};
}

static bool is_about_prevote(const struct record *record)
{
    return record->message == RAFT_MSG_PREVOTE || record->message == RAFT_MSG_PREVOTE_REPLY;
}

/* Returns NULL unless the message fits the round, and the request has reached that stage. */
static struct vote_request *request_at(const struct vote_round *round, uint32_t voter,
                                       const struct record *record, enum vote_stage stage)
{
    bool fits = round->begun && round->prevote == is_about_prevote(record);
    return fits && round->requests[voter].stage == stage ? &round->requests[voter] : NULL;
}

/* Returns the request whose message the record is about, or NULL. */
static struct vote_request *request_in_flight(const struct standstill_node *candidate,
                                              uint32_t voter, const struct record *record,
                                              enum vote_stage stage)
{
    struct vote_request *request = request_at(&candidate->round, voter, record, stage);
    if (!request || request->message != record->value)
        request = request_at(&candidate->previous, voter, record, stage);
    return request && request->message == record->value ? request : NULL;
}

static void send_request(struct vote_round *round, const struct record *record)
{
    if (!round->begun || round->prevote != is_about_prevote(record))
        return;
    round->repeats += round->requests[record->peer].stage != ASKING_UNSENT;
    round->requests[record->peer] = (struct vote_request){.stage = ASKING_SENT,
                                                          .message = record->value,
                                                          .term = record->term,
                                                          .index = record->index};
}

static void deliver_request(struct standstill *standstill, const struct record *record)
{
    struct vote_request *request =
        request_in_flight(&standstill->nodes[record->peer], record->node, record, ASKING_SENT);
    if (!request)
        return;
    request->stage = ASKING_DELIVERED;
    request->delivered_ns = record->at_ns;
    request->before = request->after = facts_of(standstill, record->node);
    request->is_stranger =
        !members_vote(health_members(standstill->run->cluster, record->node), record->peer);
    standstill->handled = standstill->timed = request;
    standstill->handled_event = standstill->run->cluster->popped;
    standstill->handled_by = record->node;
    standstill->handled_for = record->peer;
    standstill->handled_prevote = is_about_prevote(record);
}

static void finish_handling(struct standstill *standstill)
{
    struct vote_request *request = standstill->handled;
    struct standstill_node *voter = &standstill->nodes[standstill->handled_by];
    request->after = facts_of(standstill, standstill->handled_by);
    if (!standstill->handled_prevote && request->after.term == request->term &&
        request->after.vote == standstill->handled_for)
        voter->vote = (struct record){.peer = standstill->handled_for, .term = request->term};
    standstill->handled = NULL;
}

/* A reply that waited for the disk may answer the previous round. */
static void send_reply(struct standstill *standstill, const struct record *record)
{
    struct standstill_node *candidate = &standstill->nodes[record->peer];
    struct standstill_node *voter = &standstill->nodes[record->node];
    struct vote_request *request =
        request_at(&candidate->round, record->node, record, ASKING_DELIVERED);
    struct vote_request *earlier =
        request_at(&candidate->previous, record->node, record, ASKING_DELIVERED);
    if (!request || (earlier && earlier->term == record->term && request->term != record->term))
        request = earlier;
    if (!record->reject && !is_about_prevote(record) && record->term >= voter->vote.term)
        voter->vote = *record;
    if (!request)
        return;
    request->stage = ASKING_ANSWERED;
    request->message = record->value;
    request->reply_term = record->term;
    request->rejected = record->reject;
}

static void deliver_reply(struct standstill *standstill, const struct record *record)
{
    const struct standstill_node *candidate = &standstill->nodes[record->node];
    const struct vote_round *round = &candidate->round;
    struct vote_request *request =
        request_in_flight(candidate, record->peer, record, ASKING_ANSWERED);
    enum raft_role role = standstill->run->cluster->nodes[record->node]->view->role;
    if (!request)
        return;
    request->stage = ASKING_COMPLETE;
    request->late = request != &round->requests[record->peer] ||
                    (!round->won && role != (round->prevote ? RAFT_PRE_CANDIDATE : RAFT_CANDIDATE));
}

static void observe_vote(struct standstill *standstill, const struct record *record)
{
    bool asks = record->message == RAFT_MSG_VOTE || record->message == RAFT_MSG_PREVOTE;
    if (record->kind == RECORD_SENT && asks) {
        send_request(&standstill->nodes[record->node].round, record);
    } else if (record->kind == RECORD_SENT) {
        send_reply(standstill, record);
    } else if (record->kind == RECORD_DELIVERED) {
        (asks ? deliver_request : deliver_reply)(standstill, record);
    } else {
        struct vote_request *request = request_in_flight(
            &standstill->nodes[asks ? record->node : record->peer],
            asks ? record->peer : record->node, record, asks ? ASKING_SENT : ASKING_ANSWERED);
        if (request) {
            request->lost = true;
            request->loss = record->detail;
        }
    }
}

/* ---- leaders ---- */

static void observe_message(struct standstill *standstill, const struct record *record)
{
    struct standstill_node *node = &standstill->nodes[record->node];
    if (is_about_prevote(record) || record->message == RAFT_MSG_VOTE ||
        record->message == RAFT_MSG_VOTE_REPLY)
        observe_vote(standstill, record);
    else if (record_is_heartbeat(record) && record->kind == RECORD_DELIVERED)
        node->heartbeat = *record;
    else if (record_is_heartbeat(record) && record->kind == RECORD_SENT)
        node->sent_append_ns = record->at_ns;
    else if (record->message == RAFT_MSG_APPEND_REPLY && record->kind == RECORD_SENT)
        node->append_reply = *record;
}

static void observe_serving(struct standstill *standstill, const struct record *record)
{
    standstill->led |= record->node != 0;
    standstill->since_ns = record->at_ns;
    for (uint32_t id = 1; record->node && id <= standstill->node_count; id++) {
        struct standstill_node *node = &standstill->nodes[id];
        node->round.begun = node->previous.begun = false;
        node->timeouts = node->wins = node->postponed = 0;
    }
}

/* A step sets its timer after it has emitted its records, so this must wait for a later event. A
 * timer that was not due by then can only have been moved by the request. */
static void check_timer(struct standstill *standstill)
{
    const struct vote_request *request = standstill->timed;
    const struct node_facts now = facts_of(standstill, standstill->handled_by);
    bool is_refused = standstill->handled_prevote ? request->rejected
                                                  : request->after.vote != standstill->handled_for;
    standstill->nodes[standstill->handled_by].postponed +=
        is_refused && request->before.has_timer && request->before.role != RAFT_LEADER &&
        request->before.timer_ns > standstill->run->cluster->now_ns &&
        now.timer_ns != request->before.timer_ns;
    standstill->timed = NULL;
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct standstill *standstill = state;
    if (standstill->ended)
        return;
    if (standstill->handled)
        finish_handling(standstill);
    if (standstill->timed && cluster->popped != standstill->handled_event)
        check_timer(standstill);
    if (standstill->run->liveness.absent || record->kind == RECORD_END) {
        end_recording(standstill);
        return;
    }
    struct standstill_node *node = &standstill->nodes[record->node];
    if (record->kind < MESSAGE_RECORDS) {
        observe_message(standstill, record);
    } else if (record->kind == RECORD_CAMPAIGN) {
        begin_round(standstill, record);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        node->round.won = true;
        node->wins++;
        node->elected_ns = record->at_ns;
    } else if (record->kind == RECORD_SERVING) {
        observe_serving(standstill, record);
    }
}

void standstill_open(struct standstill *standstill, const struct run *run,
                     const struct cluster_state *cluster)
{
    standstill_close(standstill);
    standstill->run = run;
    standstill->node_count = cluster->node_count;
    standstill->nodes = allocate((size_t)cluster->node_count + 1, sizeof *standstill->nodes);
    cluster_subscribe(cluster,
                      KINDS(RECORD_SENT, RECORD_DELIVERED, RECORD_LOST, RECORD_CAMPAIGN,
                            RECORD_BECAME_LEADER, RECORD_SERVING, RECORD_END),
                      (struct subscription){.observe = observe, .state = standstill});
}

void standstill_close(struct standstill *standstill)
{
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        free(standstill->nodes[id].round.requests);
        free(standstill->nodes[id].previous.requests);
    }
    free(standstill->nodes);
    *standstill = (struct standstill){0};
}
