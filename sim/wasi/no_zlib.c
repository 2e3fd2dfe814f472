/* Implements the zlib functions that the WebAssembly build needs. A picture's data never leaves the
 * browser, so it is stored without compression (RFC 1950, and section 3.2.4 of RFC 1951). */
#include <stdint.h>
#include <string.h>
#include <zlib.h>

enum { BLOCK_MAX = 65535, BLOCK_HEAD = 5, STREAM_HEAD = 2, CHECKSUM = 4, ADLER_MODULUS = 65521 };

uLong compressBound(uLong size)
{
    return STREAM_HEAD + size + BLOCK_HEAD * (size / BLOCK_MAX + 1) + CHECKSUM;
}

uLong crc32(uLong crc, const Bytef *bytes, uInt size)
{
    crc = ~crc;
    for (uInt i = 0; i < size; i++) {
        crc ^= bytes[i];
        for (int bit = 0; bit < 8; bit++)
            crc = crc >> 1 ^ (crc & 1 ? 0xedb88320 : 0);
    }
    return ~crc;
}

static uint32_t adler_checksum(const Bytef *bytes, uLong size)
{
    uint32_t low = 1, high = 0;
    for (uLong i = 0; i < size; i++) {
        low = (low + bytes[i]) % ADLER_MODULUS;
        high = (high + low) % ADLER_MODULUS;
    }
    return high << 16 | low;
}

/* Stands in for zlib's function, but wraps the bytes in a zlib stream without compressing them.
 * It does not check the size of `packed`, which must hold compressBound(size) bytes. */
int compress2(Bytef *packed, uLongf *packed_size, const Bytef *bytes, uLong size, int level)
{
    (void)level;
    Bytef *at = packed;
    *at++ = 0x78; /* deflate with a window of 32 KiB */
    *at++ = 0x01; /* makes the header a multiple of 31, as RFC 1950 requires */
    uLong done = 0;
    do {
        uLong count = size - done < BLOCK_MAX ? size - done : BLOCK_MAX;
        const Bytef head[BLOCK_HEAD] = {done + count == size, (Bytef)count, (Bytef)(count >> 8),
                                        (Bytef)~count, (Bytef)(~count >> 8)};
        memcpy(at, head, BLOCK_HEAD);
        memcpy(at + BLOCK_HEAD, bytes + done, count);
        at += BLOCK_HEAD + count;
        done += count;
    } while (done < size);
    uint32_t checksum = adler_checksum(bytes, size);
    for (int shift = 24; shift >= 0; shift -= 8)
        *at++ = (Bytef)(checksum >> shift);
    *packed_size = (uLongf)(at - packed);
    return Z_OK;
}
