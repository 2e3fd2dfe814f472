#include "sim/config/lookup/dangers.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"

#define OFF_WORDS "false 0 no off"

bool danger_matches(const struct danger *danger, struct occurrence *occurrence)
{
    if (danger->is_derived)
        return false;
    size_t size = strlen(occurrence->word);
    bool matches = ends_in_name(occurrence->word, size, danger->name, &occurrence->prefix);
    for (const char *at = danger->alias; !matches && at && *at; at += strspn(at, " ")) {
        const char *alias = str("%.*s", (int)strcspn(at, " "), at);
        matches = ends_in_name(occurrence->word, size, alias, &occurrence->prefix);
        at += strlen(alias);
    }
    return matches;
}

/* A variable counts as on, because it may be. */
static bool is_switched_on(const struct occurrence *occurrence)
{
    const char *value = occurrence->value;
    for (const struct entry *item = occurrence->items; item; item = item->next)
        if (is_one_of("enabled", item->key))
            value = item->value.text;
    if (occurrence->form == FORM_FLAG)
        return !is_one_of(OFF_WORDS, value);
    return value ? is_one_of("true 1 yes on", value) || strchr(value, '$')
                 : occurrence->form == FORM_VARIABLE;
}

/* Returns true unless a protection, such as Vault's seal, is empty or disabled. */
static bool is_protection_active(const struct occurrence *occurrence)
{
    const struct entry *first = occurrence->items;
    const char *type = first ? first->key : occurrence->value;
    return (first || (type && *type)) && !is_one_of("shamir null ~ false", type) &&
           !is_one_of("true", entry_text(first, "disabled"));
}

/* Returns 0 unless the value is a plain number. */
static uint64_t number_in(const char *value)
{
    return !value || value[strspn(value, "0123456789")] ? 0 : strtoull(value, NULL, 10);
}

/* Returns 0 unless the value is a duration with a unit. */
static uint64_t milliseconds_in(const char *value)
{
    uint64_t ns;
    return value && duration_parse(value, &ns) ? ns / NS_PER_MS : 0;
}

static uint64_t last_safe_value(const struct danger *danger, const struct outline_walk *walk,
                                uint32_t servers)
{
    for (size_t i = 0, prefix; danger->less_than && i < walk->occurrence_count; i++) {
        const struct occurrence *other = &walk->occurrences[i];
        if (number_in(other->value) &&
            ends_in_name(other->word, strlen(other->word), danger->less_than, &prefix))
            return max_u64(number_in(other->value) - 1, 1);
    }
    return danger->counts_servers && servers ? min_u64(danger->limit, servers) : danger->limit;
}

void danger_add_value(struct danger_state *state, const char *value, size_t size)
{
    size -= size && value[size - 1] == '/';
    if (size && state->count < DANGER_VALUES_MAX && !strstr(value, TEMPLATE_EXPRESSION))
        state->values[state->count++] = danger_value_hash(value, size);
}

/* Gives equal quantities, such as "7s" and "7000ms", the same hash. It is never 0. */
static uint32_t hash_of_quantity(const char *value)
{
    double number;
    bool is_time;
    if (measure_parse(value, &number, &is_time))
        value = str("%.17g%s", number, IF(is_time, "ms"));
    return (uint32_t)name_hash(value) | 1;
}

bool danger_lacks_number(const struct danger *danger, const struct occurrence *occurrence)
{
    double number;
    bool is_time;
    return danger->when == DANGER_FIXED && occurrence->value && !*occurrence->value &&
           !occurrence->items && measure_parse(danger->if_unset, &number, &is_time);
}

/* Returns false for the default. An unknown value (NULL) counts as another value. */
static bool add_fixed_value(struct danger_state *state, const char *value)
{
    uint32_t hash = hash_of_quantity(value ? value : "");
    if ((value && !*value) || hash == hash_of_quantity(state->danger->if_unset) ||
        is_one_of(state->danger->also_default, value))
        return false;
    state->number += hash;
    for (uint32_t i = 0; i < state->count; i++)
        if (state->values[i] == hash)
            return true;
    state->level += hash;
    if (state->count < DANGER_VALUES_MAX)
        state->values[state->count++] = hash;
    return true;
}

bool danger_add_occurrence(struct danger_state *state, const struct outline_walk *walk,
                           const struct occurrence *occurrence, uint32_t servers)
{
    const struct danger *danger = state->danger;
    const char *value = occurrence->value;
    uint64_t number = danger->is_duration ? milliseconds_in(value) : number_in(value);
    uint64_t limit = last_safe_value(danger, walk, servers), level = 0;
    switch (danger->when) {
    case DANGER_FIXED:
        return add_fixed_value(state, value);
    case DANGER_ON:
        level = is_switched_on(occurrence);
        break;
    case DANGER_OFF:
        level = is_one_of(OFF_WORDS, value);
        break;
    case DANGER_BELOW:
        level = number && number < limit ? limit - number : 0;
        break;
    case DANGER_ABOVE:
        level = number > limit ? number - limit : 0;
        break;
    case DANGER_CHANGED:
        if (value)
            danger_add_value(state, value, strlen(value));
        break;
    case DANGER_REMOVED:
        state->count += is_protection_active(occurrence);
        break;
    }
    state->count += level > 0;
    if (level >= state->level) {
        state->level = level;
        state->number = number;
    }
    return level > 0;
}
