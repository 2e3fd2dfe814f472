/* Finds the time limit that judges the outage or wait which a picture is about. */
#ifndef SIM_SHOW_FOCUS_LIMIT_H
#define SIM_SHOW_FOCUS_LIMIT_H

#include "sim/show/focus.h"

struct focus_limit {
    const char *words;    /* NULL if no limit applies to the length of the period */
    struct interval time; /* how long it was allowed to last; this may end after the run */
};

struct focus_limit limit_of_focus(const struct run *run, const struct focus *focus);

#endif
