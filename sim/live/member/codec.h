/* The core's messages as payloads of frames. No I/O here.
 *
 * A payload is kind, flags and number of entries (4 bytes each); id, term, index, log term and
 * commit index (8 each); then the body as 8-byte numbers. An entry is its term and the number of
 * its command. Commands have no content.
 *
 * A peer with a good certificate is trusted to follow Raft. Its messages are checked only so far
 * that the core cannot read past their end. */
#ifndef SIM_LIVE_MEMBER_CODEC_H
#define SIM_LIVE_MEMBER_CODEC_H

#include "raft/raft.h"
#include "sim/base/workers.h"

/* An append of so many entries fits into a frame. */
enum { CODEC_ENTRIES_MAX = 65536 };

/* {0} is ready for codec_decode, which reuses `body`; the owner frees it. */
struct letter {
    uint64_t id;                 /* pairs the reports of sender and receiver */
    struct raft_message message; /* `from` and `to` travel in the frame, and are 0 here */
    uint64_t *body;
    size_t body_room;
};

void codec_encode(struct bytes *out, uint64_t id, const struct raft_message *message,
                  const void *body);
/* False: it is no message that a live node sends, or its body is not what its fields announce. */
bool codec_decode(const uint8_t *bytes, size_t size, struct letter *letter);

#endif
