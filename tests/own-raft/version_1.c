/* The minimal example library, written against version 1 of raftsim_node.h. tests/cli/own-raft.sh
 * checks that raftsim still runs it. */
#include <stdlib.h>
#include <string.h>

#include "tests/own-raft/version_1.h"

enum { NODES_MAX = 1000 };

struct entry {
    uint64_t term;
    uint64_t command; /* 0 in the empty entry of a new leader */
};

/* The payload of a message. raftsim delivers it without interpreting it. */
struct body {
    uint64_t log_term; /* term of the last entry (VOTE) or of the preceding entry (APPEND) */
    uint64_t commit;
    struct entry entries[];
};

struct node {
    const struct raftsim_host *host;
    void *sim;
    struct raftsim_start start; /* a copy; its pointers are invalid after open_node() */
    struct raftsim_state state;
    struct entry *log; /* entries 1 to `last`; log[0] is a placeholder */
    uint64_t last;
    uint32_t voters[NODES_MAX];
    uint8_t granted[NODES_MAX + 1]; /* by node: 1 if it voted for this candidate */
    uint64_t match[NODES_MAX + 1];  /* by node: Raft's matchIndex; used by the leader */
    uint64_t next[NODES_MAX + 1];   /* by node: Raft's nextIndex; used by the leader */
};

/* Sets the next wake-up: a heartbeat interval for a leader, else a random election timeout. */
static void reset_timer(struct node *node, uint64_t now_ns)
{
    uint64_t wait_ns = node->start.heartbeat_ns;
    if (node->state.role != RAFTSIM_LEADER)
        wait_ns = node->host->random_between(node->sim, node->start.election_min_ns,
                                             node->start.election_max_ns);
    node->host->wake(node->sim, now_ns + wait_ns);
}

/* Saves term and vote if they changed. raftsim delays later messages until the write is durable. */
static void save_term_and_vote(struct node *node, uint64_t term, uint32_t vote)
{
    if (term == node->state.term && vote == node->state.vote)
        return;
    node->state.term = term;
    node->state.vote = vote;
    node->host->save(node->sim, term, vote);
}

static void become_follower(struct node *node, uint64_t term, uint32_t leader)
{
    save_term_and_vote(node, term, term == node->state.term ? node->state.vote : 0);
    node->state.role = RAFTSIM_FOLLOWER;
    node->state.leader = leader;
}

/* ---- the log ---- */

/* Replaces the log from index `from` on. */
static void write_log_from(struct node *node, uint64_t from, const struct entry *entries,
                           uint32_t count)
{
    struct raftsim_entry *written = calloc(count + 1, sizeof *written);
    node->log = realloc(node->log, (from + count) * sizeof *node->log);
    for (uint32_t i = 0; i < count; i++) {
        node->log[from + i] = entries[i];
        written[i].term = entries[i].term;
        written[i].kind = entries[i].command ? RAFTSIM_COMMAND : RAFTSIM_EMPTY;
        written[i].size = sizeof entries[i].command;
        written[i].data = &entries[i].command;
    }
    node->last = from + count - 1;
    node->host->append(node->sim, from, written, count);
    free(written);
}

/* Raises the commit index to `index` if that is higher. The entries count as applied at once. */
static void commit_to(struct node *node, uint64_t index)
{
    if (index > node->state.commit)
        node->state.commit = node->state.applied = index;
}

/* Applies the commit rule from figure 2 of the Raft paper: "If there exists an N such that N >
 * commitIndex, a majority of matchIndex[i] >= N, and log[N].term == currentTerm: set commitIndex =
 * N." */
static void maybe_commit(struct node *node)
{
    for (uint64_t index = node->last; index > node->state.commit; index--) {
        uint32_t stored = 0;
        for (uint32_t i = 0; i < node->start.voter_count; i++)
            stored += node->match[node->voters[i]] >= index;
        if (stored > node->start.voter_count / 2 && node->log[index].term == node->state.term)
            commit_to(node, index);
    }
}

/* ---- messages ---- */

static void send_message(struct node *node, struct raftsim_message message, const struct body *body)
{
    message.term = node->state.term;
    message.size = (uint32_t)(sizeof *body + message.entry_count * sizeof *body->entries);
    message.body = body;
    node->host->send(node->sim, &message);
}

