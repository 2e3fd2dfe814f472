/* A run as a drawing: roles of every node over time, faults and terms, drawn by gnuplot. */
#ifndef SIM_SHOW_PLOT_PLOT_H
#define SIM_SHOW_PLOT_PLOT_H

#include "sim/show/gnuplot/draw.h"
#include "sim/show/output.h"

/* Draws the run into the folder, as NAME.svg and so on: see sim/show/gnuplot/draw.h. */
enum drawn plot_draw(const struct report *report, const char *folder, const char *name,
                     struct error *error);

#endif
