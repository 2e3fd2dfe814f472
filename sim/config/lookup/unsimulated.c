#include "sim/config/lookup/unsimulated.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/dangers.h"
#include "sim/config/lookup/subjects.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/words.h"

/* Keys that bring settings from other files. */
#define INCLUDE_KEYS "EnvironmentFile env_file envFrom flagfile"

static bool is_danger_in_effect(const struct resolver *resolver, const struct danger *danger,
                                const struct occurrence *occurrence)
{
    const struct config_scopes *scopes = &resolver->walk->scopes;
    if (scopes_is_switched_off(scopes, occurrence->scope) ||
        danger->of_topics !=
            (scopes_find_enclosing(scopes, occurrence->scope, SCOPE_TOPIC) != NULL))
        return false;
    /* An environment variable needs a prefix to stand for a setting of one word, such as "dev". */
    if (occurrence->form == FORM_KEY && !occurrence->prefix && !strpbrk(danger->name, "-_.") &&
        has_word(scopes->items[occurrence->scope].name, "env environment"))
        return false;
    return !why_setting_is_for_other_program(resolver, occurrence);
}

bool has_distinctive_danger(const struct resolver *resolver)
{
    for (uint32_t k = 0; k < resolver->lookup->danger_count; k++) {
        const struct danger *danger = resolver->lookup->dangers[k];
        if (danger->is_common_name || !strpbrk(danger->name, "-_."))
            continue;
        for (size_t i = 0; i < resolver->walk->occurrence_count; i++) {
            struct occurrence occurrence = resolver->walk->occurrences[i];
            if (danger_matches(danger, &occurrence) &&
                is_danger_in_effect(resolver, danger, &occurrence))
                return true;
        }
    }
    return false;
}

/* Records the occurrence and returns true if it is one of the system's dangerous settings. */
static bool record_danger(const struct resolver *resolver, struct occurrence occurrence)
{
    struct lookup *lookup = resolver->lookup;
    bool has_brokers = system_has_key_of_kind(resolver->walk, CLUE_ROLES);
    const struct shape_count *servers =
        &lookup->shape.facts[has_brokers ? SHAPE_BROKERS : SHAPE_VOTERS];
    bool is_danger = false;
    for (uint32_t i = 0; i < lookup->danger_count; i++) {
        struct danger_state *state = &lookup->shape.dangers[i];
        const struct danger *danger = state->danger;
        if (!danger_matches(danger, &occurrence) ||
            !is_danger_in_effect(resolver, danger, &occurrence))
            continue;
        if (danger_add_occurrence(state, resolver->walk, &occurrence,
                                  shape_count_is_known(servers) ? servers->value : 0) &&
            !*state->place) {
            snprintf(state->place, sizeof state->place, "%.79s",
                     outline_line(&lookup->outline, occurrence.line));
            lookup_add_unused(lookup, occurrence.word, occurrence.line, danger->why);
            if (danger->loses_data)
                lookup->shape.lose_disks[SHAPE_VOTERS] = count_with_source(&occurrence, 1);
        }
        is_danger = true;
    }
    return is_danger;
}

/* Returns the largest value that any server has for the setting, and stores its line. Returns
 * `value` if the setting is omitted, and NAN if it is not a number. */
static double largest_value(const struct resolver *resolver, const char *name, double value,
                            uint32_t *line)
{
    const struct danger setting = {.name = name};
    for (size_t i = 0, found = 0; i < resolver->walk->occurrence_count; i++) {
        struct occurrence occurrence = resolver->walk->occurrences[i];
        double number;
        bool is_time;
        if (!danger_matches(&setting, &occurrence) ||
            !is_danger_in_effect(resolver, &setting, &occurrence))
            continue;
        if (!occurrence.value || !measure_parse(occurrence.value, &number, &is_time))
            return NAN;
        if (!found++ || number > value) {
            value = number;
            *line = occurrence.line;
        }
    }
    return value;
}

bool check_fixed_numbers(const struct resolver *resolver)
{
    const struct lookup *lookup = resolver->lookup;
    for (size_t i = 0; i < resolver->walk->occurrence_count; i++)
        for (uint32_t k = 0; k < lookup->danger_count; k++) {
            struct occurrence occurrence = resolver->walk->occurrences[i];
            const struct danger *row = lookup->dangers[k];
            if (danger_lacks_number(row, &occurrence) && danger_matches(row, &occurrence) &&
                is_danger_in_effect(resolver, row, &occurrence) &&
                !why_setting_is_ignored(resolver, &occurrence, &(struct wanted){.name = row->name}))
                return refuse(resolver->error, "%s: invalid value for %s: \"\"",
                              outline_place(&lookup->outline, occurrence.line), row->name);
        }
    return true;
}

bool check_start_limits(const struct resolver *resolver)
{
    const struct lookup *lookup = resolver->lookup;
    for (uint32_t i = 0, line = 0; i < lookup->danger_count; i++) {
        const struct danger *row = lookup->dangers[i];
        for (size_t k = 0; k < countof(row->at_most) && row->at_most[k].name; k++) {
            const char *other = row->at_most[k].name;
            double limit = largest_value(resolver, other, row->at_most[k].by_default, &line);
            double value = largest_value(resolver, row->name,
                                         (double)strtoull(row->if_unset, NULL, 10), &line);
            if (value > limit)
                return refuse(resolver->error,
                              "%s: %s refuses to start if %s (%.0f) exceeds %s (%.0f)",
                              outline_place(&lookup->outline, line), lookup->preset, row->name,
                              value, other, limit);
        }
    }
    return true;
}

