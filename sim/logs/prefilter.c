#include "sim/logs/prefilter.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/logs/line.h"
#include "sim/logs/reason.h"
#include "sim/logs/reboot.h"

/* For speed, the search hashes GRAM bytes (a "gram") only at every STRIDE-th position of the input.
 * The table holds STRIDE consecutive grams of each search string, so one of them is hit at any
 * alignment. */
enum { GRAM = 5, STRIDE = 4, STRING_MIN = GRAM + STRIDE - 1, HASH_BITS = 15 };

struct gram {
    char *string;
    size_t size, offset; /* the search string's size, and the gram's offset in it */
    uint16_t next;       /* 1 + the index of the next gram with this hash, or 0 */
};

struct prefilter {
    uint16_t first[1 << HASH_BITS];
    struct gram *grams;
    size_t count, room;
};

/* Hashes the GRAM bytes at `at` to an index into prefilter->first. */
static size_t hash_gram(const char *at)
{
    uint32_t four;
    memcpy(&four, at, sizeof four);
    return (four + (uint32_t)(unsigned char)at[4] * 0x01000193U) * 0x9e3779b1U >> (32 - HASH_BITS);
}

/* Adds a copy of the string, unless it is already there. Indexes STRIDE overlapping pieces from its
 * middle by their hashes. */
static void add_search_string(struct prefilter *prefilter, const char *string)
{
    size_t size = strlen(string);
    must(size >= STRING_MIN && prefilter->count + STRIDE < UINT16_MAX);
    for (size_t i = 0; i < prefilter->count; i += STRIDE)
        if (strcmp(prefilter->grams[i].string, string) == 0)
            return;
    prefilter->grams = make_room(prefilter->grams, &prefilter->room, prefilter->count + STRIDE,
                                 sizeof *prefilter->grams);
    char *copy = copy_text(string);
    for (size_t i = 0; i < STRIDE; i++) {
        size_t offset = (size - STRING_MIN) / 2 + i;
        uint16_t *first = &prefilter->first[hash_gram(string + offset)];
        prefilter->grams[prefilter->count++] = (struct gram){copy, size, offset, *first};
        *first = (uint16_t)prefilter->count;
    }
}

/* Sets `string` to the longest piece of the pattern `text` that contains no {field} and none of the
 * characters in `breaks`. If `breaks` contains ':', leading spaces are left out. */
static void find_longest_literal(const char *text, const char *breaks, struct text *string)
{
    const char *begin = text;
    text_clear(string);
    for (const char *at = text;; at++) {
        bool is_field = at[0] == '{' && (at[1] == '}' || (at[1] >= 'a' && at[1] <= 'z'));
        if (*at && !is_field && !strchr(breaks, *at))
            continue;
        while (begin < at && *begin == ' ' && strchr(breaks, ':'))
            begin++;
        if ((size_t)(at - begin) > string->count) {
            text_clear(string);
            text_bytes(string, begin, (size_t)(at - begin));
        }
        if (!*at)
            return;
        at = is_field ? strchr(at, '}') : at;
        begin = at + 1;
    }
}

/* Adds a search string to the prefilter, with each double quote replaced by `quote`. */
static void add_string_with_escaped_quotes(struct prefilter *prefilter, const char *string,
                                           const char *quote)
{
    struct text escaped = {0};
    for (const char *at = string; *at; at++)
        text_bytes(&escaped, *at == '"' ? quote : at, *at == '"' ? strlen(quote) : 1);
    add_search_string(prefilter, text_of(&escaped));
    text_close(&escaped);
}

/* Makes the prefilter search for the longest literal part of the log pattern `text`. */
static void add_literal_of_pattern(struct prefilter *prefilter, const struct log_format *format,
                                   const char *text)
{
    struct text string = {0};
    /* Avoid characters that JSON escapes. For hclog also avoid ':' and '=', which only its text
     * format has. */
    find_longest_literal(text, format->uses_hclog ? "\"\\\t<>&':=" : "\"\\\t<>&'", &string);
    if (string.count >= STRING_MIN) {
        add_search_string(prefilter, text_of(&string));
    } else {
        find_longest_literal(text, "", &string);
        add_search_string(prefilter, text_of(&string));
        add_string_with_escaped_quotes(prefilter, text_of(&string), "\\\"");
    }
    text_close(&string);
}

/* Creates the prefilter that finds the log lines worth decoding. It searches for parts of the log
 * patterns, for reboot markers and for phrases about errors or elections. */
struct prefilter *prefilter_new(void)
{
    struct prefilter *prefilter = allocate(1, sizeof *prefilter);
    for (size_t i = 0; i < log_format_count(); i++)
        for (const struct log_text *text = log_format_at(i)->texts; text->text; text++)
            add_literal_of_pattern(prefilter, log_format_at(i), text->text);
    static const char *const reboots[] = REBOOT_MARKS;
    for (size_t i = 0; i < countof(reboots); i++)
        add_search_string(prefilter, reboots[i]);
    size_t position = 0;
    for (const char *phrase; (phrase = reason_next_error_phrase(&position)) != NULL;)
        add_search_string(prefilter, phrase);
    for (const char *const *phrase = election_phrases; *phrase; phrase++)
        add_search_string(prefilter, *phrase);
    return prefilter;
}

void prefilter_free(struct prefilter *prefilter)
{
    for (size_t i = 0; i < prefilter->count; i += STRIDE)
        free(prefilter->grams[i].string);
    free(prefilter->grams);
    free(prefilter);
}

/* Returns where one of the prefilter's strings next occurs in [at, end), or NULL. */
static const char *find_next_search_string(const struct prefilter *prefilter, const char *at,
                                           const char *end)
{
    size_t size = (size_t)(end - at);
    for (size_t i = 0; i + GRAM <= size; i += STRIDE)
        for (size_t next = prefilter->first[hash_gram(at + i)]; next;) {
            const struct gram *gram = &prefilter->grams[next - 1];
            size_t begin = i - gram->offset;
            if (gram->offset <= i && gram->size <= size - begin && at[begin] == *gram->string &&
                memcmp(at + begin, gram->string, gram->size) == 0)
                return at + begin;
            next = gram->next;
        }
    return NULL;
}

const char *prefilter_next_candidate(const struct prefilter *prefilter, const char *at,
                                     const char *end)
{
    /* A line with a Unicode space counts too, because it may match once that space is replaced. The
     * search covers about 1 KiB at a time, so that little scanning is wasted when a Unicode space
     * comes before the next pattern. */
    enum { WINDOW = 1024 };
    while (at < end) {
        const char *stop =
            end - at > WINDOW ? memchr(at + WINDOW, '\n', (size_t)(end - at) - WINDOW) : NULL;
        stop = stop ? stop : end;
        const char *string = find_next_search_string(prefilter, at, stop);
        const char *space = line_find_unicode_space(at, string ? string : stop);
        if (space || string)
            return space ? space : string;
        at = stop;
    }
    return NULL;
}
