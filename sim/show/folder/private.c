#define _XOPEN_SOURCE 700 /* for realpath */
#include "sim/show/folder/private.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/html.h"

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

/* Like folder_length, but for a data file. A path below the current folder only becomes relative,
 * so that scripts can still use it. */
static size_t folder_length_in_data(const char *path, bool is_csv)
{
    char here[PATH_MAX];
    size_t length = folder_length(path);
    if (length && realpath(".", here) && starts_with(path, str("%s/", here)))
        length = strlen(here) + strspn(path + strlen(here), "/");
    /* The slash stays where a spreadsheet would take the name for a formula. */
    return length - (is_csv && length && path[length] && strchr("=+-@\t\r", path[length]));
}

static int compare_longest_first(const void *a, const void *b)
{
    size_t one = strlen(*(const char *const *)a), other = strlen(*(const char *const *)b);
    return (one < other) - (one > other);
}

bool hide_folders_in_file(const char *file, const struct paths *paths, struct error *error)
{
    char *text = file_text(file);
    if (!text)
        return true;
    bool is_html = ends_with(file, ".html");
    const char **sorted = allocate(paths->count + 1, sizeof *sorted);
    for (size_t i = 0; i < paths->count; i++)
        sorted[i] = is_html ? str_html(paths->items[i]) : paths->items[i];
    /* One path may be the start of another. */
    stable_sort((void *)sorted, paths->count, sizeof *sorted, compare_longest_first);
    for (size_t i = 0; i < paths->count; i++) {
        size_t length = is_html ? folder_length(sorted[i])
                                : folder_length_in_data(sorted[i], ends_with(file, ".csv"));
        if (length)
            cut_start_of_each(text, sorted[i], length);
    }
    bool ok = file_write(file, text, error);
    free(sorted);
    free(text);
    return ok;
}
