/* Compares a scenario with one changed version, or with a matrix of them. */
#include "sim/base/object.h"
#include "sim/cli/compare.h"
#include "sim/show/json/tree.h"
#include "sim/study/matrix/matrix.h"

static bool has_deployed(const struct variant *variant)
{
    return variant->scenario.deployed &&
           check_settings_file_not_empty(&variant->scenario, &(struct error){0});
}

static bool check_sides(const struct compare_flags *given, const struct variant *variants,
                        struct error *error)
{
    if (!check_metrics_are_measured("compare", &given->metrics.settings, &variants->scenario,
                                    error))
        return false;
    return !given->deployed.count || has_deployed(&variants[0]) || has_deployed(&variants[1]) ||
           refuse(error, "%.500s", variants[1].scenario.deployed);
}

static struct seeds_flag seeds_of(const struct compare_flags *given,
                                  const struct compare_report *report)
{
    const struct scenario *first = &report->variants[0].scenario;
    struct seeds_flag seeds = seed_range_of(&given->seeds, first);
    if (!given->seeds.given && !first->seeds_given)
        seeds.last = default_comparison_seed_count(report);
    return seeds;
}

/* False: the reason was printed. */
static bool read_sides(struct compare_report *report, const struct compare_flags *given,
                       const char *file)
{
    const struct settings deployed = {given->deployed.count, given->deployed.items};
    const struct sides_request request = {.file = file,
                                          .files = &given->with.settings,
                                          .both = &given->both.settings,
                                          .changes = &given->settings.settings,
                                          .deployed = &deployed,
                                          .matrix = &given->matrix.settings};
    struct error error;
    bool planned =
        request.matrix->count + request.changes->count + request.files->count + deployed.count
            ? plan_compared_scenarios(report, &request, &error)
            : refuse(&error, "nothing to compare with: give --set, --settings, --with, "
                             "--with-backend or --matrix");
    bool good = planned && read_all_compared_scenarios(report, &request, &error) &&
                check_sides(given, report->variants, &error);
    for (uint32_t side = 0; good && side < report->side_count; side++)
        good = accept_changes(given, report->variants[side].scenario.deployed_shape, &error);
    if (good) {
        struct seeds_flag seeds = seeds_of(given, report);
        good = runs_can_hold(seeds.first, seeds.last, &error);
    }
    if (!good && first_invalid_scenario(report))
        print_errors(first_invalid_scenario(report), &error);
    else if (!good)
        fprintf(stderr, "%s%s\n", planned ? "" : "raftsim compare: ", error.text);
    return good;
}

static void execute(struct compare_report *report, const struct compare_flags *given)
{
    struct seeds_flag seeds = seeds_of(given, report);
    double usual = report->is_gate ? BASELINE_TOLERANCE : 0;
    const struct comparison_request request = {
        .first = seeds.first,
        .last = seeds.last,
        .metrics = given->metrics.settings,
        .tolerance = given->tolerance < 0 ? usual : given->tolerance,
        .jobs = (uint32_t)given->jobs,
        .for_csv = given->output.format == SWEEP_CSV,
        .needs_seeds = report->is_gate && !given->seeds.given ? change_needs_seeds : NULL};
    run_compared_scenarios(report, &request);
    struct stability_request stability = stability_flags(given);
    stability.runs = seeds.last - seeds.first + 1;
    for (uint32_t side = 1; report->is_gate && side < report->side_count; side++) {
        const struct scenario *const plans[] = {&report->variants->scenario,
                                                &report->variants[side].scenario};
        change_weigh_stability(&report->variants[side].change, plans, NULL, stability);
    }
}

static cJSON *pair_to_json(const void *report)
{
    const struct variant *b = &((const struct compare_report *)report)->variants[1];
    return ADD_KEYS(compare_tree(report),
                    KEY("stability", stability_sides_to_json(b->change.stability)),
                    KEY("judgement", tree_of_judgement(compare_judgement(report))));
}

/* Returns NULL if no side was measured. */
static cJSON *stability_of_sides_to_json(const struct compare_report *report)
{
    cJSON *list = NULL;
    for (uint32_t side = 1; side < report->side_count; side++) {
        cJSON *pair = stability_sides_to_json(report->variants[side].change.stability);
        if (pair && !list)
            list = cJSON_CreateArray();
        if (pair)
            ADD_ITEM(list, ADD_KEYS(pair, KEY("side", side_id(report, side))));
    }
    return list;
}

static cJSON *study_to_json(const void *of)
{
    const struct matrix *matrix = of;
    return ADD_KEYS(compare_tree(matrix->report),
                    KEY("stability", stability_of_sides_to_json(matrix->report)),
                    KEY("judgement", tree_of_judgement(matrix_judgement(matrix))),
                    KEY("study", matrix_to_json(matrix)));
}

static void print_study_csv(const void *matrix, FILE *out)
{
    print_comparison_csv(((const struct matrix *)matrix)->report, out);
}

static int compare(struct compare_report *report, const struct compare_flags *given)
{
    const char *name = str("%s-compared", str_file_name(report->variants[0].scenario.given_name));
    struct outputs delivery = {&given->output, .name = name};
    if (report->axis_count)
        matrix_declare_files(&delivery.folder, name, given->metrics.items,
                             given->metrics.settings.count);
    else
        compare_declare_files(&delivery.folder, name);
    int status = delivery_open(&delivery);
    if (status != STATUS_HELD)
        return status;
    execute(report, given);
    struct matrix *matrix = report->axis_count ? matrix_new(report, NULL) : NULL;
    const struct result_forms pair = {
        report,       compare_page,         compare_print_details,
        pair_to_json, print_comparison_csv, .page = write_comparison_html};
    const struct result_forms study = {
        matrix,        matrix_print,    matrix_print_details,
        study_to_json, print_study_csv, .page = matrix_write_html_report};
    status = matrix ? deliver_table(&delivery, &study, table_of_matrix(matrix))
                    : deliver_table(&delivery, &pair, table_of_pair(report));
    matrix_free(matrix);
    return status;
}

int compare_file(const char *program, const struct compare_flags *given, const char *file)
{
    struct compare_report report = {.program = program,
                                    .title = given->output.title,
                                    .judged = true,
                                    .is_gate = given->strict || given->deployed.count,
                                    .verbose = given->output.verbose,
                                    .command = given->output.command};
    int status = read_sides(&report, given, file) ? compare(&report, given) : STATUS_USAGE;
    close_compared_scenarios(&report);
    return status;
}