static void send_reply(struct node *node, const struct raftsim_message *to, int reject,
                       uint64_t index)
{
    uint32_t kind = to->kind == RAFTSIM_VOTE ? RAFTSIM_VOTE_REPLY : RAFTSIM_APPEND_REPLY;
    struct body nothing = {0, 0};
    struct raftsim_message message = {
        .kind = kind, .peer = to->peer, .reject = (uint32_t)reject, .index = index};
    message.after_append = kind == RAFTSIM_APPEND_REPLY; /* acknowledge only durable entries */
    send_message(node, message, &nothing);
}

static void send_append(struct node *node, uint32_t peer)
{
    uint64_t before = node->next[peer] - 1, count = node->last - before;
    size_t size = count * sizeof(struct entry);
    struct body *body = malloc(sizeof *body + size);
    body->log_term = node->log[before].term;
    body->commit = node->state.commit;
    memcpy(body->entries, node->log + before + 1, size);
    send_message(
        node,
        (struct raftsim_message){
            .kind = RAFTSIM_APPEND, .peer = peer, .index = before, .entry_count = (uint32_t)count},
        body);
    free(body);
}

static void broadcast_append(struct node *node)
{
    for (uint32_t i = 0; i < node->start.voter_count; i++)
        if (node->voters[i] != node->start.id)
            send_append(node, node->voters[i]);
}

/* ---- elections ---- */

static void become_leader(struct node *node)
{
    struct entry empty = {node->state.term, 0};
    node->state.role = RAFTSIM_LEADER;
    node->state.leader = node->start.id;
    for (uint32_t i = 0; i < node->start.voter_count; i++) {
        node->match[node->voters[i]] = 0;
        node->next[node->voters[i]] = node->last + 1;
    }
    write_log_from(node, node->last + 1, &empty, 1);
    broadcast_append(node);
}

static void become_leader_if_elected(struct node *node)
{
    uint32_t votes = 0;
    for (uint32_t i = 0; i < node->start.voter_count; i++)
        votes += node->granted[node->voters[i]];
    if (votes > node->start.voter_count / 2)
        become_leader(node);
}

static void campaign(struct node *node)
{
    struct body body = {node->log[node->last].term, 0};
    save_term_and_vote(node, node->state.term + 1, node->start.id);
    node->state.role = RAFTSIM_CANDIDATE;
    node->state.leader = 0;
    memset(node->granted, 0, sizeof node->granted);
    node->granted[node->start.id] = 1;
    for (uint32_t i = 0; i < node->start.voter_count; i++)
        if (node->voters[i] != node->start.id)
            send_message(node,
                         (struct raftsim_message){
                             .kind = RAFTSIM_VOTE, .peer = node->voters[i], .index = node->last},
                         &body);
    become_leader_if_elected(node);
}

static void on_vote(struct node *node, const struct raftsim_message *vote, uint64_t now_ns)
{
    const struct body *body = vote->body;
    uint64_t log_term = node->log[node->last].term;
    int up_to_date =
        body->log_term > log_term || (body->log_term == log_term && vote->index >= node->last);
    int free_to_vote = node->state.vote == 0 || node->state.vote == vote->peer;
    int grant = vote->term == node->state.term && free_to_vote && up_to_date;
    if (grant) {
        save_term_and_vote(node, node->state.term, vote->peer);
        reset_timer(node, now_ns);
    }
    send_reply(node, vote, !grant, 0);
}

/* ---- replication ---- */

static void on_append(struct node *node, const struct raftsim_message *message, uint64_t now_ns)
{
    const struct body *body = message->body;
    uint64_t before = message->index;
    if (message->term < node->state.term) {
        send_reply(node, message, 1, 0);
        return;
    }
    become_follower(node, message->term, message->peer);
    reset_timer(node, now_ns);
    if (before > node->last || node->log[before].term != body->log_term) {
        send_reply(node, message, 1, before > node->last ? node->last : before - 1);
        return;
    }
    /* Skip the entries that the log already has. Only a conflicting entry may truncate the log; a
     * delayed message must not. */
    uint32_t same = 0;
    while (same < message->entry_count && before + same < node->last &&
           node->log[before + same + 1].term == body->entries[same].term)
        same++;
    if (same < message->entry_count)
        write_log_from(node, before + same + 1, body->entries + same, message->entry_count - same);
    uint64_t stored = before + message->entry_count;
    commit_to(node, body->commit < stored ? body->commit : stored);
    send_reply(node, message, 0, stored);
}

