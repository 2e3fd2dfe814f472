/* Parses Java properties by the rules of java.util.Properties.load: '=', ':' or a blank ends the
 * key; a comment is a whole line that begins with '#' or '!'; a backslash continues a line. */
#include <stdlib.h>
#include <string.h>

#include "sim/config/syntax/syntax.h"

#define BLANKS " \t\f"

/* Skips the ends of continued lines, and the blanks with which the next ones begin. */
static size_t skip_continuations(const char *text, size_t at)
{
    while (text[at] == '\\' && text[at + 1] == '\n')
        at += 2 + strspn(text + at + 2, BLANKS);
    return at;
}

static size_t skip_blanks(const char *text, size_t at)
{
    return skip_continuations(text, at + strspn(text + at, BLANKS));
}

/* Decodes the escape at *at, just after its backslash. Characters outside ASCII become '?', because
 * no setting needs them. */
static char unescape(const char *text, size_t *at)
{
    char character = text[(*at)++], digits[5] = "";
    if (character != 'u')
        return character == 'n' ? '\n' : strchr("trf", character) ? ' ' : character;
    memcpy(digits, text + *at, strnlen(text + *at, 4));
    if (strspn(digits, "0123456789abcdefABCDEF") < 4)
        return '?';
    *at += 4;
    long code = strtol(digits, NULL, 16);
    return code > 0 && code < 128 ? (char)code : '?';
}

/* Reads up to the first unescaped character that is in `ends`. */
static struct excerpt read_until(const struct parse *parse, size_t *at, const char *ends)
{
    struct excerpt source = parse->source;
    struct excerpt_builder draft = {0};
    while (!strchr(ends, source.text[ *at = skip_continuations(source.text, *at)])) {
        char character = source.text[(*at)++];
        if (character == '\\' && source.text[*at])
            character = unescape(source.text, at);
        excerpt_add_char(&draft, character, source.lines[*at - 1]);
    }
    return excerpt_finish(&draft, parse->outline, source.lines[*at]);
}

bool parse_properties(const struct parse *parse)
{
    const char *text = parse->source.text;
    struct entry *map =
        outline_add(parse->outline, parse->documents, ENTRY_MAP, parse->source.lines[0]);
    for (size_t at = 0; text[at += strspn(text + at, BLANKS "\n")];) {
        if (text[at] == '#' || text[at] == '!') {
            at += strcspn(text + at, "\n");
            continue;
        }
        struct excerpt key = read_until(parse, &at, BLANKS "=:\n");
        at = skip_blanks(text, at);
        if (text[at] == '=' || text[at] == ':')
            at = skip_blanks(text, at + 1);
        struct entry *member = outline_add_text(parse->outline, map, read_until(parse, &at, "\n"));
        member->key = key.text;
        member->line = key.lines[0];
    }
    return true;
}
