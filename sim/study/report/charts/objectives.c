/* For each objective on a duration, charts the duration's percentile curve and the limit. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/show/objectives.h"
#include "sim/study/report/chart.h"

/* Returns the name of an objective's curve. Objectives on the same samples get the same name,
 * and so share a curve. */
static const char *curve_name(const struct expectation *objective)
{
    return objective->window ? objective->text : objective->metric;
}

/* Returns the samples that an objective was judged by, or evenly spaced quantiles if they are many.
 */
static struct drawn_samples objective_points(const struct study *study,
                                             const struct objective_answer *answer)
{
    enum { POINTS = 10000 };
    const struct samples samples =
        objectives_samples(&study->sweep.pool->objectives, answer->objective);
    struct drawn_samples drawn = {.all = (size_t)min_u64(answer->samples, POINTS)};
    for (size_t room = 0; drawn.count < drawn.all; drawn.count++) {
        struct value value =
            sample_at_rank(&samples, quantile_rank(answer->samples, drawn.count + 1, drawn.all));
        if (!value.known)
            break;
        drawn.items = make_room(drawn.items, &room, drawn.count + 1, sizeof *drawn.items);
        drawn.items[drawn.count] = value.number;
    }
    return drawn;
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

static int compare_by_limit(const void *a, const void *b)
{
    const struct objective_answer *x = a, *y = b;
    return (x->limit->number > y->limit->number) - (x->limit->number < y->limit->number);
}

static void add_limit_mark(const struct objective_answer *answer, enum colour colour,
                           struct diagram *diagram)
{
    const char *statistic = answer->objective->statistic;
    uint64_t share = 1, of = 1;
    struct text words = {0};
    if (statistic)
        percentile_parse(statistic, &share, &of);
    text_add(&words, "%s %s: %s", statistic ? statistic : "limit", answer->limit->text,
             objective_state_name(answer->state));
    diagram_mark(diagram, (double[]){answer->limit->number, 100 * (double)share / (double)of},
                 colour, text_of(&words));
    text_close(&words);
}

static void fill_objective_curves_and_limits(const struct study *study, struct diagram *diagram)
{
    struct objective_answers answers = study->sweep.objectives;
    const char *drawn[COLOURS];
    uint32_t count = 0;
    double most = 0;
    stable_sort(answers.items, answers.count, sizeof *answers.items, compare_by_limit);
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
        add_limit_mark(answer, (enum colour)at, diagram);
    }
    text_add(&diagram->title, "Objectives: times and their limits");
    chart_note(study, diagram);
    diagram->x = time_axis("duration", 0, most, most);
    diagram->y = (struct axis){.label = "percentile (%)", .to = 103};
}

const struct chart chart_objectives = {
    .name = "objectives",
    .caption = "Each vertical line is a limit. A curve meets an upper limit on its maximum or a "
               "percentile if it passes to the left of the dot in its colour.",
    .place = PLACE_LEAD,
    .fill = fill_objective_curves_and_limits,
};
