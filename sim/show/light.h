/* The three colours of a result, the same in every command and format. */
#ifndef SIM_SHOW_LIGHT_H
#define SIM_SHOW_LIGHT_H

#include "sim/show/document.h"

enum light {
    LIGHT_GREEN, /* it passed, and nothing lasting went wrong */
    LIGHT_AMBER, /* it passed, but has a harm */
    LIGHT_RED    /* it failed, or is undecided */
};

static inline enum light light_of(bool passed, uint32_t harms)
{
    return !passed ? LIGHT_RED : harms ? LIGHT_AMBER : LIGHT_GREEN;
}

/* In JSON, and as a class in HTML. */
static inline const char *light_name(enum light light)
{
    return light == LIGHT_GREEN ? "green" : light == LIGHT_AMBER ? "amber" : "red";
}

static inline enum paint light_paint(enum light light)
{
    return light == LIGHT_GREEN ? PAINT_GOOD : light == LIGHT_AMBER ? PAINT_WARN : PAINT_BAD;
}

/* "no run", "3 of 20 runs", "all 20 runs": the subject of a harm's predicate. */
struct short_text runs_subject(uint64_t runs, uint64_t all);

/* What follows "PASS" in amber, before the harms. */
static inline const char *amber_words(uint32_t unexpected_harms)
{
    return unexpected_harms ? ", but " : ", with expected harm: ";
}

/* What begins the sentence about each further harm. */
static inline const char *further_harm_words(bool expected)
{
    return expected ? "Also expected: " : "Also, ";
}

#endif
