/* Generates the scenario of each standard fault, and runs it. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/stopwatch.h"
#include "sim/scenario/behaviour.h"
#include "sim/scenario/own_names.h"
#include "sim/scenario/settings.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/study/standard/parts.h"

/* ---- a scenario for each fault ---- */

/* Refuses a --set of a key that would make the printed cluster description or the verdicts
 * wrong. */
static bool check_setting_allowed(const char *item, struct error *error)
{
    static const char *const fixed[] = {"cluster.nodes",
                                        "cluster.controllers",
                                        "cluster.voters",
                                        "cluster.learners",
                                        "cluster.never_lead",
                                        "cluster.arbiters",
                                        "cluster.delayed",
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
        "replication.factor=", "default.replication.factor=", "min.insync.replicas=",
        "offsets.topic.replication.factor="};
    for (size_t i = 0; i < countof(of_topics); i++)
        if (starts_with(item, of_topics[i]))
            return refuse(error,
                          "cannot change \"%.*s\"" TERMINAL_HINT(
                              " with --preset") "; use --replicas, --min-isr or --settings",
                          (int)strlen(of_topics[i]) - 1, of_topics[i]);
    for (size_t i = 0; i < countof(fixed); i++)
        if (setting_affects(item, fixed[i]))
            return refuse(error,
                          "cannot change \"%s\"" TERMINAL_HINT(
                              " with --preset; `raftsim new` writes a scenario that you can edit"),
                          fixed[i]);
    return true;
}

/* Returns true for a --set of the preset that the cluster's description already includes. */
static bool overrides_image(const struct cluster_spec *cluster, const char *item)
{
    return cluster->file && setting_has_key(item, "cluster.raft.preset") &&
           preset_find(strchr(item, '=') + 1) == cluster->preset;
}

/* Stores the command line's overrides, such as --set and --objective, in standard->changes. Skips
 * --strict and the settings file, because the generated scenarios already include both. */
static bool collect_setting_overrides(struct standard *standard, struct error *error)
{
    const struct settings *all = standard->request.settings;
    if (settings_elector(all) && !standard->cluster->brokers)
        return refuse(error, "--elector needs a cluster with partitions; use %s",
                      standard->cluster->preset->elector ? "--brokers" : "--preset kraft");
    standard->strict = settings_are_strict(all);
    struct strs kept = {0};
    /* The standard faults test a deployment, so the user's code runs over its network too. */
    if (settings_load_code(all) && starter_uses_tcp(standard->cluster))
        strs_add(&kept, "network.transport=tcp");
    for (uint32_t i = 0; i < all->count; i++) {
        const char *item = all->items[i];
        if (starts_with(item, SETTING_DEPLOYED) || strcmp(item, SETTING_STRICT) == 0)
            continue;
        strs_add(&kept, item);
        if (starts_with(item, SETTING_OBJECTIVE) || setting_loads_code(item))
            continue;
        bool accepts_bug = setting_affects(item, "accept") && settings_load_code(all);
        if (changes_size_by_own_name(standard->cluster->preset->name, item))
            return check_setting_allowed("cluster.nodes", error);
        if (!accepts_bug && !overrides_image(standard->cluster, item) &&
            !check_setting_allowed(item, error))
            return false;
        const char *flag = settings_flags(&(struct settings){1, &item});
        strs_add(&standard->change_flags, flag + strspn(flag, " "));
    }
    standard->changes = (struct settings){(uint32_t)kept.count, kept.items};
    return true;
}

bool read_fault_scenario(struct scenario *scenario, const struct cluster_spec *cluster,
                         const struct cluster_fault *fault, const struct settings *changes)
{
    struct text text = {0};
    struct error ignored;
    *scenario = (struct scenario){0};
    bool read = write_fault_scenario(&text, cluster, fault, SCENARIO_TO_TEST, &ignored) &&
                variant_read(scenario, fault->name, text_of(&text), changes, &ignored);
    text_close(&text);
    return read;
}

