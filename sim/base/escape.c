#include "sim/base/escape.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "raft/must.h"

size_t utf8_decode(const char *text, uint32_t *code)
{
    static const struct {
        unsigned char mask, lead;
        uint32_t least; /* smallest code point that may be encoded with this length */
    } forms[] = {{0xe0, 0xc0, 0x80}, {0xf0, 0xe0, 0x800}, {0xf8, 0xf0, 0x10000}};
    const unsigned char *at = (const unsigned char *)text;
    *code = *at;
    if (*at < 0x80)
        return 1;
    *code = 0xdc00 | *at;
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        if ((*at & forms[i].mask) != forms[i].lead)
            continue;
        uint32_t read = *at & (uint32_t)(unsigned char)~forms[i].mask;
        for (size_t more = 1; more <= i + 1; more++) {
            if ((at[more] & 0xc0) != 0x80)
                return 1;
            read = read << 6 | (at[more] & 0x3f);
        }
        if (read < forms[i].least || read > 0x10ffff || (read & ~0x7ffU) == 0xd800)
            return 1;
        *code = read;
        return i + 2;
    }
    return 1;
}

/* Returns true for control characters (C0, DEL, C1), line and paragraph separators, bidirectional
 * formatting characters, the two noncharacters that XML forbids, and surrogates. */
static bool needs_escaping(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || code == 0x61c || code == 0x200e ||
           code == 0x200f || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069) || code == 0xfffe || code == 0xffff ||
           (code & ~0x7ffU) == 0xd800;
}

size_t safe_prefix_length(const char *text)
{
    size_t at = 0;
    while (text[at]) {
        uint32_t code;
        size_t size = utf8_decode(text + at, &code);
        if (needs_escaping(code))
            break;
        at += size;
    }
    return at;
}

size_t escape_first_char(const char *text, char escape[ESCAPE_SIZE])
{
    uint32_t code;
    size_t size = utf8_decode(text, &code);
    snprintf(escape, ESCAPE_SIZE, "\\u%04x", (unsigned)code & 0xffff);
    return size;
}

void escape_into(char *shown, size_t room, const char *text)
{
    size_t count = 0;
    for (;;) {
        size_t plain = safe_prefix_length(text);
        char escape[ESCAPE_SIZE] = "";
        must(count < room);
        size_t fits = plain < room - count ? plain : room - count - 1;
        memcpy(shown + count, text, fits);
        count += fits;
        text += plain;
        if (fits < plain || !*text)
            break;
        text += escape_first_char(text, escape);
        if (strlen(escape) >= room - count)
            break;
        memcpy(shown + count, escape, strlen(escape));
        count += strlen(escape);
    }
    shown[count] = '\0';
}
