#include "sim/base/paths.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/embedded.h"
#include "sim/base/str.h"
#include "sim/base/text.h"

void paths_add(struct paths *paths, const char *path)
{
    paths->items = make_room(paths->items, &paths->room, paths->count + 1, sizeof *paths->items);
    paths->items[paths->count++] = copy_text(path);
}

void paths_close(struct paths *paths)
{
    for (size_t i = 0; i < paths->count; i++)
        deallocate(paths->items[i]);
    deallocate(paths->items);
    *paths = (struct paths){0};
}

bool paths_contain(const struct paths *paths, const char *path)
{
    for (size_t i = 0; i < paths->count; i++)
        if (strcmp(paths->items[i], path) == 0)
            return true;
    return false;
}

bool path_is_same(const char *one, const char *other)
{
    struct stat first, second;
    return stat(one, &first) == 0 && stat(other, &second) == 0 && first.st_dev == second.st_dev &&
           first.st_ino == second.st_ino;
}

bool path_is_regular(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISREG(status.st_mode);
}

/* Returns "folder/name", or an empty path if that is too long. */
struct joined_path path_join(const char *folder, const char *name)
{
    struct joined_path path;
    if (snprintf(path.text, sizeof path.text, "%s/%s", folder, name) >= (int)sizeof path.text)
        path.text[0] = '\0';
    return path;
}

const char *path_basename(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

/* Returns the folder that contains `path`, such as "a/." for "a/b". */
static const char *folder_of(const char *path)
{
    return str("%.*s.", (int)(path_basename(path) - path), path);
}

bool path_is_same_output(const char *one, const char *other)
{
    struct stat file;
    if (stat(one, &file) == 0)
        return S_ISREG(file.st_mode) && path_is_same(one, other);
    return strcmp(path_basename(one), path_basename(other)) == 0 &&
           path_is_same(folder_of(one), folder_of(other));
}

static int compare_paths(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

bool path_is_folder(const char *path)
{
    struct stat status;
    return embedded_next(path, NULL) || (stat(path, &status) == 0 && S_ISDIR(status.st_mode));
}

bool paths_add_entries(struct paths *paths, const char *folder, struct error *error)
{
    DIR *stream = opendir(folder);
    struct dirent *entry;
    size_t before = paths->count, length = strlen(folder);
    if (!stream)
        return refuse(error, "cannot read %.300s: %s", folder, strerror(errno));
    while (length > 1 && folder[length - 1] == '/')
        length--;
    const char *slash = folder[length - 1] == '/' ? "" : "/";
    while ((entry = readdir(stream)) != NULL)
        if (entry->d_name[0] != '.')
            paths_add(paths, str("%.*s%s%s", (int)length, folder, slash, entry->d_name));
    closedir(stream);
    if (paths->count > before + 1)
        stable_sort(paths->items + before, paths->count - before, sizeof *paths->items,
                    compare_paths);
    return true;
}

bool ends_with(const char *text, const char *ending)
{
    size_t length = strlen(text), rest = strlen(ending);
    return length > rest && strcmp(text + length - rest, ending) == 0;
}

bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* Adds the paths that `is_wanted` accepts from a "built-in:" folder, whose files are compiled into
 * raftsim. Includes subfolders. */
static void add_built_in_files_below(struct paths *paths, const char *folder,
                                     bool (*is_wanted)(const char *path))
{
    for (const char *name = NULL; (name = embedded_next(folder, name)) != NULL;) {
        const char *path = str("%s%s%s", folder, ends_with(folder, "/") ? "" : "/", name);
        if (is_wanted(path))
            paths_add(paths, path);
    }
}

bool paths_add_recursively(struct paths *paths, const char *folder,
                           bool (*is_wanted)(const char *path), struct error *error)
{
    if (embedded_next(folder, NULL)) {
        add_built_in_files_below(paths, folder, is_wanted);
        return true;
    }
    struct paths inside = {0};
    struct stat status;
    bool read = paths_add_entries(&inside, folder, error);
    for (size_t i = 0; read && i < inside.count; i++) {
        const char *path = inside.items[i];
        if (lstat(path, &status) == 0 && S_ISDIR(status.st_mode))
            read = paths_add_recursively(paths, path, is_wanted, error);
        else if (is_wanted(path) && !path_is_folder(path))
            paths_add(paths, path);
    }
    paths_close(&inside);
    return read;
}
