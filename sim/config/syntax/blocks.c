/* Parses HCL and TOML: assignments within blocks in braces or under [headers]. It handles comments
 * and quotes, but evaluates nothing: an expression stays text. */
#include <string.h>

#include "sim/config/syntax/syntax.h"

struct scanner {
    const struct parse *parse;
    const char *text;
    size_t at;
    bool toml;
    bool failed; /* parse->error says why */
};

static bool looking_at(const struct scanner *scanner, const char *mark)
{
    return strncmp(scanner->text + scanner->at, mark, strlen(mark)) == 0;
}

static char peek_char(const struct scanner *scanner)
{
    return scanner->text[scanner->at];
}

static uint32_t current_line_number(const struct scanner *scanner)
{
    return scanner->parse->source.lines[scanner->at];
}

/* Reports the error unless an earlier one was reported, and moves the scanner to the end so that
 * parsing stops. */
static void stop_with_error(struct scanner *scanner, size_t at, const char *why)
{
    if (!scanner->failed)
        refuse_syntax(scanner->parse, at, why);
    scanner->failed = true;
    scanner->at = scanner->parse->source.size;
}

/* ---- comments and strings ---- */

static bool at_comment(const struct scanner *scanner)
{
    return looking_at(scanner, "#") ||
           (!scanner->toml && (looking_at(scanner, "//") || looking_at(scanner, "/*")));
}

/* Advances past comments and any of `characters`. */
static void skip_chars_and_comments(struct scanner *scanner, const char *characters)
{
    const char *text = scanner->text;
    for (;;) {
        scanner->at += strspn(text + scanner->at, characters);
        if (!at_comment(scanner))
            return;
        if (!looking_at(scanner, "/*")) {
            scanner->at += strcspn(text + scanner->at, "\n");
            continue;
        }
        size_t end = scanner->at + 2;
        while (text[end] && (text[end] != '*' || text[end + 1] != '/'))
            end++;
        if (text[end])
            scanner->at = end + 2;
        else
            stop_with_error(scanner, scanner->at, "this comment is not closed");
    }
}

static bool at_string(const struct scanner *scanner)
{
    return looking_at(scanner, "\"") || looking_at(scanner, "'");
}

/* Reads a quoted string. Only a triple-quoted string may span several lines. */
static struct excerpt scan_string(struct scanner *scanner)
{
    struct excerpt source = scanner->parse->source;
    struct excerpt_builder string = {0};
    size_t begin = scanner->at;
    bool escapes = peek_char(scanner) == '"';
    const char *three = escapes ? "\"\"\"" : "'''";
    const char *quote = looking_at(scanner, three) ? three : three + 2;
    scanner->at += strlen(quote);
    while (peek_char(scanner) && !looking_at(scanner, quote) &&
           (quote == three || peek_char(scanner) != '\n')) {
        char character = scanner->text[scanner->at++];
        if (escapes && character == '\\' && peek_char(scanner)) {
            character = scanner->text[scanner->at++];
            if (character == '\n') {
                scanner->at += strspn(scanner->text + scanner->at, " \t\n");
                continue;
            }
            character = character == 'n' ? '\n' : character == 't' ? '\t' : character;
        }
        excerpt_add_char(&string, character, source.lines[scanner->at - 1]);
    }
    if (looking_at(scanner, quote))
        scanner->at += strlen(quote);
    else if (quote == three)
        stop_with_error(scanner, begin, "this string is not closed");
    return excerpt_finish(&string, scanner->parse->outline, source.lines[begin]);
}

/* Reads a string, a name, or else one character. */
static struct excerpt scan_token(struct scanner *scanner)
{
    if (at_string(scanner))
        return scan_string(scanner);
    size_t begin = scanner->at;
    scanner->at += max_u64(name_size(scanner->text + begin), 1);
    return excerpt_trimmed(scanner->parse->outline, scanner->parse->source, begin, scanner->at);
}

/* ---- values ---- */

static void scan_members(struct scanner *scanner, struct entry *map, unsigned depth);
static struct entry *scan_value(struct scanner *scanner, struct entry *parent, unsigned depth);

static bool at_end_of_value(const struct scanner *scanner)
{
    return strchr("\n,;}])", peek_char(scanner)) || at_comment(scanner);
}

static struct entry *scan_list(struct scanner *scanner, struct entry *parent, unsigned depth)
{
    struct entry *list =
        outline_add(scanner->parse->outline, parent, ENTRY_LIST, current_line_number(scanner));
    scanner->at++;
    for (skip_chars_and_comments(scanner, " \t\n,;})");
         peek_char(scanner) && peek_char(scanner) != ']';
         skip_chars_and_comments(scanner, " \t\n,;})"))
        scan_value(scanner, list, depth + 1);
    scanner->at += peek_char(scanner) == ']';
    return list;
}

/* Reads a string, number or expression, up to the end of the value or to an opening brace. */
static struct excerpt scan_expression(struct scanner *scanner)
{
    size_t begin = scanner->at, end = begin;
    bool quoted = at_string(scanner);
    for (bool first = true; !at_end_of_value(scanner) && !looking_at(scanner, "{"); first = false) {
        bool url = !at_string(scanner) && looking_at(scanner, "://");
        struct excerpt token = scan_token(scanner);
        scanner->at += url ? 2 : 0;
        end = scanner->at;
        skip_chars_and_comments(scanner, " \t");
        if (first && quoted && at_end_of_value(scanner))
            return token;
    }
    return excerpt_trimmed(scanner->parse->outline, scanner->parse->source, begin, end);
}