/* Returns why the preset cannot tell what this fault does, or NULL. No system works without a
 * quorum, so that is always judged. Unknown durability only leaves the fate of the data open. */
static const char *why_outcome_is_unknown(const struct standard_row *row)
{
    for (enum behaviour one = 0; one < BEHAVIOURS && !row->fault.loses_quorum; one++)
        if (one != BEHAVIOUR_DURABILITY && scenario_depends_on(&row->scenario, one) &&
            scenario_why_unknown(&row->scenario, one))
            return scenario_why_unknown(&row->scenario, one);
    return NULL;
}

/* Gives the row the overrides that apply to it. The faults are meant for a running cluster, so the
 * user's startup time applies only to restarts: it could outlast the warm-up. */
static void choose_overrides(const struct standard *standard, struct standard_row *row)
{
    struct strs kept = {0};
    for (uint32_t i = 0; i < standard->changes.count && !kept.count; i++)
        if (setting_affects(standard->changes.items[i], "cluster.startup"))
            strs_add(&kept, "cluster.warm_start=true");
    for (uint32_t i = 0; i < standard->changes.count; i++) {
        const char *item = standard->changes.items[i];
        bool is_objective = setting_is_objective(item) || starts_with(item, OBJECTIVES_KEY);
        if ((!is_objective || fault_takes_objective(&row->fault, item)) &&
            !(starts_with(item, "clients[1]") && row->fault.lacks_consumer))
            strs_add(&kept, item);
    }
    row->changes = (struct settings){(uint32_t)kept.count, kept.items};
}

/* Succeeds also if the cluster or the user's code lacks what only this fault needs. What the first
 * row needs, all rows do. */
static bool read_row_scenario(const struct standard *standard, struct standard_row *row,
                              struct error *error)
{
    if (!write_fault_scenario(&row->text, standard->cluster, &row->fault, SCENARIO_TO_TEST,
                              error)) {
        row->fault.why_not = str("%s", error->text);
        return row > standard->rows;
    }
    if (variant_read(&row->scenario, row->fault.name, text_of(&row->text), &row->changes, error)) {
        row->scenario.preset_alias = standard->cluster->alias; /* the text has the full name */
        return true;
    }
    const char *lacked = row->scenario.unsupported;
    return *lacked && (row > standard->rows || refuse(error, "%s", lacked));
}

static void set_cause_of_no_test(struct standard_row *row, const char *cause)
{
    row->cause = cause;
    row->reason = cause ? cause : "";
    row->command = "";
    row->verdict = cause ? STANDARD_NOT_TESTED : STANDARD_UNDECIDED;
}

void select_standard_row(struct standard_row *row)
{
    const char *lacked = row->scenario.unsupported;
    row->skipped = false;
    set_cause_of_no_test(row, *lacked ? lacked : why_outcome_is_unknown(row));
}

static bool open_row(const struct standard *standard, struct standard_row *row, struct error *error)
{
    const struct cluster_fault *fault = &row->fault;
    choose_overrides(standard, row);
    if (!fault->why_not && !read_row_scenario(standard, row, error))
        return false;
    row->cause = fault->why_not;
    if (!row->cause) {
        row->cause = selection_why_skipped(standard->request.selection, fault->name, fault->name);
        row->skipped = row->cause != NULL;
    }
    if (row->cause)
        set_cause_of_no_test(row, row->cause);
    else
        select_standard_row(row);
    return true;
}

