#include "sim/scenario/sample_file.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/config/syntax/outline.h"

#define DIGITS "0123456789"

/* Returns the line after `line`, in a text whose newlines were replaced with NULs. */
const char *sample_next_line(const char *line)
{
    must(line != NULL);
    return line + strlen(line) + 1;
}

bool sample_refuse(struct sample_file *file, struct sample_cell cell, const char *format, ...)
{
    struct text sentence = {0};
    size_t number = 1;
    va_list arguments;
    va_start(arguments, format);
    text_add_list(&sentence, format, arguments);
    va_end(arguments);
    for (const char *line = file->text; line < cell.line; line = sample_next_line(line))
        number++;
    refuse(&file->error, "%.100s:%zu:%zu: %s", file->name, number,
           text_width(cell.line) - text_width(cell.at) + 1, text_of(&sentence));
    text_close(&sentence);
    return false;
}

bool sample_is_blank_or_comment(const char *line, bool in_table)
{
    line += strspn(line, " \t");
    return !*line || (*line == '#' && !(in_table && isalnum((unsigned char)line[1])));
}

uint64_t sample_unit(const char *word, size_t size)
{
    for (size_t i = 0; i < duration_unit_count(); i++)
        if (duration_unit_at(i)->ns <= NS_PER_S && is_among(duration_unit_at(i)->name, word, size))
            return duration_unit_at(i)->ns;
    return 0;
}

/* Returns true if a cell ends at `at`. In a space-separated table, a space before a unit does not
 * end the cell, as in "1.5 ms" or "RTT (ms)". A capital S is not taken for seconds, because many
 * tools print it as a type or state. */
static bool is_cell_boundary(const char *at, char separator)
{
    if (*at != separator || separator != ' ')
        return *at == separator;
    const char *word = at + 1 + (at[1] == '(' || at[1] == '[');
    return at[1] && at[1] != ' ' && (at[1] == 'S' || !sample_unit(word, strcspn(word, " )]")));
}

struct sample_cell sample_next_cell(const char *line, const char **rest, char separator)
{
    const char *at = *rest + strspn(*rest, " "), *end = at;
    for (bool quoted = false; *end && (quoted || !is_cell_boundary(end, separator)); end++)
        quoted ^= *end == '"';
    *rest = *end ? end + 1 : NULL;
    while (at < end && strchr(" \t\"", *at))
        at++;
    while (at < end && strchr(" \t\"", end[-1]))
        end--;
    return (struct sample_cell){line, at, (size_t)(end - at)};
}

bool sample_is_missing(struct sample_cell cell)
{
    return !cell.size || is_among("nan -nan na <na> n/a null none -", cell.at, cell.size);
}

bool sample_parse_number(struct sample_cell cell, double *number, bool *has_unit)
{
    char copy[DECIMAL_PLACES_MAX] = "";
    if (cell.size >= sizeof copy)
        return false;
    memcpy(copy, cell.at, cell.size);
    char *comma = strchr(copy, ',');
    if (comma)
        *comma = '.';
    return measure_parse(copy, number, has_unit);
}

/* Parses the cell as a duration and appends it to the samples. Refuses an invalid number. */
bool sample_add(struct sample_file *file, struct sample_cell cell)
{
    struct text copy = {0};
    struct decimal number;
    struct error why;
    const char *end;
    uint64_t ns = 0;
    text_bytes(&copy, cell.at, cell.size);
    char *sign = copy.data + strspn(copy.data, DIGITS);
    const char *after = *sign ? sign + 1 + strspn(sign + 1, DIGITS) : sign;
    if (*sign && strchr(".,", *sign) && *after && strchr(".,", *after) && file->columns) {
        text_close(&copy);
        return sample_refuse(file, cell, "write this number without a thousands separator");
    }
    if (file->columns && *sign == ',') {
        bool thousands = strspn(sign + 1, DIGITS) == 3 && *cell.at != '0' && sign - copy.data <= 3;
        if (!thousands || file->separator == ';')
            file->has_comma = true;
        else if (!file->doubtful.at)
            file->doubtful = cell;
        *sign = '.';
    } else {
        file->has_point |= *sign == '.';
    }
    bool ok = file->unit_ns && decimal_parse(copy.data, &end, &number) && !*end
                  ? (decimal_units(&number, file->unit_ns, &ns) && ns <= NS_MAX) ||
                        refuse(&why, "%.60s is out of range for a duration", copy.data)
                  : duration_read(copy.data, &ns, &why);
    text_close(&copy);
    if (ok && file->has_point && file->has_comma)
        ok = refuse(
            &why, "some numbers have a decimal point and others a comma; use one style throughout");
    if (ok && file->count == SAMPLES_MAX)
        ok = refuse(&why, "expected at most %d samples", SAMPLES_MAX);
    if (!ok)
        return sample_refuse(file, cell, "%s", why.text);
    file->samples = make_room(file->samples, &file->room, file->count + 1, sizeof *file->samples);
    file->samples[file->count++] = ns;
    return true;
}
