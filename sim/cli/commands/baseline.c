#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/embedded.h"
#include "sim/base/file.h"
#include "sim/base/input.h"
#include "sim/base/interrupt.h"
#include "sim/base/object.h"
#include "sim/cli/command.h"
#include "sim/cli/delivery.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/find.h"
#include "sim/scenario/settings.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/settings_words.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/suite/files.h"

enum { FILES_MAX = 10000 };
#define INTERRUPTED "raftsim was interrupted before it finished all scenarios"

struct baseline_flags {
    struct seeds_flag seeds;
    struct settings_flag settings;
    const char *metric;
    double tolerance;
    uint64_t jobs, stall_ns;
    struct output_flags output;
};

#define AT(member) offsetof(struct baseline_flags, member)

static const struct flag flags[] = {
    {"seeds", "A..B",
     "the seeds to save (default: the scenario's sweep.seeds, or 1..1000). With check, run these "
     "seeds instead; there must be as many as were saved",
     take_seeds, .offset = AT(seeds)},
    FLAG_RUNS(AT(seeds)),
    {"tolerance", "SHARE", "with check, accept changes up to this percentage (default: 5%)",
     take_tolerance, .offset = AT(tolerance)},
    FLAG_STALL(AT(stall_ns)),
    {"metric", "NAME", "with save, add this metric to the baseline", take_metric,
     .offset = AT(metric)},
    FLAGS_SCENARIO(AT(settings)),
    FLAG_JOBS(AT(jobs)),
    {"format", "NAME", "text (the default), json, or csv with one row per scenario",
     take_sweep_format, .offset = AT(output.format)},
    FLAGS_OUTPUT(AT(output)),
    {0},
};

static const struct exit_row exits[] = {
    {0, "the baseline was saved, or the check passed"},
    {1, "an objective is missed, or the results are worse than the baseline"},
    EXIT_INPUT,
    EXIT_SAFETY,
    EXIT_LIVENESS,
    EXIT_DETERMINISM,
    EXIT_UNDECIDED("the simulator has changed since the baseline was saved, the results are mixed, "
                   "there are too few runs, or a changed setting affected no run"),
    {0},
};

/* The work on one file. */
struct job {
    const char *program, *file;
    const struct baseline_flags *given;
    struct scenario scenario;
    struct objective_answers objectives; /* of the saved runs */
    struct baseline_check check;
    bool is_judged;
    struct error error;
};

/* The results of all files. They are printed last, because the most serious one decides the first
 * line. A cell's `detail` has the lines below its verdict, and is NULL if its file was not used. */
struct baseline_output {
    const struct baseline_flags *given;
    bool saves;
    struct study_table table;
    cJSON *json;
    uint32_t judged; /* saving has a verdict only if an objective is not met */
    bool unwritten;  /* a baseline could not be written */
};

static void add_unused(struct baseline_output *output, const char *file, enum grade grade,
                       const char *why)
{
    enum judgement_word word = judgement_word_for(grade_status(grade), LIGHT_RED);
    TABLE_CELL(&output->table, str("%s", file), grade, judgement_of(word, why));
}

static void refuse_job(const struct job *job, enum grade grade, struct baseline_output *output)
{
    print_errors(&job->scenario, &job->error);
    add_unused(output, job->file, grade, job->error.text);
}

static void print_user_failures(const struct runs *runs)
{
    struct doc doc = doc_terminal();
    for (uint32_t side = 0; side < runs->side_count; side++)
        side_print_user_failure(&runs->sides[side], &doc);
    doc_write(&doc, stderr);
}

/* ---- save ---- */

/* A new baseline that checks less than the one it replaces makes the gate weaker. */
static void warn_if_weaker(const struct baseline *old, const struct baseline *now)
{
    const char *extra = baseline_extra_metric(old), *metric = baseline_extra_metric(now);
    struct doc doc = doc_terminal();
    DOC_SAY(&doc,
            IF(baseline_seeds(now) < baseline_seeds(old),
               "The old baseline had %s, and the new one has only %s.",
               str_counted(baseline_seeds(old), "seed"), str_count(baseline_seeds(now))),
            .label = "warning:", .indent = 9);
    DOC_SAY(&doc,
            IF(extra && (!metric || strcmp(metric, extra) != 0),
               "The old baseline checked an extra metric. To keep it, save again with --metric %s",
               str_shell(extra)),
            .label = "warning:", .indent = 9);
    doc_write(&doc, stderr);
}

