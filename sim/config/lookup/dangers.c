#include "sim/config/lookup/dangers.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"

#define OFF_WORDS "false 0 no off"

bool danger_matches(const struct danger *danger, struct occurrence *occurrence)
{
    size_t size = strlen(occurrence->word);
    return ends_in_name(occurrence->word, size, danger->name, &occurrence->prefix) ||
           (danger->alias &&
            ends_in_name(occurrence->word, size, danger->alias, &occurrence->prefix));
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

bool danger_add_occurrence(struct danger_state *state, const struct occurrence *occurrence,
                           uint32_t servers)
{
    const struct danger *danger = state->danger;
    const char *value = occurrence->value ? occurrence->value : "";
    uint64_t number = value[strspn(value, "0123456789")] ? 0 : strtoull(value, NULL, 10);
    uint64_t limit = danger->limit, level = 0;
    switch (danger->when) {
    case DANGER_ON:
        level = is_switched_on(occurrence);
        break;
    case DANGER_OFF:
        level = is_one_of(OFF_WORDS, value);
        break;
    case DANGER_BELOW:
        limit = danger->counts_servers && servers ? min_u64(limit, servers) : limit;
        level = number && number < limit ? limit - number : 0;
        break;
    case DANGER_ABOVE:
        level = number > limit ? number - limit : 0;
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
