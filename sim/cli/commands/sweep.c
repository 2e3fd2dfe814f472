#include <stdio.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/interrupt.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/cli/command.h"
#include "sim/cli/one_sweep.h"
#include "sim/show/json/tree.h"
#include "sim/show/objectives.h"
#include "sim/study/needless/needless.h"

struct sweep_flags {
    struct seeds_flag seeds;
    uint64_t shard, shards; /* as in struct seed_range */
    struct settings_flag settings;
    const char *store, *out, *curves;
    struct output_flags output;
    uint64_t jobs, budget_ns;
};

static bool take_shard(void *field, const char *argument, struct error *error)
{
    struct sweep_flags *given = field;
    const char *slash = strchr(argument, '/');
    int64_t which, of;
    if (!slash || !whole_parse(str("%.*s", (int)(slash - argument), argument), &which) ||
        !whole_parse(slash + 1, &of) || which < 1 || which > of)
        return refuse(error, "expected a shard such as 2/8, the second of eight, got '%.60s'",
                      argument);
    given->shard = (uint64_t)which - 1;
    given->shards = (uint64_t)of;
    return true;
}

#define AT(member) offsetof(struct sweep_flags, member)

static const struct flag flags[] = {
    FLAG_SEEDS(AT(seeds)),
    FLAG_RUNS(AT(seeds)),
    FLAG_JOBS(AT(jobs)),
    {"shard", "I/N", "run shard I of N (every Nth seed); raftsim merge combines the shards",
     take_shard, .offset = 0},
    {"store", "F.db",
     "store every run in this SQLite file; seeds that are already in it are skipped", take_store,
     .offset = AT(store)},
    {"budget", "TIME", "stop starting new runs after this time", take_duration,
     .offset = AT(budget_ns)},
    FLAGS_SCENARIO(AT(settings)),
    FLAG_STRICT(AT(settings)),
    FLAG_UNTIL_FAILOVER(AT(settings)),
    FLAG_RUNS_FORMAT(AT(output.format)),
    {"out", "FILE", "write the output to FILE instead of printing it", take_output,
     .offset = AT(out)},
    {"curves", "FILE",
     "also write percentiles 0 to 100 of the failover times, and the worst seeds, to FILE as JSON",
     take_output, .offset = AT(curves)},
    FLAGS_OUTPUT(AT(output)),
    FLAG_VERBOSE(AT(output.verbose)),
    {0},
};

static int run_and_print(const char *program, struct sweep_plan *plan,
                         const struct sweep_flags *given, struct error *error)
{
    struct file_out file = {0}, curves_file = {0};
    struct outputs delivery = {.given = &given->output};
    if (delivery_open(&delivery) != STATUS_HELD ||
        (given->out && !file_out_open(&file, given->out, error)) ||
        (given->curves && !file_out_open(&curves_file, given->curves, error))) {
        file_out_drop(&file);
        delivery_close(&delivery);
        return STATUS_OUTPUT;
    }
    delivery.out = file.stream;
    struct sweep sweep;
    objectives_warn_of_too_few_runs(plan->columns->scenario, range_count(&plan->range));
    bool ran = sweep_run(plan, &sweep);
    const char *ended = interrupt_signal() ? "interrupted" : "the --budget ran out";
    if (ran && !interrupt_signal())
        needless_evaluate_objective(&sweep.objectives, sweep.scenario, plan->jobs);
    const struct sweep_report report = {.sweep = &sweep,
                                        .program = program,
                                        .file = sweep.scenario->file,
                                        .settings = &given->settings.settings,
                                        .elapsed_s = plan->elapsed_s,
                                        .made = plan->made,
                                        .reused = plan->reused,
                                        .ended = ended,
                                        .signal_status = status_unless_interrupted(0),
                                        .store = plan->store,
                                        .verbose = given->output.verbose};
    int status = ran ? deliver_sweep(&delivery, &report) : STATUS_OUTPUT;
    delivery_close(&delivery);
    if (ran && given->curves && !interrupt_signal()) {
        tree_write(sweep_curves_json(&sweep), curves_file.stream);
        status = status_with_files(status, file_out_keep(&curves_file, error));
    }
    file_out_drop(&curves_file);
    sweep_close(&sweep);
    if (ran && file.beside && interrupt_signal())
        refuse(error, "interrupted, so %.300s was not written", given->out);
    else if (ran && given->out)
        status = status_with_files(status, file_out_keep(&file, error));
    file_out_drop(&file);
    return ran && interrupt_signal() ? STATUS_SIGNAL + interrupt_signal() : status;
}

static int run_with_store(const char *program, struct sweep_plan *plan,
                          const struct sweep_flags *given, struct error *error)
{
    struct error ignored;
    enum store_end end =
        store_open(&plan->store, given->store, plan->columns, &given->settings.settings, error);
    if (end != STORE_OPEN)
        return status_of_store(end);
    if (!sweep_can_use_store(plan, given->store, error)) {
        store_close(plan->store, &ignored);
        return STATUS_USAGE;
    }
    int status = run_and_print(program, plan, given, error);
    return store_close(plan->store, error) ? status : STATUS_OUTPUT;
}

static int sweep_scenario(const char *program, const struct scenario *scenario, const void *context)
{
    const struct sweep_flags *given = context;
    struct error error = {0};
    struct columns columns;
    const struct seeds_flag seeds = seed_range_of(&given->seeds, scenario);
    struct sweep_plan plan = {.columns = &columns,
                              .range = {seeds.first, seeds.last, given->shard, given->shards},
                              .jobs = (uint32_t)given->jobs,
                              .budget_s = (double)given->budget_ns / 1e9};
    int status = STATUS_USAGE;
    if (given->out && ends_with(given->out, ".db")) {
        refuse(&error, "raftsim sweep: --out writes text; use --store for a results file");
    } else if (sweep_can_run(&plan.range, &error)) {
        columns_open(&columns, scenario);
        /* Runs end in any order: a store, if only a temporary one, sorts the rows of CSV. */
        bool stored = given->store || given->output.format == SWEEP_CSV;
        status = (stored ? run_with_store : run_and_print)(program, &plan, given, &error);
        columns_close(&columns);
    }
    if (error.text[0])
        print_errors(scenario, &error);
    return status;
}

static int command(int argc, char **argv)
{
    struct sweep_flags given = {.shards = 1, .output.folder.command = "sweep"};
    const struct scenario_command about = {&command_sweep, &given, &given.settings.settings,
                                           sweep_scenario};
    return scenario_command(&about, argc, argv);
}

const struct command command_sweep = {
    .name = "sweep",
    .summary = "run many seeds and print distributions and failures",
    .operands = "FILE",
    .help = "Runs a scenario with many seeds and prints the verdict, convergence, term churn, "
            "failover times and failures. If a sweep with --store is interrupted, repeat the "
            "command to resume it. A few stored seeds are run again first, and the file is refused "
            "if one differs.",
    .examples = {"raftsim sweep scenarios/leader-crash.json",
                 "raftsim sweep mine.json --runs 500 --store runs.db",
                 "sqlite3 runs.db 'SELECT seed, total_ms FROM episode LIMIT 5'"},
    .main_flags = {"runs", "jobs", "store", "set", "settings", "objective", "format", "v"},
    .flags = flags,
    .least = 1,
    .most = 1,
    .run = command,
};
