#include "sim/cluster/logs/sieve.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cluster/logs/match.h"

enum { PART_MIN = 8 }; /* the shortest text that a matcher finds */

struct sieve {
    char **parts;
    size_t count, room;
    struct log_text *texts; /* the parts, as the matcher takes them */
    struct matcher *matcher;
};

static void add_part(struct sieve *sieve, const char *part)
{
    for (size_t i = 0; i < sieve->count; i++)
        if (strcmp(sieve->parts[i], part) == 0)
            return;
    sieve->parts = (char **)make_room((void *)sieve->parts, &sieve->room, sieve->count + 1,
                                      sizeof *sieve->parts);
    sieve->parts[sieve->count++] = copy_text(part);
}

/* The longest run of a text without a field and without any of `breaks`. */
static void longest_part(const char *text, const char *breaks, struct text *part)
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

static void add_with_quotes_as(struct sieve *sieve, const char *part, const char *quote)
{
    struct text escaped = {0};
    for (const char *at = part; *at; at++)
        text_bytes(&escaped, *at == '"' ? quote : at, *at == '"' ? strlen(quote) : 1);
    add_part(sieve, text_of(&escaped));
    text_close(&escaped);
}

static void add_text(struct sieve *sieve, const struct log_format *format, const char *text)
{
    struct text part = {0};
    /* JSON escapes these. hclog's JSON also lacks the colons and equals signs of its text. */
    longest_part(text, format->ids == IDS_NAMES ? "\"\\\t<>&':=" : "\"\\\t<>&'", &part);
    if (part.count >= PART_MIN) {
        add_part(sieve, text_of(&part));
    } else {
        longest_part(text, "", &part);
        add_part(sieve, text_of(&part));
        add_with_quotes_as(sieve, text_of(&part), "\\\"");
    }
    text_close(&part);
}

struct sieve *sieve_new(void)
{
    struct sieve *sieve = allocate(1, sizeof *sieve);
    for (size_t i = 0; i < log_format_count(); i++)
        for (const struct log_text *text = log_format_at(i)->texts; text->text; text++)
            add_text(sieve, log_format_at(i), text->text);
    sieve->texts = allocate(sieve->count + 1, sizeof *sieve->texts);
    for (size_t i = 0; i < sieve->count; i++)
        sieve->texts[i].text = sieve->parts[i];
    const struct log_format format = {.texts = sieve->texts};
    sieve->matcher = matcher_new_live(&format);
    return sieve;
}

void sieve_free(struct sieve *sieve)
{
    for (size_t i = 0; i < sieve->count; i++)
        free(sieve->parts[i]);
    matcher_free(sieve->matcher);
    free(sieve->texts);
    free((void *)sieve->parts);
    free(sieve);
}

const char *sieve_next(const struct sieve *sieve, const char *at, const char *end)
{
    return matcher_next(sieve->matcher, at, end);
}
