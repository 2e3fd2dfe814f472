/* Which scenarios a suite has. */
#define _XOPEN_SOURCE 700 /* for realpath */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/backends/library.h"
#include "sim/base/embedded.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/settings.h"
#include "sim/show/output.h"
#include "sim/study/sides/runs.h"
#include "sim/study/suite/cause.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/files.h"
#include "sim/study/suite/suite.h"
#include "sim/study/suite/swarm.h"

static struct suite_case *case_of(const struct suite *suite, const char *path)
{
    for (uint32_t i = 0; i < suite->count; i++)
        if (strcmp(suite->cases[i].scenario.file, path) == 0)
            return &suite->cases[i];
    return NULL;
}

/* What a run of it may cost, in arbitrary units: nodes and brokers for a time. */
static uint64_t weigh(const struct scenario *scenario)
{
    uint64_t ms = scenario->duration_given ? scenario->duration_ns / NS_PER_MS : 3600000;
    return 1 + ms * scenario->node_count * (scenario->layout.partition_count ? 2 : 1);
}

static struct suite_case *add_case(struct suite *suite)
{
    suite->cases = make_room(suite->cases, &suite->room, suite->count + 1, sizeof *suite->cases);
    struct suite_case *one = &suite->cases[suite->count++];
    *one = (struct suite_case){.kind = SUITE_NOT_RUN};
    return one;
}

static void set_aside(struct suite_case *one, const char *path, enum suite_kind kind,
                      const char *why)
{
    one->refusal = suite_keep(one, why);
    one->kind = kind;
    one->over = true;
    bool has_name = one->scenario.name && strcmp(path, SUITE_SWARM) != 0;
    char *name = has_name ? copy_text(one->scenario.name) : NULL;
    scenario_close(&one->scenario);
    one->scenario.file = copy_text(path);
    one->scenario.name = name; /* --accept may still name it */
}

static void add_swarm(struct suite *suite, bool may_skip)
{
    struct error error;
    if (case_of(suite, SUITE_SWARM))
        return;
    struct suite_case *one = add_case(suite);
    uint64_t first = suite->runs ? suite->first_seed : 1;
    if (first == 0) {
        set_aside(one, SUITE_SWARM, SUITE_REFUSED, "--seeds: random scenarios are numbered from 1");
        return;
    }
    if (!suite_generate_random_scenario(suite->settings, first, false, &one->scenario, &error)) {
        set_aside(one, SUITE_SWARM, may_skip ? SUITE_SKIPPED : SUITE_REFUSED, error.text);
        return;
    }
    free(one->scenario.file);
    one->scenario.file = copy_text(SUITE_SWARM);
    one->swarm = true;
    one->scenario.sweep_first = first;
    one->seeds = suite->quick  ? 0
                 : suite->runs ? suite->runs
                               : suite_random_scenario_count(suite->settings);
    one->weight = weigh(&one->scenario);
}

static bool is_in_folder(const char *file, const char *folder)
{
    if (embedded_text(file))
        return starts_with(file + strlen(EMBEDDED_ROOT), folder + strlen("/"));
    char *whole = realpath(file, NULL);
    bool inside = whole && strstr(whole, folder);
    free(whole);
    return inside;
}

/* For `test library`: the swarm makes better use of a library's time than many seeds of one
 * scenario do. Seeds that were given by --set are all run. */
static void limit_seeds(const struct settings *settings, struct scenario *scenario)
{
    enum { LIBRARY_SEEDS = 50, PROGRAM_SEEDS = 4 };
    const struct raft_backend *backend = &scenario->nodes[1].backend;
    for (uint32_t i = 0; i < settings->count; i++)
        if (setting_affects(settings->items[i], "sweep.seeds"))
            return;
    if (!backend->build && !settings_elector(settings))
        return;
    uint64_t most = library_shares_process(backend) && !settings_elector(settings) ? LIBRARY_SEEDS
                                                                                   : PROGRAM_SEEDS;
    scenario->sweep_last = min_u64(scenario->sweep_last, scenario->sweep_first + most - 1);
}

static struct settings settings_without(const struct settings *settings, const char *key)
{
    struct strs kept = {0};
    for (uint32_t i = 0; i < settings->count; i++)
        if (!setting_has_key(settings->items[i], key))
            strs_add(&kept, settings->items[i]);
    return (struct settings){(uint32_t)kept.count, kept.items};
}

