#include "sim/analysis/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    struct curves curves = {.count = 0};
    curves_add_groups(&curves, study, false);
    text_add(&diagram->title, "The slowest cases");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = "time without a working leader", .time = true};
    curves_draw_tail(&curves, diagram);
    curves_close(&curves);
}

const struct chart chart_tail = {
    .name = "tail",
    .caption =
        "The same curve, but each step up leaves a tenth of the outages: from 0.9 to 0.99 are the "
        "slowest 10 % without the slowest 1 %. The band is the 95 % interval; it ends where there "
        "are too few runs.",
    .fill = fill,
};
