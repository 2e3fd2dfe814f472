#include "sim/base/base.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"

bool refuse(struct error *error, const char *format, ...)
{
    static const char mark[] = " ...";
    char sentence[2 * sizeof error->text], shown[sizeof sentence];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    error->path_at = error->reason_at = 0;
    escape_into(shown, sizeof shown, sentence);
    if (strlen(shown) >= sizeof error->text) {
        /* A long sentence ends at a word. A very long word ends between two characters. */
        escape_into(shown, sizeof error->text - strlen(mark), sentence);
        char *space = strrchr(shown + sizeof error->text / 2, ' ');
        memcpy(space ? space : shown + strlen(shown), mark, sizeof mark);
    }
    memcpy(error->text, shown, strlen(shown) + 1);
    return false;
}

char *copy_text(const char *text)
{
    size_t size = strlen(text) + 1;
    void *copy;
    IN_HEAP(NULL, copy = allocate(size, 1)); /* as for all text; see text.c */
    return memcpy(copy, text, size);
}

/* Not inlined, which keeps make_room short. */
__attribute__((noinline)) static void *grow(void *array, size_t *room, size_t need, size_t size)
{
    *room = need * 2 < 16 ? 16 : need * 2;
    return reallocate(array, *room, size);
}

void *make_room(void *array, size_t *room, size_t need, size_t size)
{
    return __builtin_expect(need <= *room, 1) ? array : grow(array, room, need, size);
}

void *zeroed_room(void *array, size_t *room, size_t need, size_t size)
{
    return need ? memset(make_room(array, room, need, size), 0, need * size) : array;
}

/* Sorts two or more pointers by the items they point to. `spare` has room for half of them. */
static void merge_sort(char **order, size_t count, char **spare,
                       int (*compare)(const void *, const void *))
{
    size_t half = count / 2;
    if (half > 1)
        merge_sort(order, half, spare, compare);
    if (count - half > 1)
        merge_sort(order + half, count - half, spare, compare);
    memcpy(spare, order, half * sizeof *order);
    char **left = spare, **left_end = spare + half, **right = order + half, **end = order + count;
    for (;;) {
        if (compare(*left, *right) <= 0) {
            *order++ = *left++;
            if (left == left_end)
                return;
        } else {
            *order++ = *right++;
            if (right == end)
                break;
        }
    }
    memcpy(order, left, (size_t)(left_end - left) * sizeof *order);
}

/* Sorts pointers first, so that each item is moved only once, however large it is. */
void stable_sort(void *items, size_t count, size_t size, int (*compare)(const void *, const void *))
{
    if (count < 2)
        return;
    char *first = items, *few[128]; /* short arrays need no allocation */
    size_t need = count + count / 2 + size / sizeof *few + 1;
    char **order = need <= countof(few) ? few : allocate(need, sizeof *order);
    char **spare = order + count;
    for (size_t i = 0; i < count; i++)
        order[i] = first + i * size;
    merge_sort(order, count, spare, compare);
    /* order[i] is the item that belongs at i. Rotate each cycle of that permutation. */
    for (size_t i = 0; i < count; i++) {
        char *start = first + i * size, *to = start;
        if (order[i] == start)
            continue;
        memcpy(spare, start, size);
        for (char *from = order[i]; from != start;) {
            char **next = &order[(size_t)(from - first) / size];
            memcpy(to, from, size);
            to = from;
            from = *next;
            *next = to;
        }
        memcpy(to, spare, size);
    }
    if (order != few)
        deallocate(order);
}

int compare_numbers(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return (x > y) - (x < y);
}
