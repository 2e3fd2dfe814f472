#include "sim/base/text.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/escape.h"

/* Text is no part of a run's state, and may outlive a run, so it belongs to no heap. */
static void make_room_for(struct text *text, size_t more)
{
    size_t need = text->count + more + 1;
    if (need > text->room)
        IN_HEAP(NULL, text->data = make_room(text->data, &text->room, need, 1));
}

void text_bytes(struct text *text, const char *bytes, size_t count)
{
    must(count < SIZE_MAX / 4);
    make_room_for(text, count);
    memcpy(text->data + text->count, bytes, count);
    text->count += count;
    text->data[text->count] = '\0';
}

void text_add_list(struct text *text, const char *format, va_list arguments)
{
    va_list again;
    va_copy(again, arguments);
    char brief[256]; /* most texts fit, and are formatted only once */
    int size = vsnprintf(brief, sizeof brief, format, arguments);
    must(size >= 0);
    make_room_for(text, (size_t)size);
    if ((size_t)size < sizeof brief)
        memcpy(text->data + text->count, brief, (size_t)size + 1);
    else
        vsnprintf(text->data + text->count, (size_t)size + 1, format, again);
    text->count += (size_t)size;
    va_end(again);
}

void text_add(struct text *text, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    text_add_list(text, format, arguments);
    va_end(arguments);
}

/* The blocks of Unicode whose characters take no column, or two. wcwidth() would make the output
 * depend on the locale and on the C library. */
static size_t character_width(uint32_t code)
{
    static const struct {
        uint32_t first, last;
        size_t width;
    } blocks[] = {
        {0x0300, 0x036f, 0},   /* combining accents */
        {0x1100, 0x115f, 2},   /* Hangul jamo */
        {0x1ab0, 0x1aff, 0},   /* combining accents */
        {0x1dc0, 0x1dff, 0},   /* combining accents */
        {0x200b, 0x200d, 0},   /* zero-width space and joiners */
        {0x20d0, 0x20ff, 0},   /* combining marks for symbols */
        {0x2e80, 0x303e, 2},   /* CJK radicals and punctuation */
        {0x3099, 0x309a, 0},   /* combining marks for kana */
        {0x3041, 0xa4cf, 2},   /* kana, ideographs, Yi */
        {0xac00, 0xd7a3, 2},   /* Hangul */
        {0xf900, 0xfaff, 2},   /* ideographs */
        {0xfe00, 0xfe0f, 0},   /* variation selectors */
        {0xfe30, 0xfe6f, 2},   /* CJK forms */
        {0xff01, 0xff60, 2},   /* full-width forms */
        {0xffe0, 0xffe6, 2},   /* full-width signs */
        {0x1f300, 0x1f64f, 2}, /* emoji */
        {0x1f680, 0x1f6ff, 2}, /* emoji */
        {0x1f7e0, 0x1f7eb, 2}, /* emoji */
        {0x1f900, 0x1faff, 2}, /* emoji */
        {0x20000, 0x3fffd, 2}, /* ideographs */
    };
    for (size_t i = 0; i < countof(blocks) && code >= blocks[0].first; i++)
        if (code >= blocks[i].first && code <= blocks[i].last)
            return blocks[i].width;
    return 1;
}

size_t text_width(const char *text)
{
    size_t width = 0;
    for (uint32_t code; *text; width += character_width(code))
        text += utf8_decode(text, &code);
    return width;
}

size_t text_fitting(const char *text, size_t width)
{
    size_t at = 0;
    for (uint32_t code; text[at];) {
        size_t size = utf8_decode(text + at, &code);
        if (character_width(code) > width)
            break;
        width -= character_width(code);
        at += size;
    }
    return at;
}

void text_column(struct text *text, size_t column, size_t least)
{
    const char *last = text->count ? strrchr(text->data, '\n') : NULL;
    size_t at = text_width(last ? last + 1 : text_of(text));
    size_t spaces = at + least < column ? column - at : least;
    while (spaces--)
        text_bytes(text, " ", 1);
}

static bool is_unit(const char *word)
{
    static const char *const units[] = {"ns", "us", "ms", "s", "min", "h"};
    size_t size = strspn(word, "abcdefghijklmnopqrstuvwxyz");
    for (size_t i = 0; i < countof(units); i++)
        if (strlen(units[i]) == size && memcmp(units[i], word, size) == 0)
            return true;
    return false;
}

/* What no line may end within: a word, or a number with its unit. */
static size_t unbroken(const char *words)
{
    size_t size = strcspn(words, " \n");
    bool number = size && words[size - 1] >= '0' && words[size - 1] <= '9';
    if (number && words[size] == ' ' && is_unit(words + size + 1))
        size += 1 + strcspn(words + size + 1, " \n");
    return size;
}

