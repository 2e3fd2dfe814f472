#include "sim/base/embedded.h"

#include <string.h>

/* Strips the "built-in:" prefix from a path. Returns NULL if the path lacks that prefix. */
static const char *strip_built_in_prefix(const char *path)
{
    size_t length = strlen(EMBEDDED_ROOT);
    return strncmp(path, EMBEDDED_ROOT, length) == 0 ? path + length : NULL;
}

/* Returns the address just past the string's terminating NUL. */
static const char *skip_string(const char *name)
{
    return name + strlen(name) + 1;
}

/* Returns the path of the next file in embedded_files, by skipping this file's path and content. */
static const char *next_file(const char *name)
{
    return skip_string(skip_string(name));
}

const char *embedded_text(const char *path)
{
    const char *wanted = strip_built_in_prefix(path);
    for (const char *name = embedded_files; wanted && *name; name = next_file(name))
        if (strcmp(name, wanted) == 0)
            return skip_string(name);
    return NULL;
}

const char *embedded_next(const char *folder, const char *previous)
{
    const char *wanted = strip_built_in_prefix(folder);
    if (!wanted)
        return NULL;
    size_t length = strlen(wanted);
    while (length && wanted[length - 1] == '/')
        length--;
    for (const char *name = previous ? next_file(previous) : embedded_files; *name;
         name = next_file(name))
        if (strncmp(name, wanted, length) == 0 && name[length] == '/')
            return name + length + 1;
    return NULL;
}
