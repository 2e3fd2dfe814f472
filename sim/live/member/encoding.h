/* Encodes numbers as big-endian bytes, so that every machine can read what another wrote. The
 * readers advance `*at` past the number; the caller must check that the bytes are there. */
#ifndef SIM_LIVE_MEMBER_ENCODING_H
#define SIM_LIVE_MEMBER_ENCODING_H

#include <zlib.h>

#include "sim/base/workers.h"

static inline void put_u32(struct bytes *out, uint32_t number)
{
    const uint8_t bytes[] = {(uint8_t)(number >> 24), (uint8_t)(number >> 16),
                             (uint8_t)(number >> 8), (uint8_t)number};
    bytes_add(out, bytes, sizeof bytes);
}

static inline void put_u64(struct bytes *out, uint64_t number)
{
    put_u32(out, (uint32_t)(number >> 32));
    put_u32(out, (uint32_t)number);
}

static inline uint32_t read_be32(const uint8_t **at)
{
    const uint8_t *bytes = *at;
    *at += 4;
    return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

static inline uint64_t read_be64(const uint8_t **at)
{
    uint64_t high = read_be32(at);
    return high << 32 | read_be32(at);
}

/* Returns the CRC-32, which detects every change within four adjacent bytes. */
static inline uint32_t checksum(const uint8_t *bytes, size_t size)
{
    return (uint32_t)crc32_z(0, bytes, size);
}

/* Appends the checksum of what was written since `from`. */
static inline void put_checksum(struct bytes *out, size_t from)
{
    put_u32(out, checksum(out->data + from, out->size - from));
}

/* Returns true if these `size` bytes are followed by their checksum. */
static inline bool checksum_matches(const uint8_t *bytes, size_t size)
{
    const uint8_t *at = bytes + size;
    return read_be32(&at) == checksum(bytes, size);
}

#endif
