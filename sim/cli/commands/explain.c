#include <stdio.h>

#include "sim/base/quantity.h"
#include "sim/base/terminal.h"
#include "sim/cli/command.h"
#include "sim/cli/shared_flags.h"
#include "sim/explain/explain.h"
#include "sim/explain/trials/leave_out.h"

enum { SEEDS = 20 };

struct explain_flags {
    struct seed_flag seed;
    struct settings_flag settings;
    struct explain_options options;
    bool json;
    enum colour_mode colour;
};

static bool take_at(void *field, const char *argument, struct error *error)
{
    struct explain_options *options = field;
    options->at_given = true;
    return duration_read(argument, &options->at_ns, error);
}

static bool take_seed_count(void *field, const char *argument, struct error *error)
{
    struct explain_options *options = field;
    options->may_add_seeds = false;
    return take_count(&options->seeds, argument, error);
}

#define AT(member) offsetof(struct explain_flags, member)

static const struct flag flags[] = {
    FLAG_SEED(AT(seed)),
    {"at", "TIME",
     "show the state of each node at this time, such as 2.1s, and why there was no leader", take_at,
     .offset = AT(options)},
    FLAGS_SCENARIO(AT(settings)),
    FLAG_STRICT(AT(settings)),
    {"runs", "N",
     "repeat each rerun on N other seeds (default: 20, fewer if runs are long, "
     "and up to 100 if the problem is rare)",
     take_seed_count, .offset = AT(options)},
    {"seeds", "N", "same as --runs", take_seed_count, .offset = AT(options)},
    FLAG_JOBS(AT(options.jobs)),
    FLAG_JSON(AT(json)),
    FLAG_VERBOSE(AT(options.verbose)),
    FLAG_COLOR(AT(colour)),
    {0},
};

static void explain_run(const char *program, const struct scenario *scenario,
                        const struct explain_flags *given, const struct settings *settings)
{
    struct run *run = run_new();
    struct report report = {.run = run,
                            .program = program,
                            .settings = settings,
                            .flags = "",
                            .colour = colour_wanted(given->colour),
                            .columns = (uint32_t)terminal_columns()};
    run->shows_progress = true;
    struct watch *watch = watch_begin(run, scenario, seed_of(&given->seed, scenario), NULL);
    (given->json ? explain_json : explain_page)(&report, watch, &given->options, stdout);
    watch_free(watch);
    run_free(run);
}

/* A later fault that finds no target would end the run in the middle of the incident. So it is made
 * optional, as if by --set, and every printed command repeats that. */
static int explain_scenario(const char *program, const struct scenario *scenario,
                            const void *context)
{
    const struct explain_flags *given = context;
    const struct settings *settings = &given->settings.settings;
    const struct trial_variant tolerant = {
        .sets = sets_to_pass_missing_targets(scenario, seed_of(&given->seed, scenario))};
    struct trial_variant all = {0};
    struct scenario changed = {0};
    for (uint32_t i = 0; i < settings->count; i++)
        strs_add(&all.sets, settings->items[i]);
    variant_append_changes(&all, &tolerant);
    const struct settings more = {(uint32_t)all.sets.count, all.sets.items};
    if (tolerant.sets.count && apply_variant(&tolerant, scenario, &changed)) {
        for (uint32_t i = 0; i < scenario->item_count; i++) /* the lines of the user's file */
            changed.items[i].place = scenario->items[i].place;
        struct explain_flags flags_used = *given;
        flags_used.options.skips_fault = true;
        explain_run(program, &changed, &flags_used, &more);
    } else {
        explain_run(program, scenario, given, settings);
    }
    scenario_close(&changed);
    return STATUS_HELD;
}

static int command(int argc, char **argv)
{
    struct explain_flags given = {.options = {.seeds = SEEDS, .may_add_seeds = true}};
    const struct scenario_command about = {&command_explain, &given, &given.settings.settings,
                                           explain_scenario};
    return scenario_command(&about, argc, argv);
}

const struct command command_explain = {
    .name = "explain",
    .summary = "explain a slow election and what would have helped",
    .operands = "FILE",
    .help = "Explains the worst outage of a run: what caused it, where the time went, and which "
            "changes would have helped. Each change is simulated before it is recommended. With "
            "-v, it also shows how each node voted and what delayed the messages.",
    .examples = {"raftsim explain scenarios/split-vote.json",
                 "raftsim explain scenarios/leader-crash.json --seed 7 --at 5.5s"},
    .main_flags = {"seed", "at", "set", "settings", "runs", "format", "v"},
    .flags = flags,
    .least = 1,
    .most = 1,
    .run = command,
};
