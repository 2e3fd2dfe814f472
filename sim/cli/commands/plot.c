#include <inttypes.h>
#include <stdio.h>

#include "sim/analysis/explain/page/picture/run.h"
#include "sim/base/file.h"
#include "sim/cli/command.h"
#include "sim/cli/shared_flags.h"
#include "sim/show/notes.h"
#include "sim/show/output_name.h"
#include "sim/show/plot/plot.h"
#include "sim/show/terminal/page.h"

struct plot_flags {
    struct seed_flag seed;
    struct settings_flag settings;
    const char *folder;
};

#define AT(member) offsetof(struct plot_flags, member)

static const struct flag flags[] = {
    FLAG_SEED(AT(seed)),
    FLAGS_SCENARIO(AT(settings)),
    FLAG_STRICT(AT(settings)),
    {"out", "DIR", "write the files to this folder (default: reports/out)", take_text,
     .offset = AT(folder)},
    {0},
};

static const struct usage usage = {
    .command = "plot",
    .operands = "FILE",
    .help = "Runs a scenario once and plots it. An HTML page shows each vote request and why it "
            "was granted or refused. A chart (SVG, PNG and PDF) shows roles, faults and terms over "
            "time. If gnuplot is missing, the chart's data and script are still written.",
    .flags = flags,
    .least = 1,
    .most = 1,
};

static void print_file(const char *folder, const char *name)
{
    struct text path = {0};
    text_escape(&path, folder);
    printf("%s/%s\n", text_of(&path), name);
    text_close(&path);
}

static int write_and_draw(const struct report *report, const char *folder, const char *prefix)
{
    static const char *const endings[] = {"dat", "gp", "svg", "png", "pdf"};
    static const size_t written[] = {
        [DRAWN] = 5, [DRAWN_NO_PNG] = 3, [DRAWN_NO_PICTURES] = 2, [DRAWN_FAILED] = 0};
    struct text name = {0}, script = {0}, advice = {0};
    struct error error;
    text_add(&name, "%s-seed%" PRIu64, prefix, report->run->seed);
    enum drawn drawn = plot_draw(report, folder, text_of(&name), &error);
    if (drawn == DRAWN_FAILED)
        fprintf(stderr, "raftsim plot: %s\n", error.text);
    for (size_t i = 0; i < written[drawn]; i++) {
        struct text file = {0};
        text_add(&file, "%s.%s", text_of(&name), endings[i]);
        print_file(folder, text_of(&file));
        text_close(&file);
    }
    text_add(&script, "./%s.gp", text_of(&name));
    draw_advice(drawn, folder, text_of(&script), &advice);
    fputs(text_of(&advice), stdout);
    text_close(&name);
    text_close(&script);
    text_close(&advice);
    return drawn == DRAWN_FAILED ? STATUS_OUTPUT : STATUS_HELD;
}

static int write_page(const struct report *report, const char *folder, const char *prefix)
{
    const struct run *run = report->run;
    struct picture_plan picture = {run->scenario,    run->seed, report->program,
                                   report->settings, folder,    prefix};
    struct text name = {0};
    struct error error;
    bool written = directories_make(folder, &error) && picture_write(&picture, &name, &error);
    if (written)
        print_file(folder, text_of(&name));
    else
        fprintf(stderr, "raftsim plot: %s\n", error.text);
    text_close(&name);
    return written ? STATUS_HELD : STATUS_OUTPUT;
}

static int plot_scenario(const char *program, const struct scenario *scenario, const void *context)
{
    const struct plot_flags *given = context;
    struct run *run = run_new();
    struct strip *strip = strip_new();
    uint64_t seed = seed_of(&given->seed, scenario);
    struct report report = {.run = run,
                            .strip = strip,
                            .program = program,
                            .settings = &given->settings.settings,
                            .flags = ""};
    run->shows_progress = true;
    run_execute(run, scenario, seed,
                &(struct run_options){.subscribe = strip_open, .context = strip});
    const char *folder = given->folder ? given->folder : "reports/out";
    struct text name = {0};
    output_name(scenario, scenario->file, folder, &name);
    int status = write_page(&report, folder, text_of(&name));
    if (status == STATUS_HELD)
        status = write_and_draw(&report, folder, text_of(&name));
    struct doc doc = doc_terminal();
    notes_print(scenario, NULL, &doc);
    settings_caveat(scenario, doc_paragraph(&doc, "", 0));
    doc_write(&doc, stderr); /* stdout has the paths of files */
    text_close(&name);
    strip_free(strip);
    run_free(run);
    return status;
}

static int command(int argc, char **argv)
{
    struct plot_flags given = {.seed = {0}};
    const struct scenario_command about = {&usage, &given, &given.settings.settings, plot_scenario};
    return scenario_command(&about, argc, argv);
}

const struct command command_plot = {
    .name = "plot",
    .help = "plot one run's roles, faults and terms over time",
    .usage = &usage,
    .run = command,
};
