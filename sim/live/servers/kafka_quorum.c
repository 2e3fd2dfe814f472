#include "sim/live/servers/kafka_quorum.h"

#include <string.h>

#include "sim/base/paths.h"
#include "sim/logs/kafka_line.h"

/* A KRaft state: the prefix of its name in the log, and the Raft role that it corresponds to. */
struct state {
    const char *name;
    enum raft_role role;
    enum record_kind became;
    const char *leader, *vote; /* the labels that precede these node ids, or NULL */
};

static const struct state states[] = {
    {"Unattached", RAFT_FOLLOWER, RECORD_BECAME_FOLLOWER, NULL, "ReplicaKey(id="},
    {"Voted", RAFT_FOLLOWER, RECORD_BECAME_FOLLOWER, NULL, "ReplicaKey(id="},
    {"Follower", RAFT_FOLLOWER, RECORD_BECAME_FOLLOWER, " leader=", "ReplicaKey(id="},
    {"Resigned", RAFT_FOLLOWER, RECORD_BECAME_FOLLOWER, NULL, "localId="},
    {"Prospective", RAFT_PRE_CANDIDATE, RECORD_BECAME_PRECANDIDATE, NULL,
     "votedKey=Optional[ReplicaKey(id="},
    {"Candidate", RAFT_CANDIDATE, RECORD_BECAME_CANDIDATE, NULL, "localId="},
    {"Leader", RAFT_LEADER, RECORD_BECAME_LEADER, "ReplicaKey(id=", "ReplicaKey(id="},
};

/* Returns the KRaft state whose name begins `text`, or NULL. */
static const struct state *state_named(const char *text)
{
    for (size_t i = 0; i < countof(states); i++)
        if (starts_with(text, states[i].name))
            return &states[i];
    return NULL;
}

/* Returns the node whose id follows the first `label`, or RAFT_NONE. */
static uint32_t node_after_label(const struct deployment *deployment, const char *text,
                                 const char *label)
{
    uint64_t id;
    return kafka_number_after(text, label, &id) && id <= deployment->scenario->node_count
               ? (uint32_t)id
               : RAFT_NONE;
}

/* Returns the node id after `label` in the new state of a transition "NEW(...) from OLD(...)", or
 * RAFT_NONE. `end` points at OLD, whose fields have the same labels and must not match. */
static uint32_t node_in_new_state(const struct deployment *deployment, const char *text,
                                  const char *label, const char *end)
{
    const char *at = label ? kafka_text_after(text, label) : NULL;
    return at && at < end ? node_after_label(deployment, at, "") : RAFT_NONE;
}

static void emit_event(const struct deployment *deployment, struct record record,
                       enum record_kind kind, uint32_t peer)
{
    record.kind = (uint8_t)kind;
    record.peer = peer;
    deployment->emit(deployment->context, record);
}

/* Emits the trace events for a KRaft "Completed transition to" line, such as the new role, leader
 * and vote, and stores the new state in `voter`. */
static void read_state_transition(struct kafka_voter *voter, const struct deployment *deployment,
                                  uint32_t id, const char *text)
{
    const struct state *state = state_named(text);
    const char *old = kafka_text_after(text, ") from ");
    struct record record = {.node = id};
    if (!state || !old || !kafka_number_after(text, "epoch=", &record.term))
        return;
    uint32_t leader = node_in_new_state(deployment, text, state->leader, old);
    uint32_t vote = node_in_new_state(deployment, text, state->vote, old);
    if (starts_with(old, "null")) {
        *voter = (struct kafka_voter){0};
        emit_event(deployment, record, RECORD_STARTED, RAFT_NONE);
    }
    if (voter->lost_quorum)
        emit_event(deployment, record, RECORD_STEPPED_DOWN, RAFT_NONE);
    /* Skip a transition from Prospective to Prospective: Kafka logs one when the node votes, and it
     * is not a new campaign. */
    if (state->role != RAFT_PRE_CANDIDATE || voter->role != RAFT_PRE_CANDIDATE)
        emit_event(deployment, record, state->became, leader);
    emit_event(deployment, record, RECORD_FOLLOWS, leader);
    bool voted_before = voter->voted && voter->epoch == record.term;
    if (vote && !voted_before)
        emit_event(deployment, record, RECORD_VOTED, vote);
    /* An unattached or prospective node may still know the leader that it no longer follows. */
    bool knows_leader = leader || node_in_new_state(deployment, text, "leaderId=OptionalInt[", old);
    *voter = (struct kafka_voter){.epoch = record.term,
                                  .role = state->role,
                                  .knows_leader = knows_leader,
                                  .voted = vote || voted_before};
}

