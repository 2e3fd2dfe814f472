#include <string.h>

#include "sim/base/object.h"
#include "sim/explain/lines.h"
#include "sim/scenario/file_edits.h"

enum { COMMAND_COLUMN = 6, TEXT_COLUMN = 13 };

struct labelled_line *lines_add(struct lines *lines, const char *label, const char *text)
{
    lines->items = str_scope_grow(lines->items, lines->count, sizeof *lines->items);
    lines->items[lines->count] = (struct labelled_line){str("%s", label), text, .at_ns = NS_MAX};
    return &lines->items[lines->count++];
}

void lines_add_hint(struct lines *lines, const char *hint)
{
    lines->items[lines->count - 1].hint = hint;
}

/* Labels are released values of the JSON field "what". People see a clearer name for these. */
static const char *shown_label(const char *label)
{
    static const struct {
        const char *label, *shown;
    } names[] = {{"so", "summary"}, {"on the way", "messages"}};
    for (size_t i = 0; i < countof(names); i++)
        if (strcmp(label, names[i].label) == 0)
            return names[i].shown;
    return label;
}

static void print_command(const struct page *page, const struct labelled_line *line)
{
    const struct settings sets = {(uint32_t)line->sets.count, line->sets.items};
    DOC_COMMAND(page->doc, line->text, .indent = COMMAND_COLUMN);
    if (page->doc->format != DOC_JSON || page->report->settings->count)
        return;
    cJSON *edits = settings_as_edits(page->scenario->file, &sets);
    if (edits)
        ADD_KEYS(doc_json_add_item(page->doc), KEY("edits", edits));
}

void lines_print(const struct page *page, struct lines lines)
{
    for (uint32_t i = 0; i < lines.count; i++) {
        const struct labelled_line *line = &lines.items[i];
        const char *label = str("  %s", shown_label(line->label));
        const char *hint = page->doc->format == DOC_TEXT ? line->hint : NULL;
        if (line->command)
            print_command(page, line);
        else if (line->heading)
            DOC_SAY(page->doc, line->text, .indent = 2);
        else
            DOC_SAY(page->doc, SENTENCES(line->text, hint), .label = label, .indent = TEXT_COLUMN);
    }
}

cJSON *lines_to_json(struct lines lines)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; i < lines.count; i++) {
        const struct labelled_line *line = &lines.items[i];
        ADD_ITEM(list, OBJECT(KEY_IF(line->at_ns != NS_MAX, "at_ms", tree_of_ms(line->at_ns)),
                              KEY("what", line->label), KEY("text", line->text),
                              KEY_IF(line->left_out.count, "rows", lines_to_json(line->left_out))));
    }
    return list;
}
