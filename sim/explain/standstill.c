#include "sim/explain/standstill.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world/world.h"

#define VOTE_MESSAGES                                                                              \
    (UINT64_C(1) << RAFT_MSG_VOTE | UINT64_C(1) << RAFT_MSG_VOTE_REPLY |                           \
     UINT64_C(1) << RAFT_MSG_PREVOTE | UINT64_C(1) << RAFT_MSG_PREVOTE_REPLY)

static bool is_request(uint8_t kind)
{
    return kind == RAFT_MSG_VOTE || kind == RAFT_MSG_PREVOTE;
}

static bool is_about_prevote(uint8_t kind)
{
    return kind == RAFT_MSG_PREVOTE || kind == RAFT_MSG_PREVOTE_REPLY;
}

static bool is_from_leader(const struct raft_message *message)
{
    return record_is_heartbeat(
        &(struct record){.message = message->kind, .reject = message->reject});
}

/* ---- the state of a node ---- */

static uint64_t durable_ticket(const struct standstill *standstill, uint32_t id)
{
    const struct disk *disk = &standstill->run->cluster->nodes[id]->disk;
    /* A paused node has not been told of its latest writes, and a lying disk has not made them. */
    return max_u64(disk->durable.ticket, disk->durable_ticket);
}

static bool is_writing(const struct standstill *standstill, uint32_t id)
{
    return standstill->nodes[id].ticket > standstill->run->cluster->nodes[id]->disk.durable_ticket;
}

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
                               .durable = durable_ticket(standstill, id),
                               .sync_ns =
                                   node->disk.batch ? cluster->now_ns - node->disk.began_ns : 0};
}

/* A node's own members may be out of date, or not committed yet, so either quorum counts. */
static bool reaches_quorum(const struct cluster_state *cluster, uint32_t id)
{
    struct raft_set reached = {{0}};
    for (uint32_t peer = 1; peer <= cluster->node_count; peer++)
        if (node_runs(cluster, peer) && linked_both_ways(cluster, id, peer))
            raft_set_add(&reached, peer);
    return node_runs(cluster, id) && (members_quorum(health_members(cluster, id), &reached) ||
                                      members_quorum(&cluster->members, &reached));
}

static void end_recording(struct standstill *standstill)
{
    const struct cluster_state *cluster = standstill->run->cluster;
    standstill->ended = true;
    standstill->at_ns = cluster->now_ns;
    standstill->quiet_ns = min_u64(standstill->run->liveness.quiet_since_ns, cluster->now_ns);
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        struct standstill_node *node = &standstill->nodes[id];
        node->facts = facts_of(standstill, id);
        node->reaches_quorum = reaches_quorum(cluster, id);
        if (node->facts.up)
            node->members = *health_members(cluster, id);
    }
}

/* ---- rounds ---- */

static void begin_round(struct standstill *standstill, const struct record *record)
{
    struct standstill_node *node = &standstill->nodes[record->node];
    const struct node_facts facts = facts_of(standstill, record->node);
    size_t count = (size_t)standstill->node_count + 1;
    node->has_reason_to_restart = true;
    if (!record->prevote)
        node->vote = (struct record){.peer = record->node, .term = record->term};
    if (record->detail != RAFT_NOTE_CAMPAIGN_PREVOTE_WON) {
        const struct vote_round oldest = node->previous;
        node->previous = node->round;
        node->round = oldest;
        node->timeout_ns[node->timeouts++ % STANDSTILL_CAMPAIGNS] = record->at_ns;
    }
    standstill->delivered = NULL; /* its round may have been replaced */
    if (record->node > STANDSTILL_NODES)
        return;
    struct vote_request *requests = node->round.requests;
    node->round =
        (struct vote_round){.begun = true,
                            .prevote = record->prevote,
                            .number = ++standstill->rounds,
                            .at_ns = record->at_ns,
                            .term = record->term,
                            .last = facts.last,
                            .last_term = facts.last_term,
                            .members = *health_members(standstill->run->cluster, record->node),
                            .requests = requests ? memset(requests, 0, count * sizeof *requests)
                                                 : allocate(count, sizeof *requests)};
}

/* Returns the round with that number, or NULL unless it is one of the candidate's last two. */
static struct vote_round *find_round(struct standstill_node *candidate, uint64_t number)
{
    struct vote_round *round =
        candidate->round.number == number ? &candidate->round : &candidate->previous;
    return round->begun && round->number == number ? round : NULL;
}

