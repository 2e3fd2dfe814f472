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
    STANDARD_WEAKNESS,  /* the harms also occur with default settings and enough nodes */
    STANDARD_SURVIVED,
    STANDARD_NOT_TESTED,
    STANDARD_VERDICTS
};

struct standard_row {
    const char *name;     /* the argument for `raftsim new --fault` */
    const char *title;    /* for example "leader crashes" */
    struct text scenario; /* the generated scenario's JSON text */
    /* The test case that runs this fault, or NULL if the fault is not tested. judge_standard_fault
     * sets the test case's outcome (`kind`) to match `verdict`. */
    struct suite_case *test_case;
    enum standard_verdict verdict;
    /* The harm, objective or failure behind the verdict, or why the fault is not tested. NULL if
     * the cluster survived. */
    const char *cause;
    struct text reason;  /* whole sentences; empty if the cluster survived */
    uint64_t seed;       /* a seed that shows `reason`, or else the first seed */
    struct text command; /* the `explain` command for that seed; empty if not tested */
};

/* A test of one cluster against all standard faults. */
struct standard {
    const struct cluster_spec *cluster;
    struct suite *suite;
    struct standard_row *rows; /* in the order of the table of faults */
    uint32_t count;
    struct results_table table; /* one table row per fault, with statistics and colour */
    struct cluster_fault faults[CLUSTER_FAULTS_MAX];
    bool strict;             /* a weakness fails too */
    struct settings changes; /* overrides such as --set, applied to each scenario */
    const char **change_items;
    struct text change_flags; /* `changes` as shell flags, without --objective */
};

/* Returns "survived", "weakness", "failed", "undecided" or "not tested". */
const char *standard_verdict_name(enum standard_verdict verdict);
uint32_t count_faults_with_verdict(const struct standard *standard, enum standard_verdict verdict);
enum light standard_faults_traffic_light(const struct standard *standard);

#endif
