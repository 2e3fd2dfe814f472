/* JSON as logs have it, read in place. It may be cut off or malformed: then less is found. */
#ifndef SIM_LOGS_LOOSE_JSON_H
#define SIM_LOGS_LOOSE_JSON_H

#include "sim/base/base.h"

/* A member of an object, or an item of an array, whose key is "". */
struct json_item {
    char key[64];
    const char *value, *end; /* its text */
};

/* Reads the next item of the object or array in which `*at` stands; begin at its opening bracket.
 * False: there is none. */
bool json_next(const char **at, struct json_item *item);
/* Finds the member `key` of an object. */
bool json_find(const char *object, const char *key, struct json_item *item);
/* Copies a string without its quotes and escapes, and any other value as it is. */
void json_copy(const struct json_item *item, char *text, size_t room);

#endif
