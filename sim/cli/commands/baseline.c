#include <inttypes.h>
#include <math.h>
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
#include "sim/cli/shared_flags.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/find.h"
#include "sim/scenario/folder.h"
#include "sim/scenario/settings.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/terminal/page.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/suite/cases.h"
#include "sim/study/suite/files.h"

enum { FILES_MAX = 10000 };

struct baseline_flags {
    struct seeds_flag seeds;
    struct settings_flag settings;
    const char *metric;
    double tolerance;
    uint64_t jobs;
    bool json;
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
    {"metric", "NAME", "with save, add this metric to the baseline", take_metric,
     .offset = AT(metric)},
    FLAGS_SCENARIO(AT(settings)),
    FLAG_JOBS(AT(jobs)),
    FLAG_JSON(AT(json)),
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
    struct baseline_replacement replacement;
    struct baseline_check check;
    bool is_judged;
    struct error error;
};

/* The results of all files. They are printed last, because the most serious one decides the first
 * line. */
struct baseline_output {
    cJSON *json;
    struct doc doc;
    /* The most serious judgement. Its reason outlives the string scope of its file. */
    enum judgement_word word;
    struct text reason;
    int status;
    uint32_t judged;
    bool has_outdated; /* some baseline must be saved again; any failure is more serious */
};

/* The order of `raftsim test`; and a signal ends all. */
static int more_serious(int one, int other)
{
    if (one >= STATUS_SIGNAL || other >= STATUS_SIGNAL)
        return one > other ? one : other;
    for (enum suite_kind kind = 0; suite_kind_fails(kind); kind++)
        if (one == suite_kind_status(kind) || other == suite_kind_status(kind))
            return suite_kind_status(kind);
    return one != STATUS_HELD ? one : other;
}

static void keep_if_most_serious(struct baseline_output *output, struct judgement judgement,
                                 int status)
{
    if (output->judged++ == 0 || more_serious(output->status, status) != output->status ||
        (output->word == JUDGED_PASS && judgement.word == JUDGED_WARN)) {
        output->word = judgement.word;
        output->status = status;
        text_clear(&output->reason);
        text_add(&output->reason, "%s", judgement.reason);
    }
}

/* The exit status of runs that were not completed, or HELD. */
static int status_of(const struct runs *runs)
{
    return status_unless_interrupted(runs->lost ? STATUS_OWN_FAULT : STATUS_HELD);
}

/* Runs that fail by themselves, whatever the baseline says. */
static bool is_broken(enum verdict verdict)
{
    return verdict <= VERDICT_LIVENESS;
}

static int refused(const struct job *job, int status)
{
    print_errors(&job->scenario, &job->error);
    return status;
}

static void print_user_failures(const struct runs *runs)
{
    struct doc doc = doc_terminal();
    for (uint32_t side = 0; side < runs->side_count; side++)
        side_print_user_failure(&runs->sides[side], &doc);
    doc_write(&doc, stderr);
}

static void print_remarks(const struct job *job, const struct objective_answers *answers,
                          struct doc *doc)
{
    objectives_write(answers, NULL, doc);
    notes_print(&job->scenario, NULL, doc);
    DOC_SAY(doc, IF(job->scenario.elector, "%s", scenario_title(&job->scenario)), .indent = 4);
    DOC_SAY(doc, settings_caveat(&job->scenario), .indent = 4);
}

/* ---- save ---- */

static void print_saved(const struct job *job, const struct runs *runs, const char *path,
                        const char *metric, struct baseline_output *output)
{
    const struct harm_comparison harms = harms_compare(runs, 0, 0, 0);
    const char *seeds = str("%" PRIu64 "..%" PRIu64, runs->first, runs->last);
    if (job->given->json) {
        cJSON *object = OBJECT(KEY("scenario", job->scenario.given_name), KEY("baseline", path),
                               KEY("seeds", seeds), KEY_IF(metric, "metric", metric));
        objectives_add_json(object, &job->objectives);
        baseline_add_harms(object, &harms,
                           objectives_verdict(&job->objectives, VERDICT_PASS) == VERDICT_PASS);
        notes_add_json(object, &job->scenario);
        ADD_KEYS(object, KEY("replaced", baseline_replacement_to_json(&job->replacement)));
        cJSON_AddItemToArray(output->json, object);
    } else {
        struct doc *doc = &output->doc;
        doc_print(doc, "saved %s: seeds %s\n", str_escaped(path), seeds);
        print_remarks(job, &job->objectives, doc);
        for (uint32_t place = 0; place < HARM_ROWS; place++) {
            uint32_t row = harms_row_by_seriousness(&harms, place);
            if (harms.rows[row].runs[1])
                doc_print(doc, "    harm    %s in %s of %s\n",
                          row == ROW_MISSED ? harm_row_title(row)
                                            : harm_title_with_split(row, harms.lost[1]),
                          str_count(harms.rows[row].runs[1]), str_counted(harms.seeds, "run"));
        }
        baseline_write_replacement(&job->replacement, doc);
    }
}