bool standard_faults_open(struct standard *standard, const struct cluster_spec *cluster,
                          const struct standard_request *request, struct error *error)
{
    struct cluster_fault faults[CLUSTER_FAULTS_MAX];
    size_t count = request->of_design ? list_design_faults(cluster, faults)
                                      : list_standard_faults(cluster, faults);
    must(!faults[0].why_not); /* the first row's scenario stands for the cluster */
    *standard = (struct standard){cluster, *request, allocate(count, sizeof *standard->rows),
                                  .table = {.keys = {"fault"},
                                            .key_count = 1,
                                            .extras = {"new_terms", "failed_share.max",
                                                       "until_repaired", "recovery.max_ms"}}};
    standard->end = standard->rows + count;
    bool ok = collect_setting_overrides(standard, error);
    standard->doubt =
        find_cluster_doubt(cluster, standard->strict || request->needs_sizes, request->is_gate);
    for (size_t i = 0; ok && i < count; i++) {
        standard->rows[i].fault = faults[i];
        ok = open_row(standard, &standard->rows[i], error);
    }
    /* Stability alone gives no verdict on a cluster, so the first fault runs with it. */
    if (ok && request->selection->only.count && stability_request_of(standard).figures &&
        !count_tested_faults(standard))
        select_standard_row(standard->rows);
    const char *idle = ok ? idle_leader_warning(&standard->rows->scenario) : "";
    if (*idle)
        standard->doubt = (struct cluster_doubt){
            SENTENCES(standard->doubt.reason, "The test's client never stops writing, but", idle),
            .forbids_pass = true};
    if (ok && settings_elector(request->settings) && !standard->rows->scenario.elector->epochs &&
        cluster->preset->elector && elector_find(cluster->preset->elector)->epochs)
        return refuse(error, "Kafka's standard faults need an elector with broker sessions; test "
                             "this one without --preset");
    return ok;
}

bool standard_faults_check_selection(const struct standard *standard, struct error *error)
{
    const struct selection *selection = standard->request.selection;
    const struct standard_row *wanted = standard->rows;
    struct paths names = {0};
    bool judges_objectives = false;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        paths_add(&names, row->fault.name);
        judges_objectives |= is_tested(row) && row->scenario.objectives.count ==
                                                   standard->rows->scenario.objectives.count;
        if (!selection_why_skipped(selection, row->fault.name, row->fault.name))
            wanted = row;
    }
    add_names_of_variants(standard->cluster, &names);
    paths_add(&names, STABILITY_NAME);
    bool known = selection_check(selection, &names, "fault", error);
    paths_close(&names);
    if (known && !count_tested_faults(standard) && selection->only.count &&
        standard->request.runs == 1 &&
        !selection_why_skipped(selection, STABILITY_NAME, STABILITY_NAME))
        return refuse(error, "--only " STABILITY_NAME " needs at least 2 runs, and no --quick");
    if (known && !count_tested_faults(standard))
        return refuse(error, "no fault is left to test (%s: %s)", wanted->fault.name,
                      wanted->cause);
    return known &&
           (judges_objectives || refuse(error, "--objective applies to none of the chosen faults, "
                                               "because they exceed the cluster's redundancy"));
}

/* ---- running the faults ---- */

struct seeds_request seeds_for_row(const struct standard *standard, const struct standard_row *row)
{
    const struct standard_request *request = &standard->request;
    if (request->runs)
        return (struct seeds_request){request->first_seed, request->runs, request->jobs, true,
                                      request->shared};
    return (struct seeds_request){1, objectives_default_runs(&row->scenario, row->fault.seeds),
                                  request->jobs, false, request->shared};
}

/* Returns the --set that gives the starter of `raftsim new` the row's verdict, or "" if it needs
 * none. The starter must expect the harms of a weakness, and no harm of a failure. */
static const char *expected_harms_flag(const struct cluster_spec *cluster,
                                       const struct standard_row *row)
{
    uint32_t harms = harms_of_cluster(&row->outcome);
    uint32_t listed = harms_expected_in_scenario(cluster, &row->fault, SCENARIO_TO_EDIT);
    uint32_t allowed = harms & harms_allowed_by(listed), wanted = listed;
    if (row->verdict == STANDARD_WEAKNESS)
        wanted |= harms & ~allowed;
    else if (allowed)
        wanted = harms_expected_in_scenario(cluster, &row->fault, SCENARIO_TO_TEST);
    const char *setting = str("expected_harms=%s", harms_as_json_list(wanted));
    return wanted == listed ? "" : settings_flags(&(struct settings){1, &setting});
}

