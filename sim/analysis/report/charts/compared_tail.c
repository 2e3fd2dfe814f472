#include "sim/analysis/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    struct curves curves = {.count = 0};
    /* Partitions of one run share their fate: there is no telling how sure their tail is. */
    if (study_group(study, false))
        curves_add_sources(&curves, study);
    text_add(&diagram->title, "Compared: the slowest cases");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = "time without a working leader", .time = true};
    curves_draw_tail(&curves, diagram);
    curves_close(&curves);
}

const struct chart chart_compared_tail = {
    .name = "compared-tail",
    .caption = "Each step up leaves a tenth of the cases. Where the bands (95 %) do not overlap, "
               "the difference is not due to chance.",
    .fill = fill,
};
