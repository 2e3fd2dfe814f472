/* Text that other programs wrote: an export of settings, a page of metrics. */
#ifndef SIM_CONFIG_SYNTAX_SAVED_H
#define SIM_CONFIG_SYNTAX_SAVED_H

#include "sim/base/text.h"

/* Reads a file as UTF-8 with '\n' at the ends of lines, also if it is packed by gzip, is UTF-16 (as
 * PowerShell redirects output) or Latin-1, or has a byte order mark. The caller closes `text`
 * whatever came of it. False: it cannot be read, is no text, or unpacks to more than `limit`. */
bool saved_read(const char *path, size_t limit, struct text *text, struct error *error);

#endif