/* Reads a list, a map, a here-document or an expression, and returns the entry that it added to
 * `parent`. */
static struct entry *scan_value(struct scanner *scanner, struct entry *parent, unsigned depth)
{
    struct outline *outline = scanner->parse->outline;
    if (depth > OUTLINE_DEPTH_MAX)
        stop_with_error(scanner, scanner->at, "the file is nested too deeply");
    if (looking_at(scanner, "["))
        return scan_list(scanner, parent, depth);
    if (looking_at(scanner, "{")) {
        struct entry *map = outline_add(outline, parent, ENTRY_MAP, current_line_number(scanner));
        scanner->at++;
        scan_members(scanner, map, depth + 1);
        return map;
    }
    if (!looking_at(scanner, "<<"))
        return outline_add_text(outline, parent, scan_expression(scanner));
    size_t begin = scanner->at + strspn(scanner->text + scanner->at, "<-");
    scanner->at = begin + strcspn(scanner->text + begin, "\n");
    struct excerpt delimiter = excerpt_trimmed(outline, scanner->parse->source, begin, scanner->at);
    return outline_add_text(outline, parent,
                            here_document(scanner->parse, &scanner->at, delimiter.text));
}

/* ---- members ---- */

static struct entry *add_section(struct outline *outline, struct entry *map, struct excerpt name)
{
    struct entry *section = outline_add(outline, map, ENTRY_MAP, name.lines[0]);
    section->key = name.text;
    return section;
}

/* Reads a TOML header. For [a.b] or [[a.b]], returns a new map b inside a new map a. */
static struct entry *scan_header(struct scanner *scanner, struct entry *map)
{
    const struct parse *parse = scanner->parse;
    scanner->at += strspn(scanner->text + scanner->at, "[ \t\"'");
    for (unsigned depth = 0; !strchr("]\n", peek_char(scanner)) && depth < OUTLINE_DEPTH_MAX;
         depth++) {
        size_t begin = scanner->at, end = begin + strcspn(scanner->text + begin, ".]\n\"'");
        map = add_section(parse->outline, map,
                          excerpt_trimmed(parse->outline, parse->source, begin, end));
        scanner->at = end + strspn(scanner->text + end, ". \t\"'");
    }
    scanner->at += strspn(scanner->text + scanner->at, "]");
    return map;
}

/* Reads `key = value` or a block. `storage "raft" { .. }` becomes the map raft inside the map
 * storage. */
static void scan_member(struct scanner *scanner, struct entry *map, unsigned depth)
{
    struct outline *outline = scanner->parse->outline;
    struct excerpt names[4];
    size_t count = 0;
    while (count < countof(names) && !at_end_of_value(scanner) &&
           !strchr("=:{[", peek_char(scanner))) {
        names[count++] = scan_token(scanner);
        skip_chars_and_comments(scanner, " \t");
    }
    bool block = looking_at(scanner, "{"),
         assigned = looking_at(scanner, "=") || looking_at(scanner, ":");
    /* In TOML, accept a key only if a single name precedes the '='. Several names come from an
     * Ansible inventory line (a host and its variable), which stays unparsed. */
    bool keyed = count && (block || (assigned && (count == 1 || !scanner->toml)));
    for (size_t i = 0; i + keyed < count; i++)
        if (block)
            map = add_section(outline, map, names[i]);
        else
            outline_add_unparsed(outline, map, names[i]);
    if (!assigned && !block && !looking_at(scanner, "["))
        return;
    scanner->at += assigned;
    skip_chars_and_comments(scanner, " \t");
    struct entry *member = scan_value(scanner, map, depth);
    if (keyed) {
        member->key = names[count - 1].text;
        member->line = names[count - 1].lines[0];
    }
}

/* Reads members up to the closing brace or, at depth 0, to the end of the text. */
static void scan_members(struct scanner *scanner, struct entry *map, unsigned depth)
{
    struct entry *section = map;
    size_t begin = scanner->at;
    const char *between = scanner->toml ? " \t\n,])" : " \t\n,]);";
    for (skip_chars_and_comments(scanner, between); peek_char(scanner);
         skip_chars_and_comments(scanner, between)) {
        if (looking_at(scanner, "}")) {
            scanner->at++;
            if (depth)
                return;
        } else if (looking_at(scanner, ";")) { /* an INI comment; INI is parsed as TOML */
            scanner->at += strcspn(scanner->text + scanner->at, "\n");
        } else if (scanner->toml && !depth && looking_at(scanner, "[")) {
            section = scan_header(scanner, map);
        } else {
            scan_member(scanner, section, depth);
        }
    }
    if (depth)
        stop_with_error(scanner, begin - 1, "this brace is not closed");
}

static bool parse_hcl_or_toml(const struct parse *parse, bool toml)
{
    struct scanner scanner = {.parse = parse, .text = parse->source.text, .toml = toml};
    scan_members(
        &scanner,
        outline_add(parse->outline, parse->documents, ENTRY_MAP, current_line_number(&scanner)), 0);
    return !scanner.failed;
}

bool parse_hcl(const struct parse *parse)
{
    return parse_hcl_or_toml(parse, false);
}

bool parse_toml(const struct parse *parse)
{
    return parse_hcl_or_toml(parse, true);
}
