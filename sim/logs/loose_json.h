/* Reads JSON from logs in place. Truncated or malformed input is not an error: it just yields fewer
 * items. */
#ifndef SIM_LOGS_LOOSE_JSON_H
#define SIM_LOGS_LOOSE_JSON_H

#include "sim/base/base.h"

/* A member of an object, or an element of an array. An array element's key is "". */
struct json_item {
    char key[64];
    const char *value, *end; /* the value's raw text */
};

/* Reads the next item of an object or array, and advances `*at`. Start with `*at` at the opening
 * bracket. Returns false at the end. */
bool json_next(const char **at, struct json_item *item);
/* Finds the member `key` of an object. */
bool json_find(const char *object, const char *key, struct json_item *item);
/* Copies a string without its quotes and escapes, and any other value as it is. */
void json_copy_unescaped(const struct json_item *item, char *text, size_t room);

#endif
