#include "sim/study/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    enum { FEWEST = 100, MOST = 4 }; /* bands of more cannot be told apart */
    struct curves curves;
    /* Partitions of one run fail together, so their quantiles have no intervals. */
    if (study_main_group(study) != study_group(study, false))
        return;
    curves_open(&curves, study);
    text_add(&diagram->title, "Compared: the slowest cases");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = compared_axis_label(study), .time = true};
    tail_axis(&diagram->y);
    for (uint32_t i = 0; i < curves.count && i < MOST; i++) {
        if (curves.samples[i].count < FEWEST)
            continue;
        axis_fit(&diagram->x, &curves.samples[i], 1);
        diagram_add_tail(diagram, &curves.samples[i], (enum colour)i, curves.names[i]);
    }
    curves_close(&curves);
}

const struct chart chart_compared_tail = {
    .name = "compared-tail",
    .caption = "The axis is logarithmic: p90, p99, p99.9. Where the 95 % bands do not overlap, the "
               "difference is significant.",
    .place = PLACE_COMPARED,
    .fill = fill,
};