/* Returns true for a key that only identifies an object, or gives a topic's simulated values. */
static bool is_identity_or_topic_size(const struct config_scopes *scopes,
                                      const struct occurrence *key)
{
    const struct config_scope *scope = &scopes->items[key->scope];
    if (scopes_find_enclosing(scopes, key->scope, SCOPE_TOPIC) &&
        is_one_of("name topic replicas replicationFactor replication-factor replication_factor",
                  key->word))
        return true;
    return is_one_of("apiVersion kind", key->word) ||
           (is_one_of("name", key->word) && is_one_of("metadata", scope->name));
}

static bool is_source_of_shape(const struct cluster_shape *shape,
                               const struct occurrence *occurrence)
{
    /* A list of members, "n1=http://...", looks like an assignment. */
    bool is_member = occurrence->form != FORM_KEY && occurrence->form != FORM_FLAG &&
                     occurrence->value && strstr(occurrence->value, "://");
    for (size_t part = 0; part < SHAPE_PARTS; part++)
        if (shape->facts[part].state != SHAPE_AT_LEAST &&
            shape->facts[part].line == occurrence->line &&
            (strcmp(shape->facts[part].key, occurrence->word) == 0 || is_member))
            return true;
    if (is_role_setting(&shape->roles, occurrence->word, occurrence->value))
        return true;
    const struct shape_count *disks = &shape->lose_disks[SHAPE_VOTERS];
    return disks->value && disks->line == occurrence->line &&
           strcmp(disks->key, occurrence->word) == 0;
}

/* Returns a hash of the key's value, or 0 if the value consists of keys that are hashed too. */
static uint64_t hash_of_own_value(const struct occurrence *occurrence)
{
    const char *value = occurrence->value ? occurrence->value : "";
    if (occurrence->form != FORM_KEY && occurrence->value && strchr("=", *value))
        return 0; /* may be Base64 with its padding, not an assignment */
    uint64_t hash = occurrence->items ? 0 : name_hash(value);
    for (const struct entry *item = occurrence->items; item; item = item->next)
        if (!item->key && *word_of(item) && !is_flag(word_of(item)) &&
            !is_assignment(word_of(item)))
            hash += name_hash(word_of(item));
    return hash;
}

/* A value of "=" may be the padding of Base64. */
static enum key_naming naming_of(const struct outline_walk *walk, const struct occurrence *key)
{
    for (size_t i = 0; i < walk->shape_key_count; i++)
        if (strcmp(key->word, walk->shape_keys[i]->name) == 0)
            return NAMED_ALWAYS;
    bool has_value = key->items || (key->value && !strchr("=", *key->value));
    return has_value && !key->may_be_value ? NAMED_IF_BOTH : NAMED_NEVER;
}

void record_unsimulated_settings(const struct resolver *resolver)
{
    struct lookup *lookup = resolver->lookup;
    const struct outline_walk *walk = resolver->walk;
    struct map seen = {0}, owners = {0};
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *occurrence = &walk->occurrences[i];
        if (is_source_of_shape(&lookup->shape, occurrence) ||
            record_danger(resolver, *occurrence) || occurrence->setting < WANTED_MAX)
            continue;
        struct str_scope strings = str_scope_begin();
        if (lookup->records_guards)
            record_guards(walk, occurrence, &owners, &lookup->shape);
        uint64_t key = name_hash(occurrence->word), value = hash_of_own_value(occurrence);
        if (value && !occurrence->in_value && !is_source_of_version(&lookup->images, occurrence) &&
            !is_identity_or_topic_size(&walk->scopes, occurrence))
            shape_add_other_key(&lookup->shape,
                                JOIN(".", path_of_scope(walk, occurrence->scope), occurrence->word),
                                naming_of(walk, occurrence), value);
        str_scope_end(strings);
        bool is_typo = find_misspelled_setting(walk, occurrence->word) != NULL;
        if ((is_typo || is_one_of(INCLUDE_KEYS, occurrence->word)) &&
            !scopes_find_other_software(&walk->scopes, occurrence->scope, false) &&
            *map_put(&seen, key, 0, i) == i) {
            lookup_add_unused(lookup, occurrence->word, occurrence->line, "");
            lookup->has_typo |= is_typo;
        }
    }
    map_close(&seen);
    map_close(&owners);
    for (uint32_t i = 0; i < lookup->shape.topic_count; i++) {
        const struct shape_count *replicas = &lookup->shape.topics[i].replicas;
        shape_add_guard(&lookup->shape,
                        (struct guard){GATE_REPLICAS, .id = (uint32_t)replicas->hash | 1,
                                       .strength = -(replicas->state == SHAPE_UNREADABLE),
                                       .path = "a topic's replicas (not understood)"});
    }
    record_member_lists(walk, &lookup->shape);
}
