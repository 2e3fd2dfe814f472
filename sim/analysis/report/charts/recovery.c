#include "sim/analysis/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    struct curves curves = {.count = 0};
    const struct group *usual = study_group(study, true);
    struct text metric = {0}, words = {0};
    if (!usual)
        return;
    text_add(&metric, "%s.acked_ms", usual->name);
    text_add(&words, "the producer gets on, %s", usual->words);
    curves_add_groups(&curves, study, true);
    curves_add(&curves, &study->own, text_of(&metric), text_of(&words));
    text_close(&words);
    text_close(&metric);
    text_add(&diagram->title, "How partitions came back");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = "time since the fault", .time = true};
    diagram->y.label = "share of the partitions";
    curves_draw(&curves, diagram);
    diagram->x.from = 0;
    diagram->x.to *= 1.04; /* the last step is no border */
    curves_close(&curves);
}

const struct chart chart_recovery = {
    .name = "recovery",
    .caption =
        "Of all partitions that lost their leader, in all runs, how many had one again after so "
        "long, and how many had acknowledged a record again. A curve that ends below 1 has "
        "partitions that had no leader any more.",
    .fill = fill,
};
