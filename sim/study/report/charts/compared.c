/* The latency curve beside those of the stores given with --with. */
#include <math.h>

#include "sim/study/report/chart.h"

static void fill(const struct study *study, struct diagram *diagram)
{
    struct curves curves;
    double least = INFINITY, usual = INFINITY, most = 0;
    curves_open(&curves, study);
    for (uint32_t i = 0; i < curves.count; i++) {
        const struct drawn_samples *samples = &curves.samples[i];
        least = fmin(least, samples->items[0]);
        usual = fmin(usual, samples->items[samples->count / 2]);
        most = fmax(most, samples->items[samples->count - 1]);
        series_percentiles(diagram_add(diagram, SERIES_LINE, (enum colour)i, curves.names[i]),
                           samples);
    }
    if (curves.count) {
        text_add(&diagram->title, "Compared: %s", study->compared_words);
        chart_note(study, diagram);
        diagram->x = time_axis(compared_axis_label(study), least, usual, most);
        diagram->y = (struct axis){.label = "percentile (%)", .percent = true, .to = 103};
    }
    curves_close(&curves);
}

const struct chart chart_compared = {
    .name = "compared",
    .caption = "At any height, the curve farther to the left is the faster one. The table above "
               "lists the settings that differ.",
    .place = PLACE_COMPARED,
    .fill = fill,
};
