/* Fuzzes the decoders of frames and messages. They must never read out of bounds, and any input
 * that they accept must encode to the same bytes again. */
#include <stdlib.h>
#include <string.h>

#include "sim/live/member/codec.h"
#include "sim/live/member/frame.h"
#include "tests/fuzz/checksum.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* If the bytes decode as a message, checks that an append's entries fit its body, and that the
 * message encodes to the same bytes again. */
static void check_message_round_trip(const uint8_t *bytes, size_t size)
{
    struct decoded_message decoded_message = {0};
    struct bytes again = {0};
    if (codec_decode(bytes, size, &decoded_message)) {
        const struct raft_message *message = &decoded_message.message;
        must(message->kind != RAFT_MSG_APPEND ||
             (uint64_t)message->entry_count * sizeof(struct raft_entry) <= message->body_size);
        codec_encode(&again, decoded_message.id, message, decoded_message.body);
        must(again.size == size && memcmp(again.data, bytes, size) == 0);
    }
    free(decoded_message.body);
    free(again.data);
}

/* For each whole frame at the start of the bytes, checks that it and its message encode to the same
 * bytes again, and that it counts as incomplete without its last byte. */
static void check_frames_round_trip(const uint8_t *bytes, size_t size)
{
    struct frame frame, part;
    struct bytes again = {0};
    while (frame_decode(bytes, size, FRAME_VERSION, &frame) == FRAME_WHOLE) {
        size_t length = frame_length(&frame);
        again.size = 0;
        frame_encode(&again, &frame);
        must(length <= size && again.size == length && memcmp(again.data, bytes, length) == 0);
        must(frame_decode(bytes, length - 1, FRAME_VERSION, &part) == FRAME_INCOMPLETE);
        check_message_round_trip(frame.payload, frame.size);
        bytes += length;
        size -= length;
    }
    free(again.data);
}

/* Checks the input as one message and as a series of frames, and then as frames with repaired
 * checksums. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint8_t *fixed = memcpy(allocate(size, 1), data, size);
    for (uint64_t at = 0; fix_checksum(fixed, size, at, FRAME_HEADER - 4);) {
        const uint8_t *field = fixed + at + FRAME_HEADER - 8;
        uint64_t payload = read_be32(&field);
        fix_checksum(fixed, size, at + FRAME_HEADER, payload);
        at += FRAME_HEADER + payload + FRAME_TRAILER;
    }
    check_message_round_trip(data, size);
    check_frames_round_trip(data, size);
    check_frames_round_trip(fixed, size);
    free(fixed);
    return 0;
}