/* Returns true if the round has messages of this kind, and its request has reached that stage. */
static bool is_at_stage(const struct vote_round *round, uint32_t voter, uint8_t kind,
                        enum vote_stage stage)
{
    return round->begun && round->prevote == is_about_prevote(kind) &&
           round->requests[voter].stage == stage;
}

/* Returns the round of the message that the record is about, or NULL. */
static struct vote_round *round_in_flight(struct standstill_node *candidate, uint32_t voter,
                                          const struct record *record)
{
    enum vote_stage stage = is_request(record->message) ? ASKING_SENT : ASKING_ANSWERED;
    struct vote_round *rounds[] = {&candidate->round, &candidate->previous};
    for (size_t i = 0; i < countof(rounds); i++)
        if (is_at_stage(rounds[i], voter, record->message, stage) &&
            rounds[i]->requests[voter].message == record->value)
            return rounds[i];
    return NULL;
}

/* ---- messages that have not left ---- */

static void hold(struct standstill *standstill, const struct raft_message *message,
                 const struct vote_round *round)
{
    struct standstill_node *node = &standstill->nodes[message->from];
    if (node->held_first > node->held_end / 2) {
        node->held_end -= node->held_first;
        memmove(node->held, node->held + node->held_first, node->held_end * sizeof *node->held);
        node->held_first = 0;
    }
    node->held = make_room(node->held, &node->held_room, node->held_end + 1, sizeof *node->held);
    node->held[node->held_end++] = (struct step_message){*message, standstill->run->cluster->now_ns,
                                                         round ? round->number : 0};
}

/* Removes and returns the message that leaves, or {0}. Equal messages leave in their order. */
static struct step_message release(struct standstill_node *node, const struct record *record)
{
    for (size_t i = node->held_first; i < node->held_end; i++) {
        const struct step_message held = node->held[i];
        const struct raft_message *label = &held.label;
        if (label->kind != record->message || label->to != record->peer ||
            label->term != record->term || label->index != record->index ||
            label->reject != record->reject)
            continue;
        struct step_message *first = &node->held[node->held_first];
        memmove(first + 1, first, (i - node->held_first++) * sizeof *first);
        return held;
    }
    return (struct step_message){0};
}

/* Once a voter has no write pending, its disk excuses no missing reply. A crash still does. */
static void end_writing(struct standstill *standstill, uint32_t voter, bool crashed)
{
    for (uint32_t id = 1; id <= min_u64(standstill->node_count, STANDSTILL_NODES); id++) {
        struct vote_round *rounds[] = {&standstill->nodes[id].round,
                                       &standstill->nodes[id].previous};
        for (size_t i = 0; i < countof(rounds); i++) {
            struct vote_request *request = rounds[i]->begun ? &rounds[i]->requests[voter] : NULL;
            if (!request || request->stage != ASKING_DELIVERED)
                continue;
            request->crashed |= crashed && request->is_writing;
            request->is_writing = false;
        }
    }
}

/* Notes the loss of what a crashed node had not sent, as a candidate and as a voter. */
static void drop_held(struct standstill *standstill, uint32_t id)
{
    struct standstill_node *node = &standstill->nodes[id];
    for (size_t i = node->held_first; i < node->held_end; i++) {
        const struct raft_message *label = &node->held[i].label;
        bool asks = is_request(label->kind);
        struct vote_round *round =
            find_round(&standstill->nodes[asks ? id : label->to], node->held[i].round);
        struct vote_request *request = round ? &round->requests[asks ? label->to : id] : NULL;
        if (request && request->stage == (asks ? ASKING_HELD : ASKING_REPLY_HELD))
            request->crashed = true;
    }
    end_writing(standstill, id, true);
    node->round.crashed = true;
    node->held_first = node->held_end = 0;
    node->append = node->append_reply = (struct step_message){0};
    node->heartbeat = (struct record){0};
    node->followed = 0;
}

/* ---- steps ---- */

/* One step of a node, after its changes of state and before its output is carried out. */
struct step {
    uint32_t id;
    const struct raft_input *input;
    const struct raft_output *output;
    const struct raft_message *received; /* or NULL */
    struct vote_round *round;            /* to which that message belongs, or NULL */
};

/* A library that waits for its disk itself asks for votes once the write is done, and may
 * have begun another round by then. */
static struct vote_round *round_of_request(struct standstill_node *node, const struct step *step,
                                           const struct raft_message *request)
{
    struct vote_round *round = &node->round;
    if (step->input->kind == RAFT_PERSISTED && request->kind == RAFT_MSG_VOTE &&
        request->term != round->term && step->input->write->term < round->term)
        round = node->previous.term == step->input->write->term ? &node->previous : NULL;
    bool fits = round && round->begun && round->prevote == is_about_prevote(request->kind);
    return fits ? round : NULL;
}

