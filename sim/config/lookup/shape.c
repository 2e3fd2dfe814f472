#include "sim/config/lookup/shape.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/quantity.h"
#include "sim/config/lookup/names.h"

static const char *const part_names[SHAPE_PARTS] = {
    "voters", "brokers", "roles", "zones", "replicas", "min ISR", "offsets replicas"};

static void add_count_or_role_mode(size_t part, uint32_t value, struct text *text)
{
    if (part == SHAPE_COMBINED)
        text_add(text, "%s", value ? "combined" : "separate");
    else
        text_add(text, "%u", value);
}

static void describe_stated_value(size_t part, const struct shape_count *count, struct text *text)
{
    text_add(text, "%s", count->state == SHAPE_AT_LEAST ? "at least " : "");
    if (count->value || shape_count_is_known(count))
        add_count_or_role_mode(part, count->value, text);
    else
        text_add(text, "%s", count->state ? "unknown" : "not set");
}

void shape_describe_sizes(const struct cluster_shape *shape, struct text *text)
{
    for (size_t part = 0; part <= SHAPE_REPLICAS; part++) {
        const struct shape_count *count = &shape->facts[part];
        const char *name = part_names[part];
        if (count->state == SHAPE_UNREADABLE)
            text_add(text, "; cannot tell the %s: %s (line %u) %s", name, count->key, count->line,
                     count->why);
        if (!count->state || count->state == SHAPE_UNREADABLE)
            continue;
        bool singular = count->value == 1 && part != SHAPE_COMBINED;
        text_add(text, "; ");
        describe_stated_value(part, count, text);
        text_add(text, " %.*s (%s", (int)strlen(name) - singular, name, count->key);
        if (count->state == SHAPE_DEFAULT)
            text_add(text, " is not set)");
        else
            text_add(text, ", line %u%s%s)", count->line, *count->why ? ", which " : "",
                     count->why);
        if (count->is_overridden) {
            text_add(text, ", but the scenario has ");
            add_count_or_role_mode(part, count->simulated, text);
            text_add(text, "%s", part == SHAPE_COMBINED ? " ones" : "");
        }
    }
}

/* ---- settings that are not simulated ---- */

static const struct unsimulated_setting *find_unsimulated(const struct cluster_shape *shape,
                                                          const char *key)
{
    for (uint32_t i = 0; i < shape->unsimulated_count; i++)
        if (strcmp(shape->unsimulated[i].key, key) == 0)
            return &shape->unsimulated[i];
    return NULL;
}

/* Returns true if the key names a number of replicas, other than min.insync.replicas, and the value
 * is a plain number. */
static bool is_replica_count_setting(const char *key, const char *value)
{
    enum { DIGITS_MAX = 5 };
    size_t prefix;
    size_t size = strlen(key);
    return value && *value && !value[strspn(value, "0123456789")] && strlen(value) <= DIGITS_MAX &&
           !ends_in_name(key, size, "min.insync.replicas", &prefix) &&
           (ends_in_name(key, size, "replicas", &prefix) ||
            ends_in_name(key, size, "replica.count", &prefix) ||
            ends_in_name(key, size, "replication.factor", &prefix));
}

void shape_add_unsimulated(struct cluster_shape *shape, const char *key, const char *value,
                           uint32_t line)
{
    enum { SAFE_REPLICAS = 3 };
    struct unsimulated_setting first = {.line = line, .is_replica_count = true};
    uint64_t hash = name_hash(value ? value : "");
    bool is_replica_count = is_replica_count_setting(key, value);
    escape_into(first.key, sizeof first.key, key);
    escape_into(first.value, sizeof first.value, value ? value : "set");
    /* The last slot collects all settings that do not fit. */
    if (!find_unsimulated(shape, first.key) && shape->unsimulated_count >= UNSIMULATED_MAX - 1) {
        snprintf(first.key, sizeof first.key, "other settings");
        *first.value = '\0';
        hash += name_hash(key);
        is_replica_count = false;
    }
    if (!find_unsimulated(shape, first.key))
        shape->unsimulated[shape->unsimulated_count++] = first;
    struct unsimulated_setting *setting =
        &shape->unsimulated[find_unsimulated(shape, first.key) - shape->unsimulated];
    uint64_t replicas = is_replica_count && value ? strtoull(value, NULL, 10) : 0;
    setting->count++;
    setting->hash += hash;
    setting->is_replica_count &= is_replica_count;
    setting->replica_total += replicas;
    setting->missing_replicas += SAFE_REPLICAS - min_u64(replicas, SAFE_REPLICAS);
}

/* ---- comparing two files: a is the original, b the changed one ---- */

struct shape_pair {
    const struct cluster_shape *a, *b;
    enum shape_comparison comparison;
    struct text *text;
    uint32_t count;
};

static struct text *count_and_separate_difference(struct shape_pair *pair)
{
    text_add(pair->text, "%s", pair->count++ ? ", " : "");
    return pair->text;
}

/* Returns true if the simulation does not use the file's count: the scenario overrides it, or it is
 * unreadable or only a lower bound. */
static bool is_count_unused_in_simulation(const struct shape_count *count)
{
    return count->is_overridden || (count->state && !shape_count_is_known(count));
}

static bool stated_values_differ(const struct shape_count *a, const struct shape_count *b)
{
    if (a->state == SHAPE_UNREADABLE && b->state == SHAPE_UNREADABLE)
        return a->hash != b->hash;
    return a->value != b->value || !a->state != !b->state;
}

/* Appends the change of one count, such as the voters, if the simulation does not reflect it:
 * either file's count is unused there, or the new file no longer states it. */
