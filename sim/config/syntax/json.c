/* Parses JSON into an outline: a tree of maps, lists and strings with line numbers. Uses cJSON's
 * tree and the positions that sim/base/json.h adds. */
#include "sim/base/json.h"

#include <stdlib.h>

#include "sim/config/syntax/syntax.h"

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
    }
    if (value->string) {
        entry->line = converter->lines[mark->key.line];
        entry->key = excerpt_at_line(outline, value->string, entry->line).text;
    }
    for (const cJSON *child = value->child; child; child = child->next)
        add_json_to_outline(converter, child, entry);
}

bool parse_json(const struct parse *parse)
{
    struct excerpt source = parse->source;
    struct json json;
    bool ok = json_open(&json, parse->outline->file, source.text, source.size, parse->error);
    if (ok) {
        uint32_t *lines = allocate(source.size + 2, sizeof *lines);
        for (size_t at = 0, line = 1; at < source.size; at++)
            if (source.text[at] == '\n')
                line++;
            else
                lines[line] = source.lines[at];
        add_json_to_outline(&(struct converter){parse->outline, &json, lines}, json.root,
                            parse->documents);
        free(lines);
    }
    json_close(&json);
    return ok;
}
