#include <inttypes.h>

#include "sim/show/plot/plot.h"
#include "sim/study/report/chart.h"

static const char *draw_worst(const struct study *study, struct site *site)
{
    if (!study->worst || site->drawn == DRAWN_FAILED)
        return "";
    const struct report report = {.run = study->worst,
                                  .strip = study->strip,
                                  .program = study->report.program,
                                  .settings = study->report.settings,
                                  .flags = "",
                                  .brief = true};
    const char *name = chart_timeline.name;
    site->drawn = request_columns_write(&study->requests, site->folder, name, &site->error)
                      ? max_u64(site->drawn, plot_draw(&report, &study->requests, site->folder,
                                                       name, &site->error))
                      : DRAWN_FAILED;
    return str("The %s, seed %" PRIu64 ": %sthe roles of the nodes over time", study->worst_name,
               study->worst->seed, IF(study->requests.count, "what clients saw, and "));
}

const struct chart chart_timeline = {
    .name = "timeline",
    .caption = "One run over time: what happened to the cluster and any clients, and the role of "
               "each node.",
    .place = PLACE_WORST,
    .answers = ANSWERS_HOW,
    .draw = draw_worst,
};
