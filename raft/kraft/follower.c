/* Followers and observers fetch the log. Fetching also discovers the leader, because every reply
 * names it. */
#include "raft/kraft/kraft.h"

/* Returns a random voter other than this node. The voter whose fetch just failed is returned only
 * if there is no alternative. */
static uint32_t random_voter(struct kraft *kraft)
{
    uint32_t others[RAFT_VOTERS_MAX], count = 0;
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        if (kraft->voters[i].id != kraft->id && kraft->voters[i].id != kraft->fetch_failed)
            others[count++] = kraft->voters[i].id;
    return count ? others[kraft_random_between(kraft, 0, count - 1)] : kraft->fetch_failed;
}

/* Returns the node to fetch from. After a failed fetch from the leader, a follower tries another
 * voter once. Before Kafka 4.2, an observer also picks a random voter after its fetch timeout. */
static uint32_t fetch_target(struct kraft *kraft)
{
    bool expired = !kraft->release->observer_keeps_leader &&
                   kraft->now_ns >= kraft->since_ns + kraft->view.timeout;
    if (kraft->state == KRAFT_FOLLOWER && kraft->fetch_failed != kraft->leader && !expired)
        return kraft->leader;
    return random_voter(kraft);
}

uint64_t kraft_fetch_if_due(struct kraft *kraft)
{
    if (kraft->state != KRAFT_FOLLOWER && kraft->state != KRAFT_UNATTACHED)
        return KRAFT_NEVER;
    if (kraft->now_ns < kraft->fetch.ready_ns)
        return kraft->fetch.ready_ns;
    if (kraft->fetch.number)
        kraft->fetch_failed = kraft->fetch_to;
    kraft->fetch_to = fetch_target(kraft);
    if (!kraft->fetch_to)
        return KRAFT_NEVER;
    if (kraft->download.index && kraft->fetch_to == kraft->leader) {
        struct raft_message *request =
            kraft_request(kraft, RAFT_MSG_SNAPSHOT_REPLY, kraft->fetch_to, &kraft->fetch);
        request->index = kraft->download.index;
        request->commit = kraft->download.position;
    } else {
        kraft_request(kraft, RAFT_MSG_METADATA_FETCH, kraft->fetch_to, &kraft->fetch)->commit =
            kraft->view.commit;
    }
    return kraft->fetch.ready_ns;
}

/* Abandons the fetch in flight and schedules a retry, preferably to another voter. */
void kraft_mark_fetch_failed(struct kraft *kraft)
{
    kraft->fetch_failed = kraft->fetch_to;
    kraft->fetch = (struct kraft_request){.ready_ns = kraft->now_ns + KRAFT_RETRY_NS};
}

/* Truncates a log that has diverged from the leader's (KIP-279). The reply names an epoch and where
 * that epoch ends on the leader. The log is cut there, or where the epoch ends locally if that is
 * earlier. The next fetch shows whether more must be removed. Like Kafka, the node exits rather
 * than remove committed records; that can only happen if a disk has lost records. */
static void truncate_by_epoch(struct kraft *kraft, const struct raft_message *reply)
{
    uint64_t last = kraft_min(reply->index, kraft_epoch_end(kraft, reply->log_term));
    if (last < kraft->view.commit)
        kraft->output->end = RAFT_PANICKED;
    else if (last < kraft->log.last)
        kraft_truncate(kraft, last);
}

/* Appends the reply's records, if any, and raises the high watermark to the leader's, as far as the
 * log reaches. */
static void append_fetched_records(struct kraft *kraft, const struct raft_message *reply,
                                   const struct kraft_body *body)
{
    if (reply->entry_count > 0)
        kraft_append(kraft, (const struct raft_entry *)(const void *)(body + 1),
                     reply->entry_count);
    uint64_t commit = kraft_min(reply->commit, kraft->log.last);
    if (commit > kraft->view.commit)
        kraft->view.commit = commit;
}

/* Handles a fetch reply. The fetch is first marked as failed, and the mark is cleared if the
 * reply is usable. So the node backs off after a refused fetch. Kafka retries at once, which
 * would be a busy loop here. */
void kraft_on_fetch_reply(struct kraft *kraft, const struct raft_message *reply,
                          const struct kraft_body *body)
{
    if (body->request != kraft->fetch.number || reply->from != kraft->fetch_to)
        return;
    kraft_mark_fetch_failed(kraft);
    if (body->epoch < kraft->view.term)
        return;
    kraft_observe_epoch(kraft, body->epoch, body->leader);
    if (reply->reject || kraft->view.lead != reply->from)
        return;
    if (reply->kind == RAFT_MSG_SNAPSHOT)
        kraft_on_snapshot_chunk(kraft, reply, body);
    else if (body->answer == KRAFT_SNAPSHOT_ID)
        kraft->download = (struct kraft_download){.index = reply->index};
    else if (body->answer == KRAFT_DIVERGES)
        truncate_by_epoch(kraft, reply);
    else if (reply->index == kraft->log.last)
        append_fetched_records(kraft, reply, body);
    else
        return;
    kraft->fetch = (struct kraft_request){0};
    kraft->fetch_failed = RAFT_NONE;
    kraft->has_fetched = true;
    kraft_set_timer(kraft, kraft->options.election_min);
    /* Kafka starts this timer only when its Raft thread gets to the reply, and the variation of
     * that step decides whether two pre-votes cross. It decides nothing without pre-vote, where a
     * candidate must first store its vote: 97 % of Kafka 3.9's first votes split. */
    if (kraft->step_spread_ns && kraft->votes && kraft->options.pre_vote)
        kraft->since_ns += kraft_random_between(kraft, 0, kraft->step_spread_ns);
}
