/* For each objective on a duration, charts the duration's percentile curve and the limit. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/show/objectives.h"
#include "sim/study/compare/limit_charts.h"
#include "sim/study/report/chart.h"

/* Returns the name of an objective's curve. Objectives on the same samples get the same name,
 * and so share a curve. */
static const char *curve_name(const struct expectation *objective)
{
    return objective->window ? objective->text : objective->metric;
}

static struct chart_words fill_objective_curves_and_limits(const struct study *study,
                                                           struct diagram *diagram)
{
    const struct objective_answers *answers = &study->sweep->objectives;
    struct strs drawn = {0}; /* the curves, by colour */
    double most = 0;
    for (uint32_t i = 0; i < answers->count && drawn.count < COLOURS; i++) {
        const struct objective_answer *answer = &answers->items[i];
        const char *name = curve_name(answer->objective);
        if (!answer->limit->time || !answer->has_seed)
            continue;
        enum colour colour = 0;
        while (colour < drawn.count && strcmp(drawn.items[colour], name) != 0)
            colour++;
        if (colour == drawn.count) {
            struct drawn_samples samples = objective_points(study, answer);
            if (!samples.count)
                continue;
            most = fmax(most, samples.items[samples.count - 1]);
            series_percentiles(diagram_add(diagram, SERIES_LINE, colour, name), &samples);
            free(samples.items);
            strs_add(&drawn, name);
        }
        most = fmax(most, answer->limit->number);
        chart_limit(diagram, answer->objective->statistic, answer->limit,
                    objective_state_name(answer->state), colour);
    }
    text_add(&diagram->title, "Objectives: times and their limits");
    chart_note(study, diagram);
    diagram->x = time_axis("duration", 0, most, most);
    diagram->y = (struct axis){.label = "percentile (%)", .percent = true, .to = 103};
    return (struct chart_words){0};
}

const struct chart chart_objectives = {
    .name = "objectives",
    .place = PLACE_NONE,
    .fill = fill_objective_curves_and_limits,
};
