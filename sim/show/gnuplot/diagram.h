/* Draws a diagram of named series over two axes, in a style that all diagrams share.
 *
 * The data file and the gnuplot script are generated from the series, so callers need not know
 * gnuplot. */
#ifndef SIM_SHOW_GNUPLOT_DIAGRAM_H
#define SIM_SHOW_GNUPLOT_DIAGRAM_H

#include "sim/show/gnuplot/draw.h"

/* The ways to draw a series. Each comment lists the columns of a data row. */
enum series_kind {
    SERIES_LINE,   /* x, y: a line through the points */
    SERIES_STEPS,  /* x, y: y holds until the next x */
    SERIES_AREA,   /* x, y: the outline of a shaded band, such as a line's interval */
    SERIES_POINTS, /* x, y, low, high: points with their intervals, joined by a thin line */
    SERIES_BOXES,  /* from x, to x, from y, to y: filled rectangles */
    SERIES_WORDS,  /* x, y, text: a label right of the point; the axes must have ranges */
    SERIES_TRACE,  /* x, y: faint steps, one of many */
    SERIES_DOTS,   /* x, y: a scatter; the x axis must have a range */
    SERIES_RINGS,  /* x, y: a few points that stand out */
    SERIES_DISCS,  /* x, y: a few large dots */
    SERIES_MARK,   /* x, y: one point on a labelled vertical line; see diagram_mark */
    SERIES_CURVE,  /* x, y, low, high: points on a line; add an area to show intervals */
    SERIES_FLOORS, /* x, y: triangles that mark values which are only lower bounds */
    /* x, y, low, high, bar start, bar end: a point with a horizontal error bar. The bar is drawn
     * from its start to its end; low and high are the unclipped interval, for the tooltip. */
    SERIES_SPANS,
    SERIES_CELLS,  /* x, y, value, 0xRRGGBB: the squares of a heat map, at whole x and y */
    SERIES_FRAMES, /* x, y: outlines around squares of a heat map */
    SERIES_LABELS, /* x, y, text: a label centred in a square of a heat map, if it fits */
};

/* The Okabe-Ito palette, which most colour-blind readers can tell apart. */
enum colour { BLUE, VERMILION, GREEN, PURPLE, ORANGE, SKY, BLACK, COLOURS };

struct series {
    enum series_kind kind;
    enum colour colour;
    char *name; /* shown in the legend; NULL omits the series from it */
    struct text data;
    double at; /* for SERIES_MARK: the x position of the vertical line */
};

struct axis {
    const char *label; /* the quantity, with its unit unless `time` is set */
    bool time;         /* values are in ms, and shown in s if `to` is above a second */
    bool share;        /* values are fractions, and shown in percent */
    bool percent;      /* values are percentages */
    bool log, whole;   /* logarithmic scale; ticks only at whole numbers */
    bool tail;         /* percentile scale: 0.9, 0.99 and 0.999 are evenly spaced */
    bool lanes;        /* the ticks name categories, such as brokers, so there is no grid */
    double from, to;   /* the range; if both are 0, it fits the data */
    struct tick {      /* on x, in ascending order; without any, round numbers are chosen */
        double at;
        char *name;
    } * ticks;
    size_t tick_count, tick_room;
};

/* Returns the value's relative position on the axis: 0 at `from`, 1 at `to`. */
double axis_relative_position(const struct axis *axis, double value);

/* Returns the value with its unit, such as "1.2 s" or "9.4 %". */
const char *axis_value_text(const struct axis *axis, double value);

/* Returns a step of 1, 2 or 5 times a power of ten that divides `length` into about 10 to 20
 * parts. */
double tick_step(double length);

struct diagram {
    struct text title, note; /* the note gives the source and size of the data */
    struct axis x, y;
    struct series *series; /* the first is drawn first */
    size_t count, room;
    uint32_t height, left; /* least plot height and left margin in pixels; 0 for the default */
};

/* Adds a series to the diagram, which starts as {0}. The name is copied. The returned series is
 * valid until the next one is added. */
struct series *diagram_add(struct diagram *diagram, enum series_kind kind, enum colour colour,
                           const char *name);
/* Puts the user's title, unless it is NULL, before the diagram's own. */
void diagram_prefix_title(struct diagram *diagram, const char *title);
/* Adds a row of the data: `count` numbers. */
void series_add_row(struct series *series, const double *numbers, size_t count);
/* Reads the row of a series' data at `line` into `numbers`, and `words` if that is not NULL. A
 * missing number is NAN. Returns the next row. */
const char *series_read_row(const char *line, double numbers[4], const char **words);
/* Adds a text label at the position (x, y). */
void series_add_label(struct series *series, const double place[2], const char *words);
/* Adds a tick that has a name instead of its number. The name is copied. */
void axis_add_named_tick(struct axis *axis, double at, const char *name);
/* Marks a point with a vertical line and a label such as "p50 1.09 s". The label goes above the
 * plot area, where it covers no data. The x axis must have a range. A y of NAN gets no dot. */
void diagram_mark(struct diagram *diagram, const double point[2], enum colour colour,
                  const char *words);

/* The position and size of the plot area, in SVG pixels. `foot` is the space below it. */
struct panel {
    uint32_t left, width, foot, height;
};
struct panel diagram_panel(bool narrow);

/* Draws the diagram into the folder, as NAME.svg and other formats. All text wraps to fit, lines
 * leave gaps for labels, and a tick without room for its name has none. Keep the names of series
 * short, so that the legend takes a line or two. */
enum drawn diagram_draw(const struct diagram *diagram, const char *folder, const char *name,
                        struct error *error);
void diagram_close(struct diagram *diagram);

/* Adds the tooltip data as XML text. Each point of the diagram's curves gets a line with its
 * relative x and y in the plot area, and its tooltip. Defined in values.c. */
void diagram_add_tooltips(const struct diagram *diagram, struct text *xml);

/* ---- curve.c: distributions ---- */

/* Samples to draw. There are `all` samples, of which `count` have a value. `items` holds those
 * values in ascending order. Samples without a value rank highest. */
struct drawn_samples {
    double *items;
    size_t count, all;
    size_t independent; /* effective sample size (base/sampling.h); for the confidence band */
};

/* Widens the axis to cover the samples from the smallest to a little beyond the quantile
 * `share`. */
void axis_fit(struct axis *axis, const struct drawn_samples *samples, double share);
/* Adds the cumulative distribution of the samples, for SERIES_STEPS. The curve is reduced to a few
 * hundred points, with an error of at most 1/400 of the height or of the x axis. */
void series_distribution(struct series *series, const struct drawn_samples *samples,
                         const struct axis *x);

/* Adds the percentiles, and the slowest samples up to the longest, for SERIES_LINE. y is the
 * percentage of samples at or below x. The curve is smoother than that of series_distribution. */
void series_percentiles(struct series *series, const struct drawn_samples *samples);

/* Returns the position of a share on a tail axis, which counts nines: 0, 0.9 and 0.99 are at 0, 1
 * and 2. */
double tail_axis_position(double share);
/* Sets up a tail axis that ends at 0.9999, with its label and ticks in percent. */
void tail_axis(struct axis *axis);
/* Adds the quantiles as a line over a tail axis (0.9, 0.99, ...), with a distribution-free 95 %
 * confidence band. Only quantiles with enough samples for that band are drawn. */
void diagram_add_tail(struct diagram *diagram, const struct drawn_samples *samples,
                      enum colour colour, const char *name);

#endif
