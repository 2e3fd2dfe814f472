/* The leader appends records, answers fetches, and advances the high watermark as fetches
 * acknowledge records. */
#include <string.h>

#include "raft/kraft/kraft.h"
#include "raft/quorum.h"
#include "raft/room.h"

/* Returns the high watermark, or 0 until the epoch's first record is committed. */
static uint64_t high_watermark(const struct kraft *kraft)
{
    return kraft->view.commit >= kraft->epoch_start ? kraft->view.commit : 0;
}

/* Counts a voter's fetch for check quorum. The timer restarts once a majority, including the
 * leader, has fetched. */
void kraft_count_fetch(struct kraft *kraft, struct kraft_voter *voter)
{
    size_t fetched = kraft->votes;
    voter->fetched = true;
    voter->active_ns = kraft->now_ns + kraft->options.election_min / 2;
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        fetched += kraft->voters[i].fetched;
    if (fetched < quorum_size(kraft->voter_count))
        return;
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        kraft->voters[i].fetched = false;
    kraft_set_timer(kraft, kraft->options.quorum_timeout);
}

/* ---- fetch replies ---- */

/* Adds a reply to `fetch` to this step's output, with room for `records` records. Returns the reply
 * so that the caller can complete it. */
static struct raft_message *new_fetch_reply(struct kraft *kraft, const struct kraft_parked *fetch,
                                            uint32_t records)
{
    struct raft_message *reply =
        kraft_new_reply(kraft, RAFT_MSG_METADATA_FETCH_REPLY, fetch->from, fetch->request, records);
    reply->index = fetch->index;
    reply->commit = fetch->commit;
    return reply;
}

/* Answers a fetch with the records after its position, if any, and the current high watermark. */
static void send_records(struct kraft *kraft, const struct kraft_parked *fetch)
{
    uint64_t count = batch_count(&kraft->appends, &kraft->log, fetch->index + 1);
    struct raft_message *reply = new_fetch_reply(kraft, fetch, (uint32_t)count);
    reply->commit = high_watermark(kraft);
    log_copy(&kraft->log, fetch->index + 1, count,
             (struct raft_entry *)(void *)(kraft_body_of(kraft, reply) + 1));
}

/* Answers all fetches that are waiting (parked) at the leader. A voter's parked fetch is counted
 * for check quorum a second time, because Kafka processes the fetch again when it wakes. */
static void answer_parked_fetches(struct kraft *kraft)
{
    for (size_t i = kraft->parked_first; i < kraft->parked_count; i++) {
        struct kraft_voter *voter = kraft_voter(kraft, kraft->parked[i].from);
        if (voter)
            kraft_count_fetch(kraft, voter);
        send_records(kraft, &kraft->parked[i]);
    }
    kraft->parked_first = kraft->parked_count = 0;
}

/* Queues a fetch that found no new records. The fetch waits until the leader has something new to
 * send, or until it expires. */
static void park_fetch(struct kraft *kraft, const struct kraft_parked *fetch)
{
    if (kraft->parked_first > kraft->parked_count / 2) {
        kraft->parked_count -= kraft->parked_first;
        memmove(kraft->parked, kraft->parked + kraft->parked_first,
                kraft->parked_count * sizeof *fetch);
        kraft->parked_first = 0;
    }
    kraft->parked =
        room_for(kraft->parked, &kraft->parked_room, kraft->parked_count + 1, sizeof *fetch);
    kraft->parked[kraft->parked_count++] = *fetch;
}

/* Sends an empty reply to each waiting (parked) fetch that has expired. Returns the time of the
 * next expiry, or KRAFT_NEVER. */
static uint64_t expire_parked_fetches(struct kraft *kraft)
{
    for (; kraft->parked_first < kraft->parked_count; kraft->parked_first++) {
        const struct kraft_parked *fetch = &kraft->parked[kraft->parked_first];
        if (fetch->expires_ns > kraft->now_ns)
            return fetch->expires_ns;
        new_fetch_reply(kraft, fetch, 0);
    }
    return KRAFT_NEVER;
}

/* ---- the high watermark ---- */

/* Advances the high watermark to the index that a majority holds, but only to a record of this
 * epoch (Raft paper, figure 8). From Kafka 4.1 on, parked fetches are answered at once, so that
 * followers learn of the commit. In older versions, parked fetches wait for the next record or
 * for their timeout. */
void kraft_update_high_watermark(struct kraft *kraft)
{
    uint64_t matches[RAFT_VOTERS_MAX];
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        matches[i] = kraft->voters[i].id == kraft->id ? kraft->stable : kraft->voters[i].match;
    uint64_t held = quorum_index(matches, kraft->voter_count);
    if (held < kraft->epoch_start || held <= kraft->view.commit)
        return;
    kraft->view.commit = held;
    if (kraft->release->sends_commits)
        answer_parked_fetches(kraft);
    if (!kraft->votes && held >= kraft->view.configured)
        kraft_resign(kraft, RAFT_NONE);
}

/* Handles a fetch. If the follower's log matches the leader's at the fetch position, the fetch
 * acknowledges all records up to there. */
