/* A chart for each objective: its value under several settings, beside its limit. */
#ifndef SIM_ANALYSIS_COMPARE_LIMIT_CHARTS_H
#define SIM_ANALYSIS_COMPARE_LIMIT_CHARTS_H

#include "sim/analysis/batch/batch.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/gnuplot/web.h"

/* The charts are of the last setting's objectives. */
struct judged_settings {
    struct short_text names[SIDES_MAX];
    const struct objective_answers *answers[SIDES_MAX];
    uint32_t count;
    uint32_t first; /* the objective whose chart comes first */
};

/* The answer for the same objective and limit as `wanted`, or NULL. */
const struct objective_answer *answer_like(const struct objective_answers *answers,
                                           const struct objective_answer *wanted);
/* Draws NAME-objective-1.svg and so on, and adds them to the page. False: drawing failed. */
bool limit_charts_draw(const struct judged_settings *settings, const char *folder, const char *name,
                       struct doc *page, struct error *error);
void limit_charts_declare(struct out_folder *folder, const char *name);
/* Adds a bar with words above it to the lane below `top`, and widens the x axis to hold it. */
void bar_add(struct diagram *diagram, double top, struct value value, enum colour colour,
             const char *words);

#endif
