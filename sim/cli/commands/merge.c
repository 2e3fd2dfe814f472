#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/command.h"
#include "sim/cli/one_sweep.h"
#include "sim/observe/pool/objectives.h"
#include "sim/stored/results/scenario.h"
#include "sim/study/needless/needless.h"

struct merge_flags {
    const char *store;
    struct settings_flag settings;
    struct output_flags output;
};

#define AT(member) offsetof(struct merge_flags, member)

static const struct flag flags[] = {
    {"store", "F.db", "store all runs in this SQLite file", take_store, .offset = AT(store)},
    FLAG_OBJECTIVE(AT(settings)),
    FLAG_BACKEND(AT(settings)),
    FLAG_ELECTOR(AT(settings)),
    FLAG_RUNS_FORMAT(AT(output.format)),
    FLAGS_OUTPUT(AT(output)),
    FLAG_VERBOSE(AT(output.verbose)),
    {0},
};

/* What is being joined. */
struct merge {
    const char *program;
    const struct merge_flags *given;
    struct outputs *delivery;
    char **parts;
    int count;
    struct store_plan plan; /* of the first part; the others must have the same */
    struct scenario scenario;
    struct columns columns;
    struct seed_set asked;   /* by any part */
    struct seed_range range; /* covers those seeds, and the runs of all parts */
};

static void add_seeds_of_part(struct merge *merge, const struct store_plan *part)
{
    if (!part->asked.count)
        return;
    if (!merge->asked.count)
        merge->range = (struct seed_range){part->first, part->last, 0, 1};
    merge->range.first = min_u64(merge->range.first, part->first);
    merge->range.last = max_u64(merge->range.last, part->last);
    for (size_t i = 0; i < part->asked.count; i++)
        seed_set_add(&merge->asked, part->asked.spans[i].first, part->asked.spans[i].last);
}

static bool read_asked_seeds(struct merge *merge, struct error *error)
{
    struct store_plan part;
    for (int i = 0; i < merge->count; i++) {
        bool ok = store_plan_read(&part, merge->parts[i], error);
        if (ok && !store_plans_can_join(&part, &merge->plan))
            ok = refuse(error,
                        "%s contains runs from another scenario or another version of raftsim",
                        merge->parts[i]);
        ok = ok && store_plan_check_asked(&part, merge->parts[i], error);
        add_seeds_of_part(merge, &part);
        store_plan_close(&part);
        if (!ok)
            return false;
    }
    /* An existing --store file is a part too. store_open refuses it if it does not fit. */
    if (merge->given->store && store_file_exists(merge->given->store)) {
        if (store_plan_read(&part, merge->given->store, &(struct error){0}))
            add_seeds_of_part(merge, &part);
        store_plan_close(&part);
    }
    return true;
}

static int absorb_all(struct merge *merge, struct store *store, struct error *error)
{
    bool two_runs = false;
    for (int i = 0; i < merge->count; i++)
        if (!store_absorb(store, merge->parts[i], &two_runs, error))
            return two_runs ? verdict_status(VERDICT_NONDETERMINISTIC) : STATUS_USAGE;
    if (store_ask(store, &merge->asked))
        return STATUS_HELD;
    refuse(error, "%s", store_error(store));
    return STATUS_OUTPUT;
}

static int print_result(const struct merge *merge, struct sweep *sweep, struct store *store)
{
    struct replays replays = {
        &merge->scenario, merge->plan.version,       merge->plan.file, &merge->plan.settings, store,
        merge->parts,     .path_count = merge->count};
    struct sweep_report report = {.sweep = sweep,
                                  .program = merge->program,
                                  .file = merge->plan.file,
                                  .settings = &merge->plan.settings,
                                  .replays = &replays,
                                  .store = store,
                                  .verbose = merge->given->output.verbose};
    needless_evaluate_objective(&sweep->objectives, sweep->scenario, 0);
    int status = deliver_sweep(merge->delivery, &report);
    /* Standard output may go to a file, where nobody reads the verdict. */
    uint64_t all = range_count(&merge->range);
    if (sweep->runs < all)
        fprintf(stderr, "raftsim merge: %s of the %s seeds have no result in these files\n",
                str_count(all - sweep->runs), str_count(all));
    replays_close(&replays);
    return status;
}

/* The store may have runs of its own, so the result is read from it. */
static int join_into_store(struct merge *merge, struct error *error)
{
    struct store *store;
    struct sweep sweep = {0};
    enum store_end end =
        store_open(&store, merge->given->store, &merge->columns, &merge->plan.settings, error);
    if (end != STORE_OPEN)
        return status_of_store(end);
    int status = absorb_all(merge, store, error);
    if (status == STATUS_HELD &&
        sweep_read(&sweep, &merge->columns, store, &merge->range, &merge->asked))
        status = print_result(merge, &sweep, store);
    sweep_close(&sweep);
    return store_close(store, error) ? status : STATUS_OUTPUT;
}

static int join_in_place(const struct merge *merge, struct error *error)
{
    struct sweep sweep;
    struct shards shards = {merge->parts, merge->count, merge->range, &merge->asked};
    enum join_end end = sweep_join(&sweep, &merge->columns, &shards, error);
    int status = end == JOINED          ? print_result(merge, &sweep, NULL)
                 : end == JOIN_TWO_RUNS ? verdict_status(VERDICT_NONDETERMINISTIC)
                                        : STATUS_USAGE;
    sweep_close(&sweep);
    return status;
}

static int join(struct merge *merge, struct error *error)
{
    int status = delivery_check(merge->delivery);
    if (status != STATUS_HELD)
        return status;
    columns_open(&merge->columns, &merge->scenario);
    /* A store, if only a temporary one, sorts the rows of CSV. */
    bool stored = merge->given->store || merge->given->output.format == SWEEP_CSV;
    status = STATUS_USAGE;
    if (stored_objectives_change(&merge->columns, &merge->scenario,
                                 &merge->given->settings.settings, error))
        status = stored ? join_into_store(merge, error) : join_in_place(merge, error);
    columns_close(&merge->columns);
    delivery_close(merge->delivery);
    return status;
}

static int command(int argc, char **argv)
{
    struct merge_flags given = {.output.folder.command = "merge"};
    struct outputs delivery = {.given = &given.output};
    struct merge merge = {.program = argv[0], .given = &given, .delivery = &delivery};
    struct error error = {0};
    int operands, status = STATUS_USAGE;
    enum flags_end end = flags_read(&command_merge, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    merge.parts = argv + operands;
    merge.count = argc - operands;
    if (store_plan_read(&merge.plan, merge.parts[0], &error) &&
        store_read_scenario(&merge.scenario, &merge.plan, &error) &&
        read_asked_seeds(&merge, &error))
        status = join(&merge, &error);
    if (error.text[0])
        fprintf(stderr, "%s\n", error.text);
    free(merge.asked.spans);
    scenario_close(&merge.scenario);
    store_plan_close(&merge.plan);
    return status;
}

const struct command command_merge = {
    .name = "merge",
    .summary = "combine the results of a sharded sweep",
    .operands = "PART.db...",
    .help = "Combines the results files of a sharded sweep. The output is the same as if one sweep "
            "had run all seeds, except for the elapsed time. The sweep is undecided if "
            "seeds are missing.",
    .examples = {"raftsim merge 1.db 2.db", "raftsim merge 1.db 2.db --store all.db"},
    .notes = "To write the parts, run `raftsim sweep FILE --shard 1/2 --store 1.db` and so on.\n",
    .main_flags = {"store", "objective", "format", "v"},
    .flags = flags,
    .least = 1,
    .most = 100000,
    .run = command,
};