/* Prints how the new file differs from `old`, with the risks that it accepts. Returns the same as
 * JSON, which is null unless both files can be read. */
static cJSON *report_replacement(const struct job *job, const struct stored_baseline *old,
                                 struct doc *doc)
{
    struct baseline now = {0};
    struct baseline_replacement replacement = {&old->file, .now = &now};
    if (old->has_scenario) {
        const struct strs risks =
            list_risks(baseline_risks(&old->file, &old->scenario, &job->scenario));
        replacement.edits =
            baseline_edits_between(&old->scenario, &job->scenario, &job->given->settings.settings);
        for (size_t i = 0; i < risks.count; i++)
            strs_add(&replacement.edits, risks.items[i]);
    }
    bool replaces =
        old->is_read && baseline_open(&now, baseline_path(job->file), &(struct error){0});
    if (replaces) {
        baseline_write_replacement(&replacement, doc);
        warn_if_weaker(&old->file, &now);
    }
    cJSON *json = replaces ? baseline_replacement_to_json(&replacement) : cJSON_CreateNull();
    baseline_close(&now);
    return json;
}

static void report_saved(const struct job *job, const struct runs *runs, const char *metric,
                         const struct stored_baseline *old, struct baseline_output *output)
{
    const char *path = baseline_path(job->file);
    enum verdict verdict = objectives_verdict(&job->objectives, VERDICT_PASS);
    struct doc lines = doc_terminal(), *doc = &lines;
    const struct harm_comparison harms = harms_compare(runs, 0, 0, 0);
    const char *seeds = str("%" PRIu64 "..%" PRIu64, runs->first, runs->last);
    cJSON *object = OBJECT(KEY("scenario", job->scenario.given_name), KEY("baseline", path),
                           KEY("seeds", seeds), KEY_IF(metric, "metric", metric));
    objectives_add_json(object, &job->objectives);
    enum light light = light_of(verdict == VERDICT_PASS, has_harm_after_change(&harms));
    notes_add_json(ADD_KEYS(object, KEYS_OF(baseline_harms_to_json(&harms, light))),
                   &job->scenario);
    doc_print(doc, "saved %s: seeds %s\n", str_escaped(path), seeds);
    objectives_write(&job->objectives, NULL, doc);
    notes_print(&job->scenario, NULL, doc);
    DOC_SAY(doc, IF(job->scenario.elector, "%s", scenario_title(&job->scenario)), .indent = 4);
    DOC_SAY(doc, settings_caveat(&job->scenario), .indent = 4);
    for (uint32_t place = 0; place < HARM_ROWS; place++) {
        uint32_t row = harms_row_by_seriousness(&harms, place);
        if (harms.rows[row].runs[1])
            doc_print(doc, "    harm    %s in %s of %s\n",
                      row == ROW_MISSED ? harm_row_title(row)
                                        : harm_title_with_split(row, harms.lost[1]),
                      str_count(harms.rows[row].runs[1]), str_counted(harms.seeds, "run"));
    }
    ADD_ITEM(output->json, ADD_KEYS(object, KEY("replaced", report_replacement(job, old, doc))));
    const char *reason = verdict == VERDICT_PASS
                             ? "the baseline was saved"
                             : objective_reason_text(deciding_objective(&job->objectives));
    output->judged += verdict != VERDICT_PASS;
    TABLE_CELL(&output->table, job->file, grade_of(verdict),
               judgement_of(judgement_word_for(verdict_status(verdict), LIGHT_GREEN),
                            str("%s: %s", job->scenario.name, reason)),
               .file = job->file, .detail = str_take(doc_text(doc)));
}

