#include "sim/analysis/standard/run.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/standard/parts.h"
#include "sim/analysis/starter/objectives.h"
#include "sim/base/interrupt.h"
#include "sim/scenario/settings.h"
#include "sim/show/objectives.h"

/* ---- a scenario for each fault ---- */

/* Refuses a --set of a key that would make the printed cluster description or the verdicts
 * wrong. */
static bool check_setting_allowed(const char *item, struct error *error)
{
    static const char *const fixed[] = {"cluster.nodes",
                                        "cluster.controllers",
                                        "cluster.voters",
                                        "cluster.learners",
                                        "cluster.brokers",
                                        "cluster.zones",
                                        "cluster.raft.preset",
                                        DEPLOYED_KEY,
                                        "topics",
                                        "timeline",
                                        "expect",
                                        "expected_harms",
                                        "accept",
                                        "sweep",
                                        "seed",
                                        STRICT_KEY};
    /* These Kafka settings change all topics. */
    static const char *const of_topics[] = {
        "replication.factor=", "min.insync.replicas=", "offsets.topic.replication.factor="};
    for (size_t i = 0; i < countof(of_topics); i++)
        if (starts_with(item, of_topics[i]))
            return refuse(error,
                          "cannot change \"%.*s\" with --preset; use --replicas or --settings",
                          (int)strlen(of_topics[i]) - 1, of_topics[i]);
    for (size_t i = 0; i < countof(fixed); i++)
        if (setting_affects(item, fixed[i]))
            return refuse(error,
                          "cannot change \"%s\" with --preset; `raftsim new` writes a "
                          "scenario that you can edit",
                          fixed[i]);
    return true;
}

/* Stores the command line's overrides, such as --set and --objective, in standard->changes. Skips
 * --strict and the settings file, because the generated scenarios already include both. */
static bool collect_setting_overrides(struct standard *standard, struct error *error)
{
    const struct settings *all = standard->suite->settings;
    standard->strict = settings_are_strict(all);
    standard->change_items = allocate(all->count + 1U, sizeof *standard->change_items);
    standard->changes.items = standard->change_items;
    standard->suite->settings = &standard->changes;
    for (uint32_t i = 0; i < all->count; i++) {
        const char *item = all->items[i];
        if (starts_with(item, SETTING_DEPLOYED) || strcmp(item, SETTING_STRICT) == 0)
            continue;
        standard->change_items[standard->changes.count++] = item;
        if (starts_with(item, SETTING_OBJECTIVE))
            continue;
        if (!check_setting_allowed(item, error))
            return false;
        settings_add_flags(&(struct settings){1, &item}, &standard->change_flags);
    }
    return true;
}

bool standard_faults_open(struct standard *standard, const struct cluster_spec *cluster,
                          struct suite *suite, struct error *error)
{
    *standard = (struct standard){
        .cluster = cluster, .suite = suite, .table = {.keys = {"fault"}, .key_count = 1}};
    standard->count = (uint32_t)list_standard_faults(cluster, standard->faults);
    standard->rows = allocate(standard->count, sizeof *standard->rows);
    if (!collect_setting_overrides(standard, error))
        return false;
    for (uint32_t i = 0; i < standard->count; i++) {
        const struct cluster_fault *fault = &standard->faults[i];
        struct standard_row *row = &standard->rows[i];
        *row = (struct standard_row){fault->name, fault->title, .verdict = STANDARD_NOT_TESTED,
                                     .cause = fault->why_not};
        if (fault->why_not)
            text_add(&row->reason, "%s", fault->why_not);
        else if (!write_fault_scenario(&row->scenario, cluster, fault, SCENARIO_TO_TEST, error) ||
                 !suite_add_text(suite, fault->name, text_of(&row->scenario),
                                 default_seeds_per_fault(cluster), error))
            return false;
    }
    for (uint32_t i = 0, next = 0; i < standard->count; i++)
        if (!standard->faults[i].why_not)
            standard->rows[i].test_case = &suite->cases[next++];
    objectives_warn_of_too_few_runs(&suite->cases->scenario, suite->cases->seeds);
    return true;
}

/* ---- running the faults ---- */

/* Returns how many seeds to run on a reference cluster. The rarer a harm was on the user's cluster,
 * the more seeds the reference cluster needs to show the same harm. */
static uint64_t reference_seed_count(const struct suite_case *test_case)
{
    enum { WANTED_HITS = 10 };
    uint64_t hits = WANTED_HITS;
    for (uint32_t left = harms_of_cluster(test_case); left; left &= left - 1)
        hits = min_u64(hits, max_u64(test_case->harm_runs[harms_first_in_table(left)], 1));
    return test_case->seeds * WANTED_HITS / hits;
}

/* Holds the runs of one fault on a reference cluster: a cluster with default settings, or with more
 * voters and replicas than the user's. The runs show whether a harm is a weakness of the system
 * itself or a flaw of the user's configuration. */
struct reference_runs {
    struct settings unchanged;
    struct text scenario;
    struct suite suite;
};

/* Runs one fault on the reference cluster `cluster`, and returns the results; the user's own
 * results are reused if the scenarios are the same. Returns NULL if the fault does not apply. */
