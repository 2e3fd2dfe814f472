#include "sim/logs/sieve.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/logs/line.h"
#include "sim/logs/reason.h"
#include "sim/logs/reboot.h"

/* For speed, the search hashes GRAM bytes (a "gram") only at every STRIDE-th position of the input.
 * The table holds STRIDE consecutive grams of each search string, so one of them is hit at any
 * alignment. */
enum { GRAM = 5, STRIDE = 4, PART_MIN = GRAM + STRIDE - 1, HASH_BITS = 15 };

struct gram {
    char *part;
    size_t size, offset; /* the part's size, and the gram's offset in it */
    uint16_t next;       /* 1 + the index of the next gram with this hash, or 0 */
};

struct sieve {
    uint16_t first[1 << HASH_BITS];
    struct gram *grams;
    size_t count, room;
};

static size_t hash_gram(const char *at)
{
    uint32_t four;
    memcpy(&four, at, sizeof four);
    return (four + (uint32_t)(unsigned char)at[4] * 0x01000193U) * 0x9e3779b1U >> (32 - HASH_BITS);
}

static void add_search_string(struct sieve *sieve, const char *part)
{
    size_t size = strlen(part);
    must(size >= PART_MIN && sieve->count + STRIDE < UINT16_MAX);
    for (size_t i = 0; i < sieve->count; i += STRIDE)
        if (strcmp(sieve->grams[i].part, part) == 0)
            return;
    sieve->grams =
        make_room(sieve->grams, &sieve->room, sieve->count + STRIDE, sizeof *sieve->grams);
    char *copy = copy_text(part);
    for (size_t i = 0; i < STRIDE; i++) {
        size_t offset = (size - PART_MIN) / 2 + i;
        uint16_t *first = &sieve->first[hash_gram(part + offset)];
        sieve->grams[sieve->count++] = (struct gram){copy, size, offset, *first};
        *first = (uint16_t)sieve->count;
    }
}

/* Sets `part` to the longest piece of the pattern `text` that contains no {field} and none of the
 * characters in `breaks`. */
static void find_longest_literal(const char *text, const char *breaks, struct text *part)
{
    const char *begin = text;
    text_clear(part);
    for (const char *at = text;; at++) {
        bool is_field = at[0] == '{' && (at[1] == '}' || (at[1] >= 'a' && at[1] <= 'z'));
        if (*at && !is_field && !strchr(breaks, *at))
            continue;
        while (begin < at && *begin == ' ' && strchr(breaks, ':'))
            begin++;
        if ((size_t)(at - begin) > part->count) {
            text_clear(part);
            text_bytes(part, begin, (size_t)(at - begin));
        }
        if (!*at)
            return;
        at = is_field ? strchr(at, '}') : at;
        begin = at + 1;
    }
}

static void add_with_escaped_quotes(struct sieve *sieve, const char *part, const char *quote)
{
    struct text escaped = {0};
    for (const char *at = part; *at; at++)
        text_bytes(&escaped, *at == '"' ? quote : at, *at == '"' ? strlen(quote) : 1);
    add_search_string(sieve, text_of(&escaped));
    text_close(&escaped);
}

static void add_pattern(struct sieve *sieve, const struct log_format *format, const char *text)
{
    struct text part = {0};
    /* Avoid characters that JSON escapes. For hclog also avoid ':' and '=', which only its text
     * format has. */
    find_longest_literal(text, format->uses_hclog ? "\"\\\t<>&':=" : "\"\\\t<>&'", &part);
    if (part.count >= PART_MIN) {
        add_search_string(sieve, text_of(&part));
    } else {
        find_longest_literal(text, "", &part);
        add_search_string(sieve, text_of(&part));
        add_with_escaped_quotes(sieve, text_of(&part), "\\\"");
    }
    text_close(&part);
}

struct sieve *sieve_new(void)
{
    struct sieve *sieve = allocate(1, sizeof *sieve);
    for (size_t i = 0; i < log_format_count(); i++)
        for (const struct log_text *text = log_format_at(i)->texts; text->text; text++)
            add_pattern(sieve, log_format_at(i), text->text);
    static const char *const reboots[] = REBOOT_MARKS;
    for (size_t i = 0; i < countof(reboots); i++)
        add_search_string(sieve, reboots[i]);
    size_t position = 0;
    for (const char *phrase; (phrase = reason_next_phrase(&position)) != NULL;)
        add_search_string(sieve, phrase);
    return sieve;
}

void sieve_free(struct sieve *sieve)
{
    for (size_t i = 0; i < sieve->count; i += STRIDE)
        free(sieve->grams[i].part);
    free(sieve->grams);
    free(sieve);
}

static const char *find_next_search_string(const struct sieve *sieve, const char *at,
                                           const char *end)
{
    size_t size = (size_t)(end - at);
    for (size_t i = 0; i + GRAM <= size; i += STRIDE)
        for (size_t next = sieve->first[hash_gram(at + i)]; next;) {
            const struct gram *gram = &sieve->grams[next - 1];
            size_t begin = i - gram->offset;
            if (gram->offset <= i && gram->size <= size - begin && at[begin] == *gram->part &&
                memcmp(at + begin, gram->part, gram->size) == 0)
                return at + begin;
            next = gram->next;
        }
    return NULL;
}

/* Returns a position in the next line that may match a log pattern, or NULL. A line with a Unicode
 * space counts too, because it may match once that space is replaced. The search works in small
 * windows. Otherwise, the long scan for the next pattern would be repeated after each Unicode
 * space. */
const char *sieve_next_candidate(const struct sieve *sieve, const char *at, const char *end)
{
    enum { WINDOW = 1024 };
    while (at < end) {
        const char *stop =
            end - at > WINDOW ? memchr(at + WINDOW, '\n', (size_t)(end - at) - WINDOW) : NULL;
        stop = stop ? stop : end;
        const char *part = find_next_search_string(sieve, at, stop);
        const char *space = line_find_unicode_space(at, part ? part : stop);
        if (space || part)
            return space ? space : part;
        at = stop;
    }
    return NULL;
}
