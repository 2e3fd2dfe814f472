#include "sim/config/lookup/shape.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/quantity.h"

static const char *const part_names[SHAPE_PARTS] = {
    "voters", "brokers", "roles", "zones", "replicas", "min ISR", "offsets replicas"};

static void add_value(size_t part, uint32_t value, struct text *text)
{
    if (part == SHAPE_COMBINED)
        text_add(text, "%s", value ? "combined" : "separate");
    else
        text_add(text, "%u", value);
}

static void add_state(size_t part, const struct shape_fact *fact, struct text *text)
{
    text_add(text, "%s", fact->state == SHAPE_AT_LEAST ? "at least " : "");
    if (fact->value || shape_is_known(fact))
        add_value(part, fact->value, text);
    else
        text_add(text, "%s", fact->state ? "unknown" : "not set");
}

void shape_add_facts(const struct cluster_shape *shape, struct text *text)
{
    for (size_t part = 0; part <= SHAPE_REPLICAS; part++) {
        const struct shape_fact *fact = &shape->facts[part];
        const char *name = part_names[part];
        if (fact->state == SHAPE_UNREADABLE)
            text_add(text, "; cannot tell the %s: %s (line %u) %s", name, fact->key, fact->line,
                     fact->why);
        if (!fact->state || fact->state == SHAPE_UNREADABLE)
            continue;
        bool singular = fact->value == 1 && part != SHAPE_COMBINED;
        text_add(text, "; ");
        add_state(part, fact, text);
        text_add(text, " %.*s (%s", (int)strlen(name) - singular, name, fact->key);
        if (fact->state == SHAPE_DEFAULT)
            text_add(text, " is not set)");
        else
            text_add(text, ", line %u%s%s)", fact->line, *fact->why ? ", which " : "", fact->why);
        if (fact->is_overridden) {
            text_add(text, ", but the scenario has ");
            add_value(part, fact->simulated, text);
            text_add(text, "%s", part == SHAPE_COMBINED ? " ones" : "");
        }
    }
}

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

static bool is_unsimulated(const struct shape_fact *fact)
{
    return fact->is_overridden || (fact->state && !shape_is_known(fact));
}

static bool facts_differ(const struct shape_fact *a, const struct shape_fact *b)
{
    if (a->state == SHAPE_UNREADABLE && b->state == SHAPE_UNREADABLE)
        return a->hash != b->hash;
    return a->value != b->value || !a->state != !b->state;
}

uint32_t shape_add_differences(const struct cluster_shape *a, const struct cluster_shape *b,
                               struct text *text)
{
    static const struct shape_fact none;
    uint32_t count = 0;
    for (size_t part = 0; part < SHAPE_PARTS; part++) {
        const struct shape_fact *old = a ? &a->facts[part] : &none;
        const struct shape_fact *new = b ? &b->facts[part] : &none;
        if (!(is_unsimulated(old) || is_unsimulated(new)) || !facts_differ(old, new))
            continue;
        text_add(text, "%s%s (", count++ ? ", " : "", part_names[part]);
        add_state(part, old, text);
        text_add(text, " to ");
        add_state(part, new, text);
        text_add(text, ")");
    }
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
