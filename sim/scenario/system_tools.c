#include "sim/scenario/system_tools.h"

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
    all.hand_over = own->hand_over ? own->hand_over : all.hand_over;
    all.remove = own->remove ? own->remove : all.remove;
    all.leave = own->leave ? own->leave : all.leave ? all.leave : all.remove;
    all.force = own->force ? own->force : all.force;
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

struct system_remedies system_remedies(const char *system)
{
    const struct system_remedies *row = preset_row_in(remedies, system, INHERITS_TOOLS);
    return row ? *row : (struct system_remedies){0};
}
