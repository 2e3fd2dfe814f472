#include "sim/base/str.h"

#include <stdlib.h>
#include <string.h>

/* The memory of all open scopes, oldest first. Like malloc's own state it is global, so that no
 * function needs a parameter for it, and it cannot affect a result. raftsim has one thread. */
static struct {
    void **items;
    size_t count, room;
} blocks;

static void *give_to_scope(void *block)
{
    IN_HEAP(NULL, blocks.items = make_room(blocks.items, &blocks.room, blocks.count + 1,
                                           sizeof *blocks.items));
    return blocks.items[blocks.count++] = block;
}

struct str_scope str_scope_begin(void)
{
    return (struct str_scope){blocks.count};
}

void str_scope_end(struct str_scope scope)
{
    must(scope.first <= blocks.count);
    while (blocks.count > scope.first)
        free(blocks.items[--blocks.count]);
}

void *str_scope_grow(void *items, size_t count, size_t size)
{
    enum { FIRST_ROOM = 4 }; /* the room doubles, so it is always a power of two */
    if (count && (count < FIRST_ROOM || count & (count - 1)))
        return items;
    void *grown;
    IN_HEAP(NULL, grown = give_to_scope(allocate(count ? 2 * count : FIRST_ROOM, size)));
    return count ? memcpy(grown, items, count * size) : grown;
}

const char *str_take(struct text *text)
{
    const char *taken = text->data ? give_to_scope(text->data) : "";
    *text = (struct text){0};
    return taken;
}

const char *str(const char *format, ...)
{
    struct text text = {0};
    va_list arguments;
    va_start(arguments, format);
    text_add_list(&text, format, arguments);
    va_end(arguments);
    return str_take(&text);
}

const char *str_capital(const char *words)
{
    return *words >= 'a' && *words <= 'z' ? str("%c%s", *words - 'a' + 'A', words + 1) : words;
}

const char *str_lower_initial(const char *words)
{
    return *words >= 'A' && *words <= 'Z' ? str("%c%s", *words - 'A' + 'a', words + 1) : words;
}

/* ---- lists ---- */

void strs_add(struct strs *list, const char *item)
{
    if (!item || !*item)
        return;
    list->items = str_scope_grow(list->items, list->count, sizeof *list->items);
    list->items[list->count++] = item;
}

void strs_add_once(struct strs *list, const char *item)
{
    if (item && !strs_contain(*list, item))
        strs_add(list, item);
}

bool strs_contain(struct strs list, const char *item)
{
    for (size_t i = 0; i < list.count; i++)
        if (strcmp(list.items[i], item) == 0)
            return true;
    return false;
}

struct strs strs_of(const char *const *items, size_t count)
{
    struct strs list = {0};
    for (size_t i = 0; i < count; i++)
        strs_add(&list, items[i]);
    return list;
}

struct strs strs_first(struct strs list, size_t most)
{
    struct strs first = strs_of(list.items, list.count < most ? list.count : most);
    strs_add(&first, IF(list.count > most, "%s more", str_count(list.count - most)));
    return first;
}

static const char *join(struct strs list, const char *separator, const char *last_separator)
{
    struct text text = {0};
    for (size_t i = 0; i < list.count; i++) {
        const char *before = i + 1 < list.count ? separator : last_separator;
        text_add(&text, "%s%s", i ? before : "", list.items[i]);
    }
    return str_take(&text);
}

const char *strs_join(struct strs list, const char *separator)
{
    return join(list, separator, separator);
}

const char *strs_and(struct strs list)
{
    return join(list, ", ", " and ");
}

const char *strs_or(struct strs list)
{
    return join(list, ", ", " or ");
}

/* ---- the formats of text.h ---- */

static const char *of_short(struct short_text words)
{
    return give_to_scope(copy_text(words.text));
}

const char *str_count(uint64_t number)
{
    return of_short(short_count(number));
}

const char *str_counted(uint64_t number, const char *noun)
{
    return str("%s %s%s", short_count(number).text, noun, number == 1 ? "" : "s");
}

const char *str_times(uint64_t count)
{
    return of_short(short_times(count));
}

const char *str_number(double number, int decimals)
{
    return of_short(short_number(number, decimals));
}

const char *str_span(uint64_t ns)
{
    return of_short(short_span(ns));
}

const char *str_span_ms(double ms)
{
    return of_short(short_span_ms(ms));
}

const char *str_duration(uint64_t ns)
{
    return of_short(short_duration(ns));
}

const char *str_at(uint64_t at_ns)
{
    return of_short(short_at(at_ns));
}

const char *str_escaped(const char *words)
{
    struct text text = {0};
    text_escape(&text, words);
    return str_take(&text);
}

const char *str_shell(const char *word)
{
    struct text text = {0};
    text_shell(&text, word);
    return str_take(&text);
}

const char *str_shortened(const char *words, size_t width)
{
    must(width >= 3);
    /* The end gets most of the room: paths and long values tend to differ there. */
    size_t all = text_width(words), head = (width - 2) / 3;
    if (all <= width)
        return str("%s", words);
    return str("%.*s..%s", (int)text_fitting(words, head), words,
               words + text_fitting(words, all - (width - 2 - head)));
}

const char *str_file_name(const char *name)
{
    struct text text = {0};
    text_file_name(&text, name);
    return str_take(&text);
}
