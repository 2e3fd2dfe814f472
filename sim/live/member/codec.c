#include "sim/live/member/codec.h"

#include "sim/live/member/encoding.h"
#include "sim/live/member/frame.h"

enum { FIELDS = 52, WORD = sizeof(uint64_t), FLAG_REJECT = 1, FLAG_TRANSFER = 2 };

_Static_assert(FIELDS + CODEC_ENTRIES_MAX * sizeof(struct raft_entry) + WORD <= FRAME_PAYLOAD_MAX,
               "the longest append fits into a frame");

/* The kinds of message that live nodes send; their bodies consist of 64-bit numbers. Live nodes
 * send no snapshots and serve no reads. */
static const uint64_t known_kinds = RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(APPEND_REPLY) |
                                    RAFT_MSG_BIT(HEARTBEAT) | RAFT_MSG_BIT(HEARTBEAT_REPLY) |
                                    RAFT_MSG_BIT(VOTE) | RAFT_MSG_BIT(VOTE_REPLY) |
                                    RAFT_MSG_BIT(PREVOTE) | RAFT_MSG_BIT(PREVOTE_REPLY) |
                                    RAFT_MSG_BIT(TIMEOUT_NOW) | RAFT_MSG_BIT(PROPOSE);

void codec_encode(struct bytes *out, uint64_t id, const struct raft_message *message,
                  const void *body)
{
    const uint64_t *words = body;
    must(known_kinds >> message->kind & 1 && message->body_size % WORD == 0);
    put_u32(out, message->kind);
    put_u32(out, (message->reject ? FLAG_REJECT : 0u) | (message->transfer ? FLAG_TRANSFER : 0u));
    put_u32(out, message->entry_count);
    put_u64(out, id);
    put_u64(out, message->term);
    put_u64(out, message->index);
    put_u64(out, message->log_term);
    put_u64(out, message->commit);
    for (size_t i = 0; i < message->body_size / WORD; i++)
        put_u64(out, words[i]);
}

/* Checks that the body is as long as the message's kind and entry count require, because the Raft
 * code relies on that length. Also rejects membership changes. Built-in live nodes never make such
 * a change, and the Raft code would use its node ids unchecked. */
static bool is_body_valid(const struct raft_message *message, const uint64_t *body, size_t words)
{
    if (message->kind == RAFT_MSG_PROPOSE)
        return words == 1 && body[0] != 0 && !raft_is_change(body[0]);
    if (message->kind == RAFT_MSG_APPEND_REPLY && message->reject)
        return words == 1;
    if (message->entry_count > words / 2)
        return false;
    for (size_t i = 0; i < message->entry_count; i++)
        if (raft_is_change(body[2 * i + 1]))
            return false;
    return true;
}

bool codec_decode(const uint8_t *bytes, size_t size, struct decoded_message *decoded_message)
{
    const uint8_t *at = bytes;
    if (size < FIELDS || size > FRAME_PAYLOAD_MAX || (size - FIELDS) % WORD != 0)
        return false;
    uint32_t kind = read_be32(&at);
    uint32_t flags = read_be32(&at);
    if (kind >= RAFT_MSG_KINDS || !(known_kinds >> kind & 1) ||
        flags > (FLAG_REJECT | FLAG_TRANSFER))
        return false;
    struct raft_message *message = &decoded_message->message;
    *message = (struct raft_message){.kind = (uint8_t)kind,
                                     .reject = flags & FLAG_REJECT,
                                     .transfer = flags & FLAG_TRANSFER,
                                     .bytes = (uint32_t)size,
                                     .body_size = (uint32_t)(size - FIELDS)};
    message->entry_count = read_be32(&at);
    decoded_message->id = read_be64(&at);
    message->term = read_be64(&at);
    message->index = read_be64(&at);
    message->log_term = read_be64(&at);
    message->commit = read_be64(&at);
    size_t words = message->body_size / WORD;
    decoded_message->body =
        make_room(decoded_message->body, &decoded_message->body_room, words, WORD);
    for (size_t i = 0; i < words; i++)
        decoded_message->body[i] = read_be64(&at);
    return is_body_valid(message, decoded_message->body, words);
}
