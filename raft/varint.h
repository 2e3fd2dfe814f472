/* Encodes integers with variable length. Each byte holds seven bits, lowest first, and its top bit
 * is set if more bytes follow. */
#ifndef RAFT_VARINT_H
#define RAFT_VARINT_H

#include <stdint.h>

enum { VARINT_BYTES_MAX = 10 };

/* Writes `number` at `at`, and returns a pointer past the last byte written. */
static inline unsigned char *varint_put(unsigned char *at, uint64_t number)
{
    for (; number >= 0x80; number >>= 7)
        *at++ = (unsigned char)(number | 0x80);
    *at++ = (unsigned char)number;
    return at;
}

/* Decodes the integer at `*at`, and moves `*at` past its last byte. */
static inline uint64_t varint_read(const unsigned char **at)
{
    uint64_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
        unsigned char byte = *(*at)++;
        number |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80)
            return number;
    }
}

#endif
