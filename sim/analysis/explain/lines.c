#include <stdlib.h>
#include <string.h>

#include "sim/analysis/explain/lines.h"
#include "sim/scenario/epochs.h"

enum { COMMAND_COLUMN = 6, TEXT_COLUMN = 13 };

struct text *lines_add(struct lines *lines, const char *label)
{
    lines->items = make_room(lines->items, &lines->room, lines->count + 1, sizeof *lines->items);
    struct labelled_line *line = &lines->items[lines->count++];
    *line = (struct labelled_line){.command = false};
    snprintf(line->label, sizeof line->label, "%s", label);
    return &line->text;
}

void lines_add_hint(struct lines *lines, const char *hint)
{
    lines->items[lines->count - 1].hint = hint;
}

void lines_close(struct lines *lines)
{
    for (uint32_t i = 0; i < lines->count; i++) {
        text_close(&lines->items[i].text);
        cJSON_Delete(lines->items[i].edits);
    }
    free(lines->items);
    *lines = (struct lines){0};
}

/* Labels are released values of the JSON field "what". People see a clearer name for these. */
static const char *shown_label(const char *label)
{
    static const struct {
        const char *label, *shown;
    } names[] = {{"so", "summary"},
                 {"on the way", "messages"},
                 {"nobody", "replicas"},
                 {"ordinary", "impact"}};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcmp(label, names[i].label) == 0)
            return names[i].shown;
    return label;
}

void lines_print(const struct page *page, const struct lines *lines)
{
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct labelled_line *line = &lines->items[i];
        char label[sizeof line->label + 3];
        bool is_term =
            strncmp(line->label, "term ", strlen("term ")) == 0; /* others may be names */
        snprintf(label, sizeof label, "  %s",
                 is_term ? translate_raft_terms(page->scenario, line->label).text
                         : shown_label(line->label));
        struct text *text = line->command ? doc_command(page->doc, "", COMMAND_COLUMN)
                                          : doc_paragraph(page->doc, label, TEXT_COLUMN);
        text_add(text, "%s", text_of(&line->text));
        if (line->hint && page->doc->format == DOC_TEXT)
            text_add(text, " %s", line->hint);
        if (line->edits)
            cJSON_AddItemToObject(doc_json_add_item(page->doc), "edits",
                                  cJSON_Duplicate(line->edits, true));
    }
}

cJSON *lines_to_json(struct lines *lines)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; i < lines->count; i++) {
        cJSON *line = cJSON_CreateObject();
        cJSON_AddStringToObject(line, "what", lines->items[i].label);
        cJSON_AddStringToObject(line, "text", text_of(&lines->items[i].text));
        cJSON_AddItemToArray(list, line);
    }
    lines_close(lines);
    return list;
}
