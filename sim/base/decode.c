#include "sim/base/decode.h"

#include <errno.h>
#include <iconv.h>
#include <string.h>

#define UTF8_MARK "\xef\xbb\xbf"

enum { CHUNK = 1 << 14, HELD_MAX = 8, MARK_SIZE = sizeof UTF8_MARK - 1 };

struct decoder {
    bool converts;
    iconv_t converter;
    size_t wide_count; /* bytes in `wide`: the first part of a character */
    char wide[CHUNK / 2];
    /* `chunk` has finished text in [at, end). It is followed, in [held, size), by bytes that may
     * begin a mark or a line ending, and so must wait for the next chunk. */
    size_t at, end, held, size;
    char chunk[HELD_MAX + CHUNK];
};

/* Returns iconv's name for the encoding that a UTF-16 mark selects, or NULL. */
static const char *marked_encoding(const char *bytes, size_t size)
{
    if (size >= 2 && memcmp(bytes, "\xff\xfe", 2) == 0)
        return "UTF-16LE";
    return size >= 2 && memcmp(bytes, "\xfe\xff", 2) == 0 ? "UTF-16BE" : NULL;
}

bool is_utf16(const char *bytes, size_t size)
{
    return marked_encoding(bytes, size) || (size >= 4 && !bytes[0] != !bytes[1] &&
                                            !bytes[0] == !bytes[2] && !bytes[1] == !bytes[3]);
}

/* Reads up to CHUNK bytes of UTF-8 into `to`, and returns their number. */
static size_t read_utf8(struct byte_stream *text, char *to)
{
    struct decoder *decoder = text->state;
    if (!decoder->converts)
        return stream_read(text->outer, to, CHUNK);
    char *wide = decoder->wide;
    size_t room = CHUNK;
    decoder->wide_count += stream_read(text->outer, wide + decoder->wide_count,
                                       sizeof decoder->wide - decoder->wide_count);
    if (iconv(decoder->converter, &wide, &decoder->wide_count, &to, &room) == SIZE_MAX &&
        errno == EILSEQ)
        refuse(&text->problem, "this file begins as UTF-16, but is not valid UTF-16");
    memmove(decoder->wide, wide, decoder->wide_count);
    return CHUNK - room;
}

/* Drops byte order marks, which joined files have in the middle. Returns the new size. */
static size_t drop_marks(char *text, size_t size)
{
    char *to = memchr(text, UTF8_MARK[0], size), *end = text + size;
    if (!to)
        return size;
    for (const char *at = to; at < end;) {
        if (end - at >= MARK_SIZE && memcmp(at, UTF8_MARK, MARK_SIZE) == 0)
            at += MARK_SIZE;
        else
            *to++ = *at++;
    }
    return (size_t)(to - text);
}

/* Drops the carriage returns before a line feed, and turns the others into line feeds. Returns the
 * new size. */
static size_t unify_line_endings(char *text, size_t size)
{
    char *to = memchr(text, '\r', size), *end = text + size;
    if (!to)
        return size;
    for (const char *at = to; at < end;) {
        size_t returns = 0;
        for (; at < end && *at == '\r'; at++)
            returns++;
        if (returns && (at == end || *at != '\n')) {
            memset(to, '\n', returns);
            to += returns;
        }
        if (at < end)
            *to++ = *at++;
    }
    return (size_t)(to - text);
}

static bool may_be_unfinished(char last)
{
    return last == '\r' || last == UTF8_MARK[0] || last == UTF8_MARK[1];
}

/* Decodes the next chunk, which may give no text. Returns false at the end of the input. */
static bool decode_chunk(struct byte_stream *text)
{
    struct decoder *decoder = text->state;
    char *chunk = decoder->chunk;
    size_t kept = decoder->size - decoder->held;
    memmove(chunk, chunk + decoder->held, kept);
    size_t added = read_utf8(text, chunk + kept);
    decoder->held = decoder->size = kept + added;
    while (added && decoder->held && decoder->size - decoder->held < HELD_MAX &&
           may_be_unfinished(chunk[decoder->held - 1]))
        decoder->held--;
    decoder->at = 0;
    decoder->end = unify_line_endings(chunk, drop_marks(chunk, decoder->held));
    return decoder->size > 0;
}

static size_t fill_from_decoder(struct byte_stream *text, char *bytes, size_t room)
{
    struct decoder *decoder = text->state;
    while (decoder->at == decoder->end && !*text->problem.text && decode_chunk(text))
        ;
    size_t count = min_u64(room, decoder->end - decoder->at);
    memcpy(bytes, decoder->chunk + decoder->at, count);
    decoder->at += count;
    if (count == 0 && *text->outer->problem.text)
        text->problem = text->outer->problem;
    return count;
}

struct byte_stream decode_open(struct byte_stream *bytes)
{
    struct decoder *decoder = allocate(1, sizeof *decoder);
    struct byte_stream text = stream_inside(bytes, fill_from_decoder, decoder);
    if (!bytes->head_size)
        stream_buffer_head(bytes);
    const char *encoding = marked_encoding(bytes->head, bytes->head_size);
    if (encoding) {
        decoder->converter = iconv_open("UTF-8", encoding);
        decoder->converts = (intptr_t)decoder->converter != -1;
    }
    if (!decoder->converts && is_utf16(bytes->head, bytes->head_size))
        refuse(&text.problem, "this file is UTF-16%s; save it as UTF-8",
               encoding ? "" : " without a byte order mark");
    return text;
}

void decode_close(struct byte_stream *text)
{
    struct decoder *decoder = text->state;
    if (decoder->converts)
        iconv_close(decoder->converter);
    deallocate(decoder);
}
