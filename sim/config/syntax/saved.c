#include "sim/config/syntax/saved.h"

#include <string.h>
#include <zlib.h>

#include "sim/base/input.h"
#include "sim/base/scan.h"

static bool is_gzip(const void *bytes, size_t size)
{
    return size >= 2 && memcmp(bytes, "\x1f\x8b", 2) == 0;
}

/* Replaces the bytes of one or more gzip files with their contents. Stops after `limit` bytes.
 * Returns false if the data is damaged or truncated. */
static bool gunzip(struct text *bytes, size_t limit)
{
    enum { GZIP_WINDOW = MAX_WBITS + 16 };
    unsigned char block[16384];
    struct text plain = {0};
    z_stream stream = {.next_in = (Bytef *)bytes->data, .avail_in = (uInt)bytes->count};
    int state = inflateInit2(&stream, GZIP_WINDOW);
    while (state == Z_OK && plain.count <= limit) {
        stream.next_out = block;
        stream.avail_out = sizeof block;
        state = inflate(&stream, Z_NO_FLUSH);
        text_bytes(&plain, (const char *)block, sizeof block - stream.avail_out);
        if (state == Z_STREAM_END && is_gzip(stream.next_in, stream.avail_in))
            state = inflateReset(&stream);
    }
    inflateEnd(&stream);
    text_close(bytes);
    *bytes = plain;
    return state == Z_OK || state == Z_STREAM_END;
}

/* Reads the file, and decompresses it if it is gzipped. Refuses contents of more than `limit`
 * bytes. */
static bool read_and_decompress(const char *path, size_t limit, struct text *bytes,
                                struct error *error)
{
    if (!input_read_bytes(path, limit, bytes, error))
        return false;
    if (bytes->count <= limit && is_gzip(text_of(bytes), bytes->count) && !gunzip(bytes, limit))
        return refuse(error, "%.300s: the gzip file is damaged or truncated", path);
    return bytes->count <= limit ||
           refuse(error, "%.300s: the file is larger than the limit of %zu MiB", path, limit >> 20);
}

/* Appends a character as UTF-8. UTF-16 surrogates become '?', because no setting needs them. */
static void append_utf8(struct text *text, unsigned code)
{
    if (code >= 0xd800 && code < 0xe000)
        code = '?';
    size_t size = code < 0x80 ? 1 : code < 0x800 ? 2 : 3;
    unsigned char bytes[3];
    for (size_t i = size - 1; i > 0; i--, code >>= 6)
        bytes[i] = (unsigned char)(0x80 | (code & 0x3f));
    bytes[0] = (unsigned char)(code | (size == 1 ? 0 : size == 2 ? 0xc0 : 0xe0));
    text_bytes(text, (const char *)bytes, size);
}

/* Appends `bytes` as UTF-8. Input that is neither UTF-16 nor UTF-8 is read as Latin-1. */
static void decode_to_utf8(const struct text *bytes, struct text *text)
{
    const unsigned char *at = (const unsigned char *)text_of(bytes);
    if (is_utf16(text_of(bytes), bytes->count)) {
        size_t high = at[0] == 0xfe || at[0] == 0 ? 0 : 1;
        for (size_t i = 0; i + 1 < bytes->count; i += 2)
            append_utf8(text, (unsigned)at[i + high] << 8 | at[i + 1 - high]);
    } else if (scan_is_utf8(text_of(bytes))) {
        text_bytes(text, text_of(bytes), bytes->count);
    } else {
        for (size_t i = strncmp(text_of(bytes), "\xef\xbb\xbf", 3) == 0 ? 3 : 0; i < bytes->count;
             i++)
            append_utf8(text, at[i] >= 0x80 && at[i] < 0xa0 ? '?' : at[i]);
    }
}

/* Removes byte order marks and normalises line endings. Concatenated files may have a mark in the
 * middle. */
static void strip_boms_and_carriage_returns(struct text *text)
{
    size_t kept = 0;
    for (size_t i = 0; i < text->count; i++)
        if (strncmp(text->data + i, "\xef\xbb\xbf", 3) == 0)
            i += 2;
        else if (text->data[i] != '\r')
            text->data[kept++] = text->data[i];
        else if (text->data[i + 1] != '\n' && text->data[i + 1] != '\r')
            text->data[kept++] = '\n';
    if (text->data)
        text->data[kept] = '\0';
    text->count = kept;
}

bool read_and_decode_text_file(const char *path, size_t limit, struct text *text,
                               struct error *error)
{
    struct text bytes = {0};
    bool ok = read_and_decompress(path, limit, &bytes, error);
    if (ok) {
        decode_to_utf8(&bytes, text);
        strip_boms_and_carriage_returns(text);
    }
    text_close(&bytes);
    return ok && (strlen(text_of(text)) == text->count ||
                  refuse(error, "%.300s: this is not a text file (it contains a zero byte)", path));
}
