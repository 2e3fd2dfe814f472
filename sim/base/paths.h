/* Provides lists of paths, tests on paths, and folder listings. */
#ifndef SIM_BASE_PATHS_H
#define SIM_BASE_PATHS_H

#include <limits.h>

#include "sim/base/base.h"

/* The list owns its paths. A zeroed struct is an empty list. */
struct paths {
    char **items;
    size_t count, room;
};

/* Appends a copy of `path`. */
void paths_add(struct paths *paths, const char *path);
void paths_close(struct paths *paths);
/* Returns true if the list contains exactly this string. */
bool paths_contain(const struct paths *paths, const char *path);

/* Holds "FOLDER/NAME" by value. If the path would exceed PATH_MAX, the text is empty. */
struct joined_path {
    char text[PATH_MAX];
};
struct joined_path path_join(const char *folder, const char *name);
/* Returns the part after the last slash, or the whole path if it has no slash. */
const char *path_basename(const char *path);

/* Returns true if both paths lead to the same existing file or folder. */
bool path_is_same(const char *one, const char *other);
/* Returns true if both paths name the same regular file, which need not exist yet. */
bool path_is_same_output(const char *one, const char *other);
/* Returns true for a regular file or a link to one. Reading anything else, such as a pipe, could
 * block. */
bool path_is_regular(const char *path);
/* Returns true for a folder, a link to one, or a folder of embedded files. */
bool path_is_folder(const char *path);

/* Adds the folder's entries except hidden ones, in the same order on every machine. */
bool paths_add_entries(struct paths *paths, const char *folder, struct error *error);
/* Recursively adds the files below `folder` that `is_wanted` accepts, including broken links. Does
 * not follow symbolic links to folders, because they may form a cycle. */
bool paths_add_recursively(struct paths *paths, const char *folder,
                           bool (*is_wanted)(const char *path), struct error *error);

/* Returns true if `text` ends with `ending` and is longer than it. */
bool ends_with(const char *text, const char *ending);

bool starts_with(const char *text, const char *start);

#endif