void text_wrap(struct text *text, size_t column, size_t columns, const char *words)
{
    enum { READABLE = 100 };
    columns = columns < READABLE ? columns : READABLE;
    text_column(text, column, 0);
    for (size_t at = column; *words;) {
        size_t size = unbroken(words);
        struct text word = {0};
        text_bytes(&word, words, size);
        size_t width = text_width(text_of(&word));
        if (at > column && at + 1 + width > columns) {
            text_bytes(text, "\n", 1);
            text_column(text, column, 0);
            at = column;
        } else if (at > column) {
            text_bytes(text, " ", 1);
            at++;
        }
        text_bytes(text, text_of(&word), size);
        text_close(&word);
        at += width;
        words += size + strspn(words + size, " \n");
    }
    text_bytes(text, "\n", 1);
}

void text_escape(struct text *text, const char *words)
{
    for (;;) {
        char escape[ESCAPE_SIZE];
        size_t plain = safe_prefix_length(words);
        text_bytes(text, words, plain);
        words += plain;
        if (!*words)
            return;
        words += escape_first_char(words, escape);
        text_add(text, "%s", escape);
    }
}

void text_escape_lines(struct text *text, const char *lines)
{
    while (*lines) {
        struct text line = {0};
        text_bytes(&line, lines, strcspn(lines, "\n\t"));
        text_escape(text, text_of(&line));
        lines += line.count;
        if (*lines)
            text_bytes(text, lines++, 1);
        text_close(&line);
    }
}

static bool is_plain(const char *word)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-+./:=,@%";
    return *word && strspn(word, plain) == strlen(word);
}

/* Bytes of what must be escaped, quotes and backslashes are written by their numbers. */
static void shell_escape(struct text *text, const char *word)
{
    text_add(text, "$'");
    while (*word) {
        char escape[ESCAPE_SIZE];
        size_t plain = safe_prefix_length(word),
               size = plain ? plain : escape_first_char(word, escape);
        for (; size > 0; size--, word++)
            text_add(text, plain && !strchr("'\\", *word) ? "%c" : "\\%03o",
                     (unsigned)(unsigned char)*word);
    }
    text_add(text, "'");
}

void text_shell(struct text *text, const char *word)
{
    if (is_plain(word)) {
        text_bytes(text, word, strlen(word));
        return;
    }
    if (word[safe_prefix_length(word)]) {
        shell_escape(text, word);
        return;
    }
    text_bytes(text, "'", 1);
    for (; *word; word++)
        if (*word == '\'')
            text_bytes(text, "'\\''", 4);
        else
            text_bytes(text, word, 1);
    text_bytes(text, "'", 1);
}

void text_file_name(struct text *text, const char *name)
{
    enum { BYTES_MAX = 100 };
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    for (size_t i = 0; name[i] && i < BYTES_MAX; i++) {
        char letter = strchr(plain, name[i]) ? name[i] : '-';
        text_add(text, "%c", i == 0 && strchr(".-", letter) ? '_' : letter);
    }
}

const char *text_of(const struct text *text)
{
    return text->data ? text->data : "";
}

void text_clear(struct text *text)
{
    text->count = 0;
    if (text->data)
        text->data[0] = '\0';
}

void text_close(struct text *text)
{
    free(text->data);
    *text = (struct text){0};
}

struct short_text short_count(uint64_t number)
{
    char digits[24];
    int count = snprintf(digits, sizeof digits, "%" PRIu64, number);
    struct short_text result = {{0}};
    char *out = result.text;
    for (int i = 0; i < count; i++) {
        if (i && (count - i) % 3 == 0)
            *out++ = ',';
        *out++ = digits[i];
    }
    return result;
}

struct short_text short_counted(uint64_t number, const char *noun)
{
    struct short_text result;
    must(strlen(noun) <= 10);
    snprintf(result.text, sizeof result.text, "%.26s %.10s%s", short_count(number).text, noun,
             number == 1 ? "" : "s");
    return result;
}

struct short_text short_times(uint64_t count)
{
    if (count == 1)
        return (struct short_text){"once"};
    return count == 2 ? (struct short_text){"twice"} : short_counted(count, "time");
}

static void drop_zeros(char *text)
{
    size_t count = strlen(text);
    if (!strchr(text, '.'))
        return;
    while (text[count - 1] == '0')
        count--;
    if (text[count - 1] == '.')
        count--;
    text[count] = '\0';
}

/* count / unit, with as many decimals as it needs to be exact. The unit is a power of ten. */
static struct short_text quotient(uint64_t count, uint64_t unit)
{
    struct short_text result;
    char *end = result.text + 1;
    uint64_t whole = count / unit;
    for (uint64_t rest = whole; rest >= 10; rest /= 10)
        end++;
    for (char *digit = end; digit > result.text; whole /= 10)
        *--digit = (char)('0' + whole % 10);
    if (count % unit)
        *end++ = '.';
    for (uint64_t rest = count % unit; rest; rest = rest * 10 % unit)
        *end++ = (char)('0' + rest * 10 / unit);
    *end = '\0';
    return result;
}