static void produce_request(struct standstill *standstill, const struct step *step,
                            const struct raft_message *message)
{
    struct vote_round *round = round_of_request(&standstill->nodes[step->id], step, message);
    hold(standstill, message, round);
    if (!round)
        return;
    round->repeats += round->requests[message->to].stage != ASKING_UNSENT;
    round->requests[message->to] = (struct vote_request){.stage = ASKING_HELD,
                                                         .wait = message->wait,
                                                         .term = message->term,
                                                         .index = message->index};
}

/* Most replies are produced by the step that receives the request. A later one answers the oldest
 * open request whose term fits. Failing that it has a wrong term, unless the library may have held
 * it for its disk since an earlier round. */
static struct vote_round *round_of_reply(struct standstill_node *candidate, const struct step *step,
                                         const struct raft_message *reply)
{
    const struct raft_message *received = step->received;
    struct vote_round *rounds[] = {&candidate->previous, &candidate->round}, *latest = NULL;
    if (received && received->from == reply->to && is_request(received->kind) &&
        is_about_prevote(received->kind) == is_about_prevote(reply->kind))
        return step->round;
    for (size_t i = 0; i < countof(rounds); i++) {
        if (!is_at_stage(rounds[i], step->id, reply->kind, ASKING_DELIVERED))
            continue;
        const struct vote_request *request = &rounds[i]->requests[step->id];
        if (reply->term == request->term || (reply->reject && reply->term == request->after.term))
            return rounds[i];
        latest = request->was_writing ? NULL : rounds[i];
    }
    return latest;
}

static void produce_reply(struct standstill *standstill, const struct step *step,
                          const struct raft_message *reply)
{
    struct standstill_node *voter = &standstill->nodes[step->id];
    struct vote_round *round = round_of_reply(&standstill->nodes[reply->to], step, reply);
    hold(standstill, reply, round);
    if (!reply->reject && reply->kind == RAFT_MSG_VOTE_REPLY && reply->term >= voter->vote.term) {
        voter->vote = (struct record){.peer = reply->to, .term = reply->term};
        voter->has_reason_to_restart = true;
    }
    if (!round)
        return;
    struct vote_request *request = &round->requests[step->id];
    request->stage = ASKING_REPLY_HELD;
    request->crashed = false;
    request->wait = reply->wait;
    request->reply_term = reply->term;
    request->rejected = reply->reject;
}

static void produce(struct standstill *standstill, const struct step *step,
                    const struct raft_message *message)
{
    struct standstill_node *node = &standstill->nodes[step->id];
    uint64_t now_ns = standstill->run->cluster->now_ns;
    if (is_request(message->kind))
        produce_request(standstill, step, message);
    else if (VOTE_MESSAGES >> message->kind & 1)
        produce_reply(standstill, step, message);
    else if (is_from_leader(message))
        node->append = (struct step_message){.label = *message, .at_ns = now_ns};
    else if (message->kind == RAFT_MSG_APPEND_REPLY)
        node->append_reply = (struct step_message){.label = *message, .at_ns = now_ns};
}

static void handle_request(struct standstill *standstill, const struct step *step)
{
    struct standstill_node *voter = &standstill->nodes[step->id];
    const struct raft_view *view = standstill->run->cluster->nodes[step->id]->view;
    const struct raft_message *asked = step->received;
    bool is_vote = asked->kind == RAFT_MSG_VOTE;
    if (is_vote && view->term == asked->term && view->vote == asked->from)
        voter->vote = (struct record){.peer = asked->from, .term = asked->term};
    if (!step->round)
        return;
    struct vote_request *request = &step->round->requests[step->id];
    request->after = facts_of(standstill, step->id);
    request->is_writing = is_writing(standstill, step->id);
    request->leader_silent_ns = voter->followed == request->before.leader
                                    ? step->input->now_ns - voter->followed_own_ns
                                    : NS_MAX;
    /* A timer that was not due can only have been moved by the request. */
    bool is_refused = is_vote ? request->after.vote != asked->from : request->rejected;
    voter->postponed += is_refused && request->before.has_timer &&
                        request->before.role != RAFT_LEADER &&
                        request->before.timer_ns > standstill->run->cluster->now_ns &&
                        step->output->deadline_ns != voter->deadline_own_ns;
}