/* A new baseline that checks less than the one it replaces makes the gate weaker. */
static void warn_if_weaker(const struct job *job, const struct baseline *old, uint64_t seeds)
{
    const char *extra = baseline_extra_metric(old), *metric = job->given->metric;
    uint64_t old_seeds = old->last - old->first + 1;
    struct doc doc = doc_terminal();
    if (seeds < old_seeds)
        DOC_SAY(&doc,
                str("The old baseline had %s, and the new one has only %s.",
                    str_counted(old_seeds, "seed"), str_count(seeds)),
                .label = "warning:", .indent = 9);
    if (extra && (!metric || strcmp(metric, extra) != 0))
        DOC_SAY(
            &doc,
            str("The old baseline checked an extra metric. To keep it, save again with --metric %s",
                str_shell(extra)),
            .label = "warning:", .indent = 9);
    doc_write(&doc, stderr);
}

static void print_not_saved(struct job *job, const struct runs *runs, const char *path)
{
    const char *why = status_of(runs) == STATUS_HELD ? baseline_failed_runs_text(runs, 0)
                      : runs->lost                   ? "raftsim crashed on a seed"
                                                     : "interrupted";
    refuse(&job->error, "%s: not saved: %s", path, why);
    print_errors(&job->scenario, &job->error);
    print_user_failures(runs);
}

/* Saving has a verdict only if an objective is not met. Returns the exit status. */
static int judge_saved(const struct job *job, struct baseline_output *output)
{
    int status = verdict_status(objectives_verdict(&job->objectives, VERDICT_PASS));
    if (status != STATUS_HELD) {
        const char *reason = str("%s: %s", job->scenario.name,
                                 objective_reason_text(deciding_objective(&job->objectives)));
        keep_if_most_serious(output, judgement_of(judgement_word_for(status, LIGHT_RED), reason),
                             status);
    }
    return status;
}

static int save(struct job *job, struct baseline_output *output)
{
    struct seeds_flag seeds = seed_range_of(&job->given->seeds, &job->scenario);
    if (!runs_can_hold(seeds.first, seeds.last, &job->error))
        return refused(job, STATUS_USAGE);
    struct baseline baseline = {.plan = job->scenario.digest};
    const char *path = baseline_path(job->file);
    struct baseline old;
    struct error ignored;
    bool replaces = baseline_open(&old, path, &ignored);
    job->replacement.edits = baseline_edits(&job->scenario, &job->given->settings.settings);
    const struct strs risks = baseline_risks_to_accept(&job->scenario);
    for (size_t i = 0; i < risks.count; i++)
        strs_add(&job->replacement.edits, risks.items[i]);
    job->replacement.old = baseline_summarise(path);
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
    int status = status_of(judged);
    if (status == STATUS_HELD)
        status = verdict_status(runs_verdict(judged, 0));
    if (status != STATUS_HELD) {
        print_not_saved(job, judged, path);
    } else if (!baseline_write(&baseline, path, runs, &job->error)) {
        status = refused(job, STATUS_OUTPUT);
    } else {
        job->replacement.now = baseline_summarise(path);
        print_saved(job, runs, path, baseline.gated[0], output);
        status = judge_saved(job, output);
        if (replaces)
            warn_if_weaker(job, &old, runs->done);
    }
    runs_free(more);
    runs_free(runs);
    baseline_close(&old);
    baseline_close(&baseline);
    return status;
}

/* ---- check ---- */

static void print_check(const struct job *job, const struct baseline_check *check, struct doc *doc)
{
    struct head head = {.judgement = baseline_judgement(check),
                        .ran = scenario_title(&job->scenario),
                        .faults_of = &job->scenario,
                        .changes = baseline_edits(&job->scenario, check->settings),
                        .indented = true};
    objective_rows_add(&head.objectives, &check->objectives, NULL);
    head_print(&head, doc);
    if (check->runs->added)
        doc_print(doc, "    Added %s, as the baseline has too few to judge this change.\n",
                  str_counted(check->runs->added, "seed"));
    notes_print(&job->scenario, NULL, doc);
    DOC_SAY(doc, settings_caveat(&job->scenario), .indent = 4);
    DOC_SAY(doc, baseline_veto_text(check), .indent = 4);
    DOC_SAY(doc, baseline_unguarded_text(check), .indent = 4);
    if (baseline_is_outdated(check))
        DOC_SAY(doc, baseline_outdated_text(check), .indent = 4);
    else if (!is_broken(check->verdict))
        baseline_write_changes(check, &head.judgement, doc);
    DOC_SAY(doc, text_of(&check->upgrade), .indent = 4);
    if (!is_broken(check->verdict) && !objectives_find(&check->objectives, OBJECTIVE_MISSED) &&
        (check->verdict != VERDICT_PASS || check->change.rating == RATING_BETTER))
        doc_print(doc, "    %s  %s%s\n",
                  check->model_changed && check->why ? "save again" : "to accept",
                  settings_command(&job->given->settings.settings, job->program, "baseline save",
                                   job->file),
                  baseline_save_flags(check));
}

