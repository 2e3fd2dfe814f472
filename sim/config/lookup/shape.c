#include "sim/config/lookup/shape.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/quantity.h"

static const struct unsimulated_setting *find(const struct cluster_shape *shape, const char *key)
{
    for (uint32_t i = 0; shape && i < shape->unsimulated_count; i++)
        if (strcmp(shape->unsimulated[i].key, key) == 0)
            return &shape->unsimulated[i];
    return NULL;
}

void shape_leave_out(struct cluster_shape *shape, const char *key, const char *value, uint32_t line)
{
    struct unsimulated_setting setting = {.line = line, .hash = name_hash(value ? value : "")};
    escape_into(setting.key, sizeof setting.key, key);
    escape_into(setting.value, sizeof setting.value, value ? value : "set");
    /* The last place stands for all settings that do not fit. */
    if (!find(shape, setting.key) && shape->unsimulated_count >= UNSIMULATED_MAX - 1) {
        snprintf(setting.key, sizeof setting.key, "other settings");
        *setting.value = '\0';
        setting.hash += name_hash(key);
    }
    const struct unsimulated_setting *known = find(shape, setting.key);
    if (!known)
        shape->unsimulated[shape->unsimulated_count++] = setting;
    else if (known->hash != setting.hash)
        shape->unsimulated[known - shape->unsimulated].hash += setting.hash;
}

static void add_difference(const struct unsimulated_setting *a, const struct unsimulated_setting *b,
                           uint32_t position, struct text *text)
{
    text_add(text, "%s%s", position ? ", " : "", a ? a->key : b->key);
    if (!a || !b || strcmp(a->value, b->value) != 0)
        text_add(text, " (%s to %s)", a ? a->value : "not set", b ? b->value : "not set");
}

uint32_t shape_add_differences(const struct cluster_shape *a, const struct cluster_shape *b,
                               struct text *text)
{
    uint32_t count = 0;
    for (uint32_t i = 0; a && i < a->unsimulated_count; i++) {
        const struct unsimulated_setting *other = find(b, a->unsimulated[i].key);
        if (!other || other->hash != a->unsimulated[i].hash)
            add_difference(&a->unsimulated[i], other, count++, text);
    }
    for (uint32_t i = 0; b && i < b->unsimulated_count; i++)
        if (!find(a, b->unsimulated[i].key))
            add_difference(NULL, &b->unsimulated[i], count++, text);
    return count;
}