static void on_append_reply(struct node *node, const struct raftsim_message *message)
{
    uint32_t peer = message->peer;
    if (node->state.role != RAFTSIM_LEADER || message->term != node->state.term)
        return;
    if (!message->reject) {
        if (message->index > node->match[peer])
            node->match[peer] = message->index;
        node->next[peer] = node->match[peer] + 1;
        maybe_commit(node);
    } else if (message->index + 1 < node->next[peer] && message->index >= node->match[peer]) {
        node->next[peer] = message->index + 1;
        send_append(node, peer);
    }
}

static void on_message(struct node *node, const struct raftsim_message *message, uint64_t now_ns)
{
    if (message->term > node->state.term) {
        int led = node->state.role == RAFTSIM_LEADER;
        become_follower(node, message->term, 0);
        if (led)
            reset_timer(node, now_ns);
    }
    if (message->kind == RAFTSIM_VOTE)
        on_vote(node, message, now_ns);
    else if (message->kind == RAFTSIM_APPEND)
        on_append(node, message, now_ns);
    else if (message->kind == RAFTSIM_APPEND_REPLY)
        on_append_reply(node, message);
    else if (message->kind == RAFTSIM_TIMEOUT_NOW && message->term == node->state.term)
        campaign(node);
    else if (message->kind == RAFTSIM_VOTE_REPLY && message->term == node->state.term &&
             node->state.role == RAFTSIM_CANDIDATE && !message->reject) {
        node->granted[message->peer] = 1;
        become_leader_if_elected(node);
        if (node->state.role == RAFTSIM_LEADER)
            reset_timer(node, now_ns);
    }
}

/* ---- what raftsim calls ---- */

static void propose_command(struct node *node, uint64_t command)
{
    struct entry entry = {node->state.term, command};
    write_log_from(node, node->last + 1, &entry, 1);
    broadcast_append(node);
}

/* Tells the peer `to` to campaign at once if it has the whole log. Otherwise, or if `to` is this
 * node, marks the request as refused. */
static void transfer_leadership(struct node *node, uint32_t to)
{
    struct body nothing = {0, 0};
    if (to != node->start.id && node->match[to] == node->last)
        send_message(node, (struct raftsim_message){.kind = RAFTSIM_TIMEOUT_NOW, .peer = to},
                     &nothing);
    else
        node->state.refused = 1;
}

static void step_node(void *self, const struct raftsim_input *input)
{
    struct node *node = self;
    int leads = node->state.role == RAFTSIM_LEADER;
    int request = input->kind == RAFTSIM_PROPOSE || input->kind == RAFTSIM_TRANSFER;
    node->state.refused = request && !leads;
    if (input->kind == RAFTSIM_RECEIVE) {
        on_message(node, input->message, input->now_ns);
    } else if (input->kind == RAFTSIM_STORED && leads) {
        node->match[node->start.id] = input->value;
        maybe_commit(node);
    } else if (input->kind == RAFTSIM_PROPOSE && leads) {
        propose_command(node, input->value);
    } else if (input->kind == RAFTSIM_TRANSFER && leads) {
        transfer_leadership(node, (uint32_t)input->value);
    } else if (input->kind == RAFTSIM_TIME || input->kind == RAFTSIM_CAMPAIGN) {
        if (leads)
            broadcast_append(node);
        else
            campaign(node);
        reset_timer(node, input->now_ns);
    }
}

static void *open_node(const struct raftsim_host *host, void *sim,
                       const struct raftsim_start *start)
{
    struct node *node = calloc(1, sizeof *node);
    node->host = host;
    node->sim = sim;
    node->start = *start;
    node->state.term = start->term;
    node->state.vote = start->vote;
    memcpy(node->voters, start->voters, start->voter_count * sizeof *start->voters);
    node->last = start->entry_count;
    node->log = calloc(node->last + 1, sizeof *node->log);
    for (uint64_t i = 0; i < node->last; i++) {
        node->log[i + 1].term = start->entries[i].term;
        if (start->entries[i].kind == RAFTSIM_COMMAND)
            memcpy(&node->log[i + 1].command, start->entries[i].data, start->entries[i].size);
    }
    reset_timer(node, start->now_ns);
    return node;
}

static void report_state(const void *self, struct raftsim_state *state)
{
    *state = ((const struct node *)self)->state;
}

static void free_crashed_node(void *self)
{
    struct node *node = self;
    free(node->log);
    free(node);
}

const struct raftsim_library raftsim_library = {
    .version = RAFTSIM_NODE_VERSION,
    .takes = 1 << RAFTSIM_CAMPAIGN | 1 << RAFTSIM_TRANSFER,
    .name = "minimal",
    .open = open_node,
    .step = step_node,
    .state = report_state,
    .crash = free_crashed_node,
};
