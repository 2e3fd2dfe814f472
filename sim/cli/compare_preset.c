/* Compares two versions of a cluster under the standard faults. */
#include <string.h>

#include "sim/cli/compare.h"
#include "sim/study/standard/compare.h"

static int run_faults(struct fault_comparison *all, const struct compare_flags *given)
{
    struct outputs delivery = {.given = &given->output};
    standard_faults_declare_files(&delivery.folder);
    int status = delivery_open(&delivery);
    if (status != STATUS_HELD)
        return status;
    fault_comparison_run(all);
    const struct result_forms forms = {all->b,
                                       .text = standard_faults_print,
                                       .markdown = standard_faults_print,
                                       .json = standard_faults_results_json,
                                       .csv = standard_faults_write_csv,
                                       .page = standard_faults_write_page};
    return deliver_table(&delivery, &forms, standard_faults_table(all->b));
}

/* Returns true if so many servers leave the voters that the files give, if they give any. */
static bool keeps_voters(const struct cluster_shape *shape, uint64_t servers)
{
    const struct shape_count *voters = &shape->facts[SHAPE_VOTERS];
    return !shape_count_is_known(voters) || shape_voters_among(shape, servers) == voters->value;
}

/* A flag such as --nodes must not hide that the files differ in that number. It may confirm a
 * number that only one of them states. */
static void note_overridden(const struct cluster_flags *given, struct resolved_cluster *cluster)
{
    const uint64_t sizes[SHAPE_PARTS] = {
        [SHAPE_VOTERS] = given->nodes,
        [SHAPE_BROKERS] = given->brokers,
        [SHAPE_REPLICAS] = given->replicas,
        [SHAPE_MIN_ISR] = given->min_isr,
        [SHAPE_ZONES] = given->zones || has_counts_per_zone(&cluster->cluster_spec)
                            ? cluster->cluster_spec.zones.count
                            : 0};
    struct cluster_shape *shape = &cluster->found.shape;
    for (int part = 0; part < SHAPE_PARTS; part++) {
        const struct shape_count *fact = &shape->facts[part], *other = &cluster->other->facts[part];
        bool confirms = sizes[part] == fact->value && !shape_count_is_known(other) &&
                        other->value <= fact->value;
        if (part == SHAPE_VOTERS && (shape->groups.smallest.state || cluster->other->groups.count))
            confirms =
                keeps_voters(shape, given->nodes) && keeps_voters(cluster->other, given->nodes);
        if (sizes[part] && shape_count_is_known(fact) && !confirms)
            shape_add_overridden(shape, fact->key, short_count(fact->value).text, fact->line);
    }
}

/* scripts/ci/raftsim-check looks for these words. */
static bool refuse_side(int side, struct error *error)
{
    const struct error why = *error;
    return refuse(error, "%s%.450s", side ? "" : "cannot simulate the old settings: ", why.text);
}

static bool resolve_side(struct resolved_cluster *sides, int side,
                         const struct compare_flags *given, struct error *error)
{
    struct resolved_cluster *cluster = &sides[side];
    cluster->other = &sides[!side].found.shape;
    cluster->beside_library = settings_have_backend(&given->settings.settings);
    if (!cluster_resolve_facts(cluster, &given->cluster, &given->both.settings, error))
        return refuse_side(side, error);
    if (cluster->found.is_empty) /* `new` accepts such a file only beside another */
        cluster->cluster_spec.flags = str("%s --also-for %s", cluster->cluster_spec.flags,
                                          str_shell(sides[!side].cluster_spec.file));
    note_overridden(&given->cluster, cluster);
    return accept_changes(given, &cluster->found.shape, error);
}

int compare_preset(const char *program, const struct compare_flags *given)
{
    const char *items[2][2 * SETTINGS_MAX];
    const struct settings changes[] = {overrides_of_side(given, 0, items[0]),
                                       overrides_of_side(given, 1, items[1])};
    const struct seeds_flag seeds =
        given->quick ? (struct seeds_flag){.first = 1, .last = 1, .given = true} : given->seeds;
    struct fault_comparison all = {
        .overrides_of_a = &changes[0],
        .request = {program, &changes[1], &given->selection, seeds.first,
                    seeds.given ? seeds.last - seeds.first + 1 : 0, (uint32_t)given->jobs,
                    .needs_sizes = given->strict, .stability = stability_flags(given)},
        .tolerance = given->tolerance < 0 ? BASELINE_TOLERANCE : given->tolerance,
        .verbose = given->output.verbose};
    struct resolved_cluster sides[2] = {0};
    struct error error;
    bool ok = !seeds.given || runs_can_hold(seeds.first, seeds.last, &error);
    for (int side = 0; ok && side < 2; side++) {
        const char *file =
            given->deployed.count ? given->deployed.items[side] + strlen(SETTING_DEPLOYED) : NULL;
        struct cluster_flags of_side = given->cluster;
        of_side.changes = &changes[side];
        ok = cluster_read_settings(&sides[side], &of_side, file, &error) ||
             refuse_side(side, &error);
    }
    for (int side = 0; ok && side < 2; side++) {
        cluster_match_unknown_patch(&sides[side], &sides[!side]);
        ok = resolve_side(sides, side, given, &error);
        all.clusters[side] = &sides[side].cluster_spec;
        all.filed[side] = &sides[side].filed;
        all.shapes[side] = &sides[side].found.shape;
    }
    if (ok && sides[0].found.is_empty && sides[1].found.is_empty)
        ok = refuse(&error, "%.500s", all.clusters[1]->settings_summary);
    int status = ok && fault_comparison_prepare(&all, &error)
                     ? run_faults(&all, given)
                     : command_fail("compare", STATUS_USAGE, error.text);
    fault_comparison_close(&all);
    for (int side = 0; side < 2; side++)
        resolved_cluster_close(&sides[side]);
    return status;
}
