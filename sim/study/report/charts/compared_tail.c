#include <stdlib.h>

#include "sim/study/report/chart.h"

static struct chart_words fill(const struct study *study, struct diagram *diagram)
{
    enum { FEWEST = 100, MOST = 4 }; /* more bands cannot be told apart */
    /* Partitions of one run fail together, so their quantiles have no intervals. */
    if (!study->compared || study_main_group(study) != study_group(study, false))
        return (struct chart_words){0};
    text_add(&diagram->title, "Compared: the slowest cases");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = compared_axis_label(study), .time = true};
    tail_axis(&diagram->y);
    for (uint32_t i = 0; i < study->source_count && i < MOST; i++) {
        const struct source *source = &study->sources[i];
        const struct drawn_samples samples = chart_samples(&source->sweep, study->compared);
        if (samples.count >= FEWEST) {
            axis_fit(&diagram->x, &samples, 1);
            diagram_add_tail(diagram, &samples, (enum colour)i, compared_curve_name(study, source));
        }
        free(samples.items);
    }
    return (struct chart_words){.caption =
                                    "The axis is logarithmic: p90, p99, p99.9. Where the 95 % "
                                    "bands do not overlap, the difference is significant."};
}

const struct chart chart_compared_tail = {
    .name = "compared-tail",
    .place = PLACE_COMPARED,
    .fill = fill,
};
