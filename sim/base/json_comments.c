/* Replaces each character of a comment, and each trailing comma, with a space. The strict scanner
 * then reads the result, and its lines and columns still match the file. */
#include "sim/base/json_comments.h"

#include <string.h>

static bool is_space(char byte)
{
    return byte == ' ' || byte == '\t' || byte == '\n' || byte == '\r';
}

static bool starts_with_two_chars(const char *at, const char *end, const char *pair)
{
    return end - at >= 2 && memcmp(at, pair, 2) == 0;
}

/* Returns the end of the comment that begins at `at`. Returns `at` if no comment begins there, and
 * NULL if it is not closed. */
static const char *comment_end(const char *at, const char *end)
{
    if (*at == '#' || starts_with_two_chars(at, end, "//")) {
        while (at < end && *at != '\n' && *at != '\r')
            at++;
        return at;
    }
    if (!starts_with_two_chars(at, end, "/*"))
        return at;
    for (at += 2; at < end; at++)
        if (starts_with_two_chars(at, end, "*/"))
            return at + 2;
    return NULL;
}

/* Returns the position after the closing quote. An unclosed string ends with its line, and the
 * scanner refuses it later. */
static const char *string_end(const char *at, const char *end)
{
    for (at++; at < end && *at != '\n'; at++)
        if (*at == '"')
            return at + 1;
        else if (*at == '\\' && at + 1 < end)
            at++;
    return at;
}

/* Copies the text to `strict`, replacing comments and trailing commas with spaces. `strict` must be
 * as large as the text. Returns `end`, or the start of a comment that is never closed. */
static const char *blank_comments_and_commas(const char *at, const char *end, char *strict,
                                             size_t *size)
{
    /* `last` points to the last byte outside comments and whitespace. If that byte is a comma after
     * a value, `comma` points to it too. Otherwise `comma` is NULL. */
    char *last = NULL, *comma = NULL;
    while (at < end) {
        const char *next = comment_end(at, end);
        if (!next)
            break;
        if (next > at || is_space(*at)) {
            for (next += next == at; at < next; at++)
                if (((unsigned char)*at & 0xc0) != 0x80)
                    strict[(*size)++] = *at == '\n' ? '\n' : ' ';
            continue;
        }
        if (comma && (*at == ']' || *at == '}'))
            *comma = ' ';
        comma = *at == ',' && last && !strchr("[{,:", *last) ? strict + *size : NULL;
        last = strict + *size;
        for (next = *at == '"' ? string_end(at, end) : at + 1; at < next; at++)
            strict[(*size)++] = *at;
    }
    return at;
}

bool json_open_commented(struct json *json, const char *file, const char *text, size_t size,
                         struct error *error)
{
    char *strict = allocate(size + 1, 1);
    size_t count = 0;
    bool ok = blank_comments_and_commas(text, text + size, strict, &count) == text + size;
    *json = (struct json){.file = file};
    if (ok) {
        ok = json_open(json, file, strict, count, error);
        json->size = size;
    } else {
        struct spot spot = scan_spot(strict, count);
        refuse(error, "%.120s:%u:%u: invalid JSON: this comment has no closing */", file, spot.line,
               spot.column);
    }
    deallocate(strict);
    return ok;
}

/* Returns the first character outside comments and white space, or NULL if there is none. */
static const char *skip_comments(const char *at, const char *end)
{
    while (at && at < end) {
        const char *next = is_space(*at) ? at + 1 : comment_end(at, end);
        if (next == at)
            return at;
        at = next;
    }
    return NULL;
}

bool json_begins_object(const char *text, size_t size)
{
    const char *first = skip_comments(text, text + size);
    if (!first || *first != '{')
        return false;
    const char *second = skip_comments(first + 1, text + size);
    return !second || *second == '"' || *second == '}';
}
