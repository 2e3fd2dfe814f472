#include "sim/base/object.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

enum { DECIMALS = 6, DIGITS_SIZE = 32 };

cJSON *tree_of_count(uint64_t count)
{
    char digits[DIGITS_SIZE];
    snprintf(digits, sizeof digits, "%" PRIu64, count);
    return cJSON_CreateRaw(digits);
}

cJSON *tree_of_integer(int64_t integer)
{
    char digits[DIGITS_SIZE];
    snprintf(digits, sizeof digits, "%" PRId64, integer);
    return cJSON_CreateRaw(digits);
}

cJSON *tree_of_number(double number)
{
    return fabs(number) < 1e18 ? cJSON_CreateRaw(short_number(number, DECIMALS).text)
                               : cJSON_CreateNull();
}

cJSON *tree_of_ms(uint64_t ns)
{
    if (ns % NS_PER_MS == 0)
        return tree_of_count(ns / NS_PER_MS);
    char digits[DIGITS_SIZE];
    int count =
        snprintf(digits, sizeof digits, "%" PRIu64 ".%06" PRIu64, ns / NS_PER_MS, ns % NS_PER_MS);
    while (digits[count - 1] == '0')
        digits[--count] = '\0';
    return cJSON_CreateRaw(digits);
}

cJSON *tree_of_text(const char *text)
{
    return text ? cJSON_CreateString(text) : cJSON_CreateNull();
}

cJSON *tree_of_texts(struct strs texts)
{
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < texts.count; i++)
        ADD_ITEM(list, texts.items[i]);
    return list;
}

cJSON *tree_of_hash(uint64_t hash)
{
    char digits[DIGITS_SIZE];
    snprintf(digits, sizeof digits, "%016" PRIx64, hash);
    return cJSON_CreateString(digits);
}

cJSON *tree_unchanged(cJSON *tree)
{
    return tree;
}

static void move_members(cJSON *from, cJSON *to)
{
    while (from->child) {
        cJSON *member = cJSON_DetachItemViaPointer(from, from->child);
        cJSON_AddItemToObject(to, member->string, member);
    }
    cJSON_Delete(from);
}

cJSON *tree_add_members(cJSON *object, const struct tree_member *members)
{
    for (const struct tree_member *one = members; one->key; one++)
        if (one->value && one->spread)
            move_members(one->value, object);
        else if (one->value)
            cJSON_AddItemToObject(object, one->key, one->value);
    return object;
}

cJSON *tree_of_items(cJSON *const *items)
{
    cJSON *list = cJSON_CreateArray();
    for (; *items; items++)
        ADD_ITEM(list, *items);
    return list;
}
