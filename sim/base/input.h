/* Files that people give: read whole, up to a limit. */
#ifndef SIM_BASE_INPUT_H
#define SIM_BASE_INPUT_H

#include "sim/base/text.h"

/* Reads a file, a pipe or a device into `text`, which the caller closes whatever came of it.
 * False: it cannot be read, is UTF-16, or holds more than `limit` bytes; no more than that was
 * read. A byte order mark of UTF-8 is left out. */
bool input_read(const char *path, size_t limit, struct text *text, struct error *error);

/* The name of standard input as a file. */
#define INPUT_STANDARD "-"

/* The same for standard input, which gives the same text each time, also in a forked process: a
 * pipe is first copied into a temporary file, which takes its place. A terminal is refused. */
bool input_read_standard(size_t limit, struct text *text, struct error *error);

/* Does text begin so: with its byte order mark, or with a zero beside its first character, which is
 * one of ASCII? */
bool is_utf16(const char *bytes, size_t size);

#endif
