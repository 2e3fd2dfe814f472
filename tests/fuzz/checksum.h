/* A mutation breaks a checksum, and would test nothing behind it. So each input is also tried with
 * its checksums mended. */
#ifndef TESTS_FUZZ_CHECKSUM_H
#define TESTS_FUZZ_CHECKSUM_H

#include "sim/live/member/encoding.h"

/* Writes the checksum of `count` bytes at `from` behind them. False: the input ends before. */
static inline bool mend_checksum(uint8_t *bytes, size_t size, uint64_t from, uint64_t count)
{
    if (from + count + 4 > size)
        return false;
    uint32_t sum = checksum(bytes + from, (size_t)count);
    for (unsigned i = 0; i < 4; i++)
        bytes[from + count + i] = (uint8_t)(sum >> (24 - 8 * i));
    return true;
}

#endif
