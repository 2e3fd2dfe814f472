/* The third stage of reading logs: normalises a program's line to the form that the matcher's
 * patterns expect. */
#ifndef SIM_LOGS_LINE_H
#define SIM_LOGS_LINE_H

#include "sim/logs/entry.h"

/* Converts hclog's JSON to hclog's text format. In every line, replaces Unicode spaces by plain
 * ones, and \" by ". */
void line_normalize(char line[LINE_SIZE]);
/* Replaces Unicode spaces, which web pages and chats insert, by plain ones. */
void line_replace_unicode_spaces(char *line);
/* Returns the first Unicode space in [at, end), or NULL. */
const char *line_find_unicode_space(const char *at, const char *end);

#endif
