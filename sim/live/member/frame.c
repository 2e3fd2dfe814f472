#include "sim/live/member/frame.h"

#include "sim/live/member/encoding.h"

/* MAGIC is "RAFT" in ASCII. PREAMBLE is the size of the magic number plus the version field, which
 * begin a frame in every version of the format. */
enum { MAGIC = 0x52414654, PREAMBLE = 8 };

void frame_encode(struct bytes *out, const struct frame *frame)
{
    size_t start = out->size;
    must(frame->size <= FRAME_PAYLOAD_MAX);
    put_u32(out, MAGIC);
    put_u32(out, frame->version);
    put_u64(out, frame->cluster);
    put_u32(out, frame->from);
    put_u32(out, frame->to);
    put_u32(out, (uint32_t)frame->size);
    put_checksum(out, start);
    bytes_add(out, frame->payload, frame->size);
    put_checksum(out, start + FRAME_HEADER);
}

enum frame_status frame_decode(const uint8_t *bytes, size_t size, uint32_t version,
                               struct frame *frame)
{
    const uint8_t *at = bytes;
    if (size < PREAMBLE)
        return FRAME_INCOMPLETE;
    if (read_be32(&at) != MAGIC)
        return FRAME_DAMAGED;
    frame->version = read_be32(&at);
    if (frame->version != version)
        return FRAME_OTHER_VERSION;
    if (size < FRAME_HEADER)
        return FRAME_INCOMPLETE;
    frame->cluster = read_be64(&at);
    frame->from = read_be32(&at);
    frame->to = read_be32(&at);
    frame->size = read_be32(&at);
    frame->payload = bytes + FRAME_HEADER;
    /* The header has its own checksum, or a damaged length would make the reader wait for bytes
     * that never come. */
    if (!checksum_matches(bytes, (size_t)(at - bytes)) || frame->size > FRAME_PAYLOAD_MAX)
        return FRAME_DAMAGED;
    if (size < frame_length(frame))
        return FRAME_INCOMPLETE;
    return checksum_matches(frame->payload, frame->size) ? FRAME_WHOLE : FRAME_DAMAGED;
}
