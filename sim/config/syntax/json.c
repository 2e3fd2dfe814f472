/* Parses JSON into an outline: a tree of maps, lists and strings with line numbers. Uses cJSON's
 * tree and the positions that sim/base/json.h adds. */
#include "sim/base/json.h"

#include <stdlib.h>

#include "sim/base/str.h"
#include "sim/config/syntax/check.h"

struct converter {
    struct outline *outline;
    const struct json *json;
    const uint32_t *lines; /* maps a line of the JSON text to its line in the file */
};

/* Returns a copy of `text` in which every character has the line number `line`. */
static struct excerpt excerpt_at_line(struct outline *outline, const char *text, uint32_t line)
{
    struct excerpt_builder draft = {0};
    for (; *text; text++)
        excerpt_add_char(&draft, *text, line);
    return excerpt_finish(&draft, outline, line);
}

static void add_json_to_outline(const struct converter *converter, const cJSON *value,
                                struct entry *parent)
{
    struct outline *outline = converter->outline;
    const struct json_mark *mark = &converter->json->marks[value->valueint];
    uint32_t line = converter->lines[mark->value.line];
    struct entry *entry;
    if (cJSON_IsObject(value) || cJSON_IsArray(value)) {
        entry = outline_add(outline, parent, cJSON_IsObject(value) ? ENTRY_MAP : ENTRY_LIST, line);
    } else {
        struct shown shown = json_shown(value);
        const char *text = value->valuestring ? value->valuestring : shown.text;
        entry = outline_add_text(outline, parent, excerpt_at_line(outline, text, line));
        entry->is_quoted = cJSON_IsString(value);
    }
    if (value->string) {
        entry->line = converter->lines[mark->key.line];
        entry->key = excerpt_at_line(outline, value->string, entry->line).text;
    }
    for (const cJSON *child = value->child; child; child = child->next)
        add_json_to_outline(converter, child, entry);
}

/* Go's decoder accepts any bytes in a string. If they are not UTF-8, "?" replaces them. */
static const char *source_as_utf8(const struct parse *parse)
{
    struct excerpt source = parse->source;
    if (scan_is_utf8(source.text))
        return source.text;
    char *text = outline_allocate(parse->outline, source.size + 1, 1);
    for (size_t i = 0; i < source.size; i++)
        text[i] = (char)((unsigned char)source.text[i] < 0x80 ? source.text[i] : '?');
    return text;
}

bool is_json(const struct parse *parse)
{
    struct scan scan = {0};
    bool ok = parse->source.size <= SCAN_SIZE_MAX &&
              scan_open(&scan, source_as_utf8(parse), parse->source.size);
    scan_close(&scan);
    return ok;
}

struct excerpt json_as_hcl_reads_it(const struct parse *parse)
{
    struct excerpt source = parse->source;
    char *text = outline_allocate(parse->outline, source.size + 1, 1);
    bool in_string = false;
    char last = '{';
    size_t size = 0;
    for (size_t depth = 0; size < source.size; size++) {
        const char *at = source.text + size;
        if (!in_string && !depth && last == '}' && is_any_of("#/", *at))
            break;
        text[size] = *at;
        if (in_string && *at == '\\' && at[1])
            text[++size] = at[1];
        in_string ^= *at == '"';
        if (in_string || strchr(" \t\n", *at))
            continue;
        if (*at == ',' && last != ',' && is_any_of("]}", at[1 + strspn(at + 1, " \t\n")]))
            text[size] = ' ';
        depth += (size_t)(*at == '{') - (size_t)(*at == '}');
        last = *at;
    }
    return (struct excerpt){text, source.lines, size};
}

static size_t offset_of(const char *text, struct spot spot)
{
    const char *at = text;
    for (uint32_t line = 1; line < spot.line; line++)
        at += strcspn(at, "\n") + 1;
    for (uint32_t column = 1; column < spot.column && *at; column++)
        do
            at++;
        while (((unsigned char)*at & 0xc0) == 0x80);
    return (size_t)(at - text);
}

bool check_json(const struct parse *parse, enum json_reader reader)
{
    struct parse read = *parse;
    if (reader == JSON_BY_HCL)
        read.source = json_as_hcl_reads_it(parse);
    const char *text = source_as_utf8(&read);
    struct scan scan;
    bool ok = scan_open(&scan, text, read.source.size);
    size_t at = ok ? 0 : offset_of(text, scan.wrong);
    /* A placeholder such as ${COUNT} in place of a value shows that the file is a template. */
    struct cursor cursor = {.at = text + at};
    if (!ok && cursor_take_placeholder(&cursor) && *cursor.at != '"')
        ok = true;
    if (!ok)
        refuse_syntax(parse, at, str("invalid JSON: %s", scan.why));
    scan_close(&scan);
    return ok;
}

bool parse_json(const struct parse *parse)
{
    struct excerpt source = parse->source;
    struct json json;
    /* json_open fails on a repeated key, which the servers accept, but it builds the tree first. */
    json_open(&json, "", source_as_utf8(parse), source.size, parse->error);
    must(json.root != NULL);
    uint32_t *lines = allocate(source.size + 2, sizeof *lines);
    for (size_t at = 0, line = 1; at < source.size; at++)
        if (source.text[at] == '\n')
            line++;
        else
            lines[line] = source.lines[at];
    add_json_to_outline(&(struct converter){parse->outline, &json, lines}, json.root,
                        parse->documents);
    free(lines);
    json_close(&json);
    return true;
}
