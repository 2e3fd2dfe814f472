#include "sim/analysis/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    struct curves curves = {.count = 0};
    curves_add_groups(&curves, study, true);
    text_add(&diagram->title, "How partitions came back");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = "time since the partition lost its leader", .time = true};
    diagram->y.label = "share that has a leader again";
    curves_draw(&curves, diagram);
    diagram->x.from = 0;
    diagram->x.to *= 1.04; /* the last step is no border */
    curves_close(&curves);
}

const struct chart chart_recovery = {
    .name = "recovery",
    .caption =
        "Of all partitions that lost their leader, in all runs, how many had one again after so "
        "long. A curve that ends below 1 has partitions that had no leader any more.",
    .fill = fill,
};
