#include "sim/analysis/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    struct curves curves = {.count = 0};
    curves_add_sources(&curves, study);
    text_add(&diagram->title, "Compared");
    if (study->compared.text[0])
        text_add(&diagram->title, ": %s", study->compared_words);
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = "time without a working leader", .time = true};
    diagram->y.label = "share that took at most this long";
    curves_draw(&curves, diagram);
    curves_close(&curves);
}

const struct chart chart_compared = {
    .name = "compared",
    .caption = "At any height, the curve farther to the left is the faster one. In brackets stands "
               "what the other scenario sets differently.",
    .fill = fill,
};
