#include "sim/scenario/action.h"

#include <string.h>

/* Only this file knows the actions by name; all others ask for their effects. */
#define ROW(name) extern const struct action action_##name;
#include "sim/scenario/actions.def"
#undef ROW

_Static_assert(EFFECT_COUNT <= 64, "a set of effects is one word");

static const struct action *const actions[] = {
#define ROW(name) &action_##name,
#include "sim/scenario/actions.def"
#undef ROW
};

size_t action_count(void)
{
    return countof(actions);
}

const struct action *action_at(size_t index)
{
    must(index < countof(actions));
    return actions[index];
}

const struct action *action_find(const char *name)
{
    for (size_t i = 0; i < countof(actions); i++)
        if (strcmp(actions[i]->name, name) == 0)
            return actions[i];
    return NULL;
}

const struct cause_info *cause_info(enum cause cause)
{
    static const struct cause_info rows[] = {
#define ROW(id, ...) {__VA_ARGS__},
#include "sim/scenario/causes.def"
#undef ROW
    };
    must(cause < CAUSE_COUNT);
    return &rows[cause];
}

const struct no_effect_info *no_effect_info(enum no_effect reason)
{
    static const struct no_effect_info rows[] = {
#define ROW(id, kind, words) [NO_EFFECT_##id] = {BECAUSE_##kind, words},
#include "sim/scenario/no_effect.def"
#undef ROW
    };
    must(reason != TOOK_EFFECT && reason < countof(rows));
    return &rows[reason];
}

const char *cause_name(enum cause cause)
{
    return cause_info(cause)->name;
}
