#include <stdio.h>

#include "sim/analysis/explain/explain.h"
#include "sim/base/quantity.h"
#include "sim/base/terminal.h"
#include "sim/cli/command.h"
#include "sim/cli/flags.h"

enum { SEEDS = 20 };

struct explain_flags {
    struct seed_flag seed;
    struct settings_flag settings;
    struct explain_options options;
    bool json;
};

static bool take_at(void *field, const char *argument, struct error *error)
{
    struct explain_options *options = field;
    options->at_given = true;
    return duration_read(argument, &options->at_ns, error);
}

static const struct flag flags[] = {
    {"seed", "N", "use this seed instead of the scenario's: below 2^53, or hexadecimal", take_seed,
     offsetof(struct explain_flags, seed)},
    {"at", "TIME",
     "explain this instant, such as 2.1s: the state of each node, and why there was no leader",
     take_at, offsetof(struct explain_flags, options)},
    {"set", "PATH=VALUE", "change a key of the scenario, such as cluster.raft.pre_vote=true",
     take_setting, offsetof(struct explain_flags, settings)},
    FLAG_SETTINGS(struct explain_flags, settings),
    FLAG_BACKEND(struct explain_flags, settings),
    FLAG_MAX_EVENTS(struct explain_flags, settings),
    FLAG_STRICT(struct explain_flags, settings),
    {"seeds", "N", "check advice on this many other seeds (20; fewer if runs are long)", take_count,
     offsetof(struct explain_flags, options.seeds)},
    {"jobs", "N", "workers (one for each processor)", take_count,
     offsetof(struct explain_flags, options.jobs)},
    {"format", "NAME", "text (the default) or json", take_json,
     offsetof(struct explain_flags, json)},
    {0},
};

static const struct usage usage = {
    .command = "explain",
    .operands = "FILE",
    .help = "Explains why a run took so long to elect a leader: why the leader was lost, which "
            "node campaigned first, which voters refused it and why, what ended the outage, and "
            "which settings would have helped. Each setting is tried before it is recommended.",
    .flags = flags,
    .least = 1,
    .most = 1,
};

static int explain_scenario(const char *program, const struct scenario *scenario,
                            const void *context)
{
    const struct explain_flags *given = context;
    struct run *run = run_new();
    struct watch *watch = watch_new();
    struct report report = {.run = run,
                            .program = program,
                            .settings = &given->settings.settings,
                            .flags = "",
                            .columns = (uint32_t)terminal_columns()};
    run->shows_progress = true;
    watch_begin(watch, run, scenario, seed_of(&given->seed, scenario), NULL);
    (given->json ? explain_json : explain_page)(&report, watch, &given->options, stdout);
    watch_free(watch);
    run_free(run);
    return STATUS_HELD;
}

static int command(int argc, char **argv)
{
    struct explain_flags given = {.options = {.seeds = SEEDS}};
    const struct scenario_command about = {&usage, &given, &given.settings.settings,
                                           explain_scenario};
    return scenario_command(&about, argc, argv);
}

const struct command command_explain = {
    .name = "explain",
    .help = "why an election took so long, and what would have helped",
    .run = command,
};