const char *explain_pipeline(const struct standard *standard, const struct standard_row *row,
                             uint64_t seed)
{
    const char *program = standard->request.program;
    /* Drop the objectives that `raftsim new` suggests, because they could hide the harm. */
    struct strs flags = STRS(IF(!standard->cluster->objectives, " --set " OBJECTIVES_KEY "=null"),
                             expected_harms_flag(standard->cluster, row));
    for (uint32_t i = 0; i < row->changes.count; i++)
        if (!starts_with(row->changes.items[i], SETTING_OBJECTIVE))
            strs_add(&flags, settings_flags(&(struct settings){1, &row->changes.items[i]}));
    return str("%s | %s explain - --seed %" PRIu64 "%s",
               raftsim_new_command(program, standard->cluster, &row->fault), str_shell(program),
               seed, strs_join(flags, ""));
}

static void add_results_table_row(struct results_table *table, const struct standard_row *row)
{
    const struct results *results = &row->outcome.sweep.results;
    struct table_row *line = table_add(table, results, results_main_failover(results));
    if (!line->cause) /* without a failover, convergence would only show the cold start */
        memset(line->figures[QUANTITY_CONVERGENCE], 0, sizeof line->figures[QUANTITY_CONVERGENCE]);
    line->light = light_of(row->verdict > STANDARD_UNDECIDED, !is_plain_pass(row));
    const struct result_time failed = row->outcome.failed_shares.longest,
                             recovery = row->outcome.recoveries.longest;
    const struct value extras[] = {row->outcome.new_terms,
                                   {failed.known, failed.ms},
                                   {is_tested(row), waited_for_repair(&row->outcome)},
                                   {recovery.known, recovery.ms}};
    memcpy(line->extras, extras, sizeof extras);
    text_add(&line->keys[0], "%s", row->fault.name);
    text_add(&line->verdict, "%s", standard_verdict_name(row->verdict));
    text_add(&line->details, "%s", row->reason);
    text_add(&line->command, "%s", row->command);
}

/* Judges the rows before `end` that are not in the table yet, and adds them to it. */
static void judge_rows_before(struct standard *standard, const struct standard_row *end,
                              row_listener *on_row)
{
    review_objectives(standard);
    for (struct standard_row *row = standard->rows + standard->table.count; row < end; row++) {
        if (is_tested(row)) {
            row->verdict = judge_standard_fault(standard, row);
            find_reason_for_verdict(standard->cluster, row);
            row->command = explain_pipeline(standard, row, row->seed);
        }
        add_results_table_row(&standard->table, row);
        if (on_row)
            on_row(standard, row);
    }
}

void standard_faults_judge(struct standard *standard)
{
    judge_rows_before(standard, standard->end, NULL);
}

void standard_faults_run(struct standard *standard, row_listener *on_row)
{
    if (standard->request.runs)
        objectives_warn_of_too_few_runs(&standard->rows->scenario, standard->request.runs);
    for (struct standard_row *row = standard->rows; row < standard->end; row++) {
        if (!is_tested(row))
            continue;
        uint64_t began_ns = wall_ns();
        row->outcome = run_fault_scenario(&row->scenario, seeds_for_row(standard, row));
        row->work_ns = wall_ns() - began_ns;
        /* Whether a row meets an objective can depend on later rows. */
        if (on_row && !standard->rows->scenario.objectives.count)
            judge_rows_before(standard, row + 1, on_row);
    }
    const struct stability_request request = stability_request_of(standard);
    standard->stability = stability_measure(&standard->rows->scenario, &request);
    judge_rows_before(standard, standard->end, on_row);
    standard->untested = find_settings_without_row(standard);
}

void standard_faults_close(struct standard *standard)
{
    for (struct standard_row *row = standard->rows; row != standard->end; row++) {
        scenario_close(&row->scenario);
        text_close(&row->text);
    }
    free(standard->rows);
    table_close(&standard->table);
    differences_close(&standard->untested);
}
