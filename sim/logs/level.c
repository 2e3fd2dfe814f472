#include "sim/logs/level.h"

#include <string.h>

/* A text line's level must be in its first HEAD bytes. In JSON it may be anywhere. */
enum { HEAD = 256 };

struct level_word {
    const char *text;
    enum log_level level;
};

static bool is_capital(char c)
{
    return c >= 'A' && c <= 'Z';
}

static bool is_letter(char c)
{
    return is_capital((char)(c & ~' '));
}

/* Returns the level that the word at `at` names, ignoring case. */
static struct level_mark level_name_at(const char *line, size_t at)
{
    static const struct level_word names[] = {
        {"INFO", LEVEL_INFO},    {"WARN", LEVEL_WARNING},    {"ERROR", LEVEL_ERROR},
        {"DEBUG", LEVEL_INFO},   {"TRACE", LEVEL_INFO},      {"NOTICE", LEVEL_INFO},
        {"DEBG", LEVEL_INFO},    {"WARNING", LEVEL_WARNING}, {"ERR", LEVEL_ERROR},
        {"ERRO", LEVEL_ERROR},   {"SEVERE", LEVEL_ERROR},    {"FATAL", LEVEL_FATAL},
        {"FATA", LEVEL_FATAL},   {"PANIC", LEVEL_FATAL},     {"CRIT", LEVEL_FATAL},
        {"DPANIC", LEVEL_FATAL}, {"CRITICAL", LEVEL_FATAL},
    };
    for (const struct level_word *name = names; name < names + countof(names); name++) {
        size_t size = 0;
        while (name->text[size] && (line[at + size] & ~' ') == name->text[size])
            size++;
        char after = name->text[size] ? '_' : line[at + size];
        if (!is_letter(after) && after != '_' && after != '.' && after != '-')
            return (struct level_mark){name->level, at, at + size};
    }
    return (struct level_mark){LEVEL_NONE, 0, 0};
}

/* Recognises errors that runtimes, command-line tools, systemd and the kernel print without a
 * level. */
static struct level_mark error_phrase_at(const char *line, size_t at)
{
    static const struct level_word phrases[] = {
        {"panic: ", LEVEL_FATAL},
        {"fatal error: ", LEVEL_FATAL},
        {"Out of memory: Kill", LEVEL_FATAL},
        {"out of memory: Kill", LEVEL_FATAL},
        {"Exception in thread ", LEVEL_ERROR},
        {"Error: ", LEVEL_ERROR},
        {"Error ", LEVEL_ERROR},
        {"Main process exited, ", LEVEL_FATAL},
    };
    for (const struct level_word *one = phrases; one < phrases + countof(phrases); one++)
        if (line[at] == one->text[0] && line[at + 1] == one->text[1] &&
            strncmp(line + at, one->text, strlen(one->text)) == 0)
            return (struct level_mark){one->level, at, at};
    return (struct level_mark){LEVEL_NONE, 0, 0};
}

/* Recognises one-letter levels, such as capnslog's "W | " and klog's "W0304 ". */
static struct level_mark level_letter_at(const char *line, size_t at)
{
    const char *rest = line + at + 1;
    size_t size = at && strncmp(rest, " | ", 3) == 0                  ? 3
                  : strspn(rest, "0123456789") == 4 && rest[4] == ' ' ? 5
                                                                      : 0;
    enum log_level level = !size                      ? LEVEL_NONE
                           : strchr("INDT", line[at]) ? LEVEL_INFO
                           : line[at] == 'W'          ? LEVEL_WARNING
                           : line[at] == 'E'          ? LEVEL_ERROR
                           : strchr("CF", line[at])   ? LEVEL_FATAL
                                                      : LEVEL_NONE;
    return (struct level_mark){level, at, at + size};
}

/* Returns the log level that is written at line[at], such as "level=warn" or "ERROR", and where it
 * begins and ends. A known error phrase also counts as a level. */
static struct level_mark level_mark_at(const char *line, size_t at)
{
    const char *word = line + at;
    struct level_mark mark = {LEVEL_NONE, 0, 0};
    if (*word == 'l' && strncmp(word, "level", 5) == 0 && !is_letter(word[5]))
        return level_name_at(line, at + 5 + strspn(word + 5, "\\\":= "));
    if (is_capital(*word) && !is_letter(word[1]))
        return level_letter_at(line, at);
    /* zap's console format has a lower-case level between tabs. */
    if (is_capital(word[1]) || (at && (word[-1] == '\t' || word[-1] == '[')))
        mark = level_name_at(line, at);
    return mark.level ? mark : error_phrase_at(line, at);
}

static bytes16 mask_of_letters(bytes16 bytes)
{
    return ((bytes | ' ') >= 'a') & ((bytes | ' ') <= 'z');
}

/* Returns a mask of the bytes from[1..16] at which a log level may begin. Reads from[0..17]. */
static bytes16 mask_of_level_candidates(const char *from)
{
    bytes16 before, here, next;
    memcpy(&before, from, sizeof before);
    memcpy(&here, from + 1, sizeof here);
    memcpy(&next, from + 2, sizeof next);
    bytes16 begins =
        ~(mask_of_letters(before) | (before == '_') | ((before >= '0') & (before <= '9')));
    bytes16 small = (before == '\t') | (before == '[') | ((here == 'l') & (next == 'e')) |
                    (((here == 'p') | (here == 'f')) & (next == 'a')) |
                    ((here == 'o') & (next == 'u'));
    /* A level may also follow an "m", which ends an ANSI colour code. */
    return mask_of_letters(here) & (((here < 'a') & (begins | (before == 'm'))) | (begins & small));
}

struct level_mark level_find_in_line(const char *line, size_t size)
{
    /* Test 16 bytes at a time for places where a level may begin. */
    enum { STEP = sizeof(bytes16) };
    size = *line == '{' ? size : min_u64(size, HEAD);
    for (size_t at = 0; at < size; at += STEP) {
        char edge[STEP + 2] = {0};
        bool is_inside = at && at + STEP < size;
        if (!is_inside)
            memcpy(edge + !at, line + at - !!at, min_u64(size - at, STEP + 1) + !!at);
        const bytes16 found = mask_of_level_candidates(is_inside ? line + at - 1 : edge);
        uint64_t halves[2];
        memcpy(halves, &found, sizeof halves);
        for (size_t i = 0; (halves[0] | halves[1]) && i < STEP; i++) {
            struct level_mark mark =
                found[i] ? level_mark_at(line, at + i) : (struct level_mark){0};
            if (mark.level)
                return mark;
        }
    }
    return (struct level_mark){LEVEL_NONE, 0, 0};
}

/* Returns "fatal" or "error" for those levels, and "warning" for all others. */
const char *level_name(enum log_level level)
{
    return level == LEVEL_FATAL ? "fatal" : level == LEVEL_ERROR ? "error" : "warning";
}
