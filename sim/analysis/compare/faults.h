/* Implements `compare --preset`: compares two clusters under each standard fault, and combines the
 * results into one verdict. */
#ifndef SIM_ANALYSIS_COMPARE_FAULTS_H
#define SIM_ANALYSIS_COMPARE_FAULTS_H

#include "sim/analysis/compare/report.h"
#include "sim/analysis/starter/starter.h"
#include "sim/config/lookup/shape.h"

/* The reasons for accepting B (the changed scenario) under one fault, even though it looks worse
 * than A (the original scenario) or cannot be shown to be as good. */
enum fault_excuse {
    EXCUSE_NONE,
    EXCUSE_NOISE, /* times vary too much to prove them equal, but none is significantly worse */
    EXCUSE_FIX,   /* B is a little slower, but fixes a harm under another fault */
    /* B is slower only because it has more nodes or replicas: B passes if A is given the same
     * cluster size. */
    EXCUSE_GROWTH
};

struct compared_fault {
    struct cluster_fault row;
    struct compare_report report; /* `runs` is NULL if the fault was not run */
    enum fault_excuse excuse;
    enum rating rating;
    enum verdict gate;
};

struct fault_comparison {
    /* The caller sets this first group of fields. */
    const char *program, *files[2];
    const struct cluster_spec *clusters[2];
    /* The cluster size and replicas that each file describes. */
    const struct cluster_shape *shapes[2];
    struct comparison_request request;
    bool seeds_given, tolerance_given, verbose;

    struct compared_fault faults[CLUSTER_FAULTS_MAX];
    size_t count;
    struct text edits; /* a line for each changed setting other than cluster size and replicas */
    struct differences unexercised; /* changes that no fault tested */
    /* A warning if the new cluster tolerates fewer failures than the old one, else empty. */
    struct text lost_reserve;
    /* The fault with the most serious result, which the report names first, or NULL. */
    const struct compared_fault *leading;
    enum rating rating;
    enum verdict gate;
    bool complete, crashed;
};

/* Generates and parses the scenarios of both clusters for every fault. Call fault_comparison_close
 * even on failure. */
bool fault_comparison_prepare(struct fault_comparison *all, struct error *error);
void fault_comparison_run(struct fault_comparison *all);
void fault_comparison_close(struct fault_comparison *all);

/* ---- faults_print.c ---- */

/* Prints text or Markdown. */
void fault_comparison_print(const struct fault_comparison *all, struct doc *doc);
/* Returns the comparison as JSON. The caller owns the result. */
struct cJSON *fault_comparison_to_json(const struct fault_comparison *all);

#endif