static void save(struct job *job, struct baseline_output *output)
{
    struct seeds_flag seeds = seed_range_of(&job->given->seeds, &job->scenario);
    if (!runs_can_hold(seeds.first, seeds.last, &job->error)) {
        refuse_job(job, GRADE_REFUSED, output);
        return;
    }
    struct baseline baseline = {.plan = job->scenario.digest};
    const char *path = baseline_path(job->file);
    struct stored_baseline old;
    stored_baseline_open(&old, path, &job->scenario);
    struct runs *runs = runs_new_of(&job->scenario, seeds.first, seeds.last);
    if (job->given->metric)
        runs_ask(runs, job->given->metric);
    objectives_warn_of_too_few_runs(&job->scenario, seeds.last - seeds.first + 1);
    runs->confirms_failures = true;
    runs_execute(runs, (uint32_t)job->given->jobs, "seeds");
    baseline_gates(runs->sides, &baseline);
    if (job->given->metric)
        baseline.gated[baseline.gated_count++] = copy_text(job->given->metric);
    baseline_ask_to_keep(&baseline, runs);
    bool too_close = !job->given->seeds.given && runs_objectives_need_seeds(runs, 0);
    struct runs *judged = runs, *more = NULL;
    if (too_close && !runs->lost && runs_verdict(runs, 0) == VERDICT_PASS) {
        judged = more = runs_new_as_test(&job->scenario);
        runs_decide_objectives(more, runs->jobs);
    }
    job->objectives = runs_objectives(judged, 0);
    bool failed = judged->lost || interrupt_signal() || runs_verdict(judged, 0) != VERDICT_PASS;
    const struct stability stability =
        failed ? (struct stability){0} : baseline_measure_stability(runs);
    baseline.stability = stability_to_json(&stability);
    if (failed) {
        refuse(&job->error, "%s: not saved: %s", path,
               judged->lost         ? "raftsim crashed on a seed"
               : interrupt_signal() ? "interrupted"
                                    : baseline_failed_runs_text(judged, 0));
        refuse_job(job, judged->lost ? GRADE_CRASHED : grade_of(runs_verdict(judged, 0)), output);
        print_user_failures(judged);
    } else if (stability_verdict(&stability) != VERDICT_PASS) {
        refuse(&job->error, "%s: not saved: %s", path, stability.failure.why);
        refuse_job(job, grade_of(stability_verdict(&stability)), output);
    } else if (!baseline_write(&baseline, path, runs, &job->error)) {
        refuse_job(job, GRADE_SKIPPED, output);
        output->unwritten = true;
    } else {
        report_saved(job, runs, baseline.gated[0], &old, output);
    }
    runs_free(more);
    runs_free(runs);
    stored_baseline_close(&old);
    baseline_close(&baseline);
}

/* ---- check ---- */

static void print_check(const struct job *job, struct strs edits, struct doc *doc)
{
    const struct baseline_check *check = &job->check;
    bool is_broken = check->verdict <= VERDICT_LIVENESS; /* whatever the baseline says */
    struct head head = {.judgement = baseline_judgement(check),
                        .ran = scenario_title(&job->scenario),
                        .faults_of = &job->scenario,
                        .changes = edits,
                        .indented = true};
    objective_rows_add(&head.objectives, &check->objectives, NULL);
    head_print_rows(&head, doc);
    if (check->runs->added)
        doc_print(doc, "    Added %s, as the baseline has too few to judge this change.\n",
                  str_counted(check->runs->added, "seed"));
    notes_print(&job->scenario, NULL, doc);
    DOC_SAY(doc, settings_caveat(&job->scenario), .indent = 4);
    if (baseline_is_outdated(check))
        DOC_SAY(doc, baseline_outdated_text(check), .indent = 4);
    else if (!is_broken)
        baseline_write_changes(check, &head.judgement, doc);
    baseline_write_warnings(check, doc);
    if (!is_broken && !objectives_find(&check->objectives, OBJECTIVE_MISSED) &&
        (check->verdict != VERDICT_PASS || check->change.rating == RATING_BETTER))
        doc_print(doc, "    %s  %s%s\n",
                  check->model_changed && check->why ? "save again" : "to accept",
                  settings_command(&job->given->settings.settings, job->program, "baseline save",
                                   job->file),
                  baseline_save_flags(check));
}

