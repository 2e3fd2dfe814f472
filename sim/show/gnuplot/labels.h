/* Measures, wraps and writes the labels of gnuplot's charts, and keeps lines out of them.
 *
 * Places are in pixels from the top left corner of the chart. Text sizes are in points. */
#ifndef SIM_SHOW_GNUPLOT_LABELS_H
#define SIM_SHOW_GNUPLOT_LABELS_H

#include <stdio.h>

#include "sim/base/str.h"

enum { LABEL_POINTS = 10, LABEL_HEIGHT = 15 }; /* the usual size, and one line's height in it */

/* Returns the text's width in DejaVu Sans, which is wider than its fallback fonts. */
double label_width(const char *words, int points);
/* Wraps the text into lines of at most `width` pixels. Breaks between words if possible. */
struct strs label_lines(const char *words, int points, double width);

struct pixel {
    double x, y;
};
struct pixel_box {
    double left, top, right, bottom;
};

/* A chart whose script is being written. Its labels belong to the current scope of strings. */
struct label_sheet {
    FILE *out; /* NULL while the chart is only measured */
    uint32_t width, height;
    struct pixel_box *labels; /* the areas that lines keep out of */
    size_t label_count;
};

/* Returns the place in gnuplot's screen coordinates. */
const char *label_screen_position(const struct label_sheet *sheet, struct pixel at);

struct label {
    const char *words, *colour;
    int points;
    bool centred;
    bool backed; /* has a white background, which hides the grid and tints */
};
/* Writes one line of text. `at` is the middle of its left edge or, if it is centred, its centre. */
void label_write(struct label_sheet *sheet, struct pixel at, struct label label);
/* Writes a line from `top` down to `bottom`, with a gap at each label written so far. `style` is in
 * gnuplot's language. */
void label_write_line_between(const struct label_sheet *sheet, struct pixel top,
                              struct pixel bottom, const char *style);

#endif