static int report_check(struct job *job, struct baseline_output *output)
{
    struct baseline_check *check = &job->check;
    baseline_check_retry_undecided(check);
    if (baseline_is_outdated(check) && !objectives_find(&check->objectives, OBJECTIVE_MISSED)) {
        fprintf(stderr, "%s\n", baseline_outdated_text(check));
        output->has_outdated = true;
        return STATUS_HELD;
    }
    struct judgement judgement = baseline_judgement(check);
    if (job->given->json) {
        ADD_ITEM(output->json, ADD_KEYS(baseline_check_to_json(check),
                                        KEY("judgement", tree_of_judgement(judgement))));
    } else {
        print_check(job, check, &output->doc);
    }
    int status = verdict_status(objectives_verdict(&check->objectives, check->verdict));
    keep_if_most_serious(output, judgement, status);
    if (is_broken(check->verdict))
        print_user_failures(check->runs);
    return status;
}

static int run_check(struct job *job, struct paths *exercised)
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
                                     .exercised = exercised};
    if (!baseline_check_open(check, &job->error))
        return refused(job, STATUS_USAGE);
    runs_execute(check->runs, (uint32_t)job->given->jobs, "seeds");
    if (status_of(check->runs) == STATUS_HELD) {
        baseline_check_judge(check, job->given->tolerance);
        baseline_check_objectives(check);
    }
    int status = status_of(check->runs);
    if (check->runs->lost)
        refuse(&job->error, "%s: not checked: raftsim crashed on a seed", job->file);
    if (status != STATUS_HELD)
        return check->runs->lost ? refused(job, status) : status;
    job->is_judged = true;
    return status;
}

/* ---- all files ---- */

static int begin_job(struct job *job, bool saves, struct paths *exercised,
                     struct baseline_output *output)
{
    if (!variant_read(&job->scenario, job->file, NULL, &job->given->settings.settings,
                      &job->error) ||
        !check_settings_file_not_empty(&job->scenario, &job->error))
        return refused(job, STATUS_USAGE);
    scenario_ignore_unknown_facts(&job->scenario);
    return saves ? save(job, output) : run_check(job, exercised);
}

static int end_job(struct job *job, struct baseline_output *output)
{
    int status = job->is_judged ? report_check(job, output) : STATUS_HELD;
    baseline_check_close(&job->check);
    scenario_close(&job->scenario);
    return status;
}

/* A check with an unexercised setting is reported only after all others, which may exercise it. */
static int run_jobs(const char *program, const struct paths *files,
                    const struct baseline_flags *given, bool saves, struct baseline_output *output)
{
    struct job *jobs = allocate(files->count + 1, sizeof *jobs);
    struct paths exercised = {0};
    size_t begun = 0, ended = 0;
    int status = STATUS_HELD;
    struct str_scope scope = str_scope_begin();
    while (begun < files->count && status < STATUS_SIGNAL) {
        jobs[begun] = (struct job){.program = program, .file = files->items[begun], .given = given};
        status = more_serious(status, begin_job(&jobs[begun++], saves, &exercised, output));
        if (!jobs[ended].check.change.unexercised.count)
            status = more_serious(status, end_job(&jobs[ended++], output));
        if (ended == begun) { /* a job that waits still needs its strings */
            str_scope_end(scope);
            scope = str_scope_begin();
        }
    }
    while (ended < begun)
        status = more_serious(status, end_job(&jobs[ended++], output));
    str_scope_end(scope);
    paths_close(&exercised);
    free(jobs);
    return status;
}

static struct judgement judge_all(const struct baseline_output *output, int status)
{
    enum judgement_word word = judgement_word_for(status, judgement_word_light(output->word));
    if (status >= STATUS_SIGNAL)
        return judgement_of(word, "raftsim was interrupted before it finished all scenarios");
    if (status != output->status)
        return judgement_of(word,
                            "a scenario or baseline could not be used; see the error message");
    if (word == JUDGED_PASS && output->judged > 1)
        return judgement_of(word,
                            str("none of %u scenarios is worse than its baseline", output->judged));
    return judgement_of(word, text_of(&output->reason));
}

