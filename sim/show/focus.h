/* Finds the period that decided a run's verdict. Every picture of the run marks it. */
#ifndef SIM_SHOW_FOCUS_H
#define SIM_SHOW_FOCUS_H

#include "sim/show/symptoms.h"

struct focus {
    /* When, and what happened. NULL if the run passed, or the reason has no known time. */
    const char *words;
    uint64_t from_ns, to_ns;
    uint32_t kinds;     /* the set of symptoms that the picture must show */
    uint32_t partition; /* 1 + a partition that the picture must show, or 0 */
    bool of_loss;       /* from_ns is when the oldest lost record was sent; the harm is at to_ns */
};

struct focus run_focus(const struct run *run);

#endif
