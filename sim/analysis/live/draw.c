/* The real and the simulated distribution of one figure, in one chart. */
#include <math.h>

#include "sim/analysis/live/page.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/terminal/page.h"

/* Of the wholes the one with the most samples; without any, the first figure. */
size_t live_study_drawn(const struct live_study *study)
{
    size_t best = FIGURES;
    for (size_t i = 0; i < FIGURES; i++)
        if (live_study_has(study, i) && isfinite(study->real[i].items[0]) &&
            isfinite(study->simulated[i].items[0]) &&
            (best == FIGURES || (figure_at(i)->kind == FIGURE_WHOLE &&
                                 study->real[i].count > study->real[best].count)))
            best = i;
    return best;
}

static struct drawn_samples drawn_of(const struct figure_samples *samples)
{
    struct drawn_samples drawn = {.items = samples->items, .all = samples->count};
    while (drawn.count < drawn.all && isfinite(drawn.items[drawn.count]))
        drawn.count++;
    return drawn;
}

enum drawn live_study_draw(const void *of, const char *folder, const char *name,
                           struct error *error)
{
    const struct live_study *study = of;
    size_t at = live_study_drawn(study);
    const struct figure *figure = figure_at(at);
    struct drawn_samples real = drawn_of(&study->real[at]),
                         simulated = drawn_of(&study->simulated[at]);
    struct diagram diagram = {.x = {.label = figure->words, .time = figure->kind != FIGURE_COUNT},
                              .y = {.label = "share with at most this value", .from = 0, .to = 1}};
    struct text key = {0};
    text_add(&diagram.title, "%s: real beside simulated", study->scenario->name);
    text_add(&diagram.note, "%s real samples, %s simulated; KS %.2f, limit %.2f",
             short_count(real.all).text, short_count(simulated.all).text, study->distances[at].ks,
             fmin(study->distances[at].critical, 1));
    axis_fit(&diagram.x, &real, 0.99);
    axis_fit(&diagram.x, &simulated, 0.99);
    server_words(study->plan.server, &key);
    series_distribution(diagram_add(&diagram, SERIES_STEPS, BLUE, "simulated"), &simulated,
                        &diagram.x);
    series_distribution(diagram_add(&diagram, SERIES_STEPS, VERMILION, text_of(&key)), &real,
                        &diagram.x);
    enum drawn drawn = diagram_draw(&diagram, folder, name, error);
    diagram_close(&diagram);
    text_close(&key);
    return drawn;
}
