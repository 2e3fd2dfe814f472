#include "sim/scenario/schema.h"
#include "sim/cli/command.h"
#include "sim/cli/flags.h"
#include "sim/show/json/tree.h"

static const struct flag flags[] = {{0}};

static int schema(int argc, char **argv)
{
    int operands;
    char nothing;
    enum flags_end end = flags_read(&command_schema, argc, argv, &nothing, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    tree_write(scenario_schema(), stdout);
    return STATUS_HELD;
}

const struct command command_schema = {
    .name = "schema",
    .summary = "print the JSON Schema for scenarios",
    .operands = "",
    .help = "Prints the JSON Schema (draft 2020-12) of scenarios, for editors and other programs. "
            "A file that matches the schema can still be invalid, because raftsim makes further "
            "checks.",
    .examples = {"raftsim schema > raftsim.schema.json",
                 "raftsim schema | jq '.properties | keys'"},
    .flags = flags,
    .run = schema,
};
