/* Presents the comparison of real and simulated runs as text, as JSON and as a chart. */
#ifndef SIM_LIVE_COMPARE_PAGE_H
#define SIM_LIVE_COMPARE_PAGE_H

#include "sim/live/compare/study.h"
#include "sim/show/document.h"
#include "sim/show/gnuplot/draw.h"
#include "sim/show/judgement.h"

/* Writes the text report that compares the real runs with the simulated ones. */
void live_study_write_report(const struct live_study *study, struct doc *doc);
/* Returns the reason for the verdict, such as which metric differs and by how much. */
const char *live_study_describe_verdict(const struct live_study *study);
struct judgement live_study_judgement(const struct live_study *study);
/* Prints the study as JSON with the schema raftsim-live/1. */
void live_study_print_json(const struct live_study *study, FILE *out);
/* Returns the index of the metric to chart, or LIVE_METRICS if there is nothing to draw. */
size_t live_study_pick_chart_metric(const struct live_study *study);
/* Draws one metric's real and simulated distributions into `folder`. `study` is a struct
 * live_study; it is a void pointer so that the chart writer (sim/show/gnuplot/draw.h) can use this
 * function as a callback. */
enum drawn live_study_draw(const void *study, const char *folder, const char *name,
                           struct error *error);

#endif
