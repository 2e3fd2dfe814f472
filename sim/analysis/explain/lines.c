#include <stdlib.h>
#include <string.h>

#include "sim/analysis/explain/lines.h"

enum { LABEL_INDENT = 2, TEXT_COLUMN = 13 };

struct text *lines_add(struct lines *lines, const char *label)
{
    lines->items = make_room(lines->items, &lines->room, lines->count + 1, sizeof *lines->items);
    struct line *line = &lines->items[lines->count++];
    *line = (struct line){.command = false};
    snprintf(line->label, sizeof line->label, "%s", label);
    return &line->text;
}

void lines_close(struct lines *lines)
{
    for (uint32_t i = 0; i < lines->count; i++)
        text_close(&lines->items[i].text);
    free(lines->items);
    *lines = (struct lines){0};
}

void lines_print(const struct page *page, const struct lines *lines)
{
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct line *line = &lines->items[i];
        if (line->command) {
            struct text text = {0};
            add_command(&text, "      ", text_of(&line->text), page->report->columns);
            fputs(text_of(&text), page->out);
            text_close(&text);
            continue;
        }
        struct text head = {0};
        text_add(&head, "%*s%s", LABEL_INDENT, "", line->label);
        text_column(&head, TEXT_COLUMN, 1);
        fputs(text_of(&head), page->out);
        page_wrap(page, text_width(text_of(&head)), text_of(&line->text));
        text_close(&head);
    }
}