/* Returns true if the file has no mistake once "--set cluster.nodes" is left out. */
static bool is_valid_at_own_size(const char *path, const struct settings *settings)
{
    const struct settings kept = settings_without(settings, "cluster.nodes");
    struct scenario scenario;
    bool valid =
        variant_read(&scenario, path, NULL, &kept, &(struct error){0}) || scenario.unsupported[0];
    scenario_close(&scenario);
    return valid && kept.count < settings->count;
}

/* Returns true if "--set cluster.nodes" leaves no spare node for a required replacement. */
static bool lacks_spare_node(const struct scenario *scenario, const struct settings *settings)
{
    bool resized = settings_without(settings, "cluster.nodes").count < settings->count;
    bool replaces = false;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        replaces |= !scenario->items[i].optional &&
                    action_does(scenario->items[i].action, EFFECT(ADDS_MEMBER)) &&
                    action_does(scenario->items[i].action, EFFECT(REMOVES_MEMBER));
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!raft_set_has(&scenario->members.voters, id))
            return false;
    return resized && replaces;
}

static void add_file(struct suite *suite, const char *path, bool in_folder, bool shipped,
                     bool few_seeds)
{
    struct error error;
    if (case_of(suite, path))
        return;
    struct suite_case *one = add_case(suite);
    struct scenario *scenario = &one->scenario;
    one->may_skip = in_folder && shipped;
    if (!variant_read(scenario, path, NULL, suite->settings, &error) ||
        !check_settings_file_not_empty(scenario, &error)) {
        one->unsuited = one->may_skip && !scenario->unsupported[0] &&
                        is_valid_at_own_size(path, suite->settings);
        bool skips = one->unsuited || (in_folder && scenario->unsupported[0]);
        struct text errors = {0};
        if (!skips)
            scenario_errors(scenario, &error, &errors);
        one->errors = errors.count ? suite_keep(one, str_take(&errors)) : NULL;
        set_aside(one, path, skips ? SUITE_SKIPPED : SUITE_REFUSED,
                  one->unsuited ? str("it is invalid with this cluster.nodes: %s", error.text)
                  : skips       ? scenario->unsupported
                                : error.text);
        return;
    }
    if (one->may_skip && lacks_spare_node(scenario, suite->settings)) {
        one->unsuited = true;
        set_aside(one, path, SUITE_SKIPPED, "this cluster.nodes leaves no spare node to add");
        return;
    }
    const struct golden golden = golden_read(scenario, suite->settings);
    if (golden.refusal) {
        set_aside(one, path, SUITE_REFUSED, golden.refusal);
        return;
    }
    one->golden_warning = suite_keep(one, golden.warning);
    if (suite->runs > 0) {
        scenario->seeds_given = true;
        scenario->sweep_first = suite->first_seed;
        scenario->sweep_last = suite->first_seed + suite->runs - 1;
    } else if (few_seeds) {
        limit_seeds(suite->settings, scenario);
    }
    if (!suite->quick && scenario->seeds_given &&
        !runs_can_hold(scenario->sweep_first, scenario->sweep_last, &error)) {
        set_aside(one, path, SUITE_REFUSED, error.text);
        return;
    }
    if (suite->quick)
        one->seeds = 0;
    else if (scenario->seeds_given)
        one->seeds = scenario->sweep_last - scenario->sweep_first + 1;
    else if (scenario->sweep_expect.count > 0 || scenario->objectives.count > 0)
        one->seeds = objectives_default_runs(scenario, SWEEP_DEFAULT_SEEDS);
    else
        one->fits_seeds = !scenario->seed_given && !few_seeds;
    one->weight = weigh(scenario);
}

static void add_orphans(struct suite *suite, const struct paths *baselines)
{
    enum suite_kind kind = settings_are_strict(suite->settings) ? SUITE_REFUSED : SUITE_SKIPPED;
    for (size_t i = 0; i < baselines->count; i++) {
        if (case_of(suite, baselines->items[i]))
            continue;
        struct suite_case *one = add_case(suite);
        set_aside(one, baselines->items[i], kind, suite_orphan_advice(baselines->items[i]));
        one->left_out = true;
    }
}

