/* The standard faults of one cluster, each with its verdict. */
#ifndef SIM_ANALYSIS_STANDARD_STANDARD_H
#define SIM_ANALYSIS_STANDARD_STANDARD_H

#include "sim/analysis/starter/starter.h"
#include "sim/analysis/suite/suite.h"
#include "sim/show/table.h"

/* The most serious comes first. */
enum standard_verdict {
    STANDARD_FAILED,
    STANDARD_UNDECIDED, /* also after an interrupt */
    STANDARD_WEAKNESS,  /* a sound cluster with default settings has the same harms */
    STANDARD_SURVIVED,
    STANDARD_NOT_TESTED,
    STANDARD_VERDICTS
};

struct standard_row {
    const char *name;     /* as `new --fault` takes it */
    const char *title;    /* "the leader crashes" */
    struct text scenario; /* as `new --fault` writes it */
    /* NULL if the row is not tested. Once it is judged, its `kind` agrees with `verdict`. */
    struct suite_case *one;
    enum standard_verdict verdict;
    const char *cause;   /* the harm, objective or obstacle behind the verdict, or NULL */
    struct text reason;  /* whole sentences; empty if the cluster survived */
    uint64_t seed;       /* shows what `reason` says; otherwise the first seed */
    struct text command; /* explains that seed; empty if the row is not tested */
};

struct standard {
    const struct starter *cluster;
    struct suite *suite;
    struct standard_row *rows; /* in the order of the table of faults */
    uint32_t count;
    struct results_table table; /* one row for each of `rows`, with its figures and light */
    struct starter_row faults[STARTER_ROWS_MAX];
    bool strict;             /* a weakness fails too */
    struct settings changes; /* to each scenario */
    const char **change_items;
    struct text change_flags; /* the same for a shell, without --objective */
};

/* "survived", "weakness", "failed", "undecided" or "not tested". */
const char *standard_verdict_name(enum standard_verdict verdict);
uint32_t standard_count(const struct standard *standard, enum standard_verdict verdict);
enum light standard_light(const struct standard *standard);

#endif