static void report_check(struct job *job, struct baseline_output *output)
{
    struct baseline_check *check = &job->check;
    baseline_check_retry_undecided(check);
    if (baseline_is_outdated(check) && !objectives_find(&check->objectives, OBJECTIVE_MISSED)) {
        fprintf(stderr, "%s\n", baseline_outdated_text(check));
        add_unused(output, job->file, GRADE_OUTDATED, baseline_outdated_text(check));
        return;
    }
    const struct judgement judgement = baseline_judgement(check);
    const struct strs edits = baseline_edits(&job->scenario, check->settings);
    struct doc lines = doc_terminal();
    if (job->given->output.format == SWEEP_JSON)
        ADD_ITEM(output->json, ADD_KEYS(baseline_check_to_json(check),
                                        KEY("judgement", tree_of_judgement(judgement))));
    print_check(job, edits, &lines);
    for (size_t i = 0; i < edits.count; i++)
        strs_add_once(&output->table.head.changes, edits.items[i]);
    output->judged++;
    TABLE_CELL(
        &output->table, job->file, grade_of(objectives_verdict(&check->objectives, check->verdict)),
        judgement_of(judgement.word, judgement.reason), .file = job->file,
        .changed = check->change.rating != RATING_SAME, .detail = str_take(doc_text(&lines)));
    if (check->verdict <= VERDICT_LIVENESS)
        print_user_failures(check->runs);
}

static void run_check(struct job *job, struct paths *exercised, struct baseline_output *output)
{
    const struct seeds_flag *fresh = &job->given->seeds;
    struct baseline_check *check = &job->check;
    *check = (struct baseline_check){.now = &job->scenario,
                                     .settings = &job->given->settings.settings,
                                     .is_fresh = fresh->given,
                                     .fresh_first = fresh->first,
                                     .fresh_last = fresh->last,
                                     .may_add_seeds = !fresh->given,
                                     .jobs = (uint32_t)job->given->jobs,
                                     .stall_ns = job->given->stall_ns,
                                     .exercised = exercised};
    if (!baseline_check_open(check, &job->error)) {
        refuse_job(job, GRADE_REFUSED, output);
        return;
    }
    runs_execute(check->runs, (uint32_t)job->given->jobs, "seeds");
    if (!check->runs->lost && !interrupt_signal()) {
        baseline_check_judge(check, job->given->tolerance);
        baseline_check_objectives(check);
    }
    job->is_judged = !check->runs->lost && !interrupt_signal();
    if (check->runs->lost) {
        refuse(&job->error, "%s: not checked: raftsim crashed on a seed", job->file);
        refuse_job(job, GRADE_CRASHED, output);
    }
}

/* ---- all files ---- */

static void begin_job(struct job *job, struct paths *exercised, struct baseline_output *output)
{
    if (!variant_read(&job->scenario, job->file, NULL, &job->given->settings.settings,
                      &job->error) ||
        !check_settings_file_not_empty(&job->scenario, &job->error)) {
        refuse_job(job, GRADE_REFUSED, output);
        return;
    }
    scenario_ignore_unknown_facts(&job->scenario);
    if (output->saves)
        save(job, output);
    else
        run_check(job, exercised, output);
}

static void end_job(struct job *job, struct baseline_output *output)
{
    if (job->is_judged)
        report_check(job, output);
    baseline_check_close(&job->check);
    scenario_close(&job->scenario);
}

/* A check with an unexercised setting is reported only after all others, which may exercise it. */
static void run_jobs(const char *program, const struct strs *files, struct baseline_output *output)
{
    struct job *jobs = allocate(files->count + 1, sizeof *jobs);
    struct paths exercised = {0};
    size_t begun = 0, ended = 0;
    while (begun < files->count && !interrupt_signal()) {
        jobs[begun] = (struct job){program, files->items[begun], .given = output->given};
        begin_job(&jobs[begun++], &exercised, output);
        if (!jobs[ended].check.change.unexercised.count)
            end_job(&jobs[ended++], output);
    }
    while (ended < begun)
        end_job(&jobs[ended++], output);
    table_add_doubt(&output->table, "interrupted", IF(interrupt_signal(), INTERRUPTED));
    paths_close(&exercised);
    free(jobs);
}