/* Derives why the vote was refused, by the rules of Kafka's canGrantVote. A request from an older
 * epoch is not logged, so that reason never applies. */
static enum raft_note_kind infer_refusal_reason(const struct kafka_voter *voter, bool prevote)
{
    if (prevote)
        return voter->role == RAFT_LEADER || voter->has_fetched ? RAFT_NOTE_REFUSED_LEASE
                                                                : RAFT_NOTE_REFUSED_LOG;
    if (voter->voted)
        return RAFT_NOTE_REFUSED_VOTED;
    return voter->knows_leader ? RAFT_NOTE_REFUSED_LEADER : RAFT_NOTE_REFUSED_LOG;
}

/* Emits RECORD_REFUSED for a logged rejection of a vote or pre-vote in the voter's current
 * epoch. */
static void read_vote_refusal(struct kafka_voter *voter, const struct deployment *deployment,
                              uint32_t id, const char *request)
{
    uint64_t epoch;
    uint32_t candidate = node_after_label(deployment, request, "candidateId=");
    if (!candidate)
        candidate = node_after_label(deployment, request, "replicaId=");
    if (!candidate || !kafka_number_after(request, " with epoch ", &epoch) || epoch != voter->epoch)
        return;
    bool prevote = strstr(request, "preVote=true");
    /* A KRaft pre-vote request carries the current epoch, so add 1 to get the term that the
     * campaign is for. */
    struct record record = {.node = id,
                            .term = epoch + prevote,
                            .detail = (uint8_t)infer_refusal_reason(voter, prevote),
                            .prevote = prevote};
    emit_event(deployment, record, RECORD_REFUSED, candidate);
}

/* Emits RECORD_COMMITTED when a leader logs the first high watermark of its epoch. Only a leader's
 * line contains "based on". The watermark is the first uncommitted offset. Offsets count from 0 and
 * Raft indexes from 1, so the watermark equals Raft's commit index. */
static void read_first_commit(const struct deployment *deployment, uint32_t id, const char *text)
{
    struct record record = {.node = id};
    if (strstr(text, " based on ") && kafka_number_after(text, "offset=", &record.index) &&
        kafka_number_after(text, " for the first time for epoch ", &record.term))
        emit_event(deployment, record, RECORD_COMMITTED, RAFT_NONE);
}

/* Turns one KRaft log line of node `id` into election trace events. */
void kafka_quorum_read_log_line(struct kafka_voter *voter, const struct deployment *deployment,
                                uint32_t id, const char *line)
{
    const char *text = kafka_text_after(kafka_text_after(line, " [RaftManager id="), "] ");
    if (!text)
        return;
    if (starts_with(text, "Completed transition to "))
        read_state_transition(voter, deployment, id, kafka_text_after(text, " to "));
    else if (starts_with(text, "Vote request ") && strstr(text, " is rejected"))
        read_vote_refusal(voter, deployment, id, text);
    else if (starts_with(text, "Rejecting Vote request "))
        voter->has_fetched = strstr(text, "hasFetchedFromLeader=true");
    else if (starts_with(text, "High watermark set to "))
        read_first_commit(deployment, id, text);
    else if (starts_with(text, "Did not receive fetch request from the majority"))
        voter->lost_quorum = true;
}
