/* Implements snapshots (KIP-630). If a follower asks for records that the leader has compacted, the
 * leader replies with the id of its latest snapshot. The follower then fetches that snapshot, one
 * chunk at a time.
 *
 * Kafka's FetchSnapshot has no message kinds of its own here, so Raft's kinds and fields are
 * reused:
 *
 *   request   RAFT_MSG_SNAPSHOT_REPLY, despite that name. `index` identifies the snapshot, and
 *             `commit` is the byte offset to read from.
 *   chunk     RAFT_MSG_SNAPSHOT. `commit` is the byte offset after the chunk. Only the first chunk
 *             sets `index`, and only the last carries the cluster's members.
 *   refusal   RAFT_MSG_METADATA_FETCH_REPLY, without records. */
#include <string.h>

#include "raft/kraft/kraft.h"

void kraft_compact(struct kraft *kraft, uint64_t index)
{
    must(index >= kraft->log.first && index <= kraft->view.applied);
    kraft->latest_snapshot = kraft_min(index + kraft->snapshot_keep, kraft->view.applied);
    kraft->base_from = kraft_replay_voter_changes(kraft, index, &kraft->base);
    log_compact(&kraft->log, index);
    kraft->view.first = kraft->log.first;
}

/* ---- the leader ---- */

/* The follower needs a snapshot if its log ends, or may diverge, before the start of the leader's
 * log (Kafka's validateOffsetAndEpoch). */
bool kraft_needs_snapshot(const struct kraft *kraft, const struct raft_message *fetch)
{
    const struct raft_log *log = &kraft->log;
    if (fetch->index < log->first)
        return !log_matches(log, fetch->index, fetch->log_term);
    return fetch->log_term < log->previous_term;
}

/* Answers a fetch with the id of the latest snapshot. The fetch is rejected if the leader is itself
 * still loading that snapshot. */
void kraft_offer_snapshot(struct kraft *kraft, uint32_t to, uint64_t request)
{
    struct raft_message *reply =
        kraft_new_reply(kraft, RAFT_MSG_METADATA_FETCH_REPLY, to, request, 0);
    reply->reject = kraft->view.applied < kraft->latest_snapshot;
    reply->index = kraft->latest_snapshot;
    kraft_body_of(kraft, reply)->answer = KRAFT_SNAPSHOT_ID;
}

/* Answers a FetchSnapshot request with the bytes from the position in request->commit on. */
static void send_chunk(struct kraft *kraft, const struct raft_message *request,
                       uint64_t request_number)
{
    struct raft_members members = kraft->base;
    uint64_t position = kraft_min(request->commit, kraft->snapshot_bytes);
    uint64_t size = kraft_min(kraft->snapshot_bytes - position, kraft->release->chunk_bytes);
    bool last = position + size == kraft->snapshot_bytes;
    struct raft_message *chunk = kraft_new_message(kraft, RAFT_MSG_SNAPSHOT, request->from,
                                                   request_number, last ? sizeof members : 0);
    chunk->index = position == 0 ? request->index : 0;
    chunk->log_term = log_term(&kraft->log, request->index);
    chunk->commit = position + size;
    chunk->bytes += (uint32_t)size;
    if (!last)
        return;
    kraft_replay_voter_changes(kraft, request->index, &members);
    memcpy(kraft_body_of(kraft, chunk) + 1, &members, sizeof members);
}

/* Serves a FetchSnapshot request. A snapshot from before the log's start counts as deleted. */
void kraft_on_fetch_snapshot(struct kraft *kraft, const struct raft_message *request,
                             const struct kraft_body *body)
{
    bool leads = kraft->state == KRAFT_LEADER && body->epoch == kraft->view.term;
    if (!leads || !log_knows(&kraft->log, request->index)) {
        struct raft_message *reply =
            kraft_new_reply(kraft, RAFT_MSG_METADATA_FETCH_REPLY, request->from, body->request, 0);
        reply->reject = !leads;
        /* reply->index stays 0, and a snapshot id of 0 stands for Kafka's SNAPSHOT_NOT_FOUND. */
        kraft_body_of(kraft, reply)->answer = KRAFT_SNAPSHOT_ID;
        return;
    }
    struct kraft_voter *voter = kraft_voter(kraft, request->from);
    if (voter)
        kraft_count_fetch(kraft, voter);
    send_chunk(kraft, request, body->request);
}

/* ---- a follower ---- */

/* Receives one snapshot chunk. After the last chunk, the snapshot replaces the whole log. Like
 * Kafka, the node exits if the snapshot is not ahead of the high watermark, which can only happen
 * if a disk has lost records. */
void kraft_on_snapshot_chunk(struct kraft *kraft, const struct raft_message *chunk,
                             const struct kraft_body *body)
{
    struct raft_snapshot *snapshot = &kraft->restored;
    uint64_t index = kraft->download.index;
    kraft->download.position = chunk->commit;
    if (chunk->body_size < sizeof *body + sizeof snapshot->members)
        return;
    kraft->download = (struct kraft_download){0};
    if (index <= kraft->view.commit) {
        kraft->output->end = RAFT_PANICKED;
        return;
    }
    *snapshot = (struct raft_snapshot){.index = index, .term = chunk->log_term};
    memcpy(&snapshot->members, body + 1, sizeof snapshot->members);
    log_restore(&kraft->log, index, snapshot->term);
    kraft->base = snapshot->members;
    kraft->base_from = kraft->latest_snapshot = kraft->view.commit = index;
    kraft->view.first = index + 1;
    kraft->restores = true;
    kraft_reload_voters(kraft);
    kraft_log_changed(kraft, index + 1);
}