static struct judgement judge_all(const struct baseline_output *output)
{
    const struct cell *cell = table_deciding_cell(&output->table);
    if (interrupt_signal())
        return judgement_of(JUDGED_UNDECIDED, INTERRUPTED);
    if (!cell || !cell->detail || (output->unwritten && cell->grade == GRADE_PASSED))
        return judgement_of(JUDGED_FAIL,
                            "a scenario or baseline could not be used; see the error message");
    if (cell->judgement.word == JUDGED_PASS && output->judged > 1)
        return judgement_of(JUDGED_PASS,
                            str("none of %u scenarios is worse than its baseline", output->judged));
    return cell->judgement;
}

static void print_text(const void *of, struct doc *doc)
{
    const struct baseline_output *output = of;
    if (output->judged && (output->saves || output->table.count > 1)) {
        head_print(&(struct head){.judgement = output->table.head.judgement}, doc);
        doc_print(doc, "\n");
    }
    for (size_t i = 0; i < output->table.count; i++) {
        const struct cell *cell = &output->table.cells[i];
        if (cell->detail && !output->saves)
            head_print(&(struct head){cell->judgement, .indented = true}, doc);
        doc_print(doc, "%s", cell->detail ? cell->detail : "");
    }
}

static cJSON *results_to_json(const void *of)
{
    const struct baseline_output *output = of;
    return OBJECT(
        KEY("schema", "raftsim-baseline/1"),
        KEY_IF(output->judged, "judgement", tree_of_judgement(output->table.head.judgement)),
        KEY_IF(!output->saves, "tolerance", output->given->tolerance),
        KEY(output->saves ? "saved" : "checks", cJSON_Duplicate(output->json, true)));
}

static void print_csv(const void *output, FILE *out)
{
    table_write_cells_csv(&((const struct baseline_output *)output)->table, out);
}

static bool can_have_baseline(const struct suite_files *found, bool saves, struct error *error)
{
    if (input_is_stream(found->path))
        return refuse(error, "a baseline is kept beside its scenario's file, and a pipe or "
                             "standard input has none: save the scenario as a file");
    if (embedded_text(found->scenarios.items[0]))
        return refuse(error,
                      "a baseline is kept beside its scenario's file, and %.200s is built into "
                      "raftsim: write a file with `raftsim new`",
                      found->operand);
    return !saves || !found->by_name || !scenario_is_shipped(found->path) ||
           refuse(error, "%.300s is part of raftsim; copy it, and save a baseline for the copy",
                  found->path);
}

/* In a folder, a check takes only the scenarios that have a baseline. */
static bool add_scenarios(struct strs *files, const struct suite_files *found, bool saves,
                          struct error *error)
{
    size_t skipped = 0;
    for (size_t i = 0; i < found->scenarios.count; i++)
        if (saves || !found->is_folder || baseline_exists(found->scenarios.items[i]))
            strs_add(files, str("%s", found->scenarios.items[i]));
        else
            skipped++;
    if (skipped == found->scenarios.count && found->orphans.count == 0)
        return refuse(error,
                      "%.300s: no baseline in this folder; create one with raftsim baseline save",
                      found->path);
    if (skipped > 0)
        print_diagnostic("%.300s: skipped %s without a baseline", found->path,
                         str_counted(skipped, "scenario"));
    return true;
}

/* A check of a folder must cover all its baselines. `warned` holds the orphans that were named. */
static void add_files(struct strs *files, struct suite_files found, struct strs *warned,
                      struct baseline_output *output)
{
    bool saves = output->saves;
    struct doc warnings = doc_terminal();
    struct error error;
    bool ok = suite_files_open(&found, &error) && can_have_baseline(&found, saves, &error) &&
              add_scenarios(files, &found, saves, &error);
    if (!ok)
        fprintf(stderr, "%s\n", error.text);
    else if (found.by_name)
        print_diagnostic("note: used %.400s", found.path);
    for (size_t i = 0; ok && i < found.orphans.count; i++)
        if (!strs_contain(*warned, found.orphans.items[i])) {
            strs_add(warned, str("%s", found.orphans.items[i]));
            DOC_SAY(&warnings, suite_orphan_advice(found.orphans.items[i]));
        }
    doc_write(&warnings, stderr);
    if (!ok || (!saves && found.is_folder && found.orphans.count))
        add_unused(output, found.operand, GRADE_REFUSED,
                   ok ? "a baseline in this folder has no scenario" : error.text);
    suite_files_close(&found);
}

