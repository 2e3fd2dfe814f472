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

/* Adds the percentile curve of the durations that an objective limits. Returns the longest of those
 * durations in ms, or -1 if the results file has none. */
static double add_curve_and_return_max_ms(const struct study *study,
                                          const struct objective_answer *answer, enum colour colour,
                                          struct diagram *diagram)
{
    struct drawn_samples samples = objective_points(study, answer);
    if (!samples.count)
        return -1;
    double longest = samples.items[samples.count - 1];
    series_percentiles(diagram_add(diagram, SERIES_LINE, colour, curve_name(answer->objective)),
                       &samples);
    free(samples.items);
    return longest;
}

static void fill_objective_curves_and_limits(const struct study *study, struct diagram *diagram)
{
    const struct objective_answers answers = study->sweep.objectives;
    const char *drawn[COLOURS];
    uint32_t count = 0;
    double most = 0;
    for (uint32_t i = 0; i < answers.count && count < COLOURS; i++) {
        const struct objective_answer *answer = &answers.items[i];
        uint32_t at = 0;
        while (at < count && strcmp(drawn[at], curve_name(answer->objective)) != 0)
            at++;
        if (!answer->limit->time || !answer->has_seed)
            continue;
        double longest =
            at < count ? 0 : add_curve_and_return_max_ms(study, answer, (enum colour)at, diagram);
        if (longest < 0)
            continue;
        drawn[at] = curve_name(answer->objective);
        count += at == count;
        most = fmax(most, fmax(longest, answer->limit->number));
        chart_limit(diagram, answer->objective->statistic, answer->limit,
                    objective_state_name(answer->state), (enum colour)at);
    }
    text_add(&diagram->title, "Objectives: times and their limits");
    chart_note(study, diagram);
    diagram->x = time_axis("duration", 0, most, most);
    diagram->y = (struct axis){.label = "percentile (%)", .percent = true, .to = 103};
}

const struct chart chart_objectives = {
    .name = "objectives",
    .place = PLACE_NONE,
    .fill = fill_objective_curves_and_limits,
};
