/* JSON as people write it: with comments, and with a comma after the last value. */
#ifndef SIM_BASE_JSON_COMMENTS_H
#define SIM_BASE_JSON_COMMENTS_H

#include "sim/base/json.h"

/* json_open for such text. A comment runs from // or # to the line's end, or is a block as in C. */
bool json_open_commented(struct json *json, const char *file, const char *text, size_t size,
                         struct error *error);

/* Does the text begin as an object of JSON does, after any comments: with {" or {}? */
bool json_begins_object(const char *text, size_t size);

#endif