static void handle_append_reply(struct standstill *standstill, const struct step *step)
{
    const struct raft_view *view = standstill->run->cluster->nodes[step->id]->view;
    const struct raft_message *reply = step->received;
    struct record *highest = &standstill->nodes[reply->from].acknowledged;
    if (!reply->reject && view->role == RAFT_LEADER && reply->term == view->term &&
        (reply->term > highest->term ||
         (reply->term == highest->term && reply->index > highest->index)))
        *highest = (struct record){.peer = step->id, .term = reply->term, .index = reply->index};
}

static void handle_message(struct standstill *standstill, const struct step *step)
{
    struct standstill_node *node = &standstill->nodes[step->id];
    const struct cluster_state *cluster = standstill->run->cluster;
    const struct raft_view *view = cluster->nodes[step->id]->view;
    const struct raft_message *message = step->received;
    if (is_request(message->kind)) {
        handle_request(standstill, step);
    } else if (step->round) {
        step->round->requests[message->from].stays_behind = view->term < message->term;
    } else if (message->kind == RAFT_MSG_APPEND_REPLY) {
        handle_append_reply(standstill, step);
    } else if (is_from_leader(message)) {
        node->heartbeat =
            (struct record){.at_ns = cluster->now_ns, .term = message->term, .peer = message->from};
        if (view->lead != message->from)
            return;
        node->followed = message->from;
        node->followed_own_ns = step->input->now_ns;
        node->has_reason_to_restart = true;
    }
}

static void note_timer(struct standstill *standstill, const struct step *step)
{
    struct standstill_node *node = &standstill->nodes[step->id];
    bool leads = standstill->run->cluster->nodes[step->id]->view->role == RAFT_LEADER;
    if (node->has_reason_to_restart || leads || step->input->kind == RAFT_START) {
        node->restart_ns = standstill->run->cluster->now_ns;
        node->restart_own_ns = step->input->now_ns;
    }
    node->has_reason_to_restart = leads; /* its next step may end its leadership */
    node->deadline_own_ns = step->output->deadline_ns;
}

/* A sole voter can campaign, win and resign within one step, so that no change of role shows it. */
static void note_brief_campaign(struct standstill *standstill, const struct step *step)
{
    const struct cluster_state *cluster = standstill->run->cluster;
    const struct raft_view *view = cluster->nodes[step->id]->view;
    struct standstill_node *node = &standstill->nodes[step->id];
    if (step->input->kind != RAFT_START && view->term > node->term && view->vote == step->id &&
        view->term > node->vote.term)
        begin_round(
            standstill,
            &(struct record){.node = step->id, .term = view->term, .at_ns = cluster->now_ns});
    node->term = view->term;
}

static void observe_step(void *state, uint32_t id, const struct raft_input *input,
                         const struct raft_output *output)
{
    struct standstill *standstill = state;
    struct standstill_node *node = &standstill->nodes[id];
    const struct raft_message *received = input->kind == RAFT_RECEIVE ? input->message : NULL;
    const struct step step = {id, input, output, received, received ? standstill->delivered : NULL};
    if (standstill->ended)
        return;
    standstill->delivered = NULL;
    if (output->has_write)
        node->ticket = output->write.ticket;
    for (uint32_t i = 0; i < output->message_count; i++)
        produce(standstill, &step, &output->messages[i]);
    if (received)
        handle_message(standstill, &step);
    note_brief_campaign(standstill, &step);
    if (!is_writing(standstill, id)) {
        node->round.stored |= !node->round.crashed;
        end_writing(standstill, id, false);
    }
    note_timer(standstill, &step);
    if (standstill->run->liveness.absent)
        end_recording(standstill);
}

/* ---- records ---- */

static void send_message(struct standstill *standstill, const struct record *record)
{
    struct standstill_node *sender = &standstill->nodes[record->node];
    const struct step_message held = release(sender, record);
    bool asks = is_request(record->message);
    struct vote_round *round =
        find_round(&standstill->nodes[asks ? record->node : record->peer], held.round);
    struct vote_request *request =
        round ? &round->requests[asks ? record->peer : record->node] : NULL;
    standstill->last_message = record->value;
    if (!request || request->stage != (asks ? ASKING_HELD : ASKING_REPLY_HELD))
        return;
    uint64_t disk_ns = sender->durable_ns > held.at_ns ? sender->durable_ns - held.at_ns : 0;
    request->stage = asks ? ASKING_SENT : ASKING_ANSWERED;
    request->message = record->value;
    if (asks)
        round->disk_ns = max_u64(round->disk_ns, disk_ns);
    else
        request->reply_disk_ns = disk_ns;
}

