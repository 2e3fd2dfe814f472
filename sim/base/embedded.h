/* Files that are built into the program: the shipped scenarios, in the build of `make release`.
 * Their paths begin with EMBEDDED_ROOT. input_read and paths.h treat them as read-only files. */
#ifndef SIM_BASE_EMBEDDED_H
#define SIM_BASE_EMBEDDED_H

#define EMBEDDED_ROOT "built-in:"

/* Written by scripts/compile/embed: for each file its path without the root, then its text, both
 * terminated. The paths are sorted, and an empty one ends the list. */
extern const char embedded_files[];

/* The text of the file at this path, or NULL. */
const char *embedded_text(const char *path);
/* The next file in this folder or below it, as its path from the folder; NULL after the last.
 * `previous` is the last result, or NULL for the first file. */
const char *embedded_next(const char *folder, const char *previous);

#endif
