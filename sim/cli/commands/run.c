#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/terminal.h"
#include "sim/cli/command.h"
#include "sim/cli/flags.h"
#include "sim/observe/judge/evidence.h"
#include "sim/observe/timeline/film.h"
#include "sim/show/output.h"

struct run_flags {
    struct seed_flag seed;
    struct settings_flag settings;
    const char *format, *out, *trace, *colour;
    bool verify;
};

static const struct flag flags[] = {
    {"seed", "N", "use this seed instead of the scenario's: below 2^53, or hexadecimal", take_seed,
     offsetof(struct run_flags, seed)},
    {"set", "PATH=VALUE", "change a key of the scenario, such as cluster.raft.pre_vote=true",
     take_setting, offsetof(struct run_flags, settings)},
    FLAG_SETTINGS(struct run_flags, settings),
    FLAG_BACKEND(struct run_flags, settings),
    FLAG_MAX_EVENTS(struct run_flags, settings),
    FLAG_STRICT(struct run_flags, settings),
    {"format", "NAME", "text (the default), json, trace, perfetto or golden", take_text,
     offsetof(struct run_flags, format)},
    {"out", "FILE", "write the output there, whole or not at all, instead of printing it",
     take_text, offsetof(struct run_flags, out)},
    {"trace", "FILE", "also write every record there, one line of JSON each", take_text,
     offsetof(struct run_flags, trace)},
    {"verify", NULL, "run it twice and name the first record that differs", take_switch,
     offsetof(struct run_flags, verify)},
    {"color", "WHEN", "auto (on a terminal, the default), always or never", take_text,
     offsetof(struct run_flags, colour)},
    {0},
};

static const struct usage usage = {
    .command = "run",
    .operands = "FILE",
    .help = "Runs a scenario once and prints the verdict, convergence, term churn, failover "
            "times and each election.",
    .examples = "exit status: 0 passed, 1 expectation missed, 2 an error in the input,\n"
                "  3 safety broken,  4 no leader elected although a healthy quorum was connected,\n"
                "  5 the same seed gave two runs, 6 undecided, 70 raftsim itself failed,\n"
                "  74 output cannot be written\n",
    .flags = flags,
    .least = 1,
    .most = 1,
};

/* Those who watch the run beside its judges. */
struct watch {
    const struct scenario *scenario;
    struct strip *strip;
    struct evidence *evidence;
    struct film film;
    struct file_out out, trace;
    FILE *lines; /* each record is written there when it happens; or NULL */
    bool films;
};

static void write_line(void *state, const struct cluster_state *cluster,
                       const struct record *record)
{
    const struct watch *watch = state;
    if (watch->trace.stream)
        output_trace.record(cluster, record, watch->trace.stream);
    if (watch->lines)
        output_trace.record(cluster, record, watch->lines);
}

static void subscribe(void *context, const struct cluster_state *cluster)
{
    struct watch *watch = context;
    strip_open(watch->strip, cluster);
    evidence_open(watch->evidence, cluster);
    if (watch->films)
        film_open(&watch->film, cluster);
    if (watch->trace.stream || watch->lines)
        cluster_subscribe(cluster, record_all_kinds,
                          (struct subscription){.observe = write_line, .state = watch});
}

static bool is_coloured(const struct run_flags *given, bool *coloured, struct error *error)
{
    const char *when = given->colour;
    *coloured = !given->out && terminal_has_colours();
    if (!when || strcmp(when, "auto") == 0)
        return true;
    *coloured = strcmp(when, "always") == 0;
    return *coloured || strcmp(when, "never") == 0 ||
           refuse(error, "--color: expected auto, always or never, got '%.40s'", when);
}

static int fault(const char *text, int status)
{
    fprintf(stderr, "raftsim run: %s\n", text);
    return status;
}

static int execute(struct run *run, struct watch *watch, const struct run_flags *given,
                   struct report *report)
{
    struct error error;
    struct run_options options = {.subscribe = subscribe, .context = watch};
    const struct output *output = output_find(given->format ? given->format : "text");
    uint64_t seed = seed_of(&given->seed, watch->scenario);
    if (!output)
        return fault("--format: expected text, json, trace, perfetto or golden", STATUS_USAGE);
    if ((given->out && !file_out_open(&watch->out, given->out, &error)) ||
        (given->trace && !file_out_open(&watch->trace, given->trace, &error)))
        return fault(error.text, STATUS_OUTPUT);
    FILE *out = given->out ? watch->out.stream : stdout;
    watch->lines = output->record ? out : NULL;
    watch->films = output->needs_film;
    (given->verify ? run_verify : run_execute)(run, watch->scenario, seed, &options);
    run_complete(run);
    report->verified = given->verify;
    if (output->needs_film)
        film_finish(&watch->film, NULL, 0);
    if (output->write)
        output->write(report, out);
    if (given->out && !file_out_keep(&watch->out, &error))
        return fault(error.text, STATUS_OUTPUT);
    if (given->trace && !file_out_keep(&watch->trace, &error))
        return fault(error.text, status_with_files(verdict_status(run->verdict), false));
    return verdict_status(run->verdict);
}

static int run_scenario(const char *program, const struct scenario *scenario, const void *context)
{
    const struct run_flags *given = context;
    struct error error;
    struct run *run = run_new();
    struct watch watch = {.scenario = scenario,
                          .strip = strip_new(),
                          .evidence = evidence_new(),
                          .film = {.run = run}};
    run->shows_progress = true;
    struct report report = {.run = run,
                            .strip = watch.strip,
                            .evidence = watch.evidence,
                            .film = &watch.film,
                            .program = program,
                            .settings = &given->settings.settings,
                            .flags = "",
                            .columns = given->out ? COLUMNS_USUAL : (uint32_t)terminal_columns()};
    int status = is_coloured(given, &report.colour, &error) ? execute(run, &watch, given, &report)
                                                            : fault(error.text, STATUS_USAGE);
    file_out_drop(&watch.out);
    file_out_drop(&watch.trace);
    film_close(&watch.film);
    run_free(run);
    strip_free(watch.strip);
    evidence_free(watch.evidence);
    return status;
}

static int command(int argc, char **argv)
{
    struct run_flags given = {.seed = {0}};
    const struct scenario_command about = {&usage, &given, &given.settings.settings, run_scenario};
    return scenario_command(&about, argc, argv);
}

const struct command command_run = {
    .name = "run",
    .help = "run a scenario once: its elections and the verdict",
    .run = command,
};