static void report_size_difference(struct shape_pair *pair, size_t part)
{
    const struct shape_count *old = &pair->a->facts[part];
    const struct shape_count *new = &pair->b->facts[part];
    /* Count a removed value as a difference. raftsim assumes a value in its place, and the assumed
     * value may equal the old one only by chance. */
    bool is_removed = old->state == SHAPE_STATED && !new->state;
    /* If the new file gives only "at least N" servers, SHAPE_RISKS_ONLY does not report it when the
     * cluster has surely grown. N must exceed the old count. N must also exceed 2, because two
     * servers are no safer than one. */
    bool grows = new->state == SHAPE_AT_LEAST && old->value &&max_u64(old->value, 2) < new->value;
    if (!(is_count_unused_in_simulation(old) || is_count_unused_in_simulation(new) || is_removed) ||
        !stated_values_differ(old, new) ||
        pair->comparison == (grows ? SHAPE_RISKS_ONLY : SHAPE_OTHER_DIFFERENCES))
        return;
    struct text *text = count_and_separate_difference(pair);
    text_add(text, "%s (%s: ", part_names[part], new->state ? new->key : old->key);
    describe_stated_value(part, old, text);
    text_add(text, " to ");
    describe_stated_value(part, new, text);
    text_add(text, ")");
}

static uint64_t stated_server_count(const struct cluster_shape *shape, enum shape_part part)
{
    return shape->facts[part].state == SHAPE_STATED ? shape->facts[part].value : 0;
}

/* Returns true if the setting differs between the two files. A file may repeat a setting once per
 * server. So going from 3 to 5 occurrences of the same value is no difference if the cluster also
 * goes from 3 to 5 servers. */
static bool settings_differ(const struct shape_pair *pair, const struct unsimulated_setting *a,
                            const struct unsimulated_setting *b)
{
    if (!a || !b || a->hash * b->count != b->hash * a->count)
        return true;
    bool scales = a->count == b->count;
    for (enum shape_part part = SHAPE_VOTERS; part <= SHAPE_BROKERS; part++)
        scales |=
            stated_server_count(pair->a, part) && a->count * stated_server_count(pair->b, part) ==
                                                      b->count * stated_server_count(pair->a, part);
    return !scales;
}

/* Returns true if the setting is a replica count that is at least as safe in the new file (`b`) as
 * in the old one (`a`). The total must not fall, and the number of replicas missing to reach three
 * must not rise. A newly added setting (`a` is NULL) must be at least three. */
static bool keeps_or_raises_replica_count(const struct unsimulated_setting *a,
                                          const struct unsimulated_setting *b)
{
    if (!b || !b->is_replica_count || (a && !a->is_replica_count))
        return false;
    return a ? b->missing_replicas <= a->missing_replicas && b->replica_total >= a->replica_total
             : !b->missing_replicas;
}

/* Returns true if min ISR goes from 1 or unset to 2, and no replica count in the new file is below
 * three. */
static bool raises_min_isr_safely(const struct shape_pair *pair,
                                  const struct unsimulated_setting *a,
                                  const struct unsimulated_setting *b)
{
    size_t prefix;
    for (uint32_t i = 0; i < pair->b->unsimulated_count; i++)
        if (pair->b->unsimulated[i].is_replica_count && pair->b->unsimulated[i].missing_replicas)
            return false;
    return b && ends_in_name(b->key, strlen(b->key), "min.isr", &prefix) &&
           b->hash == b->count * name_hash("2") && (!a || a->hash == a->count * name_hash("1"));
}

/* Appends the unsimulated setting `key` if it differs between the files. SHAPE_RISKS_ONLY leaves
 * out safe changes of replica counts and min ISR. */
static void report_setting_difference(struct shape_pair *pair, const char *key)
{
    const struct unsimulated_setting *a = find_unsimulated(pair->a, key);
    const struct unsimulated_setting *b = find_unsimulated(pair->b, key);
    bool is_safe = (b && b->is_accepted) || keeps_or_raises_replica_count(a, b) ||
                   raises_min_isr_safely(pair, a, b);
    if (!settings_differ(pair, a, b) ||
        pair->comparison == (is_safe ? SHAPE_RISKS_ONLY : SHAPE_OTHER_DIFFERENCES))
        return;
    struct text *text = count_and_separate_difference(pair);
    text_add(text, "%s", key);
    if (!a || !b || strcmp(a->value, b->value) != 0)
        text_add(text, " (%s to %s)", a ? a->value : "not set", b ? b->value : "not set");
    if (b && b->line && b->count == 1)
        text_add(text, " on line %u", b->line);
}

uint32_t shape_add_differences(const struct cluster_shape *a, const struct cluster_shape *b,
                               enum shape_comparison comparison, struct text *text)
{
    struct shape_pair pair = {a, b, comparison, text, 0};
    /* Identical files have no differences, even if a command-line flag overrides a value in one of
     * them. */
    if (a->digest == b->digest)
        return 0;
    for (size_t part = 0; part < SHAPE_PARTS; part++)
        report_size_difference(&pair, part);
    for (uint32_t i = 0; i < a->unsimulated_count; i++)
        report_setting_difference(&pair, a->unsimulated[i].key);
    for (uint32_t i = 0; i < b->unsimulated_count; i++)
        if (!find_unsimulated(a, b->unsimulated[i].key))
            report_setting_difference(&pair, b->unsimulated[i].key);
    return pair.count;
}

bool shape_accept_change(struct cluster_shape *shape, const char *name, struct error *error)
{
    const struct unsimulated_setting *setting = find_unsimulated(shape, name);
    if (!setting)
        return refuse(error, "unknown setting");
    shape->unsimulated[setting - shape->unsimulated].is_accepted = true;
    return true;
}
