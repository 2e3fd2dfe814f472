#include "sim/analysis/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    struct curves curves = {.count = 0};
    curves_add_groups(&curves, study, false);
    text_add(&diagram->title, "How long the cluster was without a leader");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = "time without a working leader", .time = true};
    diagram->y.label = "share that took at most this long";
    curves_draw(&curves, diagram);
    curves_close(&curves);
}

const struct chart chart_distribution = {
    .name = "distribution",
    .caption = "The curve shows the share of outages that were over by then: the steeper, the more "
               "predictable. The next chart shows the slowest ones.",
    .fill = fill,
};
