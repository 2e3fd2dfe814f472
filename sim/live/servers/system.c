#include "sim/live/servers/system.h"

#include <string.h>

#include "sim/base/suggest.h"

static const struct system *const systems[] = {
#define ROW(name) &system_##name,
#include "sim/live/servers/servers.def"
#undef ROW
};

static const struct system *system_named(const char *name, struct error *error)
{
    struct suggestion suggestion = {.word = name};
    struct strs known = {0};
    for (size_t i = 0; i < countof(systems); i++) {
        if (strcmp(systems[i]->name, name) == 0)
            return systems[i];
        suggest_try(&suggestion, systems[i]->name);
        strs_add(&known, systems[i]->name);
    }
    refuse(error, "unknown server \"%.80s\": expected NAME or NAME=PATH with one of %s%s", name,
           strs_join(known, ", "), suggest_hint(&suggestion).text);
    return NULL;
}

bool server_find(struct server *server, const char *choice, struct error *error)
{
    size_t length = strcspn(choice, "=");
    const char *path = choice[length] ? choice + length + 1 : NULL;
    *server = (struct server){.system = system_named(str("%.*s", (int)length, choice), error)};
    if (!server->system)
        return false;
    if (path && !*path)
        return refuse(error, "expected a path after %s", choice);
    return server->system->find(server, path, error);
}
