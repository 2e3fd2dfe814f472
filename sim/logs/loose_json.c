#include "sim/logs/loose_json.h"

#include <stdlib.h>
#include <string.h>

static const char *skip_blanks(const char *at)
{
    while (*at == ' ' || *at == '\t' || *at == '\r' || *at == '\n')
        at++;
    return at;
}

static const char *skip_string(const char *at)
{
    for (at++; *(at += strcspn(at, "\"\\")) == '\\';)
        at += at[1] ? 2 : 1;
    return at + (*at == '"');
}

static const char *skip_value(const char *at)
{
    if (*at == '"')
        return skip_string(at);
    if (*at != '{' && *at != '[')
        return at + strcspn(at, ",]} \t\r\n");
    size_t depth = 0;
    do {
        depth += (size_t)((*at == '{' || *at == '[') - (*at == '}' || *at == ']'));
        at = *at == '"' ? skip_string(at) : at + 1;
    } while (depth && *at);
    return at;
}

bool json_next(const char **at, struct json_item *item)
{
    const char *next = skip_blanks(*at);
    if (*next != '{' && *next != '[' && *next != ',')
        return false;
    item->key[0] = '\0';
    item->value = skip_blanks(next + 1);
    item->end = skip_value(item->value);
    next = skip_blanks(item->end);
    if (*item->value == '"' && *next == ':') {
        json_copy_unescaped(item, item->key, sizeof item->key);
        item->value = skip_blanks(next + 1);
        item->end = skip_value(item->value);
    }
    *at = item->end;
    return item->end > item->value;
}

bool json_find(const char *object, const char *key, struct json_item *item)
{
    while (json_next(&object, item))
        if (strcmp(item->key, key) == 0)
            return true;
    return false;
}

/* Writes the four digits after \u as up to three bytes of UTF-8, and returns the size. Zero and
 * surrogates become a space. */
static size_t decode_unicode_escape(const char *digits, char *text)
{
    char four[5] = {0};
    memcpy(four, digits, 4);
    unsigned long code = strtoul(four, NULL, 16) & 0xffff;
    if (code == 0 || (code >= 0xd800 && code < 0xe000))
        code = ' ';
    size_t size = code < 0x80 ? 1 : code < 0x800 ? 2 : 3;
    for (size_t i = size; i-- > 1; code >>= 6)
        text[i] = (char)(0x80 | (code & 0x3f));
    text[0] = (char)(code | (size == 1 ? 0 : size == 2 ? 0xc0 : 0xe0));
    return size;
}

void json_copy_unescaped(const struct json_item *item, char *text, size_t room)
{
    static const char escapes[] = "bfnrt", meanings[] = "\b\f\n\r\t";
    bool quoted = *item->value == '"';
    size_t count = 0;
    for (const char *at = item->value + quoted; at < item->end && count + 4 < room; at++) {
        if (quoted && *at == '"')
            break;
        if (!quoted || *at != '\\' || at + 1 == item->end) {
            text[count++] = *at;
        } else if (*++at == 'u' && item->end - at > 4) {
            count += decode_unicode_escape(at + 1, text + count);
            at += 4;
        } else {
            const char *escape = strchr(escapes, *at);
            text[count++] = *(escape ? &meanings[escape - escapes] : at);
        }
    }
    text[count] = '\0';
}