static const struct suite_case *run_on_reference_cluster(struct reference_runs *reference_runs,
                                                         const struct standard *standard,
                                                         uint32_t fault_index,
                                                         const struct cluster_spec *cluster,
                                                         const struct suite_plan *plan)
{
    const struct standard_row *row = &standard->rows[fault_index];
    struct error error;
    reference_runs->suite = (struct suite){.program = standard->suite->program,
                                           .settings = &reference_runs->unchanged,
                                           .first_seed = row->test_case->scenario.sweep_first,
                                           .runs = reference_seed_count(row->test_case)};
    if (!write_fault_scenario(&reference_runs->scenario, cluster, &standard->faults[fault_index],
                              SCENARIO_TO_TEST, &error))
        return NULL;
    const char *text = text_of(&reference_runs->scenario);
    if (!standard->changes.count && strcmp(text, text_of(&row->scenario)) == 0)
        return row->test_case;
    if (!suite_add_text(&reference_runs->suite, row->name, text, 0, &error))
        return NULL;
    if (!interrupt_signal())
        suite_run(&reference_runs->suite, plan);
    return reference_runs->suite.cases;
}

static void reference_runs_close(struct reference_runs *reference_runs)
{
    suite_close(&reference_runs->suite);
    text_close(&reference_runs->scenario);
}

/* Sets the verdict of one fault. If its harms may be a weakness of the system itself, first runs
 * the fault on a default cluster and, if the user's lacks redundancy, on a larger one. */
static void run_references_and_judge_fault(struct standard *standard, uint32_t fault_index,
                                           const struct suite_plan *plan)
{
    struct standard_row *row = &standard->rows[fault_index];
    const struct cluster_spec redundant = reference_cluster_for(standard->cluster);
    struct reference_runs usual = {0};
    struct reference_runs reshaped = {0};
    struct reference_results references = {0};
    if (!standard->strict && may_be_system_weakness(row->test_case))
        references.usual =
            run_on_reference_cluster(&usual, standard, fault_index, &redundant, plan);
    if (references.usual && cluster_lacks_redundancy(standard->cluster)) {
        struct cluster_spec larger = cluster_with_sizes_of(standard->cluster, &redundant);
        references.larger =
            run_on_reference_cluster(&reshaped, standard, fault_index, &larger, plan);
    }
    judge_standard_fault(row, references);
    reference_runs_close(&usual);
    reference_runs_close(&reshaped);
}

static void build_explain_command(struct standard *standard, uint32_t fault_index)
{
    struct standard_row *row = &standard->rows[fault_index];
    const char *program = standard->suite->program;
    append_raftsim_new_command(&row->command, program, standard->cluster,
                               &standard->faults[fault_index]);
    text_add(&row->command, " | ");
    text_shell(&row->command, program);
    text_add(&row->command, " explain - --seed %" PRIu64, row->seed);
    /* Drop the objectives that `raftsim new` suggests, because they could hide the harm. */
    if (!standard->cluster->objectives)
        text_add(&row->command, " --set objectives=null");
    text_add(&row->command, "%s", text_of(&standard->change_flags));
}

static void add_results_table_row(struct results_table *table, const struct standard_row *row)
{
    const struct results none = {0};
    const struct results *results =
        row->test_case && has_finished_all_runs(row->test_case) ? &row->test_case->results : &none;
    struct table_row *line = table_add(table, results, results_main_failover(results));
    if (!line->cause) /* without a failover, convergence would only show the cold start */
        memset(line->figures[QUANTITY_CONVERGENCE], 0, sizeof line->figures[QUANTITY_CONVERGENCE]);
    line->light = light_of(row->verdict > STANDARD_UNDECIDED, row->verdict != STANDARD_SURVIVED);
    text_add(&line->keys[0], "%s", row->name);
    text_add(&line->verdict, "%s", standard_verdict_name(row->verdict));
    text_add(&line->details, "%s", text_of(&row->reason));
    text_add(&line->command, "%s", text_of(&row->command));
}

void standard_faults_run(struct standard *standard, const struct suite_plan *plan)
{
    suite_run(standard->suite, plan);
    struct objective_answers *answers[CLUSTER_FAULTS_MAX];
    for (uint32_t i = 0; i < standard->suite->count; i++)
        answers[i] = &standard->suite->cases[i].objectives;
    pass_objectives_of_rare_events(answers, standard->suite->count);
    for (uint32_t i = 0; i < standard->count; i++) {
        struct standard_row *row = &standard->rows[i];
        if (row->test_case) {
            run_references_and_judge_fault(standard, i, plan);
            find_reason_for_verdict(row);
            build_explain_command(standard, i);
        }
        add_results_table_row(&standard->table, row);
    }
}

void standard_faults_close(struct standard *standard)
{
    for (uint32_t i = 0; i < standard->count; i++) {
        text_close(&standard->rows[i].scenario);
        text_close(&standard->rows[i].reason);
        text_close(&standard->rows[i].command);
    }
    free(standard->rows);
    free(standard->change_items);
    text_close(&standard->change_flags);
    table_close(&standard->table);
}
