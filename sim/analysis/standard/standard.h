/* Holds the results of the standard faults on one cluster: a row with a verdict for each fault. */
#ifndef SIM_ANALYSIS_STANDARD_STANDARD_H
#define SIM_ANALYSIS_STANDARD_STANDARD_H

#include "sim/analysis/starter/starter.h"
#include "sim/analysis/suite/suite.h"
#include "sim/show/table.h"

/* Verdicts are ordered from the most serious to the least. */
enum standard_verdict {
    STANDARD_FAILED,
    STANDARD_UNDECIDED, /* also if an interrupt stopped the runs */
    STANDARD_WEAKNESS,  /* a sound cluster with default settings has the same harms */
    STANDARD_SURVIVED,
    STANDARD_NOT_TESTED,
    STANDARD_VERDICTS
};

struct standard_row {
    const char *name;     /* the argument for `new --fault` */
    const char *title;    /* for example "the leader crashes" */
    struct text scenario; /* the text that `new --fault` prints */
    /* The suite case that runs this fault, or NULL if the fault is not tested. Judging updates
     * the case's `kind` to match `verdict`. */
    struct suite_case *one;
    enum standard_verdict verdict;
    const char *cause;   /* the harm, objective or obstacle behind the verdict, or NULL */
    struct text reason;  /* whole sentences; empty if the cluster survived */
    uint64_t seed;       /* a seed that shows `reason`, or else the first seed */
    struct text command; /* the `explain` command for that seed; empty if not tested */
};

struct standard {
    const struct starter *cluster;
    struct suite *suite;
    struct standard_row *rows; /* in the order of the table of faults */
    uint32_t count;
    struct results_table table; /* one table row per fault, with statistics and colour */
    struct starter_row faults[STARTER_ROWS_MAX];
    bool strict;             /* a weakness fails too */
    struct settings changes; /* the changes that apply to each scenario */
    const char **change_items;
    struct text change_flags; /* `changes` as shell flags, without --objective */
};

/* Returns "survived", "weakness", "failed", "undecided" or "not tested". */
const char *standard_verdict_name(enum standard_verdict verdict);
uint32_t standard_count_verdict(const struct standard *standard, enum standard_verdict verdict);
enum light standard_light(const struct standard *standard);

#endif
