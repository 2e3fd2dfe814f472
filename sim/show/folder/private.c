#include "sim/show/folder/private.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/html.h"
#include "sim/base/str.h"

/* Deletes the first `count` bytes of each occurrence of `words`. */
static void cut_start_of_each(char *text, const char *words, size_t count)
{
    for (char *at = strstr(text, words); at; at = strstr(at + strlen(words) - count, words))
        memmove(at, at + count, strlen(at + count) + 1);
}

/* Returns the length of the folder in an absolute path, with its slash. Returns 0 for a path such
 * as "/p", which reveals nothing and might be part of a tag. */
static size_t folder_length(const char *path)
{
    size_t length = *path == '/' ? strlen(path) : 0;
    while (length && path[length - 1] == '/')
        length--;
    while (length && path[length - 1] != '/')
        length--;
    return length > 1 ? length : 0;
}

static int compare_longest_first(const void *a, const void *b)
{
    size_t one = strlen(*(const char *const *)a), other = strlen(*(const char *const *)b);
    return (one < other) - (one > other);
}

bool hide_folders_in_page(const char *page, const struct paths *paths, struct error *error)
{
    char *html = file_text(page);
    if (!html)
        return true;
    const char **sorted = allocate(paths->count + 1, sizeof *sorted);
    for (size_t i = 0; i < paths->count; i++)
        sorted[i] = str_html(paths->items[i]);
    /* One path may be the start of another. */
    stable_sort((void *)sorted, paths->count, sizeof *sorted, compare_longest_first);
    for (size_t i = 0; i < paths->count; i++)
        if (folder_length(sorted[i]))
            cut_start_of_each(html, sorted[i], folder_length(sorted[i]));
    bool ok = file_write(page, html, error);
    free(sorted);
    free(html);
    return ok;
}
