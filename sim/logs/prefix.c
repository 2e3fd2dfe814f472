#include "sim/logs/prefix.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"

enum { PREFIXES_MAX = 1000, REACH = 400 };

/* Unrecognised text at the start of a log line, with a hash of its words and a hash of its numbers.
 * The two are separate because a plain number may be only a line number or a process id. */
struct log_prefix {
    uint64_t words, numbers;
    char text[NAME_SIZE];
};

static bool skip_timestamp(const char **at)
{
    struct stamp stamp;
    return stamp_read(at, &(struct date){1971, 1, 1}, &stamp);
}

/* Returns where the program's own text begins in the line: at a JSON object, or at the last
 * timestamp before the log level. */
static const char *program_line_start(const char *line)
{
    if (*line == '{' && line[1] == '"')
        return line;
    const struct level_mark mark = level_find_in_line(line, strlen(line));
    const char *own = line, *end = line + (mark.level ? mark.at : strnlen(line, REACH));
    for (const char *at = line; at < end;) {
        const char *here = at;
        if (at[0] == '{' && at[1] == '"')
            return at;
        if (!skip_timestamp(&at))
            at++;
        else if (mark.level || own == line)
            own = here - (here - line >= 4 && strncmp(here - 4, "raft", 4) == 0 ? 4 : 0);
    }
    return own;
}

/* Returns true for words that do not identify a writer: weekdays, stream names and times. */
static bool is_generic_word(const char *word, size_t size)
{
    static const char *const words[] = {"Mon", "Tue", "Wed",    "Thu",   "Fri",
                                        "Sat", "Sun", "stdout", "stderr"};
    for (size_t i = 0; i < countof(words); i++)
        if (strlen(words[i]) == size && memcmp(words[i], word, size) == 0)
            return true;
    return strspn(word, "0123456789:.,-TZ") >= size && memchr(word, ':', size);
}

/* Mixes the text's words into prefix->words, and its integers into prefix->numbers. Skips times,
 * weekdays, stream names, and numbers with dots other than IPv4 addresses. */
static void hash_words(const char *at, const char *end, struct log_prefix *prefix)
{
    while (at < end) {
        const char *word = at;
        uint64_t hash = 0;
        size_t dots = 0;
        if (skip_timestamp(&at))
            continue;
        for (; at < end && (isalnum((unsigned char)*at) || (*at & 0x80) || strchr(".-_:", *at));
             at++) {
            hash = hash * 131 + (unsigned char)*at;
            dots += *at == '.';
        }
        size_t size = (size_t)(at - word);
        bool is_number = strspn(word, "0123456789.-") >= size && dots != 3;
        uint64_t *sum = is_number ? &prefix->numbers : &prefix->words;
        if (size && !is_generic_word(word, size) && !(is_number && dots))
            *sum = chance_mix(*sum ^ hash);
        at += !size;
    }
}

uint16_t log_prefixes_find_or_add(struct log_prefixes *prefixes, const char *line)
{
    const char *end = program_line_start(line);
    struct log_prefix prefix = {0};
    hash_words(line, end, &prefix);
    if (!prefix.words && !prefix.numbers)
        return 0;
    const uint64_t *found = map_find(&prefixes->by_hash, prefix.words, prefix.numbers);
    if (found || prefixes->count == PREFIXES_MAX)
        return found ? (uint16_t)*found : 0;
    while (end > line && (end[-1] == ' ' || end[-1] == '\t' || end[-1] == '['))
        end--;
    const char *begin = end - min_u64((size_t)(end - line), NAME_SIZE - 1);
    memcpy(prefix.text, begin, (size_t)(end - begin));
    prefixes->items =
        make_room(prefixes->items, &prefixes->room, prefixes->count + 1, sizeof prefix);
    prefixes->items[prefixes->count++] = prefix;
    map_put(&prefixes->by_hash, prefix.words, prefix.numbers, prefixes->count);
    return (uint16_t)prefixes->count;
}

/* Records in logs->merged that `fact` begins with the text `other`, while the line before it in the
 * same log began with `one`. Only the first such change is recorded. */
static void record_first_prefix_change(struct logs *logs, const struct fact *fact,
                                       const struct log_prefix *one, const struct log_prefix *other)
{
    struct merged *merged = &logs->merged;
    if (merged->node)
        return;
    merged->node = fact->node;
    merged->source = fact->source;
    merged->line = fact->line;
    memcpy(merged->prefixes[0], one->text, NAME_SIZE);
    memcpy(merged->prefixes[1], other->text, NAME_SIZE);
}

void log_prefixes_detect_mixed_log(const struct log_prefixes *prefixes, struct logs *logs)
{
    /* A change in the prefix suggests that the log mixes several members' lines. Any changed word
     * counts. A changed number, such as a process id, counts only if an earlier number comes back,
     * which means that two processes alternate. */
    struct map latest = {0}, seen = {0};
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (!fact->prefix)
            continue;
        uint64_t *before = map_put(&latest, fact->source, 0, fact->prefix);
        const struct log_prefix *one = &prefixes->items[*before - 1];
        const struct log_prefix *other = &prefixes->items[fact->prefix - 1];
        bool is_back = (*map_put(&seen, fact->source, fact->prefix, 0))++ > 0;
        if (one->words != other->words || (one != other && is_back))
            record_first_prefix_change(logs, fact, one, other);
        *before = fact->prefix;
    }
    map_close(&latest);
    map_close(&seen);
}

void log_prefixes_close(struct log_prefixes *prefixes)
{
    free(prefixes->items);
    map_close(&prefixes->by_hash);
}
