#include "sim/scenario/setting_names.h"

#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/str.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/options.h"

static const char *const names[] = {
#define SETTING(whose, name, ...) name,
#define BROKER_SETTING(whose, name, ...) name,
#include "sim/scenario/systems/systems.def"
};

bool is_setting_name(const char *key)
{
    /* A Raft option takes precedence over a setting of the same name. */
    if (option_find(key))
        return false;
    for (size_t i = 0; i < countof(names); i++)
        if (strcmp(names[i] + strspn(names[i], "-"), key) == 0)
            return true;
    return false;
}

const char *setting_hint(const cJSON *scenario, const char *key)
{
    const cJSON *raft = json_member(json_member(scenario, "cluster"), "raft");
    const char *own = broker_setting_advice(key);
    const char *advice = TERMINAL_HINT_OR(
        str("%suse --set %s=VALUE, or put it in the cluster.raft.settings file",
            json_member(raft, "preset") ? "" : "choose that system's preset and ", key),
        *own ? "" : "use the matching key of cluster.raft");
    return str("; this is a real system's setting, so %s", JOIN(", or ", own, advice));
}
