/* Encodes and decodes Raft messages as frame payloads. It does no I/O.
 *
 * A payload consists of kind, flags and number of entries (4 bytes each); id, term, index, log term
 * and commit index (8 each); then the body as 8-byte numbers. An entry consists of its term and the
 * number of its command. Commands have no content.
 *
 * A peer with a valid certificate is trusted to follow Raft. Its messages are checked only enough
 * to keep the Raft code from reading past their end. */
#ifndef SIM_LIVE_MEMBER_CODEC_H
#define SIM_LIVE_MEMBER_CODEC_H

#include "raft/raft.h"
#include "sim/base/workers.h"

/* An append with this many entries still fits into a frame. */
enum { CODEC_ENTRIES_MAX = 65536 };

/* A decoded message. Zero it before the first codec_decode, which reuses `body`. The owner frees
 * `body`. */
struct decoded_message {
    uint64_t id;                 /* matches the send event with the receive event */
    struct raft_message message; /* `from` and `to` travel in the frame, and are 0 here */
    uint64_t *body;
    size_t body_room;
};

void codec_encode(struct bytes *out, uint64_t id, const struct raft_message *message,
                  const void *body);
/* Decodes a Raft message, reusing the body buffer of `decoded_message`. Returns false if the bytes
 * are not a message that live nodes send, or if the body does not match the fields. */
bool codec_decode(const uint8_t *bytes, size_t size, struct decoded_message *decoded_message);

#endif
