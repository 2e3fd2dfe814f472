/* Builds a JSON object in one expression:
 *
 *     OBJECT(KEY("runs", sweep->runs), KEY("rule", rule), KEY_IF(late, "late_ms", tree_of_ms(ns)))
 *
 * The C type of a value selects its JSON type. A NULL string is null, and a NULL tree leaves its
 * key out. An `int` does not compile, because `true` and `a < b` are ints too: cast it to bool or
 * int64_t. C evaluates the values in any order, so they must not depend on each other.
 *
 * Numbers are stored as text (cJSON_Raw), in plain decimals that are the same on every machine. The
 * caller owns a returned tree. */
#ifndef SIM_BASE_OBJECT_H
#define SIM_BASE_OBJECT_H

#include <cjson/cJSON.h>

#include "sim/base/str.h"

cJSON *tree_of_count(uint64_t count);
cJSON *tree_of_integer(int64_t integer);
/* Has up to 6 decimals; null if the number is not finite, or has more than 18 digits. */
cJSON *tree_of_number(double number);
/* The time in milliseconds, exactly. */
cJSON *tree_of_ms(uint64_t ns);
cJSON *tree_of_text(const char *text);
cJSON *tree_of_texts(struct strs texts);
/* 16 hexadecimal digits, as text: a JSON number would lose some. */
cJSON *tree_of_hash(uint64_t hash);
cJSON *tree_unchanged(cJSON *tree);

/* clang-format off */
#define TREE(value)                                                                                \
    _Generic((value), bool: cJSON_CreateBool, double: tree_of_number,                              \
             unsigned char: tree_of_count, unsigned short: tree_of_count, unsigned: tree_of_count, \
             unsigned long: tree_of_count, unsigned long long: tree_of_count,                      \
             long: tree_of_integer, long long: tree_of_integer,                                    \
             char *: tree_of_text, const char *: tree_of_text, struct strs: tree_of_texts,         \
             cJSON *: tree_unchanged)(value)

struct tree_member {
    const char *key;
    cJSON *value;
    bool spread;
};
#define KEY(name, x) {.key = (name), .value = TREE(x)}
/* Unless the condition holds, the value is not evaluated, and the key is left out or null. */
#define KEY_IF(condition, name, x) {.key = (name), .value = (condition) ? TREE(x) : NULL}
#define KEY_OR_NULL(condition, name, x)                                                            \
    {.key = (name), .value = (condition) ? TREE(x) : cJSON_CreateNull()}
/* Moves all members of another object here, and frees it. */
#define KEYS_OF(object) {.key = "", .value = (object), .spread = true}
/* clang-format on */

/* Appends members until one has a NULL key. Returns the object. */
cJSON *tree_add_members(cJSON *object, const struct tree_member *members);
#define ADD_KEYS(object, ...) tree_add_members(object, (struct tree_member[]){__VA_ARGS__, {0}})
#define OBJECT(...) ADD_KEYS(cJSON_CreateObject(), __VA_ARGS__)

/* Returns a list of the trees before the first NULL. */
cJSON *tree_of_items(cJSON *const *items);
#define LIST(...) tree_of_items((cJSON *const[]){__VA_ARGS__, NULL})
#define ADD_ITEM(list, value) cJSON_AddItemToArray(list, TREE(value))

#endif
