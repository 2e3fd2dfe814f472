/* Chooses what the pictures of a run are about. The marks, the first view and the page's text all
 * read this one choice. It is the subject of the verdict. For a PASS, it is the objective that the
 * verdict quotes, or else the longest failover, a long wait, the first fault, or the cold start. */
#ifndef SIM_SHOW_FOCUS_H
#define SIM_SHOW_FOCUS_H

#include "sim/show/subject.h"
#include "sim/show/symptoms.h"

struct focus {
    struct subject subject; /* its part, if it has one, lies in the period */
    /* When, and what happened. NULL if nothing is marked, as when the reason has no known time. */
    const char *words;
    uint64_t from_ns, to_ns;
    uint32_t kinds;     /* the set of symptoms that the picture must show */
    uint32_t partition; /* 1 + a partition that the picture must show, or 0 */
    bool of_loss;       /* from_ns is when the oldest lost record was sent; the harm is at to_ns */
    bool passed;        /* the verdict is PASS, so the period is no trouble */
    /* These are set only for a PASS. */
    /* The quoted objective, if it measured a short wait outside any failover. If no fault was
     * active during that wait, the period is the run's outage or fault instead. */
    struct subject routine_wait;
    const struct deed *fault; /* the fault to show in a run without any outage, or NULL */
};

struct focus run_focus(const struct run *run);

#endif