void kraft_on_fetch(struct kraft *kraft, const struct raft_message *request,
                    const struct kraft_body *body)
{
    struct kraft_parked fetch = {.from = request->from,
                                 .request = body->request,
                                 .index = request->index,
                                 .expires_ns = kraft->now_ns + KRAFT_FETCH_WAIT_NS};
    bool leads = kraft->state == KRAFT_LEADER && body->epoch == kraft->view.term;
    if (leads && kraft_needs_snapshot(kraft, request)) {
        kraft_offer_snapshot(kraft, request->from, body->request);
        return;
    }
    if (leads && !log_matches(&kraft->log, request->index, request->log_term)) {
        fetch.index = kraft_epoch_end(kraft, request->log_term);
        struct raft_message *reply = new_fetch_reply(kraft, &fetch, 0);
        reply->log_term = log_term(&kraft->log, fetch.index);
        kraft_body_of(kraft, reply)->answer = KRAFT_DIVERGES;
        return;
    }
    struct kraft_voter *voter = leads ? kraft_voter(kraft, request->from) : NULL;
    if (voter) {
        voter->match = request->index;
        kraft_count_fetch(kraft, voter);
        kraft_update_high_watermark(kraft);
    }
    /* The leader may have just committed its own removal. */
    if (!leads || kraft->state != KRAFT_LEADER) {
        new_fetch_reply(kraft, &fetch, 0)->reject = true;
        return;
    }
    if (request->index >= kraft->view.commit)
        raft_set_add(&kraft->caught_up, request->from);
    fetch.commit = high_watermark(kraft);
    if (request->index < kraft->log.last ||
        (kraft->release->sends_commits && request->commit < fetch.commit))
        send_records(kraft, &fetch);
    else
        park_fetch(kraft, &fetch);
}

/* ---- appends ---- */

/* Queues a record for the next append. The first record of a batch starts the linger time. */
static void add_to_batch(struct kraft *kraft, uint64_t id)
{
    if (kraft->batch_count == 0)
        kraft->drain_ns = kraft->now_ns + KRAFT_LINGER_NS;
    kraft->batch =
        room_for(kraft->batch, &kraft->batch_room, kraft->batch_count + 1, sizeof *kraft->batch);
    kraft->batch[kraft->batch_count++] = (struct raft_entry){kraft->view.term, id};
}

/* Appends the queued records to the log, and sends them in reply to the waiting fetches. */
static void append_batch(struct kraft *kraft)
{
    kraft_append(kraft, kraft->batch, kraft->batch_count);
    kraft->batch_count = 0;
    answer_parked_fetches(kraft);
}

/* Reports the proposal `id` as dropped, or as refused if it is a voter change. */
static void drop_proposal(struct kraft *kraft, uint64_t id)
{
    enum raft_note_kind kind =
        raft_is_change(id) ? RAFT_NOTE_INPUT_REFUSED : RAFT_NOTE_PROPOSAL_DROPPED;
    kraft_report_event(
        kraft, (struct raft_note){.kind = (uint8_t)kind, .term = kraft->view.term, .value = id});
}

/* Only the leader accepts proposals; followers do not forward them. A voter change is appended at
 * once, without the linger time. */
void kraft_on_propose(struct kraft *kraft, uint64_t id)
{
    if (kraft->state != KRAFT_LEADER || (raft_is_change(id) && !kraft_allows_change(kraft, id))) {
        drop_proposal(kraft, id);
        return;
    }
    add_to_batch(kraft, id);
    if (!raft_is_change(id))
        return;
    append_batch(kraft);
    kraft_set_timer(kraft, kraft->options.quorum_timeout);
}

/* ---- starting and ending an epoch ---- */

void kraft_begin_epoch(struct kraft *kraft)
{
    kraft->epoch_start = kraft->log.last + 1;
    kraft->stable = 0;
    kraft->caught_up = (struct raft_set){{0}};
    kraft->begin_ns = kraft->now_ns;
    kraft->idle_ns = kraft->now_ns + kraft->options.heartbeat;
    kraft_set_timer(kraft, kraft->options.quorum_timeout);
    add_to_batch(kraft, kraft_leader_change_id(kraft->id));
    append_batch(kraft);
}

/* Cleans up when the leader steps down: rejects parked fetches and drops unappended proposals. */
void kraft_end_epoch(struct kraft *kraft)
{
    for (size_t i = kraft->parked_first; i < kraft->parked_count; i++)
        new_fetch_reply(kraft, &kraft->parked[i], 0)->reject = true;
    for (size_t i = 0; i < kraft->batch_count; i++)
        if (kraft->batch[i].id)
            drop_proposal(kraft, kraft->batch[i].id);
    kraft->parked_first = kraft->parked_count = kraft->batch_count = 0;
}

/* Schedules BeginQuorumEpoch for the other voters, twice per fetch timeout. From Kafka 4.2 on,
 * voters that have fetched recently are skipped. */
static void announce_epoch(struct kraft *kraft)
{
    for (uint32_t i = 0; i < kraft->voter_count; i++) {
        struct kraft_voter *voter = &kraft->voters[i];
        voter->due = voter->id != kraft->id &&
                     (!kraft->release->skips_active_voters || kraft->now_ns >= voter->active_ns);
    }
    kraft->requests_ns = 0;
    kraft->begin_ns = kraft->now_ns + (kraft->options.election_min + 1) / 2;
}

uint64_t kraft_poll_leader(struct kraft *kraft)
{
    /* Like Kafka's controller, the leader appends a no-op record every heartbeat interval. All
     * parked fetches are then answered with that record. */
    if (kraft->now_ns >= kraft->idle_ns) {
        add_to_batch(kraft, 0);
        kraft->idle_ns = kraft->now_ns + kraft->options.heartbeat;
    }
    if (kraft->batch_count > 0 && kraft->now_ns >= kraft->drain_ns)
        append_batch(kraft);
    if (kraft->now_ns >= kraft->begin_ns)
        announce_epoch(kraft);
    uint64_t next_ns =
        kraft_min(kraft_min(kraft->idle_ns, kraft->begin_ns), expire_parked_fetches(kraft));
    return kraft->batch_count > 0 ? kraft_min(next_ns, kraft->drain_ns) : next_ns;
}
