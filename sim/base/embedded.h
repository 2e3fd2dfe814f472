/* Gives access to the files that `make release` builds into the program: the shipped scenarios.
 * Their paths begin with EMBEDDED_ROOT. input_read and paths.h treat them as read-only files. */
#ifndef SIM_BASE_EMBEDDED_H
#define SIM_BASE_EMBEDDED_H

#define EMBEDDED_ROOT "built-in:"

/* scripts/compile/embed generates this array. For each file it holds the path without the root,
 * then the text, both NUL-terminated. The paths are sorted, and an empty one ends the list. */
extern const char embedded_files[];

/* Returns the text of the embedded file at this path, or NULL. */
const char *embedded_text(const char *path);
/* Iterates over the embedded files below `folder`. Returns the next path relative to the folder, or
 * NULL after the last. Pass the last result as `previous`, or NULL to start. */
const char *embedded_next(const char *folder, const char *previous);

#endif
