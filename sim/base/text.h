/* Text that grows, and numbers, times and shell words as people read them.
 *
 * Nothing here depends on the locale: the decimal sign is a point. */
#ifndef SIM_BASE_TEXT_H
#define SIM_BASE_TEXT_H

#include <stdarg.h>

#include "sim/base/base.h"

/* {0} is the empty text. `data` is NULL until something was added, then always terminated. */
struct text {
    char *data;
    size_t count, room;
};

void text_add(struct text *text, const char *format, ...) __attribute__((format(printf, 2, 3)));
void text_add_list(struct text *text, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));
void text_bytes(struct text *text, const char *bytes, size_t count);
/* Spaces up to the column, counted in characters from the last line's beginning; at least `least`.
 */
void text_column(struct text *text, size_t column, size_t least);
/* Pads to `column` and adds the words, wrapped so that lines have at most `columns` characters, and
 * no more than people read well (100); each further line begins at `column` too. Ends with a
 * newline. */
void text_wrap(struct text *text, size_t column, size_t columns, const char *words);
/* Words that anybody may have written, as escape.h makes them safe: a name, a path. */
void text_escape(struct text *text, const char *words);
/* The same for several lines: newlines and tabs stay. */
void text_escape_lines(struct text *text, const char *lines);
/* A word as a shell takes it: quoted only when it must be. Control characters are written as
 * $'\033', which POSIX has had since 2024 and interactive shells for longer. */
void text_shell(struct text *text, const char *word);
/* A name as that of a file or a folder: what means something to a path or a shell becomes a '-', a
 * dot or a dash at its beginning '_', so that it stays in the folder where it is put. */
void text_file_name(struct text *text, const char *name);
/* The text, never NULL; a loan until the next change. */
const char *text_of(const struct text *text);
void text_clear(struct text *text);
void text_close(struct text *text);

/* Small texts by value, so that they can be arguments of printf: short_span_ms(n).text. */
struct short_text {
    char text[40];
};

/* 1234567 -> "1,234,567" */
struct short_text short_count(uint64_t number);
/* "1 run", "1,000 runs". The noun has at most 10 bytes. */
struct short_text short_counted(uint64_t number, const char *noun);
/* "once", "twice", "3 times" */
struct short_text short_times(uint64_t count);
/* A measured length of time, to three digits: "0.25 ms", "298 ms", "12.9 s", "221 min". */
struct short_text short_span(uint64_t ns);
/* The same from milliseconds, which may be negative. */
struct short_text short_span_ms(double ms);
/* The unit in which they write such a time. */
struct span_unit {
    double ms;
    const char *name;
};
struct span_unit span_unit_of(double ms);
/* A configured duration, exactly: "150 ms", "1.5 s", "250 us", "2 h". */
struct short_text short_duration(uint64_t ns);
/* The same without minutes and hours: "7200 s". */
struct short_text short_exact_time(uint64_t ns);
/* Simulated time in seconds, to the millisecond: "2.140 s". */
struct short_text short_at(uint64_t at_ns);
/* The same to the microsecond, in groups: "4.218 331 s". */
struct short_text short_instant(uint64_t at_ns);
/* Tenths of a millisecond, as "326.4". */
struct short_text short_tenths(uint64_t tenths);
/* A number with up to `decimals` decimals and no trailing zeros: "326.4", "2", "0.125". */
struct short_text short_number(double number, int decimals);

/* How many columns of a terminal a UTF-8 text takes. */
size_t text_width(const char *text);
/* How many of its bytes fit into so many columns. */
size_t text_fitting(const char *text, size_t width);
/* At most `width` columns: the middle of a longer text becomes one '~'. width is at most 39 / 4.
 */
struct short_text short_name(const char *name, size_t width);

#endif
