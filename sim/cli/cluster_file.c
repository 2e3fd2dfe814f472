/* Describes a cluster by a scenario's file, where cluster_resolve.c does so by flags. */
#include <string.h>

#include "sim/base/input.h"
#include "sim/cli/cluster_flags.h"
#include "sim/scenario/settings.h"
#include "sim/study/baseline/cluster.h"

/* The scenario's own faults and checks do not run, so a change to them would have no effect. */
static bool check_changes_cluster(const char *item, struct error *error)
{
    static const char *const unused[] = {"timeline", "chaos",   "duration",
                                         "until",    "windows", "expect",
                                         "sweep",    "seed",    "expected_harms"};
    for (size_t i = 0; i < countof(unused); i++)
        if (setting_affects(item, unused[i]) && !ends_with(item, "=null"))
            return refuse(error, "--set: the standard faults do not use a scenario's \"%s\"",
                          unused[i]);
    return true;
}

static bool describe_as_saved(struct described_cluster *described, const struct scenario *scenario,
                              const struct settings *changes, struct error *error)
{
    struct baseline_check check = {.now = scenario, .settings = changes};
    bool ok =
        baseline_check_open(&check, error) && describe_saved_cluster(described, &check, error);
    baseline_check_close(&check);
    return ok;
}

bool cluster_read_scenario(struct resolved_cluster *cluster, const char *file, bool as_saved,
                           const struct settings *changes, struct error *error)
{
    const struct cluster_changes split = split_cluster_changes(changes);
    const struct settings *applied = &split.of_cluster;
    *cluster = (struct resolved_cluster){.other_changes = split.of_faults};
    if (strcmp(file, INPUT_STANDARD) == 0 || input_is_stream(file) || settings_name_stream(applied))
        return refuse(error, "the standard faults need files that can be read again, not a pipe");
    struct scenario scenario;
    struct described_cluster *described = &cluster->described;
    bool ok = scenario_read(&scenario, file, applied, error) &&
              check_settings_file_not_empty(&scenario, error);
    if (ok && as_saved)
        ok = describe_as_saved(described, &scenario, applied, error);
    else if (ok)
        describe_cluster(described, &scenario, scenario.deployed_shape);
    scenario_close(&scenario);
    if (!ok)
        return false;
    cluster->cluster_spec = described->spec;
    cluster->cluster_spec.flags =
        str(" %s%s", str_shell(file), settings_flags_as(applied, "--set"));
    return cluster_resolve_request(cluster, &cluster->other_changes, error);
}

bool cluster_resolve_from_scenario(struct resolved_cluster *cluster, const char *file,
                                   const struct settings *changes, struct error *error)
{
    *cluster = (struct resolved_cluster){0};
    for (uint32_t i = 0; changes && i < changes->count; i++)
        if (!check_changes_cluster(changes->items[i], error))
            return false;
    return cluster_read_scenario(cluster, file, false, changes, error);
}
