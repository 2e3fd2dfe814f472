#include <inttypes.h>

#include "sim/show/plot/plot.h"
#include "sim/study/report/chart.h"

static enum drawn draw_worst(const struct study *study, const char *folder, struct text *words,
                             struct error *error)
{
    static const struct settings none = {0, NULL};
    const struct sweep_report *about = &study->report;
    if (!study->worst)
        return DRAWN;
    struct report report = {.run = study->worst,
                            .strip = study->strip,
                            .program = about->program,
                            .settings = about->settings ? about->settings : &none,
                            .flags = "",
                            .brief = true};
    text_add(words, "The %s, seed %" PRIu64 ": %sthe roles of the nodes over time",
             study->worst_name, study->worst->seed,
             IF(study->requests.count, "what clients saw, and "));
    if (!request_columns_write(&study->requests, folder, chart_timeline.name, error))
        return DRAWN_FAILED;
    return plot_draw(&report, &study->requests, folder, chart_timeline.name, error);
}

const struct chart chart_timeline = {
    .name = "timeline",
    .caption = "One run over time: what happened to the cluster and any clients, and the role of "
               "each node.",
    .place = PLACE_WORST,
    .answers = ANSWERS_HOW,
    .draw = draw_worst,
};
