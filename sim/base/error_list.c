#include "sim/base/error_list.h"

#include <string.h>

/* Compares only the position and the message. The key path is ignored, because YAML aliases make
 * one position reachable by several paths. */
static bool is_same_error(const struct listed_error *a, const struct listed_error *b)
{
    return a->order == b->order && strcmp(a->sentence, b->sentence) == 0;
}

void error_list_add(struct error_list *errors, const struct place *place, const struct error *error,
                    struct error *first)
{
    struct listed_error added = {place->line ? (uint64_t)place->line << 32 | place->column
                                             : UINT64_MAX,
                                 copy_text(error->text), NULL};
    const char *path = place->line ? strstr(added.text, place->path) : NULL;
    added.sentence = path ? path + strlen(place->path) : added.text;
    size_t at = 0;
    errors->failures++;
    bool wanted = errors->count < ERRORS_MAX;
    for (; wanted && at < errors->count && errors->items[at].order <= added.order; at++)
        wanted = !is_same_error(&errors->items[at], &added);
    if (!wanted) {
        deallocate(added.text);
        return;
    }
    if (errors->count == 0)
        *first = *error;
    errors->items = make_room(errors->items, &errors->room, errors->count + 1, sizeof added);
    memmove(errors->items + at + 1, errors->items + at, (errors->count++ - at) * sizeof added);
    errors->items[at] = added;
}

void error_list_write(const struct error_list *errors, const char *file, struct text *lines)
{
    for (size_t i = 0; i < errors->count && i < ERRORS_SHOWN; i++)
        text_add(lines, "%s\n", errors->items[i].text);
    bool full = error_list_is_full(errors);
    if (errors->count <= ERRORS_SHOWN && !full)
        return;
    text_escape(lines, file);
    if (errors->count <= ERRORS_SHOWN)
        text_add(lines, ": the rest of the file was not checked\n");
    else
        text_add(lines, ": %s%s\n", full ? "at least " : "",
                 short_counted(errors->count - ERRORS_SHOWN, "more error").text);
}

void error_list_close(struct error_list *errors)
{
    for (size_t i = 0; i < errors->count; i++)
        deallocate(errors->items[i].text);
    deallocate(errors->items);
    *errors = (struct error_list){0};
}
