/* What the data of a drawing and its script must agree on: what is drawn, blocks and places. */
#ifndef SIM_SHOW_PLOT_DATA_H
#define SIM_SHOW_PLOT_DATA_H

#include "sim/show/focus_limit.h"
#include "sim/show/output.h"
#include "sim/show/plot/client_view.h"
#include "sim/show/plot/led.h"

/* At most this many nodes have a lane; those with the most changes. */
enum { PLOT_LANES_MAX = 12 };

/* Where a bar's label goes in the row that they share. */
struct bar_label {
    enum { LABEL_NOWHERE, LABEL_INSIDE, LABEL_AFTER, LABEL_BEFORE, LABEL_ABOVE } side;
    double left, right; /* pixel columns */
};
/* A range of pixel columns. */
struct pixel_range {
    double from, to;
};
/* Places a label within `room`: inside its bar if that is wide enough, else after it, else before
 * it. Otherwise the label goes above the bar, which must then be drawn thin. */
struct bar_label place_bar_label(const char *words, struct pixel_range bar,
                                 struct pixel_range room);

struct plot {
    const struct report *report;
    uint32_t lanes[PLOT_LANES_MAX];
    uint32_t lane_count;
    struct look_stretch { /* a period of one look, whatever terms it has */
        uint64_t from_ns, to_ns;
        uint32_t lane;
        enum look look;
    } * stretches;
    size_t stretch_count, stretch_room;
    uint32_t looks; /* those that are drawn, a bit each */
    struct plot_fault {
        uint64_t begin_ns, end_ns;
        uint32_t row; /* above the lanes, 0 the highest */
        const char *label;
        struct bar_label place;
    } * faults;
    size_t fault_count;
    struct plot_band { /* a period in which some fault is in force */
        uint64_t begin_ns, end_ns;
    } * bands;
    size_t band_count;
    uint32_t rows;
    bool named;                   /* every fault has its label, else `summary` names them all */
    struct text summary;          /* "46 actions of the plan: 9 crash, ..." */
    struct isr_reading *readings; /* how many partitions lacked a leader or replicas, and when */
    size_t reading_count;
    uint32_t most[ISR_GAUGE_COUNT]; /* at one time; 0: the gauge is not drawn */
    struct led led;
    struct focus focus;
    struct focus_limit limit;
    struct symptoms symptoms;
    struct client_view clients;
};

/* Chooses the nodes to be shown, and where the faults stand. `report` is a loan until
 * plot_close. */
void plot_open(struct plot *plot, const struct report *report,
               const struct request_columns *requests);
void plot_close(struct plot *plot);
/* The data: a block for each look, then terms, partitions, their leaders, the clients' view, and
 * bands, bars and labels of the faults. */
void plot_data(const struct plot *plot, FILE *out);

/* The time axis, in pixels of the PNG. */
enum { PLOT_LEFT = 110, PLOT_RIGHT = 980 };

/* Blocks of the data, counted by gnuplot from 0: the looks, then these. */
enum {
    BLOCK_TERMS = LOOK_COUNT,
    BLOCK_PARTITIONS,
    BLOCK_LED,
    BLOCK_CLIENTS,
    BLOCK_BANDS,
    BLOCK_BARS,
    BLOCK_LABELS
};

/* How a stretch of a lane is drawn. */
struct look_style {
    const char *colour, *border;
    double height; /* share of the lane's own */
    int pattern;   /* gnuplot's fill pattern; 0: solid */
};

const struct look_style *look_style(enum look look);

/* Rows above the lanes: those of the faults and, if they are not named, that of the summary. */
static inline uint32_t plot_rows(const struct plot *plot)
{
    return plot->fault_count ? plot->rows + !plot->named : 0;
}

/* Pictures are in seconds; nothing that moves the world reads them. */
static inline double plot_seconds(uint64_t ns)
{
    return (double)ns / (double)NS_PER_S;
}

/* Returns the pixel column of a time. */
double plot_column(const struct plot *plot, uint64_t at_ns);

/* Where the time axis ends. */
static inline double plot_duration(const struct plot *plot)
{
    uint64_t end_ns = plot->report->run->simulated_ns;
    return end_ns ? plot_seconds(end_ns) : 1;
}

#endif