static void add_files(struct suite *suite, const struct suite_files *files)
{
    const char *swarm_folder = suite_folder_for_user_code(suite->settings);
    bool swarms = files->is_folder;
    bool few_seeds =
        strcmp(files->operand, "library") == 0 || strcmp(files->operand, "elector") == 0;
    for (size_t i = 0; i < files->scenarios.count; i++) {
        bool inside = swarm_folder && is_in_folder(files->scenarios.items[i], swarm_folder);
        swarms = swarms && inside;
        uint32_t added = suite->count;
        add_file(suite, files->scenarios.items[i], files->is_folder,
                 inside || (few_seeds && files->by_name), files->is_folder && few_seeds && inside);
        if (added < suite->count)
            suite->cases[added].for_user_code = inside;
    }
    if (swarms)
        add_swarm(suite, true);
    add_orphans(suite, &files->orphans);
    if (files->by_name)
        paths_add(&suite->found_by_name, files->path);
}

static bool add_operand(struct suite *suite, const char *operand, bool by_name, struct error *error)
{
    struct suite_files files = {
        .operand = operand, .settings = suite->settings, .by_name = by_name};
    bool found = suite_files_open(&files, error);
    if (found)
        add_files(suite, &files);
    suite_files_close(&files);
    return found;
}

static bool add_default(struct suite *suite, struct error *error)
{
    if (settings_elector(suite->settings))
        return add_operand(suite, "elector", true, error);
    if (access("scenarios", F_OK) == 0)
        return add_operand(suite, "scenarios", false, error);
    if (settings_have_backend(suite->settings))
        return add_operand(suite, "library", true, error);
    return refuse(error, "there is no scenarios/ folder here; name a file or folder to test");
}

/* Adds the two names of a test case: its scenario's, and its file's without folder and extension.
 */
static void add_names(const struct suite_case *one, struct paths *names)
{
    const char *file = path_basename(one->scenario.file);
    paths_add(names, one->refusal || one->swarm ? file : one->scenario.name);
    paths_add(names, file);
    char *dot = strrchr(names->items[names->count - 1], '.');
    if (dot)
        *dot = '\0';
}

/* Fails if a pattern matches no scenario, or if no scenario is left. */
static bool select_cases(struct suite *suite, const struct selection *selection,
                         struct error *error)
{
    struct paths names = {0};
    for (uint32_t i = 0; i < suite->count; i++)
        add_names(&suite->cases[i], &names);
    paths_add(&names, STANDARD_FAULTS_NAME);
    bool known = selection_check(selection, &names, "scenario", error);
    suite->skips_faults = selection_why_skipped(&(struct selection){.skip = selection->skip},
                                                STANDARD_FAULTS_NAME, STANDARD_FAULTS_NAME);
    for (size_t i = 0; known && i < suite->count; i++) {
        struct suite_case *one = &suite->cases[i];
        const char *why =
            selection_why_skipped(selection, names.items[2 * i], names.items[2 * i + 1]);
        if (!why)
            continue;
        const char *path = str("%s", one->scenario.file);
        *one = (struct suite_case){one->kept, one->scenario, .deselected = true};
        set_aside(one, path, SUITE_SKIPPED, why);
    }
    paths_close(&names);
    return known && (suite_count(suite, SUITE_SKIPPED) < suite->count ||
                     refuse(error, "every scenario would be skipped: %s", suite->cases[0].refusal));
}

/* Adds the file to the case's name if another case has the same name. */
static void qualify_name(const struct suite *suite, struct suite_case *one)
{
    const char *name = suite_plain_name(one);
    for (uint32_t i = 0; i < suite->count && !one->qualified; i++)
        if (&suite->cases[i] != one && strcmp(suite_plain_name(&suite->cases[i]), name) == 0)
            one->qualified = suite_keep(one, str("%s (%s)", name, one->scenario.file));
}

bool suite_open(struct suite *suite, struct strs operands, const struct selection *selection,
                struct strs accepted, struct error *error)
{
    const struct settings *settings = suite->settings;
    suite->lenient =
        settings_are_strict(settings) ? settings_without(settings, STRICT_KEY) : *settings;
    bool ok = operands.count || add_default(suite, error);
    for (size_t i = 0; ok && i < operands.count; i++)
        if (strcmp(operands.items[i], SUITE_SWARM) == 0 && access(SUITE_SWARM, F_OK) != 0)
            add_swarm(suite, false);
        else
            ok = add_operand(suite, operands.items[i], false, error);
    ok = ok && select_cases(suite, selection, error);
    for (uint32_t i = 0; ok && i < suite->count; i++)
        qualify_name(suite, &suite->cases[i]);
    for (size_t i = 0; ok && i < accepted.count; i++)
        ok = suite_accept(suite, accepted.items[i], error);
    return ok;
}
