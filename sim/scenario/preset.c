#include "sim/scenario/preset.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static const struct preset presets[] = {
#define ROW(name, help, approximation, source, names, ...)                                         \
    {name, help, approximation, #__VA_ARGS__, names, source},
#define ALIAS(name, preset)
#include "sim/scenario/presets.def"
#undef ROW
#undef ALIAS
};

static const struct preset_alias aliases[] = {
#define ROW(name, help, approximation, source, names, ...)
#define ALIAS(name, preset) {name, preset},
#include "sim/scenario/presets.def"
#undef ROW
#undef ALIAS
};

static const struct preset_host hosts[] = {
#define HOST(option, systems, what, ...) {systems, what, #option, #__VA_ARGS__},
#include "sim/scenario/preset_hosts.def"
#undef HOST
};

const char *preset_measured(const char *preset)
{
    static const struct {
        const char *preset, *against;
    } rows[] = {
#define ROW(preset, against) {preset, against},
#include "sim/scenario/presets_measured.def"
#undef ROW
    };
    for (size_t i = 0; i < countof(rows); i++)
        if (strcmp(rows[i].preset, preset) == 0)
            return rows[i].against;
    return NULL;
}

const char *preset_gap(const char *preset)
{
    static const struct {
        const char *systems, *sentence;
    } rows[] = {
#define GAP(systems, sentence) {systems, sentence},
#include "sim/scenario/preset_gaps.def"
#undef GAP
    };
    for (size_t i = 0; i < countof(rows); i++)
        if (preset_is_of(rows[i].systems, preset))
            return rows[i].sentence;
    return NULL;
}

/* The rows of one system go from its oldest version to its newest. */
static const struct version_row {
    const char *preset, *system;
    unsigned long major, minor;
} versions[] = {
#define VERSION(...) {__VA_ARGS__},
#include "sim/scenario/preset_versions.def"
#undef VERSION
};

const char *preset_of_version(const char *preset, const char *version)
{
    char *end;
    version += *version == 'v';
    unsigned long major = strtoul(version, &end, 10);
    if (!isdigit((unsigned char)*version) || *end != '.' || !isdigit((unsigned char)end[1]))
        return preset;
    unsigned long minor = strtoul(end + 1, NULL, 10);
    const struct version_row *found = NULL;
    for (const struct version_row *row = versions; row < versions + countof(versions); row++) {
        bool reached = major > row->major || (major == row->major && minor >= row->minor);
        if (preset_is_of(row->system, preset) && (reached || !found))
            found = row;
    }
    return found ? found->preset : preset;
}

size_t preset_host_count(void)
{
    return countof(hosts);
}

const struct preset_host *preset_host_at(size_t index)
{
    must(index < countof(hosts));
    return &hosts[index];
}

bool preset_is_of(const char *systems, const char *preset)
{
    while (*systems) {
        size_t size = strcspn(systems, " ");
        if (strncmp(systems, preset, size) == 0 && strchr("-.", preset[size]))
            return true; /* the end of the name is in every string */
        systems += size + (systems[size] == ' ');
    }
    return false;
}

size_t preset_count(void)
{
    return countof(presets);
}

const struct preset *preset_at(size_t index)
{
    must(index < countof(presets));
    return &presets[index];
}

size_t preset_alias_count(void)
{
    return countof(aliases);
}

const struct preset_alias *preset_alias_at(size_t index)
{
    must(index < countof(aliases));
    return &aliases[index];
}

const struct preset *preset_find(const char *name)
{
    for (size_t i = 0; i < countof(aliases); i++)
        if (strcmp(aliases[i].name, name) == 0)
            name = aliases[i].preset;
    for (size_t i = 0; i < countof(presets); i++)
        if (strcmp(presets[i].name, name) == 0)
            return &presets[i];
    return NULL;
}

void preset_suggest(struct suggestion *suggestion)
{
    for (size_t i = 0; i < countof(presets); i++)
        suggest_try(suggestion, presets[i].name);
    for (size_t i = 0; i < countof(aliases); i++)
        suggest_try(suggestion, aliases[i].name);
}
