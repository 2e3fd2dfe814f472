/* Tests the encoding and decoding of the frames and messages that live nodes exchange. */
#include <stdlib.h>
#include <string.h>

#include "sim/live/member/codec.h"
#include "sim/live/member/encoding.h"
#include "sim/live/member/frame.h"
#include "tests/unit/unit.h"

static struct bytes example_frame(void)
{
    struct bytes out = {0};
    frame_encode(&out, &(struct frame){.version = FRAME_VERSION,
                                       .cluster = UINT64_C(0x0102030405060708),
                                       .from = 2,
                                       .to = 3,
                                       .payload = (const uint8_t *)"123456789",
                                       .size = 9});
    return out;
}

/* The expected checksums were computed with Python's zlib.crc32. The second is also the standard
 * CRC-32 check value, for "123456789". */
TEST(a_frame_has_the_documented_bytes)
{
    static const char expected[] = "RAFT\0\0\0\1\1\2\3\4\5\6\7\10\0\0\0\2\0\0\0\3\0\0\0\11"
                                   "\xba\xf7\x39\xd6"
                                   "123456789\xcb\xf4\x39\x26";
    struct bytes out = example_frame();
    ck_assert_uint_eq(out.size, sizeof expected - 1);
    ck_assert_mem_eq(out.data, expected, out.size);
    free(out.data);
}

TEST(a_frame_is_decoded_whatever_follows_it)
{
    struct bytes out = example_frame();
    struct frame frame;
    size_t length = out.size;
    bytes_add(&out, "more", 4);
    ck_assert_int_eq(frame_decode(out.data, out.size, FRAME_VERSION, &frame), FRAME_WHOLE);
    ck_assert_uint_eq(frame_length(&frame), length);
    ck_assert_uint_eq(frame.cluster, UINT64_C(0x0102030405060708));
    ck_assert(frame.from == 2 && frame.to == 3 && frame.size == 9);
    ck_assert_mem_eq(frame.payload, "123456789", 9);
    free(out.data);
}

TEST(every_prefix_of_a_frame_is_reported_as_incomplete)
{
    struct bytes out = example_frame();
    struct frame frame;
    for (size_t size = 0; size < out.size; size++) {
        uint8_t *copy = memcpy(allocate(size, 1), out.data, size);
        ck_assert_int_eq(frame_decode(copy, size, FRAME_VERSION, &frame), FRAME_INCOMPLETE);
        free(copy);
    }
    free(out.data);
}

TEST(every_flipped_bit_is_detected_without_waiting_for_more_bytes)
{
    struct bytes out = example_frame();
    struct frame frame;
    for (size_t bit = 0; bit < 8 * out.size; bit++) {
        size_t at = bit / 8;
        out.data[at] ^= (uint8_t)(1 << bit % 8);
        assert_quietly(frame_decode(out.data, out.size, FRAME_VERSION, &frame) ==
                       (at >= 4 && at < 8 ? FRAME_OTHER_VERSION : FRAME_DAMAGED));
        out.data[at] ^= (uint8_t)(1 << bit % 8);
    }
    free(out.data);
}

TEST(a_frame_of_another_version_is_recognised_from_its_first_eight_bytes)
{
    struct frame frame;
    ck_assert_int_eq(frame_decode((const uint8_t *)"RAFT\0\0\0\2", 8, FRAME_VERSION, &frame),
                     FRAME_OTHER_VERSION);
}

TEST(a_length_above_the_limit_is_refused_before_the_payload_comes)
{
    struct frame frame;
    for (uint32_t over = 0; over <= 1; over++) {
        struct bytes out = example_frame();
        out.size = FRAME_HEADER - 8;
        put_u32(&out, FRAME_PAYLOAD_MAX + over);
        put_checksum(&out, 0);
        ck_assert_int_eq(frame_decode(out.data, out.size, FRAME_VERSION, &frame),
                         over ? FRAME_DAMAGED : FRAME_INCOMPLETE);
        free(out.data);
    }
}

static const uint64_t two_entries[] = {4, 100, 5, 101};
static const struct raft_message append = {.kind = RAFT_MSG_APPEND,
                                           .transfer = true,
                                           .entry_count = 2,
                                           .body_size = sizeof two_entries,
                                           .term = 5,
                                           .index = UINT64_C(1) << 40,
                                           .log_term = 3,
                                           .commit = 7};

TEST(a_message_is_unchanged_by_encoding_and_decoding)
{
    struct bytes out = {0};
    struct decoded_message decoded_message = {0};
    const struct raft_message *back = &decoded_message.message;
    codec_encode(&out, 77, &append, two_entries);
    ck_assert(codec_decode(out.data, out.size, &decoded_message));
    ck_assert(decoded_message.id == 77 && back->kind == RAFT_MSG_APPEND && back->transfer &&
              !back->reject);
    ck_assert(back->term == 5 && back->index == append.index && back->log_term == 3);
    ck_assert(back->commit == 7 && back->entry_count == 2 && back->body_size == append.body_size);
    ck_assert_mem_eq(decoded_message.body, two_entries, sizeof two_entries);
    free(decoded_message.body);
    free(out.data);
}

TEST(a_truncated_append_message_is_refused)
{
    struct bytes out = {0};
    struct decoded_message decoded_message = {0};
    codec_encode(&out, 77, &append, two_entries);
    for (size_t size = 0; size < out.size; size++)
        assert_quietly(!codec_decode(out.data, size, &decoded_message));
    free(decoded_message.body);
    free(out.data);
}

static const struct {
    struct raft_message message;
    uint64_t body[2];
} invalid[] = {
    {{.kind = RAFT_MSG_APPEND, .entry_count = UINT32_MAX, .body_size = 16}, {1, 1}},
    {{.kind = RAFT_MSG_APPEND, .entry_count = 1, .body_size = 16}, {1, UINT64_MAX}},
    {{.kind = RAFT_MSG_APPEND_REPLY, .reject = true}, {0}},
    {{.kind = RAFT_MSG_PROPOSE}, {0}},
    {{.kind = RAFT_MSG_PROPOSE, .body_size = 8}, {0}},
    {{.kind = RAFT_MSG_PROPOSE, .body_size = 8}, {UINT64_MAX}},
};

TEST_EACH(a_message_with_an_invalid_body_is_refused, 0, countof(invalid))
{
    struct bytes out = {0};
    struct decoded_message decoded_message = {0};
    codec_encode(&out, 1, &invalid[_i].message, invalid[_i].body);
    ck_assert(!codec_decode(out.data, out.size, &decoded_message));
    free(decoded_message.body);
    free(out.data);
}

TEST(message_kinds_that_live_nodes_never_send_are_refused)
{
    const uint8_t kinds[] = {RAFT_MSG_SNAPSHOT, RAFT_MSG_READ_INDEX, RAFT_MSG_KINDS, UINT8_MAX};
    struct bytes out = {0};
    struct decoded_message decoded_message = {0};
    codec_encode(&out, 1, &(struct raft_message){.kind = RAFT_MSG_HEARTBEAT}, NULL);
    ck_assert(codec_decode(out.data, out.size, &decoded_message));
    for (size_t i = 0; i < countof(kinds); i++) {
        out.data[3] = kinds[i];
        ck_assert(!codec_decode(out.data, out.size, &decoded_message));
    }
    free(out.data);
}
