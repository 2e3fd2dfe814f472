/* Repairs checksums in fuzzer inputs. A mutation usually breaks a checksum, so the decoder would
 * stop before the code behind that check. Each input is therefore also tried with correct
 * checksums. */
#ifndef TESTS_FUZZ_CHECKSUM_H
#define TESTS_FUZZ_CHECKSUM_H

#include "sim/live/member/encoding.h"

/* Computes the checksum of the `count` bytes at offset `from`, and writes it right after them.
 * Returns false if the input is too short for that. */
static inline bool fix_checksum(uint8_t *bytes, size_t size, uint64_t from, uint64_t count)
{
    if (from + count + 4 > size)
        return false;
    uint32_t sum = checksum(bytes + from, (size_t)count);
    for (unsigned i = 0; i < 4; i++)
        bytes[from + count + i] = (uint8_t)(sum >> (24 - 8 * i));
    return true;
}

#endif