/* Finds out before any run whether the scenario's baseline can be saved. */
static void check_destination(const char *scenario, struct baseline_output *output)
{
    const char *path = baseline_path(scenario);
    struct file_out probe = {0};
    struct error error;
    struct stat old;
    bool is_other = stat(path, &old) == 0 && !S_ISDIR(old.st_mode) &&
                    (!S_ISREG(old.st_mode) || (old.st_size > 0 && !baseline_file_exists(path)));
    bool may_replace =
        baseline_check_not_pointer(path, &error) &&
        (!is_other || refuse(&error, "%.300s is not a baseline; move or delete it first", path));
    output->unwritten = may_replace && !file_out_open(&probe, path, &error);
    if (!may_replace || output->unwritten) {
        fprintf(stderr, "%s\n", error.text);
        add_unused(output, scenario, may_replace ? GRADE_SKIPPED : GRADE_REFUSED, error.text);
    }
    file_out_drop(&probe);
}

static int command(int argc, char **argv)
{
    struct baseline_flags given = {.tolerance = BASELINE_TOLERANCE,
                                   .stall_ns = USUAL_PAUSE_NS,
                                   .output.folder.command = "baseline"};
    struct strs files = {0}, warned = {0};
    int operands;
    enum flags_end end = flags_read(&command_baseline, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    bool saves = strcmp(argv[operands], "save") == 0;
    if (!saves && strcmp(argv[operands], "check") != 0) {
        print_diagnostic("raftsim baseline: expected save or check, got '%.60s'", argv[operands]);
        return STATUS_USAGE;
    }
    struct outputs delivery = {.given = &given.output};
    int status = delivery_open(&delivery);
    if (status != STATUS_HELD)
        return status;
    struct baseline_output output = {&given, saves,
                                     .table = {str("baseline %s", argv[operands]),
                                               .head.changes_title = "Changed since the baseline",
                                               .class = "baseline",
                                               .changes = &given.settings.settings},
                                     cJSON_CreateArray()};
    for (int i = operands + 1; i < argc; i++)
        add_files(&files,
                  (struct suite_files){.operand = argv[i], .settings = &given.settings.settings},
                  &warned, &output);
    for (size_t i = 0; saves && !output.table.count && i < files.count; i++)
        check_destination(files.items[i], &output);
    if (!saves || !output.table.count) /* one refused file keeps all from being saved */
        run_jobs(argv[0], &files, &output);
    output.table.head.judgement = judge_all(&output);
    const struct result_forms forms = {&output, .text = print_text, .json = results_to_json,
                                       .csv = print_csv};
    status = deliver_table(&delivery, &forms, output.table);
    cJSON_Delete(output.json);
    return status_with_files(status, !output.unwritten);
}

const struct command command_baseline = {
    .name = "baseline",
    .summary = "fail when a change causes new problems or slower elections",
    .operands = "save|check FILE|DIR...",
    .help = "`save` records the election times and problems (harms) of each seed in a small file "
            "next to the scenario, and prints how it differs from the file that it replaces. "
            "`check` runs the same seeds again. It fails if significantly "
            "more runs have a problem or miss an expectation. It also fails if waits, outages or "
            "elections got significantly longer, by more than the tolerance.",
    .exits = exits,
    .examples = {"raftsim baseline save mine.json --runs 200",
                 "raftsim baseline check mine.json --tolerance 10%"},
    .main_flags = {"runs", "tolerance", "metric", "set", "settings", "objective", "format"},
    .flags = flags,
    .least = 2,
    .most = FILES_MAX,
    .run = command,
};
