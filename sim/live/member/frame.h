/* Splits a stream of bytes into frames, without doing I/O. Numbers are big-endian, and checksums
 * are CRC-32.
 *
 *   bytes   field
 *   4       "RAFT"
 *   4       version; every version begins with these two fields
 *   8       cluster id
 *   4, 4    sender, receiver
 *   4       length of the payload
 *   4       checksum of the fields above: a damaged length must not make the reader wait
 *   length  payload
 *   4       checksum of the payload
 *
 * TLS protects the bytes on the network; the checksums find bugs in the buffers on either side of
 * it. A damaged frame closes the connection, since the next one cannot be found. */
#ifndef SIM_LIVE_MEMBER_FRAME_H
#define SIM_LIVE_MEMBER_FRAME_H

#include "sim/base/workers.h"

enum {
    FRAME_VERSION = 1,
    FRAME_HEADER = 32, /* bytes before the payload */
    FRAME_TRAILER = 4, /* bytes after the payload */
    FRAME_PAYLOAD_MAX = 2 << 20,
};

struct frame {
    uint32_t version;
    uint64_t cluster;
    uint32_t from, to;
    const uint8_t *payload; /* borrowed, not owned */
    size_t size;            /* the payload's size in bytes */
};

enum frame_status {
    FRAME_WHOLE,
    FRAME_INCOMPLETE,    /* valid so far, but more bytes are needed */
    FRAME_OTHER_VERSION, /* another version, whose layout is unknown; the rest is unchecked */
    FRAME_DAMAGED,       /* not a frame, a wrong checksum, or too long */
};

void frame_encode(struct bytes *out, const struct frame *frame);
/* Decodes the first frame in the bytes. `frame` is valid only if the result is FRAME_WHOLE. */
enum frame_status frame_decode(const uint8_t *bytes, size_t size, uint32_t version,
                               struct frame *frame);

static inline size_t frame_length(const struct frame *frame)
{
    return FRAME_HEADER + frame->size + FRAME_TRAILER;
}

#endif
