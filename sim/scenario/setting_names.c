#include "sim/scenario/setting_names.h"

#include <string.h>

#include "sim/scenario/options.h"

static const char *const names[] = {
#define SETTING(whose, name, ...) name,
#define BROKER_SETTING(whose, name, ...) name,
#include "sim/scenario/systems/systems.def"
};

bool is_setting_name(const char *key)
{
    /* A Raft option takes precedence over a setting of the same name. */
    for (size_t i = 0; i < option_count(); i++)
        if (strcmp(option_at(i)->name, key) == 0)
            return false;
    for (size_t i = 0; i < countof(names); i++)
        if (strcmp(names[i] + strspn(names[i], "-"), key) == 0)
            return true;
    return false;
}
