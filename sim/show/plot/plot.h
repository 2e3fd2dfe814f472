/* A run as a drawing: faults, what clients saw, roles and terms over time, drawn by gnuplot. */
#ifndef SIM_SHOW_PLOT_PLOT_H
#define SIM_SHOW_PLOT_PLOT_H

#include "sim/show/gnuplot/draw.h"
#include "sim/show/output.h"
#include "sim/show/plot/request_columns.h"

/* Draws the run into the folder, as NAME.svg and so on: see sim/show/gnuplot/draw.h. */
enum drawn plot_draw(const struct report *report, const struct request_columns *requests,
                     const char *folder, const char *name, struct error *error);

#endif
