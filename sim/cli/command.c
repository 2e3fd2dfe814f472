#include "sim/cli/command.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/base.h"
#include "sim/base/str.h"

static const struct {
    const struct command *command;
    const char *heading;
} commands[] = {
#define ROW(name, heading) {&command_##name, heading},
#include "sim/cli/commands.def"
#undef ROW
};

size_t command_count(void)
{
    return countof(commands);
}

const struct command *command_at(size_t index)
{
    must(index < countof(commands));
    return commands[index].command;
}

const char *command_heading(size_t index)
{
    must(index < countof(commands));
    return commands[index].heading;
}

const struct command *command_find(const char *name)
{
    for (size_t i = 0; i < countof(commands); i++)
        if (strcmp(commands[i].command->name, name) == 0)
            return commands[i].command;
    return NULL;
}

int command_fail(const char *command, int status, const char *sentence)
{
    fprintf(stderr, "raftsim %s: %s\n", command, sentence);
    return status;
}

void print_diagnostic(const char *format, ...)
{
    struct text words = {0};
    struct error line;
    va_list arguments;
    va_start(arguments, format);
    text_add_list(&words, format, arguments);
    va_end(arguments);
    refuse(&line, "%s", str_take(&words));
    fprintf(stderr, "%s\n", line.text);
}
