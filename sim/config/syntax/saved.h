/* Reads text files that other programs saved, such as exported settings or a metrics page. */
#ifndef SIM_CONFIG_SYNTAX_SAVED_H
#define SIM_CONFIG_SYNTAX_SAVED_H

#include "sim/base/text.h"

/* Reads a file and converts it to UTF-8 with '\n' line endings. Accepts gzip, UTF-16 (which
 * PowerShell writes), Latin-1 and byte order marks. Returns false if the file cannot be read, is
 * not text, or unpacks to more than `limit` bytes. The caller closes `text` in either case. */
bool read_and_decode_text_file(const char *path, size_t limit, struct text *text,
                               struct error *error);

#endif
