/* Parses hand-written JSON, which may have comments and trailing commas. */
#ifndef SIM_BASE_JSON_COMMENTS_H
#define SIM_BASE_JSON_COMMENTS_H

#include "sim/base/json.h"

/* Works like json_open, but accepts trailing commas, C block comments, and // or # line
 * comments. */
bool json_open_commented(struct json *json, const char *file, const char *text, size_t size,
                         struct error *error);

/* Returns true if the text, after any comments, begins like a JSON object: with {" or {}. */
bool json_begins_object(const char *text, size_t size);

#endif
