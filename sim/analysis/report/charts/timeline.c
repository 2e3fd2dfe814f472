#include <inttypes.h>

#include "sim/analysis/report/chart.h"
#include "sim/show/plot/plot.h"

static enum drawn draw_worst(const struct study *study, struct text *words, struct error *error)
{
    static const struct settings none = {0, NULL};
    const struct sweep_report *about = &study->report;
    struct run *run = run_new();
    struct strip *strip = strip_new();
    struct report report = {.run = run,
                            .strip = strip,
                            .program = about->program,
                            .settings = about->settings ? about->settings : &none,
                            .flags = ""};
    uint64_t seed = study_worst_seed(study);
    run_execute(run, &study->own.scenario, seed,
                &(struct run_options){.subscribe = strip_open, .context = strip});
    enum drawn drawn = plot_draw(&report, study->folder, chart_timeline.name, error);
    text_add(words, "The worst run, seed %" PRIu64 ": the roles of its nodes over time", seed);
    strip_free(strip);
    run_free(run);
    return drawn;
}

const struct chart chart_timeline = {
    .name = "timeline",
    .caption = "The run to look at first: what each node was at any time, which faults it had, and "
               "the highest term.",
    .draw = draw_worst,
};