/* Prints and frees the results. `status` is the command's exit status. */
static void print_results(struct baseline_output *output, int status, bool saves,
                          const struct baseline_flags *given)
{
    struct judgement all = judge_all(output, status);
    cJSON *object = OBJECT(KEY("schema", "raftsim-baseline/1"),
                           KEY_IF(output->judged, "judgement", tree_of_judgement(all)),
                           KEY_IF(!saves, "tolerance", given->tolerance),
                           KEY(saves ? "saved" : "checks", output->json));
    bool begins_with_verdict = !saves && output->judged == 1 && status == output->status;
    if (given->json)
        tree_write(object, stdout);
    else
        cJSON_Delete(object);
    if (!given->json && output->judged && !begins_with_verdict) {
        struct doc head = doc_terminal();
        head_print(&(struct head){.judgement = all}, &head);
        doc_print(&head, "\n");
        doc_write(&head, stdout);
    }
    doc_write(&output->doc, stdout);
    text_close(&output->reason);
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

static void print_warning(struct error sentence)
{
    struct doc doc = doc_terminal();
    DOC_SAY(&doc, sentence.text);
    doc_write(&doc, stderr);
}

/* Of a folder, a check takes the scenarios that have a baseline. */
static bool add_scenarios(struct paths *files, const struct suite_files *found, bool saves,
                          struct error *error)
{
    size_t skipped = 0;
    for (size_t i = 0; i < found->scenarios.count; i++)
        if (saves || !found->is_folder || baseline_exists(found->scenarios.items[i]))
            paths_add(files, found->scenarios.items[i]);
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
static bool add_files(struct paths *files, struct suite_files found, bool saves,
                      struct paths *warned)
{
    struct error error;
    bool ok = suite_files_open(&found, &error) && can_have_baseline(&found, saves, &error) &&
              add_scenarios(files, &found, saves, &error);
    if (!ok)
        fprintf(stderr, "%s\n", error.text);
    else if (found.by_name)
        print_diagnostic("note: used %.400s", found.path);
    for (size_t i = 0; ok && i < found.orphans.count; i++)
        if (!paths_contain(warned, found.orphans.items[i])) {
            paths_add(warned, found.orphans.items[i]);
            print_warning(suite_orphan_advice(found.orphans.items[i]));
        }
    ok = ok && (saves || !found.is_folder || found.orphans.count == 0);
    suite_files_close(&found);
    return ok;
}

/* Returns the exit status that saving the scenario's baseline would end with, before any run. */
static int check_destination(const char *scenario)
{
    const char *path = baseline_path(scenario);
    struct file_out probe = {0};
    struct error error;
    struct stat old;
    int status = STATUS_HELD;
    if (!baseline_check_not_pointer(path, &error)) {
        status = STATUS_USAGE;
    } else if (stat(path, &old) == 0 && !S_ISDIR(old.st_mode) &&
               (!S_ISREG(old.st_mode) || (old.st_size > 0 && !baseline_file_exists(path)))) {
        refuse(&error, "%.300s is not a baseline; move or delete it first", path);
        status = STATUS_USAGE;
    } else if (!file_out_open(&probe, path, &error)) {
        status = STATUS_OUTPUT;
    }
    if (status != STATUS_HELD)
        fprintf(stderr, "%s\n", error.text);
    file_out_drop(&probe);
    return status;
}

static int command(int argc, char **argv)
{
    struct baseline_flags given = {.tolerance = BASELINE_TOLERANCE};
    struct paths files = {0}, warned = {0};
    int operands, status = STATUS_HELD;
    enum flags_end end = flags_read(&command_baseline, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    bool saves = strcmp(argv[operands], "save") == 0;
    if (!saves && strcmp(argv[operands], "check") != 0) {
        print_diagnostic("raftsim baseline: expected save or check, got '%.60s'", argv[operands]);
        return STATUS_USAGE;
    }
    for (int i = operands + 1; i < argc; i++) {
        struct suite_files wanted = {.operand = argv[i], .settings = &given.settings.settings};
        if (!add_files(&files, wanted, saves, &warned))
            status = STATUS_USAGE;
    }
    paths_close(&warned);
    for (size_t i = 0; saves && status == STATUS_HELD && i < files.count; i++)
        status = check_destination(files.items[i]);
    if (saves && status != STATUS_HELD)
        paths_close(&files); /* save nothing */
    interrupt_watch();
    struct baseline_output output = {.json = cJSON_CreateArray(), .doc = doc_terminal()};
    status = more_serious(status, run_jobs(argv[0], &files, &given, saves, &output));
    if (output.has_outdated &&
        (status == STATUS_HELD || status == verdict_status(VERDICT_UNDECIDED)))
        status = STATUS_USAGE;
    paths_close(&files);
    print_results(&output, status, saves, &given);
    return status;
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
