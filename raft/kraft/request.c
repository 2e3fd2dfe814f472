/* Sends requests and dispatches incoming messages. A request that is not answered in time is
 * abandoned, and its late reply is ignored. */
#include "raft/kraft/kraft.h"

enum { WIRE_HEADER = 40 };

/* Adds a message to the step's output. The message is sent only once pending disk writes are
 * durable. A leader's messages wait only for the write of its epoch and vote, so the leader can
 * replicate records while it is still writing them. */
struct raft_message *kraft_new_message(struct kraft *kraft, enum raft_message_kind kind,
                                       uint32_t to, uint64_t request, size_t payload)
{
    uint32_t size = (uint32_t)(sizeof(struct kraft_body) + payload);
    struct raft_message *message = raft_output_message(kraft->output, size);
    message->kind = (uint8_t)kind;
    message->from = kraft->id;
    message->to = to;
    message->term = kraft->view.term;
    message->bytes = WIRE_HEADER + size;
    message->wait = kraft->state == KRAFT_LEADER ? kraft->unwritten_election : kraft->unwritten;
    *kraft_body_of(kraft, message) =
        (struct kraft_body){.request = request, .epoch = kraft->view.term, .leader = kraft->leader};
    return message;
}

/* Adds a message with room for `records` log records to the step's output. `request` is the request
 * number that pairs a reply with its request. kraft_request also builds its message with this
 * function, without records. */
struct raft_message *kraft_new_reply(struct kraft *kraft, enum raft_message_kind kind, uint32_t to,
                                     uint64_t request, uint32_t records)
{
    struct raft_message *message =
        kraft_new_message(kraft, kind, to, request, records * sizeof(struct raft_entry));
    message->entry_count = records;
    return message;
}

struct raft_message *kraft_request(struct kraft *kraft, enum raft_message_kind kind, uint32_t to,
                                   struct kraft_request *request)
{
    /* Request numbers are based on the clock, so that a restarted node ignores replies from before
     * its restart. */
    if (++kraft->request_number < kraft->now_ns)
        kraft->request_number = kraft->now_ns;
    *request = (struct kraft_request){kraft->request_number, kraft->now_ns + KRAFT_REQUEST_NS};
    struct raft_message *message = kraft_new_reply(kraft, kind, to, request->number, 0);
    message->index = kraft->log.last;
    message->log_term = log_last_term(&kraft->log);
    return message;
}

/* Sends the requests that are due to voters, and repeats each until it is answered. A leader's
 * BeginQuorumEpoch is not retried here, because it has its own timer. */
void kraft_send_requests(struct kraft *kraft)
{
    kraft->requests_ns = KRAFT_NEVER;
    for (uint32_t i = 0; i < kraft->voter_count; i++) {
        struct kraft_voter *voter = &kraft->voters[i];
        if (voter->due && kraft->now_ns >= voter->request.ready_ns)
            kraft_send_voter_request(kraft, voter);
        if (kraft->state == KRAFT_LEADER)
            voter->due = false;
        if (voter->due)
            kraft->requests_ns = kraft_min(kraft->requests_ns, voter->request.ready_ns);
    }
}

/* A refused or reset connection fails its request at once, without waiting for the timeout. */
void kraft_on_unreachable(struct kraft *kraft, uint32_t id)
{
    enum { DOUBLINGS_MAX = 8 };
    struct kraft_voter *voter = kraft_voter(kraft, id);
    if (kraft->fetch.number && kraft->fetch_to == id)
        kraft_mark_fetch_failed(kraft);
    if (!voter || !voter->request.number)
        return;
    uint64_t wait_ns = KRAFT_RECONNECT_NS << kraft_min(voter->failures++, DOUBLINGS_MAX);
    voter->request = (struct kraft_request){.ready_ns = kraft->now_ns +
                                                        kraft_min(wait_ns, KRAFT_RECONNECT_MAX_NS)};
    kraft->requests_ns = 0;
}

/* Handles a voter's reply to a vote, pre-vote, BeginQuorumEpoch or EndQuorumEpoch request. The
 * reply names its sender's epoch and leader, which may move this node to another state. */
static void on_voter_reply(struct kraft *kraft, const struct raft_message *reply,
                           const struct kraft_body *body)
{
    struct kraft_voter *voter = kraft_voter(kraft, reply->from);
    enum kraft_state state = kraft->state;
    if (!voter || voter->request.number != body->request || body->epoch < kraft->view.term)
        return;
    voter->request = (struct kraft_request){0};
    voter->failures = 0;
    voter->due = false;
    kraft->requests_ns = 0;
    kraft_observe_epoch(kraft, body->epoch, body->leader);
    if (kraft->state != state || (state != KRAFT_PROSPECTIVE && state != KRAFT_CANDIDATE))
        return;
    voter->granted = !reply->reject;
    voter->refused = reply->reject;
    kraft_count_votes(kraft);
}

void kraft_on_message(struct kraft *kraft, const struct raft_message *message,
                      const struct kraft_body *body)
{
    must(message->body_size >= sizeof *body);
    switch (message->kind) {
    case RAFT_MSG_METADATA_FETCH:
        kraft_on_fetch(kraft, message, body);
        break;
    case RAFT_MSG_SNAPSHOT_REPLY:
        kraft_on_fetch_snapshot(kraft, message, body);
        break;
    case RAFT_MSG_METADATA_FETCH_REPLY:
    case RAFT_MSG_SNAPSHOT:
        kraft_on_fetch_reply(kraft, message, body);
        break;
    case RAFT_MSG_VOTE:
    case RAFT_MSG_PREVOTE:
        kraft_on_vote(kraft, message, body);
        break;
    case RAFT_MSG_BEGIN_EPOCH:
        kraft_on_begin_epoch(kraft, message, body);
        break;
    case RAFT_MSG_END_EPOCH:
        kraft_on_end_epoch(kraft, message, body);
        break;
    default:
        on_voter_reply(kraft, message, body);
        break;
    }
}
