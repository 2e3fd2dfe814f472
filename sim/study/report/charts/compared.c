/* The latency curve beside those of the stores given with --with. */
#include <math.h>
#include <stdlib.h>

#include "sim/study/report/chart.h"

static struct chart_words fill(const struct study *study, struct diagram *diagram)
{
    double least = INFINITY, usual = INFINITY, most = 0;
    for (uint32_t i = 0; study->compared && i < study->source_count; i++) {
        const struct source *source = &study->sources[i];
        const struct drawn_samples samples = chart_samples(&source->sweep, study->compared);
        if (!samples.count)
            continue;
        least = fmin(least, samples.items[0]);
        usual = fmin(usual, samples.items[samples.count / 2]);
        most = fmax(most, samples.items[samples.count - 1]);
        series_percentiles(
            diagram_add(diagram, SERIES_LINE, (enum colour)i, compared_curve_name(study, source)),
            &samples);
        free(samples.items);
    }
    if (!diagram->count)
        return (struct chart_words){0};
    text_add(&diagram->title, "Compared: %s", study->compared_words);
    chart_note(study, diagram);
    diagram->x = time_axis(compared_axis_label(study), least, usual, most);
    diagram->y = (struct axis){.label = "percentile (%)", .percent = true, .to = 103};
    return (struct chart_words){.caption =
                                    "At any height, the curve farther to the left is the "
                                    "faster one. The table above lists the settings that differ."};
}

const struct chart chart_compared = {
    .name = "compared",
    .place = PLACE_COMPARED,
    .fill = fill,
};
