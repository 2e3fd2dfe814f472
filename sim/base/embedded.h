/* Gives access to the files that `make release` builds into the program: the shipped scenarios.
 * Their paths begin with EMBEDDED_ROOT. input_read and paths.h treat them as read-only files. */
#ifndef SIM_BASE_EMBEDDED_H
#define SIM_BASE_EMBEDDED_H

#define EMBEDDED_ROOT "built-in:"

/* Holds two NUL-terminated strings per embedded file: its path without EMBEDDED_ROOT, then its
 * content. The paths are sorted, and an empty path ends the array. scripts/compile/embed generates
 * it. */
extern const char embedded_files[];

/* Returns the text of the embedded file at this path, which begins with "built-in:", or NULL. */
const char *embedded_text(const char *path);
/* Iterates over the embedded files below `folder`. Returns the next path relative to the folder, or
 * NULL after the last. Pass the last result as `previous`, or NULL to start. */
const char *embedded_next(const char *folder, const char *previous);

#endif
