/* A JSON document: the tree that cJSON builds of text that the scanner has let through, with a
 * place for every value and numbers kept as they were written. */
#ifndef SIM_BASE_JSON_H
#define SIM_BASE_JSON_H

#include <cjson/cJSON.h>

#include "sim/base/place.h"
#include "sim/base/scan.h"

/* Where a value of the tree comes from. */
struct json_mark {
    cJSON *node;
    uint32_t parent;   /* mark of the list or object it is in; the root: its own */
    uint32_t position; /* in a list */
    uint32_t setting;  /* 1 + number of the --set that gave it; 0: the file */
    struct spot value, key;
    /* These are set while the tree is bound; see sim/scenario/bind.h. */
    bool is_usable, keys_checked, has_unknown_key;
    char unit[3]; /* that the key named before it was corrected, as "latency_us" does; or empty */
};

/* Numbers in the tree are cJSON_Raw: their text, exactly. `valueint` of a node is its mark. */
struct json {
    const char *file; /* as messages name it; a loan */
    size_t size;      /* of the text, in bytes */
    cJSON *root;
    struct json_mark *marks;
    size_t mark_count, mark_room;
    const char *const *settings; /* a loan, for messages; see settings.h */
};

/* Builds the tree. False: `error` says where the text is not JSON, or which key stands twice.
 * Close it whatever came of it. */
bool json_open(struct json *json, const char *file, const char *text, size_t size,
               struct error *error);
/* The last step of json_open, for a tree that was built and marked in another way. */
bool json_keys_differ(const struct json *json, struct error *error);
void json_close(struct json *json);
/* Returns a copy whose values keep their places. The caller closes it. */
struct json json_copy(const struct json *json);

/* Marks a value that was put into the tree, and all in it, as given by a --set. `position`: in
 * its list. Its numbers must be text already (json_open of the value's own text did it). */
void json_adopt(struct json *json, cJSON *node, const struct json_mark *mark);

/* The text of a number, or NULL: the value is none. */
const char *json_number(const cJSON *value);
/* The member of that name, or NULL. */
cJSON *json_member(const cJSON *object, const char *name);

/* Returns the member that `*path` begins with, or NULL. The path advances to the next dot or
 * space. */
cJSON *json_step(const cJSON *object, const char **path);
/* Returns the list or object in which the value was written, or NULL for the root. */
cJSON *json_parent(const struct json *json, const cJSON *value);
/* Is `inner` the value itself, or was it written inside it? */
bool json_contains(const struct json *json, const cJSON *value, const cJSON *inner);
/* Changes the key of a member. */
void json_rename(cJSON *member, const char *key);
/* Replaces the value of a key, or adds the key. Does not mark the value. */
void json_put(cJSON *object, const char *key, cJSON *value);
/* Adds `node` to an object, and marks it as written where `origin` is. Returns `node`. */
cJSON *json_add(struct json *json, cJSON *object, const char *key, cJSON *node,
                const cJSON *origin);

/* The value in one line; the caller frees it. */
char *json_text(const cJSON *value);
/* The same as a scoped string (str.h). */
const char *json_str(const cJSON *value);
/* Returns the text as a JSON string, with its quotes. It is a scoped string too. */
const char *json_quoted(const char *text);

/* Where a value stands, or where its key does. */
void json_place(const struct json *json, const cJSON *value, bool key, struct place *place);

/* A value in a few words for a message: "\"abc\"", "5", "true", "a list". */
struct shown {
    char text[72];
};
struct shown json_shown(const cJSON *value);
/* Any text as a message may show it: quoted, one line, not too long. */
struct shown text_shown(const char *text);

#endif
