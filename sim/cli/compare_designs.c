/* Compares up to six designs of a cluster, given as scenarios or by repeated flags. */
#include <stdlib.h>
#include <string.h>

#include "sim/cli/compare.h"

/* One design's flags and cluster. With --standard-faults, the first has the flags of all. */
struct given_design {
    char **argv;
    struct compare_flags flags;
    const char *items[2 * SETTINGS_MAX];
    struct settings changes;
    struct resolved_cluster cluster;
};

/* Names a given flag that only a comparison of two sides has, or returns NULL. */
static const char *flag_of_two_sides(const struct compare_flags *given)
{
    return scenario_flag(given)                               ? scenario_flag(given)
           : settings_have_backend(&given->settings.settings) ? "--with-backend"
           : settings_elector(&given->settings.settings)      ? "--with-elector"
           : given->accepted.settings.count                   ? "--accept-change"
           : given->stall_ns != USUAL_PAUSE_NS                ? "--stall"
           : given->tolerance >= 0                            ? "--tolerance"
           : given->strict                                    ? "--strict"
                                                              : NULL;
}

static bool check_design_flags(const struct compare_flags *given, char **files, struct error *error)
{
    if (given->cluster.preset && *files)
        return refuse(error, "expected FILE or --preset, got both");
    if (flag_of_two_sides(given))
        return refuse(error, "%s does not work with a table of designs", flag_of_two_sides(given));
    if (given->deployed.count && !given->cluster.preset)
        return refuse(
            error,
            "--settings does not work with --standard-faults; name the file in each scenario");
    if (given->quick && given->seeds.given)
        return refuse(error, "expected --quick or a number of seeds, got both");
    if (given->seeds.given && given->seeds.last - given->seeds.first >= DESIGN_SEEDS_MAX)
        return refuse(error, "a table of designs takes at most %s seeds",
                      str_count(DESIGN_SEEDS_MAX));
    return check_cluster_flags_have_preset(&given->cluster, error);
}

static int run_designs(struct design_comparison *all, const char *program,
                       const struct compare_flags *given)
{
    const struct seeds_flag *seeds = &given->seeds;
    const struct result_forms forms = {all,
                                       designs_print,
                                       designs_print,
                                       designs_to_json,
                                       designs_print_csv,
                                       .page = designs_write_page};
    struct outputs delivery = {.given = &given->output};
    struct error error;
    all->request =
        (struct standard_request){program,
                                  NULL,
                                  &given->selection,
                                  seeds->given ? seeds->first : 1,
                                  seeds->given ? seeds->last - seeds->first + 1 : given->quick,
                                  .jobs = (uint32_t)given->jobs};
    int status =
        designs_open(all, &error) ? STATUS_HELD : command_fail("compare", STATUS_USAGE, error.text);
    if (status == STATUS_HELD) {
        designs_declare_files(&delivery.folder);
        status = delivery_open(&delivery);
    }
    if (status == STATUS_HELD) {
        designs_run(all);
        status = deliver_table(&delivery, &forms, table_of_designs(all));
    }
    designs_close(all);
    return status;
}

static void close_given_designs(struct given_design *designs)
{
    for (size_t i = 0; i < DESIGNS_MAX; i++) {
        resolved_cluster_close(&designs[i].cluster);
        free(designs[i].argv);
    }
    free(designs);
}

int compare_design_files(const char *program, const struct compare_flags *given, char **files)
{
    struct given_design *designs = allocate(DESIGNS_MAX, sizeof *designs);
    struct design_comparison all = {0};
    struct error error;
    designs->changes = overrides_of_side(given, 1, designs->items);
    bool ok = check_design_flags(given, files, &error) &&
              ((files[0] && files[1]) ||
               refuse(&error, "--standard-faults needs two to six scenarios, or --preset with a "
                              "repeated flag; to check one cluster, use raftsim test"));
    for (; ok && files[all.count]; all.count++) {
        struct resolved_cluster *cluster = &designs[all.count].cluster;
        ok = cluster_resolve_from_scenario(cluster, files[all.count], &designs->changes, &error);
        all.designs[all.count] =
            (struct design){.cluster = &cluster->cluster_spec, .changes = &cluster->other_changes};
    }
    int status = ok && name_designs_by_files(&all, files, &error)
                     ? run_designs(&all, program, given)
                     : command_fail("compare", STATUS_USAGE, error.text);
    close_given_designs(designs);
    return status;
}

static bool resolve_design(struct given_design *design, struct error *error)
{
    struct compare_flags *given = &design->flags;
    const char *file =
        given->deployed.count ? *given->deployed.items + strlen(SETTING_DEPLOYED) : NULL;
    design->changes = overrides_of_side(given, 1, design->items);
    given->cluster.changes = &design->changes;
    given->cluster.group_size = find_given_size(&given->cluster, &design->changes);
    return cluster_resolve_from_flags(&design->cluster, &given->cluster, file, &design->changes,
                                      error);
}

/* Returns the servers that hold the simulated Raft group, or 0 if nothing gives their number. */
static uint64_t count_servers(const struct given_design *design)
{
    uint64_t given = design->flags.cluster.nodes;
    return given ? given : shape_servers(&design->cluster.found.shape)->value;
}

static enum flags_end read_designs(struct design_comparison *all, struct given_design *designs,
                                   const struct arguments *arguments)
{
    struct error error;
    bool ok = check_design_arguments(arguments, &error);
    for (; ok && all->count < count_designs(arguments); all->count++) {
        struct given_design *design = &designs[all->count];
        int argc, operands;
        design->argv = argv_of_design(arguments, all->count, &argc);
        enum flags_end end = read_compare_flags(&design->flags, argc, design->argv, &operands);
        if (end != FLAGS_GO)
            return end;
        const struct cluster_spec *cluster = &design->cluster.cluster_spec;
        ok = check_design_flags(&design->flags, design->argv + operands, &error) &&
             (resolve_design(design, &error) ||
              refuse(&error, "design %zu: %s", all->count + 1, str("%s", error.text)));
        all->designs[all->count] = (struct design){
            .cluster = cluster, .changes = &design->changes, .machines = count_servers(design)};
    }
    for (size_t i = 0; ok && i < all->count; i++)
        all->designs[i].name = name_design_by_flags(arguments, i, all->designs[i].cluster);
    if (ok)
        add_system_flags_as_facts(arguments, all);
    else
        command_fail("compare", STATUS_USAGE, error.text);
    return ok ? FLAGS_GO : FLAGS_WRONG;
}

int compare_design_flags(const struct arguments *arguments)
{
    struct given_design *designs = allocate(DESIGNS_MAX, sizeof *designs);
    struct design_comparison all = {0};
    enum flags_end end = read_designs(&all, designs, arguments);
    designs->flags.output.command = command_for_page(&command_compare, arguments);
    int status =
        end == FLAGS_GO ? run_designs(&all, *arguments->argv, &designs->flags) : flags_status(end);
    close_given_designs(designs);
    return status;
}
