/* Parses systemd units by the rules of systemd.syntax(7): a comment is a whole line that begins
 * with '#' or ';', even between continued lines. All sections go into one map, since they describe
 * one service. */
#include <ctype.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/config/syntax/syntax.h"

/* Reads the line at *at, joined with its continuation lines. */
static struct excerpt read_logical_line(const struct parse *parse, size_t *at)
{
    struct excerpt source = parse->source;
    struct excerpt_builder line = {0};
    for (bool continued = true; continued && source.text[*at];) {
        size_t begin = *at + strspn(source.text + *at, " \t");
        size_t end = begin + strcspn(source.text + begin, "\n");
        *at = end + (source.text[end] == '\n');
        if (source.text[begin] == '#' || source.text[begin] == ';')
            continue;
        continued = end > begin && source.text[end - 1] == '\\';
        excerpt_add_range(&line, source, begin, end - continued);
        excerpt_add_char(&line, ' ', source.lines[end]);
    }
    return excerpt_finish(&line, parse->outline, source.lines[*at]);
}

/* Adds a "Key=value" line to `unit`, split into words for Exec* and Environment. Skips a section
 * header, and keeps any other line as unparsed text. */
static void parse_unit_line(struct outline *outline, struct entry *unit, struct excerpt line)
{
    size_t size = strcspn(line.text, "=");
    /* Leave the line unparsed unless its key looks like a directive such as ExecStart. systemd
     * ignores other lines, such as a flag after a missing backslash. */
    if (!line.text[size] || !isupper((unsigned char)*line.text) || memchr(line.text, '_', size)) {
        if (*line.text != '[')
            outline_add_unparsed(outline, unit, excerpt_trimmed(outline, line, 0, line.size));
        return;
    }
    const char *key = excerpt_trimmed(outline, line, 0, size).text;
    bool command = strncmp(key, "Exec", strlen("Exec")) == 0;
    struct excerpt value = excerpt_trimmed(outline, line, size + 1, line.size);
    struct entry *member = outline_add_text(outline, unit, value);
    member->key = key;
    member->line = line.lines[0];
    if (command || strcmp(key, "Environment") == 0) {
        member->kind = ENTRY_LIST;
        split_words(outline, excerpt_from(value, command ? strspn(value.text, "@-:+!") : 0),
                    member);
    }
}

/* Clears the values that come before an empty assignment of the same key, such as "ExecStart=". A
 * systemd drop-in uses that to replace the command. */
static void clear_overridden_values(struct entry *unit)
{
    struct map resets = {0}; /* hash of a key -> the position of its last reset */
    uint64_t position = 0;
    for (const struct entry *member = unit->first; member; member = member->next, position++)
        if (member->kind == ENTRY_LIST && !member->first)
            *map_put(&resets, name_hash(member->key), 0, 0) = position;
    position = 0;
    for (struct entry *member = unit->first; member; member = member->next, position++) {
        const uint64_t *reset = member->key ? map_find(&resets, name_hash(member->key), 0) : NULL;
        if (reset && position < *reset)
            member->first = member->last = NULL;
    }
    map_close(&resets);
}

bool parse_unit(const struct parse *parse)
{
    struct entry *unit =
        outline_add(parse->outline, parse->documents, ENTRY_MAP, parse->source.lines[0]);
    for (size_t at = 0; parse->source.text[at];)
        parse_unit_line(parse->outline, unit, read_logical_line(parse, &at));
    clear_overridden_values(unit);
    return true;
}
