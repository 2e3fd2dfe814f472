#include "sim/scenario/preset.h"

#include <string.h>

#include "raft/defaults.h"
#include "sim/config/lookup/version.h"

static const struct preset presets[] = {
#define PRESET(...) {.name = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct preset_alias aliases[] = {
#define ALIAS(...) {.preset = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* The first version that a preset stands for. The rows of a system go from oldest to newest. */
static const struct version_row {
    const char *preset, *system;
    uint32_t major, minor, patch;
} versions[] = {
#define VERSION(...) {.preset = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* A system has at most one base, and a base has none itself. */
static const struct built_on {
    const char *systems, *base;
    unsigned inherits; /* enum inheritance, a bit each */
} built_on[] = {
#define BUILT_ON(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct preset_host hosts[] = {
#define HOST(whose, key, ...) {.systems = whose, .option = #key, __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct preset_times times[] = {
#define TIMES(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct preset_appends appends[] = {
#define APPENDS(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct preset_gap gaps[] = {
#define GAP(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct preset_groups groups[] = {
#define GROUPS(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* The systems that can keep a voter from leading. No system inherits a row. */
static const struct roles {
    const char *systems;
    bool arbiters; /* a voter can also go without a log */
} roles[] = {
#define ROLES(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* The shortest election timeout that the system's documentation allows. */
static const struct floor {
    const char *systems;
    uint32_t round_trips; /* of the slowest link between voters */
} floors[] = {
#define FLOOR(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* ---- which rows hold for a preset ---- */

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

const char *preset_base(const char *preset, enum inheritance rows)
{
    for (size_t i = 0; i < countof(built_on); i++)
        if ((built_on[i].inherits & rows) == rows && preset_is_of(built_on[i].systems, preset))
            return built_on[i].base;
    return preset;
}

bool preset_has_row(const char *systems, const char *preset, enum inheritance rows)
{
    return preset_is_of(systems, preset) || preset_is_of(systems, preset_base(preset, rows));
}

const char *preset_family_text(const char *systems)
{
    struct strs family = STRS(systems);
    for (size_t i = 0; i < countof(built_on); i++)
        if (preset_is_of(systems, built_on[i].base))
            strs_add(&family, built_on[i].systems);
    return strs_join(family, " ");
}

const void *preset_row_search(const void *array, size_t count, size_t size, const char *preset,
                              enum inheritance rows)
{
    const char *base = preset_base(preset, rows);
    const void *inherited = NULL;
    for (size_t i = 0; i < count; i++) {
        const void *row = (const char *)array + i * size;
        const char *systems = *(const char *const *)row;
        if (preset_is_of(systems, preset))
            return row;
        if (!inherited && preset_is_of(systems, base))
            inherited = row;
    }
    return inherited;
}

static bool has_own_host_row(const char *preset, const char *option)
{
    for (size_t i = 0; i < countof(hosts); i++)
        if (strcmp(hosts[i].option, option) == 0 && preset_is_of(hosts[i].systems, preset))
            return true;
    return false;
}

const struct preset_host *preset_host_next(const char *preset, const struct preset_host *previous)
{
    const char *base = preset_base(preset, INHERITS_BEHAVIOUR);
    for (const struct preset_host *row = previous ? previous + 1 : hosts;
         row < hosts + countof(hosts); row++)
        if (preset_is_of(row->systems, preset) ||
            (base != preset && !row->not_inherited && preset_is_of(row->systems, base) &&
             !has_own_host_row(preset, row->option)))
            return row;
    return NULL;
}

const struct preset_times *preset_times_of(const char *preset)
{
    static const struct preset_times none = {.systems = ""};
    for (size_t i = 0; preset && i < countof(times); i++)
        if (preset_is_of(times[i].systems, preset))
            return &times[i];
    return &none;
}

const struct preset_appends *preset_appends_of(const char *preset)
{
    return preset_row_in(appends, preset, INHERITS_BEHAVIOUR);
}

const struct preset_gap *preset_gap_of(const char *preset)
{
    return preset ? preset_row_in(gaps, preset, INHERITS_BEHAVIOUR) : NULL;
}

const struct preset_groups *preset_groups_of(const char *preset)
{
    return preset ? preset_row_in(groups, preset, INHERITS_BEHAVIOUR) : NULL;
}

const char *preset_group_unit(const char *preset)
{
    const struct preset_groups *row = preset_groups_of(preset);
    return row ? row->unit : NULL;
}

bool preset_has_role(const char *preset, bool arbiter)
{
    for (size_t i = 0; preset && i < countof(roles); i++)
        if (preset_is_of(roles[i].systems, preset))
            return roles[i].arbiters || !arbiter;
    return !preset;
}

uint32_t preset_least_round_trips(const char *preset)
{
    const struct floor *row = preset ? preset_row_in(floors, preset, INHERITS_BEHAVIOUR) : NULL;
    return row ? row->round_trips : 0;
}

const char *preset_floor_source(const char *preset)
{
    const struct floor *row = preset_row_in(floors, preset, INHERITS_BEHAVIOUR);
    return row->systems;
}

/* ---- presets by name and version ---- */

const char *preset_of_version(const char *preset, const char *version)
{
    struct server_version number;
    if (!version_parse(version, &number))
        return preset;
    const struct version_row *found = NULL;
    for (const struct version_row *row = versions; row < versions + countof(versions); row++) {
        bool reached =
            !version_precedes(number, (struct server_version){row->major, row->minor, row->patch});
        if (preset_is_of(row->system, preset) && (reached || !found))
            found = row;
    }
    return found ? found->preset : preset;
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

const struct preset_alias *preset_alias_find(const char *name)
{
    for (size_t i = 0; name && i < countof(aliases); i++)
        if (strcmp(aliases[i].name, name) == 0)
            return &aliases[i];
    return NULL;
}

const char *preset_alias_describe_newer(const struct preset_alias *alias)
{
    return IF(alias && alias->newer, "%s means %s; the newest preset is %s.", alias->name,
              alias->preset, alias->newer);
}

const struct preset *preset_find(const char *name)
{
    const struct preset_alias *alias = preset_alias_find(name);
    if (alias)
        name = alias->preset;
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

bool preset_is_real_system(const char *name)
{
    return name && strcmp(name, "paper") != 0;
}
