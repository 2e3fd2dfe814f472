#include "sim/base/base.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/escape.h"

bool refuse(struct error *error, const char *format, ...)
{
    char sentence[sizeof error->text];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    escape_into(error->text, sizeof error->text, sentence);
    return false;
}

void *allocate(size_t count, size_t size)
{
    void *memory = calloc(count ? count : 1, size ? size : 1);
    must(memory != NULL);
    return memory;
}

char *copy_text(const char *text)
{
    size_t size = strlen(text) + 1;
    return memcpy(allocate(size, 1), text, size);
}

/* Not inlined, which keeps make_room short. */
__attribute__((noinline)) static void *grow(void *array, size_t *room, size_t need, size_t size)
{
    *room = need * 2 < 16 ? 16 : need * 2;
    void *grown = realloc(array, *room * size);
    must(grown != NULL);
    return grown;
}

void *make_room(void *array, size_t *room, size_t need, size_t size)
{
    return __builtin_expect(need <= *room, 1) ? array : grow(array, room, need, size);
}

int compare_numbers(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return (x > y) - (x < y);
}
