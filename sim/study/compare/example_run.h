/* Draws one run as a timeline, to show a page's reader what the verdict is about. */
#ifndef SIM_STUDY_COMPARE_EXAMPLE_RUN_H
#define SIM_STUDY_COMPARE_EXAMPLE_RUN_H

#include "sim/scenario/scenario.h"
#include "sim/show/document.h"
#include "sim/show/gnuplot/draw.h"

#define EXAMPLE_SUFFIX "-run"

struct example_run {
    const struct scenario *scenario;
    uint64_t seed;             /* must not be one that crashed raftsim */
    const char *settings;      /* completes "A run ...", such as "under B"; may be "" */
    const char *folder, *name; /* of the chart's files */
};

/* Runs the seed again, and adds its timeline to the page's open grid of figures. Does nothing after
 * an interrupt. */
enum drawn draw_example_run(struct example_run example, struct doc *page, struct error *error);

#endif
