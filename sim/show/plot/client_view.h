/* Lays out what clients saw over a whole run: the latency of their successful requests, and their
 * requests per second by outcome. A request stands at the time of its sending, so that harm lies
 * under its fault. gnuplot and the page of a run only paint these shapes.
 *
 * A shape's x is a time, and its y is in pixels from the top. */
#ifndef SIM_SHOW_PLOT_CLIENT_VIEW_H
#define SIM_SHOW_PLOT_CLIENT_VIEW_H

#include "sim/base/interval.h"
#include "sim/observe/run/state.h"
#include "sim/show/plot/request_columns.h"
#include "sim/show/symptoms.h"

enum { VIEW_KEYS_MAX = CLASS_COUNT + 2 };

struct view_colour {
    const char *rgb;
    const char *variable; /* the CSS variable that replaces it on a page, or NULL */
};

/* The lists belong to the current scope of strings. */
struct client_view {
    uint32_t height;     /* 0 if the run had no request */
    const char *summary; /* the run's figures */
    /* The first is painted first. A box without width or height is a line. */
    struct view_box {
        struct interval time;
        double top, bottom;
        struct view_colour colour;
    } * boxes;
    /* A label begins at its time, or as near to it as fits. A tick stands left of the time axis. */
    struct view_label {
        uint64_t at_ns;
        double y; /* of its middle */
        const char *words;
        enum { VIEW_HEADING, VIEW_NOTE, VIEW_TICK } kind;
    } * labels;
    struct view_key {
        const char *name;
        struct view_colour colour;
    } keys[VIEW_KEYS_MAX];
    size_t box_count, label_count, key_count;
};

struct client_view lay_out_client_view(const struct run *run,
                                       const struct request_columns *columns);
/* Returns true for the kinds of symptom that this view shows, and that need no row of their own. */
bool client_view_shows(enum symptom_kind kind);

#endif
