#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/cli/command.h"
#include "sim/cli/shared_flags.h"
#include "sim/explain/page/picture/run.h"
#include "sim/show/action_notes.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/output_name.h"
#include "sim/show/plot/plot.h"
#include "sim/show/run_judgement.h"
#include "sim/show/terminal/page.h"

struct plot_flags {
    struct seed_flag seed;
    struct settings_flag settings;
    struct folder_flag folder;
};

#define AT(member) offsetof(struct plot_flags, member)

static const struct flag flags[] = {
    FLAG_SEED(AT(seed)),
    FLAGS_SCENARIO(AT(settings)),
    FLAG_STRICT(AT(settings)),
    {"out", "DIR", "write the files to this folder (default: reports/out)", take_folder,
     .offset = AT(folder)},
    {0},
};

static void print_files(const char *folder, const char *name, enum drawn drawn, bool has_requests)
{
    static const char *const endings[] = {"html", "dat", "gp", "svg", "png", "pdf"};
    static const size_t written[] = {
        [DRAWN] = 6, [DRAWN_NO_PNG] = 4, [DRAWN_NO_PICTURES] = 3, [DRAWN_FAILED] = 0};
    for (size_t i = 0; i < written[drawn]; i++)
        printf("%s/%s.%s\n", str_escaped(folder), name, endings[i]);
    if (has_requests && drawn != DRAWN_FAILED)
        printf("%s/%s\n", str_escaped(folder), request_columns_file_name(name));
    fputs(draw_advice(drawn, folder, str("./%s.gp", name)), stdout);
}

struct plotted_run {
    struct report report;
    struct picture_plan page;
    struct request_columns requests;
};

static enum drawn write_files(const void *context, const char *folder, const char *name,
                              struct error *error)
{
    const struct plotted_run *plotted = context;
    struct picture_plan page = plotted->page;
    struct text file = {0};
    page.folder = folder;
    page.progress_end_ns = plotted->report.run->simulated_ns;
    bool written = picture_write(&page, &file, error) &&
                   request_columns_write(&plotted->requests, folder, name, error);
    text_close(&file);
    return written ? plot_draw(&plotted->report, &plotted->requests, folder, name, error)
                   : DRAWN_FAILED;
}

static int run_and_plot(const struct picture_plan *page, struct out_folder *folder,
                        const char *name)
{
    struct run *run = run_new();
    struct strip *strip = strip_new();
    struct plotted_run plotted = {{.run = run,
                                   .strip = strip,
                                   .program = page->program,
                                   .settings = page->settings,
                                   .flags = ""},
                                  .page = *page};
    run->shows_progress = true;
    run_execute(run, page->scenario, page->seed,
                &(struct run_options){.subscribe = strip_open,
                                      .context = strip,
                                      .requests = request_columns_watcher(&plotted.requests)});
    request_columns_finish(&plotted.requests, run->simulated_ns);
    enum drawn drawn =
        draw_staged(&(struct drawing_wanted){"plot", folder, name, &plotted, write_files});
    print_files(folder->path, name, drawn, plotted.requests.count > 0);
    struct doc doc = doc_terminal();
    const struct head head = run_head(&plotted.report);
    head_print(&head, &doc);
    const struct judge *failure = stream_find_violation(run->cluster->stream, LIBRARY_FAILED);
    if (failure &&
        !judgement_tells(&head.judgement, subject_of_failed_runs(VERDICT_SAFETY, LIBRARY_FAILED)))
        DOC_SAY(&doc,
                str("%s: %s", broken_rule_text(page->scenario, LIBRARY_FAILED), failure->detail),
                .label = "warning: ");
    last_output_print(run->last_output.text, &doc);
    notes_print(page->scenario, NULL, &doc);
    action_notes_print(run, &doc);
    DOC_SAY(&doc, settings_caveat(page->scenario));
    doc_write(&doc, stderr); /* stdout has the paths of files */
    request_columns_close(&plotted.requests);
    strip_free(strip);
    run_free(run);
    return status_with_files(STATUS_HELD, drawn != DRAWN_FAILED);
}

static int plot_scenario(const char *program, const struct scenario *scenario, const void *context)
{
    const struct plot_flags *given = context;
    struct out_folder folder = {.path = given->folder.path ? given->folder.path : "reports/out"};
    const char *prefix = reserve_output_name(scenario, scenario->file, folder.path);
    const struct picture_plan page = {.scenario = scenario,
                                      .seed = seed_of(&given->seed, scenario),
                                      .program = program,
                                      .settings = &given->settings.settings,
                                      .name = prefix};
    const char *name = str("%s-seed%" PRIu64, page.name, page.seed);
    out_folder_declare(&folder, str("%s.html", name));
    out_folder_declare(&folder, request_columns_file_name(name));
    draw_file_names(&folder.declared, name);
    int status = check_output_folder(&folder, &given->folder);
    if (status == STATUS_HELD)
        status = run_and_plot(&page, &folder, name);
    out_folder_close(&folder);
    return status;
}

static int command(int argc, char **argv)
{
    struct plot_flags given = {.seed = {0}};
    const struct scenario_command about = {&command_plot, &given, &given.settings.settings,
                                           plot_scenario};
    return scenario_command(&about, argc, argv);
}

const struct command command_plot = {
    .name = "plot",
    .summary = "plot one run's roles, faults and terms over time",
    .operands = "FILE",
    .help = "Runs a scenario once and plots it. An HTML page shows each vote request and why it "
            "was granted or refused. A chart (SVG, PNG and PDF) shows faults, roles and terms over "
            "time, and the latency and outcome of clients' requests, which are also written as "
            "CSV. If gnuplot is missing, the chart's data and script are still written.",
    .examples = {"raftsim plot scenarios/split-vote.json",
                 "raftsim plot mine.json --seed 7 --out plots"},
    .main_flags = {"seed", "set", "settings", "out"},
    .flags = flags,
    .least = 1,
    .most = 1,
    .run = command,
};
