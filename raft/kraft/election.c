/* The requests that begin and end an epoch: Vote, BeginQuorumEpoch and EndQuorumEpoch. */
#include "raft/kraft/kraft.h"

void kraft_send_voter_request(struct kraft *kraft, struct kraft_voter *voter)
{
    static const enum raft_message_kind kinds[] = {[KRAFT_PROSPECTIVE] = RAFT_MSG_PREVOTE,
                                                   [KRAFT_CANDIDATE] = RAFT_MSG_VOTE,
                                                   [KRAFT_LEADER] = RAFT_MSG_BEGIN_EPOCH,
                                                   [KRAFT_RESIGNED] = RAFT_MSG_END_EPOCH};
    must(kraft->state != KRAFT_UNATTACHED && kraft->state != KRAFT_FOLLOWER);
    struct raft_message *request =
        kraft_request(kraft, kinds[kraft->state], voter->id, &voter->request);
    if (kraft->state == KRAFT_PROSPECTIVE)
        request->term++;
    if (kraft->state == KRAFT_RESIGNED) {
        kraft_body_of(kraft, request)->place = voter->place;
        kraft_body_of(kraft, request)->successors = (uint16_t)(kraft->voter_count - kraft->votes);
    }
}

#define GRANTED RAFT_NOTE_KINDS

/* Returns the reason for refusing the vote, or GRANTED. Once a follower has fetched successfully,
 * it refuses pre-votes for as long as it stays a follower, even if its leader is silent. */
static enum raft_note_kind vote_refusal_reason(const struct kraft *kraft,
                                               const struct raft_message *request)
{
    uint64_t last_epoch = log_last_term(&kraft->log);
    bool up_to_date = request->log_term != last_epoch ? request->log_term > last_epoch
                                                      : request->index >= kraft->log.last;
    if (request->kind == RAFT_MSG_PREVOTE) {
        if (kraft->state == KRAFT_LEADER || kraft->has_fetched)
            return RAFT_NOTE_REFUSED_LEASE;
    } else if (kraft->view.vote && kraft->view.vote != request->from) {
        return RAFT_NOTE_REFUSED_VOTED;
    } else if (kraft->leader) {
        return RAFT_NOTE_REFUSED_LEADER;
    }
    return up_to_date ? GRANTED : RAFT_NOTE_REFUSED_LOG;
}

/* Handles a vote or pre-vote request. The node adopts a later epoch even if it refuses the vote,
 * and even if its leader is healthy. So without pre-vote, a voter that was cut off deposes the
 * leader when it returns. */
void kraft_on_vote(struct kraft *kraft, const struct raft_message *request,
                   const struct kraft_body *body)
{
    bool prevote = request->kind == RAFT_MSG_PREVOTE;
    enum raft_note_kind refusal = RAFT_NOTE_REFUSED_STALE;
    if (body->epoch >= kraft->view.term) {
        kraft_observe_epoch(kraft, body->epoch, RAFT_NONE);
        refusal = vote_refusal_reason(kraft, request);
    }
    if (refusal != GRANTED) {
        kraft_report_event(kraft, (struct raft_note){.kind = (uint8_t)refusal,
                                                     .prevote = prevote,
                                                     .peer = request->from,
                                                     .term = request->term});
    } else if (!prevote && !kraft->view.vote) {
        kraft_store_epoch_and_vote(kraft, body->epoch, request->from);
        kraft_set_election_timer(kraft);
    }
    struct raft_message *reply =
        kraft_new_reply(kraft, prevote ? RAFT_MSG_PREVOTE_REPLY : RAFT_MSG_VOTE_REPLY,
                        request->from, body->request, 0);
    reply->reject = refusal != GRANTED;
    if (!reply->reject)
        reply->term = request->term;
}

/* Handles BeginQuorumEpoch. The request does not restart the fetch timeout of a node that already
 * follows this leader: only a successful fetch does. */
void kraft_on_begin_epoch(struct kraft *kraft, const struct raft_message *request,
                          const struct kraft_body *body)
{
    bool stale = body->epoch < kraft->view.term;
    if (!stale)
        kraft_observe_epoch(kraft, body->epoch, request->from);
    kraft_new_reply(kraft, RAFT_MSG_BEGIN_EPOCH_REPLY, request->from, body->request, 0)->reject =
        stale;
}

/* Returns how long this voter waits to campaign after the leader resigns. The first-ranked
 * successor does not wait. From the second rank on, the wait doubles with each rank, up to half of
 * KRAFT_BACKOFF_MAX_NS. */
static uint64_t successor_wait_ns(const struct kraft_body *body)
{
    uint64_t halvings = kraft_min((uint64_t)(body->successors - body->place), 63);
    return body->place ? KRAFT_BACKOFF_MAX_NS >> halvings : 0;
}

/* Handles EndQuorumEpoch from a resigning leader. A follower of that leader replaces its timeout
 * with the wait for its rank among the successors. */
void kraft_on_end_epoch(struct kraft *kraft, const struct raft_message *request,
                        const struct kraft_body *body)
{
    bool stale = body->epoch < kraft->view.term;
    if (!stale)
        kraft_observe_epoch(kraft, body->epoch, request->from);
    if (!stale && kraft->view.lead == request->from) {
        kraft_set_timer(kraft, successor_wait_ns(body));
        kraft->succeeds = true;
    }
    kraft_new_reply(kraft, RAFT_MSG_END_EPOCH_REPLY, request->from, body->request, 0)->reject =
        stale;
}