static struct short_text in_unit(uint64_t ns, uint64_t unit, const char *name)
{
    struct short_text result;
    snprintf(result.text, sizeof result.text, "%.24s %s", quotient(ns, unit).text, name);
    return result;
}

struct short_text short_exact_time(uint64_t ns)
{
    if (ns == 0 || ns >= NS_PER_S)
        return in_unit(ns, NS_PER_S, "s");
    if (ns >= NS_PER_MS)
        return in_unit(ns, NS_PER_MS, "ms");
    return ns >= NS_PER_US ? in_unit(ns, NS_PER_US, "us") : in_unit(ns, 1, "ns");
}

struct short_text short_duration(uint64_t ns)
{
    static const struct {
        uint64_t ns;
        const char *name;
    } whole[] = {{3600 * NS_PER_S, "h"}, {60 * NS_PER_S, "min"}};
    for (size_t i = 0; i < countof(whole); i++)
        if (ns >= 2 * whole[i].ns && ns % whole[i].ns == 0)
            return in_unit(ns / whole[i].ns, 1, whole[i].name);
    return short_exact_time(ns);
}

struct span_unit span_unit_of(double ms)
{
    static const struct {
        double from_ms;
        struct span_unit unit;
    } rows[] = {{3 * 86400e3, {86400e3, "days"}},
                {5 * 3600e3, {3600e3, "h"}},
                {999.5e3, {60e3, "min"}},
                {999.5, {1e3, "s"}},
                {0, {1, "ms"}}};
    size_t row = 0;
    while ((ms < 0 ? -ms : ms) < rows[row].from_ms)
        row++;
    return rows[row].unit;
}

struct short_text short_span_ms(double ms)
{
    struct span_unit unit = span_unit_of(ms);
    double size = (ms < 0 ? -ms : ms) / unit.ms;
    int decimals = size < 10 ? 2 : size < 100 ? 1 : 0;
    struct short_text result;
    snprintf(result.text, sizeof result.text, "%.24s %s", short_number(ms / unit.ms, decimals).text,
             unit.name);
    return result;
}

struct short_text short_span(uint64_t ns)
{
    return short_span_ms((double)ns / NS_PER_MS);
}

struct short_text short_at(uint64_t at_ns)
{
    struct short_text result;
    uint64_t ms = at_ns / NS_PER_MS;
    snprintf(result.text, sizeof result.text, "%" PRIu64 ".%03u s", ms / 1000,
             (unsigned)(ms % 1000));
    return result;
}

struct short_text short_instant(uint64_t at_ns)
{
    struct short_text result;
    uint64_t us = at_ns / NS_PER_US;
    snprintf(result.text, sizeof result.text, "%" PRIu64 ".%03u %03u s", us / 1000000,
             (unsigned)(us / 1000 % 1000), (unsigned)(us % 1000));
    return result;
}

struct short_text short_tenths(uint64_t tenths)
{
    struct short_text result;
    snprintf(result.text, sizeof result.text, "%" PRIu64 ".%u", tenths / 10,
             (unsigned)(tenths % 10));
    return result;
}

struct short_text short_number(double number, int decimals)
{
    /* printf is slow, so it gets only numbers that a double cannot scale and round safely. */
    static const uint32_t units[] = {1, 10, 100, 1000, 10000, 100000, 1000000};
    double scaled = (size_t)decimals < countof(units) ? number * units[decimals] : -1;
    if (scaled >= 0 && scaled < 1e14 && fabs(scaled - round(scaled)) < 0.49)
        return quotient((uint64_t)round(scaled), units[decimals]);
    struct short_text result;
    snprintf(result.text, sizeof result.text, "%.*f", decimals, number);
    drop_zeros(result.text);
    if (strcmp(result.text, "-0") == 0)
        result.text[0] = '0', result.text[1] = '\0';
    return result;
}

struct short_text short_name(const char *name, size_t width)
{
    must(width >= 3 && width * 4 < sizeof(struct short_text));
    struct short_text result;
    size_t count = text_width(name);
    if (count <= width) {
        snprintf(result.text, sizeof result.text, "%s", name);
        return result;
    }
    size_t tail = (width - 1) / 2, head = width - 1 - tail;
    const char *end = name + text_fitting(name, count - tail);
    if (text_width(end) > tail) /* the cut is within a wide character */
        end += text_fitting(end, 2);
    snprintf(result.text, sizeof result.text, "%.*s~%s", (int)text_fitting(name, head), name, end);
    return result;
}
