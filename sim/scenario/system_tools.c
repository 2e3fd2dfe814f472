#include "sim/scenario/system_tools.h"

#include <stdlib.h>
#include <string.h>

#include "sim/scenario/preset.h"

static const struct program programs[] = {
#define PROGRAM(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct system_commands commands[] = {
#define COMMANDS(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct system_logs logs[] = {
#define LOGS(...) {.system = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct system_remedies remedies[] = {
#define REMEDIES(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* Returns the table of all known server programs, for recognising them in deployment files. */
struct program_table system_programs(void)
{
    return (struct program_table){programs, countof(programs)};
}

const struct program *system_program(const char *preset)
{
    return preset_row_in(programs, preset, INHERITS_TOOLS);
}

struct system_commands system_commands(const char *preset)
{
    const struct system_commands *own =
        preset ? preset_row_in(commands, preset, INHERITS_TOOLS) : NULL;
    if (!own)
        return (struct system_commands){0};
    const struct system_commands *base =
        preset_row_in(commands, preset_base(preset, INHERITS_TOOLS), INHERITS_TOOLS);
    struct system_commands all = base ? *base : *own;
    all.systems = own->systems;
    all.defragments |= own->defragments;
    all.hand_over = own->hand_over ? own->hand_over : all.hand_over;
    all.remove = own->remove ? own->remove : all.remove;
    all.health = own->health ? own->health : all.health;
    all.leave = own->leave ? own->leave : all.leave ? all.leave : all.remove;
    return all;
}

const struct system_logs *system_logs(const char *format, const char *program)
{
    static const struct system_logs unknown = {.system = "paper", .preset = "paper"};
    for (size_t i = 0; i < countof(logs); i++)
        if (strcmp(logs[i].format, format) == 0 && strcmp(logs[i].program, program) == 0)
            return &logs[i];
    return &unknown;
}

/* Returns true if the advice has no version limit, or `version` is older than row->before. */
static bool remedy_applies_to_version(const struct system_remedies *row, const char *version)
{
    char *end;
    unsigned long major = strtoul(version + (*version == 'v'), &end, 10);
    if (!row->before[0] || *end != '.')
        return !row->before[0];
    return major < row->before[0] ||
           (major == row->before[0] && strtoul(end + 1, NULL, 10) < row->before[1]);
}

const char *system_remedy(const char *preset, const char *version, enum how how)
{
    const struct system_remedies *row =
        preset ? preset_row_in(remedies, preset, INHERITS_TOOLS) : NULL;
    if (!row)
        return NULL;
    if (!preset_is_of(row->systems, preset))
        preset = preset_base(preset, INHERITS_TOOLS);
    for (; row < remedies + countof(remedies); row++)
        if (row->says[how] && preset_is_of(row->systems, preset) &&
            remedy_applies_to_version(row, version))
            return row->says[how];
    return NULL;
}