static void lose_message(struct standstill *standstill, const struct record *record)
{
    bool asks = is_request(record->message);
    uint32_t voter = asks ? record->peer : record->node;
    if (record->value > standstill->last_message) /* the sender's host discarded it */
        send_message(standstill, record);
    struct vote_round *round =
        round_in_flight(&standstill->nodes[asks ? record->node : record->peer], voter, record);
    if (!round)
        return;
    round->requests[voter].lost = true;
    round->requests[voter].loss = record->detail;
}

static void deliver_request(struct standstill *standstill, const struct record *record)
{
    struct vote_round *round =
        round_in_flight(&standstill->nodes[record->peer], record->node, record);
    standstill->delivered = round;
    if (!round)
        return;
    struct vote_request *request = &round->requests[record->node];
    request->stage = ASKING_DELIVERED;
    request->before = request->after = facts_of(standstill, record->node);
    request->was_writing = is_writing(standstill, record->node);
    request->is_stranger =
        !members_vote(health_members(standstill->run->cluster, record->node), record->peer);
}

static bool has_quorum(const struct standstill *standstill, uint32_t candidate,
                       const struct vote_round *round)
{
    struct raft_set votes = {{0}};
    raft_set_add(&votes, candidate);
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        const struct vote_request *request = &round->requests[id];
        if (request->stage == ASKING_COMPLETE && !request->rejected && !request->late)
            raft_set_add(&votes, id);
    }
    return members_quorum(&round->members, &votes);
}

static void deliver_reply(struct standstill *standstill, const struct record *record)
{
    struct standstill_node *candidate = &standstill->nodes[record->node];
    struct vote_round *round = round_in_flight(candidate, record->peer, record);
    enum raft_role role = standstill->run->cluster->nodes[record->node]->view->role;
    standstill->delivered = round;
    if (!round)
        return;
    struct vote_request *request = &round->requests[record->peer];
    request->stage = ASKING_COMPLETE;
    request->late = round != &candidate->round ||
                    (!round->won && role != (round->prevote ? RAFT_PRE_CANDIDATE : RAFT_CANDIDATE));
    round->has_quorum = has_quorum(standstill, record->node, round);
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

/* A node that starts has only the vote on its disk. */
static void observe_start(struct standstill *standstill, uint32_t id)
{
    const struct raft_durable *durable = &standstill->run->cluster->nodes[id]->disk.durable;
    struct standstill_node *node = &standstill->nodes[id];
    node->ticket = 0;
    if (node->vote.term >= durable->term)
        node->vote = (struct record){.peer = durable->vote, .term = durable->term};
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)cluster;
    struct standstill *standstill = state;
    struct standstill_node *node = &standstill->nodes[record->node];
    if (standstill->ended)
        return;
    if (record->kind == RECORD_END || standstill->run->liveness.absent) {
        end_recording(standstill);
    } else if (record->kind == RECORD_SENT) {
        send_message(standstill, record);
    } else if (record->kind == RECORD_LOST) {
        lose_message(standstill, record);
    } else if (record->kind == RECORD_DELIVERED) {
        (is_request(record->message) ? deliver_request : deliver_reply)(standstill, record);
    } else if (record->kind == RECORD_DURABLE) {
        node->durable_ns = record->at_ns;
    } else if (record->kind == RECORD_CAMPAIGN) {
        begin_round(standstill, record);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        node->round.won = true;
        node->wins++;
        node->elected_ns = record->at_ns;
    } else if (record->kind == RECORD_CRASHED) {
        drop_held(standstill, record->node);
    } else if (record->kind == RECORD_STARTED) {
        observe_start(standstill, record->node);
    } else {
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
    cluster_subscribe(
        cluster,
        KINDS(RECORD_SENT, RECORD_DELIVERED, RECORD_LOST, RECORD_DURABLE, RECORD_CAMPAIGN,
              RECORD_BECAME_LEADER, RECORD_CRASHED, RECORD_STARTED, RECORD_SERVING, RECORD_END),
        (struct subscription){.observe = observe, .state = standstill, .messages = VOTE_MESSAGES});
    cluster_subscribe_to_steps(cluster, (struct step_subscription){observe_step, standstill});
}

void standstill_close(struct standstill *standstill)
{
    for (uint32_t id = 1; id <= standstill->node_count; id++) {
        free(standstill->nodes[id].round.requests);
        free(standstill->nodes[id].previous.requests);
        free(standstill->nodes[id].held);
    }
    free(standstill->nodes);
    *standstill = (struct standstill){0};
}
