/* Defines the traffic-light colour of a result, which is the same in every command and format. */
#ifndef SIM_SHOW_LIGHT_H
#define SIM_SHOW_LIGHT_H

#include "sim/show/document.h"

enum light {
    LIGHT_GREEN, /* passed, with no lasting harm */
    LIGHT_AMBER, /* passed, but a harm such as a long outage occurred */
    LIGHT_RED    /* failed or undecided */
};

/* Returns a verdict's traffic-light colour: red unless it passed, else amber if there were harms,
 * else green. */
static inline enum light light_of(bool passed, uint32_t harms)
{
    return !passed ? LIGHT_RED : harms ? LIGHT_AMBER : LIGHT_GREEN;
}

/* Returns the colour's name, as used in JSON and as an HTML class. */
static inline const char *light_name(enum light light)
{
    return light == LIGHT_GREEN ? "green" : light == LIGHT_AMBER ? "amber" : "red";
}

/* Returns the text colour in which to print a green, amber or red verdict. */
static inline enum paint light_paint(enum light light)
{
    return light == LIGHT_GREEN ? PAINT_GOOD : light == LIGHT_AMBER ? PAINT_WARN : PAINT_BAD;
}

/* Returns the subject of a sentence about a harm, such as "no run", "3 of 20 runs" or "all 20
 * runs". */
const char *format_runs_out_of_total(uint64_t runs, uint64_t all);

#endif
